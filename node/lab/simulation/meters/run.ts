/** Publishes the readings of simulated meters. */
import { setImmediate } from 'node:timers/promises';
import { FEEDER_METER } from '../../../daemon/roles/metering/metering.ts';
import type { HomeMeter, HomeReading } from '../../../home/household/home/meter.ts';
import type { HomeFigures } from '../../../home/metering/home-link.ts';
import type { MeterFigures } from '../../../home/metering/publisher.ts';
import { timeText } from '../../../outputs/reports/format.ts';
import { isLackOfSpace } from '../../../platform/files/no-space.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { countText } from '../../../platform/util/text.ts';
import type { SimulatedMeter } from './homes.ts';
import type { MeterPort, SimulateMetersArguments, SimulateMetersPorts } from './interface.ts';
import { type Prepared, prepare } from './prepare.ts';

interface Progress {
  readings: number;
  /** Readings skipped because the simulator fell behind; their energy is in the next registers. */
  skipped: number;
  /** Simulated instant of the last reading; null: there was none. */
  lastMs: number | null;
}

export interface MetersSummary extends Readonly<Progress> {
  readonly meters: number;
  /** Sum over all meters. */
  readonly importWh: number;
  readonly exportWh: number;
  /** Whether all readings were delivered. */
  readonly settled: boolean;
}
/** Readings are skipped when the simulator falls further behind than this. */
const MOST_LATE_MS = 5000;
/** With `--speed 0`, the meters pause while more readings than this are in flight. */
const MOST_WAITING = 2000;
const WAIT_MS = 5;
const SAVE_EVERY_MS = 30_000;
const SPACE_RETRY_MS = 1000;
const SETTLE_MS = 10_000;

/** The published fields of a reading. */
function figuresOf({ utcMs, importWh, exportWh, gridW, pvW, temperatureCentiC }: HomeReading): MeterFigures {
  return { atMs: utcMs, importWh, exportWh, powerW: gridW, pvW, temperatureCentiC };
}

function homeFiguresOf({
  utcMs: atMs,
  loadWh,
  pvWh,
  storedWh,
  curtailedWh,
  flexible,
}: HomeReading): HomeFigures {
  const extras = { ...(curtailedWh > 0 && { curtailedWh }), ...(flexible.length > 0 && { flexible }) };
  return { atMs, loadWh, pvWh, storedWh, ...extras, simulated: true };
}

/** Reading of the feeder meter or main meter that serves these homes, assuming no line losses. */
function feederFigures(atMs: number, homes: readonly HomeReading[]): MeterFigures {
  const sum = (of: (reading: HomeReading) => number) => sumBy(homes, of);
  return {
    atMs,
    importWh: sum(({ importWh }) => importWh),
    exportWh: sum(({ exportWh }) => exportWh),
    powerW: sum(({ gridW }) => gridW),
  };
}

interface Fleet extends Omit<Prepared, 'meters'> {
  readonly meters: readonly (SimulatedMeter & { readonly port: MeterPort })[];
  /** The feeder meter, and the main meter at each node that follows it. */
  readonly shared: readonly MeterPort[];
  /** Whether any home received a new command since the last call. */
  takeBoundsChanged(): boolean;
}

function saveFleet(fleet: Fleet, nextMs: number): void {
  // Steps that a full disk held back go first: a restart simulates only those after the saved state.
  fleet.noteSteps?.(Number.NEGATIVE_INFINITY);
  fleet.save(nextMs);
}

/** The returned function writes what must be on disk before the readings of an instant; false: the disk is full. */
function createRecorder(fleet: Fleet, ports: SimulateMetersPorts): (nextMs: number) => boolean {
  let savedMs = ports.nowMs();
  let isPaused = false;

  return (nextMs) => {
    try {
      // Save new bounds before publishing readings that depend on them, or registers could decrease after a kill.
      if (fleet.takeBoundsChanged() || isPaused || ports.nowMs() - savedMs >= SAVE_EVERY_MS) {
        saveFleet(fleet, nextMs);
        savedMs = ports.nowMs();
      }

      fleet.refresh?.();
      fleet.noteSteps?.(nextMs);
    } catch (error) {
      if (!isLackOfSpace(error)) throw error;
      if (!isPaused) ports.note('the disk is full: the meters pause until there is space');
      isPaused = true;
      return false;
    }

    if (isPaused) ports.note('the meters resume after a full disk');
    isPaused = false;
    return true;
  };
}

/** Reads every meter at every instant that is a multiple of the interval, until the end or the signal. */
async function readMeters(fleet: Fleet, ports: SimulateMetersPorts, signal: AbortSignal): Promise<Progress> {
  const { meters, clock, intervalMs, untilMs } = fleet;
  const progress: Progress = { readings: 0, skipped: 0, lastMs: null };
  const mostLateMs = MOST_LATE_MS * clock.speed;
  const tryRecord = createRecorder(fleet, ports);
  let nextMs = fleet.firstMs;

  while (nextMs <= untilMs && !signal.aborted) {
    if (clock.speed > 0) {
      const aheadMs = clock.wallMs(nextMs) - ports.nowMs();
      if (aheadMs > 0) {
        await ports.sleep(aheadMs, signal).catch(() => {});
        continue;
      }
      const lateMs = Math.min(untilMs, clock.simulatedMs(ports.nowMs())) - nextMs;
      if (lateMs > mostLateMs) {
        const left = Math.floor(lateMs / intervalMs);
        progress.skipped += left * meters.length;
        nextMs += left * intervalMs;
      }
    } else if (sumBy(meters, ({ port }) => port.waiting()) > MOST_WAITING) {
      await ports.sleep(WAIT_MS, signal).catch(() => {});
      continue;
    }

    if (!tryRecord(nextMs)) {
      await ports.sleep(SPACE_RETRY_MS, signal).catch(() => {});
      continue;
    }

    const homes = meters.map(({ meter, port }) => {
      const reading = meter.readAt(nextMs);
      port.publish(figuresOf(reading));
      port.publishHome?.(homeFiguresOf(reading));
      return reading;
    });

    const total = feederFigures(nextMs, homes);
    for (const port of fleet.shared) port.publish(total);

    progress.readings += meters.length;
    progress.lastMs = nextMs;
    nextMs += intervalMs;
    await setImmediate();
  }

  saveFleet(fleet, nextMs);
  return progress;
}

function summaryOf(fleet: Fleet, progress: Progress, settled: boolean): MetersSummary {
  const last =
    progress.lastMs === null ? [] : fleet.meters.map(({ meter }) => meter.readAt(progress.lastMs!));
  const total = (of: (reading: HomeReading) => number) => sumBy(last, of);
  return {
    meters: fleet.meters.length,
    ...progress,
    importWh: total(({ importWh }) => importWh),
    exportWh: total(({ exportWh }) => exportWh),
    settled,
  };
}

/** Connects the meters and publishes readings. `supervise` runs the publishing loop and supplies its stop signal. */
export async function runMeters(
  args: SimulateMetersArguments,
  ports: SimulateMetersPorts,
  supervise: (loop: (signal: AbortSignal) => Promise<Progress>) => Promise<Progress>,
): Promise<MetersSummary> {
  const prepared = prepare(args, ports);
  prepared.noteSteps?.(prepared.firstMs);

  let hasNewBounds = false;
  const meters = await Promise.all(
    prepared.meters.map(async (home) => {
      const { meter } = home;
      // Simulate the time since the last save under the saved bounds, before new ones arrive.
      const hasDevices = meter.readAt(prepared.firstMs).flexible.length > 0;

      const bound: HomeMeter['bound'] = (bounds) => {
        meter.bound(bounds);
        hasNewBounds = true;
      };
      const follow: HomeMeter['follow'] = (plan) => {
        meter.follow(plan);
        hasNewBounds = true;
      };

      return { ...home, port: await ports.connect({ ...home, bound, ...(hasDevices && { follow }) }) };
    }),
  );

  const takeBoundsChanged = () => {
    const hasChanged = hasNewBounds;
    hasNewBounds = false;
    return hasChanged;
  };

  const { feeder: broker } = prepared;
  const feeder = broker === null ? [] : [{ meterId: FEEDER_METER, broker }];
  const mains = meters.flatMap(({ meterId, mainMeter }) =>
    mainMeter ? { ...mainMeter, spoolName: `${meterId}-main` } : [],
  );
  const shared = await Promise.all(
    [...feeder, ...mains].map((meter) => ports.connect({ ...meter, bound: () => {} })),
  );
  const all = [...meters.map(({ port }) => port), ...shared];
  ports.onOpened?.(all);

  const fleet = { ...prepared, meters, shared, takeBoundsChanged };
  const { intervalMs, firstMs, clock } = fleet;
  ports.note(
    `${countText(meters.length, 'meter')} from ${timeText(firstMs)}, every ${intervalMs / 1000} s, ` +
      (clock.speed === 0 ? 'as fast as possible' : `${clock.speed} times real time`),
  );

  try {
    const progress = await supervise((signal) => readMeters(fleet, ports, signal));
    const isInterrupted = (progress.lastMs ?? firstMs) + intervalMs <= fleet.untilMs;

    // A testnet that is being stopped does not wait for a node that is down; the readings stay in the spool.
    const isAbandoned = (port: MeterPort): boolean =>
      isInterrupted && args.testnet !== undefined && port.isUp?.() === false;
    const settled = await Promise.all(all.map((port) => port.settled(isAbandoned(port) ? 0 : SETTLE_MS)));

    const summary = summaryOf(fleet, progress, settled.every(Boolean));
    ports.note(
      `${summary.readings} readings, ${summary.skipped} skipped${summary.settled ? '' : ', not all of them delivered'}; ` +
        `registers: ${summary.importWh} Wh from the grid, ${summary.exportWh} Wh into it`,
    );
    return summary;
  } finally {
    await Promise.all(all.map((port) => port.close()));
  }
}
