/** Rates of Italy's incentive for renewable energy communities. See docs/guides/tariffs.md. */
import { centralEuropeanTime } from '../../platform/util/calendar.ts';
import type { IncentiveSpec } from './schema.ts';

/** The premium (TIP) in EUR/MWh, by the year from which it applies. */
const PREMIUM = {
  2024: {
    classes: [
      { upToKw: 200, base: 80, cap: 120 },
      { upToKw: 600, base: 70, cap: 110 },
      { upToKw: Number.POSITIVE_INFINITY, base: 60, cap: 100 },
    ],
    /** The premium grows as the zonal price falls below this. */
    threshold: 180,
    zones: { north: 10, centre: 4, south: 0 },
    /** A grant of this size halves the premium; a larger one forfeits it. */
    maxGrantPercent: 40,
  },
};

/** ARERA's refund of network charges in EUR/MWh, set yearly. */
const VALORISATION = { 2024: 10.57, 2025: 11.89, 2026: 11.9 };

/** EUR/MWh as microEUR/kWh. */
const perMwhToMicro = (perMwh: number): number => Math.round(perMwh * 1000);

/** The latest entry up to `year`, or the first of all. */
function dated<T>(table: Readonly<Record<number, T>>, year: number): { year: number; value: T } {
  const years = Object.keys(table).map(Number);
  const found = years.findLast((each) => each <= year) ?? years[0]!;
  return { year: found, value: table[found]! };
}

/** Rounded to the nearest microEUR/kWh. */
export function premiumMicroEurPerKwh(
  spec: IncentiveSpec,
  year: number,
  zonalMicroEurPerKwh: number,
): number {
  const { classes, threshold, zones, maxGrantPercent } = dated(PREMIUM, year).value;
  const { plantKw = 0, grantPercent = 0, exemptPercent = 0 } = spec;
  if (grantPercent > maxGrantPercent) return 0;
  const { base, cap } = classes.find(({ upToKw }) => plantKw <= upToKw)!;
  const variable = Math.max(0, threshold - zonalMicroEurPerKwh / 1000);
  const reduction = 0.5 * (grantPercent / maxGrantPercent) * (1 - exemptPercent / 100);
  return perMwhToMicro((Math.min(cap, base + variable) + zones[spec.zone]) * (1 - reduction));
}

/**
 * MicroEUR per kWh shared in the hour that contains `startMs`, given its mean wholesale price. `rateYear` differs from
 * `year` if that year has no known valorisation.
 */
export function incentiveRates(spec: IncentiveSpec, startMs: number, wholesaleMicroEurPerKwh: number) {
  const { year } = centralEuropeanTime(startMs);
  const zonal =
    spec.zonalPricePerMwh === undefined ? wholesaleMicroEurPerKwh : perMwhToMicro(spec.zonalPricePerMwh);
  const premium = premiumMicroEurPerKwh(spec, year, zonal);
  const { year: rateYear, value } = dated<number>({ ...VALORISATION, ...spec.valorisationPerMwh }, year);
  return { year, rateYear, premium, valorisation: perMwhToMicro(value) };
}

export const DEFAULT_PRODUCERS_PERCENT = 50;

/** The consumer's and the producer's incentive per shared kWh in a step, for agents' plans. */
export function memberIncentiveRates(spec: IncentiveSpec, startMsOf: (step: number) => number) {
  const { producersPercent = DEFAULT_PRODUCERS_PERCENT } = spec;
  return (step: number, wholesale: number) => {
    const { premium, valorisation } = incentiveRates(spec, startMsOf(step), wholesale);
    const total = premium + valorisation;
    const exportMicroEurPerKwh = Math.round((total * producersPercent) / 100);
    return { importMicroEurPerKwh: total - exportMicroEurPerKwh, exportMicroEurPerKwh };
  };
}
