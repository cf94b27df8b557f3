/** Calls an untrusted strategy and validates its results. */
import { ASK } from '../../../chain/market/clearing/interface.ts';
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

function offerFault(
  view: NegotiationView,
  partner: Partner,
  offer: { energyWh: unknown; priceMicroEurPerKwh: unknown },
): string | null {
  const { energyWh, priceMicroEurPerKwh: price } = offer;
  if (!Number.isSafeInteger(energyWh)) return `energy ${String(energyWh)} is not an integer`;
  if ((energyWh as number) < 1 || (energyWh as number) > view.freeWh)
    return `energy ${String(energyWh)} is not in 1..${view.freeWh} Wh`;
  if (!Number.isSafeInteger(price)) return `price ${String(price)} is not an integer`;
  if (!keepsLimit(view, partner, price as number))
    return `price ${String(price)} is beyond the limit ${partner.limitMicroEurPerKwh}`;
  return null;
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : 'no reason given');

function attempt<T>(call: () => T): Guarded<T> {
  try {
    return { ok: true, value: call() };
  } catch (error) {
    return fault(`threw ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Validation also runs inside `attempt`, as reading a plug-in's result may throw. */
function guarded<T>(call: () => Guarded<T>): Guarded<T> {
  const outer = attempt(call);
  return outer.ok ? outer.value : outer;
}

export function guardStrategy(strategy: NegotiationStrategy, rng: Rng): GuardedStrategy {
  return {
    choosePartners: (view, partners) =>
      guarded(() => {
        const ranked: unknown = strategy.choosePartners(view, partners, rng);
        if (!Array.isArray(ranked)) return fault('partners must be an array');

        const known = new Set(partners.map(({ account }) => account));
        const value: RankedPartner[] = [];
        for (const entry of ranked.slice(0, partners.length) as Partial<RankedPartner>[]) {
          if (!known.delete(entry.account as number))
            return fault(`unknown or duplicate partner ${String(entry.account)}`);
          value.push({ account: entry.account as number, reason: textOf(entry.reason) });
        }

        return { ok: true, value };
      }),
    firstOffer: (view, partner) =>
      guarded(() => {
        const offer: Partial<OfferChoice> = strategy.firstOffer(view, partner, rng);
        const { energyWh, priceMicroEurPerKwh } = offer;
        const reason = textOf(offer.reason);
        if (energyWh === 0) return { ok: true, value: { energyWh: 0, priceMicroEurPerKwh: 0, reason } };

        const wrong = offerFault(view, partner, { energyWh, priceMicroEurPerKwh });
        if (wrong !== null) return fault(wrong);

        return {
          ok: true,
          value: { energyWh: energyWh as number, priceMicroEurPerKwh: priceMicroEurPerKwh as number, reason },
        };
      }),
    respond: (offer, view) => guarded(() => checkResponse(offer, view, strategy.respond(offer, view, rng))),
  };
}

function checkResponse(offer: ReceivedOffer, view: NegotiationView, given: Response): Guarded<Response> {
  const reason = textOf(given.reason);
  switch (given.action) {
    case 'reject':
      return { ok: true, value: { action: 'reject', reason } };
    case 'accept': {
      // The negotiator reduces excess energy, but never adjusts the price.
      const energyWh = Math.min(offer.energyWh, view.freeWh);
      const wrong = offerFault(view, offer.partner, { ...offer, energyWh });
      return wrong === null ? { ok: true, value: { action: 'accept', reason } } : fault(wrong);
    }
    case 'counter': {
      const { energyWh, priceMicroEurPerKwh } = given;
      const wrong = offerFault(view, offer.partner, { energyWh, priceMicroEurPerKwh });
      if (wrong !== null) return fault(wrong);
      return { ok: true, value: { action: 'counter', energyWh, priceMicroEurPerKwh, reason } };
    }
    default:
      return fault(`action ${String((given as { action?: unknown }).action)} is unknown`);
  }
}
