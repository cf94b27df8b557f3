/** One simulated computer: drives a core as the daemon's runtime does, with the daemon's own reading and writing of the chain. */

import type { CoreEvent, Effect, Notice } from '../../../chain/core/events.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import { rethrowBugs } from '../../../chain/core/rethrow-bugs.ts';
import { shareDecoded } from '../../../chain/protocol/codec.ts';
import { causesWrites } from '../../../daemon/host/runtime.ts';
import { stateAfter } from '../../../daemon/store/chain/rebuild-state.ts';
import { checkRecords, unreadOf } from '../../../daemon/store/chain/stored-records.ts';
import { isLackOfSpace } from '../../../platform/files/no-space.ts';
import { createRetryingStore, type RetryingStore } from '../../../platform/storage/retrying-store.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { createSimClock } from './clock.ts';
import { createSimDisk } from './disk.ts';
import { createLightService } from './light-service.ts';
import { mine, scheduleMining } from './miner.ts';
import { openOutbox, serveOutbox } from './outbox.ts';
import { readBlocks, respondLater } from './reads.ts';
import { restoreMachine } from './restore.ts';
import {
  deferIfDiskFull,
  isLight,
  isWaiting,
  later,
  type Machine,
  type PeerRequest,
  type SimNodeOptions,
  type World,
  wallMs,
} from './world.ts';

/** Penalty points at which a host bans a peer. */
const BAN_POINTS = 100;
/** Maximum messages queued for a paused process; further ones are dropped, as if the connections were full. */
const MAX_BACKLOG = 4000;

export function createMachine(world: World, index: number, seed: bigint, options: SimNodeOptions): Machine {
  const sync = (done: () => void): void => {
    // Virtual time does not advance during startup, which may write while it repairs the archive.
    if (machine.core === null) return done();
    world.scheduler.after(machine.diskMs, () => {
      world.busy = true;
      done();
    });
  };

  const machine: Machine = {
    world,
    index,
    options,
    rng: createRng(deriveSeed(seed, `node ${index}`)),
    disk: createSimDisk({ sharesBytes: true, sync }),
    outboxDisk: createSimDisk({ sync }),
    clock: createSimClock(world.startMs, options.clock ?? { offsetMs: 0, driftPpm: 0 }),
    core: null,
    store: null,
    outbox: null,
    lightServer: null,
    submissions: new Map(),
    nextSubmission: 1,
    diskMs: 5,
    boots: 0,
    wakeId: 0,
    wakeAtMs: Number.POSITIVE_INFINITY,
    miningId: 0,
    job: null,
    peers: new Set(),
    points: new Map(),
    bans: [],
    messages: 0,
    reads: 0,
    backlog: null,
    deferredRequests: [],
    deliver: (event) => deliver(machine, event),
  };
  return machine;
}

/** Starts the node from its disk. */
export async function boot(machine: Machine): Promise<void> {
  const { world } = machine;
  const raw = openRetryingStore(machine);
  const { loaded, store, core } = await restoreMachine(machine, raw);
  machine.core = await openOutbox(machine, core);
  machine.store = store;
  machine.deferredRequests = [];

  raw.onWaiting((cause) => {
    if (world.eager) mine(machine);
    else scheduleMining(machine);
    if (cause === null) for (const effect of machine.deferredRequests.splice(0)) request(machine, effect);
  });

  machine.boots++;
  world.trace.add(`boot ${machine.index} ${machine.core.chain.tip().idHex};`);
  world.observer.onBoot?.(machine, loaded);

  // The daemon's scrub, which repairs archived headers, is not simulated.
  const unread = loaded && ifReadable(() => unreadOf(core.chain, loaded.unreadTo));
  const late = unread ? await checkRecords(raw, unread) : [];

  deliver(machine, { type: 'wake' });
  for (const { what, height } of late) {
    if (what === 'block' && height !== null) deliver(machine, { type: 'damaged', height });
  }

  scheduleMining(machine);
}

/** As in the daemon, writes wait while the disk is full. */
function openRetryingStore(machine: Machine): RetryingStore {
  const { disk, world } = machine;
  return createRetryingStore(disk.open(), {
    reopen: async () => disk.open(),
    hasSpace: async () => !disk.isFull(),
    after(delayMs, action) {
      const id = later(machine, delayMs, () => {
        world.busy = true;
        action();
      });
      return () => world.scheduler.cancel(id);
    },
    sharesBytes: true,
  });
}

/** Kills the node; `mode` selects which unsynced writes survive. */
export function crash(machine: Machine, mode: 'prefix' | 'subset' | 'torn' = 'prefix'): void {
  const { world } = machine;
  if (machine.core === null) return;
  world.observer.onCrash?.(machine, mode);

  machine.core = null;
  machine.store = null;
  machine.lightServer = null;
  machine.submissions.clear();
  machine.job = null;
  machine.backlog = null;
  machine.reads = 0;
  machine.boots++;
  machine.peers.clear();

  world.scheduler.cancel(machine.wakeId);
  world.scheduler.cancel(machine.miningId);
  machine.wakeAtMs = Number.POSITIVE_INFINITY;

  machine.disk.crash(mode, machine.rng);
  if (machine.outbox !== null) machine.outboxDisk.crash(mode, machine.rng);

  world.network.forget(machine.index);
  for (const other of world.machines) updatePeers(other);
}

/** Starts a node that is down, and connects it. */
export async function start(machine: Machine): Promise<void> {
  const { world } = machine;
  if (machine.core !== null) return;
  try {
    await boot(machine);
  } catch (error) {
    world.observer.onThrow(machine, 'start', error);
    return;
  }
  for (const other of world.machines) updatePeers(other);
}

function restart(machine: Machine): Promise<void> {
  crash(machine);
  return start(machine);
}

/** Pauses the process (SIGSTOP); incoming events are queued. */
export function pause(machine: Machine): void {
  machine.backlog ??= [];
}

export function resume(machine: Machine): void {
  const waiting = machine.backlog;
  machine.backlog = null;
  for (const action of waiting ?? []) action();
  scheduleMining(machine);
}

/** Notifies the core of connected and disconnected full nodes. */
export function updatePeers(machine: Machine): void {
  if (machine.core === null) return;
  const { network, machines } = machine.world;

  const now = network
    .neighbours(machine.index)
    .filter((peer) => !isBanned(machine, peer) && !isLight(machines[peer]!));

  for (const peer of [...machine.peers]) {
    if (now.includes(peer)) continue;
    machine.peers.delete(peer);
    deliver(machine, { type: 'peerDown', peer: String(peer) });
  }

  for (const peer of now) {
    if (machine.peers.has(peer)) continue;
    machine.peers.add(peer);
    deliver(machine, { type: 'peerUp', peer: String(peer) });
  }
}

function isBanned(machine: Machine, peer: number): boolean {
  return machine.bans.length > 0 && machine.bans.some((ban) => ban.peer === peer);
}

/** Delivers an event to the core and performs the resulting effects. */
function deliver(machine: Machine, event: CoreEvent): void {
  const { world } = machine;
  if (machine.core === null) return;

  if (machine.backlog !== null) {
    if (machine.backlog.length < MAX_BACKLOG) machine.backlog.push(() => deliver(machine, event));
    return;
  }

  if (event.type === 'gossip' && isBanned(machine, Number(event.from))) return;
  if (isWaiting(machine) && causesWrites(event)) return;

  world.trace.event(world.scheduler.nowMs(), machine.index, event.type);
  const effects = step(machine, event);
  if (effects === null) return;

  for (const effect of effects) {
    if (machine.options.adversary?.perform?.(machine, effect) !== true) perform(machine, effect);
  }

  world.observer.onEvent?.(machine, event);
}

/** Null: the core threw, which crashes the node. */
function step(machine: Machine, event: CoreEvent): Effect[] | null {
  const { world, core } = machine;
  try {
    return rethrowBugs(core!.step(event, { wallMs: wallMs(machine), monoMs: world.scheduler.nowMs() }));
  } catch (error) {
    world.observer.onThrow(machine, event.type, error);
    crash(machine);
    return null;
  }
}

export function perform(machine: Machine, effect: Effect): void {
  const { world, index, boots } = machine;
  switch (effect.type) {
    case 'wake':
      return setWake(machine, effect.atMonoMs);
    case 'publish':
      shareDecoded(effect.bytes);
      world.observer.onSend?.(machine, effect.topic, effect.bytes);
      if (effect.topic === 'block') world.observer.onPublish?.(machine, effect.bytes);
      return world.network.publish(index, effect.topic, messageId(machine, effect.topic), effect.bytes);
    case 'verdict':
      if (effect.verdict === 'accept') world.network.forward(index, effect.messageId);
      return;
    case 'request':
    case 'askFull':
      return request(machine, effect);
    case 'loadState':
      return loadState(machine, effect);
    case 'restart':
      return void later(machine, 0, () => world.pending.push(restart(machine)));
    case 'persist':
      return persist(machine, effect);
    case 'repaired':
      world.busy = true;
      machine
        .store!.rewrite({ height: effect.node.height, id: effect.node.id, block: effect.block })
        .catch((error: unknown) => {
          if (machine.boots === boots) writeFailed(machine, error);
        });
      return;
    case 'saveOutbox':
    case 'loadBlock':
      return serveOutbox(machine, effect);
    case 'mine':
      machine.job = effect;
      return world.eager ? mine(machine) : undefined;
    case 'stopMining':
      machine.job = null;
      return world.eager ? world.scheduler.cancel(machine.miningId) : undefined;
    case 'penalise':
      return penalise(machine, Number(effect.peer), effect.points, effect.reason);
    case 'notify':
      world.observer.onNotice?.(machine, effect.notice);
      if (effect.notice.type !== 'tip') return;
      world.trace.add(`tip ${index} ${machine.core!.chain.tip().idHex};`);
      offerOwn(machine, effect.notice);
      machine.lightServer?.onTip();
      if (world.traffic !== null) later(machine, 1, () => submitTraffic(machine));
      return world.eager ? undefined : scheduleMining(machine);
    case 'submitted':
      machine.submissions.get(effect.requestId)?.(effect);
      return void machine.submissions.delete(effect.requestId);
    default:
      // `answer` handles response effects itself.
      return;
  }
}

/** Shares a miner's execution of its own block, if it connects alone, so its parent state is still available. */
function offerOwn({ core, index, options, world }: Machine, notice: Extract<Notice, { type: 'tip' }>): void {
  const [made] = notice.connected;
  if (notice.connected.length !== 1 || made?.node.author !== options.miner?.member) return;
  const { node, execution } = made!;
  const { state: parentState } = core!.chain.execution(node.parent!);
  world.executions.offer(index, { parentState, id: node.id, execution });
}

export function messageId(machine: Machine, topic: string): string {
  return `${topic}/${machine.index}/${machine.boots}/${machine.messages++}`;
}

/** An early wake-up is harmless, so an earlier timer is never postponed. */
function setWake(machine: Machine, atMs: number): void {
  const { scheduler } = machine.world;
  const nowMs = scheduler.nowMs();
  if (machine.wakeAtMs > nowMs && machine.wakeAtMs <= atMs) return;
  if (machine.wakeAtMs !== Number.POSITIVE_INFINITY) scheduler.cancel(machine.wakeId);
  if (!Number.isFinite(atMs)) return;
  machine.wakeAtMs = Math.max(atMs, nowMs);
  machine.wakeId = later(machine, atMs - nowMs, () => {
    machine.wakeAtMs = Number.POSITIVE_INFINITY;
    deliver(machine, { type: 'wake' });
  });
}

function submitTraffic(machine: Machine): void {
  if (machine.core === null) return;
  const { traffic } = machine.world;
  for (const transaction of traffic?.(machine.index, machine.core, wallMs(machine)) ?? []) {
    deliver(machine, { type: 'submit', requestId: 0, transaction });
  }
}

function persist(machine: Machine, { batch }: Extract<Effect, { type: 'persist' }>): void {
  const { boots, world } = machine;
  world.busy = true;
  machine.store!.persist(batch).then(
    () => {
      if (machine.boots !== boots) return;
      world.observer.onPersisted?.(machine, batch);
      deliver(machine, { type: 'persisted', batch: batch.batch });
    },
    (error: unknown) => {
      if (machine.boots === boots) writeFailed(machine, error);
    },
  );
}

/** A node that cannot write exits, as the daemon does. */
function writeFailed(machine: Machine, error: unknown): void {
  if (!isLackOfSpace(error)) machine.world.observer.onThrow(machine, 'write', error);
  crash(machine);
}

function request(machine: Machine, effect: PeerRequest): void {
  const { world, index, boots } = machine;
  const peer = Number(effect.peer);

  let isOpen = true;
  const finish = (bytes: Uint8Array | null): void => {
    // An answer and the timeout both end here; only the first counts, and none after a restart.
    if (!isOpen || machine.boots !== boots) return;
    isOpen = false;
    if (!deferIfDiskFull(machine, effect))
      deliver(machine, { type: 'answer', requestId: effect.requestId, bytes });
  };

  if (deferIfDiskFull(machine, effect)) return;
  shareDecoded(effect.bytes);
  world.observer.onSend?.(machine, effect.protocol, effect.bytes);
  world.scheduler.afterUsual(effect.timeoutMs, () => finish(null));

  world.network.send(index, peer, effect.bytes.length, () => {
    answer(world.machines[peer]!, index, effect, (bytes) => {
      if (bytes !== null) world.observer.onSend?.(world.machines[peer]!, effect.protocol, bytes);
      world.network.send(peer, index, bytes?.length ?? 0, () => finish(bytes));
    });
  });
}

function loadState(machine: Machine, { requestId, height }: Extract<Effect, { type: 'loadState' }>): void {
  const state = stateAfter(machine.core!.chain, machine.store!.raw, height);
  respondLater(machine, state, (bytes) => deliver(machine, { type: 'answer', requestId, bytes }));
}

function answer(
  machine: Machine,
  from: number,
  asked: PeerRequest,
  reply: (bytes: Uint8Array | null) => void,
): void {
  if (machine.core === null || isBanned(machine, from)) return;

  if (machine.backlog !== null) {
    if (machine.backlog.length < MAX_BACKLOG) machine.backlog.push(() => answer(machine, from, asked, reply));
    return;
  }

  if (asked.type === 'askFull') {
    machine.lightServer ??= createLightService(machine);
    const { protocol, bytes } = asked;
    return respondLater(machine, machine.lightServer.answer({ protocol, from: String(from), bytes }), reply);
  }

  const own = machine.options.adversary?.answer?.(machine, asked);
  if (own !== undefined) return reply(own);

  const { protocol, bytes } = asked;
  const effects = step(machine, { type: 'request', requestId: 0, from: String(from), protocol, bytes });
  for (const effect of effects ?? []) {
    if (effect.type === 'respond') {
      if (effect.bytes !== null) shareDecoded(effect.bytes);
      reply(effect.bytes);
    } else if (effect.type === 'respondBlocks')
      respondLater(machine, readBlocks(machine, effect.blocks), reply);
    else if (effect.type === 'respondSnapshot') {
      const { height, id, offset } = effect;
      respondLater(machine, machine.store!.snapshotPart(height, id, offset), reply);
    } else perform(machine, effect);
  }
}

function penalise(machine: Machine, peer: number, points: number, reason: string): void {
  machine.world.observer.onPenalty?.(machine, peer, reason);
  const total = (machine.points.get(peer) ?? 0) + points;
  machine.points.set(peer, total);
  if (total < BAN_POINTS || isBanned(machine, peer)) return;
  machine.bans.push({ peer, reason });
  machine.world.observer.onBan?.(machine, peer, reason);
  updatePeers(machine);
}
