/** Types shared by the invariant checkers. */

import type { Machine, Observer } from '../engine/world.ts';
import type { Coverage } from './coverage.ts';

export interface Violation {
  checker: string;
  atMs: number;
  /** Null: no node in particular. */
  node: number | null;
  detail: string;
}

export interface Checkers {
  readonly observer: Observer;
  readonly coverage: Coverage;
  readonly violations: readonly Violation[];
  /** Virtual time at which honest miners first published their blocks, by id. */
  readonly publishedMs: ReadonlyMap<string, number>;
  report(checker: string, machine: Machine, detail: string): void;
  /** Distinct blocks that the reference model executed. */
  blocksChecked(): number;
  /** Height up to which a running miner may withhold its votes because of its blocks on other branches. */
  silentHeight(machine: Machine): number;
  /** Marks this node's disk as having lost synced data. */
  damage(node: number): void;
}

export interface Standing {
  readonly justified: number;
  readonly settled: number;
  /** The members that mine the next block, and the height at which they took over. */
  readonly miners: readonly number[];
  readonly since: number;
  readonly pending: readonly { idHex: string; height: number; miners: readonly number[] }[];
}
