/** A member of a study: the nodes' trader without negotiation, and a simulated battery that follows it. */

import type { HomeEnergy } from '../../agent/home-forecast.ts';
import type { ChainNews, MarketView, MeteredStep } from '../../agent/interface.ts';
import type { Dispatcher } from '../../agent/planning.ts';
import { createTrader, type TraderOptions } from '../../agent/trader.ts';
import { DEFAULT_EFFICIENCY_BPS, greedyBattery } from '../../household/battery.ts';
import { ASK, BID } from '../../market/clearing/interface.ts';
import type { Payloads } from '../../protocol/types.ts';
import { flowOf, type HouseFlow } from './runner.ts';

/** The batteries of a study and how they are run. */
export interface StudyBattery {
  readonly dispatcher: Dispatcher;
  /** Round-trip efficiency, 1..10 000. */
  readonly efficiencyBps: number;
  /** Without a limit a battery fills and empties within a step. */
  readonly isPowerLimited: boolean;
}

/** The defaults of a node. */
export const NODE_BATTERY: StudyBattery = {
  dispatcher: 'look-ahead',
  efficiencyBps: DEFAULT_EFFICIENCY_BPS,
  isPowerLimited: true,
};

export interface StudyMember {
  /** Null: nothing is worth an order, or the member is suspended. */
  order(step: number, view: MarketView): Payloads['order'] | null;
  /** Runs the home through the next step. */
  deliver(step: number, realised: HomeEnergy): HouseFlow;
  news(news: ChainNews): void;
}

export function createStudyMember(options: TraderOptions): StudyMember {
  const trader = createTrader(options);
  const { capacityWh, powerW, efficiencyBps } = options.battery;
  const durationMs = options.genesis.params.stepNominalMs;
  let storedWh = options.battery.initialWh ?? 0;
  let previous: MeteredStep | null = null;
  return {
    news: trader.news,
    order(step, view) {
      if (view.suspendedUntilStep > step) return null;
      const { side, energyWh, limitMicroEurPerKwh } = trader.decide(step, view);
      return side === 'none' ? null : { side: side === 'bid' ? BID : ASK, energyWh, limitMicroEurPerKwh };
    },
    deliver(step, realised) {
      const { loadWh, pvWh } = realised;
      const interval = { netLoadWh: loadWh - pvWh, storedWh, durationMs, capacityWh, powerW, efficiencyBps };
      const result = greedyBattery(interval, trader.guide(step));
      storedWh = result.storedWh;
      // A node decides on the step after next while this one is still running, so it knows only the previous one.
      if (previous !== null) trader.learn(previous);
      previous = { step, loadWh, pvWh, storedWh };
      return flowOf(realised, result.gridImportWh - result.gridExportWh, storedWh);
    },
  };
}
