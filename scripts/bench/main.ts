/** Runs the benchmarks, each with a baseline from the same run. */

import { cpus } from 'node:os';
import { installHasher } from '../../node/platform/crypto/hasher.ts';
import { benchAgeing } from './ageing.ts';
import { benchApplyBlock } from './apply-block.ts';
import { benchBilling } from './billing.ts';
import { calibrate } from './calibration.ts';
import { benchCatchUp } from './catch-up.ts';
import { benchClearing } from './clearing.ts';
import { benchCommunity } from './community.ts';
import { benchFiveYears } from './five-years.ts';
import { benchHashRate } from './hashing.ts';
import { type Benchmark, cpuTimeMs, round } from './interface.ts';
import { benchMetering } from './metering.ts';
import { benchDemo, benchProcessStart } from './process.ts';
import { benchSavings } from './savings.ts';
import { benchSimulation } from './simulation.ts';
import { benchThroughput } from './throughput.ts';
import { benchYear } from './year.ts';

function table(benchmarks: readonly Benchmark[]): string {
  const rows = benchmarks.map(
    ({ name, value, unit, yardstick, ratio }) =>
      `${name.padEnd(22)} ${String(value).padStart(12)} ${unit}\n${''.padEnd(22)} ${String(yardstick.value).padStart(12)} ${yardstick.unit} (${yardstick.name}); ratio ${ratio}`,
  );
  return `${rows.join('\n')}\n`;
}

/** Runs the benchmarks whose name contains `only`, and prints them. */
export async function main(options: {
  json: boolean;
  only: string;
  wattmesh: string;
  node: string;
  gateway: string;
  dist: string;
  /** Length of the chain that a node catches up with, or of the old chain of `ageing`. */
  blocks: number;
  /** How long transactions are sent. */
  minutes: number;
  /** Duration and step length of `five-years`, and whether members pay their bills. */
  years: { months: number; stepMinutes: number; isPaying: boolean };
  /** Communities of the savings benchmark. */
  communities: { presets: string[]; seeds: string[] };
}): Promise<void> {
  const calibration = calibrate();
  if (!options.json) {
    const { signatureChecksPerSecond, library } = calibration;
    process.stdout.write(`calibration: ${signatureChecksPerSecond} signature checks a second (${library})\n`);
  }

  // It takes minutes, so it runs only on request.
  if (options.only === 'savings') return benchSavings({ json: options.json, ...options.communities });
  const wanted = (...names: string[]) => names.some((name) => name.includes(options.only));
  const benchmarks: Benchmark[] = [];
  /** Reports results as they arrive: a full run takes 15 minutes. */
  const report = (...measured: Benchmark[]) => {
    benchmarks.push(...measured);
    if (!options.json && measured.length > 0) process.stdout.write(table(measured));
  };
  const hasher = await installHasher();
  if (options.only === 'five-years') return benchFiveYears({ ...options, ...options.years });
  if (wanted('miner-hash-rate')) {
    const { name, value, unit, yardstick, ratio } = await benchHashRate();
    report({ name, value: round(value), unit, yardstick, ratio: round(ratio) });
  }
  if (wanted('clearing-100k')) report(benchClearing(cpuTimeMs));
  if (wanted('apply-block-known', 'apply-block-unknown')) report(...benchApplyBlock());
  report(...(await benchMetering(options.gateway, wanted)));
  report(...(await benchCatchUp(options, wanted)));
  if (wanted('market-year', 'study-memory')) report(...benchYear(options.wattmesh));
  if (wanted('billing-close', 'billing-memory')) report(...benchBilling(options.wattmesh));
  if (wanted('process-start')) report(await benchProcessStart(options.wattmesh, options.node));
  if (wanted('process-rss', 'demo-cpu')) report(...(await benchDemo(options.wattmesh)));
  report(...(await benchCommunity(options.wattmesh, wanted)));
  if (wanted('transactions')) report(await benchThroughput(options.node, options.minutes));
  report(...benchSimulation(options.wattmesh, wanted));
  if (options.only.startsWith('ageing')) report(...(await benchAgeing(options)));
  if (options.json) {
    process.stdout.write(`${JSON.stringify({ benchmarks, calibration })}\n`);
    return;
  }
  process.stdout.write(
    `hasher ${hasher}, Node ${process.versions.node}, ${cpus()[0]?.model}, ${cpus().length} cores\n`,
  );
}
