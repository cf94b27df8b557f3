/** Other members' intents: potential partners, announced volume per side, and partners already tried. */
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import type { NegotiatorOptions, Partner } from './interface.ts';
import { type ContractTerms, type Intent, intentFault } from './messages.ts';
import { reservationPrice, riskMargin, scarcityPrice } from './reservation.ts';

/** Intents kept, one per account; further accounts are ignored. */
export const MAX_INTENTS = 64;
/** A member still publishes an intent if its limit misses the expected price by at most margin / SLACK_DIVISOR. */
const SLACK_DIVISOR = 4;

export interface IntentBook {
  /** Returns null if the intent was added, or else the reason for refusing it. */
  add(intent: Intent, nowMs: number): string | null;
  /** Whether the limit is close enough to the expected price to publish an intent. */
  isWithinReach(): boolean;
  /** Freezes the expected price; later intents no longer move it. */
  settle(): void;
  expectedMicroEurPerKwh(): number;
  marginMicroEurPerKwh(): number;
  /** Describes another member as a partner; null if the account is not one. */
  partner(account: number, offeredWh: number): Partner | null;
  isStranger(account: number): boolean;
  /** Members with an intent on the other side, split into eligible partners and those currently excluded. */
  candidates(at: { nowMs: number; elapsedBps: number }): {
    partners: Partner[];
    leftOut: { account: number; reason: string }[];
  };
  /** Deducts any included contract from both parties' intents. */
  noteContract(terms: ContractTerms): void;
  /** Excludes an account until a share of the negotiation has passed. */
  leaveOut(account: number, untilBps: number, reason: string): void;
}

type Reason = { untilBps: number; reason: string };

/** Shift of the expected price in this member's neighbourhood caused by the intents seen so far. */
function scarcityShift(
  options: NegotiatorOptions,
  intents: ReadonlyMap<number, Intent>,
  slackMicroEurPerKwh: number,
): number {
  const totals = [0, 0];
  for (const { side, maxWh } of intents.values()) totals[side]! += maxWh;
  totals[options.side]! += options.quantityWh;

  const expectedMicroEurPerKwh = options.expectedMicroEurPerKwh[options.neighbourhood]!;
  const { tariff } = options;
  const marginMicroEurPerKwh = riskMargin(tariff);
  const demandWh = totals[BID]!;
  const supplyWh = totals[ASK]!;
  const given = {
    expectedMicroEurPerKwh,
    tariff,
    slackMicroEurPerKwh,
    marginMicroEurPerKwh,
    demandWh,
    supplyWh,
  };

  return scarcityPrice(given) - expectedMicroEurPerKwh;
}

/** Computes the prices for a partner from the public expected prices plus `shift`. */
function createPartner(
  options: NegotiatorOptions,
  account: number,
  given: { shift: number; margin: number; minWh: number; maxWh: number },
): Partner | null {
  const known = account === options.account ? null : options.member(account);
  if (known === null) return null;

  const { neighbourhood: home, side, legFeeMicroEurPerKwh: legs, expectedMicroEurPerKwh: expected } = options;
  const away = known.neighbourhood;
  const fee = away === home ? 0 : (legs[home] ?? 0) + (legs[away] ?? 0);
  const own = expected[home]! + given.shift;
  const theirs = (expected[away] ?? expected[home]!) + given.shift;

  // The buyer's prices include the fee, the contract's do not.
  const forFee = side === BID ? fee : 0;
  const reservation = reservationPrice({
    side,
    limitMicroEurPerKwh: options.limitMicroEurPerKwh,
    expectedMicroEurPerKwh: own,
    tariff: options.tariff,
    marginMicroEurPerKwh: given.margin,
  });

  return {
    account,
    neighbourhood: away,
    minWh: given.minWh,
    maxWh: given.maxWh,
    feeMicroEurPerKwh: fee,
    limitMicroEurPerKwh: options.limitMicroEurPerKwh - forFee,
    reservationMicroEurPerKwh: reservation - forFee,
    // The seller expects its own zone's price, the buyer its own minus the fee.
    expectedMicroEurPerKwh: Math.floor((own + theirs - fee) / 2),
    reliabilityBps: known.reliabilityBps,
  };
}

/** The reason to refuse an intent regardless of earlier ones, or null. */
function refusal(options: NegotiatorOptions, intent: Intent, nowMs: number): string | null {
  const wrong = intentFault(intent);
  if (wrong !== null) return `malformed: ${wrong}`;
  if (intent.step !== options.step) return `step ${intent.step} is not ${options.step}`;
  if (intent.account === options.account) return 'own account';
  if (options.member(intent.account) === null)
    return `${accountName(intent.account)} is not an active member`;
  return intent.expiryMs <= nowMs ? 'expired' : null;
}

export function createIntentBook(options: NegotiatorOptions): IntentBook {
  const intents = new Map<number, Intent>();
  const left = new Map<number, Reason>();
  const margin = riskMargin(options.tariff);
  const slack = Math.floor(margin / SLACK_DIVISOR);
  const sign = options.side === ASK ? 1 : -1;
  let settled = false;
  let shift = 0;

  const expectedHere = () => options.expectedMicroEurPerKwh[options.neighbourhood]! + shift;
  const partner = (account: number, offeredWh: number): Partner | null => {
    const { minWh, maxWh } = intents.get(account) ?? { minWh: offeredWh, maxWh: offeredWh };
    return createPartner(options, account, { shift, margin, minWh, maxWh });
  };
  const absence = (intent: Intent, at: { nowMs: number; elapsedBps: number }): string | null => {
    if (intent.maxWh < Math.max(intent.minWh, options.minWh)) return 'already traded on the chain';
    if (intent.expiryMs <= at.nowMs) return 'its intent has expired';
    const reason = left.get(intent.account);
    return reason !== undefined && at.elapsedBps < reason.untilBps ? reason.reason : null;
  };

  return {
    add(intent, nowMs) {
      const refused = refusal(options, intent, nowMs);
      if (refused !== null) return refused;
      if (intents.has(intent.account)) return 'duplicate intent from this account';
      if (intents.size >= MAX_INTENTS) return `limit of ${MAX_INTENTS} intents reached`;

      intents.set(intent.account, { ...intent });
      if (!settled) shift = scarcityShift(options, intents, slack);
      return null;
    },
    isWithinReach: () => sign * (expectedHere() - options.limitMicroEurPerKwh) + slack >= 0,
    settle() {
      settled = true;
    },
    expectedMicroEurPerKwh: expectedHere,
    marginMicroEurPerKwh: () => margin,
    partner,
    isStranger: (account) => intents.get(account)?.isStranger === true,
    candidates(at) {
      const partners: Partner[] = [];
      const leftOut: { account: number; reason: string }[] = [];

      for (const intent of intents.values()) {
        if (intent.side === options.side) continue;
        const reason = absence(intent, at);
        const known = reason === null ? partner(intent.account, intent.maxWh) : null;
        if (known !== null) partners.push(known);
        else leftOut.push({ account: intent.account, reason: reason ?? 'not an active member' });
      }

      return { partners, leftOut };
    },
    noteContract({ seller, buyer, energyWh }) {
      for (const account of [seller, buyer]) {
        const intent = intents.get(account);
        if (intent !== undefined) intent.maxWh = Math.max(0, intent.maxWh - energyWh);
      }
    },
    leaveOut: (account, untilBps, reason) => void left.set(account, { untilBps, reason }),
  };
}
