/** Calls an untrusted strategy, validates its results, and counts its failures. */
import { ASK } from '../../../chain/market/clearing/interface.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import type { Rng } from '../../../platform/util/rng.ts';
import type {
  NegotiationStrategy,
  NegotiationView,
  OfferChoice,
  Partner,
  RankedPartner,
  ReceivedOffer,
  Response,
} from './interface.ts';

/** A validated result or a fault. */
export type Guarded<T> = { ok: true; value: T } | { ok: false; fault: string };

/** How the calls of a strategy ended. */
export interface StrategyTally {
  calls: number;
  /** Calls that threw, took too long, or returned an invalid result. */
  failedCalls: number;
  /** Valid first offers and responses. Choosing partners and waiting are neither. */
  validMoves: number;
  firstFault: { member: string; step: number; message: string } | null;
}

export const createStrategyTally = (): StrategyTally => ({
  calls: 0,
  failedCalls: 0,
  validMoves: 0,
  firstFault: null,
});

/** A strategy whose calls are counted if it has a tally, until it is disabled and the built-in one answers for it. */
export interface CountedStrategy extends NegotiationStrategy {
  readonly tally?: StrategyTally;
  readonly isDisabled?: (() => boolean) | undefined;
}

export interface GuardedStrategy {
  choosePartners(view: NegotiationView, partners: readonly Partner[]): Guarded<RankedPartner[]>;
  firstOffer(view: NegotiationView, partner: Partner): Guarded<OfferChoice>;
  respond(offer: ReceivedOffer, view: NegotiationView): Guarded<Response>;
}

const fault = (text: string) => ({ ok: false, fault: text }) as const;

/** Whether a contract price respects the hard limit: at or above it for sellers, at or below for buyers. */
export function keepsLimit(view: NegotiationView, partner: Partner, priceMicroEurPerKwh: number): boolean {
  return view.side === ASK
    ? priceMicroEurPerKwh >= partner.limitMicroEurPerKwh
    : priceMicroEurPerKwh <= partner.limitMicroEurPerKwh;
}

const MAX_FAULT_CHARACTERS = 200;

const quote = (value: unknown): string => (typeof value === 'string' ? `"${value}"` : String(value));

/** Null unless the value is a number that rounds to a safe integer. */
function roundNumber(value: unknown): number | null {
  const rounded = typeof value === 'number' ? Math.round(value) : Number.NaN;
  return Number.isSafeInteger(rounded) ? rounded || 0 : null;
}

type Terms = Pick<OfferChoice, 'energyWh' | 'priceMicroEurPerKwh'>;

/** Rounds an offer's terms and checks them. It never moves them into their range. */
function checkTerms(view: NegotiationView, partner: Partner, given: Partial<Terms>): Guarded<Terms> {
  const energyWh = roundNumber(given.energyWh);
  if (energyWh === null) return fault(`energy ${quote(given.energyWh)} is not an integer`);
  if (energyWh < 1 || energyWh > view.freeWh)
    return fault(`energy ${given.energyWh} is not in 1..${view.freeWh} Wh`);

  const price = roundNumber(given.priceMicroEurPerKwh);
  if (price === null) return fault(`price ${quote(given.priceMicroEurPerKwh)} is not an integer`);
  if (!keepsLimit(view, partner, price))
    return fault(`price ${given.priceMicroEurPerKwh} is beyond the limit ${partner.limitMicroEurPerKwh}`);

  return { ok: true, value: { energyWh, priceMicroEurPerKwh: price } };
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : 'no reason given');

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

function checkRanking(partners: readonly Partner[], ranked: unknown): Guarded<RankedPartner[]> {
  if (!Array.isArray(ranked)) return fault('partners must be an array');

  const known = new Set(partners.map(({ account }) => account));
  const value: RankedPartner[] = [];
  for (const entry of ranked.slice(0, partners.length) as Partial<RankedPartner>[]) {
    if (!isObject(entry)) return fault(`a partner is ${quote(entry)}, not { account, reason }`);
    if (!known.delete(entry.account as number))
      return fault(`unknown or duplicate partner ${quote(entry.account)}`);
    value.push({ account: entry.account as number, reason: textOf(entry.reason) });
  }

  return { ok: true, value };
}

function checkOffer(view: NegotiationView, partner: Partner, given: OfferChoice): Guarded<OfferChoice> {
  if (!isObject(given)) return fault(`returned ${quote(given)}, not an offer`);

  const reason = textOf(given.reason);
  if (given.energyWh === 0) return { ok: true, value: { energyWh: 0, priceMicroEurPerKwh: 0, reason } };

  const terms = checkTerms(view, partner, given);
  return terms.ok ? { ok: true, value: { ...terms.value, reason } } : terms;
}

function checkResponse(offer: ReceivedOffer, view: NegotiationView, given: Response): Guarded<Response> {
  if (!isObject(given)) return fault(`returned ${quote(given)}, not a response`);

  const reason = textOf(given.reason);
  switch (given.action) {
    case 'reject':
      return { ok: true, value: { action: 'reject', reason } };
    case 'accept': {
      // The negotiator reduces excess energy, but never adjusts the price.
      const energyWh = Math.min(offer.energyWh, view.freeWh);
      const terms = checkTerms(view, offer.partner, { ...offer, energyWh });
      return terms.ok ? { ok: true, value: { action: 'accept', reason } } : terms;
    }
    case 'counter': {
      const terms = checkTerms(view, offer.partner, given);
      return terms.ok ? { ok: true, value: { action: 'counter', ...terms.value, reason } } : terms;
    }
    default:
      return fault(`action ${String((given as { action?: unknown }).action)} is unknown`);
  }
}

/** Validation also runs inside this, as reading a plug-in's result may throw. */
function attempt<T>(call: () => Guarded<T>): Guarded<T> {
  try {
    return call();
  } catch (error) {
    return fault(`threw ${error instanceof Error ? error.message : String(error)}`);
  }
}

export function guardStrategy(strategy: CountedStrategy, rng: Rng): GuardedStrategy {
  function count<T>(
    method: keyof GuardedStrategy,
    { account, step }: NegotiationView,
    call: () => Guarded<T>,
    isMove: (value: T) => boolean,
  ): Guarded<T> {
    const tally = strategy.isDisabled?.() ? undefined : strategy.tally;
    const result = attempt(call);
    if (tally === undefined) return result;

    tally.calls++;
    if (result.ok) {
      if (isMove(result.value)) tally.validMoves++;
      return result;
    }

    tally.failedCalls++;
    const message = `${method}: ${result.fault.slice(0, MAX_FAULT_CHARACTERS)}`;
    tally.firstFault ??= { member: accountName(account), step, message };
    return result;
  }

  return {
    choosePartners(view, partners) {
      const call = () => checkRanking(partners, strategy.choosePartners(view, partners, rng));
      return count('choosePartners', view, call, () => false);
    },
    firstOffer(view, partner) {
      const call = () => checkOffer(view, partner, strategy.firstOffer(view, partner, rng));
      return count('firstOffer', view, call, ({ energyWh }) => energyWh > 0);
    },
    respond(offer, view) {
      const call = () => checkResponse(offer, view, strategy.respond(offer, view, rng));
      return count('respond', view, call, () => true);
    },
  };
}
