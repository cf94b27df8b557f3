/** Flats and two batteries behind a main meter that fails in turn, with a plan that never changes. */

import type { Genesis } from '../../../../chain/protocol/types.ts';
import type { ChainNews, Following, Leeway } from '../../../../home/agent/interface.ts';
import { sum } from '../../../../platform/util/sums.ts';
import { HOUR_MS, MINUTE_MS } from '../../../../platform/util/time.ts';
import { createMainMeterFlow } from '../main-meter-flow.ts';
import type { MainMeterStep } from '../step-log.ts';
import {
  type BuildingFaults,
  createMeterDevice,
  createSteeredHome,
  settleFlows,
  TICK_MS,
} from './building.ts';

const battery = { capacityWh: 100_000_000, powerW: 10_000, efficiencyBps: 9000 };

export interface Scenario {
  /** The meter's faults, each for a number of steps. */
  readonly phases: readonly (readonly [BuildingFaults, number])[];
  /** The flats' load less PV; default 3 kW. */
  readonly loadW?: (minute: number) => number;
  /** Each battery's plan; default: to sell 1 kW. */
  readonly plannedW?: number;
  readonly stepMs?: number;
  readonly sharedConnectionW?: number;
  /** The nodes restart at these minutes. */
  readonly restarts?: readonly number[];
}

function createMemory() {
  const entries: MainMeterStep[] = [];
  return {
    meterId: 'building',
    log: { read: () => entries, append: (entry: MainMeterStep) => void entries.push(entry) },
  };
}

/** One entry per step: the flow at the connection, and the first node's cause of distrust at its end. */
export function runFaultyBuilding(scenario: Scenario) {
  const { phases, loadW = () => 3000, plannedW = -1000, stepMs = HOUR_MS, sharedConnectionW } = scenario;
  const genesis = {
    params: { calendarStartMs: 0, stepNominalMs: stepMs, stepMs },
    policy: { tariff: {} },
  } as Genesis;
  const toWh = (watts: number): number => (watts * stepMs) / HOUR_MS;
  const leeway: Leeway = {
    ...{ plannedWh: toWh(plannedW), leastWh: toWh(-10_000), mostWh: toWh(10_000), netLoadWh: 0, share: 0.5 },
    guideAt: (gridWh) => ({ floorWh: 0, capWh: battery.capacityWh, gridWh }),
    predictFlowWh: (gridWh) => gridWh,
  };
  const following: Following = { follow() {}, findLeeway: () => leeway };

  const memories = [createMemory(), createMemory()];
  const startNodes = () => {
    const meter = createMainMeterFlow(genesis.params);
    const given = { genesis, meter, battery, following, sharedConnectionW, findConnectionW: () => 11_000 };
    return { meter, homes: memories.map((memory) => createSteeredHome({ ...given, memory })) };
  };
  let nodes = startNodes();
  const device = createMeterDevice({ read: (atMs, netWh) => nodes.meter.read(atMs, netWh) });
  let unsettled: ChainNews['settled'] = [];

  return phases
    .flatMap(([faults, steps]) => Array<BuildingFaults>(steps).fill(faults))
    .map((faults, step) => {
      const flowsWh = [0, 0, 0];
      let peakW = 0;
      for (let atMs = step * stepMs; atMs < (step + 1) * stepMs; atMs += TICK_MS) {
        if (scenario.restarts?.includes(atMs / MINUTE_MS)) nodes = startNodes();
        device.send(atMs, faults);

        const homesW = [loadW(atMs / MINUTE_MS), ...nodes.homes.map((home) => home.tick(atMs, 0, 0))];
        device.count(homesW, faults);
        for (const [i, watts] of homesW.entries()) flowsWh[i]! += (watts * TICK_MS) / HOUR_MS;
        peakW = Math.max(peakW, Math.abs(sum(homesW)));
      }

      for (const { mainMeter } of nodes.homes) mainMeter.onSettled(unsettled);
      unsettled = settleFlows(step, flowsWh, faults.findOffline?.(step));
      return {
        meanW: (sum(flowsWh) * HOUR_MS) / stepMs,
        peakW,
        cause: nodes.homes[0]!.mainMeter.findFault()?.cause,
      };
    });
}
