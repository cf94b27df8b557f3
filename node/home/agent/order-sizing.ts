/** Connects order sizing to the chain: keeps each step's forecast until blocks report the outcome. */
import { legFeeMicroEurPerKwh } from '../../chain/market/fees.ts';
import { type AggregatorPrices, stepPrices } from '../../chain/market/tariff.ts';
import { calendarMs } from '../../chain/market/windows.ts';
import { localClock } from '../../chain/protocol/locale.ts';
import { SUBSTITUTED } from '../../chain/protocol/receipts.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import type { ExpectedStep } from './forecast-errors.ts';
import type { ChainNews, MarketView } from './interface.ts';
import { createPriceMemory } from './price-memory.ts';
import { outsidePrices, priceBand, referenceOf } from './pricing.ts';
import { createSizing, type SizedOrder, type SizingName } from './sizing.ts';

/** Maximum steps awaiting an outcome; older ones are assumed never to get one. */
const MAX_WAITING = 256;

export interface OrderSizing {
  /** Sizes a step's order from the forecast `plan` and the strategy's limit. Call once per step. */
  order(
    step: number,
    plan: { imbalanceWh: number; loadWh: number; pvWh: number },
    given: { view: MarketView; limitMicroEurPerKwh: number },
  ): SizedOrder;
  news(news: ChainNews): void;
  /** Records the outcome of a warm-up step, before the first order: import minus export, Wh. */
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
  /** Aggregator prices of the steps this agent has decided on, and the zone's clearing prices. */
  const tariffs = new Map<number, AggregatorPrices>();
  const cleared = new Map<number, number>();

  const clock = localClock(genesis.policy);
  const hourOf = (step: number) => clock(calendarMs(genesis, step)).hour;
  const keep = <T>(map: Map<number, T>, step: number, value: T) => {
    map.set(step, value);
    if (map.size > MAX_WAITING) map.delete(map.keys().next().value!);
  };

  return {
    learn: sizing.learn,
    order(step, { imbalanceWh, loadWh, pvWh }, { view, limitMicroEurPerKwh }) {
      const coming = { hour: hourOf(step), imbalanceWh, turnoverWh: loadWh + pvWh };
      keep(expected, step, coming);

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
        // A substituted reading carries no information about the home.
        if (coming !== undefined && (flags & SUBSTITUTED) === 0) sizing.learn(coming, importWh - exportWh);

        expected.delete(step);
        cleared.delete(step);
      }
    },
  };
}
