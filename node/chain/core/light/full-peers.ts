/** What a light node knows of its full peers: which of them answer, and what they claim and prove of their chains. */

import { equalBytes } from '../../../platform/util/bytes.ts';
import { type HeaderNode, linkHeader } from '../../consensus/header-chain.ts';
import { decode, encode } from '../../protocol/codec.ts';
import { HeadersAnswer, HeadersRequest, MAX_HEADERS, Status } from '../../protocol/wire.ts';
import { attempt } from '../attempt.ts';
import { encodeOwnStatus } from '../sync-messages.ts';
import { REQUEST_TIMEOUT_MS } from '../sync-requests.ts';
import {
  claimsFarAbove,
  deriveSyncStatus,
  hasPrunedBlock,
  hasShownFarAbove,
  NEW_CLAIMANT,
  type SyncStatus,
} from '../sync-status.ts';
import { emit, type FullPeer, type LightMachine, type PendingRequest } from './machine.ts';

/** A peer that failed is avoided for this long, and twice as long after each further failure. */
const AVOID_MS = 60_000;
const MAX_DOUBLINGS = 4;
/** Intervals of status requests to a silent or deferred peer, and to one that failed or is far ahead. */
const FAST_PROBE_MS = 2000;
const PROBE_MS = 10_000;
/** Enough headers to prove a much better chain. */
const PROOF_HEADERS = 8;

type PendingProbe = Extract<PendingRequest, { kind: 'status' | 'headers' }>;

export function createFullPeer(peer: string): FullPeer {
  return {
    ...NEW_CLAIMANT,
    ...{ peer, told: new Uint8Array(32), reached: null, restUntilMs: 0 },
    ...{ failures: 0, avoidUntilMs: 0, isSilent: false, probeAtMs: 0 },
  };
}

export const hasPruned = (peer: FullPeer, best: HeaderNode): boolean => hasPrunedBlock(peer, best.height + 1);

/** Ranks a peer as a source of blocks. Lower is better, and infinite means that it has pruned the next block. */
function rankPeer({ chain, now }: LightMachine, peer: FullPeer): number {
  const best = chain.bestHeader();
  if (hasPruned(peer, best)) return peer.isDoubted ? 3 : Number.POSITIVE_INFINITY;
  if (peer.isSilent) return 2;

  // The peers in use may be the ones that lag.
  const mayHaveMore = claimsFarAbove(peer, best) && !peer.isDoubted;
  return peer.avoidUntilMs > now.monoMs && !mayHaveMore ? 1 : 0;
}

/** The peers to follow. Those that failed are used only while there is no better one. */
export function listBestPeers(machine: LightMachine, peers: readonly FullPeer[]): FullPeer[] {
  const ranks = peers.map((peer) => rankPeer(machine, peer));
  const best = Math.min(...ranks);
  return Number.isFinite(best) ? peers.filter((_, i) => ranks[i] === best) : [];
}

/** Records that a peer did not answer `follow`, or much too slowly. */
export function avoidPeer(machine: LightMachine, peer: FullPeer): void {
  const { chain, now } = machine;
  peer.avoidUntilMs = now.monoMs + AVOID_MS * 2 ** Math.min(peer.failures++, MAX_DOUBLINGS);
  peer.isSilent = true;
  peer.isDoubted ||= claimsFarAbove(peer, chain.bestHeader()) && !hasPruned(peer, chain.bestHeader());

  // The fault may be this node's line, and a status request finds a dead link sooner than a long poll does.
  for (const each of machine.peers.values()) {
    if (each === peer || peer.failures === 1) each.probeAtMs = Math.min(each.probeAtMs, now.monoMs);
  }
}

const isProbed = ({ asked }: LightMachine, { peer }: FullPeer): boolean =>
  [...asked.values()].some(
    (open) => open.peer === peer && (open.kind === 'status' || open.kind === 'headers'),
  );

function sendProbe(machine: LightMachine, asked: PendingProbe, bytes: Uint8Array): void {
  const requestId = machine.nextRequestId++;
  machine.asked.set(requestId, asked);

  const { peer, kind: protocol } = asked;
  emit(machine, { type: 'request', requestId, peer, protocol, bytes, timeoutMs: REQUEST_TIMEOUT_MS });
}

/** Asks the peers that are due for their status. Returns the time at which the next one is. */
export function probePeers(machine: LightMachine): number {
  let nextMs = Number.POSITIVE_INFINITY;
  for (const peer of machine.peers.values()) {
    if (peer.probeAtMs > machine.now.monoMs) nextMs = Math.min(nextMs, peer.probeAtMs);
    else if (!isProbed(machine, peer))
      sendProbe(machine, { kind: 'status', peer: peer.peer }, encodeOwnStatus(machine.chain));
  }
  return nextMs;
}

export function onProbeAnswer(machine: LightMachine, asked: PendingProbe, bytes: Uint8Array | null): void {
  const peer = machine.peers.get(asked.peer);
  if (peer === undefined) return;

  if (asked.kind === 'status') onStatus(machine, peer, bytes && decode(Status, bytes));
  else onProof(machine, peer, asked.parent, bytes);
}

function onStatus(machine: LightMachine, peer: FullPeer, status: Status | null): void {
  const { chain, now } = machine;
  const best = chain.bestHeader();
  peer.isNew = false;
  peer.isSilent = status === null;
  peer.missedStatuses = status === null ? peer.missedStatuses + 1 : 0;
  if (status !== null && equalBytes(status.genesisId, chain.genesis.id)) {
    Object.assign(peer, { claim: status, reportedTip: status.tipId });
  }

  const isWatched = peer.failures > 0 || claimsFarAbove(peer, best) || hasPruned(peer, best);
  const waitMs = isWatched ? PROBE_MS : Number.POSITIVE_INFINITY;
  peer.probeAtMs = now.monoMs + (peer.isSilent || peer.isDeferred ? FAST_PROBE_MS : waitMs);

  // A peer that has pruned the next block cannot prove its claim by `follow`, but it keeps headers for longer.
  if (status === null || !hasPruned(peer, best) || hasShownFarAbove(peer, best)) return;
  const bytes = encode(HeadersRequest, {
    locator: [best.id, chain.final().id],
    limit: Math.min(MAX_HEADERS, best.height - chain.final().height + PROOF_HEADERS),
  });
  sendProbe(machine, { kind: 'headers', peer: peer.peer, parent: best }, bytes);
}

/** Checks the headers outside the tree, which holds only blocks whose facts are known. */
function onProof(machine: LightMachine, peer: FullPeer, best: HeaderNode, bytes: Uint8Array | null): void {
  const { chain, now } = machine;
  const headers = (bytes && decode(HeadersAnswer, bytes)) ?? [];
  const first = headers[0]?.header.body.parent;
  peer.isDeferred = false;

  // The node's last blocks before its absence may have been replaced.
  let top = [best, chain.final()].find(({ id }) => first !== undefined && equalBytes(id, first));
  for (const signed of headers) {
    if (top === undefined || !equalBytes(signed.header.body.parent, top.id)) break;

    const parent = top;
    const refusal = attempt(machine, 'check a header', () => chain.checkChild(parent, signed, now.wallMs));
    peer.isDeferred = refusal?.outcome === 'later';
    if (refusal !== null) break;
    top = linkHeader(top, signed);
  }

  peer.shown = top ?? null;
  peer.isDoubted = !hasShownFarAbove(peer, best);
}

export function readSyncStatus({ chain, peers, now, stalledSinceMs, stranding }: LightMachine): SyncStatus {
  return deriveSyncStatus({
    chain,
    peers: [...peers.values()],
    neededHeight: chain.bestHeader().height + 1,
    stalledMs: now.monoMs - (stalledSinceMs ?? now.monoMs),
    wallMs: now.wallMs,
    stranding: stranding.current(),
  });
}
