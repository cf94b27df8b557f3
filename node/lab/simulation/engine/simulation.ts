/**
 * The simulation host: the same core as the daemon, with the daemon's own reading and writing of the chain, under a
 * virtual clock, simulated links and disks, and seeded mining. One seed fixes everything.
 */

import { genesisRoot } from '../../../chain/consensus/genesis.ts';
import type { CoreLimits } from '../../../chain/core/limits.ts';
import type { Core } from '../../../chain/core/node.ts';
import type { GenesisDocument } from '../../../chain/protocol/genesis-file.ts';
import type { Verifier } from '../../../chain/protocol/signing.ts';
import type { Transaction } from '../../../chain/protocol/types.ts';
import { genesisAnchorOf } from '../../../daemon/store/chain/restore.ts';
import { yieldToSignal } from '../../../platform/time/yield.ts';
import { assert } from '../../../platform/util/errors.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { createScheduler } from '../../../platform/util/scheduler.ts';
import { createSharedExecutions } from './executions.ts';
import { boot, crash, createMachine, pause, resume, start, updatePeers } from './machine.ts';
import { mine, scheduleMining } from './miner.ts';
import { createSimNetwork, drawLinks, type LinkConditions, type SimNetwork } from './network.ts';
import { createTrace } from './trace.ts';
import { realWork, type WorkPort } from './work.ts';
import {
  isLight,
  type Machine,
  type Observer,
  type SimNodeOptions,
  type Submitted,
  submit,
  type World,
} from './world.ts';

export interface SimulationOptions {
  seed: bigint;
  document: GenesisDocument;
  verifier: Verifier;
  nodes: readonly SimNodeOptions[];
  conditions: LinkConditions;
  /** Adjacency lists. Default: a ring with random chords, `degree` links per node. */
  links?: readonly (readonly number[])[];
  degree?: number;
  /** Default: real hashing, for targets near the floor. */
  work?: WorkPort;
  /** One in this many shared executions is repeated. Default 1: every node executes every block. */
  repeatOneIn?: number;
  /** Build templates continuously, as the daemon does, not only when a block is found. */
  eager?: boolean;
  /** Hash right after a block, as the daemon does. Default: idle for a tenth of a spacing, which stored plans replay. */
  hashesAtOnce?: boolean;
  limits?: Partial<CoreLimits>;
  /** Transactions that a node submits when its tip changes. */
  traffic?: (node: number, core: Core, wallMs: number) => Transaction[];
  /** Handles gossip on topics that the core does not own; `accept` relays it. */
  onGossip?: (node: number, topic: string, bytes: Uint8Array, from: number) => 'accept' | 'ignore' | 'reject';
  observer?: Partial<Observer>;
  /** `run` throws its reason. */
  signal?: AbortSignal | undefined;
}

export interface Simulation {
  readonly world: World;
  readonly machines: readonly Machine[];
  readonly network: SimNetwork;
  /** Advances virtual time. */
  run(durationMs: number): Promise<void>;
  nowMs(): number;
  /** Performs an action at a virtual time. */
  at(timeMs: number, action: () => void | Promise<void>): void;
  /** Kills a node; unsynced writes may be lost. */
  crash(node: number, mode?: 'prefix' | 'subset' | 'torn'): void;
  restart(node: number): Promise<void>;
  pause(node: number): void;
  resume(node: number): void;
  setHashRate(node: number, hashesPerSecond: number): void;
  /** `onResult` is called when the node answers, and never if it is down or crashes first. */
  submit(node: number, transaction: Transaction, onResult?: (result: Submitted) => void): void;
  counts(): { executed: number; shared: number; repeated: number };
  /** Digest over every event in order: equal for equal seeds. */
  traceHash(): string;
}

export async function createSimulation(options: SimulationOptions): Promise<Simulation> {
  const world = createWorld(options);
  const { machines, network, scheduler, pending } = world;

  for (const [index, node] of options.nodes.entries()) {
    machines.push(createMachine(world, index, options.seed, node));
  }

  for (const machine of machines) await boot(machine);
  for (const machine of machines) updatePeers(machine);
  startTicks(world);

  let eventsInTurn = 0;
  return {
    world,
    machines,
    network,
    nowMs: () => scheduler.nowMs(),
    counts: world.executions.counts,
    traceHash: world.trace.digest,
    async run(durationMs) {
      const endMs = scheduler.nowMs() + durationMs;
      let instantMs = -1;
      let events = 0;

      while (scheduler.runNext(endMs)) {
        events = scheduler.nowMs() === instantMs ? events + 1 : 0;
        instantMs = scheduler.nowMs();
        if (events >= EVENTS_AT_ONCE) assert(false, `virtual time stands still at ${instantMs} ms`);

        eventsInTurn++;
        while (pending.length > 0) await pending.shift();
        if (!world.busy) continue;
        world.busy = false;
        await settled(machines);

        // No promise is pending here, so a turn of the event loop leaves the order of events as it is.
        if (eventsInTurn < EVENTS_PER_TURN) continue;
        eventsInTurn = 0;
        await yieldToSignal(options.signal);
      }

      scheduler.runUntil(endMs);
    },
    at: (timeMs, action) =>
      void scheduler.after(timeMs - scheduler.nowMs(), () => {
        const done = action();
        if (done !== undefined) pending.push(done);
      }),
    crash: (node, mode) => crash(machines[node]!, mode),
    restart: (node) => start(machines[node]!),
    pause: (node) => pause(machines[node]!),
    resume: (node) => resume(machines[node]!),
    setHashRate(node, hashesPerSecond) {
      machines[node]!.options.hashesPerSecond = hashesPerSecond;
      if (world.eager) mine(machines[node]!);
      else scheduleMining(machines[node]!);
    },
    submit: (node, transaction, onResult) => submit(machines[node]!, transaction, onResult),
  };
}

/** More events than this at one instant indicate an infinite event loop. */
const EVENTS_AT_ONCE = 100_000;

const EVENTS_PER_TURN = 20;

/** Microtask turns to wait after a write completes; slightly more than the promise chain needs. */
const WRITE_TURNS = 12;

/** Drains ready promises; with in-memory disks there is no other I/O to wait for. */
async function settled(machines: readonly Machine[]): Promise<void> {
  if (machines.some(({ reads }) => reads > 0)) return new Promise((resolve) => setImmediate(resolve));
  for (let turn = 0; turn < WRITE_TURNS; turn++) await null;
}

function createWorld(options: SimulationOptions): World {
  const { document, seed } = options;
  const scheduler = createScheduler();
  const work = options.work ?? realWork;
  const rng = createRng(deriveSeed(seed, 'network'));
  const machines: Machine[] = [];

  const rules = {
    genesis: document.genesis,
    genesisRoot: genesisRoot(document.genesis),
    verifier: options.verifier,
    ...(work.hasWork === undefined ? {} : { hasWork: work.hasWork }),
  };

  const links = options.links ?? drawLinks(options.nodes.length, 'random', options.degree ?? 3, rng);
  const network = createSimNetwork(
    { links, scheduler, rng, conditions: options.conditions },
    {
      isUp: (node) => machines[node]?.core != null,
      gossip(to, from, { topic, messageId, bytes }) {
        const machine = machines[to]!;
        if (topic === 'tx' || topic === 'block') {
          if (isLight(machine)) return;
          machine.deliver({ type: 'gossip', topic, messageId, from: String(from), bytes });
        } else if (machine.backlog === null && options.onGossip?.(to, topic, bytes, from) === 'accept') {
          network.forward(to, messageId);
        }
      },
      linksChanged: () => {
        for (const machine of machines) updatePeers(machine);
      },
    },
  );

  return {
    document,
    beginning: genesisAnchorOf(document),
    rules,
    startMs: document.genesis.timeMs,
    scheduler,
    network,
    machines,
    work,
    executions: createSharedExecutions(options.repeatOneIn ?? 1, createRng(deriveSeed(seed, 'executions'))),
    observer: { onThrow: rethrow, ...options.observer },
    limits: options.limits ?? {},
    eager: options.eager ?? false,
    hashesAtOnce: options.hashesAtOnce ?? false,
    traffic: options.traffic ?? null,
    trace: createTrace(),
    busy: false,
    pending: [],
  };
}

function rethrow(_: Machine, where: string, error: unknown): void {
  throw new Error(`a node failed (${where})`, { cause: error });
}

const TICK_MS = 1000;

function startTicks(world: World): void {
  const acting = world.machines.filter((machine) => machine.options.adversary?.tick !== undefined);
  if (acting.length === 0) return;
  const tick = (): void => {
    for (const machine of acting) {
      if (machine.core !== null && machine.backlog === null) machine.options.adversary!.tick!(machine);
    }
    world.scheduler.after(TICK_MS, tick);
  };
  world.scheduler.after(TICK_MS, tick);
}
