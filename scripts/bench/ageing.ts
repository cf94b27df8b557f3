/** Real nodes on a chain of N blocks against one of 10,000. Generated chains are kept for later runs. */
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { loadFoundedChain } from './ageing-chain.ts';
import { BLOCKS_PER_DAY, STEPS_PER_DAY } from './ageing-community.ts';
import { createFolder, type Running, type Settings, type Target, withNode } from './ageing-node.ts';
import { bytesIn } from './catch-up.ts';
import { type Benchmark, compare, median, withScratch } from './interface.ts';
import { rssMbOf } from './process.ts';

const MEMBERS = 30;
const YOUNG_BLOCKS = 10_000;
/** A little more than a day. */
const MIN_BLOCKS = 4000;
const MONTH_BLOCKS = 31 * BLOCKS_PER_DAY;
const REPEATS = 3;
const MEMBER = { light: 11, pruned: 12, firstJoiner: 13 };

const UNITS = {
  'ageing-rss': 'MB',
  'ageing-restart': 'ms',
  'ageing-statement': 'ms',
  'ageing-join': 'ms',
  'ageing-rss-light': 'MB',
  'ageing-disk': 'MB',
  'ageing-disk-pruned': 'MB',
};
type Row = keyof typeof UNITS;

interface Subject extends Target {
  genesis: string;
  samples: { row: Row; value: number }[];
}

const diskMb = (root: string): number => bytesIn(dataFolder(root).chain) / 1e6;

/** Milliseconds for the statement of the last settled day. */
async function timeStatement({ client }: Running): Promise<number> {
  const toStep = (await client.call('chain_getInfo')).step - 4;
  const asked = { id: String(MEMBER.light), fromStep: toStep - STEPS_PER_DAY + 1, toStep };
  const startedMs = performance.now();
  const { readings, lines, residualNanoEur } = await client.call('prosumer_getStatement', asked);
  const elapsedMs = performance.now() - startedMs;
  const hasTraded = lines.some(({ kind }) => kind.startsWith('auction'));
  if (readings.length === STEPS_PER_DAY && residualNanoEur === '0' && hasTraded) return elapsedMs;
  throw new Error(
    `wrong statement: ${readings.length} readings, ${lines.length} lines, residual ${residualNanoEur}`,
  );
}

async function prepare(node: string, dist: string, height: number): Promise<Subject> {
  const { root, genesis } = await loadFoundedChain(dist, { members: MEMBERS, blocks: height });
  const subject = { node, root, height, genesis, samples: [] };
  // The first start builds the header archive and the running totals, as a node does while it follows the chain.
  await withNode(subject, timeStatement);
  return subject;
}

/** Runs a new node whose only peer is the subject's node. */
function withFollower(subject: Subject, settings: Settings, use: (target: Target) => Promise<number>) {
  return withScratch((root) => {
    createFolder(root, subject.genesis, settings);
    return use({ ...subject, root });
  });
}

/** Measured after a restart, as for the full node: a long sync leaves garbage unrelated to the chain's age. */
async function lightRss(target: Target): Promise<number> {
  await withNode(target, timeStatement);
  return withNode(target, async (restarted) => {
    await timeStatement(restarted);
    return rssMbOf(restarted.pid);
  });
}

async function prunedDisk(target: Target): Promise<number> {
  await withNode(target, timeStatement);
  return diskMb(target.root);
}

async function measure(subject: Subject, rows: readonly Row[], repeat: number): Promise<void> {
  const record = (row: Row, value: number) => subject.samples.push({ row, value });
  await withNode(subject, async (running) => {
    const follow = async (row: Row, settings: Settings, use: (target: Target) => Promise<number>) => {
      if (rows.includes(row))
        record(row, await withFollower(subject, { ...settings, seeds: running.addresses }, use));
    };
    record('ageing-restart', running.readyMs);
    record('ageing-statement', await timeStatement(running));
    record('ageing-rss', rssMbOf(running.pid));
    if (rows.includes('ageing-join')) {
      const { checkpoint } = await running.client.call('chain_getCheckpoint', {});
      const joiner = { member: MEMBER.firstJoiner + repeat, chain: { checkpoint } };
      await follow('ageing-join', joiner, (target) => withNode(target, ({ readyMs }) => readyMs));
    }
    // These two follow the chain from its genesis, so they run once.
    if (repeat < REPEATS - 1) return;
    await follow('ageing-rss-light', { member: MEMBER.light, roles: ['light'] }, lightRss);
    await follow(
      'ageing-disk-pruned',
      { member: MEMBER.pruned, chain: { keepBlocks: MONTH_BLOCKS } },
      prunedDisk,
    );
  });
  record('ageing-disk', diskMb(subject.root));
}

/** `only` is "ageing" or one row. `ageing-disk-pruned` executes the whole chain again and runs only by name. */
export async function benchAgeing(options: {
  node: string;
  dist: string;
  blocks: number;
  only: string;
}): Promise<Benchmark[]> {
  const { node, dist, blocks, only } = options;
  const all = Object.keys(UNITS) as Row[];
  const rows = all.filter((row) => (only === 'ageing' ? row !== 'ageing-disk-pruned' : row === only));
  if (rows.length === 0) throw new Error(`--only: expected ageing, ${all.join(', ')}`);
  if (!Number.isInteger(blocks) || blocks < MIN_BLOCKS)
    throw new Error(`--blocks: expected at least ${MIN_BLOCKS}`);
  const young = await prepare(node, dist, YOUNG_BLOCKS);
  const old = await prepare(node, dist, blocks);
  // Alternating, so that a change in the machine's load affects both.
  for (let repeat = 0; repeat < REPEATS; repeat++) {
    for (const subject of [young, old]) await measure(subject, rows, repeat);
  }
  return rows.map((name) => {
    const of = ({ samples }: Subject) =>
      median(samples.filter(({ row }) => row === name).map(({ value }) => value));
    const yardstick = { name: `a chain of ${YOUNG_BLOCKS} blocks`, value: of(young), unit: UNITS[name] };
    return compare({ name, value: of(old), unit: UNITS[name], yardstick });
  });
}
