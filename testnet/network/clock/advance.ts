/** Advances a testnet's clock until a goal is reached, and waits until the nodes hold the result. */
import { readingWindow, stepAt } from '../../../node/chain/market/windows.ts';
import type { Genesis } from '../../../node/chain/protocol/types.ts';
import { callOf } from '../../../node/daemon/rpc/client-pool.ts';
import { TOLERATED_SKEW_MS } from '../../../node/daemon/testnet-support/disturbances.ts';
import { hasSlowLinks, readFaults } from '../../../node/daemon/testnet-support/faults-file.ts';
import { areClocksClose } from '../../../node/daemon/testnet-support/reach.ts';
import { buildGenesis } from '../../../node/inputs/community/genesis.ts';
import type { NodeAddress } from '../../../node/outputs/reports/chain/collect.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { listNames } from '../../../node/platform/util/list-names.ts';
import { ignoreSilence, mapNodes, raceSignal } from '../../checks/patient-call.ts';
import { explainExit } from '../../launcher/exits.ts';
import type { Testnet } from '../../launcher/state.ts';
import { hasSettled, listLacking } from '../conditions.ts';
import { listExited } from '../injector.ts';
import { askTips, type Tip, waitUntil } from '../observer.ts';
import { listRunning, type NetworkParts, sleep } from '../parts.ts';
import { listSides } from '../sides.ts';

type ChainGoal = { steps: number } | { blocks: number } | { settledStep: number };
export type Goal = ChainGoal | { seconds: number };

/** The tip that an advance follows. */
export interface Position {
  height: number;
  /** The last settled step; -1: none. */
  settledStep: number;
}

/** Synchronising needs the chain's timers, and a tie needs a block; at this rate neither overshoots the goal by much. */
export const CATCH_UP_RATE = 2;
/** Real ms: how long the clock stands for the last block to arrive, and how long the nodes may take in all. */
const ARRIVAL_MS = 500;
const CATCH_UP_LIMIT_MS = 120_000;
/** In block spacings without a higher tip: when the miners are counted, and when the wait fails even if some mine. */
const SUSPECT_SPACINGS = 5;
const STALLED_SPACINGS = 300;
/** Real ms without any chain time passing. A silent process holds the clock for a twelfth of that. */
const CLOCK_LIMIT_MS = 120_000;
/** Each poll asks every full node. */
const POLL_MS_PER_NODE = 10;
const REAL_TIME_POLL_MS = 500;

function stalled({ testnet }: NetworkParts, cause: string): WattmeshError {
  const exited = listExited(testnet);
  const exit = exited.length > 0 && explainExit(testnet.dir, exited[0]!);
  const why = exit && exit.cause !== 'shutdown' ? `; ${exited[0]} ${exit.text}` : '';

  return new WattmeshError({
    code: 'TESTNET_STALLED',
    message: `the testnet cannot advance: ${cause}${exited.length > 0 ? `; exited by itself: ${listNames(exited)}${why}` : ''}`,
    remedy: `undo the fault with start, resume, heal or mining_start, or read the logs in ${testnet.dir}`,
  });
}

const listFull = ({ testnet }: NetworkParts): NodeAddress[] =>
  listRunning(testnet).filter(({ isLight }) => !isLight);

/** The running full nodes that answer, the highest first. */
export function askFullTips(parts: NetworkParts): Promise<Tip[]> {
  return raceSignal(askTips(listFull(parts)), parts.start.signal);
}

function requireTip(parts: NetworkParts, tip: Tip | undefined): Tip {
  if (tip !== undefined) return tip;
  throw stalled(parts, `no full node ${listFull(parts).length === 0 ? 'is running' : 'answers'}`);
}

/** The full node with the highest tip. Throws TESTNET_STALLED. */
export async function findLeader(parts: NetworkParts): Promise<Tip> {
  return requireTip(parts, (await askFullTips(parts))[0]);
}

/** The running full nodes whose clocks are within the tolerance of the testnet's. */
export function listPunctual(parts: NetworkParts): string[] {
  const { skewsMs } = readFaults(parts.testnet.dir);
  return listFull(parts).flatMap(({ name }) => (areClocksClose(skewsMs[name] ?? 0, 0) ? name : []));
}

/**
 * The tip that an advance follows: the highest that keeps the testnet's time, or else the highest of all. A node that is
 * ahead, or was until its reset, has a branch which the others hold back, and on which later steps are settled.
 */
function chooseGuide(parts: NetworkParts, tips: readonly Tip[]): Tip | undefined {
  const punctual = listPunctual(parts);
  const candidates = tips.filter(({ name }) => punctual.includes(name));
  const isEarly = ({ info }: Tip): boolean => info.timestampMs > parts.clock.nowMs() + TOLERATED_SKEW_MS;

  return candidates.find((tip) => !isEarly(tip)) ?? candidates[0] ?? tips[0];
}

/** Finds the tip that an advance follows; see `chooseGuide`. Throws TESTNET_STALLED. */
export async function findGuide(parts: NetworkParts): Promise<Tip> {
  return requireTip(parts, chooseGuide(parts, await askFullTips(parts)));
}

/** Counts the nodes that mine. One that does not answer counts too. */
async function countMiners(parts: NetworkParts): Promise<number> {
  const infos = await mapNodes(listFull(parts), (node) =>
    callOf(node)('mining_getInfo', {}).catch(ignoreSilence),
  );
  return infos.filter((info) => info?.enabled !== false).length;
}

export async function locateTip(genesis: Genesis, tip: Tip): Promise<Position> {
  let settledStep = Math.max(-1, stepAt(genesis, tip.info.marketClockMs));
  while (!(await hasSettled(genesis, tip, settledStep))) settledStep--;
  return { height: tip.info.height, settledStep };
}

type OnTip = (leader: Tip) => void;

interface Target {
  isReached(leader: Tip): Promise<boolean> | boolean;
  /** No block is mined above it. */
  lastHeight?: number | undefined;
  /** The chain time from which the next blocks may reach it. */
  nearMs: number;
}

async function defineTarget(parts: NetworkParts, genesis: Genesis, goal: ChainGoal): Promise<Target> {
  const from = await findGuide(parts);

  if ('blocks' in goal) {
    const height = from.info.height + goal.blocks;

    // Several miners may tie at that height, and only a further block decides between them.
    const isExact = (await countMiners(parts)) === 1;
    return {
      isReached: ({ info }) => info.height >= height,
      lastHeight: isExact ? height : undefined,
      nearMs: parts.clock.nowMs() + (goal.blocks * genesis.params.spacingMs) / 2,
    };
  }

  const step = 'steps' in goal ? (await locateTip(genesis, from)).settledStep + goal.steps : goal.settledStep;
  return {
    isReached: (leader) => hasSettled(genesis, leader, step),
    nearMs: readingWindow(genesis, step).untilMs,
  };
}

/**
 * Returns a function that throws TESTNET_STALLED once chain time has stood still for too long. The other limits count
 * chain time, and would never be reached.
 */
function guardClock(parts: NetworkParts): () => void {
  let last = { chainMs: parts.clock.nowMs(), realMs: performance.now() };

  return () => {
    const now = { chainMs: parts.clock.nowMs(), realMs: performance.now() };
    if (now.chainMs > last.chainMs) last = now;
    if (now.realMs - last.realMs > CLOCK_LIMIT_MS) {
      throw stalled(
        parts,
        `its clock has not advanced for ${CLOCK_LIMIT_MS / 1000} s; was the system clock set back?`,
      );
    }
  };
}

function choosePollMs(parts: NetworkParts): number {
  return parts.clock.pacer ? POLL_MS_PER_NODE * Math.max(1, listFull(parts).length) : REAL_TIME_POLL_MS;
}

async function runUntil(
  parts: NetworkParts,
  { params }: Genesis,
  target: Target,
  onTip?: OnTip,
): Promise<void> {
  const { clock } = parts;
  const { isReached, lastHeight, nearMs } = target;
  const checkClock = guardClock(parts);
  let last = { height: -1, atMs: 0 };

  const reached = async () => {
    const leader = await findGuide(parts);
    return { awaited: (await isReached(leader)) ? null : 'the goal', leader };
  };

  const givesUp = async ({ leader }: { leader: Tip }): Promise<boolean> => {
    const { height } = leader.info;
    if (height !== last.height) last = { height, atMs: clock.nowMs() };

    const idleMs = clock.nowMs() - last.atMs;
    if (idleMs > SUSPECT_SPACINGS * params.spacingMs && (await countMiners(parts)) === 0) {
      throw stalled(parts, 'no running node is mining');
    }
    if (idleMs > STALLED_SPACINGS * params.spacingMs) {
      throw stalled(
        parts,
        `no block followed block ${height} of ${leader.name} in ${Math.round(idleMs / 1000)} s`,
      );
    }

    checkClock();
    onTip?.(leader);
    clock.run(undefined, lastHeight, nearMs);
    return false;
  };

  await waitUntil(reached, { signal: parts.start.signal, pollMs: choosePollMs(parts), givesUp });
}

/** The running nodes that take a node's blocks at once. One that is linked only through a clock in between always lags. */
function listFollowers(testnet: Testnet, leader: string): NodeAddress[] {
  const side = listSides(testnet).find((names) => names.includes(leader)) ?? [];
  const { skewsMs } = readFaults(testnet.dir);
  const leaderMs = skewsMs[leader] ?? 0;
  const centreMs = areClocksClose(leaderMs, 0) ? 0 : leaderMs;

  return listRunning(testnet).filter(
    ({ name }) => side.includes(name) && areClocksClose(skewsMs[name] ?? 0, centreMs),
  );
}

async function awaitFollowers(parts: NetworkParts, lastHeight: number | undefined): Promise<void> {
  const { clock, testnet } = parts;
  await clock.stand();
  const startMs = performance.now();
  const { height: goalHeight } = (await findGuide(parts)).info;

  const arrived = async () => {
    const leader = await findGuide(parts);
    const wanted = listFollowers(testnet, leader.name);
    const behind = await listLacking(wanted, leader, Math.min(goalHeight, leader.info.height));
    return { awaited: behind.length === 0 ? null : listNames(behind), leader };
  };

  const { awaited, leader } = await waitUntil(arrived, {
    signal: parts.start.signal,
    pollMs: choosePollMs(parts),
    givesUp() {
      const waitedMs = performance.now() - startMs;
      if (waitedMs > ARRIVAL_MS) clock.run(CATCH_UP_RATE, lastHeight);
      return waitedMs > CATCH_UP_LIMIT_MS;
    },
  });
  if (awaited !== null)
    throw stalled(parts, `${awaited} did not receive block ${goalHeight} from ${leader.name}`);

  // A standing clock must show the same tip everywhere, also if blocks were mined meanwhile.
  await clock.stand();
  const isSlowed = hasSlowLinks(readFaults(testnet.dir));
  if (clock.pacer && !isSlowed && (await findGuide(parts)).info.height > goalHeight)
    await awaitFollowers(parts, lastHeight);
}

/** Lets chain time pass. If no full node runs, it returns the position of the genesis. */
async function passTime(parts: NetworkParts, genesis: Genesis, seconds: number): Promise<Position> {
  const { clock } = parts;
  const untilMs = clock.nowMs() + 1000 * seconds;
  const checkClock = guardClock(parts);

  clock.run(undefined, undefined, untilMs);
  for (; clock.nowMs() < untilMs; checkClock()) await sleep(parts, POLL_MS_PER_NODE);
  await clock.stand();

  const guide = chooseGuide(parts, await askFullTips(parts));
  return guide === undefined ? { height: 0, settledStep: -1 } : locateTip(genesis, guide);
}

/**
 * Advances to the goal, and leaves a paced clock standing. `onTip` gets the followed tip while the goal is not reached.
 * Throws TESTNET_STALLED.
 */
export async function advance(parts: NetworkParts, goal: Goal, onTip?: OnTip): Promise<Position> {
  const genesis = buildGenesis(parts.testnet.manifest);
  try {
    if ('seconds' in goal) return await passTime(parts, genesis, goal.seconds);
    const target = await defineTarget(parts, genesis, goal);

    // The nodes may agree on another branch than the one that reached the goal.
    for (;;) {
      await runUntil(parts, genesis, target, onTip);
      await awaitFollowers(parts, target.lastHeight);

      const leader = await findGuide(parts);
      if (await target.isReached(leader)) return await locateTip(genesis, leader);
    }
  } finally {
    await parts.clock.stand();
  }
}
