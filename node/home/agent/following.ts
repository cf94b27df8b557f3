/** How far a battery may leave its plan to cancel the flow at the community's main meter. */

import { stepHome } from '../household/step.ts';
import {
  type Control,
  findPlannedWh,
  guideOf,
  limitGridWh,
  MAX_REPORT_AGE,
  projectWh,
} from './battery-state.ts';
import type { Following, Leeway, LiveHome } from './interface.ts';
import { planBattery } from './planning.ts';

function findLeeway(control: Control, step: number, live: LiveHome): Leeway | null {
  const basis = control.bookings.get(step)?.basis;
  if (!basis || control.storedWh === null) return null;

  const { values, index, forecast } = basis;
  const earlier = { from: Math.max(control.nextStep, step - MAX_REPORT_AGE), until: step };
  const { storedWh = projectWh(control, earlier, 0), netLoadWh = forecast.loadWh - forecast.pvWh } = live;
  const energy = { loadWh: Math.max(0, netLoadWh), pvWh: Math.max(0, -netLoadWh) };
  const plan = planBattery(values, index, { ...forecast, ...energy });

  // A flow that pays even at the supplier's price is kept, whatever the neighbours do.
  const supplierWh = plan.gridWh(storedWh);
  const plannedWh = findPlannedWh(control, step);
  const { exportWh, importWh } = plan.poolRange(storedWh);
  const leastWh = supplierWh > 0 ? supplierWh : Math.min(-exportWh, plannedWh, supplierWh);
  const mostWh = supplierWh < 0 ? supplierWh : Math.max(importWh, plannedWh, supplierWh);

  const { battery, exportLimitW, genesis } = control;
  const equipment = { battery, exportLimitW, durationMs: genesis.params.stepNominalMs };
  const guideAt = (gridWh: number) => guideOf(control, step, gridWh);
  return {
    plannedWh,
    leastWh: limitGridWh(control, step, leastWh, netLoadWh),
    mostWh: limitGridWh(control, step, mostWh, netLoadWh),
    netLoadWh,
    share: basis.share,
    guideAt,
    predictFlowWh(gridWh) {
      const guide = { battery: guideAt(gridWh), flexibleWh: null };
      const flow = stepHome(equipment, { storedWh, flexible: [] }, { ...energy, limits: [] }, guide);
      return flow.importWh - flow.exportWh;
    },
  };
}

export function createFollowing(control: Control): Following {
  return {
    findLeeway: (step, live) => findLeeway(control, step, live),
    follow(step, gridWh) {
      const booking = control.bookings.get(step);
      if (booking !== undefined) booking.followedWh = gridWh;
    },
  };
}
