/** Sizing beside the chain: remembers what an agent expected until blocks say what came of it. */
import { legFeeMicroEurPerKwh } from '../market/fees.ts';
import { type AggregatorPrices, stepPrices } from '../market/tariff.ts';
import { calendarMs } from '../market/windows.ts';
import { localClock } from '../protocol/locale.ts';
import type { Genesis } from '../protocol/types.ts';
import type { ExpectedStep } from './forecast-errors.ts';
import type { ChainNews, MarketView } from './interface.ts';
import { createPriceMemory } from './price-memory.ts';
import { outsidePrices, priceBand, referenceOf } from './pricing.ts';
import { createSizing, type SizedOrder, type SizingName } from './sizing.ts';

const SUBSTITUTED = 1;
/** Steps that are waited for; older ones will not come any more. */
const MAX_WAITING = 256;

export interface OrderSizing {
  /** The order for a step of which `plan` is expected, at the strategy's limit; asked once per step. */
  order(
    step: number,
    plan: { imbalanceWh: number; loadWh: number; pvWh: number },
    given: { view: MarketView; limitMicroEurPerKwh: number },
  ): SizedOrder;
  news(news: ChainNews): void;
  /** What came of a step that was expected before there were orders: import less export, Wh. */
  learn(expected: ExpectedStep, realisedWh: number): void;
}

export function createOrderSizing(given: {
  genesis: Genesis;
  account: number;
  neighbourhood: number;
  sizing: SizingName;
}): OrderSizing {
  const { genesis, account, neighbourhood } = given;
  const sizing = createSizing(given.sizing);
  const memory = createPriceMemory();
  const expected = new Map<number, ExpectedStep>();
  /** The aggregator's prices of steps that this agent has decided on, and what the zone came to. */
  const tariffs = new Map<number, AggregatorPrices>();
  const cleared = new Map<number, number>();

  const clock = localClock(genesis.policy);
  const hourOf = (step: number) => clock(calendarMs(genesis, step)).hour;
  const keep = <T>(map: Map<number, T>, step: number, value: T) => {
    map.set(step, value);
    if (map.size > MAX_WAITING) map.delete(map.keys().next().value!);
  };
  const expectedOf = (step: number, plan: { imbalanceWh: number; loadWh: number; pvWh: number }) => {
    const { imbalanceWh, loadWh, pvWh } = plan;
    const coming = { hour: hourOf(step), imbalanceWh, turnoverWh: loadWh + pvWh };
    keep(expected, step, coming);
    return coming;
  };

  return {
    learn: sizing.learn,
    order(step, plan, { view, limitMicroEurPerKwh }) {
      const coming = expectedOf(step, plan);
      const wholesaleMicroEurPerKwh = referenceOf(view, step);
      const isNetted = view.isNetted(step);
      const own = outsidePrices({ genesis, step, view });
      const tariff = isNetted ? own : stepPrices(genesis, view.policy, { step, wholesaleMicroEurPerKwh });
      const { chargesMicroEurPerKwh } = priceBand({ genesis, step, view }, wholesaleMicroEurPerKwh);
      keep(tariffs, step, tariff);
      const expectedMicroEurPerKwh = memory.expected({ step, hour: coming.hour }, tariff);
      return sizing.order(step, coming, {
        tariff,
        own,
        isNetted,
        chargesMicroEurPerKwh,
        bonusBps: view.bonusBps,
        legMicroEurPerKwh: legFeeMicroEurPerKwh(view.policy, neighbourhood, wholesaleMicroEurPerKwh),
        expectedMicroEurPerKwh,
        limitMicroEurPerKwh,
      });
    },
    news(news) {
      for (const { step, zonePrices } of news.cleared) {
        const tariff = tariffs.get(step);
        const price = zonePrices.find(({ zone }) => zone === neighbourhood)?.priceMicroEurPerKwh;
        if (tariff === undefined || price === undefined) continue;
        tariffs.delete(step);
        memory.learn({ step, hour: hourOf(step), priceMicroEurPerKwh: price }, tariff);
        keep(cleared, step, price);
      }
      for (const position of news.settled) {
        if (position.member !== account) continue;
        const { step, importWh, exportWh, flags } = position;
        sizing.settle(position, cleared.get(step) ?? null);
        const coming = expected.get(step);
        // What was substituted for a reading says nothing of the home.
        if (coming !== undefined && (flags & SUBSTITUTED) === 0) sizing.learn(coming, importWh - exportWh);
        expected.delete(step);
        cleared.delete(step);
      }
    },
  };
}
