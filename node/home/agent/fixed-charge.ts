/** A step in which a controller has fixed the battery's energy. */
import { chargeLossWh, powerLimitWh } from '../household/battery.ts';
import { bookingOf, type Control, MAX_REPORT_AGE, projectWh, run } from './battery-state.ts';
import type { BatteryGuide, Decision } from './interface.ts';

export interface FixedCharge {
  readonly chargeWh: number;
  /** The battery takes the meter no further than these. */
  readonly importWh: number;
  readonly exportWh: number;
}

type Forecast = Pick<Decision, 'loadWh' | 'pvWh' | 'storedBeforeWh'>;

/** Replaces the step's plan, and returns the flows that are then expected. */
export function fixCharge(control: Control, step: number, plan: Forecast, asked: FixedCharge) {
  const { battery, reserveWh, genesis } = control;
  const { loadWh, pvWh, storedBeforeWh } = plan;
  const netLoadWh = loadWh - pvWh;
  const powerWh = powerLimitWh(battery.powerW, genesis.params.stepNominalMs);

  // Only the home itself may use the reserve.
  const spareWh = reserveWh === 0 ? powerWh : Math.max(0, storedBeforeWh - reserveWh, netLoadWh);
  const chargeWh = Math.max(-Math.min(powerWh, spareWh), Math.min(powerWh, asked.chargeWh)) || 0;

  // With the set-point at the meter's limit, the energy does not depend on the home's load or PV.
  const limitWh = chargeWh < 0 ? -asked.exportWh : asked.importWh;

  // The reserve follows the real load instead, because a load below its forecast would export it.
  const usesReserve = reserveWh > 0 && chargeWh < 0 && storedBeforeWh + chargeWh < reserveWh;
  const gridWh = usesReserve ? 0 : limitWh;
  const fixed = { floorWh: 0, capWh: battery.capacityWh, gridWh, chargeWh };
  Object.assign(bookingOf(control, step), { fixed, netLoadWh, basis: null, offeredWh: 0, expectedWh: 0 });

  const flow = run(control, plan, storedBeforeWh, fixed);
  const greedy = run(control, plan, storedBeforeWh, null);
  const deviation = flow.storedWh > greedy.storedWh ? 'keeps' : 'leaves-room';
  return {
    storedAfterWh: flow.storedWh,
    imbalanceWh: flow.gridImportWh - flow.gridExportWh,
    battery: flow.storedWh === greedy.storedWh ? 'greedy' : deviation,
    offer: null,
  } as const;
}

/** A real battery takes no energy target, so its bounds stop it at the charge that this energy leads to. */
export function boundFixedCharge(control: Control, step: number, guide: BatteryGuide): BatteryGuide {
  const { capacityWh, efficiencyBps } = control.battery;
  const { chargeWh = 0 } = guide;

  // A floor is sent only up to the charge that is certain, so the import set-point is what prevents discharging.
  if (chargeWh === 0) return { ...guide, floorWh: 0, capWh: 0 };

  const startWh = projectWh(
    control,
    { from: Math.max(control.nextStep, step - MAX_REPORT_AGE), until: step },
    0,
  );
  const lossWh = chargeLossWh(Math.max(0, chargeWh), efficiencyBps);
  const endWh = Math.max(0, Math.min(capacityWh, startWh + chargeWh - lossWh));
  return { ...guide, floorWh: endWh, capWh: endWh };
}
