/** State shared by the modules of one negotiation. */
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { type Commitments, createCommitments } from './commitments.ts';
import { createDecisionLog, type DecisionLog, type NegotiationDecision } from './decisions.ts';
import { type GuardedStrategy, guardStrategy } from './guard.ts';
import { createIntentBook, type IntentBook } from './intent-book.ts';
import type { NegotiationEffect, NegotiationView, NegotiatorOptions, Withheld } from './interface.ts';
import { createMessageBudget, type MessageBudget } from './message-budget.ts';
import { MAX_ROUNDS, type NegotiationMessage, type OfferMessage } from './messages.ts';

/**
 * - `open`: an outgoing offer awaits its response; its energy is reserved
 * - `lapsed`: no answer in time, energy free again; a late accept is still honoured if the energy is there
 * - `signed`: this member has sent its signature
 * - `ended`: rejected, withdrawn or failed
 */
export type DialoguePhase = 'open' | 'lapsed' | 'signed' | 'ended';

export interface Dialogue {
  readonly key: string;
  readonly opener: number;
  readonly number: number;
  readonly partner: number;
  phase: DialoguePhase;
  /** The latest offer, own or received. */
  offer: OfferMessage;
  /** Own sequence for a contract, or null when none is taken. */
  sequence: number | null;
  deadlineMs: number;
}

export interface Session {
  readonly options: NegotiatorOptions;
  readonly commitments: Commitments;
  readonly budget: MessageBudget;
  readonly log: DecisionLog;
  readonly intents: IntentBook;
  readonly strategy: GuardedStrategy;
  readonly dialogues: Map<string, Dialogue>;
  effects: NegotiationEffect[];
  nowMs: number;
  height: number;
  /** Number of dialogues that this member has opened, which is also the next dialogue number. */
  opened: number;
  /** Partners in a row that had no energy left, or no room for a proposal. */
  unavailable: number;
  withheld: Withheld | null;
}

export function createSession(options: NegotiatorOptions): Session {
  const dialogues = new Map<string, Dialogue>();
  const session: Session = {
    options,
    commitments: createCommitments(options),
    budget: createMessageBudget(options.messageBudget, () => placesHeld(dialogues)),
    log: createDecisionLog(options.step, () => session.nowMs),
    intents: createIntentBook(options),
    strategy: guardStrategy(options.strategy, options.rng),
    dialogues,
    effects: [],
    nowMs: options.startMs,
    height: 0,
    opened: 0,
    unavailable: 0,
    withheld: null,
  };
  return session;
}

/** Messages reserved for an open offer: its response and, unless it is the last round, the reply to that. */
export function placesOf(round: number): number {
  return round < MAX_ROUNDS ? 2 : 1;
}

function placesHeld(dialogues: ReadonlyMap<string, Dialogue>): number {
  let places = 0;
  for (const { phase, offer } of dialogues.values()) if (phase === 'open') places += placesOf(offer.round);
  return places;
}

export function elapsedBps({ options, nowMs }: Session): number {
  const span = Math.max(1, options.endMs - options.startMs);
  const share = Math.floor(((nowMs - options.startMs) * BPS_ONE) / span);
  return Math.min(BPS_ONE, Math.max(0, share));
}

export function viewOf(session: Session): NegotiationView {
  const { options, commitments, budget, intents } = session;
  return {
    nowMs: session.nowMs,
    elapsedBps: elapsedBps(session),
    step: options.step,
    account: options.account,
    neighbourhood: options.neighbourhood,
    side: options.side,
    quantityWh: options.quantityWh,
    freeWh: commitments.freeWh(),
    minWh: options.minWh,
    marginMicroEurPerKwh: intents.marginMicroEurPerKwh(),
    messagesLeft: Math.max(0, options.messageBudget - budget.count().used),
  };
}

export function decide(
  session: Session,
  decision: Pick<NegotiationDecision, 'kind' | 'reason'> & Partial<NegotiationDecision>,
): void {
  session.effects.push({ type: 'decision', decision: session.log.add(decision) });
}

export function send(session: Session, to: number, message: NegotiationMessage): void {
  session.budget.noteSent();
  session.effects.push({ type: 'send', to, message });
}

/** Whether contracts may still be agreed on. */
export function isNegotiating(session: Session): boolean {
  const { options, nowMs } = session;
  return nowMs >= options.startMs && nowMs < options.endMs && !options.isQuiet && !options.isOver;
}
