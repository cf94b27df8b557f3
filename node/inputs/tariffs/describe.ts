/** A chain's tariff as labelled lines of text. */
import type { LocalTerms } from '../../chain/protocol/local-terms.ts';
import { asciiText, localeOf } from '../../chain/protocol/locale.ts';
import type { Tariff } from '../../chain/protocol/types.ts';
import { BPS_ONE, scalePriceUp } from '../../chain/protocol/units.ts';
import { bpsText } from '../../platform/util/text.ts';
import { timeOfDay } from './bands.ts';
import { dateOfDay } from './holidays.ts';

type Charges = Pick<Tariff, 'networkMicroEurPerKwh' | 'leviesMicroEurPerKwh' | 'vatBps'>;
type Line = [label: string, text: string];

const DAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
const indexText = (bps = 0): string => (bps === 0 ? '' : ` + ${bpsText(bps, 2)} of the wholesale price`);

function calendarLine({ calendar: { timeZone, holidays, untilDay } }: LocalTerms): Line {
  const lastDate = dateOfDay(Math.max(0, untilDay - 1));
  return ['calendar', `${asciiText(timeZone)} until ${lastDate}, with ${holidays.length} holidays`];
}

export const perKwhText = (micro: number, currency: string): string =>
  `${(micro / 1e6).toFixed(micro % 100 === 0 ? 4 : 6)} ${currency}/kWh`;

/** `withRetail` adds to each band what a buyer pays in all. */
export function describeTariff(
  { sharing, ...tariff }: Omit<Tariff, 'sharing'> & { sharing?: Charges | undefined },
  { withRetail = false } = {},
): Line[] {
  const { bands, local } = tariff;
  const { currency } = localeOf({ tariff });
  const perKwh = (micro: number) => perKwhText(micro, currency);
  const priceText = (energy: number): string => {
    const price = perKwh(energy) + indexText(local?.buyIndexBps);
    const grossBps = BPS_ONE + tariff.vatBps;
    const retail = scalePriceUp(
      energy + tariff.networkMicroEurPerKwh + tariff.leviesMicroEurPerKwh,
      grossBps,
    );
    const total = perKwh(retail) + indexText(((local?.buyIndexBps ?? 0) * grossBps) / BPS_ONE);
    return withRetail && total !== price ? `${price} (${total} with charges and VAT)` : price;
  };
  const lines = bands.map(({ weekdays, fromMinute, untilMinute, energyMicroEurPerKwh }, index): Line => {
    const days = DAYS.filter((_, day) => weekdays & (1 << day)).join(' ');
    const price = priceText(energyMicroEurPerKwh);
    const isAlways = weekdays === 0b111_1111 && untilMinute - fromMinute === 24 * 60;
    if (isAlways && index > 0) return ['tariff', `all other times ${price}`];
    if (isAlways && withRetail) return ['tariff', price];
    return ['tariff', `${days} ${timeOfDay(fromMinute)}-${timeOfDay(untilMinute)} ${price}`];
  });
  if (bands.length === 0) lines.push(['tariff', 'wholesale price plus margin']);
  else {
    const feedIn = tariff.feedInMicroEurPerKwh - (local?.feedInFeeMicroEurPerKwh ?? 0);
    const suspension = local?.pricing?.suspendsFeedIn ? '; none at negative wholesale prices' : '';
    lines.push(
      ['network charge', perKwh(tariff.networkMicroEurPerKwh)],
      ['levies', perKwh(tariff.leviesMicroEurPerKwh)],
      ['VAT', bpsText(tariff.vatBps, 2)],
      ['feed-in', perKwh(feedIn) + indexText(local?.feedInIndexBps) + suspension],
      ['shared energy', `${perKwh(tariff.sharedMicroEurPerKwh)} incentive from the fund`],
    );
  }
  if (local !== undefined) lines.push(calendarLine(local));
  if (sharing !== undefined) {
    const { networkMicroEurPerKwh: network, leviesMicroEurPerKwh: levies, vatBps } = sharing;
    lines.push([
      'sharing charges',
      `network ${perKwh(network)}, levies ${perKwh(levies)}, VAT ${bpsText(vatBps, 2)}`,
    ]);
  }
  return lines;
}
