/** CPU time and peak memory of one year of a 100-member market. */

import { timeSignatureCheck } from './calibration.ts';
import { type Benchmark, compare, withScratch } from './interface.ts';
import { usageOf } from './usage.ts';

const STEPS = 8760;
const CHECKS = 20_000;
const RUN = [
  'simulate',
  'run',
  '--market-only',
  '--preset',
  'turin-100',
  '--protect-members',
  '--seed',
  '42',
];

/** CPU seconds for a million signature verifications. */
const millionChecks = (): number => 1000 * timeSignatureCheck(CHECKS, 96).cpuMs;

function study(wattmesh: string, steps: number): Promise<{ seconds: number; peakMb: number }> {
  return withScratch((out) => usageOf(wattmesh, [...RUN, '--steps', String(steps), '--out', out]));
}

export async function benchYear(wattmesh: string): Promise<Benchmark[]> {
  const tenth = await study(wattmesh, STEPS / 10);
  const before = millionChecks();
  const { seconds, peakMb } = await study(wattmesh, STEPS);
  // The machine may be shared, so average its speed before and after the run.
  const checks = (before + millionChecks()) / 2;
  return [
    compare({
      name: 'market-year',
      value: seconds,
      unit: `CPU s for ${STEPS} steps of 100 members, without networking or proof of work`,
      yardstick: { name: 'a million signatures checked on one core', value: checks, unit: 'CPU s' },
    }),
    compare({
      name: 'study-memory',
      value: peakMb,
      unit: 'MB peak RSS of that year',
      yardstick: { name: `${STEPS / 10} steps`, value: tenth.peakMb, unit: 'MB' },
    }),
  ];
}
