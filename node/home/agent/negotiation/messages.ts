/** Negotiation messages and their validation. All fields are bounded integers. */
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';

export const MAX_ENERGY_WH = 2 ** 32 - 1;
export const MAX_ROUNDS = 4;
export const SIGNATURE_BYTES = 64;
const MAX_UINT16 = 2 ** 16 - 1;
const MAX_UINT32 = 2 ** 32 - 1;
/** The expiry height of a contract that is valid until its step's order window closes. */
export const NO_EXPIRY_HEIGHT = MAX_UINT32;
const MAX_PRICE = 2 ** 31 - 1;

/** 0 bid (buys), 1 ask (sells). */
export type Side = typeof BID | typeof ASK;

/**
 * The energy a member wants to trade in a step, gossiped in its neighbourhood. It carries no price, because a public
 * limit would be exploited.
 */
export interface Intent {
  account: number;
  step: number;
  side: number;
  /** Smallest and largest energy of one contract, 1..2^32-1 Wh. */
  minWh: number;
  maxWh: number;
  expiryMs: number;
  /** Set by a receiving node that has enough partners, if the sender is none of them and would need a connection. */
  isStranger?: true;
}

/** The terms that both parties sign: the body of the contract transaction. */
export interface ContractTerms {
  step: number;
  /** The transaction's account, and its sequence. */
  seller: number;
  sellerSequence: number;
  buyer: number;
  buyerSequence: number;
  energyWh: number;
  /** The price the seller receives; the buyer also pays the network fee of the crossed legs. */
  priceMicroEurPerKwh: number;
  /** Height of the last block that may include the contract. */
  expiryHeight: number;
}

/** Identifies a dialogue by its opener and a number that is unique for that account and step. */
export interface DialogueId {
  step: number;
  opener: number;
  number: number;
}

/** A non-binding offer: `propose` is round 1, sent by the opener; `counter` is rounds 2..4, alternating. */
export interface OfferMessage extends DialogueId {
  type: 'propose' | 'counter';
  round: number;
  seller: number;
  buyer: number;
  energyWh: number;
  priceMicroEurPerKwh: number;
  expiryHeight: number;
  /** The sequence that the sender will use for this contract. */
  sequence: number;
}

/** Accepts the offer of `round` unchanged, with the accepting party's sequence and signature over the terms. */
export interface AcceptMessage extends DialogueId {
  type: 'accept';
  round: number;
  sequence: number;
  /** 64 bytes over `ContractTerms`. */
  signature: Uint8Array;
}

/** Reasons of a reject; the index is the code on the wire. */
export const REJECT_REASONS = [
  'price',
  'energy',
  'filled',
  'busy',
  'closed',
  'late',
  'rounds',
  'expiry',
  'no-agreement',
] as const;
export type RejectReason = (typeof REJECT_REASONS)[number];

/** Ends a dialogue; `round` is the offer or accept that it answers. */
export interface RejectMessage extends DialogueId {
  type: 'reject';
  round: number;
  reason: RejectReason;
}

export type NegotiationMessage = OfferMessage | AcceptMessage | RejectMessage;

const isInteger = (value: unknown, low: number, high: number): boolean =>
  Number.isSafeInteger(value) && (value as number) >= low && (value as number) <= high;

/** Why an intent is malformed, or null. */
export function intentFault(intent: Intent): string | null {
  if (!isInteger(intent.account, 0, MAX_UINT32)) return 'account out of range';
  if (!isInteger(intent.step, 0, MAX_UINT32)) return 'step out of range';
  if (intent.side !== BID && intent.side !== ASK) return 'side is neither bid nor ask';
  if (!isInteger(intent.minWh, 1, MAX_ENERGY_WH)) return 'smallest energy out of range';
  if (!isInteger(intent.maxWh, intent.minWh, MAX_ENERGY_WH)) return 'largest energy out of range';
  if (!isInteger(intent.expiryMs, 0, Number.MAX_SAFE_INTEGER)) return 'expiry out of range';
  return null;
}

function offerFault(offer: OfferMessage): string | null {
  if (!isInteger(offer.seller, 0, MAX_UINT32) || !isInteger(offer.buyer, 0, MAX_UINT32))
    return 'party out of range';
  if (offer.seller === offer.buyer) return 'seller and buyer are the same account';
  if (!isInteger(offer.energyWh, 1, MAX_ENERGY_WH)) return 'energy out of range';
  if (!isInteger(offer.priceMicroEurPerKwh, -MAX_PRICE, MAX_PRICE)) return 'price out of range';
  if (!isInteger(offer.expiryHeight, 0, MAX_UINT32)) return 'expiry height out of range';
  if (!isInteger(offer.sequence, 0, MAX_UINT16)) return 'sequence out of range';
  if ((offer.type === 'propose') !== (offer.round === 1)) return 'only round 1 is a proposal';
  return null;
}

/** Why a message is malformed, regardless of dialogue state, or null. */
export function messageFault(message: NegotiationMessage): string | null {
  if (!isInteger(message.step, 0, MAX_UINT32)) return 'step out of range';
  if (!isInteger(message.opener, 0, MAX_UINT32)) return 'opener out of range';
  if (!isInteger(message.number, 0, MAX_UINT16)) return 'dialogue number out of range';
  if (!isInteger(message.round, 1, MAX_ROUNDS)) return `round is not in 1..${MAX_ROUNDS}`;

  switch (message.type) {
    case 'propose':
    case 'counter':
      return offerFault(message);
    case 'accept':
      if (!isInteger(message.sequence, 0, MAX_UINT16)) return 'sequence out of range';
      if (!(message.signature instanceof Uint8Array) || message.signature.length !== SIGNATURE_BYTES)
        return `signature is not ${SIGNATURE_BYTES} bytes`;
      return null;
    case 'reject':
      return REJECT_REASONS.includes(message.reason) ? null : 'unknown reason';
    default:
      return 'unknown type';
  }
}

/** The account whose turn `round` is. */
export function speakerOf(round: number, opener: number, other: number): number {
  return round % 2 === 1 ? opener : other;
}

/** The terms of an offer once the other party has named its sequence. */
export function contractTerms(offer: OfferMessage, by: number, otherSequence: number): ContractTerms {
  const bySeller = offer.seller === by;
  return {
    step: offer.step,
    seller: offer.seller,
    sellerSequence: bySeller ? offer.sequence : otherSequence,
    buyer: offer.buyer,
    buyerSequence: bySeller ? otherSequence : offer.sequence,
    energyWh: offer.energyWh,
    priceMicroEurPerKwh: offer.priceMicroEurPerKwh,
    expiryHeight: offer.expiryHeight,
  };
}

/** A contract's key on the chain: the seller's (account, step, sequence). */
export function contractKey(terms: Pick<ContractTerms, 'seller' | 'step' | 'sellerSequence'>): string {
  return `${terms.step}/${terms.seller}/${terms.sellerSequence}`;
}
