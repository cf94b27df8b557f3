/**
 * Snapshot sync: a new node downloads the state after a final block in parts instead of executing the chain up to it.
 * Signed headers prove that the block is final; the state root in its header authenticates the state.
 */

import { concatBytes, equalBytes } from '../../platform/util/bytes.ts';
import { ancestorAt, type HeaderNode } from '../consensus/header-chain.ts';
import { emptyReceipts } from '../market/context.ts';
import { violation } from '../market/violation.ts';
import { encode } from '../protocol/codec.ts';
import { deserializeState, type StateStore } from '../protocol/state-store.ts';
import { SNAPSHOT_PART_BYTES, type SnapshotAnswer, SnapshotRequest } from '../protocol/wire.ts';
import type { Chain } from './chain.ts';
import type { PersistBatch } from './events.ts';
import { advance, emit, type Machine, penalise } from './machine.ts';
import { PENALTY } from './penalties.ts';
import type { SnapshotRequestPlan, Transfer } from './snapshot-transfer.ts';
import { SNAPSHOT_INTERVAL } from './snapshots.ts';

/** Largest state accepted from a peer. */
export const MAX_STATE_BYTES = 256 * 1024 * 1024;
/** After this long without headers or snapshot data, the node executes the chain from genesis. */
const GIVE_UP_MS = 60_000;

/** The next part to request. Ends the transfer if a snapshot would save nothing or no peer serves one. */
export function planNextPart(machine: Machine): SnapshotRequestPlan | null {
  const { transfer, chain, sync, now } = machine;
  if (transfer === null) return null;

  // On a slow link the headers alone take minutes. The chain's own growth is no progress.
  const { height } = chain.bestHeader();
  const hasNewHeaders = transfer.target === null && height > transfer.headerHeight;
  if (hasNewHeaders) Object.assign(transfer, { headerHeight: height, giveUpMs: now.monoMs + GIVE_UP_MS });
  if (chain.tip().height > 0 || now.monoMs >= transfer.giveUpMs) {
    machine.transfer = null;
    return null;
  }

  if (!sync.hasMostHeaders()) return null;
  const target = chooseTarget(chain);
  if (target.height === 0) {
    machine.transfer = null;
    return null;
  }

  // Peers keep the states after their newest final blocks only, but a slow download must be allowed to finish.
  const isMoving = transfer.receivedBytes > 0 && transfer.refused.size === 0;
  if (transfer.target !== target && !isMoving) {
    restart(transfer);
    transfer.refused.clear();
    transfer.target = target;
  }

  const { sources, refused, needsSingleSource, receivedBytes } = transfer;
  return {
    bytes: encode(SnapshotRequest, { blockId: transfer.target!.id, offset: receivedBytes }),
    mayGive: (peer) => !refused.has(peer) && (!needsSingleSource || sources.size === 0 || sources.has(peer)),
  };
}

/** The highest final block after which nodes write their state. */
function chooseTarget(chain: Chain): HeaderNode {
  const best = chain.bestHeader();
  const height = chain.finalHeight(best);
  return ancestorAt(best, height - (height % SNAPSHOT_INTERVAL))!;
}

function restart(transfer: Transfer): void {
  transfer.parts = [];
  transfer.receivedBytes = 0;
  transfer.sizeBytes = 0;
  transfer.sources.clear();
}

/** Adds a part to the download, and verifies the state once it is complete. A null `answer` means no response. */
export function onSnapshotAnswer(machine: Machine, peer: string, answer: SnapshotAnswer | null): void {
  const { transfer } = machine;
  if (transfer?.target == null) return;
  if (answer === null || answer.size === 0) {
    transfer.refused.add(peer);
    if (transfer.needsSingleSource && transfer.sources.has(peer)) restart(transfer);
    return;
  }

  const { size, part } = answer;
  const expected = Math.min(SNAPSHOT_PART_BYTES, size - transfer.receivedBytes);
  const isSameSize = transfer.sizeBytes === 0 || transfer.sizeBytes === size;
  if (!isSameSize || size > MAX_STATE_BYTES || part.length !== expected) {
    // If two peers disagree on the size, either may be wrong.
    transfer.refused.add(peer);
    if (!isSameSize) transfer.needsSingleSource = true;
    return restart(transfer);
  }

  transfer.parts.push(part);
  transfer.receivedBytes += part.length;
  transfer.sizeBytes = size;
  transfer.sources.add(peer);
  transfer.giveUpMs = machine.now.monoMs + GIVE_UP_MS;
  if (transfer.receivedBytes === size) finish(machine, transfer, transfer.target);
}

function finish(machine: Machine, transfer: Transfer, target: HeaderNode): void {
  const state = deserializeState(concatBytes(...transfer.parts));
  if (state !== null && equalBytes(state.root(), target.signed.header.body.stateRoot)) {
    machine.transfer = null;
    adopt(machine, target, state);
    return;
  }

  // Only a sole source can be blamed for a mismatch; otherwise the download is repeated from one peer.
  const [only, ...others] = transfer.sources;
  if (others.length === 0) {
    transfer.refused.add(only!);
    machine.sync.recordFailure(only!);
    penalise(
      machine,
      only!,
      PENALTY.fatal,
      violation('PEER_SNAPSHOT', 'the snapshot does not match the block'),
    );
  }
  transfer.needsSingleSource = true;
  restart(transfer);
}

/** Makes the block the chain's base and persists it, with all headers and no bodies up to it. */
function adopt(machine: Machine, node: HeaderNode, state: StateStore): void {
  const { chain } = machine;
  const { transactionsRoot, receiptsRoot, stateRoot, minersRoot } = node.signed.header.body;
  const roots = { transactionsRoot, receiptsRoot, stateRoot, minersRoot };
  chain.adopt(node, { state, receipts: emptyReceipts(), ...roots });
  machine.snapshots.adopt(node);
  machine.poolVersion++;

  const headers = Array.from({ length: node.height }, (_, i) => chain.mainChainAt(i + 1)!);
  const batch = machine.nextBatch++;
  chain.persisting(batch);
  emit(machine, { type: 'persist', batch: buildAdoptionBatch(batch, headers, state) });
  emit(machine, { type: 'notify', notice: { type: 'adopted', node } });
  advance(machine);
}

/** Stores headers without bodies, and makes the last one, whose state is given, the base and the tip. */
export function buildAdoptionBatch(batch: number, headers: HeaderNode[], state: StateStore): PersistBatch {
  const { id, height } = headers.at(-1)!;
  return {
    batch,
    blocks: [],
    headers,
    snapshots: [{ height, id, state: state.serialize() }],
    dropSnapshots: [],
    commit: {
      tipId: id,
      tipHeight: height,
      finalHeight: height,
      finalId: id,
      snapshotHeight: height,
      baseHeight: height,
    },
    authored: null,
    forgetAuthored: [],
  };
}
