/** Runs a small network until its bounded caches are full, and fails if its live heap still grows after that. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { until } from '../../node/platform/util/testing/until.ts';
import { startTestnet, type Testnet } from '../../testnet/kit/index.ts';
import { findTestnet, runningNodes } from '../../testnet/launcher/state.ts';
import { median } from '../bench/interface.ts';

/** The last cache to fill holds the statuses of 50 000 transactions. */
const FILLING_TRANSACTIONS = 52_000;
const STEPS_PER_SAMPLE = 50;
/** The medians of two periods of this many samples are compared, because the window of headers moves in segments. */
const SAMPLES_PER_PERIOD = 5;
const MAX_GROWTH = 0.01;
/** Added to the agents' trades, so that the statuses fill soon after each node's outbox. */
const PAYMENTS_PER_STEP = 14;

const work = mkdtempSync(join(tmpdir(), 'wattmesh-heap-'));
const answerPath = join(work, 'live-bytes');

async function preloadProbe(): Promise<void> {
  const outfile = join(work, 'probe.mjs');
  await build({ entryPoints: [fileURLToPath(new URL('./probe.ts', import.meta.url))], outfile });

  process.env.HEAP_PROBE_FILE = answerPath;
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --expose-gc --import ${pathToFileURL(outfile)}`;
}

async function measureLiveMb({ dir }: Testnet): Promise<number> {
  const { pid } = runningNodes(dir, findTestnet(dir).manifest).get('n01')!;

  rmSync(answerPath, { force: true });
  process.kill(pid, 'SIGUSR2');
  await until('the probe has answered', () => existsSync(answerPath));

  return Number(readFileSync(answerPath, 'utf8')) / 1e6;
}

async function postPayments(net: Testnet, step: number): Promise<void> {
  const regulator = findTestnet(net.dir).manifest.nodes.find(({ roles }) => roles.includes('regulator'))!;
  const { call, member } = net.node(regulator.name);

  for (let i = 0; i < PAYMENTS_PER_STEP; i++) {
    const entry = { kind: 'payment' as const, account: member!, amountNanoEur: '1000', reference: `${step}-${i}` };
    await call('regulator_propose', { action: { kind: 'post', entries: [entry] } });
  }
}

/** Returns the last settled step, which may lie beyond the goal. */
async function tradeUntil(net: Testnet, goal: number): Promise<number> {
  for (;;) {
    const { settledStep } = await net.advance({ steps: 1 });
    if (settledStep >= goal) return settledStep;

    await postPayments(net, settledStep);
  }
}

/** Prints every sample, and returns those taken with full caches. */
async function collectSamples(net: Testnet): Promise<number[]> {
  // A block that replaces another repeats its transactions, so each height counts once.
  const counts: number[] = [];
  await net.node('n01').subscribe('newBlock', ({ data }) => {
    counts[data.height] = data.transactionCount;
  });

  const samples: number[] = [];
  for (let goal = STEPS_PER_SAMPLE; samples.length < 2 * SAMPLES_PER_PERIOD; goal += STEPS_PER_SAMPLE) {
    const settledStep = await tradeUntil(net, goal);
    const liveMb = await measureLiveMb(net);
    const transactions = counts.reduce((sum, count) => sum + count, 0);

    process.stdout.write(`step ${settledStep}: ${transactions} transactions, ${liveMb.toFixed(1)} MB live\n`);
    if (transactions >= FILLING_TRANSACTIONS) samples.push(liveMb);
  }
  return samples;
}

function judgeGrowth(samples: readonly number[]): void {
  const earlyMb = median(samples.slice(0, SAMPLES_PER_PERIOD));
  const lateMb = median(samples.slice(SAMPLES_PER_PERIOD));
  const change = `${earlyMb.toFixed(1)} MB, and ${lateMb.toFixed(1)} MB ${SAMPLES_PER_PERIOD * STEPS_PER_SAMPLE} steps later`;

  if (lateMb > earlyMb * (1 + MAX_GROWTH)) throw new Error(`the live heap grows with full caches: ${change}`);
  process.stdout.write(`The live heap has levelled off: ${change}.\n`);
}

await preloadProbe();
const net = await startTestnet({ miners: 2, prosumers: 1, singleProcess: true, seed: '42' });
try {
  judgeGrowth(await collectSamples(net));
} finally {
  await net.close();
  rmSync(work, { recursive: true });
}
