/** Converts the tariff of a community file to the chain's integers. */
import { asciiBytes, type Locale } from '../protocol/locale.ts';
import { DEFAULT_SHARING } from '../protocol/presets/seed-policy.ts';
import type { SharingTerms, Tariff } from '../protocol/types.ts';
import { percentToBps, toMicro, weekOfBands } from './bands.ts';
import { buildCalendar } from './calendar.ts';
import { indexOf, type TariffSpec } from './schema.ts';

interface TariffContext extends Locale {
  /** Calendar instant from which the tariff applies. */
  readonly startMs: number;
  /** Supplies the key, shares, loss protection and reserve; its charges are replaced. */
  readonly sharing?: SharingTerms | undefined;
}

function chargesOf(charges: TariffSpec['shared'] = {}) {
  return {
    networkMicroEurPerKwh: toMicro(charges.networkPerKwh),
    leviesMicroEurPerKwh: toMicro(charges.leviesPerKwh),
    vatBps: percentToBps(charges.vatPercent),
  };
}

/** `spec` must have passed `tariffSchema`. Its incentive is outside money and stays off the chain. */
export function toChainTariff(spec: TariffSpec, context: TariffContext): Tariff {
  return {
    bands: weekOfBands(spec.bands, spec.buyPerKwh),
    ...chargesOf(spec),
    feedInMicroEurPerKwh: toMicro(spec.feedInPerKwh),
    sharedMicroEurPerKwh: 0,
    sharing: { ...(context.sharing ?? DEFAULT_SHARING), ...chargesOf(spec.shared) },
    local: {
      currency: asciiBytes(context.currency),
      calendar: buildCalendar(context.timeZone, context.startMs, spec.holidays ?? []),
      ...indexOf(spec),
    },
  };
}
