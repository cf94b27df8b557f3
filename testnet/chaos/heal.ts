/** Heals a testnet, waits for one chain, and finds out what became of the losing sides' blocks and transactions. */

import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import type { Finding, LabNetwork } from '../../node/daemon/rpc/schema/lab.ts';
import { hasManualClock } from '../../node/daemon/testnet-support/paced-file.ts';
import { createSurvey } from '../../node/daemon/testnet-support/survey.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { ignoreFailure } from '../checks/patient-call.ts';
import { readHistory } from '../launcher/history/history.ts';
import type { Testnet } from '../launcher/state.ts';
import { createTimeSource, type TimeSource } from '../network/clock/manual-clock.ts';
import type { Healed } from '../network/injector.ts';
import type { Network } from '../network/network.ts';
import { askOutcome, type TransactionOutcome } from '../network/outcomes.ts';
import { describeBanSplit } from '../network/sides.ts';
import { waitUntil } from '../setup/wait.ts';
import {
  compareSides,
  findLosses,
  type HealOutcome,
  isUnited,
  type RevertedTransaction,
} from './heal-outcome.ts';

const ONE_CHAIN_LIMIT_MS = 120_000;
/** Reverted transactions return to the mempool, and are normally in the next block. */
const PENDING_LIMIT_MS = 30_000;

/** The most block spacings by which each of the two waits advances a manual clock. */
const MANUAL_SPACINGS = 15;

export const NO_HELP = 'the links are healed, but that cannot bring the nodes onto one chain';

const FATES = {
  included: 'mined again',
  expired: 'expired',
  pending: 'pending',
  silent: 'unknown',
  unread: 'unknown',
} as const;

type Sent = Omit<RevertedTransaction, 'fate'>;
/** Transactions by block hash. */
type Bodies = Map<string, Sent[]>;

function listFullNodes({ nodes }: LabNetwork): { name: string; url: string; finalHeight: number }[] {
  const answering = nodes.filter(({ state, roles }) => state === 'up' && !roles.includes('light'));
  return answering.map(({ name, url, finalHeight }) => ({ name, url: url!, finalHeight: finalHeight! }));
}

/** Reads the blocks above the lowest fork early, because a node deletes a dropped branch once its rival is final. */
async function readBodies(network: LabNetwork, bodies: Bodies): Promise<void> {
  const forks = network.branches.flatMap(({ fork, dropped }) =>
    fork === null || dropped ? [] : fork.height,
  );

  for (const { nodes, blocks, dropped } of network.branches) {
    const holder = listFullNodes(network).find(({ name }) => nodes.includes(name));
    if (holder === undefined) continue;

    const floor = dropped ? holder.finalHeight : Math.min(...forks);
    for (const { hash } of blocks.filter((block) => block.height > floor && !bodies.has(block.hash))) {
      const block = await callOf(holder)('chain_getBlock', { hash, transactions: 'full' }).catch(
        ignoreFailure,
      );
      // The outcome counts the dropped blocks that were never read.
      if (block === null) continue;

      const full = block.transactions.filter((transaction) => typeof transaction !== 'string');
      bodies.set(
        hash,
        full.map(({ id, kind, account, step }) => ({ id, kind, account, step })),
      );
    }
  }
}

async function awaitFates(
  testnet: Testnet,
  network: LabNetwork,
  sent: readonly Sent[],
  { signal, time }: { signal: AbortSignal; time: TimeSource },
) {
  const asking = { addresses: listFullNodes(network), nodes: testnet.manifest.nodes, anybody: true };
  const outcomes = new Map<string, TransactionOutcome>();
  const endMs = performance.now() + (hasManualClock(testnet.dir) ? Infinity : PENDING_LIMIT_MS);
  const nudge = time.allow(MANUAL_SPACINGS);

  const isOpen = ({ id }: Sent): boolean => (outcomes.get(id) ?? 'pending') === 'pending';
  const decided = async () => {
    for (const transaction of sent.filter(isOpen))
      outcomes.set(transaction.id, await askOutcome(transaction, asking));
    return { awaited: sent.some(isOpen) ? 'pending transactions' : null };
  };

  await waitUntil(decided, {
    signal,
    givesUp: async () => performance.now() > endMs || !(await nudge(null)),
  });
  return sent.map((transaction) => ({ ...transaction, fate: FATES[outcomes.get(transaction.id)!] }));
}

/** No wait ends a split by bans that `heal` has left. Throws CHECK_FAILED. */
function requireNoBanSplit(testnet: Testnet): void {
  const split = describeBanSplit(testnet);
  if (split === null) return;

  throw new WattmeshError({
    code: 'CHECK_FAILED',
    message: `the links are healed, but ${split.fault}`,
    remedy: `to join two sides: ${split.command}`,
  });
}

/** No wait joins nodes whose builds disagree, or one that is stuck. Throws CHECK_FAILED. */
function requireNoObstacle(findings: readonly Finding[]): void {
  const obstacles = findings.filter(({ outlastsHeal }) => outlastsHeal);
  if (obstacles.length === 0) return;

  throw new WattmeshError({
    code: 'CHECK_FAILED',
    message: NO_HELP,
    remedy: obstacles.map(({ text }) => text).join('\n'),
  });
}

/** Removes the link faults, calls `onHealed`, and waits for the outcome. Throws CHECK_FAILED if the nodes stay apart. */
export async function healAndWait(
  { testnet, faults, start }: Network,
  onHealed: (healed: Healed) => void,
  time = createTimeSource(testnet, start.signal),
): Promise<Healed & { outcome: HealOutcome }> {
  const survey = createSurvey(testnet.dir);
  const bodies: Bodies = new Map();
  const before = await survey();
  await readBodies(before, bodies);

  const startMs = performance.now();
  const healed = await faults.heal();
  onHealed(healed);
  requireNoBanSplit(testnet);
  requireNoObstacle(before.findings);

  const united = async () => {
    const after = await survey();
    const durationMs = Math.round(performance.now() - startMs);
    // A ban that returns shows a disagreement. A node that a cut had left stuck needs time to notice the heal.
    requireNoObstacle(after.findings.filter(({ kind }) => kind === 'refusal'));

    await readBodies(after, bodies);
    return { awaited: isUnited(after) ? null : 'one chain', after, durationMs };
  };

  const nudge = time.allow(MANUAL_SPACINGS);
  const { awaited, after, durationMs } = await waitUntil(united, {
    signal: start.signal,
    async givesUp({ durationMs: waitedMs, after: { nodes, groups } }) {
      if (waitedMs > ONE_CHAIN_LIMIT_MS || nodes.every(({ state }) => state === 'down')) return true;

      const tips = nodes.map(({ hash }) => hash);
      return !(await nudge([tips, groups], groups.length === 1));
    },
  });
  if (awaited !== null) {
    const causes = [...after.faults, ...after.findings.map(({ text }) => text)];
    throw new WattmeshError({
      code: 'CHECK_FAILED',
      message: `the links are healed, but the nodes do not follow one chain: ${causes.join(' | ') || 'their tips differ'}`,
      remedy: `${hasManualClock(testnet.dir) ? 'advance the clock: wattmesh testnet advance; or ' : ''}compare the nodes: wattmesh testnet status`,
    });
  }

  const { sides, dropped } = compareSides(before, after);
  const droppedBlocks = dropped.reduce((sum, { blocks, fork }) => sum + blocks[0]!.height - fork!.height, 0);

  const droppedHashes = dropped.flatMap(({ blocks }) => blocks.map(({ hash }) => hash)).reverse();
  const read = droppedHashes.filter((hash) => bodies.has(hash)).map((hash) => bodies.get(hash)!);
  const sent = new Map(read.flat().map((transaction) => [transaction.id, transaction]));
  const transactions = await awaitFates(testnet, after, [...sent.values()], { signal: start.signal, time });

  const height = after.branches[0]!.blocks[0]!.height;
  const unreadBlocks = droppedBlocks - read.length;
  const losses = sides.length < 2 ? [] : findLosses(readHistory(testnet).events);
  return {
    ...healed,
    outcome: {
      durationMs,
      height,
      sides,
      droppedBlocks,
      unreadBlocks,
      transactions,
      losses,
      faults: after.faults,
    },
  };
}
