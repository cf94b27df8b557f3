/** Runs a full or a light core, with its outbox, among hostile peers and clients. Whatever it throws would stop a node. */

import type { CoreEvent, Effect, Now } from '../../node/chain/core/events.ts';
import { createLightCore } from '../../node/chain/core/light/node.ts';
import { type Core, createCore } from '../../node/chain/core/node.ts';
import { rethrowBugs } from '../../node/chain/core/rethrow-bugs.ts';
import { accountSigner } from '../../node/chain/market/testing/helpers.ts';
import { violation } from '../../node/chain/market/violation.ts';
import { encode } from '../../node/chain/protocol/codec.ts';
import { State } from '../../node/chain/protocol/state.ts';
import { TransactionBatch } from '../../node/chain/protocol/wire.ts';
import { attachOutbox } from '../../node/daemon/store/outbox/attach.ts';
import type { OutboxStore } from '../../node/daemon/store/outbox/outbox-store.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import {
  announceHostile,
  answerHostile,
  createHostilePeers,
  FORK_HEIGHT,
  type HostilePeers,
  mineBranch,
  signHostile,
} from './hostile-peers.ts';
import { invariant } from './interface.ts';
import type { Reader } from './reader.ts';
import type { World } from './world.ts';

const MAX_EVENTS = 48;
const PEERS = ['eve', 'mallory'];
const MEMBER = 1;
/** Small enough for one input to evict headers, fill the mempool and make a deep fork. */
const LIMITS = { sideHeaders: 3, mempoolCount: 6, incompleteBlocks: 1, reorgDepth: 2 };
const NO_SPACE = violation('STORE_NO_SPACE', 'the disk is full');

interface Run {
  readonly core: Core;
  readonly isLight: boolean;
  readonly peers: HostilePeers;
  readonly now: Now;
  readonly requests: Extract<Effect, { type: 'request' | 'askFull' }>[];
  /** The host's answers, which it gives in order. */
  readonly due: CoreEvent[];
  readonly outcomes: Set<string>;
}

function createFull(world: World): Core {
  const miner = { signer: accountSigner(MEMBER), ownBlocks: [] };
  const stored = { start: world.startAt(FORK_HEIGHT), replay: [], snapshotHeights: [] };
  return createCore({
    ...stored,
    rules: world.rules,
    miner,
    mining: true,
    rng: createRng(1n),
    limits: LIMITS,
  });
}

/** Above height 0 it is a restarted node, which has no state until a peer proves one. */
function createLight(world: World, height: number): Core {
  const { members } = world.rules.genesis;
  return createLightCore({
    rules: world.rules,
    genesis: world.genesisBlock,
    genesisState: world.startAt(0).execution.state,
    members: { members, root: State.fields.members.hashTreeRoot(members) },
    headers: world.startAt(height).headers,
    finalHeight: 0,
    accountKey: accountSigner(MEMBER).publicKey,
    rng: createRng(1n),
    limits: LIMITS,
  });
}

function perform({ peers: { reader }, requests, due, outcomes }: Run, effect: Effect): void {
  switch (effect.type) {
    case 'request':
    case 'askFull':
      if (effect.protocol === 'submit') outcomes.add('offered');
      return void requests.push(effect);
    case 'persist':
      return void due.push({ type: 'persisted', batch: effect.batch.batch });
    case 'saveOutbox':
      return void due.push({ type: 'outboxSaved', failure: reader.oneIn(8) ? NO_SPACE : null });
    case 'loadBlock':
      return void due.push({ type: 'blockLoaded', transactions: null });
    case 'loadState':
      return void due.push({ type: 'answer', requestId: effect.requestId, bytes: null });
    case 'submitted':
      return void outcomes.add(effect.violation === null ? 'acknowledged' : 'refused');
    case 'penalise':
      return void outcomes.add('penalised');
    case 'notify': {
      const { notice } = effect;
      return void outcomes.add(
        notice.type === 'tip' && notice.disconnected.length > 0 ? 'reorganised' : notice.type,
      );
    }
    case 'wake':
      return invariant(!Number.isNaN(effect.atMonoMs), 'the next wake-up has no time');
  }
}

function step(run: Run, event: CoreEvent): void {
  for (const effect of rethrowBugs(run.core.step(event, { ...run.now }))) perform(run, effect);
}

async function answerNext(run: Run): Promise<void> {
  const { peers, requests } = run;
  if (requests.length === 0) return step(run, { type: 'wake' });

  const [request] = requests.splice(peers.reader.below(requests.length), 1);
  const bytes = peers.reader.oneIn(12) ? null : await answerHostile(peers, request!);
  step(run, { type: 'answer', requestId: request!.requestId, bytes });
}

function growChain(run: Run, from: string): void {
  const { peers, now, isLight } = run;
  const mined = mineBranch(peers);
  now.wallMs = Math.max(now.wallMs, mined.node.timestampMs);

  if (isLight || peers.reader.oneIn(4)) return;
  step(run, {
    type: 'gossip',
    topic: 'block',
    messageId: mined.node.idHex,
    from,
    bytes: announceHostile(peers, mined),
  });
}

function sendTransaction(run: Run, from: string, requestId: number): void {
  const { peers, isLight } = run;
  const transaction = signHostile(peers, peers.reader.bool() ? MEMBER : undefined);
  const way = isLight ? 'client' : peers.reader.pick(['client', 'relay', 'gossip', 'gossip', 'file']);

  if (way === 'client') return step(run, { type: 'submit', requestId, transaction, client: {} });
  if (way === 'relay') return step(run, { type: 'submit', requestId, transaction, isRelayed: true });
  if (way === 'file') return step(run, { type: 'upgradeFile', requestId, transaction });

  const bytes = encode(TransactionBatch, [transaction]);
  step(run, { type: 'gossip', topic: 'tx', messageId: `m${requestId}`, from, bytes });
}

async function playEvent(run: Run, count: number): Promise<void> {
  const { reader } = run.peers;
  const peer = reader.pick(PEERS);
  const waitMs = reader.pick([0, 0, 100, 600, 6000, 70_000]);
  run.now.wallMs += waitMs;
  run.now.monoMs += waitMs;

  const kind = reader.below(16);
  if (kind < 6) return answerNext(run);
  if (kind < 9) return growChain(run, peer);
  if (kind < 13) return sendTransaction(run, peer, count);
  if (kind < 15) {
    for (const event of run.due.splice(0)) step(run, event);
    return;
  }

  // The answers of the old connection still arrive.
  step(run, { type: 'peerDown', peer });
  step(run, { type: 'peerUp', peer });
}

/** Returns the outcomes, each with the prefix `full-` or `light-`. */
export async function runAmongHostilePeers(reader: Reader, world: World): Promise<string[]> {
  const isLight = reader.bool();
  const bare = isLight ? createLight(world, reader.pick([0, 24, 30, FORK_HEIGHT])) : createFull(world);
  const empty: Pick<OutboxStore, 'stored'> = { stored: { entries: [], nextNumber: 1, requests: [] } };
  const run: Run = {
    core: attachOutbox(bare, empty as OutboxStore, { waiting: 4, settled: 1 }),
    isLight,
    peers: createHostilePeers(reader, world),
    now: { wallMs: world.trunk[FORK_HEIGHT - 1]!.node.timestampMs, monoMs: 0 },
    requests: [],
    due: [],
    outcomes: new Set(),
  };

  run.core.reportArrivals(true);
  for (const peer of PEERS) step(run, { type: 'peerUp', peer });
  for (let count = 1; count <= MAX_EVENTS && reader.more(); count++) await playEvent(run, count);
  return [...run.outcomes].map((outcome) => `${isLight ? 'light' : 'full'}-${outcome}`);
}
