/**
 * A user's own negotiation strategy, in a thread of its own. The agent asks and waits; an answer that takes too long
 * ends the thread, and another begins. This guards against mistakes: the file runs with the rights of the node.
 */
import { statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { NegotiationStrategy } from '../../agent/negotiation/interface.ts';
import { NEGOTIATION_STRATEGIES } from '../../agent/negotiation/strategies.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { WattmeshError } from '../../util/errors.ts';
import type { Rng } from '../../util/rng.ts';
import type {
  StrategyAnswer,
  StrategyCall,
  StrategyMethod,
  StrategyThreadData,
} from './strategy-messages.ts';

/** Time for an answer while the node waits; it does nothing else meanwhile. On a busy machine 50 ms were not enough. */
const ANSWER_MS = 200;
/** In virtual time waiting costs nothing, and a busy machine must not change the outcome. */
const SIMULATED_ANSWER_MS = 2000;
const LOAD_MS = 10_000;
/** A file that was loaded before is loaded again while the node does other things. */
const RELOAD_MS = 2000;
/** Answers missed in a row before the strategy is switched off. */
const MAX_MISSED = 3;
const MEMORY_MB = 128;

export interface FileStrategy extends NegotiationStrategy {
  close(): void;
}

export interface StrategyFileOptions {
  readonly path: string;
  /** Decides once the strategy is switched off. */
  readonly fallback: NegotiationStrategy;
  readonly answerMs: number;
  readonly onSwitchedOff: (reason: string) => void;
  /** For a thread that takes the place of one that hung. */
  readonly reloadMs?: number;
  /** The thread's program; by default it lies beside the caller's bundle. */
  readonly workerUrl?: URL | undefined;
}

function fileError(path: string, why: string): WattmeshError {
  return new WattmeshError({
    code: 'STRATEGY_FILE',
    message: `${path} is not a negotiation strategy: ${why}`,
    remedy: 'default-export an object with the functions described in docs/guides/strategies.md',
    details: { path },
  });
}

function missed(answerMs: number): WattmeshError {
  return new WattmeshError({
    code: 'STRATEGY_TIMEOUT',
    message: `STRATEGY_TIMEOUT: no response within ${answerMs} ms`,
    remedy: 'make the strategy return quickly; it is called repeatedly during a negotiation',
  });
}

interface Thread {
  /** The next answer; null: none came in time. */
  wait(timeoutMs: number): StrategyAnswer | null;
  send(call: StrategyCall): void;
  end(): void;
  isLoaded: boolean;
}

function startThread(url: string, workerUrl: URL): Thread {
  const { port1: port, port2: theirs } = new MessageChannel();
  const answers = new SharedArrayBuffer(4);
  const count = new Int32Array(answers);
  const data: StrategyThreadData = { url, port: theirs as MessagePort, answers };
  const worker = new Worker(workerUrl, {
    workerData: data,
    transferList: [theirs],
    execArgv: [],
    stdout: true,
    stderr: true,
    resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB },
  });
  // A node's stdout is for answers; what a strategy prints is for its author.
  for (const stream of [worker.stdout, worker.stderr])
    stream.on('data', (text) => process.stderr.write(text));
  // A thread that ended by itself gives no answer, and that is what counts.
  worker.on('error', () => {});
  worker.unref();
  let seen = 0;
  return {
    isLoaded: false,
    send: (call) => port.postMessage(call),
    wait(timeoutMs) {
      if (Atomics.wait(count, 0, seen, timeoutMs) === 'timed-out') return null;
      seen++;
      return receiveMessageOnPort(port)!.message as StrategyAnswer;
    },
    end() {
      port.close();
      void worker.terminate();
    },
  };
}

/** Waits for the thread to have loaded its file; the name it gives itself. Null: not in time. Throws STRATEGY_FILE. */
function load(thread: Thread, path: string, timeoutMs: number): { name: string | null } | null {
  const answer = thread.wait(timeoutMs);
  if (answer === null) return null;
  if (answer.type !== 'loaded') throw fileError(path, answer.type === 'unusable' ? answer.why : answer.type);
  thread.isLoaded = true;
  return answer;
}

/** Loads a strategy and waits until that is done. Throws STRATEGY_FILE. */
export function loadStrategyFile(options: StrategyFileOptions): FileStrategy {
  const { path, fallback, answerMs, reloadMs = RELOAD_MS } = options;
  const workerUrl = options.workerUrl ?? new URL('./strategy-worker.mjs', import.meta.url);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) throw fileError(path, 'file not found');
  const url = pathToFileURL(path).href;
  const start = () => startThread(url, workerUrl);
  let thread: Thread | null = start();
  let inRow = 0;
  const stop = (): void => {
    thread?.end();
    thread = null;
  };
  let loaded: ReturnType<typeof load>;
  try {
    loaded = load(thread, path, LOAD_MS);
    if (loaded === null) throw fileError(path, `loading timed out after ${LOAD_MS / 1000} s`);
  } catch (error) {
    stop();
    throw error;
  }
  const name = loaded.name ?? basename(path);

  const miss = (): never => {
    stop();
    if (++inRow < MAX_MISSED) thread = start();
    else options.onSwitchedOff(`${MAX_MISSED} consecutive calls took longer than ${answerMs} ms`);
    throw missed(answerMs);
  };
  const ask = (method: StrategyMethod, args: readonly unknown[], rng: Rng): unknown => {
    const running = thread!;
    if (!running.isLoaded && load(running, path, reloadMs) === null) miss();
    running.send({ method, args, seed: [rng.below(2 ** 32), rng.below(2 ** 32)] });
    const answer = running.wait(answerMs) ?? miss();
    inRow = 0;
    if (answer.type === 'value') return answer.value;
    throw new Error(answer.type === 'threw' ? answer.message : answer.type);
  };
  return {
    name,
    // Whatever comes back is checked by the caller, as of every strategy.
    choosePartners: (view, partners, rng) =>
      thread === null
        ? fallback.choosePartners(view, partners, rng)
        : (ask('choosePartners', [view, partners], rng) as ReturnType<NegotiationStrategy['choosePartners']>),
    firstOffer: (view, partner, rng) =>
      thread === null
        ? fallback.firstOffer(view, partner, rng)
        : (ask('firstOffer', [view, partner], rng) as ReturnType<NegotiationStrategy['firstOffer']>),
    respond: (offer, view, rng) =>
      thread === null
        ? fallback.respond(offer, view, rng)
        : (ask('respond', [offer, view], rng) as ReturnType<NegotiationStrategy['respond']>),
    close: stop,
  };
}

/** The strategy for simulated members, one thread for all of them. Throws STRATEGY_FILE. */
export function loadSimulatedStrategy(
  given: Pick<StrategyFileOptions, 'path' | 'onSwitchedOff' | 'workerUrl'>,
): FileStrategy {
  const { concession: fallback } = NEGOTIATION_STRATEGIES;
  return loadStrategyFile({ ...given, path: resolve(given.path), fallback, answerMs: SIMULATED_ANSWER_MS });
}

/** The strategy that a node's configuration names; null: none, or nothing is negotiated. Throws STRATEGY_FILE. */
export function configuredStrategy(
  { household }: NodeConfig,
  given: Pick<StrategyFileOptions, 'onSwitchedOff' | 'workerUrl'>,
): FileStrategy | null {
  if (household === null || household.strategyFile === null || household.negotiation === 'off') return null;
  const fallback = NEGOTIATION_STRATEGIES[household.negotiation];
  return loadStrategyFile({ ...given, path: household.strategyFile, fallback, answerMs: ANSWER_MS });
}

/**
 * The configuration with the strategy that the command line names, and the path of one that the file names made whole:
 * it starts from the data folder. Throws STRATEGY_FILE where the command line names one that nobody would ask.
 */
export function withStrategyFile(
  config: NodeConfig,
  given: { dataDir: string; file: string | undefined },
): NodeConfig {
  const { household } = config;
  if (given.file === undefined) {
    if (household?.strategyFile == null) return config;
    const strategyFile = resolve(given.dataDir, household.strategyFile);
    return { ...config, household: { ...household, strategyFile } };
  }
  if (household !== null && household.negotiation !== 'off') {
    return { ...config, household: { ...household, strategyFile: resolve(given.file) } };
  }
  throw new WattmeshError({
    code: 'STRATEGY_UNUSED',
    message:
      household === null
        ? `node ${config.name} has no household`
        : `negotiation is disabled on node ${config.name}`,
    remedy:
      household === null
        ? 'omit --strategy, or start a node with a household'
        : 'set "household.negotiation" in node.json to a fallback strategy',
  });
}
