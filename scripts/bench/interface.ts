import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { nearestRankQuantile } from '../../node/platform/util/statistics.ts';

/** A measurement and its baseline from the same run. */
export interface Benchmark {
  name: string;
  value: number;
  unit: string;
  yardstick: { name: string; value: number; unit: string };
  ratio: number;
}

/** Runs a minor GC, so that a measurement does not pay for earlier garbage. */
export const collectGarbage: () => void = (() => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as (options: { type: 'minor' }) => void;
  return () => collect({ type: 'minor' });
})();

/** CPU time of this process, user and system, in ms. */
export function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export function median(values: readonly number[]): number {
  return nearestRankQuantile(values, 0.5);
}

export function round(value: number, digits = 3): number {
  return Number(value.toPrecision(digits + 1));
}

/** Rounds a measurement and its baseline, and adds their ratio. */
export function compare({ name, value, unit, yardstick }: Omit<Benchmark, 'ratio'>): Benchmark {
  const rounded = { ...yardstick, value: round(yardstick.value) };
  return { name, value: round(value), unit, yardstick: rounded, ratio: round(value / yardstick.value) };
}

/** Runs `use` in a temporary folder, and then deletes the folder. */
export async function withScratch<T>(use: (dir: string) => T | Promise<T>): Promise<T> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'wattmesh-bench-'));
  const dir = temporary.path;
  return await use(dir);
}
