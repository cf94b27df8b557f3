/** Events, effects and strategy interface of one member's negotiator for one step. */
import type { Rng } from '../../../platform/util/rng.ts';
import type { CommitmentOptions, SignedContract } from './commitments.ts';
import type { NegotiationDecision } from './decisions.ts';
import type { ContractTerms, Intent, NegotiationMessage, Side } from './messages.ts';
import type { TariffPrices } from './reservation.ts';

/** The member's position as exposed to a strategy. Energy in Wh, prices in microEUR/kWh. */
export interface NegotiationView {
  readonly nowMs: number;
  /** Share of the negotiation that is over, 0..10 000. */
  readonly elapsedBps: number;
  readonly step: number;
  readonly account: number;
  readonly neighbourhood: number;
  readonly side: Side;
  /** The member's imbalance, and the part that is neither offered nor committed. */
  readonly quantityWh: number;
  readonly freeWh: number;
  /** Smallest contract the member wants. */
  readonly minWh: number;
  /** Distance between the expected price and the reservation price. */
  readonly marginMicroEurPerKwh: number;
  readonly messagesLeft: number;
}

/**
 * A member with an intent on the other side. All prices are contract prices with this partner, as received by the
 * seller. A buyer's prices have the fee deducted.
 */
export interface Partner {
  readonly account: number;
  readonly neighbourhood: number;
  /** Taken from its intent, or from the offer's energy if no intent was seen. */
  readonly minWh: number;
  readonly maxWh: number;
  /** Network fee of the legs between both neighbourhoods; 0 within one. */
  readonly feeMicroEurPerKwh: number;
  /** The member's hard limit; no strategy can agree to a price beyond it. */
  readonly limitMicroEurPerKwh: number;
  /** Own reservation price (`reservationPrice`), never beyond the limit. */
  readonly reservationMicroEurPerKwh: number;
  /** Midpoint of both sides' publicly expected prices. */
  readonly expectedMicroEurPerKwh: number;
  /** Share of its contracts that the partner delivered, 0..10 000. */
  readonly reliabilityBps: number;
}

export interface ReceivedOffer {
  readonly partner: Partner;
  /** 1..4; 4 can only be accepted or rejected. */
  readonly round: number;
  readonly energyWh: number;
  readonly priceMicroEurPerKwh: number;
}

export interface RankedPartner {
  account: number;
  /** Reason for this rank. */
  reason: string;
}

/** An offer to make, or (`energyWh` 0) a reason to make none now. */
export interface OfferChoice {
  energyWh: number;
  priceMicroEurPerKwh: number;
  reason: string;
}

export type Response =
  | { action: 'accept'; reason: string }
  | { action: 'counter'; energyWh: number; priceMicroEurPerKwh: number; reason: string }
  | { action: 'reject'; reason: string };

/**
 * Chooses partners, quantities and prices. A strategy is stateless and synchronous, and draws randomness only from
 * `rng`. Results are rounded to integers and validated: energies must lie in 1..free, and prices within the limit for
 * that partner. An invalid result or an exception means no agreement, and the reason is logged.
 */
export interface NegotiationStrategy {
  readonly name: string;
  /** Partners to open a dialogue with, best first; those left out are not approached now. */
  choosePartners(view: NegotiationView, partners: readonly Partner[], rng: Rng): RankedPartner[];
  firstOffer(view: NegotiationView, partner: Partner, rng: Rng): OfferChoice;
  respond(offer: ReceivedOffer, view: NegotiationView, rng: Rng): Response;
}

/** Signing and checking contracts with account keys; both synchronous and deterministic (ed25519). */
export interface ContractSigner {
  /** 64 bytes. */
  sign(terms: ContractTerms): Uint8Array;
  verify(terms: ContractTerms, account: number, signature: Uint8Array): boolean;
}

/** Public information about a member. */
export interface KnownMember {
  readonly neighbourhood: number;
  readonly reliabilityBps: number;
}

export interface NegotiatorOptions extends CommitmentOptions {
  step: number;
  neighbourhood: number;
  side: Side;
  /** Smallest contract, 1 Wh or more. */
  minWh: number;
  /** Hard limit: the buyer's greatest price with fees, the seller's smallest. */
  limitMicroEurPerKwh: number;
  tariff: TariffPrices;
  /** Expected clearing price per neighbourhood (`ZonePrices`). */
  expectedMicroEurPerKwh: readonly number[];
  /** Fee of each neighbourhood's leg to the hub. */
  legFeeMicroEurPerKwh: readonly number[];
  /** Null for accounts that are not active members. */
  member(account: number): KnownMember | null;
  /** Negotiation runs in [startMs, endMs); the end leaves time to include contracts before the gate. */
  startMs: number;
  endMs: number;
  /** Response timeout of a dialogue. */
  answerMs: number;
  /** Messages sent and read, intents included. */
  messageBudget: number;
  /** Signs nothing: the member may have signed contracts for this step before a restart. */
  isQuiet: boolean;
  /** The negotiation ended before a restart, so it only follows the `signed` contracts. */
  isOver?: boolean | undefined;
  strategy: NegotiationStrategy;
  signer: ContractSigner;
  /** Why the member must not sign these terms; absent or null: it may. */
  findConflict?(terms: ContractTerms): string | null;
  rng: Rng;
}

export type NegotiationEvent = { nowMs: number } & (
  | { type: 'tick'; height: number }
  | { type: 'intent'; intent: Intent }
  /** `from` is authenticated by the stream. */
  | { type: 'message'; from: number; message: NegotiationMessage }
  /** The stream to this account broke or could not be opened. */
  | { type: 'failed'; account: number }
  /** The messages to this account wait up to `waitMs` for a connection; 0: it has just opened. */
  | { type: 'dialling'; account: number; waitMs: number }
  /**
   * A main-chain block includes a contract of this step. If the caller has the blocks, it also reports other members'
   * contracts, which show who has already traded at no message cost.
   */
  | { type: 'included'; terms: ContractTerms }
  /** A reorganisation removed such a block. */
  | { type: 'excluded'; terms: ContractTerms }
  /** The step's order window has closed on the chain. */
  | { type: 'closed' }
);

export type NegotiationEffect =
  | { type: 'publish'; intent: Intent }
  | { type: 'send'; to: number; message: NegotiationMessage }
  | { type: 'submit'; terms: ContractTerms; sellerSignature: Uint8Array; buyerSignature: Uint8Array }
  | { type: 'decision'; decision: NegotiationDecision };

/** Energy that a member must not trade after all. `reason` completes "withheld, as". */
export interface Withheld {
  readonly energyWh: number;
  readonly reason: string;
}

export interface MessageCount {
  /** Sent and read; at most the budget. */
  readonly used: number;
  readonly sent: number;
  readonly received: number;
  /** Dropped unread because they exceeded the budget. */
  readonly dropped: number;
}

/**
 * The caller delivers `included` for the blocks up to a height before the `tick` with that height, ticks soon after
 * other events and after `idleUntilMs`, and never calls with a time before the last one.
 *
 * An invalid message is logged as `ignore`; if it replaces an awaited response, the dialogue lapses. A strategy that
 * throws or returns an invalid result is logged as `fault`. One that never returns must be run in a worker.
 */
export interface Negotiator {
  /** Valid directly after a tick: further ticks at that height have no effect before this time. */
  idleUntilMs(): number;
  step(event: NegotiationEvent): NegotiationEffect[];
  /** Energy that is neither offered nor committed. */
  freeWh(): number;
  hasOpenOffer(): boolean;
  /** Sets the part of the imbalance that may no longer be offered or signed; null: none. */
  withhold(withheld: Withheld | null): void;
  /** Energy left for the auction: the imbalance minus signed and included contracts. */
  remainingWh(): number;
  contracts(): readonly Readonly<SignedContract>[];
  messages(): MessageCount;
  /**
   * Whether the budget allows one more intent, or one more proposal and its response. If not, the caller keeps the
   * intent back or refuses the proposal; messages delivered anyway are dropped unread.
   */
  hasRoomFor(what: 'intent' | 'proposal'): boolean;
  /** The latest decisions, oldest first, bounded. */
  decisions(): readonly NegotiationDecision[];
}
