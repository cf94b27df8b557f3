/** A study member's battery: planned once a day, run by the daemon's own rule within the bounds of the plan. */

import { FORECAST_CAUTION_MICRO_EUR_PER_KWH, planDispatch } from '../../agent/dispatch.ts';
import type { HomeEnergy, HomeForecast } from '../../agent/home-forecast.ts';
import type { BatteryGuide } from '../../agent/interface.ts';
import type { Dispatcher } from '../../agent/planning.ts';
import { type Battery, type BatteryResult, greedyBattery } from '../../household/battery.ts';
import type { AggregatorPrices } from '../../market/tariff.ts';
import { batteryPowerW } from '../../protocol/households.ts';
import { BPS_ONE } from '../../protocol/units.ts';
import { HOUR_MS } from '../../util/time.ts';

/** The batteries of a study and how they are run. */
export interface StudyBattery {
  readonly dispatcher: Dispatcher;
  /** Round-trip efficiency, 1..10 000. */
  readonly efficiencyBps: number;
  /** Without a limit a battery fills and empties within a step. */
  readonly isPowerLimited: boolean;
}

/** As the daemon's agents and households have them (agent/prosumer.ts). */
export const NODE_BATTERY: StudyBattery = {
  dispatcher: 'look-ahead',
  efficiencyBps: 9000,
  isPowerLimited: true,
};
const WEAR_MICRO_EUR_PER_KWH = 5000;

export interface BatteryControl {
  /** Plans the steps from `first`, one per entry of the prices that the aggregator is expected to ask of this member. */
  plan(first: number, prices: readonly AggregatorPrices[]): void;
  /** Import less export that the member expects of a step, its battery as planned; and load and PV together. */
  expected(step: number): { imbalanceWh: number; turnoverWh: number };
  /** Lives through the next step. */
  deliver(step: number, realised: HomeEnergy): BatteryResult;
}

export function createBatteryControl(given: {
  batteryWh: number;
  durationMs: number;
  battery: StudyBattery;
  forecast: HomeForecast;
}): BatteryControl {
  const { batteryWh: capacityWh, durationMs, forecast } = given;
  const { dispatcher, efficiencyBps, isPowerLimited } = given.battery;
  const fillingWh = Math.ceil((capacityWh * BPS_ONE) / efficiencyBps);
  const fillingW = Math.ceil((fillingWh * HOUR_MS) / durationMs);
  const powerW = isPowerLimited ? batteryPowerW(capacityWh) : fillingW;
  const battery: Battery = {
    capacityWh,
    powerW,
    efficiencyBps,
    wearMicroEurPerKwh: WEAR_MICRO_EUR_PER_KWH,
  };
  let guides: (BatteryGuide | null)[] = [];
  let plannedFrom = 0;
  let storedWh = 0;
  let nextStep = 0;

  const balance = (step: number, netLoadWh: number, fromWh: number): BatteryResult =>
    greedyBattery(
      { netLoadWh, storedWh: fromWh, durationMs, capacityWh, powerW, efficiencyBps },
      guides[step - plannedFrom] ?? null,
    );
  /** The charge that the member expects before a step, from the one it knows. */
  const expectedStoredWh = (step: number): number => {
    let wh = storedWh;
    for (let at = nextStep; at < step; at++) {
      const { loadWh, pvWh } = forecast.forecast(at);
      wh = balance(at, loadWh - pvWh, wh).storedWh;
    }
    return wh;
  };

  return {
    plan(first, prices) {
      if (capacityWh === 0 || dispatcher === 'greedy') return;
      const startWh = expectedStoredWh(first);
      const intervals = prices.map((price, i) => {
        const { loadWh, pvWh } = forecast.forecast(first + i);
        const { buyMicroEurPerKwh, sellMicroEurPerKwh } = price;
        return { buyMicroEurPerKwh, sellMicroEurPerKwh, netLoadWh: loadWh - pvWh };
      });
      const flows = planDispatch(battery, startWh, intervals, {
        durationMs,
        mayChargeFromGrid: false,
        mayExportFromBattery: false,
        cautionMicroEurPerKwh: FORECAST_CAUTION_MICRO_EUR_PER_KWH,
      }).intervals;
      // What still stands of the last plan is kept until the new one begins.
      const kept = guides.slice(nextStep - plannedFrom, first - plannedFrom);
      const guided = flows.map((flow, i) => {
        const beforeWh = i === 0 ? startWh : flows[i - 1]!.storedWh;
        return guideOf({ battery, durationMs }, intervals[i]!.netLoadWh, beforeWh, flow.storedWh);
      });
      guides = [...kept, ...guided];
      plannedFrom = first - kept.length;
    },
    expected(step) {
      const { loadWh, pvWh } = forecast.forecast(step);
      const flow = balance(step, loadWh - pvWh, expectedStoredWh(step));
      return { imbalanceWh: flow.gridImportWh - flow.gridExportWh, turnoverWh: loadWh + pvWh };
    },
    deliver(step, realised) {
      const result = balance(step, realised.loadWh - realised.pvWh, storedWh);
      storedWh = result.storedWh;
      nextStep = step + 1;
      forecast.learn(step, realised);
      return result;
    },
  };
}

/** A bound where the plan does less than the seed's rule would, as the daemon's agents set it (agent/planning.ts). */
function guideOf(
  { battery, durationMs }: { battery: Battery; durationMs: number },
  netLoadWh: number,
  beforeWh: number,
  afterWh: number,
): BatteryGuide | null {
  const { capacityWh, powerW, efficiencyBps } = battery;
  const interval = { netLoadWh, storedWh: beforeWh, durationMs, capacityWh, powerW, efficiencyBps };
  const { storedWh } = greedyBattery(interval);
  if (afterWh === storedWh) return null;
  return afterWh > storedWh ? { floorWh: afterWh, capWh: capacityWh } : { floorWh: 0, capWh: afterWh };
}
