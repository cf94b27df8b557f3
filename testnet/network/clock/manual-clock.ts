/**
 * Advances a manual clock for commands that wait for the testnet. Messages travel while the clock stands still, so a
 * command first waits for them, and advances only when nothing changes any more.
 */
import { isDeepStrictEqual } from 'node:util';
import { callOf } from '../../../node/daemon/rpc/client-pool.ts';
import { hasManualClock } from '../../../node/daemon/testnet-support/paced-file.ts';
import { presetOf } from '../../../node/inputs/community/configured.ts';
import type { NodeAddress } from '../../../node/outputs/reports/chain/collect.ts';
import { ignoreSilence, mapNodes } from '../../checks/patient-call.ts';
import type { Testnet } from '../../launcher/state.ts';
import { waitUntil } from '../../setup/wait.ts';
import { askTips } from '../observer.ts';
import { hasFullNode, listRunning } from '../parts.ts';
import { listSides } from '../sides.ts';
import { type Advanced, hurryDuring, requestAdvance } from './clock-requests.ts';

/**
 * Real ms without a change before the clock is advanced. Dialling takes real time, and chain time does not speed it up.
 */
const QUIET_MS = { connected: 1000, dialling: 10_000 };
/** The size of one advance, and the default budget for catching up, in block spacings. */
const ADVANCE_SPACINGS = 0.5;
const CATCH_UP_SPACINGS = 10;

/** Advances a manual clock for one command, and remembers how far. On any other clock, only `hurry` has an effect. */
export interface TimeSource {
  /**
   * Gives one wait a budget of chain time, in block spacings. Call the result after each failed poll, with what the
   * poll saw. It advances the clock once that stops changing, and returns false when the budget is spent or no full
   * node runs.
   */
  allow(spacings: number): (seen: unknown, isConnected?: boolean) => Promise<boolean>;
  /** Runs work that waits for the chain, while a paced or manual clock runs faster than real time. */
  hurry<T>(work: () => Promise<T>): Promise<T>;
  /** The steps before the first advance and after the last; null if there was none. */
  readSteps(): { from: number; to: number } | null;
}

export function createTimeSource(testnet: Testnet, signal: AbortSignal): TimeSource {
  const { dir, manifest } = testnet;
  const isManual = hasManualClock(dir);
  let steps: { from: number; to: number } | null = null;

  const record = ({ from, step }: Advanced): void => {
    steps = { from: steps?.from ?? from.step, to: step };
  };
  const advanceBy = (seconds: number): Promise<void> =>
    requestAdvance(dir, { seconds }, { signal }).then(record);

  return {
    allow(spacings) {
      let leftSpacings = spacings;
      let last = { seen: undefined as unknown, atMs: performance.now() };

      return async (seen, isConnected = true) => {
        if (!isManual) return true;
        if (!isDeepStrictEqual(seen, last.seen)) last = { seen, atMs: performance.now() };
        if (performance.now() - last.atMs < QUIET_MS[isConnected ? 'connected' : 'dialling']) return true;
        if (leftSpacings < ADVANCE_SPACINGS || !hasFullNode(testnet)) return false;

        leftSpacings -= ADVANCE_SPACINGS;
        await advanceBy((ADVANCE_SPACINGS * presetOf(manifest).params.spacingMs) / 1000);
        return true;
      };
    },
    async hurry(work) {
      if (!isManual) return hurryDuring(dir, work);

      // An advance by 0 s reports the current step, and returns only once the clock has stopped.
      await advanceBy(0);
      try {
        return await hurryDuring(dir, work);
      } finally {
        if (!signal.aborted && hasFullNode(testnet)) await advanceBy(0);
      }
    },
    readSteps: () => steps,
  };
}

/** The sides of the named nodes. A light node supplies no blocks, so it is listed only if it is named. */
function listSyncingSides(testnet: Testnet, names: readonly string[]): NodeAddress[][] {
  const running = listRunning(testnet);

  return listSides(testnet)
    .map((side) => running.filter(({ name }) => side.includes(name)))
    .filter((side) => side.length > 1 && side.some(({ isLight }) => !isLight))
    .filter((side) => side.some(({ name }) => names.includes(name)))
    .map((side) => side.filter(({ name, isLight }) => !isLight || names.includes(name)));
}

/** Finds those of the named nodes that are still catching up, or whose side has no common tip. */
async function findLagging(testnet: Testnet, names: readonly string[]) {
  const sides = listSyncingSides(testnet, names);
  const nodes = sides.flat();
  const [tips, healths] = await Promise.all([
    askTips(nodes),
    mapNodes(nodes, (node) => callOf(node)('node_health', {}).catch(ignoreSilence)),
  ]);
  const hashes = Object.fromEntries(tips.map(({ name, info }) => [name, info.hash]));
  const syncs = Object.fromEntries(nodes.map(({ name }, i) => [name, healths[i]?.sync]));

  // A stranded node never takes the others' tip.
  const hasCommonTip = (side: NodeAddress[]): boolean => {
    const followers = side.filter(({ name }) => syncs[name]?.cause !== 'stranded');
    return new Set(followers.map(({ name }) => hashes[name])).size <= 1;
  };
  const apart = sides.filter((side) => !hasCommonTip(side)).flat();

  const named = nodes.filter(({ name }) => names.includes(name));
  const lagging = named.filter((node) => apart.includes(node) || syncs[node.name]?.state !== 'in-sync');

  return {
    awaited: lagging.length === 0 ? null : 'the nodes to catch up',
    lagging: lagging.map(({ name }) => name),
    seen: [hashes, named.map(({ name }) => [syncs[name]?.state, syncs[name]?.headerHeight])],
    isConnected: named.every(({ name }) => syncs[name]?.cause !== 'no-peers'),
  };
}

/** Lets returned nodes catch up on a manual clock, advancing it if they need its timers. Returns those that still lag. */
export async function catchUp(
  testnet: Testnet,
  names: readonly string[],
  {
    time,
    signal,
    spacings = CATCH_UP_SPACINGS,
  }: { time: TimeSource; signal: AbortSignal; spacings?: number | undefined },
): Promise<string[]> {
  if (!hasManualClock(testnet.dir)) return [];

  const advanceIfQuiet = time.allow(spacings);
  const { lagging } = await waitUntil(() => findLagging(testnet, names), {
    signal,
    givesUp: async ({ seen, isConnected }) => !(await advanceIfQuiet(seen, isConnected)),
  });
  return lagging;
}
