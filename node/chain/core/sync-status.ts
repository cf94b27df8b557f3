/** Whether a node is in sync, catching up or stuck, and why (docs/adr/0056-sync-status.md). */
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { Status } from '../protocol/wire.ts';
import type { Chain } from './chain.ts';

/** A node that is at most this many blocks behind counts as in sync. */
const MAX_SYNC_LAG = 2;
/** A node that is behind is stuck after its requests have brought nothing for this long. */
const STUCK_AFTER_MS = 30_000;
/** Every node keeps at least this many headers below its oldest block. */
const HEADERS_BELOW_BASE = 768;
/** Missed statuses after which a peer counts as silent. One timeout may be due to a pause of this node's own process. */
const SILENT_AFTER_MISSED = 2;

export interface SyncStatus {
  readonly state: 'in-sync' | 'catching-up' | 'stuck';
  /** Why the node is stuck; null in the other states. */
  readonly cause:
    | 'pruned'
    | 'no-progress'
    | 'no-peers'
    | 'silent-peers'
    | 'clock'
    | 'safe-mode'
    | 'stranded'
    | null;
  /** Whether a much better chain is known, or the node is stranded. A node without peers is stuck, but need not be behind. */
  readonly isBehind: boolean;
  readonly targetHeight: number;
  /** The first block that the node lacks, and the oldest that a peer has; set only with `pruned`. */
  readonly gap: { readonly neededHeight: number; readonly offeredHeight: number } | null;
  /** Set only with `stranded`. */
  readonly stranding?: Stranding;
}

/** The branch that a stranded node's peers extend. Headers cannot show which side has the right rules. */
export interface Stranding {
  /** The last common block, which lies below this node's final block. */
  readonly forkHeight: number;
  /** A miner that extends it, by its member number. */
  readonly author: number;
  /** It has a higher final block, by this build's rules and the miners in force at this node's final block. */
  readonly hasHigherFinal: boolean;
  /** It lacks a recovery that this node's operator has accepted. */
  readonly lacksRecovery: boolean;
}

/** What a full peer says of its chain, and what it has proven. */
export interface Claimant {
  readonly peer: string;
  /** Its last status. */
  claim: Status | null;
  /** The id of its tip, from its last status or `follow` answer. */
  reportedTip: Uint8Array | null;
  /** Its first status is still awaited. */
  isNew: boolean;
  /** It did not deliver the better chain that it claimed. Only headers or blocks of such a chain clear this. */
  isDoubted: boolean;
  /** The last valid header that it sent. */
  shown: HeaderNode | null;
  /** Its last headers led to a valid one that waits for this node's clock. */
  isDeferred: boolean;
  /** The host's pings get no answer. */
  isLinkSilent: boolean;
  /** Status requests that have failed since it was last heard. */
  missedStatuses: number;
  /** Its last status request failed long before the timeout, so not because of a slow link. Set by full nodes. */
  refusesStatus?: boolean;
}

export const NEW_CLAIMANT: Readonly<Omit<Claimant, 'peer'>> = {
  claim: null,
  reportedTip: null,
  isNew: true,
  isDoubted: false,
  shown: null,
  isDeferred: false,
  isLinkSilent: false,
  missedStatuses: 0,
};

export interface SyncFacts {
  readonly chain: Chain;
  readonly peers: readonly Claimant[];
  /** The first block whose data is missing; null while a snapshot replaces the blocks. */
  readonly neededHeight: number | null;
  /** How long requests have brought nothing. */
  readonly stalledMs: number;
  readonly wallMs: number;
  /** A deep fork has proven to be better, and is being downloaded. */
  readonly isSwitching?: boolean;
  /** Set while the node is stranded. */
  readonly stranding?: Stranding | undefined;
}

export function isFarAbove(header: Pick<HeaderNode, 'height'> | null, own: HeaderNode): boolean {
  return header !== null && header.height > own.height + MAX_SYNC_LAG;
}

export function claimsFarAbove({ claim }: Claimant, own: HeaderNode): boolean {
  return claim !== null && claim.work > own.work && isFarAbove({ height: claim.tipHeight }, own);
}

export function hasShownFarAbove({ shown }: Claimant, own: HeaderNode): boolean {
  return shown !== null && shown.work > own.work && isFarAbove(shown, own);
}

export function hasPrunedBlock({ claim }: Pick<Claimant, 'claim'>, height: number): boolean {
  return claim !== null && claim.baseHeight >= height;
}

/** Records that the peer's link has fallen silent, or answers again. */
export function recordSilence(peer: Claimant | undefined, isSilent: boolean): void {
  if (peer !== undefined) Object.assign(peer, { isLinkSilent: isSilent, missedStatuses: 0 });
}

function isSilent(peer: Claimant, tip: HeaderNode): boolean {
  // On a slow link, status requests time out behind the blocks that the peer is sending.
  const mayBeSending = claimsFarAbove(peer, tip) && !peer.isDoubted;
  return peer.isLinkSilent || (peer.missedStatuses >= SILENT_AFTER_MISSED && !mayBeSending);
}

/** What a silent peer last said is no evidence of the chain as it is now. */
export function listAnswering(chain: Chain, peers: Iterable<Claimant>): Claimant[] {
  return [...peers].filter((peer) => !isSilent(peer, chain.tip()));
}

function hasAnswered({ isNew, claim, missedStatuses }: Claimant): boolean {
  return claim !== null || (!isNew && missedStatuses === 0);
}

function isMajority(some: readonly Claimant[], peers: readonly Claimant[]): boolean {
  return 2 * some.length > peers.filter(({ claim }) => claim !== null).length;
}

/**
 * Whether most peers' next headers lie in this node's future. It takes a majority, because any miner can date its own
 * blocks ahead.
 */
function isHeldByClock({ chain, peers }: SyncFacts): boolean {
  const deferred = peers.filter((peer) => peer.isDeferred && claimsFarAbove(peer, chain.tip()));
  return isMajority(deferred, peers);
}

/** Whether the peer may have deleted the headers that would prove its claim, and enough time has passed for that. */
function isBeyondProof({ chain, wallMs }: SyncFacts, { baseHeight, tipHeight }: Status): boolean {
  // A miner that returns moves its tip alone, but not its final block.
  const { height, timestampMs } = chain.final();
  const leastMs = ((tipHeight - height) * chain.rules.genesis.params.spacingMs) / 2;
  return baseHeight - height >= HEADERS_BELOW_BASE && wallMs - timestampMs >= leastMs;
}

/** The claims of a much better chain that count. Without valid headers they need a majority, which one liar lacks. */
function listBelievedClaims(facts: SyncFacts): Status[] {
  const { chain, peers } = facts;
  const tip = chain.tip();
  const ahead = peers.filter((peer) => claimsFarAbove(peer, tip));
  if (isFarAbove(chain.bestHeader(), tip)) return ahead.map(({ claim }) => claim!);

  // Once headers have shown the better chain, a failure to deliver it may be the fault of this node's line.
  const isShown = ahead.some((peer) => hasShownFarAbove(peer, tip));
  const standing = ahead.filter(
    (peer) => isShown || !peer.isDoubted || peer.isDeferred || isBeyondProof(facts, peer.claim!),
  );

  const proven = ahead.filter((peer) => !peer.isDoubted && hasShownFarAbove(peer, tip));
  return (isMajority(standing, peers) ? standing : proven).map(({ claim }) => claim!);
}

/** Finds the needed blocks that peers have pruned; null if there are none, or a peer may still supply the next one. */
function findGap(facts: SyncFacts, believed: readonly Status[]): SyncStatus['gap'] {
  const { peers, neededHeight, stalledMs } = facts;
  if (neededHeight === null) return null;

  const bases = believed.map(({ baseHeight }) => baseHeight).filter((height) => height >= neededHeight);
  const maySupply = ({ claim, isNew, isDoubted }: Claimant): boolean =>
    isNew ||
    (!isDoubted && claim !== null && claim.baseHeight < neededHeight && claim.tipHeight >= neededHeight);

  // A peer that claims the block on a weaker chain is never asked for it, so its claim counts only for a while.
  if (bases.length === 0 || (stalledMs < STUCK_AFTER_MS && peers.some(maySupply))) return null;

  return { neededHeight, offeredHeight: Math.min(...bases) + 1 };
}

export function deriveSyncStatus(given: SyncFacts): SyncStatus {
  const { chain, stalledMs, stranding, isSwitching = false } = given;
  const peers = listAnswering(chain, given.peers);
  const facts = { ...given, peers };

  const believed = listBelievedClaims(facts);
  const isBehind = isSwitching || believed.length > 0 || isFarAbove(chain.bestHeader(), chain.tip());

  // The median, so that one peer cannot inflate it.
  const heights = believed.map(({ tipHeight }) => tipHeight).sort((a, b) => a - b);
  const claimedHeight = heights[Math.floor((heights.length - 1) / 2)] ?? 0;
  const known = { isBehind, targetHeight: Math.max(chain.bestHeader().height, claimedHeight), gap: null };

  if (chain.safeMode() !== null) return { ...known, state: 'stuck', cause: 'safe-mode' };
  if (given.peers.length === 0) return { ...known, state: 'stuck', cause: 'no-peers' };
  if (peers.length === 0) return { ...known, state: 'stuck', cause: 'silent-peers' };
  if (stranding !== undefined)
    return { ...known, state: 'stuck', cause: 'stranded', isBehind: true, stranding };
  if (!isBehind) return { ...known, state: peers.some(hasAnswered) ? 'in-sync' : 'catching-up', cause: null };
  if (isHeldByClock(facts)) return { ...known, state: 'stuck', cause: 'clock' };

  const gap = findGap(facts, believed);
  if (gap !== null) return { ...known, state: 'stuck', cause: 'pruned', gap };
  if (stalledMs >= STUCK_AFTER_MS) return { ...known, state: 'stuck', cause: 'no-progress' };
  return { ...known, state: 'catching-up', cause: null };
}
