/**
 * Five years of 30 members: prints each year's figures, and fails if any member was locked out or a bound was reached.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { createExogenousThread } from '../../node/lab/studies/market/exogenous-thread.ts';
import { centsOf, centsText } from '../../node/outputs/billing/cents.ts';
import type { Period } from './five-years-ledger.ts';
import { loadVariant, runYears, type YearsResult } from './five-years-study.ts';
import { cpuTimeMs } from './interface.ts';

/** Resource usage of this process in one simulated year. */
interface Usage {
  heapMb: number;
  peakRssMb: number;
  cpuS: number;
}

/** Returns the usage since the previous call. RSS is sampled, because the system's peak includes the build. */
function trackUsage(): () => Usage {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  let fromMs = cpuTimeMs();
  let peakBytes = 0;
  const sample = () => {
    peakBytes = Math.max(peakBytes, process.memoryUsage.rss());
  };
  setInterval(sample, 100).unref();
  return () => {
    sample();
    collect();
    const usage = {
      heapMb: Math.round(process.memoryUsage().heapUsed / 1e6),
      peakRssMb: Math.round(peakBytes / 1e6),
      cpuS: Math.round((cpuTimeMs() - fromMs) / 1000),
    };
    [fromMs, peakBytes] = [cpuTimeMs(), 0];
    return usage;
  };
}

const euros = (amountNanoEur: bigint): string => centsText(centsOf(amountNanoEur));

function reportText(result: YearsResult, usage: readonly Usage[]): string {
  const { genesis, years, steps, transactions, refused, problems } = result;
  const row = (
    label: string,
    of: (year: Period, i: number) => number | string,
    limit: number | string = '',
  ) => label.padEnd(70) + [...years.map(of), limit].map((cell) => String(cell).padStart(11)).join('');
  const kinds = new Set(years.flatMap(({ actions }) => Object.keys(actions)));
  const lists = Object.assign({}, ...years.map((year) => year.lists)) as Period['lists'];
  const refusals = Object.values(refused).reduce((sum, count) => sum + count, 0);
  const lines = [
    row('year', (_, i) => i + 1, 'limit'),
    row('settlement lines', (year) => year.settlementLines),
    ...[...kinds].map((kind) => row(`actions: ${kind}`, (year) => year.actions[kind] ?? 0)),
    row(
      'peak debt, EUR',
      (year) => euros(year.peakDebtNanoEur),
      euros(genesis.members[0]!.creditLimitNanoEur),
    ),
    row('largest credit or debit total, EUR', (year) => euros(year.largestTotalNanoEur)),
    row('state, bytes', (year) => year.stateBytes),
    ...Object.entries(lists).map(([path, { limit }]) =>
      row(path, (year) => year.lists[path]?.length ?? 0, limit),
    ),
    row('heap after collection, MB', (_, i) => usage[i]!.heapMb),
    row('peak RSS, MB', (_, i) => usage[i]!.peakRssMb),
    row('CPU time, s', (_, i) => usage[i]!.cpuS),
    `${steps} steps, ${transactions} transactions, ${refusals} refused, state root ${result.stateRoot}`,
    ...(problems.length === 0 ? ['passed'] : problems.map((problem) => `failed: ${problem}`)),
  ];
  return `${lines.map((line) => line.trimEnd()).join('\n')}\n`;
}

export async function benchFiveYears(options: {
  json: boolean;
  dist: string;
  months: number;
  stepMinutes: number;
  isPaying: boolean;
}): Promise<void> {
  const { dist, stepMinutes } = options;
  const community = loadVariant(join(dist, '../scripts/bench/five-years.json5'), { stepMinutes });
  const homes = createExogenousThread(pathToFileURL(join(dist, 'exogenous-worker.mjs')));
  const usage: Usage[] = [];
  const measureUsage = trackUsage();
  const onYear = ({ peakDebtNanoEur, stateBytes }: Period) => {
    usage.push(measureUsage());
    process.stderr.write(
      `year ${usage.length}: peak debt ${euros(peakDebtNanoEur)} EUR, state ${stateBytes} bytes\n`,
    );
  };
  const result = await runYears({ ...options, community, homes, onYear }).finally(homes[Symbol.dispose]);
  const { genesis: _genesis, ...figures } = result;
  const json = () =>
    JSON.stringify({ ...figures, usage }, (_, value) => (typeof value === 'bigint' ? String(value) : value));
  process.stdout.write(options.json ? `${json()}\n` : reportText(result, usage));
  if (result.problems.length > 0) process.exitCode = 1;
}
