/** Expected auction prices of all zones, for negotiation. Every member learns from the same public clearings. */
import type { AggregatorPrices } from '../../chain/market/tariff.ts';
import { calendarMs, openSteps } from '../../chain/market/windows.ts';
import { localClock } from '../../chain/protocol/locale.ts';
import { type Genesis, MAX_ZONES } from '../../chain/protocol/types.ts';
import type { ChainNews, MarketView } from './interface.ts';
import { createPriceMemory } from './price-memory.ts';
import { outsidePrices } from './pricing.ts';

export interface ZonePrices {
  /** Call at every tip, also if nothing cleared. */
  observe(cleared: ChainNews['cleared'], view: MarketView | null): void;
  /** MicroEUR/kWh by zone, within `tariff`. Covers all zones: a new member may join one that is empty now. */
  expect(step: number, tariff: AggregatorPrices): number[];
}

export function createZonePrices(genesis: Genesis): ZonePrices {
  const memories = Array.from({ length: MAX_ZONES }, createPriceMemory);
  const clock = localClock(genesis.policy);
  const locate = (step: number) => ({ step, hour: clock(calendarMs(genesis, step)).hour });

  // A step's tariff is no longer in view when it clears, so it is kept from the tip before.
  let tariffs = new Map<number, AggregatorPrices>();

  return {
    observe(cleared, view) {
      for (const { step, zonePrices } of cleared) {
        const tariff = tariffs.get(step);
        if (tariff === undefined) continue;
        for (const { zone, priceMicroEurPerKwh } of zonePrices) {
          memories[zone]!.learn({ ...locate(step), priceMicroEurPerKwh }, tariff);
        }
      }

      if (view === null) return;
      const { first, end } = openSteps(genesis, view.clockMs);
      tariffs = new Map();
      for (let step = first; step < end; step++) tariffs.set(step, outsidePrices({ genesis, step, view }));
    },
    expect(step, tariff) {
      const coming = locate(step);
      return memories.map((memory) => memory.expected(coming, tariff));
    },
  };
}
