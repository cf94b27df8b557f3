/** What `meters simulate` does; loaded when it is called. */
import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import type { HomeMeter, HomeReading } from '../../../household/home/meter.ts';
import type { MeterFigures } from '../../../metering/mqtt/publisher.ts';
import { FEEDER_METER } from '../../../services/member/feeder-meter.ts';
import { type SimulatedMeter, simulatedMeters } from '../../../simulation/meters/homes.ts';
import {
  homesKey,
  loadMetersState,
  type MetersState,
  saveMetersState,
} from '../../../simulation/meters/state.ts';
import { createStepNotes } from '../../../simulation/meters/steps.ts';
import {
  type HomeBroker,
  type NodeHomes,
  nodeHome,
  testnetHomes,
} from '../../../simulation/meters/testnet.ts';
import { withInterrupt } from '../../interrupt.ts';
import { checkAddress, usageError } from '../../options.ts';
import { timeText } from '../../output.ts';
import type { SimulateMetersArguments } from './simulate-options.ts';
import { type ConnectedHome, type MeterPort, realPorts, type SimulateMetersPorts } from './simulate-ports.ts';

export interface MetersSummary {
  readonly meters: number;
  readonly readings: number;
  /** Left out because the computer was late; their energy is in the next registers. */
  readonly skipped: number;
  /** Simulated instant of the last reading; null: there was none. */
  readonly lastMs: number | null;
  /** Of all registers together. */
  readonly importWh: number;
  readonly exportWh: number;
  /** Whether everything has arrived where it was sent. */
  readonly settled: boolean;
}

const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
/** A computer that is later than this leaves readings out. */
const MOST_LATE_MS = 5000;
/** With `--speed 0`, so many readings on their way make the meters wait. */
const MOST_WAITING = 2000;
const WAIT_MS = 5;
const SAVE_EVERY_MS = 30_000;
const SETTLE_MS = 10_000;

/** `500ms`, `2s`, `15m`, `24h`, `7d`, or seconds; a whole number of ms from 1. Throws USAGE. */
export function durationMs(option: string, text: string): number {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)?$/.exec(text);
  const ms = match === null ? Number.NaN : Number(match[1]) * UNITS_MS[match[2] ?? 's']!;
  if (Number.isSafeInteger(ms) && ms >= 1) return ms;
  throw usageError(`--${option} ${text} is no duration`, `give for example --${option} 2s, 15m or 24h`);
}

/** Throws USAGE. */
function instantMs(text: string): number {
  const ms = Date.parse(text);
  if (ms >= 0) return ms;
  throw usageError(`--from ${text} is no instant`, 'give for example --from 2025-08-15T07:00Z');
}

/** The figures of a reading that leave the home. */
function figuresOf({ utcMs, importWh, exportWh, gridW, pvW, temperatureCentiC }: HomeReading): MeterFigures {
  return { atMs: utcMs, importWh, exportWh, powerW: gridW, pvW, temperatureCentiC };
}

/** Simulated time of the computer's; with speed 0 it stands still. */
interface Clock {
  readonly speed: number;
  simulatedMs(wallMs: number): number;
  wallMs(simulatedMs: number): number;
}

function createClock(anchor: { wallMs: number; simulatedMs: number }, speed: number): Clock {
  return {
    speed,
    simulatedMs: (wallMs) => Math.floor(anchor.simulatedMs + (wallMs - anchor.wallMs) * speed),
    wallMs: (simulatedMs) => anchor.wallMs + (simulatedMs - anchor.simulatedMs) / speed,
  };
}

/** What a meter shows that all those homes hang on; nothing is lost on the way to them. */
function feederFigures(atMs: number, homes: readonly HomeReading[]): MeterFigures {
  const sum = (of: (reading: HomeReading) => number) => homes.reduce((total, home) => total + of(home), 0);
  return {
    atMs,
    importWh: sum(({ importWh }) => importWh),
    exportWh: sum(({ exportWh }) => exportWh),
    powerW: sum(({ gridW }) => gridW),
  };
}

interface Fleet {
  readonly meters: readonly (SimulatedMeter & { readonly port: MeterPort })[];
  /** Null: nobody reads the feeder's meter. */
  readonly feeder: MeterPort | null;
  readonly clock: Clock;
  readonly intervalMs: number;
  /** Simulated instants, the first reading and the last. */
  readonly firstMs: number;
  readonly untilMs: number;
  save(nextMs: number): void;
  /** Notes what the homes did in the steps that end by then; absent: nobody asks. */
  noteSteps?(untilMs: number): void;
  /** Whether a battery was told other bounds since this was asked last. */
  isBoundAnew(): boolean;
}

interface Progress {
  readings: number;
  skipped: number;
  lastMs: number | null;
}

/** Reads every meter at every instant that is a multiple of the interval, until the end or the signal. */
async function readMeters(fleet: Fleet, ports: SimulateMetersPorts, signal: AbortSignal): Promise<Progress> {
  const { meters, clock, intervalMs, untilMs } = fleet;
  const progress: Progress = { readings: 0, skipped: 0, lastMs: null };
  const mostLateMs = MOST_LATE_MS * clock.speed;
  let savedMs = ports.nowMs();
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
    } else if (meters.reduce((sum, { port }) => sum + port.waiting(), 0) > MOST_WAITING) {
      await ports.sleep(WAIT_MS, signal).catch(() => {});
      continue;
    }
    // What follows from bounds may not be published before they are on disk: after a kill registers would go back.
    if (fleet.isBoundAnew() || ports.nowMs() - savedMs >= SAVE_EVERY_MS) {
      fleet.save(nextMs);
      savedMs = ports.nowMs();
    }
    fleet.noteSteps?.(nextMs);
    const homes = meters.map(({ meter, port }) => {
      const reading = meter.readAt(nextMs);
      port.publish(figuresOf(reading));
      const { utcMs: atMs, loadWh, pvWh, storedWh } = reading;
      port.publishHome?.({ atMs, loadWh, pvWh, storedWh, simulated: true });
      return reading;
    });
    fleet.feeder?.publish(feederFigures(nextMs, homes));
    progress.readings += meters.length;
    progress.lastMs = nextMs;
    nextMs += intervalMs;
    await setImmediate();
  }
  fleet.save(nextMs);
  return progress;
}

function restoreAll(meters: readonly SimulatedMeter[], saved: MetersState | null): void {
  for (const { meterId, meter } of meters) {
    const snapshot = saved?.snapshots[meterId];
    if (snapshot !== undefined) meter.restore(snapshot);
  }
}

/** The homes of nodes, by the calendar of their chain: a restart goes on where the calendar is. */
function prepareNodes(
  dir: string,
  { homes: meters, feeder, anchor, speed }: NodeHomes,
  args: SimulateMetersArguments,
  ports: SimulateMetersPorts,
) {
  const clock = createClock(anchor, speed);
  const intervalMs = Math.max(1, Math.round(durationMs('interval', args.interval) * speed));
  const { state: folder } = args;
  const homes = homesKey([dir]);
  const saved = folder === undefined ? null : loadMetersState(folder, homes);
  restoreAll(meters, saved);
  const originMs = anchor.simulatedMs;
  const readMs = Math.max(
    originMs,
    clock.simulatedMs(ports.nowMs()),
    ...meters.map(({ meter }) => meter.snapshot().untilMs),
  );
  const firstMs = originMs + Math.ceil((readMs - originMs) / intervalMs) * intervalMs;
  const untilMs = args.for === undefined ? Number.POSITIVE_INFINITY : firstMs + durationMs('for', args.for);
  const save = (): void => {
    if (folder === undefined) return;
    const nowMs = ports.nowMs();
    const simulatedMs = Math.max(0, clock.simulatedMs(nowMs));
    saveMetersState(folder, { homes, originMs, wallMs: nowMs, simulatedMs }, meters);
  };
  return { meters, feeder, clock, intervalMs, firstMs, untilMs, save };
}

interface Prepared {
  readonly meters: readonly (SimulatedMeter & Pick<ConnectedHome, 'broker'>)[];
  readonly feeder: HomeBroker | null;
  readonly clock: Clock;
  readonly intervalMs: number;
  readonly firstMs: number;
  readonly untilMs: number;
  readonly save: (nextMs: number) => void;
  readonly noteSteps?: (untilMs: number) => void;
}

/** Homes, clock and memory; nothing is connected yet. */
function prepare(args: SimulateMetersArguments, ports: SimulateMetersPorts): Prepared {
  const { testnet, dataDir } = args;
  if (testnet !== undefined) {
    const homes = testnetHomes(testnet);
    const prepared = prepareNodes(testnet, homes, args, ports);
    return args.state === undefined
      ? prepared
      : { ...prepared, noteSteps: createStepNotes(args.state, homes) };
  }
  if (dataDir !== undefined) return prepareNodes(dataDir, nodeHome(dataDir, args.broker), args, ports);
  const { speed, preset, config, meters: count, seed, cars, state: folder } = args;
  const intervalMs = durationMs('interval', args.interval);
  if (!(speed >= 0 && Number.isFinite(speed)))
    throw usageError(`--speed ${speed} is no speed`, 'give 1, 120, or 0');
  const homes = homesKey([preset, config ?? null, seed, cars]);
  const saved = folder === undefined ? null : loadMetersState(folder, homes);
  const wallMs = ports.nowMs();
  const fromMs = args.from === undefined ? wallMs : instantMs(args.from);
  const originMs = saved?.originMs ?? fromMs;
  const clock = createClock(saved ?? { wallMs, simulatedMs: fromMs }, speed);
  const meters = simulatedMeters({ preset, config, meters: count, seed, cars }, originMs);
  restoreAll(meters, saved);
  // The computer's clock may have been set back since.
  const readMs = Math.max(clock.simulatedMs(wallMs), ...meters.map(({ meter }) => meter.snapshot().untilMs));
  const firstMs = Math.ceil(readMs / intervalMs) * intervalMs;
  const untilMs = args.for === undefined ? Number.POSITIVE_INFINITY : firstMs + durationMs('for', args.for);
  const save = (nextMs: number): void => {
    if (folder === undefined) return;
    const nowMs = ports.nowMs();
    const simulatedMs = speed === 0 ? nextMs : clock.simulatedMs(nowMs);
    saveMetersState(folder, { homes, originMs, wallMs: nowMs, simulatedMs }, meters);
  };
  return { meters, feeder: null, clock, intervalMs, firstMs, untilMs, save };
}

/** The parent holds the other end of this pipe: it ends with the parent, however that dies. */
function endWithParent(): void {
  const end = () => process.kill(process.pid, 'SIGTERM');
  process.stdin.on('end', end).on('error', end).resume();
  // Listening alone must not keep alive a process that has done its work.
  (process.stdin as Partial<Socket>).unref?.();
}

function summaryOf(fleet: Fleet, progress: Progress, settled: boolean): MetersSummary {
  const last =
    progress.lastMs === null ? [] : fleet.meters.map(({ meter }) => meter.readAt(progress.lastMs!));
  const total = (of: (reading: HomeReading) => number) => last.reduce((sum, reading) => sum + of(reading), 0);
  return {
    meters: fleet.meters.length,
    ...progress,
    importWh: total(({ importWh }) => importWh),
    exportWh: total(({ exportWh }) => exportWh),
    settled,
  };
}

/**
 * Simulates the meters of a community until `--for` or an interrupt, which is its ordinary end. Throws USAGE,
 * PRESET_UNKNOWN, CONFIG_KEY_UNKNOWN, CONFIG_INVALID, METERS_STATE.
 */
export async function simulateMeters(
  args: SimulateMetersArguments,
  ports: SimulateMetersPorts = realPorts(args),
): Promise<MetersSummary> {
  checkAddress(args.broker, 'give --username, and --password-file with a file that holds the password');
  const prepared = prepare(args, ports);
  prepared.noteSteps?.(prepared.firstMs);
  let hasNewBounds = false;
  const meters = await Promise.all(
    prepared.meters.map(async (home) => {
      const { meter } = home;
      // The time since the last save passed under the bounds of then, not under those that come now.
      meter.readAt(prepared.firstMs);
      const bound: HomeMeter['bound'] = (bounds) => {
        meter.bound(bounds);
        hasNewBounds = true;
      };
      return { ...home, port: await ports.connect({ ...home, bound }) };
    }),
  );
  const isBoundAnew = () => {
    const isAnew = hasNewBounds;
    hasNewBounds = false;
    return isAnew;
  };
  const { feeder: broker } = prepared;
  const feeder =
    broker === null ? null : await ports.connect({ meterId: FEEDER_METER, broker, bound: () => {} });
  const all = [...meters.map(({ port }) => port), ...(feeder === null ? [] : [feeder])];
  const fleet = { ...prepared, meters, feeder, isBoundAnew };
  const { intervalMs, firstMs, clock } = fleet;
  ports.note(
    `${meters.length} ${meters.length === 1 ? 'meter' : 'meters'} from ${timeText(firstMs)}, every ${intervalMs / 1000} s, ` +
      (clock.speed === 0 ? 'as fast as possible' : `${clock.speed} times as fast as the clock`),
  );
  try {
    if (args.dieWithParent) endWithParent();
    const progress = await withInterrupt((signal) => readMeters(fleet, ports, signal));
    const settled = await Promise.all(all.map((port) => port.settled(SETTLE_MS)));
    const summary = summaryOf(fleet, progress, settled.every(Boolean));
    ports.note(
      `${summary.readings} readings, ${summary.skipped} left out${summary.settled ? '' : ', not all of them delivered'}; ` +
        `registers: ${summary.importWh} Wh from the grid, ${summary.exportWh} Wh into it`,
    );
    return summary;
  } finally {
    await Promise.all(all.map((port) => port.close()));
  }
}
