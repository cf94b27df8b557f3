/** Day-ahead prices in the JSON of the Energy-Charts `/price` endpoint. */
import * as z from 'zod';
import { HOUR_MS, QUARTER_MS } from '../../../platform/util/time.ts';
import { TableError } from '../../tables/table.ts';
import { ordered, priceOf, type WholesalePrice } from './interface.ts';

const Reply = z.object({
  license_info: z.string().nullish(),
  unix_seconds: z.array(z.uint32()).nullable(),
  price: z.array(z.number().nullable()).nullable(),
  unit: z.string().nullish(),
  deprecated: z.unknown().optional(),
});

export interface PriceReply {
  /** Sorted and free of overlaps; empty before publication. */
  readonly prices: readonly WholesalePrice[];
  /** The licence that the reply states. */
  readonly licence: string | null;
  /** The provider has announced the end of this endpoint. */
  readonly isDeprecated?: boolean;
}

const invalid = (problem: string): TableError => new TableError(0, problem, 'check the service address');

function parseReply(text: string): z.infer<typeof Reply> {
  try {
    return Reply.parse(JSON.parse(text));
  } catch {
    throw invalid('expected JSON with unix_seconds and price');
  }
}

/** A null price or an omitted timestamp is a gap. Throws TableError. */
export function energyChartsPrices(text: string): PriceReply {
  const reply = parseReply(text);
  const startsMs = (reply.unix_seconds ?? []).map((seconds) => seconds * 1000);
  const values = reply.price ?? [];
  if (values.length !== startsMs.length) throw invalid('unix_seconds and price differ in length');
  // The endpoint is specified in EUR/MWh, and some replies name no unit.
  if (!/^(?:EUR ?\/ ?(?:MWh|megawatt_hour)|No Unit|)$/i.test(reply.unit ?? ''))
    throw invalid('the unit is not EUR/MWh');
  const prices = values.flatMap((value, i) => {
    if (value === null) return [];
    const startUtcMs = startsMs[i]!;
    // The reply states no resolution. Using the nearer neighbour keeps a price from spanning a gap.
    const spacingMs = Math.min(
      ...[i - 1, i + 1].map((k) => Math.abs((startsMs[k] ?? Number.POSITIVE_INFINITY) - startUtcMs)),
    );
    const lengthMs = [HOUR_MS, HOUR_MS / 2].includes(spacingMs) ? spacingMs : QUARTER_MS;
    return [{ startUtcMs, lengthMs, priceMicroEurPerKwh: priceOf(value, 0) }];
  });
  return {
    prices: prices.length === 0 ? [] : ordered(prices),
    licence: reply.license_info ?? null,
    isDeprecated: Boolean(reply.deprecated),
  };
}
