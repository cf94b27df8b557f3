/** Decides which addresses to dial: added peers and replacements for silent links first, then full nodes, then any peer. */
import type { BookEntry } from '../addresses/address-book.ts';
import type { PeerParts } from '../parts.ts';
import type { Liveness } from '../peers/liveness.ts';
import { MAX_DIALS, type Settings } from '../settings.ts';

/** After this long, a dial no longer keeps a node without full peers from trying other addresses. */
const OVERDUE_MS = 4_000;

export interface PlanParts extends PeerParts {
  liveness: Liveness;
  /** The dials in progress. */
  readonly pending: ReadonlyMap<BookEntry, { startedMs: number }>;
}

export interface Census {
  /** Members with a direct connection that answers. */
  peers: number;
  /** Those of them that are full nodes. */
  fullPeers: number;
  /** Full nodes whose direct connections are all silent. */
  silent: Set<string>;
}

/**
 * Counts the peers towards the targets. It leaves out relayed links, which fail with their relay, and non-members,
 * which carry no gossip.
 */
export function countPeers({ settings, node, admission, links, liveness }: PlanParts): Census {
  const answering = new Set<string>();
  const full = new Set<string>();
  const silent = new Set<string>();

  for (const connection of node.getConnections()) {
    if (!connection.direct || admission.standing(connection) !== 'member') continue;

    const peerId = connection.remotePeer.toString();
    if (settings.fullPeers?.isUseless?.(peerId)) continue;

    // A dialled peer gets the time to identify itself.
    const isFull = links.isFull(peerId) ?? connection.direction === 'outbound';
    const isSilent = liveness.isSilent(connection);
    if (!isSilent) answering.add(peerId);
    if (isFull) (isSilent ? silent : full).add(peerId);
  }

  for (const peerId of answering) silent.delete(peerId);
  return { peers: answering.size, fullPeers: full.size, silent };
}

export function countMissingFull({ fullPeers, targetPeers }: Settings, census: Census): number {
  return Math.min(fullPeers?.target ?? targetPeers, targetPeers) - census.fullPeers;
}

/** The dials in progress that are expected to end in a peer. */
function listPromising({ settings, pending }: PlanParts, census: Census): BookEntry[] {
  const sinceMs = census.fullPeers > 0 ? Number.NEGATIVE_INFINITY : settings.now() - OVERDUE_MS;
  return [...pending].filter(([, { startedMs }]) => startedMs > sinceMs).map(([entry]) => entry);
}

/** Due addresses of peers that are neither connected nor being dialled, one for each peer. */
export function listCandidates(parts: PlanParts, census: Census): BookEntry[] {
  const { node, gate, book, liveness } = parts;
  const dialling = [...parts.pending.keys()];
  const endpoints = new Set(dialling.map(({ address }) => address.endpoint));

  // A peer behind a circuit is still dialled: it may be the reachable node that replaces the relay.
  const direct = node.getConnections().filter((c) => c.direct && !liveness.isSilent(c));
  const taken = new Set<string | null>(direct.map(({ remotePeer }) => remotePeer.toString()));
  for (const { peerId } of listPromising(parts, census)) taken.add(peerId);
  for (const queued of node.getDialQueue()) {
    const peerId = queued.peerId?.toString() ?? null;
    if (!dialling.some((entry) => entry.peerId === peerId)) taken.add(peerId);
  }

  const isCutOff = census.fullPeers === 0;
  const due = book.listDue(isCutOff);
  // Seeds and known full nodes come first, so that unresponsive addresses cannot starve them.
  if (isCutOff) due.sort((a, b) => Number(mayBeFull(b)) - Number(mayBeFull(a)));

  return due.filter(({ peerId, address }) => {
    if (endpoints.has(address.endpoint)) return false;
    if (peerId !== null && (taken.has(peerId) || gate.denies(peerId, 'outbound'))) return false;

    taken.add(peerId);
    endpoints.add(address.endpoint);
    return true;
  });
}

/**
 * Whether an address is expected to lead to a full node. A seed counts as a full node until it has identified itself.
 */
export const mayBeFull = ({ isFull, seed }: BookEntry): boolean => isFull ?? seed;

export interface DialPlan {
  dials: BookEntry[];
  /** A peer of unknown kind, which a node without any full peer tries beyond its target. */
  trial: BookEntry | undefined;
}

export function planDials(parts: PlanParts, census: Census): DialPlan {
  const { settings, links, choices, pending } = parts;
  const promising = listPromising(parts, census);
  const free = MAX_DIALS - pending.size;
  const missing = settings.targetPeers - census.peers - promising.length;
  const missingFull = countMissingFull(settings, census) - promising.filter(mayBeFull).length;

  const absent = choices.listAddedPeers().filter((peerId) => links.connection(peerId)?.direct !== true);

  // Listing candidates is expensive, and most passes have nothing to dial.
  const isNeeded = missing > 0 || missingFull > 0 || census.silent.size > 0 || absent.length > 0;
  if (free <= 0 || !isNeeded) return { dials: [], trial: undefined };

  // The owner's peers are dialled whatever the target.
  const isAbsent = ({ peerId }: BookEntry): boolean => peerId !== null && absent.includes(peerId);
  const due = listCandidates(parts, census);
  const candidates = due.filter((entry) => !isAbsent(entry));
  const dials = new Set(candidates.filter(({ peerId }) => peerId !== null && census.silent.has(peerId)));

  // A silent peer may complete every handshake and fall silent again, so a node without another does not count on it.
  const uncounted = census.fullPeers === 0 ? dials.size : 0;
  const fillUp = (size: number, entries: readonly BookEntry[]): void => {
    for (const entry of entries) if (dials.size - uncounted < size) dials.add(entry);
  };
  fillUp(missingFull, candidates.filter(mayBeFull));
  // A second connection to a silent light node would count as no additional peer if the first recovers.
  const others = candidates.filter(({ peerId }) => peerId === null || !links.isSilent(peerId));
  fillUp(missing, others);

  const isSearching = census.fullPeers === 0 && dials.size === uncounted && !promising.some(isUntried);
  const [trial] = isSearching ? others.filter(isUnknown).sort(compareForTrial) : [];
  return { dials: [...due.filter(isAbsent), ...dials].slice(0, free), trial };
}

const isUnknown = ({ isFull }: BookEntry): boolean => isFull === null;
const isUntried = ({ lastResult }: BookEntry): boolean => lastResult === 'untried';

/** Orders addresses by fewest failures, then by their place in shared lists, where full nodes come first. */
const compareForTrial = (a: BookEntry, b: BookEntry): number => a.failures - b.failures || a.place - b.place;
