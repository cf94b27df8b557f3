/** Shared types for mutation testing. */
import type { Protocol } from '../../node/lab/simulation/swarm/draw-plan.ts';

export type MutantClass = 'consensus' | 'market' | 'storage' | 'sync';

/** A bug injected into one production file, which the simulation's checkers must detect. */
export interface Mutant {
  readonly name: string;
  readonly class: MutantClass;
  /** Kind of plan it is tested on; default '5', which runs no rule of a later version. */
  readonly protocol?: Protocol;
  /** Path from the root of the project. */
  readonly file: string;
  /** Occurs exactly once in the file. */
  readonly find: string;
  readonly replace: string;
  /** The fault that it causes. */
  readonly why: string;
}

/** The result of one simulated run of a bundle; one line of the child's output. */
export interface SeedResult {
  seed: number;
  cpuSeconds: number;
  /** First violation of each checker, in order. */
  violations: { checker: string; detail: string }[];
  traceHash: string;
}

/** The result of testing one mutant. */
export interface MutantResult {
  name: string;
  class: MutantClass;
  /** Null if the mutant survived. */
  caughtBySeed: number | null;
  checker: string | null;
  detail: string | null;
  seeds: number;
  cpuSeconds: number;
}
