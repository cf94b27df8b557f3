/** A member of the study: plans its battery once a day, places one order per step, lives through the step. */
import type { ExpectedStep } from '../../agent/forecast-errors.ts';
import type { HomeEnergy, HomeForecast } from '../../agent/home-forecast.ts';
import type { MarketView } from '../../agent/interface.ts';
import type { Outlook } from '../../agent/outlook.ts';
import type { PriceMemory } from '../../agent/price-memory.ts';
import { type PricingStrategy, referenceOf } from '../../agent/pricing.ts';
import type { Sizing } from '../../agent/sizing.ts';
import { type PastStep, rehearse } from '../../agent/warm-up.ts';
import { ASK, BID } from '../../market/clearing/interface.ts';
import { legFeeMicroEurPerKwh } from '../../market/fees.ts';
import { type AggregatorPrices, penalisedPrice, stepPrices } from '../../market/tariff.ts';
import { batteryPowerW } from '../../protocol/households.ts';
import type { ClearingReceipt, SettlementLine } from '../../protocol/receipts.ts';
import type { Genesis, Member, Payloads } from '../../protocol/types.ts';
import { createRng } from '../../util/rng.ts';
import { createBatteryControl, type StudyBattery } from './battery-control.ts';
import { flowOf, type HouseFlow, MIN_ORDER_WH } from './runner.ts';

export interface StudyMember {
  /** Plans the steps from `first`, one per entry of the aggregator's expected prices (before the own penalty). */
  plan(first: number, prices: readonly AggregatorPrices[], view: MarketView): void;
  /** The order for a step; null where less is left to trade than an order is worth, or the member is suspended. */
  order(step: number, view: MarketView): Payloads['order'] | null;
  /** Runs the home through the next step. */
  deliver(step: number, realised: HomeEnergy): HouseFlow;
  /** Reads off the chain what a step came to. */
  settle(line: SettlementLine, clearing: ClearingReceipt): void;
}

export interface StudyMemberOptions {
  readonly genesis: Genesis;
  readonly member: Member;
  readonly forecast: HomeForecast;
  /** What the home used and made before the study. */
  readonly past: readonly PastStep[];
  readonly pricing: PricingStrategy;
  readonly sizing: Sizing;
  readonly battery: StudyBattery;
  /** Of the member's zone: everybody in it reads the same. */
  readonly memory: PriceMemory;
  readonly outlook: Outlook;
  /** Limit prices are drawn from it. */
  readonly seed: bigint;
}

export function createStudyMember(options: StudyMemberOptions): StudyMember {
  const { genesis, member, forecast, pricing, sizing, memory, outlook } = options;
  const rng = createRng(options.seed);
  const durationMs = genesis.params.stepNominalMs;
  const { batteryWh } = member;
  rehearse(
    {
      battery: {
        capacityWh: batteryWh,
        powerW: batteryPowerW(batteryWh),
        efficiencyBps: options.battery.efficiencyBps,
      },
      durationMs,
      forecast,
      hourOf: (step) => outlook.localTime(step).hour,
      learn: sizing.learn,
    },
    options.past,
  );
  const battery = createBatteryControl({
    batteryWh,
    durationMs,
    battery: options.battery,
    forecast,
  });
  /** What was expected when it was time to order, until the step is delivered. */
  const expected = new Map<number, ExpectedStep>();

  return {
    plan(first, prices, view) {
      battery.plan(
        first,
        prices.map((price) => penalised(price, view)),
      );
    },
    order(step, view) {
      if (view.suspendedUntilStep > step) return null;
      const { hour } = outlook.localTime(step);
      const { imbalanceWh, turnoverWh } = battery.expected(step);
      const coming = { hour, imbalanceWh, turnoverWh };
      expected.set(step, coming);
      if (Math.abs(coming.imbalanceWh) < MIN_ORDER_WH) return null;
      const side = coming.imbalanceWh > 0 ? 'bid' : 'ask';
      const wholesaleMicroEurPerKwh = referenceOf(view, step);
      const tariff = stepPrices(genesis, view.policy, { step, wholesaleMicroEurPerKwh });
      const { energyWh, limitMicroEurPerKwh } = sizing.order(step, coming, {
        tariff,
        own: penalised(tariff, view),
        bonusBps: view.bonusBps,
        legMicroEurPerKwh: legFeeMicroEurPerKwh(view.policy, member.neighbourhood, wholesaleMicroEurPerKwh),
        expectedMicroEurPerKwh: memory.expected({ step, hour }, tariff),
        limitMicroEurPerKwh: pricing.limit(side, { genesis, step, view }, rng),
      });
      return { side: side === 'bid' ? BID : ASK, energyWh, limitMicroEurPerKwh };
    },
    deliver(step, realised) {
      const result = battery.deliver(step, realised);
      const coming = expected.get(step);
      expected.delete(step);
      if (coming !== undefined) sizing.learn(coming, result.gridImportWh - result.gridExportWh);
      return flowOf(realised, result.gridImportWh - result.gridExportWh, result.storedWh);
    },
    settle(line, { zonePrices }) {
      const price = zonePrices.find(({ zone }) => zone === member.neighbourhood)?.priceMicroEurPerKwh;
      sizing.settle(line, price ?? null);
    },
  };
}

/** What the aggregator asks of this member and pays it. */
function penalised(prices: AggregatorPrices, { penaltyBps }: MarketView): AggregatorPrices {
  const { buyMicroEurPerKwh, sellMicroEurPerKwh } = prices;
  return { buyMicroEurPerKwh: penalisedPrice(buyMicroEurPerKwh, penaltyBps), sellMicroEurPerKwh };
}
