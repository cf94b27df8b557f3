/**
 * Limits that scale with the value of a currency's unit. Amounts are never converted: they stay in micro- and
 * nano-units.
 */
import type { Tariff } from './types.ts';

export const MAX_CURRENCY_SCALE = 1000;

/** Largest magnitude of the aggregator's prices and of a contract's: with fees on top, a price still fits 32 bits. */
export const MAX_STEP_PRICE_MICRO_EUR_PER_KWH = 1_000_000_000;

const EURO_PRICE_LIMIT_MICRO_EUR_PER_KWH = 10_000_000;

/** Roughly the units per EUR; 1 without pricing terms. Multiply a limit or default that was chosen in EUR by it. */
export const currencyScale = (tariff: Pick<Tariff, 'local'>): number =>
  tariff.local?.pricing?.currencyScale ?? 1;

/** Largest price of a tariff component or a contract: 10 per kWh times the scale, and at most 1000. */
export const priceLimitMicroEurPerKwh = (scale: number): number =>
  Math.min(EURO_PRICE_LIMIT_MICRO_EUR_PER_KWH * scale, MAX_STEP_PRICE_MICRO_EUR_PER_KWH);
