/** The worker thread that runs targets sequentially. */
import { basename, join } from 'node:path';
import { foundName, readCorpus, storeInput } from './corpus.ts';
import { createFuzzer, type Fuzzer } from './engine.ts';
import type { Finding, Target } from './interface.ts';
import { createBoard, type Job, type Message, type StoredFinding } from './messages.ts';
import { findTargets } from './targets.ts';

/** Mutated inputs between clock checks. */
const SLICE = 20;
/** Slices between two checks of a property. */
const PROPERTY_EVERY = 25;
/** Stop fuzzing a target after this many findings. */
const MAX_FINDINGS = 5;
/** Longer inputs are not stored for their outcome alone. */
const MAX_STORED_BYTES = 700;

type PostMessage = (message: Message) => void;

/** Stores a finding's input and returns the command that reproduces it. */
export function storeFinding(corpus: string, finding: Finding): StoredFinding {
  const { target, input, seed } = finding;
  if (input === null)
    return { finding, command: `node scripts/fuzz.mjs --target ${target} --property ${seed}` };
  const path = storeInput(corpus, target, { name: foundName(input), bytes: input });
  const shown = join('scripts/fuzz/corpus', target, basename(path));
  return { finding, command: `node scripts/fuzz.mjs --target ${target} --input ${shown}` };
}

/** Stores the shortest input for each outcome missing from the corpus. Returns their number. */
async function storeOutcomes(fuzzer: Fuzzer, known: ReadonlySet<string>, corpus: string): Promise<number> {
  let stored = 0;
  for (const [outcome, bytes] of fuzzer.outcomes()) {
    if (known.has(outcome) || bytes.length > MAX_STORED_BYTES) continue;
    storeInput(corpus, fuzzer.target.name, { name: outcome.replaceAll('_', '-'), bytes });
    stored++;
  }
  return stored;
}

async function runTarget(name: string, job: Job, post: PostMessage): Promise<void> {
  const [target] = findTargets(name) as [Target];
  const corpus = readCorpus(job.corpus, name);
  const board = createBoard(job.board);
  const fuzzer = await createFuzzer(target, { seed: BigInt(job.seed), corpus, watch: board.write });
  const startedMs = performance.now();
  const startedCpu = process.cpuUsage();
  const reported = new Set<string>();
  const take = async (findings: readonly Finding[]): Promise<void> => {
    for (const finding of findings) {
      const reduced = await fuzzer.reduce(finding);
      const stored = storeFinding(job.corpus, reduced);
      if (reported.has(stored.command)) continue;
      reported.add(stored.command);
      post({ type: 'finding', stored });
    }
  };
  for (const { bytes } of corpus) await fuzzer.evaluate(bytes);
  const known = new Set(fuzzer.outcomes().keys());
  await take(await fuzzer.replay());
  for (let slice = 0; performance.now() - startedMs < job.millisPerTarget; slice++) {
    await take(await fuzzer.run(SLICE));
    if (slice % PROPERTY_EVERY === 0) await take(await fuzzer.checkProperty((Number(job.seed) + slice) | 0));
    if (reported.size >= MAX_FINDINGS) break;
  }
  const seconds = (performance.now() - startedMs) / 1000;
  const stored = job.keep ? await storeOutcomes(fuzzer, known, job.corpus) : 0;
  const { user, system } = process.cpuUsage(startedCpu);
  const runs = fuzzer.runs();
  const runsPerCpuSecond = Math.round(runs / ((user + system) / 1e6));
  const outcomes = [...fuzzer.outcomes().keys()].sort();
  post({ type: 'report', report: { target: name, runs, seconds, runsPerCpuSecond, outcomes, stored } });
  await fuzzer.close();
}

/** Runs every target of the job. */
export async function work(job: Job, post: PostMessage): Promise<void> {
  for (const name of job.targets) {
    post({ type: 'begin', target: name });
    await runTarget(name, job, post);
  }
}
