/** Types for fuzz targets and findings. */
import type { ErrorCode } from '../../node/platform/util/error-codes/registry.ts';
import { hasCode } from '../../node/platform/util/errors.ts';

/** A property over valid values, checked by fast-check, which also shrinks counterexamples. */
export interface ValueProperty {
  /** Checks `runs` values from a seed. Returns a description of the failure, or null. */
  check(seed: number, runs: number): Promise<string | null>;
}

/** A target whose fixtures are set up. */
export interface OpenTarget {
  /** Valid and nearly valid inputs that the mutator starts from, in addition to the stored corpus. */
  readonly seeds: readonly Uint8Array[];
  /** Dictionary of format tokens for the mutator to insert. */
  readonly words?: readonly Uint8Array[];
  /**
   * Runs one input and checks the invariants; throws on a violation. Returns space-separated outcomes from a set of at
   * most a few dozen. An input with a new outcome is kept for further mutation.
   */
  run(input: Uint8Array): string | Promise<string>;
  readonly property?: ValueProperty;
  close?(): void | Promise<void>;
}

/** One row of the table of targets. */
export interface Target {
  /** Kebab-case; also the folder of its stored inputs. */
  readonly name: string;
  /** The code under test, and its invariants beyond those common to all targets. */
  readonly about: string;
  /** Longer inputs are truncated. */
  readonly maxBytes: number;
  /** Maximum CPU time per input, in ms. Default: `MAX_INPUT_MS`. */
  readonly maxInputMs?: number;
  /** Mutated inputs in `npm test`. */
  readonly briefRuns: number;
  /**
   * Outcomes (or their prefixes, up to a hyphen) that the stored inputs, seeds and brief runs must reach together.
   * Otherwise the target tests nothing.
   */
  readonly mustReach: readonly string[];
  open(): OpenTarget | Promise<OpenTarget>;
}

export type FindingKind = 'broken' | 'slow' | 'property' | 'hang' | 'memory' | 'crash';

/** An invariant violation and the input that causes it. */
export interface Finding {
  target: string;
  kind: FindingKind;
  message: string;
  /** Null for a property, which is reproduced from its seed. */
  input: Uint8Array | null;
  /** Seed of a property. */
  seed: number | null;
}

/** Maximum CPU time per input, in ms, unless a target has its own. */
export const MAX_INPUT_MS = 1000;

/** A violated invariant. */
export class InvariantViolation extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'InvariantViolation';
  }
}

/** Asserts an invariant; throws `InvariantViolation`. */
export function invariant(holds: boolean, what: string): asserts holds {
  if (!holds) throw new InvariantViolation(what);
}

/** Gives the outcome `refused` if `run` throws an error of this class, or with this code. */
export function orRefused(
  expected: ErrorCode | (new (...args: never[]) => Error),
  run: (input: Uint8Array) => string,
): OpenTarget['run'] {
  return (input) => {
    try {
      return run(input);
    } catch (error) {
      const isExpected = typeof expected === 'string' ? hasCode(error, expected) : error instanceof expected;
      if (isExpected) return 'refused';
      throw error;
    }
  };
}

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Encodes texts as UTF-8, for seeds and dictionary words. */
export function bytesOfTexts(texts: readonly string[]): Uint8Array[] {
  return texts.map((text) => encoder.encode(text));
}

/** Decodes an input like a text file: invalid UTF-8 becomes U+FFFD. */
export function textOf(input: Uint8Array): string {
  return decoder.decode(input);
}
