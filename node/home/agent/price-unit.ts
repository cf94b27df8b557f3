/** Notices a plug-in's price in the wrong unit. The nearest such mistake, per MWh, is off by a factor of 1000. */

export const SUSPECT_FACTOR = 100;

/**
 * A warning if `price` is far from every price that the plug-in was shown, of which it cites the first. Zero is the same
 * in every unit, so it is neither suspected nor compared with.
 */
export function checkPriceUnit(field: string, price: unknown, shown: readonly number[]): string | undefined {
  const references = shown.filter((reference) => reference !== 0);
  if (typeof price !== 'number' || price === 0 || references.length === 0) return undefined;

  const isFar = (reference: number) =>
    Math.max(Math.abs(price / reference), Math.abs(reference / price)) >= SUSPECT_FACTOR;
  if (!references.every(isFar)) return undefined;

  return `${field} was ${price} where energy costs about ${references[0]}; its unit is microEUR/kWh, so write 120000 for 0.12 per kWh`;
}
