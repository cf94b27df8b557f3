/** Ranges of a tariff's local terms in the reference model: docs/protocol.md, sections 6 and 9.8. */
import type { LocalTerms } from '../../../chain/protocol/local-terms.ts';
import type { Tariff } from '../../../chain/protocol/types.ts';

const CAPITALS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';
const ZONE_CHARACTERS = `${CAPITALS}${CAPITALS.toLowerCase()}0123456789/_+:-`;

const consistsOf = (bytes: Uint8Array, characters: string): boolean =>
  bytes.length > 0 && bytes.every((byte) => characters.includes(String.fromCharCode(byte)));

export const scaleOf = ({ local }: Pick<Tariff, 'local'>): number => local?.pricing?.currencyScale ?? 1;

/** The largest component of a tariff, and the largest price of a contract. */
export const priceLimitOf = (tariff: Pick<Tariff, 'local'>): number =>
  10_000_000 * Math.min(scaleOf(tariff), 100);

export function areLocalTermsInRange(terms: LocalTerms): boolean {
  const { timeZone, offsets, holidays, untilDay } = terms.calendar;
  const scale = scaleOf({ local: terms });
  const limit = priceLimitOf({ local: terms });
  return (
    scale > 0 &&
    scale <= 1000 &&
    consistsOf(terms.currency, CAPITALS) &&
    consistsOf(timeZone, ZONE_CHARACTERS) &&
    offsets.length >= 1 &&
    offsets.every(({ fromMs }, i) => fromMs > (offsets[i - 1]?.fromMs ?? -1)) &&
    offsets.every(({ offsetMinutes }) => offsetMinutes >= -1440 && offsetMinutes <= 1440) &&
    holidays.every((day, i) => day < (holidays[i + 1] ?? untilDay)) &&
    untilDay <= 2_932_896 &&
    terms.buyIndexBps <= limit / 10 &&
    terms.feedInIndexBps <= limit / 10 &&
    terms.feedInFeeMicroEurPerKwh <= limit
  );
}
