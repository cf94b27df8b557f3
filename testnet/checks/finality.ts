/** Checks that a block mined after the last fault is final on every running node. */
import { describeCount } from '../../node/daemon/testnet-support/quorum.ts';
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { listNames } from '../../node/platform/util/list-names.ts';

export const FINALITY = 'finality returns';

interface NodeFinality {
  name: string;
  /** What the node reported; null if it did not answer. */
  state: { height: number; finalHeight: number; quorum: number; isMining: boolean } | null;
}

export interface FinalityEvidence {
  /** The highest tip after the last fault; 0 if no fault is still to be recovered from. */
  afterHeight: number;
  nodes: NodeFinality[];
  waitedMs: number;
  /** The caller's limit ended the wait before the chain had had its time. */
  wasCutShort?: boolean;
  /** The caller asked not to wait at all. */
  isUnawaited?: boolean | undefined;
  /** Seats of members that have no node in the testnet, and may be mining. */
  guestMiners?: number;
  /** The testnet's own statement that finality has stopped. */
  stall?: string | undefined;
}

/** Says that fewer miners than a quorum are mining; null unless the answers prove it. */
export function describeShortage({
  nodes,
  guestMiners = 0,
}: Pick<FinalityEvidence, 'nodes' | 'guestMiners'>): string | null {
  const mining = nodes.filter(({ state }) => state?.isMining !== false).length;
  const quorum = Math.max(0, ...nodes.map(({ state }) => state?.quorum ?? 0));
  if (mining + guestMiners >= quorum) return null;

  return describeCount({ miners: mining + guestMiners, quorum });
}

export function listBehind({ nodes, afterHeight }: FinalityEvidence): NodeFinality[] {
  return nodes.filter(({ state }) => state !== null && state.finalHeight <= afterHeight);
}

export function checkFinality(evidence: FinalityEvidence): Check {
  const { afterHeight, nodes, waitedMs, stall } = evidence;
  const behind = listBehind(evidence);
  const names = behind.map(({ name }) => name);
  const silent = nodes.flatMap(({ name, state }) => (state === null ? name : []));
  const finalHeight = Math.min(...nodes.map(({ state }) => state?.finalHeight ?? 0));

  const shortage = describeShortage(evidence);
  const where = behind.length === nodes.length ? '' : ` on ${listNames(names)}`;
  const failure = `no block above ${afterHeight} became final${where} within ${Math.round(waitedMs / 1000)} s`;

  if (evidence.isUnawaited && behind.length > 0 && shortage === null) {
    return concludeCheck(FINALITY, {
      skip: stall ?? 'a fault is recent or still in force, and --all waits for no new block',
    });
  }

  if (evidence.wasCutShort && behind.length > 0 && shortage === null) {
    return concludeCheck(FINALITY, { unread: stall ?? `${failure}; wait longer with --wait-seconds` });
  }

  // Without a wait, only the shortage is evidence.
  const waited = shortage === null ? failure : `${failure}: ${shortage}`;
  const cause = stall ?? (evidence.isUnawaited ? shortage : null) ?? waited;

  return concludeCheck(FINALITY, {
    observed: nodes.length,
    evidence: `block ${finalHeight} is final on ${nodes.length} nodes, and was mined after any fault`,
    failure: behind.length > 0 && cause,
    unread: silent.length > 0 && `no response from ${listNames(silent)}`,
    nodes: names,
    heights: behind.map(({ state }) => state!.finalHeight),
  });
}
