/** State and types shared by the parts of a simulation. */

import { pino } from 'pino';
import type { ChainRules } from '../../../chain/consensus/header.ts';
import type { CoreEvent, Effect, Notice, PersistBatch } from '../../../chain/core/events.ts';
import type { CoreLimits } from '../../../chain/core/limits.ts';
import type { MinerKeys } from '../../../chain/core/miner-identity.ts';
import type { Core } from '../../../chain/core/node.ts';
import type { GenesisDocument } from '../../../chain/protocol/genesis-file.ts';
import type { Header, Transaction } from '../../../chain/protocol/types.ts';
import type { ChainStore } from '../../../daemon/store/chain/chain-store.ts';
import type { LoadedChain } from '../../../daemon/store/chain/load-chain.ts';
import type { GenesisAnchor } from '../../../daemon/store/chain/restore.ts';
import type { LightServer } from '../../../daemon/store/light/light-server.ts';
import type { OutboxStore } from '../../../daemon/store/outbox/outbox-store.ts';
import type { Rng } from '../../../platform/util/rng.ts';
import type { Scheduler } from '../../../platform/util/scheduler.ts';
import type { SimClock } from './clock.ts';
import type { CrashMode, SimDisk } from './disk.ts';
import type { SharedExecutions } from './executions.ts';
import type { SimNetwork } from './network.ts';
import type { Trace } from './trace.ts';
import type { WorkPort } from './work.ts';

export interface SimNodeOptions {
  /** Null: a full node that does not mine. */
  miner: (MinerKeys & { member: number }) | null;
  hashesPerSecond: number;
  /** Makes it a light node, of the member with this account key. */
  light?: { accountKey: Uint8Array | null } | undefined;
  /** Gives a full node the daemon's outbox, which a study without faults does not need. Light nodes always have it. */
  hasOutbox?: boolean;
  clock?: { offsetMs: number; driftPpm: number };
  /** Same meaning as the daemon's settings. */
  keepBlocks?: number | null;
  fromSnapshot?: boolean;
  /** Archives old headers, as the daemon does. Slower: such nodes cannot share header objects. */
  archives?: boolean;
  /** It runs with other rules at some starts, so that a start may find an invalid block in its store. */
  changesBuild?: boolean;
  /** Overrides of honest behaviour. */
  adversary?: Adversary | undefined;
}

/** Deviations from an honest node; each is optional. */
export interface Adversary {
  readonly kind: string;
  /** Returns true if it handled the effect. */
  perform?(machine: Machine, effect: Effect): boolean;
  /** The response to a peer; undefined: respond honestly. */
  answer?(machine: Machine, asked: RequestEffect): Uint8Array | null | undefined;
  /** The timestamp for a block that it mines. */
  timestampMs?(machine: Machine, earliestMs: number): number;
  /** Called every second of virtual time. */
  tick?(machine: Machine): void;
}

export type RequestEffect = Extract<Effect, { type: 'request' }>;
/** A request in a sync protocol, or in one for light nodes. */
export type PeerRequest = Extract<Effect, { type: 'request' | 'askFull' }>;
export type Submitted = Extract<Effect, { type: 'submitted' }>;

export const SILENT = pino({ level: 'silent' });

/** Hooks for the checkers of a run, called after every event. */
export interface Observer {
  onEvent?(machine: Machine, event: CoreEvent): void;
  onNotice?(machine: Machine, notice: Notice): void;
  onPersisted?(machine: Machine, batch: PersistBatch): void;
  /** A miner has found a header, which its core signs next. */
  onFound?(machine: Machine, header: Header): void;
  /** A node sends gossip, a request or a response. `path` is the topic or protocol. */
  onSend?(machine: Machine, path: string, bytes: Uint8Array): void;
  /** A node publishes one of its own blocks. */
  onPublish?(machine: Machine, bytes: Uint8Array): void;
  onPenalty?(machine: Machine, peer: number, reason: string): void;
  onBan?(machine: Machine, peer: number, reason: string): void;
  /** `loaded` is null on a light node. */
  onBoot?(machine: Machine, loaded: LoadedChain | null): void;
  onCrash?(machine: Machine, mode: CrashMode): void;
  /** The node's logic threw: a defect. */
  onThrow(machine: Machine, where: string, error: unknown): void;
}

export interface World {
  readonly document: GenesisDocument;
  readonly beginning: GenesisAnchor;
  readonly rules: ChainRules;
  readonly startMs: number;
  readonly scheduler: Scheduler;
  readonly network: SimNetwork;
  readonly machines: Machine[];
  readonly work: WorkPort;
  readonly executions: SharedExecutions;
  readonly observer: Observer;
  readonly limits: Partial<CoreLimits>;
  /** If true, templates are built continuously, as in the daemon; otherwise only when a block is found. */
  readonly eager: boolean;
  /** If true, miners date a block ahead, as the daemon's do; otherwise they wait for its earliest timestamp. */
  readonly hashesAtOnce: boolean;
  readonly traffic: ((node: number, core: Core, wallMs: number) => Transaction[]) | null;
  readonly trace: Trace;
  /** Promises are in flight that must settle before the next event. */
  busy: boolean;
  /** Node starts and other actions that must finish before the next event. */
  readonly pending: Promise<void>[];
}

/** One simulated computer: a core, a disk, a clock, timers. */
export interface Machine {
  readonly world: World;
  readonly index: number;
  readonly options: SimNodeOptions;
  readonly rng: Rng;
  readonly disk: SimDisk;
  readonly outboxDisk: SimDisk;
  readonly clock: SimClock;
  /** Null while the node is down. */
  core: Core | null;
  store: ChainStore | null;
  outbox: OutboxStore | null;
  /** Created at the first request for it since the start. */
  lightServer: LightServer | null;
  /** Callbacks of the submissions that await their result, by request id. Id 0 has none. */
  readonly submissions: Map<number, (result: Submitted) => void>;
  nextSubmission: number;
  /** Time from a write to its sync, ms. */
  diskMs: number;
  boots: number;
  wakeId: number;
  wakeAtMs: number;
  miningId: number;
  job: Extract<Effect, { type: 'mine' }> | null;
  peers: Set<number>;
  points: Map<number, number>;
  bans: { peer: number; reason: string }[];
  messages: number;
  /** Responses that are still being read from disk. */
  reads: number;
  /** Actions queued while the process is paused; null while it runs. */
  backlog: (() => void)[] | null;
  /** Requests for blocks that wait until the disk has space. */
  deferredRequests: PeerRequest[];
  /** Delivers an event to the core and performs the resulting effects. */
  deliver(event: CoreEvent): void;
}

export function wallMs(machine: Machine): number {
  return machine.clock.wallMs(machine.world.scheduler.nowMs());
}

export function isLight({ options }: Machine): boolean {
  return options.light !== undefined;
}

export function submit(
  machine: Machine,
  transaction: Transaction,
  onResult?: (result: Submitted) => void,
  { isRelayed = false } = {},
): void {
  if (machine.core === null) return;

  const requestId = onResult === undefined ? 0 : machine.nextSubmission++;
  if (onResult !== undefined) machine.submissions.set(requestId, onResult);
  machine.deliver({ type: 'submit', requestId, transaction, isRelayed });
}

/** Runs an action later unless the node crashed in between. */
export function later(machine: Machine, delayMs: number, action: () => void): number {
  const { boots } = machine;
  return machine.world.scheduler.after(delayMs, () => {
    if (machine.boots === boots) action();
  });
}

/** Whether the node's disk is full: pending writes wait, and the node accepts no more data. */
export function isWaiting({ store }: Machine): boolean {
  return store !== null && store.waiting() !== null;
}

/** As in the daemon, block requests are deferred until the disk has space. */
export function deferIfDiskFull(machine: Machine, effect: PeerRequest): boolean {
  if (effect.protocol !== 'blocks' || !isWaiting(machine)) return false;
  machine.deferredRequests.push(effect);
  return true;
}
