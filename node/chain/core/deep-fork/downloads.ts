/**
 * Deep forks: a better branch that leaves the main chain below the states that the node holds in memory, as after a long
 * partition. Ordinary sync cannot adopt it, and holding it in memory would let an outage's length decide the node's size.
 *
 * A peer whose headers fork that deep is queued here, and examined by a task that yields one request at a time:
 *
 * 1. The peer's status must claim more work, or a higher justified block.
 * 2. Its headers must prove the claim (`search.ts`). From here on `isDownloading` holds, and the node counts as behind.
 * 3. A full node executes the branch's blocks and stores them beside its main chain (`follow.ts`). A light node has no
 *    blocks to execute, and rewinds to the fork instead (`../light/rewind.ts`).
 * 4. Once the executed part is better, one batch makes it the stored main chain (`switch.ts`), and the node restarts.
 *
 * The task ends as `done`, or as `failed` if the peer did not deliver what it claimed. That peer then backs off.
 *
 * Only one peer is examined at a time. Until the last step, a full node goes on with its own branch, and a crash leaves
 * that branch in place. No final block is ever replaced. The reasons are in docs/adr/0039-deep-forks.md.
 */
import type { Violation } from '../../market/violation.ts';
import type { Protocol } from '../../protocol/wire.ts';
import type { EffectSink } from '../attempt.ts';
import type { Chain } from '../chain.ts';
import type { Effect, Now } from '../events.ts';
import { REQUEST_TIMEOUT_MS } from '../sync-requests.ts';

export type Call =
  { type: 'request'; protocol: Protocol; bytes: Uint8Array } | { type: 'loadState'; height: number };

/** A coroutine that yields calls and receives their responses; null: no response. */
export type Task<T> = Generator<Call, T, Uint8Array | null>;

/** The peer under examination. */
export interface Source {
  readonly chain: Chain;
  readonly peer: string;
  wallMs(): number;
  penalise(points: number, broken: Violation): void;
  /** The event that is being handled. */
  readonly sink: EffectSink;
}

/** How the examination of a peer ended. `failed`: the peer claimed a better branch and did not deliver it. */
export type DownloadOutcome = 'done' | 'failed';

/** Context of the event being handled. */
export interface Step {
  readonly now: Now;
  readonly effects: Effect[];
}

/** Runs one task at a time, each for one peer. */
export interface Examiner {
  /** Queues a peer, unless it is backing off. */
  examine(peer: string): void;
  peerDown(peer: string): void;
  onAnswer(requestId: number, bytes: Uint8Array | null): void;
  /** Whether the peer under examination has proven a better branch. */
  isDownloading(): boolean;
  /** Continues with a new answer or the next peer. Call it after every event. */
  resume(step: Step): void;
}

interface Running {
  readonly peer: string;
  readonly task: Task<DownloadOutcome>;
  /** The open request; null once `answer` is ready. */
  requestId: number | null;
  answer: Uint8Array | null;
  isBetter?: boolean;
}

/** The backoff starts at one block spacing and doubles after each failure, at most this many times. */
const MAX_DOUBLINGS = 5;

/** Its request ids count down from `firstRequestId`, so that they differ from the core's other ids. */
export function createExaminer(
  chain: Chain,
  start: (source: Source) => Task<DownloadOutcome>,
  firstRequestId = -1,
): Examiner {
  const queue = new Set<string>();
  const backoffs = new Map<string, { failures: number; untilMs: number }>();
  let running: Running | null = null;
  let nextRequestId = firstRequestId;

  function startNext(step: Step): Running | null {
    for (const peer of queue) {
      queue.delete(peer);
      if (step.now.monoMs < (backoffs.get(peer)?.untilMs ?? 0)) continue;
      return { peer, task: start(createSource(chain, peer, step)), requestId: null, answer: null };
    }
    return null;
  }

  function finish(peer: string, outcome: DownloadOutcome, monoMs: number): void {
    if (outcome === 'done') return void backoffs.delete(peer);

    const failures = backoffs.get(peer)?.failures ?? 0;
    const waitMs = chain.rules.genesis.params.spacingMs * 2 ** Math.min(failures, MAX_DOUBLINGS);
    backoffs.set(peer, { failures: failures + 1, untilMs: monoMs + waitMs });
  }

  return {
    examine(peer) {
      if (running?.peer !== peer) queue.add(peer);
    },
    peerDown(peer) {
      queue.delete(peer);
      backoffs.delete(peer);
      if (running?.peer === peer) running = null;
    },
    onAnswer(requestId, answer) {
      if (running?.requestId === requestId) Object.assign(running, { requestId: null, answer });
    },
    isDownloading: () => running?.isBetter === true,
    resume(step) {
      for (running ??= startNext(step); running?.requestId === null; running ??= startNext(step)) {
        const { length } = step.effects;
        const next = running.task.next(running.answer);
        running.isBetter ||= step.effects.slice(length).some(announcesFork);
        if (next.done) {
          finish(running.peer, next.value, step.now.monoMs);
          running = null;
          continue;
        }

        running.requestId = nextRequestId--;
        step.effects.push(createEffect(next.value, running.peer, running.requestId));
      }
    },
  };
}

const announcesFork = (effect: Effect): boolean =>
  effect.type === 'notify' && effect.notice.type === 'deepFork';

/**
 * Gives a task its access to the chain, the clock and penalties. `step` is read at each use: the core replaces its
 * fields with every event.
 */
function createSource(chain: Chain, peer: string, step: Step): Source {
  return {
    chain,
    peer,
    sink: step,
    wallMs: () => step.now.wallMs,
    penalise(points, { code, message }) {
      step.effects.push({ type: 'penalise', peer, points, code, reason: `${code}: ${message}` });
    },
  };
}

function createEffect(call: Call, peer: string, requestId: number): Effect {
  if (call.type === 'loadState') return { ...call, requestId };
  return { ...call, requestId, peer, timeoutMs: REQUEST_TIMEOUT_MS };
}
