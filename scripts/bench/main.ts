/** Runs the benchmarks, each with a baseline from the same run. */

import { cpus } from 'node:os';
import { installHasher } from '../../node/platform/crypto/hasher.ts';
import { parseArguments } from '../arguments.mjs';
import { benchAgeing } from './ageing.ts';
import { benchApplyBlock } from './apply-block.ts';
import { benchBilling } from './billing.ts';
import { calibrate } from './calibration.ts';
import { benchCatchUp } from './catch-up.ts';
import { benchClearing } from './clearing.ts';
import { measureTravel } from './community.ts';
import { benchFiveYears } from './five-years.ts';
import { benchHashRate } from './hashing.ts';
import { benchHistory } from './history.ts';
import { type Benchmark, cpuTimeMs, round } from './interface.ts';
import { benchGateway, benchLatency } from './metering.ts';
import { benchDemo, benchProcessStart } from './process.ts';
import { benchRpc } from './rpc.ts';
import { benchSavings } from './savings.ts';
import { benchSimulation } from './simulation.ts';
import { withTestnet } from './testnet.ts';
import { benchThroughput } from './throughput.ts';
import { benchTrace } from './trace.ts';
import { benchYear } from './year.ts';

const USAGE = `Runs the benchmarks of docs/benchmarks.md.

Usage: npm run bench -- [OPTIONS]

  --only TEXT       Run those whose name contains TEXT; ageing, five-years and savings run only if named
  --blocks N        Length of the chain to catch up with, or of the old chain of ageing
  --minutes N       How long transactions are sent
  --months N        five-years: the duration
  --step-minutes N  five-years: the length of a step
  --unpaid          five-years: members pay no bills
  --presets A,B     savings: the communities
  --seeds A,B       savings: their seeds
  --json            Print the results as JSON`;

function readOptions() {
  const { values } = parseArguments(USAGE, {
    options: {
      only: { type: 'string', default: '' },
      blocks: { type: 'string', default: '10000' },
      minutes: { type: 'string', default: '1' },
      months: { type: 'string', default: '60' },
      'step-minutes': { type: 'string', default: '15' },
      unpaid: { type: 'boolean', default: false },
      presets: { type: 'string', default: 'demo' },
      seeds: { type: 'string', default: '42' },
      json: { type: 'boolean', default: false },
    },
  });

  return {
    ...values,
    blocks: Number(values.blocks),
    minutes: Number(values.minutes),
    years: {
      months: Number(values.months),
      stepMinutes: Number(values['step-minutes']),
      isPaying: !values.unpaid,
    },
    communities: { presets: values.presets.split(','), seeds: values.seeds.split(',') },
  };
}

function table(benchmarks: readonly Benchmark[]): string {
  const rows = benchmarks.map(
    ({ name, value, unit, yardstick, ratio }) =>
      `${name.padEnd(22)} ${String(round(value)).padStart(12)} ${unit}\n${''.padEnd(22)} ${String(round(yardstick.value)).padStart(12)} ${yardstick.unit} (${yardstick.name}); ratio ${round(ratio)}`,
  );
  return `${rows.join('\n')}\n`;
}

/** Runs the benchmarks that the command line selects on the built programs, and prints them. */
export async function main(paths: Record<'wattmesh' | 'node' | 'gateway' | 'dist', string>): Promise<void> {
  const options = { ...paths, ...readOptions() };
  const calibration = calibrate();
  if (!options.json) {
    const { signatureChecksPerSecond, library } = calibration;
    process.stdout.write(`calibration: ${signatureChecksPerSecond} signature checks a second (${library})\n`);
  }

  // It takes minutes, so it runs only on request.
  if (options.only === 'savings') return benchSavings({ json: options.json, ...options.communities });
  const wanted = (...names: string[]) => names.some((name) => name.includes(options.only));
  const benchmarks: Benchmark[] = [];
  /** Reports results as they arrive, because a full run is long. */
  const report = (...measured: Benchmark[]) => {
    benchmarks.push(...measured);
    if (!options.json && measured.length > 0) process.stdout.write(table(measured));
  };
  const hasher = await installHasher();
  if (options.only === 'five-years') return benchFiveYears({ ...options, ...options.years });
  if (wanted('miner-hash-rate')) report(await benchHashRate());
  if (wanted('clearing-100k')) report(benchClearing(cpuTimeMs));
  if (wanted('apply-block-known', 'apply-block-unknown')) report(...benchApplyBlock());
  if (wanted('metering-throughput')) report(await benchGateway(options.gateway));
  if (wanted('metering-latency')) report(await benchLatency());
  report(...(await benchCatchUp(options, wanted)));
  if (wanted('market-year', 'study-memory')) report(...(await benchYear(options.wattmesh)));
  if (wanted('billing-close', 'billing-memory')) report(...(await benchBilling(options.wattmesh)));
  if (wanted('process-start')) report(await benchProcessStart(options.wattmesh, options.node));
  if (wanted('process-rss', 'demo-cpu')) report(...(await benchDemo(options.wattmesh)));
  if (wanted('propagation-12', 'inclusion-12'))
    report(...(await withTestnet(options.wattmesh, measureTravel)));
  report(...(await benchRpc(options, wanted)));
  report(...(await benchHistory(options, wanted)));
  if (wanted('trace-recent', 'trace-old', 'trace-wait', 'trace-pruned'))
    report(...(await benchTrace(options)));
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
