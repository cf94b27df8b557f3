/** A member of a study: a simulated home whose decisions become orders. */

import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import type { Payloads } from '../../../chain/protocol/types.ts';
import type { HomeEnergy } from '../../../home/agent/home-forecast.ts';
import type { ChainNews, MarketView } from '../../../home/agent/interface.ts';
import type { Dispatcher } from '../../../home/agent/planning.ts';
import { createSimulatedHome, type SimulatedHome } from '../../../home/agent/simulated-home.ts';
import type { TraderOptions } from '../../../home/agent/trader.ts';
import type { StandAloneFlow } from '../../../home/analytics/kpi/stand-alone.ts';
import { DEFAULT_EFFICIENCY_BPS } from '../../../home/household/battery.ts';
import type { HomeModel, WarmStart } from '../../../home/household/model.ts';
import { createStandAloneHome, needsPlanner, shareForecast } from '../savings/stand-alone.ts';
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

type StudyFlow = HouseFlow & { readonly standAlone?: StandAloneFlow };

export interface StudyMember {
  /** Null if the energy is too small for an order, or the member is suspended. */
  order(step: number, view: MarketView): Payloads['order'] | null;
  /** Runs the home through the next step. */
  deliver(step: number, realised: HomeEnergy): StudyFlow;
  /** Absent for a former member. */
  readonly preview?: SimulatedHome['preview'] | undefined;
  news(news: ChainNews): void;
  /** The present state of the stores that this member simulates, and what its agent has learnt. */
  stores(): Partial<Pick<WarmStart, 'stores' | 'standAlone' | 'uncontrolled' | 'record'>>;
}

export function createStudyMember(options: TraderOptions): StudyMember {
  const home = createSimulatedHome(options);

  return {
    news: home.news,
    preview: home.preview,
    stores: () => ({ stores: home.stores(), record: home.record() }),
    order(step, view) {
      const { side, energyWh, limitMicroEurPerKwh } = home.decide(step, view);
      return side === 'none' ? null : { side: side === 'bid' ? BID : ASK, energyWh, limitMicroEurPerKwh };
    },
    deliver(step, realised) {
      const result = home.deliver(step, realised);
      const flow = flowOf(result, result.importWh - result.exportWh, result.storedWh);
      return Object.assign(flow, {
        flexibleWh: result.loadWh - realised.loadWh,
        curtailedWh: result.curtailedWh,
        shortfallWh: result.shortfallWh,
      });
    },
  };
}

/** A member whose flows include its home's stand-alone baseline. */
export function createComparedMember(options: TraderOptions, model: HomeModel | undefined): StudyMember {
  // A sole member's baseline must use exactly the same planner, whether or not planning pays.
  const isPlanned = options.community.hasOneMember() || needsPlanner(options, model);
  const forecast = isPlanned ? shareForecast(options.forecast) : null;
  const member = createStudyMember(forecast ? { ...options, forecast: forecast.member } : options);
  const planner = forecast && { ...options, forecast: forecast.alone, past: [], controller: undefined };
  const alone = createStandAloneHome(options, planner);

  return {
    news: member.news,
    preview: member.preview,
    stores: () => ({ ...member.stores(), ...alone.stores() }),
    order(step, view) {
      forecast?.reset();
      alone.decide(step, view);
      return member.order(step, view);
    },
    deliver(step, realised) {
      forecast?.reset();
      // Runs first, because the member's delivery trains the forecast.
      const standAlone = alone.deliver(step, realised);
      return Object.assign(member.deliver(step, realised), { standAlone });
    },
  };
}

/** A member whose stand-alone flows, by step, are known from another run of the same homes. */
export function createRecordedMember(
  options: TraderOptions,
  recorded: readonly StandAloneFlow[],
): StudyMember {
  const member = createStudyMember(options);
  return {
    ...member,
    deliver: (step, realised) =>
      Object.assign(member.deliver(step, realised), { standAlone: recorded[step]! }),
  };
}
