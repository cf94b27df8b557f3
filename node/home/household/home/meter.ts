import { WattmeshError } from '../../../platform/util/errors.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { type BatteryCommand, type BatteryLimits, batteryFlow } from '../battery.ts';
import { type HouseholdOptions, type HouseholdWorld, homeBattery, homeCalendar } from '../options.ts';
import { createPower, type HourTrace, integratePower, SLOT_MS } from '../power.ts';
import { checkSnapshot, requireSnapshot } from '../snapshot.ts';
import type { HouseholdAttributes } from './attributes.ts';
import { type ChargingSnapshot, createCharging, type PlannedCharge } from './charging.ts';

/** A home's device readings at an instant. Registers are cumulative since the meter's creation and never decrease. */
export interface HomeReading {
  readonly utcMs: number;
  /** Power at the meter: positive for import, negative for export. */
  readonly gridW: number;
  readonly loadW: number;
  readonly pvW: number;
  /** Positive while charging. */
  readonly batteryW: number;
  readonly importWh: number;
  readonly exportWh: number;
  /** Load includes cars and water heaters; PV excludes curtailed energy. */
  readonly loadWh: number;
  readonly pvWh: number;
  readonly curtailedWh: number;
  /** By car or water heater: its cumulative charge, and the energy that it still needs. */
  readonly flexible: readonly { readonly chargedWh: number; readonly owedWh: number }[];
  /** What the connection did not let them charge in time. */
  readonly shortfallWh: number;
  readonly storedWh: number;
  /** Energy lost in the battery. */
  readonly lossWh: number;
  readonly temperatureCentiC: number;
}

/** The complete state of a home's meter, JSON-serialisable; energies in W x ms. */
export interface HomeMeterSnapshot {
  readonly version: 2;
  /** The seed as decimal text: a snapshot is valid for one home only. */
  readonly seed: string;
  readonly untilMs: number;
  readonly load: number;
  readonly pv: number;
  readonly import: number;
  readonly export: number;
  readonly loss: number;
  readonly stored: number;
  /** Bounds on the battery in the slot that was read last, and from the next one on. */
  readonly floor: number;
  readonly cap: number;
  readonly nextFloor: number;
  readonly nextCap: number;
  /** Set-points for the same two periods; absent: none. */
  readonly setPoint?: SetPoint | undefined;
  readonly nextSetPoint?: SetPoint | undefined;
  /** Absent: 0. */
  readonly curtailed?: number | undefined;
  /** Absent without cars and water heaters. */
  readonly charging?: ChargingSnapshot | undefined;
}

interface SetPoint {
  readonly gridW: number;
  readonly untilMs: number;
}

interface Limits extends BatteryLimits {
  readonly capacity: number;
  /** Export limit per slot. */
  readonly mostExport: number;
  readonly connectionW: number;
  readonly setPoint?: SetPoint | undefined;
}

function limitsOf({ floorWh, capWh, gridW, untilMs }: BatteryCommand, unbounded: Limits): Limits {
  const inside = (wh: number) => Math.max(0, Math.min(unbounded.cap, Math.floor(wh) * HOUR_MS));
  const carried = (watts: number) => Math.max(-unbounded.connectionW, Math.min(unbounded.connectionW, watts));
  const setPoint =
    gridW === undefined || untilMs === undefined ? undefined : { gridW: carried(gridW), untilMs };
  return { ...unbounded, floor: inside(floorWh), cap: inside(capWh), setPoint };
}

/** Energy flows of the slot that begins at `startMs`, W x ms. */
function slotFlows(
  { load, pv }: { load: number; pv: number },
  stored: number,
  limits: Limits,
  startMs: number,
) {
  const { setPoint } = limits;
  const target = setPoint !== undefined && startMs < setPoint.untilMs ? setPoint.gridW * SLOT_MS : 0;
  let flow = batteryFlow(load - pv - target, stored, limits, Math.ceil);

  if (pv - load - flow.taken > limits.mostExport) {
    // The battery absorbs power that would be curtailed, regardless of its command.
    flow = batteryFlow(load - pv + limits.mostExport, stored, { ...limits, cap: limits.capacity }, Math.ceil);
  }

  const { taken, loss } = flow;
  const curtailed = Math.max(0, pv - load - taken - limits.mostExport);
  const grid = load - pv + curtailed + taken;

  return {
    load,
    pv: pv - curtailed,
    curtailed,
    import: Math.max(0, grid),
    export: Math.max(0, -grid),
    taken,
    loss,
  };
}

type Slot = ReturnType<typeof slotFlows>;
type Totals = Record<Exclude<keyof Slot, 'taken'> | 'stored', number>;

/** The average power that replaces a home's own in the slot that begins at an instant; undefined: none. */
export type StatedPower = (utcMs: number) => { importW: number; exportW: number } | undefined;

/** The home consumes what it imports and generates what it exports, and its battery rests. */
function stateSlot({ importW, exportW }: NonNullable<ReturnType<StatedPower>>): Slot {
  const load = importW * SLOT_MS;
  const pv = exportW * SLOT_MS;
  return { load, pv, curtailed: 0, import: load, export: pv, taken: 0, loss: 0 };
}

function addSlot(total: Totals, slot: Slot): void {
  total.load += slot.load;
  total.pv += slot.pv;
  total.curtailed += slot.curtailed;
  total.import += slot.import;
  total.export += slot.export;
  total.loss += slot.loss;
  total.stored += slot.taken - slot.loss;
}

/** Powers and registers `partMs` into a slot. */
function figuresIn(slot: Slot, total: Totals, partMs: number) {
  const wh = (before: number, gain: number) => Math.floor((before + (gain / SLOT_MS) * partMs) / HOUR_MS);
  return {
    gridW: Math.round((slot.import - slot.export) / SLOT_MS),
    loadW: slot.load / SLOT_MS,
    pvW: Math.round(slot.pv / SLOT_MS),
    batteryW: Math.round(slot.taken / SLOT_MS),
    importWh: wh(total.import, slot.import),
    exportWh: wh(total.export, slot.export),
    loadWh: wh(total.load, slot.load),
    pvWh: wh(total.pv, slot.pv),
    curtailedWh: wh(total.curtailed, slot.curtailed),
    storedWh: wh(total.stored, slot.taken - slot.loss),
    lossWh: wh(total.loss, slot.loss),
  };
}

/** The battery's limits when there is no command. */
function plainLimits(options: HouseholdOptions<unknown>): Limits {
  const { capacityWh, powerW, efficiencyBps } = homeBattery(options);
  const capacity = capacityWh * HOUR_MS;
  const mostExport = (options.model?.exportLimitW ?? Number.POSITIVE_INFINITY) * SLOT_MS;
  const connectionW = options.model?.connectionLimitW ?? Number.POSITIVE_INFINITY;
  return {
    throughput: powerW * SLOT_MS,
    floor: 0,
    cap: capacity,
    capacity,
    efficiencyBps,
    mostExport,
    connectionW,
  };
}

/** The home's cars and water heaters, which hold a power that fits the connection beside the highest other load. */
function createDevices<Attributes>(
  options: HouseholdOptions<Attributes>,
  world: HouseholdWorld<Attributes>,
  hourAt: (index: number) => HourTrace,
  startMs: number,
) {
  const { flexible: loads = [], connectionLimitW, start } = options.model ?? {};

  const findRoomW = (fromMs: number, untilMs: number): number => {
    let roomW = Number.POSITIVE_INFINITY;
    if (connectionLimitW === undefined) return roomW;

    for (let atMs = fromMs; atMs < untilMs; atMs += SLOT_MS) {
      const { load, pv } = integratePower(hourAt, atMs, atMs + SLOT_MS);
      roomW = Math.min(roomW, connectionLimitW - (load - pv) / SLOT_MS);
    }
    return roomW;
  };

  return createCharging(
    { loads, calendar: homeCalendar(options, world), findRoomW },
    startMs,
    start?.stores.flexible,
  );
}

export interface HomeMeter {
  /**
   * Reads the meter at an instant. Throws HOUSEHOLD_TIME_PASSED if it precedes the ten-second slot read last. Results
   * do not depend on which instants are read, so a lost reading loses no energy.
   */
  readAt(utcMs: number): HomeReading;
  /** Sets the battery command, effective from the next slot. */
  bound(bounds: BatteryCommand | null): void;
  /** Sets the plan for cars and water heaters, effective within five minutes. Outside it they charge at once. */
  follow(plan: readonly PlannedCharge[]): void;
  /** The state at the start of the slot that was read last. */
  snapshot(): HomeMeterSnapshot;
  /** Resumes from a snapshot of the same home; throws HOUSEHOLD_SNAPSHOT_INVALID. */
  restore(snapshot: HomeMeterSnapshot): void;
}

function checkMeterSnapshot(snapshot: HomeMeterSnapshot, seed: bigint, capacity: number): void {
  const {
    version: _version,
    seed: _seed,
    setPoint,
    nextSetPoint,
    charging: _charging,
    curtailed = 0,
    ...fields
  } = snapshot;

  for (const point of [setPoint, nextSetPoint]) {
    const isValid = point === undefined || [point?.gridW, point?.untilMs].every(Number.isSafeInteger);
    requireSnapshot(isValid, 'its set-point is not in whole W and ms');
  }

  const counters = Object.values(fields);
  checkSnapshot({ ...snapshot, counters: [...counters, curtailed] }, { version: 2, seed, capacity });
  requireSnapshot(counters.length === 11, `it has ${counters.length} counters, expected 11`);
  requireSnapshot(snapshot.untilMs % SLOT_MS === 0, 'it does not end on a slot boundary');
}

function refuseTime(utcMs: number, untilMs: number): never {
  throw new WattmeshError({
    code: 'HOUSEHOLD_TIME_PASSED',
    message: 'the meter cannot be read at a time before its last reading',
    remedy: 'read the meter at whole milliseconds, in order',
    details: { utcMs, untilMs },
  });
}

/**
 * A home whose meter runs continuously, in ten-second slots. Without devices and curtailment, load and PV equal those of
 * `createHousehold` with the same seed, exactly in W x ms.
 * Import and export are metered per slot, so both may grow within an hour; the battery reacts
 * to realised power, without look-ahead. Registers count from `startMs`, rounded down to a slot. A read long after the
 * previous one simulates the time in between (about 0.1 ms per hour).
 */
export function createHomeMeter<Attributes extends HouseholdAttributes>(
  options: HouseholdOptions<Attributes>,
  world: HouseholdWorld<Attributes>,
  startMs: number,
  statedAt?: StatedPower,
): HomeMeter {
  const hourAt = createPower(options, world);
  const devices = options.model?.flexible ?? [];
  const unbounded = plainLimits(options);
  let limits = unbounded;
  let next = unbounded;
  /** Energy flows of the current slot, W x ms. */
  let slot: Slot;

  const stored = homeBattery(options).initialWh * HOUR_MS;
  const total: Totals = { load: 0, pv: 0, curtailed: 0, import: 0, export: 0, loss: 0, stored };
  let untilMs = startMs - (startMs % SLOT_MS);
  /** Start of the slot that `slot` describes. */
  let slotMs = Number.NaN;
  const charging = createDevices(options, world, hourAt, untilMs);

  const enter = (): void => {
    if (slotMs !== untilMs) {
      const energy = integratePower(hourAt, untilMs, untilMs + SLOT_MS);
      energy.load += charging.wattsAt(untilMs) * SLOT_MS;
      slot = slotFlows(energy, total.stored, limits, untilMs);
      slotMs = untilMs;
    }

    // A power may be stated after the meter was read at the slot's very start.
    const stated = statedAt?.(untilMs);
    if (stated !== undefined) slot = stateSlot(stated);
  };

  return {
    readAt(utcMs) {
      if (!Number.isSafeInteger(utcMs) || utcMs < untilMs) refuseTime(utcMs, untilMs);

      for (enter(); utcMs - untilMs >= SLOT_MS; enter()) {
        addSlot(total, slot);
        untilMs += SLOT_MS;
        limits = next;
      }

      const { temperatureCentiC } = hourAt(Math.floor(untilMs / HOUR_MS));
      const flexible = charging.readAt(utcMs);
      const { shortfallWh = 0 } = charging.snapshot();
      return { utcMs, ...figuresIn(slot, total, utcMs - untilMs), flexible, shortfallWh, temperatureCentiC };
    },
    follow: charging.follow,
    bound(bounds) {
      next = bounds === null ? unbounded : limitsOf(bounds, unbounded);
    },
    snapshot: () => ({
      version: 2,
      seed: options.seed.toString(),
      untilMs,
      ...total,
      curtailed: total.curtailed || undefined,
      charging: devices.length > 0 ? charging.snapshot() : undefined,
      floor: limits.floor,
      cap: limits.cap,
      nextFloor: next.floor,
      nextCap: next.cap,
      setPoint: limits.setPoint,
      nextSetPoint: next.setPoint,
    }),
    restore(snapshot) {
      checkMeterSnapshot(snapshot, options.seed, unbounded.capacity);
      charging.restore(snapshot.charging, snapshot.untilMs);

      const { load, pv, loss, stored, curtailed = 0 } = snapshot;
      Object.assign(total, {
        load,
        pv,
        curtailed,
        import: snapshot.import,
        export: snapshot.export,
        loss,
        stored,
      });

      limits = { ...unbounded, floor: snapshot.floor, cap: snapshot.cap, setPoint: snapshot.setPoint };
      next = {
        ...unbounded,
        floor: snapshot.nextFloor,
        cap: snapshot.nextCap,
        setPoint: snapshot.nextSetPoint,
      };

      untilMs = snapshot.untilMs;
      // Makes the next read compute its slot again.
      slotMs = Number.NaN;
    },
  };
}
