/** The nodes' trader, without negotiation, and a simulated home that follows it. */
import type { TradingRecord } from '../household/model.ts';
import { type HomeResult, type HomeState, stepHome } from '../household/step.ts';
import { createDeviceSteps } from './flexible-control.ts';
import type { HomeEnergy } from './home-forecast.ts';
import type { ChainNews, Decision, MarketView, MeteredStep } from './interface.ts';
import type { HomePreview } from './main-meter-model.ts';
import { createTrader, type TraderOptions } from './trader.ts';

export interface SimulatedHome {
  /** Plans a step, one step before its delivery; once per step, in order. */
  decide(step: number, view: MarketView): Decision;
  /** Runs the home through the next step. `realised` excludes flexible devices and curtailment. */
  deliver(step: number, realised: HomeEnergy): HomeResult;
  /** The same without delivering it. */
  preview(step: number, realised: HomeEnergy): HomePreview;
  news(news: ChainNews): void;
  /** After the last delivered step. */
  stores(): HomeState;
  record(): TradingRecord;
}

/** With `isAlone` this is the stand-alone baseline, which needs no market data. A community of one behaves the same. */
export function createSimulatedHome(options: TraderOptions): SimulatedHome {
  const { genesis, battery, exportLimitW, connectionLimitW } = options;
  const equipment = { battery, exportLimitW, connectionLimitW, durationMs: genesis.params.stepNominalMs };
  const limitsAt = createDeviceSteps(genesis, options);
  const trader = createTrader({ ...options, deviceSteps: limitsAt });
  let state: HomeState = { storedWh: battery.initialWh ?? 0, flexible: options.start?.stores.flexible ?? [] };
  let previous: MeteredStep | null = null;

  function runStep(step: number, { loadWh, pvWh }: HomeEnergy): HomeResult {
    const guide = { battery: trader.guide(step), flexibleWh: trader.flexibleWh(step) };
    return stepHome(equipment, state, { loadWh, pvWh, limits: limitsAt(step) }, guide);
  }

  return {
    news: trader.news,
    decide: trader.decide,
    record: trader.record,
    stores: () => state,
    preview: (step, realised) => ({
      following: trader.following,
      storedWh: state.storedWh,
      planned: runStep(step, realised),
    }),
    deliver(step, { loadWh, pvWh }) {
      const result = runStep(step, { loadWh, pvWh });
      state = result;

      // A node decides on the step after next while this one is still running, so it knows only the previous one.
      if (previous !== null) trader.learn(previous);
      previous = { step, loadWh: result.loadWh, pvWh, storedWh: result.storedWh, flexible: result.flexible };
      return result;
    },
  };
}
