/** Battery physics, shared by the simulated homes and by the agents that plan for them. */
import { BPS_ONE } from '../../chain/protocol/units.ts';
import { assert } from '../../platform/util/errors.ts';
import { HOUR_MS } from '../../platform/util/time.ts';

/** A battery's limits and operating cost. */
export interface Battery {
  readonly capacityWh: number;
  /** Greatest charging and discharging power at the terminals. */
  readonly powerW: number;
  /** Round-trip efficiency, 1..10 000; all of the loss is taken while charging. */
  readonly efficiencyBps: number;
  /** Degradation cost per discharged kWh, >= 0. */
  readonly wearMicroEurPerKwh: number;
}

/** One interval of one battery; all numbers are integers. */
export interface BatteryInterval {
  /** Load minus PV, signed Wh. */
  readonly netLoadWh: number;
  /** Charge at the start, 0..capacityWh. */
  readonly storedWh: number;
  readonly capacityWh: number;
  /** Greatest charging and discharging power at the terminals. */
  readonly powerW: number;
  /** Nominal length of the interval. */
  readonly durationMs: number;
  /** Round-trip efficiency, 1..10 000; all of the loss is taken while charging. */
  readonly efficiencyBps: number;
}

/** Energy flows of the interval, all >= 0 Wh; at most one of import and export is non-zero. */
export interface BatteryResult {
  readonly storedWh: number;
  readonly gridImportWh: number;
  readonly gridExportWh: number;
  readonly lossWh: number;
}

/** Limits on the state of charge, set by the home's agent. */
export interface BatteryBounds {
  /** Discharging stops at this level. */
  readonly floorWh: number;
  /** Charging stops at this level. */
  readonly capWh: number;
}

/** The agent's instruction for one step. */
export interface BatteryGuide extends BatteryBounds {
  /** Set-point for import minus export at the meter; default 0. */
  readonly gridWh?: number;
  /** The load less PV that the set-point was planned for; absent: not planned. */
  readonly netLoadWh?: number;
  /** Replaces the bounds: the battery takes at most this energy, or gives it if it is negative. */
  readonly chargeWh?: number;
}

/** The same for a battery that runs continuously. */
export interface BatteryCommand extends BatteryBounds {
  /** Power at which the battery holds the meter, positive for import; default 0. */
  readonly gridW?: number | undefined;
  /** The command expires at this instant, UTC ms, so that a node failure can neither drain nor block the battery. */
  readonly untilMs?: number | undefined;
}

export const DEFAULT_WEAR_MICRO_EUR_PER_KWH = 5000;
export const DEFAULT_EFFICIENCY_BPS = 9000;

/** Greatest energy through the terminals in an interval, rounded down: below 1 Wh in very short intervals it is 0. */
export function powerLimitWh(powerW: number, durationMs: number): number {
  return Math.floor((powerW * durationMs) / HOUR_MS);
}

/** Energy lost when `takenWh` >= 0 are taken at the terminals, rounded down. */
export function chargeLossWh(takenWh: number, efficiencyBps: number): number {
  return Math.floor((takenWh * (BPS_ONE - efficiencyBps)) / BPS_ONE);
}

/** Limits of one interval, in the energy unit of the caller. */
export interface BatteryLimits {
  /** Maximum energy through the terminals. */
  readonly throughput: number;
  readonly floor: number;
  readonly cap: number;
  readonly efficiencyBps: number;
}

/**
 * Self-consumption control in any integer energy unit: covers a deficit from the battery and stores a surplus.
 * `taken` is the energy into the terminals (negative when discharging), `grid` is import minus export.
 * `roundFill` rounds the energy needed to reach the cap.
 */
export function batteryFlow(
  netLoad: number,
  stored: number,
  { throughput, floor, cap, efficiencyBps }: BatteryLimits,
  roundFill = Math.floor,
): { taken: number; loss: number; grid: number } {
  if (netLoad >= 0) {
    const given = Math.max(0, Math.min(netLoad, throughput, stored - floor));
    return { taken: -given, loss: 0, grid: netLoad - given };
  }
  const room = Math.max(0, cap - stored);
  const taken = Math.min(-netLoad, throughput, roundFill((room * BPS_ONE) / efficiencyBps));
  return { taken, loss: Math.max(chargeLossWh(taken, efficiencyBps), taken - room), grid: netLoad + taken };
}

/**
 * `batteryFlow` for one interval in whole Wh, under an optional guide.
 * Conserves exactly: load + export + (stored after - stored before) + loss = PV + import.
 * The charging loss is rounded down (less than 1 Wh per interval), so a battery can always be filled.
 * Asserts integer inputs in their ranges.
 */
export function greedyBattery(interval: BatteryInterval, guide: BatteryGuide | null = null): BatteryResult {
  const { netLoadWh, storedWh, capacityWh, efficiencyBps } = interval;
  assert(Number.isSafeInteger(netLoadWh), 'netLoadWh is an integer');
  assert(Number.isSafeInteger(capacityWh) && capacityWh >= 0, 'capacityWh is an integer >= 0');
  assert(
    Number.isSafeInteger(storedWh) && storedWh >= 0 && storedWh <= capacityWh,
    'storedWh fits the capacity',
  );
  assert(interval.powerW >= 0 && interval.durationMs >= 0, 'power and duration are >= 0');
  assert(
    Number.isInteger(efficiencyBps) && efficiencyBps >= 1 && efficiencyBps <= BPS_ONE,
    'efficiencyBps in 1..10000',
  );

  const powerWh = powerLimitWh(interval.powerW, interval.durationMs);
  const chargeWh = guide?.chargeWh;
  const bounds =
    chargeWh === undefined
      ? guide
      : chargeWh < 0
        ? { floorWh: 0, capWh: storedWh }
        : { floorWh: storedWh, capWh: capacityWh };
  const { taken, loss } = batteryFlow(netLoadWh - (guide?.gridWh ?? 0), storedWh, {
    throughput: chargeWh === undefined ? powerWh : Math.min(powerWh, Math.abs(chargeWh)),
    floor: Math.max(0, bounds?.floorWh ?? 0),
    cap: Math.min(capacityWh, bounds?.capWh ?? capacityWh),
    efficiencyBps,
  });

  const grid = netLoadWh + taken;
  return {
    storedWh: storedWh + taken - loss,
    gridImportWh: Math.max(0, grid),
    gridExportWh: Math.max(0, -grid),
    lossWh: loss,
  };
}
