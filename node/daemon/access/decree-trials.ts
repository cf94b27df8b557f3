/** Applies decrees to a copy of the tip's state, one after another, and keeps that copy for the next question. */

import { DECREE_SEQUENCES } from '../../chain/core/mempool.ts';
import type { Core } from '../../chain/core/node.ts';
import type { BlockContext } from '../../chain/market/context.ts';
import { applyTransaction } from '../../chain/market/transactions.ts';
import { type Violation, violation } from '../../chain/market/violation.ts';
import { bodyRoot, kindOf } from '../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../chain/protocol/types.ts';
import { equalBytes } from '../../platform/util/bytes.ts';
import { nextBlock } from '../store/chain/next-block.ts';
import { advanceToWindow } from '../store/chain/waiting.ts';
import { type NodeAccess, tipState } from './node-access.ts';

/** The decrees tried on one tip, in their order. Those that failed have left no trace in `context`. */
interface Trial {
  readonly tip: ReturnType<Core['chain']['tip']>;
  readonly context: BlockContext;
  readonly tried: { body: TransactionBody; broken: Violation | null }[];
}

/** A new decree usually follows all that wait, so it is the only one to apply. */
const lastTrials = new WeakMap<Core, Trial>();

/** How many decrees must be included before one with this sequence; negative if that sequence number has passed. */
export function queuePosition(access: NodeAccess, sequence: number): number {
  const turns = (sequence - tipState(access).market().adminSequence + DECREE_SEQUENCES) % DECREE_SEQUENCES;
  return turns < DECREE_SEQUENCES / 2 ? turns : turns - DECREE_SEQUENCES;
}

/** Applies decrees by their numbers, as if every gap were filled. Returns those that fail; of two rivals, the later. */
export function tryDecrees(
  access: NodeAccess,
  bodies: readonly TransactionBody[],
): Map<TransactionBody, Violation> {
  const failures = new Map<TransactionBody, Violation>();
  if (bodies.length === 0) return failures;

  const ordered = bodies
    .map((body) => ({ body, turn: queuePosition(access, body.sequence) }))
    .sort((a, b) => a.turn - b.turn)
    .map(({ body }) => body);
  const { core } = access;
  const last = lastTrials.get(core);
  const kept = last?.tip === core.chain.tip() ? last : null;
  const trial = (kept && resumeTrial(kept, ordered)) ?? startTrial(core);

  // A rule that throws may leave the state half changed.
  lastTrials.delete(core);
  for (const [index, body] of ordered.entries()) {
    trial.tried[index] ??= { body, broken: tryNext(access, trial, body) };
    const { broken } = trial.tried[index];
    if (broken !== null) failures.set(body, broken);
  }

  // A question about a few decrees alone must not displace the trial of all that wait.
  lastTrials.set(core, kept !== null && countApplied(kept) > ordered.length ? kept : trial);
  return failures;
}

const countApplied = ({ tried }: Trial): number => tried.filter(({ broken }) => broken === null).length;

function startTrial(core: Core): Trial {
  return { tip: core.chain.tip(), context: nextBlock(core), tried: [] };
}

/** Returns the trial, unless it has applied another decree in the place of one of these. */
function resumeTrial(trial: Trial, ordered: readonly TransactionBody[]): Trial | null {
  const { tried } = trial;
  const firstOther = ordered.findIndex(
    (body, index) => index < tried.length && !isSameDecree(body, tried[index]!.body),
  );
  if (firstOther < 0) return trial;
  if (tried.slice(firstOther).some(({ broken }) => broken === null)) return null;

  tried.length = firstOther;
  return trial;
}

const isSameDecree = (a: TransactionBody, b: TransactionBody): boolean =>
  a === b || equalBytes(bodyRoot(a), bodyRoot(b));

function tryNext(access: NodeAccess, { context, tried }: Trial, body: TransactionBody): Violation | null {
  const { sequence } = body;
  const previous = tried.findLast(({ broken }) => broken === null)?.body;
  if (previous?.sequence === sequence)
    return violation('ADMIN_SEQUENCE', `a pending ${kindOf(previous)} action has sequence ${sequence}`);

  // Each may get a block of its own, so the limits of one block do not add up.
  context.receipts.actions.length = 0;

  const { adminSequence } = context.state.market();
  if (queuePosition(access, sequence) >= 0) context.state.setMarket({ adminSequence: sequence });

  const broken = applyTransaction(advanceToWindow(access.core, context, body), body);
  if (broken !== null) context.state.setMarket({ adminSequence });
  return broken;
}
