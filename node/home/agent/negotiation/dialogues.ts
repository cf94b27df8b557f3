/**
 * A member's dialogues: offers, counter-offers, acceptances and contracts.
 *
 *     opener                                responder
 *     propose (round 1)            ->
 *                                  <-       counter (round 2)          offers bind nobody
 *     counter (round 3)            ->
 *                                  <-       counter (round 4)
 *     accept + signature           ->       countersigns, submits      either side, after any round; or reject
 *
 * Every offer carries its author's sequence, so that an accept completes the terms. An offer that is well formed but
 * infeasible gets a counter-offer for the remainder, or a reject.
 */
import { ASK } from '../../../chain/market/clearing/interface.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import type { NegotiationDecisionKind } from './decisions.ts';
import type { Partner, ReceivedOffer, Response } from './interface.ts';
import {
  type AcceptMessage,
  contractTerms,
  MAX_ROUNDS,
  type NegotiationMessage,
  NO_EXPIRY_HEIGHT,
  type OfferMessage,
  type RejectMessage,
  type RejectReason,
  speakerOf,
} from './messages.ts';
import {
  type Dialogue,
  decide,
  elapsedBps,
  isNegotiating,
  placesOf,
  type Session,
  send,
  viewOf,
} from './session.ts';

/** Retry delays after a rejection, as shares of the negotiation window. */
const RETRY_PRICE_BPS = 1_500;
const RETRY_BUSY_BPS = 500;
const NEVER = BPS_ONE + 1;

const keyOf = ({ opener, number }: { opener: number; number: number }) => `${opener}/${number}`;

const offerFacts = ({ energyWh, priceMicroEurPerKwh }: OfferMessage) => ({ energyWh, priceMicroEurPerKwh });

function createDialogue(
  { opener, number }: { opener: number; number: number },
  partner: number,
  offer: OfferMessage,
): Dialogue {
  const key = keyOf({ opener, number });
  return { key, opener, number, partner, phase: 'ended', offer, sequence: null, deadlineMs: 0 };
}

/** Logs a decision in a dialogue, with the terms of the offer that it is about. */
function log(
  session: Session,
  { partner, key }: Dialogue,
  kind: NegotiationDecisionKind,
  reason: string,
  offer?: OfferMessage,
): void {
  decide(session, { kind, account: partner, dialogue: key, reason, ...(offer && offerFacts(offer)) });
}

/** Ends a dialogue that this member has not signed, releasing its energy and sequence. */
function end(session: Session, dialogue: Dialogue): void {
  session.commitments.release(dialogue.key);
  dialogue.phase = 'ended';
  if (dialogue.sequence !== null) session.commitments.returnSequence(dialogue.sequence);
  dialogue.sequence = null;
}

/** Handles a missing response: releases the energy but keeps the sequence, which a late accept refers to. */
export function lapse(session: Session, dialogue: Dialogue, reason: string): void {
  session.commitments.release(dialogue.key);
  dialogue.phase = 'lapsed';
  session.intents.leaveOut(dialogue.partner, NEVER, reason);
  log(session, dialogue, 'lapsed', reason, dialogue.offer);
}

function reject(
  session: Session,
  to: number,
  message: OfferMessage | AcceptMessage,
  reason: RejectReason,
): void {
  const { step, opener, number, round } = message;
  send(session, to, { type: 'reject', step, opener, number, round, reason });
}

/** Sends an offer in a dialogue and reserves its energy. Returns false if no sequence is left. */
function makeOffer(
  session: Session,
  dialogue: Dialogue,
  terms: { round: number; energyWh: number; priceMicroEurPerKwh: number },
): boolean {
  const { options, commitments } = session;
  dialogue.sequence ??= commitments.takeSequence();
  if (dialogue.sequence === null) return false;

  const isSeller = options.side === ASK;
  const offer: OfferMessage = {
    type: terms.round === 1 ? 'propose' : 'counter',
    step: options.step,
    opener: dialogue.opener,
    number: dialogue.number,
    ...terms,
    seller: isSeller ? options.account : dialogue.partner,
    buyer: isSeller ? dialogue.partner : options.account,
    // A partner may propose an expiry height, and a counter-offer keeps it.
    expiryHeight: terms.round === 1 ? NO_EXPIRY_HEIGHT : dialogue.offer.expiryHeight,
    sequence: dialogue.sequence,
  };

  commitments.hold(dialogue.key, terms.energyWh);
  dialogue.offer = offer;
  dialogue.phase = 'open';
  dialogue.deadlineMs = session.nowMs + options.answerMs;

  send(session, dialogue.partner, offer);
  return true;
}

/** Opens a dialogue with a checked first offer. Returns its key, or null if no sequence is left. */
export function propose(
  session: Session,
  partner: Partner,
  terms: { energyWh: number; priceMicroEurPerKwh: number },
): string | null {
  const id = { opener: session.options.account, number: session.opened };
  const dialogue = createDialogue(id, partner.account, {} as OfferMessage);

  if (!makeOffer(session, dialogue, { round: 1, ...terms })) return null;

  session.opened++;
  session.dialogues.set(dialogue.key, dialogue);
  return dialogue.key;
}

/** Checks a message's step, sender, dialogue and turn. Returns the fault, or null. */
export function contextFault(session: Session, from: number, message: NegotiationMessage): string | null {
  const { account, step, side } = session.options;
  if (message.step !== step) return `step ${message.step} is not ${step}`;
  if (from === account) return 'sent by this account';

  const dialogue = session.dialogues.get(keyOf(message));
  if (message.type === 'propose') {
    if (message.opener !== from) return 'proposer is not the sender';
    if (dialogue !== undefined) return 'replayed proposal';
  } else {
    if (dialogue === undefined) return 'unknown dialogue';
    if (dialogue.partner !== from) return 'a dialogue with another member';
  }

  if (message.type === 'propose' || message.type === 'counter') {
    const [seller, buyer] = side === ASK ? [account, from] : [from, account];
    if (message.seller !== seller || message.buyer !== buyer) return 'parties or sides do not match';
    if (speakerOf(message.round, message.opener, from === message.opener ? account : from) !== from)
      return 'out of turn';
  }

  return null;
}

/** Why the member cannot sign this much although it has not traded it; null if withholding is not the cause. */
function explainWithholding({ options, commitments, withheld }: Session, energyWh: number): string | null {
  const untradedWh = options.quantityWh - commitments.committedWh();
  if (withheld === null || untradedWh < energyWh || untradedWh - withheld.energyWh >= energyWh) return null;
  return `withheld, as ${withheld.reason}`;
}

/** The reason to reject an offer regardless of its price, or null. */
function obstacle(session: Session, offer: OfferMessage): RejectReason | null {
  const { options, height, commitments } = session;
  if (session.nowMs >= options.endMs) return 'closed';
  if (!isNegotiating(session)) return 'busy';
  if (offer.expiryHeight <= height) return 'expiry';
  if (offer.energyWh < options.minWh) return 'energy';
  if (commitments.freeWh() < options.minWh) {
    return options.quantityWh - commitments.committedWh() < options.minWh ? 'filled' : 'busy';
  }
  return null;
}

export function handlePropose(session: Session, from: number, offer: OfferMessage): void {
  const crossing = [...session.dialogues.values()].find(
    ({ partner, phase, opener }) => partner === from && phase === 'open' && opener !== from,
  );

  // If two members propose to each other at once, the lower account's proposal wins.
  if (crossing !== undefined && from < session.options.account) {
    session.commitments.release(crossing.key);
    crossing.phase = 'lapsed';
    log(session, crossing, 'lapsed', 'proposals crossed: the lower account leads');
  }

  const dialogue = createDialogue(offer, from, offer);
  session.dialogues.set(dialogue.key, dialogue);
  answer(session, dialogue, offer);
}

export function handleCounter(session: Session, from: number, offer: OfferMessage): void {
  const dialogue = session.dialogues.get(keyOf(offer))!;
  const expected = dialogue.offer.round + 1;

  if (dialogue.phase === 'lapsed') {
    end(session, dialogue);
    log(session, dialogue, 'reject', 'the counter-offer came too late');
    reject(session, from, offer, 'late');
    return;
  }

  if (dialogue.phase !== 'open' || offer.round !== expected) {
    decide(session, {
      kind: 'ignore',
      account: from,
      reason: `round ${offer.round} is out of turn or replayed`,
    });
    return;
  }

  session.commitments.release(dialogue.key);
  dialogue.phase = 'ended';
  dialogue.offer = offer;
  answer(session, dialogue, offer);
}

/** Responds as the strategy decides. The dialogue has no energy reserved at this point. */
function answer(session: Session, dialogue: Dialogue, offer: OfferMessage): void {
  const { partner: from } = dialogue;

  const refuse = (reason: RejectReason, why: string, kind: 'reject' | 'fault' = 'reject') => {
    end(session, dialogue);
    log(session, dialogue, kind, why, offer);
    reject(session, from, offer, reason);
  };

  const withholding = explainWithholding(session, session.options.minWh);
  if (withholding !== null) return refuse('closed', withholding);

  const blocked = obstacle(session, offer);
  if (blocked !== null) return refuse(blocked, `no trade is possible: ${blocked}`);
  const partner = session.intents.partner(from, offer.energyWh);
  if (partner === null) return refuse('no-agreement', `${accountName(from)} is not an active member`);

  const view = viewOf(session);
  const received: ReceivedOffer = { partner, round: offer.round, ...offerFacts(offer) };
  const response = session.strategy.respond(received, view);
  if (!response.ok)
    return refuse('no-agreement', `${session.options.strategy.name}: ${response.fault}`, 'fault');

  respond(session, dialogue, { offer, response: response.value, refuse });
}

function respond(
  session: Session,
  dialogue: Dialogue,
  given: {
    offer: OfferMessage;
    response: Response;
    refuse(reason: RejectReason, why: string): void;
  },
): void {
  const { offer, response, refuse } = given;
  if (response.action === 'reject') {
    if (dialogue.opener === session.options.account) retryLater(session, dialogue.partner, 'price');
    return refuse('price', response.reason);
  }

  const freeWh = session.commitments.freeWh();
  // Accepting more than is free would commit energy twice, so that acceptance becomes a counter-offer.
  if (response.action === 'accept' && offer.energyWh <= freeWh) {
    return accept(session, dialogue, offer, response.reason);
  }

  const counter =
    response.action === 'counter'
      ? response
      : {
          energyWh: freeWh,
          priceMicroEurPerKwh: offer.priceMicroEurPerKwh,
          reason: `${response.reason}, but only ${freeWh} Wh are left`,
        };

  if (offer.round >= MAX_ROUNDS) return refuse('rounds', `round limit reached; ${counter.reason}`);
  if (!session.budget.hasRoom(1 + placesOf(offer.round + 1)))
    return refuse('no-agreement', 'message budget too low for a counter-offer');

  const { energyWh, priceMicroEurPerKwh } = counter;
  if (!makeOffer(session, dialogue, { round: offer.round + 1, energyWh, priceMicroEurPerKwh }))
    return refuse('no-agreement', 'trade quota exhausted');

  log(session, dialogue, 'counter', counter.reason, dialogue.offer);
}

function accept(session: Session, dialogue: Dialogue, offer: OfferMessage, reason: string): void {
  const { commitments, options } = session;
  dialogue.sequence ??= commitments.takeSequence();

  const decline = (kind: 'fault' | 'reject', why: string): void => {
    end(session, dialogue);
    log(session, dialogue, kind, why);
    reject(session, dialogue.partner, offer, 'no-agreement');
  };
  if (dialogue.sequence === null) return decline('fault', 'trade quota exhausted');

  const terms = contractTerms(offer, dialogue.partner, dialogue.sequence);
  const conflict = options.findConflict?.(terms);
  if (conflict) return decline('reject', `withheld, as ${conflict}`);

  commitments.sign(terms);
  dialogue.phase = 'signed';
  session.unavailable = 0;
  log(session, dialogue, 'accept', reason, offer);

  send(session, dialogue.partner, {
    type: 'accept',
    step: offer.step,
    opener: offer.opener,
    number: offer.number,
    round: offer.round,
    sequence: dialogue.sequence,
    signature: options.signer.sign(terms),
  });
}

/** Handles the other party's signature: countersigns and submits, or declines. */
export function handleAccept(session: Session, from: number, message: AcceptMessage): void {
  const { options, commitments } = session;
  const dialogue = session.dialogues.get(keyOf(message))!;
  const { offer } = dialogue;

  const responder = dialogue.opener === options.account ? dialogue.partner : options.account;
  const isOwnOffer = speakerOf(offer.round, offer.opener, responder) === options.account;
  const ignore = (reason: string) => decide(session, { kind: 'ignore', account: from, reason });

  if (!isOwnOffer || message.round !== offer.round)
    return ignore(`accepts round ${message.round}, which this member did not offer`);
  if (dialogue.phase !== 'open' && dialogue.phase !== 'lapsed')
    return ignore('duplicate acceptance, or the dialogue is closed');

  const terms = contractTerms(offer, options.account, message.sequence);
  if (!options.signer.verify(terms, from, message.signature)) return ignore('invalid signature');

  const wasOpen = dialogue.phase === 'open';
  session.commitments.release(dialogue.key);
  const decline = (reason: RejectReason, why: string) => {
    end(session, dialogue);
    log(session, dialogue, 'reject', why, offer);
    if (session.budget.hasRoom(1)) reject(session, from, message, reason);
  };

  // The order for the remainder waits for open offers only, so it includes the energy of a lapsed one.
  if (!wasOpen && session.nowMs >= options.endMs) return decline('late', 'the negotiation is over');
  if (session.height >= offer.expiryHeight) return decline('late', 'expires before the next block');

  const withholding = explainWithholding(session, offer.energyWh);
  if (withholding !== null) return decline('closed', withholding);
  if (offer.energyWh > commitments.freeWh()) return decline('filled', 'the energy is already committed');

  const conflict = options.findConflict?.(terms);
  if (conflict) return decline('no-agreement', `withheld, as ${conflict}`);

  commitments.sign(terms);
  dialogue.phase = 'signed';
  session.unavailable = 0;

  const own = options.signer.sign(terms);
  const isSeller = terms.seller === options.account;
  const reason = wasOpen ? 'both have signed' : 'accepted late, the energy was still free';
  log(session, dialogue, 'contract', reason, offer);

  session.effects.push({
    type: 'submit',
    terms,
    sellerSignature: isSeller ? own : message.signature,
    buyerSignature: isSeller ? message.signature : own,
  });
}

/** Sets when a partner may be approached again after a rejection. */
function retryLater(session: Session, account: number, reason: RejectReason): void {
  const after = reason === 'price' ? RETRY_PRICE_BPS : reason === 'busy' ? RETRY_BUSY_BPS : NEVER;
  session.intents.leaveOut(account, elapsedBps(session) + after, `rejected: ${reason}`);
}

export function handleReject(session: Session, from: number, message: RejectMessage): void {
  const dialogue = session.dialogues.get(keyOf(message))!;

  if (dialogue.phase === 'signed') {
    const reason = `did not countersign: ${message.reason}; the energy stays reserved, as the signature is still valid`;
    return log(session, dialogue, 'answer', reason);
  }

  if ((dialogue.phase !== 'open' && dialogue.phase !== 'lapsed') || message.round !== dialogue.offer.round)
    return decide(session, { kind: 'ignore', account: from, reason: 'rejection matches no open offer' });

  end(session, dialogue);
  retryLater(session, from, message.reason);
  if (message.reason === 'filled') session.unavailable++;

  log(session, dialogue, 'answer', `rejected: ${message.reason}`, dialogue.offer);
}
