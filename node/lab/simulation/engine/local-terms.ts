/** Random calendars and wholesale indices for simulated communities. */
import { asciiBytes } from '../../../chain/protocol/locale.ts';
import type { Policy } from '../../../chain/protocol/types.ts';
import { pick, type Rng } from '../../../platform/util/rng.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';

/** Differs from every other band, so that a holiday changes the price at any hour. */
const SUNDAY_BAND = { weekdays: 64, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh: 85_000 };

/** Clock changes and holidays fall just after `startMs`, so that short runs cover them. Needs sharing terms. */
export function withRandomLocalTerms(rng: Rng, policy: Policy, startMs: number): Policy {
  if (policy.tariff.sharing === undefined || rng.below(4) === 0) return policy;

  const today = Math.floor(startMs / DAY_MS);
  const local = {
    currency: asciiBytes('CHF'),
    calendar: {
      timeZone: asciiBytes('UTC'),
      offsets: [1, 2, 6, 12, 24].map((hours) => ({
        fromMs: startMs + hours * HOUR_MS,
        offsetMinutes: pick(rng, [-480, -210, 0, 345, 780]),
      })),
      holidays: [0, 1, 3, 4, 5].filter(() => rng.below(2) === 0).map((days) => today + days),
      untilDay: today + 6,
    },
    buyIndexBps: pick(rng, [0, 3333, 10_001]),
    feedInIndexBps: pick(rng, [0, 3333, 10_000]),
    feedInFeeMicroEurPerKwh: pick(rng, [0, 15_001]),
  };

  const bands = policy.tariff.bands.length === 0 ? [] : [SUNDAY_BAND, ...policy.tariff.bands];
  return { ...policy, tariff: { ...policy.tariff, bands, local } };
}

/** Units per EUR of the smallest currency that is drawn. */
export const LARGEST_SCALE = 400;

/** Adds the pricing terms of version 7 to most tariffs that have local terms. The index includes the exchange rate. */
export function withRandomPricing(rng: Rng, policy: Policy): Policy {
  const { local } = policy.tariff;
  if (local === undefined || rng.below(12) === 0) return policy;
  const currencyScale = [1, 1, 25, LARGEST_SCALE][rng.below(4)]!;
  const priced = {
    ...local,
    buyIndexBps: local.buyIndexBps * currencyScale,
    feedInIndexBps: local.feedInIndexBps * currencyScale,
    pricing: { currencyScale, suspendsFeedIn: rng.below(3) === 0 },
  };
  return { ...policy, tariff: { ...policy.tariff, local: priced } };
}

/** Gives every second tariff with local terms a purchase price that often falls below its fixed feed-in price. */
export function withSwingingPrices(rng: Rng, policy: Policy): Policy {
  const { tariff } = policy;
  if (tariff.local === undefined || rng.below(2) === 0) return policy;
  const bands = [{ weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh: 0 }];
  const local = { ...tariff.local, buyIndexBps: 10_000, feedInIndexBps: 0 };
  return { ...policy, tariff: { ...tariff, bands, feedInMicroEurPerKwh: 80_000, local } };
}
