import type { Reporter, Vitest } from 'vitest/node';

const BUDGET_SECONDS = { fast: 1, other: 20 };

/** Lists the test files that exceed their CPU budget. It fails nothing, because machines differ. */
export function createCpuReporter({ logger }: Vitest): Reporter {
  return {
    onTestRunEnd(modules) {
      const lines = modules
        .map((module) => ({
          name: module.relativeModuleId,
          seconds: module.meta().cpuSeconds ?? 0,
          budget: BUDGET_SECONDS[module.project.name.startsWith('unit') ? 'fast' : 'other'],
        }))
        .filter(({ seconds, budget }) => seconds > budget)
        .sort((a, b) => b.seconds - a.seconds)
        .map(({ name, seconds }) => `${seconds.toFixed(1)} s  ${name}`);

      if (lines.length > 0) logger.log(['Over their CPU budget:', ...lines].join('\n  '));
    },
  };
}
