/** Reports steps that are billed at other prices than the tariff states, because of a limit of the protocol. */
import { computeUncutPrices, stepPrices } from '../../chain/market/tariff.ts';
import { calendarMs, type StepCalendar } from '../../chain/market/windows.ts';
import { localeOf } from '../../chain/protocol/locale.ts';
import type { Tariff } from '../../chain/protocol/types.ts';
import { calendarText } from '../../platform/time/local-time.ts';
import { perKwhText } from './describe.ts';

interface PricedStep {
  readonly step: number;
  readonly tariff: Tariff;
  readonly wholesaleMicroEurPerKwh: number;
}

/** The number of such steps and the first of them, in one sentence; null if there is none. */
export function cutPricesNotice(calendar: StepCalendar, steps: Iterable<PricedStep>): string | null {
  const cuts = [...steps].filter((priced) => computeUncutPrices(calendar, priced.tariff, priced) !== null);
  const [first] = cuts;
  if (first === undefined) return null;
  const { tariff } = first;
  const stated = computeUncutPrices(calendar, tariff, first)!;
  const billed = stepPrices(calendar, { tariff, aggregatorFeeBps: 0 }, first);
  const isBuy = stated.buyMicroEurPerKwh !== billed.buyMicroEurPerKwh;
  const field = isBuy ? 'buyMicroEurPerKwh' : 'sellMicroEurPerKwh';
  const { currency, timeZone } = localeOf({ tariff });
  const [used, due] = [billed, stated].map((prices) => perKwhText(prices[field], currency));
  const start = calendarText(calendarMs(calendar, first.step), timeZone);
  return (
    `a price limit changed the tariff in ${cuts.length} ${cuts.length === 1 ? 'step' : 'steps'}: ` +
    `at ${start} the ${isBuy ? 'purchase' : 'feed-in'} price was ${used} instead of ${due}`
  );
}
