/** Moves a testnet's time until a goal is reached, and waits until the nodes hold the result. */
import { stepAt } from '../../node/chain/market/windows.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { ignoreSilence, mapNodes, raceSignal } from '../checks/patient-call.ts';
import { hasSettled, listLacking } from './conditions.ts';
import { listExited } from './injector.ts';
import { askTips, type Tip, waitUntil } from './observer.ts';
import { listRunning, type NetworkParts, sleep } from './parts.ts';
import { listSides } from './sides.ts';

type ChainGoal = { steps: number } | { blocks: number } | { settledStep: number };
export type Goal = ChainGoal | { seconds: number };

/** Synchronising needs the chain's timers, and a tie needs a block; at this rate neither overshoots the goal by much. */
export const CATCH_UP_RATE = 2;
/** Real ms: how long the clock stands for the last block to arrive, and how long the nodes may take in all. */
const ARRIVAL_MS = 500;
const CATCH_UP_LIMIT_MS = 120_000;
/** In block spacings without a higher tip: when the miners are counted, and when the wait fails even if some mine. */
const SUSPECT_SPACINGS = 5;
const STALLED_SPACINGS = 300;
/** Each poll asks every full node. */
const POLL_MS_PER_NODE = 10;
const REAL_TIME_POLL_MS = 500;

function stalled({ testnet }: NetworkParts, cause: string): WattmeshError {
  const exited = listExited(testnet);
  return new WattmeshError({
    code: 'TESTNET_STALLED',
    message: `the testnet cannot advance: ${cause}${exited.length > 0 ? `; exited by itself: ${listNames(exited)}` : ''}`,
    remedy: `undo the fault with start, resume, heal or mining_start, or read the logs in ${testnet.dir}`,
  });
}

const listFull = ({ testnet }: NetworkParts): NodeAddress[] =>
  listRunning(testnet).filter(({ isLight }) => !isLight);

/** The full node with the highest tip. Throws TESTNET_STALLED. */
export async function findLeader(parts: NetworkParts): Promise<Tip> {
  const full = listFull(parts);
  const [leader] = await raceSignal(askTips(full), parts.start.signal);
  if (leader === undefined)
    throw stalled(parts, `no full node ${full.length === 0 ? 'is running' : 'answers'}`);
  return leader;
}

async function isAnybodyMining(parts: NetworkParts): Promise<boolean> {
  const infos = await mapNodes(listFull(parts), (node) =>
    callOf(node)('mining_getInfo', {}).catch(ignoreSilence),
  );
  return infos.some((info) => info?.enabled !== false);
}

type IsReached = (leader: Tip) => Promise<boolean> | boolean;

async function defineGoal(genesis: Genesis, from: Tip, goal: ChainGoal): Promise<IsReached> {
  if ('settledStep' in goal) return (leader) => hasSettled(genesis, leader, goal.settledStep);
  if ('blocks' in goal) return ({ info }) => info.height >= from.info.height + goal.blocks;

  let lastSettled = Math.max(-1, stepAt(genesis, from.info.marketClockMs));
  while (!(await hasSettled(genesis, from, lastSettled))) lastSettled--;
  return (leader) => hasSettled(genesis, leader, lastSettled + goal.steps);
}

function choosePollMs(parts: NetworkParts): number {
  return parts.clock.pacer ? POLL_MS_PER_NODE * Math.max(1, listFull(parts).length) : REAL_TIME_POLL_MS;
}

async function runUntil(parts: NetworkParts, { params }: Genesis, isReached: IsReached): Promise<void> {
  const { clock } = parts;
  let last = { height: -1, atMs: 0 };

  const reached = async () => {
    const leader = await findLeader(parts);
    return { awaited: (await isReached(leader)) ? null : 'the goal', leader };
  };

  const givesUp = async ({ leader }: { leader: Tip }): Promise<boolean> => {
    const { height } = leader.info;
    if (height !== last.height) last = { height, atMs: clock.nowMs() };

    const idleMs = clock.nowMs() - last.atMs;
    if (idleMs > SUSPECT_SPACINGS * params.spacingMs && !(await isAnybodyMining(parts))) {
      throw stalled(parts, 'no running node is mining');
    }
    if (idleMs > STALLED_SPACINGS * params.spacingMs) {
      throw stalled(
        parts,
        `no block followed block ${height} of ${leader.name} in ${Math.round(idleMs / 1000)} s`,
      );
    }

    clock.run();
    return false;
  };

  await waitUntil(reached, { signal: parts.start.signal, pollMs: choosePollMs(parts), givesUp });
}

async function awaitFollowers(parts: NetworkParts): Promise<void> {
  const { clock, testnet } = parts;
  await clock.stand();
  const startMs = performance.now();
  const { height: goalHeight } = (await findLeader(parts)).info;

  // Only the running nodes on the leader's side can receive its block.
  const arrived = async () => {
    const leader = await findLeader(parts);
    const side = listSides(testnet).find((names) => names.includes(leader.name)) ?? [];
    const wanted = listRunning(testnet).filter(({ name }) => side.includes(name));
    const behind = await listLacking(wanted, leader, Math.min(goalHeight, leader.info.height));
    return { awaited: behind.length === 0 ? null : listNames(behind), leader };
  };

  const { awaited, leader } = await waitUntil(arrived, {
    signal: parts.start.signal,
    pollMs: choosePollMs(parts),
    givesUp() {
      const waitedMs = performance.now() - startMs;
      if (waitedMs > ARRIVAL_MS) clock.run(CATCH_UP_RATE);
      return waitedMs > CATCH_UP_LIMIT_MS;
    },
  });
  if (awaited !== null)
    throw stalled(parts, `${awaited} did not receive block ${goalHeight} from ${leader.name}`);

  // A standing clock must show the same tip everywhere, also if blocks were mined meanwhile.
  await clock.stand();
  const isSlowed = Object.values(readFaults(parts.testnet.dir).links)
    .flat()
    .some(({ name }) => name === 'slow' || name === 'throttle');
  if (clock.pacer && !isSlowed && (await findLeader(parts)).info.height > goalHeight)
    await awaitFollowers(parts);
}

/** Leaves a paced clock standing. Throws TESTNET_STALLED. */
export async function advance(parts: NetworkParts, goal: Goal): Promise<void> {
  const { clock } = parts;
  try {
    if ('seconds' in goal) {
      const untilMs = clock.nowMs() + 1000 * goal.seconds;
      clock.run();
      while (clock.nowMs() < untilMs) await sleep(parts, POLL_MS_PER_NODE);
      return;
    }

    const genesis = buildGenesis(parts.testnet.manifest);
    const isReached = await defineGoal(genesis, await findLeader(parts), goal);

    // The nodes may agree on another branch than the one that reached the goal.
    do {
      await runUntil(parts, genesis, isReached);
      await awaitFollowers(parts);
    } while (!(await isReached(await findLeader(parts))));
  } finally {
    await clock.stand();
  }
}
