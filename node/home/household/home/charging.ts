/** Cars and water heaters of a home that runs continuously. They hold their power for five minutes at a time. */
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { chargeFlexible, type FlexibleCalendar, type FlexibleLoad, flexibleLimits } from '../flexible.ts';
import { requireSnapshot } from '../snapshot.ts';
import type { HomeState } from '../step.ts';

const BLOCK_MS = 5 * MINUTE_MS;

/** The agent's planned charge for each device between two UTC instants. */
export interface PlannedCharge {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly chargeWh: readonly number[];
}

/** Energies are whole Wh. */
interface DeviceState {
  /** At the start of the current block; `chargedWh` is cumulative. */
  readonly chargedWh: number;
  readonly owedWh: number;
  /** The current block's charge, and the energy still owed after it. */
  readonly blockWh: number;
  readonly nextOwedWh: number;
  /** Charged under the current entry of the plan, this block included. */
  readonly plannedWh: number;
}

export interface ChargingSnapshot {
  /** End of the current block. */
  readonly untilMs: number;
  readonly devices: readonly DeviceState[];
  readonly plan: readonly PlannedCharge[];
}

const IDLE: DeviceState = { chargedWh: 0, owedWh: 0, blockWh: 0, nextOwedWh: 0, plannedWh: 0 };

const idleAt = (utcMs: number): ChargingSnapshot => ({
  untilMs: Math.ceil(utcMs / BLOCK_MS) * BLOCK_MS,
  devices: [],
  plan: [],
});

/** Spreads the rest of a planned charge over the remaining time; without a plan, devices charge at once. */
function nextBlock(
  loads: readonly FlexibleLoad[],
  calendar: FlexibleCalendar,
  { untilMs: startMs, devices, plan }: ChargingSnapshot,
): ChargingSnapshot {
  const untilMs = startMs + BLOCK_MS;
  const entry = plan.find((planned) => planned.fromMs <= startMs && startMs < planned.untilMs);
  const next = loads.map((load, i): DeviceState => {
    const before = devices[i] ?? IDLE;
    const doneWh = entry && entry.fromMs <= startMs - BLOCK_MS ? before.plannedWh : 0;
    const totalWh = entry?.chargeWh[i];
    const wantedWh =
      totalWh === undefined
        ? undefined
        : Math.ceil((totalWh - doneWh) / Math.ceil((entry!.untilMs - startMs) / BLOCK_MS));
    const limits = flexibleLimits(load, calendar, startMs, untilMs);
    const { chargedWh, owedWh } = chargeFlexible(limits, before.nextOwedWh, wantedWh);
    return {
      chargedWh: before.chargedWh + before.blockWh,
      owedWh: before.nextOwedWh,
      blockWh: chargedWh,
      nextOwedWh: owedWh,
      plannedWh: entry ? doneWh + chargedWh : 0,
    };
  });
  return { untilMs, devices: next, plan };
}

function checkCharging(saved: ChargingSnapshot): void {
  const hasLists = Array.isArray(saved?.devices) && Array.isArray(saved.plan);
  requireSnapshot(hasLists, 'it lacks the state of its car or water heater');
  const fields = Object.keys(IDLE) as (keyof DeviceState)[];
  const counters = [
    saved.untilMs / BLOCK_MS,
    ...saved.devices.flatMap((device) => fields.map((field) => device?.[field])),
    ...saved.plan.flatMap((entry) => [entry?.fromMs, entry?.untilMs].concat(entry?.chargeWh)),
  ];
  const isCounter = (value: number) => Number.isSafeInteger(value) && value >= 0;
  requireSnapshot(counters.every(isCounter), 'a counter of its car or water heater is invalid');
}

export function createCharging(
  loads: readonly FlexibleLoad[],
  calendar: FlexibleCalendar,
  startMs: number,
  owed: HomeState['flexible'] = [],
) {
  let state: ChargingSnapshot = {
    ...idleAt(startMs),
    devices: owed.map(({ owedWh }) => ({ ...IDLE, owedWh, nextOwedWh: owedWh })),
  };
  return {
    /** The devices' total power, whole W. Instants must not go back before the current block. */
    wattsAt(utcMs: number): number {
      while (utcMs >= state.untilMs) state = nextBlock(loads, calendar, state);
      return state.devices.reduce((watts, { blockWh }) => watts + (blockWh * HOUR_MS) / BLOCK_MS, 0);
    },
    /** For an instant of the current block: the cumulative charge, and the energy owed when the block began. */
    readAt: (utcMs: number) =>
      loads.map((_, i) => {
        const { chargedWh, owedWh, blockWh } = state.devices[i] ?? IDLE;
        const partWh = Math.floor((blockWh * (utcMs - state.untilMs + BLOCK_MS)) / BLOCK_MS);
        return { chargedWh: chargedWh + partWh, owedWh };
      }),
    /** Takes effect with the next block. */
    follow(plan: readonly PlannedCharge[]): void {
      state = { ...state, plan };
    },
    snapshot: (): ChargingSnapshot => state,
    /** Without a saved state, the devices start at `utcMs`. Throws HOUSEHOLD_SNAPSHOT_INVALID. */
    restore(saved: ChargingSnapshot | undefined, utcMs: number): void {
      if (saved !== undefined) checkCharging(saved);
      requireSnapshot(
        Math.abs((saved?.untilMs ?? utcMs) - utcMs) <= BLOCK_MS,
        'its devices have another time',
      );
      state = saved ?? idleAt(utcMs);
    },
  };
}
