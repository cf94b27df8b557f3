/**
 * White-box factors of a household's price, looked up by attribute in the genesis tables. The form follows the
 * EnergyPulse project (its price model multiplies ten such factors); the values come from the genesis.
 */

import { HOUR_MS } from '../../../platform/util/time.ts';
import type { FactorBand, FactorTables } from '../../protocol/prediction-params.ts';
import { FACTOR_NAMES } from '../../protocol/receipts.ts';
import type { Member } from '../../protocol/types.ts';
import { BPS_ONE, clamp } from '../../protocol/units.ts';

/** Bounds of every factor in genesis, and of a household's product of them. */
export const MIN_FACTOR_BPS = 1000;
export const MAX_FACTOR_BPS = 40_000;

/** Largest magnitude of a predicted or realised price: 1000 EUR/kWh. */
export const MAX_PRICE_MICRO_EUR_PER_KWH = 1_000_000_000;

/** `value x bps / 10 000`, towards minus infinity; |value| at most 10^11. */
export function scaled(value: number, bps: number): number {
  return Math.floor((value * bps) / BPS_ONE);
}

/** A price as a share of the aggregator's, which must be above 0; rounded down. */
export function shareBpsOf(priceMicroEurPerKwh: number, askedMicroEurPerKwh: number): number {
  return clamp(Math.floor((priceMicroEurPerKwh * BPS_ONE) / askedMicroEurPerKwh), 0, MAX_FACTOR_BPS);
}

/** Factor of the last band (ascending) whose `from` is at most the value; 10 000 below the first. */
export function bandFactorBps(bands: readonly FactorBand[], value: number): number {
  let factorBps = BPS_ONE;
  for (const band of bands) if (band.from <= value) factorBps = band.factorBps;
  return factorBps;
}

/** 10 000 where the list has no such entry. */
export function listFactorBps(list: readonly number[], index: number): number {
  return list[index] ?? BPS_ONE;
}

type Attributes = Pick<Member, 'neighbourhood' | 'residents' | 'areaM2' | 'heating' | 'yearBuilt'>;

/** Factors of the household alone; `importWh` is that of the settled step. */
export function lookUpHouseholdFactors(
  tables: FactorTables,
  member: Attributes,
  { importWh, stepNominalMs }: { importWh: number; stepNominalMs: number },
): number[] {
  // Only a substitution can reach 10^9 Wh in a step; the cap keeps the product exact.
  const whPerHour = Math.floor((Math.min(importWh, 1_000_000_000) * HOUR_MS) / stepNominalMs);
  return [
    listFactorBps(tables.region, member.neighbourhood),
    bandFactorBps(tables.residents, member.residents),
    bandFactorBps(tables.areaM2, member.areaM2),
    listFactorBps(tables.heating, member.heating),
    bandFactorBps(tables.yearBuilt, member.yearBuilt),
    bandFactorBps(tables.consumptionWhPerHour, whPerHour),
  ];
}

/** Product of the factors in order, rounded down after each, clamped to 0.1 .. 4. */
export function productBps(factorsBps: readonly number[]): number {
  let product = BPS_ONE;
  for (const factorBps of factorsBps) product = scaled(product, factorBps);
  return clamp(product, MIN_FACTOR_BPS, MAX_FACTOR_BPS);
}

export const OWN_FACTOR = FACTOR_NAMES.indexOf('own');
/** Household factors come first, followed by the factors of the community's price. */
export const HOUSEHOLD_FACTORS = OWN_FACTOR + 1;

/** Whether all factors of a genesis are in range, and all bands ascend. */
export function areValidTables(tables: FactorTables): boolean {
  const bandTables = [
    tables.residents,
    tables.areaM2,
    tables.yearBuilt,
    tables.consumptionWhPerHour,
    tables.temperatureCentiC,
  ];
  const lists = [tables.region, tables.heating, tables.season, tables.hour];
  const factors = [...lists.flat(), ...bandTables.flat().map(({ factorBps }) => factorBps)];

  return (
    factors.every((factorBps) => factorBps >= MIN_FACTOR_BPS && factorBps <= MAX_FACTOR_BPS) &&
    bandTables.every((bands) => bands.every(({ from }, i) => i === 0 || from > bands[i - 1]!.from))
  );
}
