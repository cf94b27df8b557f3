/** Fuzzes one target: runs stored inputs, seeds and their mutations, and keeps inputs with new outcomes. */
import { equalBytes } from '../../node/platform/util/bytes.ts';
import { createRng, deriveSeed } from '../../node/platform/util/rng.ts';
import type { StoredInput } from './corpus.ts';
import { type Finding, type FindingKind, MAX_INPUT_MS, type OpenTarget, type Target } from './interface.ts';
import { minimise } from './minimise.ts';
import { mutate } from './mutate.ts';

/** Inputs kept for mutation besides the stored ones. */
const MAX_KEPT = 256;
const PROPERTY_RUNS = 20;

/** Called before each input runs, so that another thread can identify one that hangs. */
export type Watch = (input: Uint8Array) => void;

export interface Fuzzer {
  readonly target: Target;
  /** Runs each stored input and seed once. */
  replay(): Promise<Finding[]>;
  /** Runs mutated inputs; stops at the first finding. */
  run(count: number): Promise<Finding[]>;
  /** Checks the target's property, if it has one. */
  checkProperty(seed: number, runs?: number): Promise<Finding[]>;
  /** Checks a single input; null if all invariants hold. */
  evaluate(input: Uint8Array): Promise<Finding | null>;
  /** A shorter input that fails in the same way. */
  reduce(finding: Finding): Promise<Finding>;
  runs(): number;
  /** The shortest input seen for each outcome. */
  outcomes(): ReadonlyMap<string, Uint8Array>;
  close(): Promise<void>;
}

interface Failure {
  kind: FindingKind;
  message: string;
}

/** Failures are equal if their first lines match, ignoring numbers and quoted words. */
function failureSignature(failure: Failure): string {
  const [line = ''] = failure.message.split('\n');
  return `${failure.kind} ${line.replace(/[0-9a-f]{8,}|\d+|"[^"]*"/g, '#').slice(0, 120)}`;
}

function wordsOf(error: unknown): string {
  if (!(error instanceof Error)) return `non-Error value thrown: ${String(error)}`;
  const [, ...frames] = (error.stack ?? '').split('\n    at ');
  return `${error.name}: ${error.message}\n${frames.slice(0, 6).join('\n')}`;
}

/** Runs an input. Returns its outcomes as a string, or the failure. */
async function attempt(open: OpenTarget, input: Uint8Array): Promise<string | Failure> {
  const given = input.slice();
  try {
    const result = open.run(given);
    const outcome = typeof result === 'string' ? result : await result;
    if (equalBytes(given, input)) return outcome;
    return { kind: 'broken', message: 'the input was mutated' };
  } catch (error) {
    return { kind: 'broken', message: wordsOf(error) };
  }
}

/** Counts only this process's CPU time and requires three slow runs, because the machine may be shared. */
async function isSlow(open: OpenTarget, input: Uint8Array, maxMs: number): Promise<boolean> {
  for (let i = 0; i < 3; i++) {
    const before = process.cpuUsage();
    await attempt(open, input);
    const { user, system } = process.cpuUsage(before);
    if ((user + system) / 1000 <= maxMs) return false;
  }
  return true;
}

export async function createFuzzer(
  target: Target,
  options: { seed: bigint; corpus: readonly StoredInput[]; watch?: Watch },
): Promise<Fuzzer> {
  const open = await target.open();
  const { seed, watch } = options;
  const { maxInputMs = MAX_INPUT_MS } = target;
  const first = [...options.corpus.map(({ bytes }) => bytes), ...open.seeds];
  const kept: Uint8Array[] = [];
  const outcomes = new Map<string, Uint8Array>();
  let runs = 0;
  let mutations = 0;

  const evaluateRaw = async (input: Uint8Array): Promise<string | Failure> => {
    watch?.(input);
    runs++;
    const from = performance.now();
    const result = await attempt(open, input);
    if (performance.now() - from <= maxInputMs || typeof result !== 'string') return result;
    if (!(await isSlow(open, input, maxInputMs))) return result;
    return { kind: 'slow', message: `takes over ${maxInputMs} ms` };
  };
  const found = (failure: Failure, input: Uint8Array | null): Finding => {
    return { target: target.name, seed: null, input, ...failure };
  };
  const evaluate = async (input: Uint8Array): Promise<Finding | null> => {
    const result = await evaluateRaw(input);
    if (typeof result !== 'string') return found(result, input);
    for (const outcome of result.split(' ')) {
      const known = outcomes.get(outcome);
      if (known === undefined && kept.length < MAX_KEPT) kept.push(input);
      if (known === undefined || input.length < known.length) outcomes.set(outcome, input);
    }
    return null;
  };

  return {
    target,
    evaluate,
    async replay() {
      const findings: Finding[] = [];
      for (const input of first) {
        const finding = await evaluate(input.subarray(0, target.maxBytes));
        if (finding !== null) findings.push(finding);
      }
      return findings;
    },
    async run(count) {
      for (let i = 0; i < count; i++) {
        const rng = createRng(deriveSeed(seed, `${target.name}/${mutations++}`));
        const pool = rng.below(3) === 0 && kept.length > 0 ? kept : first;
        const base = pool[rng.below(Math.max(1, pool.length))] ?? new Uint8Array(0);
        const sources = { pool: first, words: open.words ?? [], maxBytes: target.maxBytes };
        const finding = await evaluate(mutate(rng, base, sources));
        if (finding !== null) return [finding];
      }
      return [];
    },
    async checkProperty(propertySeed, count = PROPERTY_RUNS) {
      if (open.property === undefined) return [];
      runs += count;
      const message = await open.property.check(propertySeed, count);
      if (message === null) return [];
      return [{ target: target.name, kind: 'property', message, input: null, seed: propertySeed }];
    },
    async reduce(finding) {
      if (finding.input === null || finding.kind === 'slow') return finding;
      const wanted = failureSignature(finding);
      let last: Failure = finding;
      const input = await minimise(finding.input, async (candidate) => {
        watch?.(candidate);
        const result = await attempt(open, candidate);
        if (typeof result === 'string' || failureSignature(result) !== wanted) return false;
        last = result;
        return true;
      });
      return found({ kind: last.kind, message: last.message }, input);
    },
    runs: () => runs,
    outcomes: () => outcomes,
    async close() {
      await open.close?.();
    },
  };
}
