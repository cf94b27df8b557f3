/**
 * One member's negotiation for one step, as a pure state machine. It must find partners and agree on prices with no
 * coordinator, although any message can be lost, any partner can lie, and either node can crash.
 *
 * The clock moves the negotiation through three stages:
 * - Gathering, its first tenth: it publishes an intent, and reads the others' to adjust the price that it expects.
 * - Bargaining, until `endMs`: it proposes to one partner at a time, in the order that its strategy chooses.
 * - Ended: what it has not signed goes to the auction. A signed contract is then included by a block, or becomes void.
 *
 * Messages move each dialogue (`dialogues.ts`). An own offer makes it `open`, and holds the energy. An acceptance makes
 * it `signed`, and a rejection `ended`. Silence makes it `lapsed`, which frees the energy but honours a late accept.
 *
 * What must always hold:
 * - Held, signed and included energy together never exceed the imbalance, and are all on one side (`commitments.ts`).
 * - No price is beyond the member's limit, whatever the strategy returns (`guard.ts`).
 * - No message frees signed energy. Only the chain does, when the contract can no longer be included.
 * - It sends and reads at most `messageBudget` messages, and never runs out within a dialogue (`message-budget.ts`).
 *
 * See docs/protocol.md (15.5) for the messages, ADR 16 for signatures and restarts, and ADR 60 for who hears whom.
 */

import { BID } from '../../../chain/market/clearing/interface.ts';
import { assert } from '../../../platform/util/errors.ts';
import { describeRemainder } from '../reasons.ts';
import {
  contextFault,
  handleAccept,
  handleCounter,
  handlePropose,
  handleReject,
  lapse,
  propose,
} from './dialogues.ts';
import type {
  NegotiationEvent,
  NegotiationView,
  Negotiator,
  NegotiatorOptions,
  Partner,
} from './interface.ts';
import { countReadableIntents } from './message-budget.ts';
import {
  type ContractTerms,
  contractKey,
  type Intent,
  MAX_ENERGY_WH,
  messageFault,
  type NegotiationMessage,
} from './messages.ts';
import { createSession, decide, elapsedBps, isNegotiating, type Session, viewOf } from './session.ts';

/** Fraction of the negotiation period spent collecting intents, before any proposal. */
const GATHERING_BPS = 1_000;
/** Attempts to open a dialogue are spaced by 1..3 times this share of the negotiation. */
const PACE_BPS = 200;
/** Proposals to strangers per step. Each costs both homes a new connection. */
const MAX_STRANGERS = 1;
/** A member stops proposing after this many unavailable partners in a row. */
const MAX_UNAVAILABLE = 3;

interface Pace {
  published: boolean;
  ended: boolean;
  isEndLogged: boolean;
  nextAttemptMs: number;
  /** Strangers that have been sent a proposal. */
  readonly strangers: Set<number>;
  /** Last reason for waiting, logged once. */
  waiting: string;
}

export function createNegotiator(options: NegotiatorOptions): Negotiator {
  const { quantityWh, minWh, isOver = false } = options;
  assert(
    Number.isInteger(quantityWh) && quantityWh >= 0 && quantityWh <= MAX_ENERGY_WH,
    'quantity in 0..2^32-1',
  );
  assert(Number.isInteger(minWh) && minWh >= 1, 'smallest contract is 1 Wh or more');
  assert(options.endMs > options.startMs, 'a negotiation lasts');
  assert(options.expectedMicroEurPerKwh[options.neighbourhood] !== undefined, 'a price is expected at home');

  const session = createSession(options);
  const gatheringMs = Math.floor(((options.endMs - options.startMs) * GATHERING_BPS) / 10_000);
  const pace: Pace = {
    published: false,
    ended: isOver,
    isEndLogged: isOver,
    nextAttemptMs: options.startMs + gatheringMs,
    strangers: new Set(),
    waiting: '',
  };

  return {
    step(event) {
      assert(event.nowMs >= session.nowMs || event.nowMs < options.startMs, 'time does not run backwards');
      session.nowMs = event.nowMs;
      session.effects = [];
      handle(session, pace, event);
      logEnd(session, pace);
      return session.effects;
    },
    idleUntilMs: () => idleUntilMs(session, pace),
    freeWh: () => session.commitments.freeWh(),
    hasOpenOffer: () => session.commitments.heldWh() > 0,
    withhold(withheld) {
      session.withheld = withheld;
      session.commitments.withhold(withheld?.energyWh ?? 0);
    },
    remainingWh: () => computeRemainingWh(session),
    contracts: () => session.commitments.contracts(),
    messages: () => session.budget.count(),
    hasRoomFor: (what) => (what === 'intent' ? hasRoomForIntent(session) : session.budget.hasRoom(2)),
    decisions: () => session.log.all(),
  };
}

const computeRemainingWh = ({ options, commitments }: Session): number =>
  Math.max(0, options.quantityWh - commitments.committedWh());

/** Waits for the responses to open offers, as the order for the remainder does. */
function logEnd(session: Session, pace: Pace): void {
  if (!pace.ended || pace.isEndLogged || session.commitments.heldWh() > 0) return;
  pace.isEndLogged = true;

  const energy = { leftWh: computeRemainingWh(session), quantityWh: session.options.quantityWh };
  decide(session, { kind: 'end', reason: describeRemainder(energy, session.withheld) });
}

function handle(session: Session, pace: Pace, event: NegotiationEvent): void {
  switch (event.type) {
    case 'tick':
      session.height = Math.max(session.height, event.height);
      return handleTick(session, pace);
    case 'intent':
      return handleIntent(session, event.intent);
    case 'message':
      return handleMessage(session, event.from, event.message);
    case 'failed':
      for (const dialogue of session.dialogues.values()) {
        if (dialogue.partner !== event.account || dialogue.phase !== 'open') continue;
        lapse(session, dialogue, 'refused or unreachable: the partner did not read the offer');
        session.unavailable++;
      }
      pace.strangers.delete(event.account);
      return;
    case 'dialling':
      return restartDeadlines(session, event.account, event.waitMs);
    case 'included':
      return handleIncluded(session, event.terms);
    case 'closed':
      return voidContracts(session, Number.POSITIVE_INFINITY);
    case 'excluded':
      if (session.commitments.exclude(contractKey(event.terms)))
        decide(session, {
          kind: 'excluded',
          account: otherParty(session, event.terms),
          reason: 'a reorganisation removed the trade',
        });
      return;
  }
}

/** A partner's time to respond starts when the connection is open, but not after the negotiation's end. */
function restartDeadlines({ dialogues, nowMs, options }: Session, account: number, waitMs: number): void {
  for (const dialogue of dialogues.values()) {
    if (dialogue.partner !== account || dialogue.phase !== 'open') continue;
    dialogue.deadlineMs = Math.min(nowMs + waitMs, options.endMs) + options.answerMs;
  }
}

const otherParty = (session: Session, terms: ContractTerms) =>
  terms.seller === session.options.account ? terms.buyer : terms.seller;

function hasRoomForIntent({ budget, options }: Session): boolean {
  return budget.count().used < countReadableIntents(options.messageBudget) && budget.hasRoom(1);
}

function handleIntent(session: Session, intent: Intent): void {
  const { budget } = session;
  if (!hasRoomForIntent(session)) {
    budget.noteDropped();
    return;
  }
  budget.noteReceived();
  const refused = session.intents.add(intent, session.nowMs);
  if (refused !== null) decide(session, { kind: 'ignore', reason: `intent: ${refused}` });
}

function handleMessage(session: Session, from: number, message: NegotiationMessage): void {
  const { budget } = session;

  const awaited = [...session.dialogues.values()].find(
    ({ partner, phase, number, opener }) =>
      phase === 'open' && partner === from && number === message.number && opener === message.opener,
  );
  const offer = awaited?.offer;

  // An awaited response has budget reserved. Other messages need room for themselves, and offers for a reply too.
  if (
    awaited === undefined &&
    !budget.hasRoom(message.type === 'propose' || message.type === 'counter' ? 2 : 1)
  ) {
    budget.noteDropped();
    return;
  }

  budget.noteReceived();
  dispatch(session, from, message);

  // An offer reserves budget for one response only, so an invalid response makes the dialogue lapse.
  if (awaited?.phase === 'open' && awaited.offer === offer)
    lapse(session, awaited, 'the response does not match the dialogue');
}

function dispatch(session: Session, from: number, message: NegotiationMessage): void {
  const wrong = messageFault(message);
  const fault = wrong === null ? contextFault(session, from, message) : `malformed: ${wrong}`;
  if (fault !== null)
    return decide(session, { kind: 'ignore', account: from, reason: `${message.type}: ${fault}` });
  switch (message.type) {
    case 'propose':
      return handlePropose(session, from, message);
    case 'counter':
      return handleCounter(session, from, message);
    case 'accept':
      return handleAccept(session, from, message);
    case 'reject':
      return handleReject(session, from, message);
  }
}

function handleIncluded(session: Session, terms: ContractTerms): void {
  const { account, step } = session.options;
  if (terms.step !== step) return;
  session.intents.noteContract(terms);

  if (terms.seller !== account && terms.buyer !== account) return;
  const known = session.commitments.include(terms);
  if (known === 'again') return;

  if (known === 'new') {
    // Signed before a restart: open offers could commit the same energy twice.
    for (const dialogue of session.dialogues.values())
      if (dialogue.phase === 'open') lapse(session, dialogue, 'withdrawn: an earlier trade was discovered');
  }

  decide(session, {
    kind: 'included',
    account: otherParty(session, terms),
    energyWh: terms.energyWh,
    priceMicroEurPerKwh: terms.priceMicroEurPerKwh,
    reason: known === 'new' ? 'on the chain, signed before a restart' : 'on the chain',
  });
}

/** Releases the signed contracts that no block from `height` on can include. */
function voidContracts(session: Session, height: number): void {
  for (const terms of session.commitments.expire(height)) {
    decide(session, {
      kind: 'void',
      account: otherParty(session, terms),
      energyWh: terms.energyWh,
      priceMicroEurPerKwh: terms.priceMicroEurPerKwh,
      reason: Number.isFinite(height)
        ? `not on the chain by height ${terms.expiryHeight}: void, the energy is free`
        : 'not on the chain when the order window closed: void',
    });
  }
}

function handleTick(session: Session, pace: Pace): void {
  const { options, intents } = session;
  voidContracts(session, session.height);

  for (const dialogue of session.dialogues.values()) {
    if (dialogue.phase === 'open' && session.nowMs >= dialogue.deadlineMs)
      lapse(session, dialogue, `no response within ${options.answerMs} ms`);
  }

  if (session.nowMs >= options.endMs) pace.ended = true;
  if (!isNegotiating(session)) return;
  publishIntent(session, pace);
  if (elapsedBps(session) >= GATHERING_BPS) {
    intents.settle();
    attempt(session, pace);
  }
}

/** The earliest of the deadlines that `handleTick` compares the clock with. */
function idleUntilMs(session: Session, pace: Pace): number {
  if (session.nowMs < session.options.startMs) return session.options.startMs;

  const isGathering = elapsedBps(session) < GATHERING_BPS;
  let untilMs = pace.ended ? Number.POSITIVE_INFINITY : session.options.endMs;
  if (isGathering || pace.nextAttemptMs > session.nowMs) untilMs = Math.min(untilMs, pace.nextAttemptMs);
  for (const { phase, deadlineMs } of session.dialogues.values()) {
    if (phase === 'open') untilMs = Math.min(untilMs, deadlineMs);
  }
  return untilMs;
}

function publishIntent(session: Session, pace: Pace): void {
  const { options, intents, commitments, budget } = session;
  if (pace.published || commitments.freeWh() < options.minWh) return;

  const expected = intents.expectedMicroEurPerKwh();
  if (!intents.isWithinReach()) {
    // While intents are gathered, the expected price can still come within reach.
    if (elapsedBps(session) < GATHERING_BPS) return;

    const reason = `the limit ${options.limitMicroEurPerKwh} is out of reach of the expected price ${expected}: announces nothing`;
    return wait(session, pace, { kind: 'abstain', reason });
  }

  if (!budget.hasRoom(1)) {
    // An open offer reserves messages that it may not need.
    if (commitments.heldWh() > 0) return;

    const reason = `message budget of ${options.messageBudget} exhausted: announces nothing`;
    return wait(session, pace, { kind: 'abstain', reason });
  }

  pace.published = true;
  const { account, step, side, minWh, endMs: expiryMs } = options;
  const maxWh = commitments.freeWh();
  budget.noteSent();
  session.effects.push({ type: 'publish', intent: { account, step, side, minWh, maxWh, expiryMs } });

  const reason = `wants to ${side === BID ? 'buy' : 'sell'}; expects ${expected}, limit ${options.limitMicroEurPerKwh}`;
  decide(session, { kind: 'intent', energyWh: maxWh, reason });
}

/** Logs a reason for doing nothing once, not at every tick. */
function wait(
  session: Session,
  pace: Pace,
  given: { kind: 'wait' | 'abstain' | 'fault'; reason: string },
): void {
  const text = `${given.kind} ${given.reason}`;
  if (pace.waiting === text) return;
  pace.waiting = text;
  decide(session, given);
}

/** Opens at most one dialogue, and only if no outgoing offer is open. */
function attempt(session: Session, pace: Pace): void {
  const { options, commitments, budget, nowMs } = session;
  if (nowMs < pace.nextAttemptMs || !pace.published) return;
  if (commitments.freeWh() < options.minWh) return;
  if ([...session.dialogues.values()].some(({ phase }) => phase === 'open')) return;

  const unit = Math.max(1, Math.floor(((options.endMs - options.startMs) * PACE_BPS) / 10_000));
  pace.nextAttemptMs = nowMs + unit + options.rng.below(2 * unit + 1);

  // The other side has probably traded all it has. Those of its members who have not will propose themselves.
  if (session.unavailable >= MAX_UNAVAILABLE) {
    const reason = `${session.unavailable} partners had nothing left or could not be reached; waits for proposals`;
    return wait(session, pace, { kind: 'wait', reason });
  }

  // Needs room for the proposal, its response and the reply to that.
  if (!budget.hasRoom(3)) {
    const reason = `message budget of ${options.messageBudget} too low for another proposal`;
    return wait(session, pace, { kind: 'wait', reason });
  }

  const view = viewOf(session);
  const { partners, leftOut } = session.intents.candidates({ nowMs, elapsedBps: view.elapsedBps });
  const ranked = session.strategy.choosePartners(view, partners);
  if (!ranked.ok) {
    return wait(session, pace, { kind: 'fault', reason: `${options.strategy.name}: ${ranked.fault}` });
  }

  const isKnown = ({ account }: { account: number }): boolean =>
    !session.intents.isStranger(account) || pace.strangers.has(account);
  const best =
    ranked.value.find(isKnown) ?? (pace.strangers.size < MAX_STRANGERS ? ranked.value[0] : undefined);
  if (best === undefined) {
    const reason = `no suitable partner; ${partners.length} considered, ${leftOut.length} excluded`;
    return wait(session, pace, { kind: 'wait', reason });
  }

  const partner = partners.find(({ account }) => account === best.account)!;
  const others = ranked.value.filter((other) => other !== best);
  approach(session, pace, { view, partner, why: best.reason, others: [...others, ...leftOut] });
}

function approach(
  session: Session,
  pace: Pace,
  given: {
    view: NegotiationView;
    partner: Partner;
    why: string;
    others: { account: number; reason: string }[];
  },
): void {
  const { view, partner } = given;
  const offer = session.strategy.firstOffer(view, partner);
  if (!offer.ok) {
    const reason = `${session.options.strategy.name}: ${offer.fault}`;
    return wait(session, pace, { kind: 'fault', reason });
  }

  const { energyWh, priceMicroEurPerKwh, reason } = offer.value;
  if (energyWh === 0) return wait(session, pace, { kind: 'wait', reason });

  const dialogue = propose(session, partner, { energyWh, priceMicroEurPerKwh });
  if (dialogue === null) return wait(session, pace, { kind: 'wait', reason: 'trade quota exhausted' });

  if (session.intents.isStranger(partner.account)) pace.strangers.add(partner.account);
  decide(session, {
    kind: 'propose',
    account: partner.account,
    dialogue,
    energyWh,
    priceMicroEurPerKwh,
    reason: `${given.why}; ${reason}`,
    others: given.others,
  });
}
