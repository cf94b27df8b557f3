/** Cars and water heaters of a home that runs continuously. They hold their power for five minutes at a time. */
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { powerLimitWh } from '../battery.ts';
import { chargeWithin, type FlexibleCalendar, type FlexibleLoad, flexibleLimits } from '../flexible.ts';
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
  /** Cumulative energy that the connection did not let them charge in time; absent: 0. */
  readonly shortfallWh?: number | undefined;
}

interface Charged {
  readonly loads: readonly FlexibleLoad[];
  readonly calendar: FlexibleCalendar;
  /** The power that the connection leaves for the devices throughout an interval. */
  findRoomW(startMs: number, untilMs: number): number;
}

const IDLE: DeviceState = { chargedWh: 0, owedWh: 0, blockWh: 0, nextOwedWh: 0, plannedWh: 0 };

const idleAt = (utcMs: number): ChargingSnapshot => ({
  untilMs: Math.ceil(utcMs / BLOCK_MS) * BLOCK_MS,
  devices: [],
  plan: [],
});

/** Spreads the rest of a planned charge over the remaining time; without a plan, devices charge at once. */
function nextBlock(
  { loads, calendar, findRoomW }: Charged,
  { untilMs: startMs, devices, plan, shortfallWh = 0 }: ChargingSnapshot,
): ChargingSnapshot {
  const untilMs = startMs + BLOCK_MS;
  const entry = plan.find((planned) => planned.fromMs <= startMs && startMs < planned.untilMs);
  const before = loads.map((_, i) => devices[i] ?? IDLE);
  const doneWh = before.map(({ plannedWh }) => (entry && entry.fromMs <= startMs - BLOCK_MS ? plannedWh : 0));
  const wantedWh = entry?.chargeWh.map((totalWh, i) =>
    Math.ceil((totalWh - (doneWh[i] ?? 0)) / Math.ceil((entry.untilMs - startMs) / BLOCK_MS)),
  );

  const block = chargeWithin(
    powerLimitWh(findRoomW(startMs, untilMs), BLOCK_MS),
    loads.map((load) => flexibleLimits(load, calendar, startMs, untilMs)),
    before.map(({ nextOwedWh }) => ({ owedWh: nextOwedWh })),
    wantedWh ?? null,
  );

  const next = block.devices.map(
    ({ chargedWh, owedWh }, i): DeviceState => ({
      chargedWh: before[i]!.chargedWh + before[i]!.blockWh,
      owedWh: before[i]!.nextOwedWh,
      blockWh: chargedWh,
      nextOwedWh: owedWh,
      plannedWh: entry ? doneWh[i]! + chargedWh : 0,
    }),
  );
  const missedWh = shortfallWh + block.shortfallWh;
  return { untilMs, devices: next, plan, ...(missedWh > 0 && { shortfallWh: missedWh }) };
}

function checkCharging(saved: ChargingSnapshot): void {
  const hasLists = Array.isArray(saved?.devices) && Array.isArray(saved.plan);
  requireSnapshot(hasLists, 'it lacks the state of its car or water heater');

  const fields = Object.keys(IDLE) as (keyof DeviceState)[];
  const counters = [
    saved.untilMs / BLOCK_MS,
    saved.shortfallWh ?? 0,
    ...saved.devices.flatMap((device) => fields.map((field) => device?.[field])),
    ...saved.plan.flatMap((entry) => [entry?.fromMs, entry?.untilMs].concat(entry?.chargeWh)),
  ];
  const isCounter = (value: number) => Number.isSafeInteger(value) && value >= 0;
  requireSnapshot(counters.every(isCounter), 'a counter of its car or water heater is invalid');
}

export function createCharging(home: Charged, startMs: number, owed: HomeState['flexible'] = []) {
  let state: ChargingSnapshot = {
    ...idleAt(startMs),
    devices: owed.map(({ owedWh }) => ({ ...IDLE, owedWh, nextOwedWh: owedWh })),
  };

  return {
    /** The devices' total power, whole W. Instants must not go back before the current block. */
    wattsAt(utcMs: number): number {
      while (utcMs >= state.untilMs) state = nextBlock(home, state);
      return state.devices.reduce((watts, { blockWh }) => watts + (blockWh * HOUR_MS) / BLOCK_MS, 0);
    },
    /** For an instant of the current block: the cumulative charge, and the energy owed when the block began. */
    readAt: (utcMs: number) =>
      home.loads.map((_, i) => {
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
