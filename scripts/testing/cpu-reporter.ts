import type { Reporter, Vitest } from 'vitest/node';

const BUDGET_SECONDS = 1;

/** Lists the fast test files that exceed their CPU budget. It fails nothing, because machines differ. */
export function createCpuReporter({ logger }: Vitest): Reporter {
  return {
    onTestRunEnd(modules) {
      const lines = modules
        .map((module) => ({ name: module.relativeModuleId, seconds: module.meta().cpuSeconds ?? 0 }))
        .filter(({ seconds }) => seconds > BUDGET_SECONDS)
        .sort((a, b) => b.seconds - a.seconds)
        .map(({ name, seconds }) => `${seconds.toFixed(1)} s  ${name}`);

      if (lines.length > 0) logger.log([`Over ${BUDGET_SECONDS} CPU second:`, ...lines].join('\n  '));
    },
  };
}
