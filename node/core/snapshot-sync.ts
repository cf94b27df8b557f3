/**
 * The state after a final block, taken from peers in parts: a new node goes on from there instead of executing all that
 * led to it. What makes the block final are signed headers; what makes the state right is the root in its header.
 */

import { ancestorAt, type HeaderNode } from '../consensus/header-chain.ts';
import { emptyReceipts } from '../market/context.ts';
import { violation } from '../market/violation.ts';
import { encode } from '../protocol/codec.ts';
import { deserializeState, type StateStore } from '../protocol/state-store.ts';
import { SNAPSHOT_PART_BYTES, type SnapshotAnswer, SnapshotRequest } from '../protocol/wire.ts';
import { concatBytes, equalBytes } from '../util/bytes.ts';
import type { Chain } from './chain.ts';
import type { PersistBatch } from './events.ts';
import { advance, emit, type Machine, penalise } from './machine.ts';
import type { SnapshotRequestPlan, Transfer } from './snapshot-transfer.ts';
import { SNAPSHOT_INTERVAL } from './snapshots.ts';

/** Largest state that is taken from a peer. */
export const MAX_STATE_BYTES = 256 * 1024 * 1024;
/** A node that gets no state for so long executes the chain from its beginning. */
const GIVE_UP_MS = 60_000;

/** The next part to ask for; ends the transfer where a state would save nothing, or nobody gives one. */
export function nextPart(machine: Machine): SnapshotRequestPlan | null {
  const { transfer, chain, sync, now } = machine;
  if (transfer === null) return null;
  if (transfer.giveUpMs === Number.POSITIVE_INFINITY) transfer.giveUpMs = now.monoMs + GIVE_UP_MS;
  if (chain.tip().height > 0 || now.monoMs >= transfer.giveUpMs) {
    machine.transfer = null;
    return null;
  }
  if (!sync.hasMostHeaders()) return null;
  const target = targetOf(chain);
  if (target.height === 0) {
    machine.transfer = null;
    return null;
  }
  // Peers keep the states after their newest final blocks only.
  if (transfer.target !== target) {
    restart(transfer);
    transfer.refused.clear();
    transfer.target = target;
  }
  const { sources, refused, isStrict, receivedBytes } = transfer;
  return {
    bytes: encode(SnapshotRequest, { blockId: target.id, offset: receivedBytes }),
    mayGive: (peer) => !refused.has(peer) && (!isStrict || sources.size === 0 || sources.has(peer)),
  };
}

/** The highest final block after which nodes write their state. */
function targetOf(chain: Chain): HeaderNode {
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

/** Null: no answer came. */
export function onSnapshotAnswer(machine: Machine, peer: string, answer: SnapshotAnswer | null): void {
  const { transfer } = machine;
  if (transfer?.target == null) return;
  if (answer === null || answer.size === 0) {
    transfer.refused.add(peer);
    if (transfer.isStrict && transfer.sources.has(peer)) restart(transfer);
    return;
  }
  const { size, part } = answer;
  const expected = Math.min(SNAPSHOT_PART_BYTES, size - transfer.receivedBytes);
  const isOfOne = transfer.sizeBytes === 0 || transfer.sizeBytes === size;
  if (!isOfOne || size > MAX_STATE_BYTES || part.length !== expected) {
    // Either of two that disagree on the size may be wrong.
    transfer.refused.add(peer);
    if (!isOfOne) transfer.isStrict = true;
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
  const [only, ...others] = transfer.sources;
  if (others.length === 0) {
    transfer.refused.add(only!);
    machine.sync.failed(only!);
    penalise(machine, only!, 100, violation('PEER_SNAPSHOT', 'the snapshot does not match the block'));
  }
  transfer.isStrict = true;
  restart(transfer);
}

/** Stands on the block from now on, and says so to the disk: with all headers, and no body up to here. */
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
  emit(machine, { type: 'persist', batch: adoptionBatch(batch, headers, state) });
  emit(machine, { type: 'notify', notice: { type: 'adopted', node } });
  advance(machine);
}

/** Stores headers without bodies, and makes the last one, whose state is given, the base and the tip. */
export function adoptionBatch(batch: number, headers: HeaderNode[], state: StateStore): PersistBatch {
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
