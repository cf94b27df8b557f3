/** Types of a chaos scenario and its actions. */

import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { Rng } from '../../node/platform/util/rng.ts';
import type { Testnet } from '../launcher/state.ts';
import type { Violation } from './ledger.ts';

/** A timing target; inconclusive if missed on an overloaded machine. */
export interface TimingTarget {
  name: string;
  valueMs: number;
  limitMs: number;
}

/** Counters that a scenario adds to. */
export interface Figures {
  kills: number;
  /** One entry per kill after which the node has not shared the common tip yet. */
  notBack: string[];
  faults: Record<string, number>;
  /** From a kill, through the start, until the node followed the common tip again. */
  backAtTipMs: number[];
  /** From the end of the faults until a node shared the common tip, one entry per node and heal. */
  oneTipMs: number[];
}

export interface ChaosActions {
  /** SIGKILL. */
  kill(name: string): Promise<void>;
  /** Sends SIGTERM and waits for the exit. */
  stop(name: string): Promise<void>;
  start(name: string): Promise<void>;
  pause(name: string): Promise<void>;
  resume(name: string): Promise<void>;
  partition(sets: readonly (readonly string[])[], options?: { oneWay: boolean }): Promise<void>;
  heal(): Promise<void>;
  slow(
    name: string,
    slowness: { delayMs: number; jitterMs: number; kbitPerSecond: number | null },
  ): Promise<void>;
  skew(name: string, skewMs: number): Promise<void>;
  setMining(name: string, on: boolean): Promise<void>;
  /** Stops the node if it is running and flips bytes of its database. */
  corrupt(name: string, count: number): Promise<void>;
  /** Starts a corrupted node; on STORE_DAMAGED, moves its database away, restarts it and returns true. */
  startDamaged(name: string): Promise<boolean>;
}

export interface ChaosContext {
  readonly testnet: Testnet;
  readonly seed: bigint;
  readonly rng: Rng;
  readonly signal: AbortSignal;
  /** Length of a storm. */
  readonly minutes: number;
  readonly kills: number;
  /** A shorter run of the same shape. */
  readonly quick: boolean;
  readonly figures: Figures;
  readonly actions: ChaosActions;
  addresses(): readonly NodeAddress[];
  names(): string[];
  miners(): string[];
  log(text: string): void;
  sleep(ms: number): Promise<void>;
  /** Waits for a common tip and returns each node's time. Nodes that time out are a violation. */
  waitOneTip(options: { names?: readonly string[]; limitMs: number }): Promise<Map<string, number>>;
  /** Height of the highest tip by RPC. */
  topHeight(): Promise<number>;
  /** Waits until a transaction is confirmed: earlier faults would test nothing. */
  waitConfirmed(): Promise<void>;
  bar(bar: TimingTarget): void;
  violate(violation: Violation): void;
}

export interface Scenario {
  name: string;
  describe: string;
  /** Whether the scenario partitions the network, which allows reorganisations of any depth on the losing side. */
  partitions: boolean;
  /**
   * Which node must report the status of a transaction outside the chain: its owner's, or any node in scenarios that
   * kill nodes, where the owner may miss the event.
   */
  asked: 'owner' | 'anybody';
  run(context: ChaosContext): Promise<void>;
}

/** A random subset in random order. */
export function draw<T>(rng: Rng, items: readonly T[], count: number): T[] {
  const left = [...items];
  return Array.from(
    { length: Math.min(count, left.length) },
    () => left.splice(rng.below(left.length), 1)[0]!,
  );
}

/** Counts an injected fault; a scenario whose faults never fire proves nothing. */
export function count(figures: Figures, fault: string): void {
  figures.faults[fault] = (figures.faults[fault] ?? 0) + 1;
}
