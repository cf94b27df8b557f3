/** Self-balancing: what the battery does in the steps to come, and what is left to trade. */

import type { Battery } from '../household/battery.ts';
import { stepAt } from '../market/windows.ts';
import type { Genesis } from '../protocol/types.ts';
import { DAY_MS } from '../util/time.ts';
import type { Beliefs, StepForecast } from './beliefs.ts';
import { FORECAST_CAUTION_MICRO_EUR_PER_KWH, greedyDispatch, planDispatch } from './dispatch.ts';
import type { BatteryGuide, Decision, MarketView } from './interface.ts';

export const DISPATCHERS = ['look-ahead', 'greedy'] as const;
export type Dispatcher = (typeof DISPATCHERS)[number];

/** The plan of one step. */
export interface StepPlan extends StepForecast {
  readonly storedBeforeWh: number;
  readonly storedAfterWh: number;
  /** Load minus PV after the battery. */
  readonly imbalanceWh: number;
  readonly guide: BatteryGuide | null;
  readonly battery: Decision['battery'];
}

/**
 * Plans from the charge that was metered last, over the steps between and a day beyond, and gives the wanted step. The
 * battery never charges from the grid nor feeds into it: what it may do is leave its charge, or its room, for later. One
 * whose charge nobody tells is left to itself.
 */
export function planStep(
  given: { genesis: Genesis; battery: Battery; dispatcher: Dispatcher; beliefs: Beliefs },
  step: number,
  view: MarketView,
): StepPlan {
  const { genesis, dispatcher, beliefs } = given;
  const toldWh = beliefs.storedWh();
  const battery = toldWh === null ? { ...given.battery, capacityWh: 0 } : given.battery;
  const { stepNominalMs } = genesis.params;
  const from = Math.min(step, Math.max(beliefs.nextStep(), Math.max(0, stepAt(genesis, view.clockMs) - 1)));
  const end = step + Math.ceil(DAY_MS / stepNominalMs);
  const forecasts: StepForecast[] = [];
  for (let at = from; at < end; at++) forecasts.push(beliefs.forecast(at, view));
  const storedWh = Math.min(toldWh ?? 0, battery.capacityWh);
  const options = { durationMs: stepNominalMs, mayChargeFromGrid: false, mayExportFromBattery: false };
  const greedy = greedyDispatch(battery, storedWh, forecasts, options).intervals;
  const chosen =
    dispatcher === 'greedy'
      ? greedy
      : planDispatch(battery, storedWh, forecasts, {
          ...options,
          cautionMicroEurPerKwh: FORECAST_CAUTION_MICRO_EUR_PER_KWH,
        }).intervals;
  const at = step - from;
  const flow = chosen[at]!;
  const storedBeforeWh = at === 0 ? storedWh : chosen[at - 1]!.storedWh;
  const forecast = forecasts[at]!;
  return {
    ...forecast,
    storedBeforeWh,
    storedAfterWh: flow.storedWh,
    imbalanceWh: flow.gridImportWh - flow.gridExportWh,
    ...guideOf({ battery, forecast, durationMs: stepNominalMs }, storedBeforeWh, flow.storedWh),
  };
}

/** A bound where the plan does less than the seed's rule would, so that forecast errors go to the battery first. */
function guideOf(
  given: { battery: Battery; forecast: StepForecast; durationMs: number },
  beforeWh: number,
  afterWh: number,
): { guide: BatteryGuide | null; battery: Decision['battery'] } {
  const { battery, forecast, durationMs } = given;
  const options = { durationMs, mayChargeFromGrid: false, mayExportFromBattery: false };
  const [greedy] = greedyDispatch(battery, beforeWh, [forecast], options).intervals;
  if (afterWh === greedy!.storedWh) return { guide: null, battery: 'greedy' };
  return afterWh > greedy!.storedWh
    ? { guide: { floorWh: afterWh, capWh: battery.capacityWh }, battery: 'keeps' }
    : { guide: { floorWh: 0, capWh: afterWh }, battery: 'leaves-room' };
}
