/** Joins a register's readings over all of a meter's files, and lists the steps from each of its movements to the next. */
import { partitionPoint } from '../../platform/util/binary-search.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { findUsualPeakW } from './connection.ts';
import { timeOfDay } from './daylight.ts';
import { listSteps, MIN_JUMP_WH, withoutGlitches } from './registers.ts';
import {
  type FileSeries,
  measure,
  overlaps,
  type Period,
  type Register,
  type RegisterReading,
  resolutionsOf,
  type Series,
} from './series.ts';
import { usualDistance } from './timeline.ts';

/** A standstill, if any, and the movement that ends it. */
export interface RegisterStep extends Period {
  /** At its end, before the factor. */
  readonly readingWh: number;
  readonly riseWh: number;
  readonly valuesWh: number;
  /** Whether the series was computed from the register here. */
  readonly isOwn: boolean;
  /** Whether the meter was reset or replaced, so that the rise is no energy. */
  readonly isChange: boolean;
}

export interface MeterRegister {
  /** The first reading and each movement, before the factor. */
  readonly moves: readonly RegisterReading[];
  /** In order of time, but not always adjacent. The time after the last movement has none. */
  readonly steps: readonly RegisterStep[];
  readonly factor: number;
  /** The last digit of the readings, after the factor, times the number of tariffs. */
  readonly digitWh: number;
  /** The series that it is compared with, and the most power that this can have. */
  readonly values: Series;
  readonly limitW: number;
  /** The time for which the files have values or readings. A step may reach beyond it. */
  readonly rows: Period;
}

/** A home that was vacant so far may begin to heat with this much. */
const MIN_LASTING_W = 3000;
/** Fewer movements may fit another time by chance. */
const MIN_TELLING_MOVES = 4;
const MOST_OF_A_MONTH_MS = 27 * DAY_MS;
const LONGEST_MONTH_MS = 31 * DAY_MS;
/** The times between regular readings have this share of the longest, as February has of January. */
const REGULAR_SHARE = 0.9;

/** The largest power of ten that divides all values, up to a whole kWh. Zeros show none. */
export function findDigit(values: readonly number[] | Float64Array): number {
  const divides = (digit: number) =>
    values.every((value) => Math.abs(value / digit - Math.round(value / digit)) < 1e-4);
  return (values.some(Boolean) && [1000, 100, 10].find(divides)) || 1;
}

/** The most energy that a meter is likely to have counted in a time: a car's charge, and its usual peak throughout. */
export function computeCapacityWh(values: Series, limitW: number, lengthMs: number): number {
  const hours = lengthMs / HOUR_MS;
  const lastingW = hours * limitW > MIN_JUMP_WH ? Math.max(MIN_LASTING_W, findUsualPeakW(values)) : 0;
  return Math.min(limitW * hours, MIN_JUMP_WH + lastingW * hours);
}

/** The start of the first interval with energy from an instant on, or else the end of the series. */
export function findNextEnergyMs({ startMs, endMs, wh }: Series, fromMs: number): number {
  let i = partitionPoint(0, wh.length, (k) => startMs[k]! < fromMs);
  while (i < wh.length && wh[i] === 0) i++;
  return startMs[i] ?? Math.max(fromMs, endMs.at(-1)!);
}

const findPeriod = ({ readings }: Register): Period => ({
  startMs: readings[0]!.atMs,
  endMs: readings.at(-1)!.atMs,
});

/** As with their values, the file that ends later counts where two overlap. The registers are in that order. */
function joinReadings(registers: readonly Register[]): RegisterReading[] {
  let joined: RegisterReading[] = [];
  for (const { readings } of registers)
    joined = joined.filter(({ atMs }) => atMs < readings[0]!.atMs).concat(readings);

  // A portal may write 0 during an outage that has not ended yet.
  return withoutGlitches(joined.slice(0, joined.findLastIndex(({ wh }) => wh > 0) + 1));
}

const isMove = ({ wh }: RegisterReading, i: number, all: readonly RegisterReading[]): boolean =>
  i === 0 || Math.abs(wh - all[i - 1]!.wh) > 1e-3;

/** The movements of a register that changes at one time of day, which the clocks may shift by an hour. Otherwise undefined. */
function listDailyMoves(readings: readonly RegisterReading[]): RegisterReading[] | undefined {
  const spacingMs = Math.min(DAY_MS, usualDistance(readings.map(({ atMs }) => atMs)));
  const timely = readings.filter(
    (own, i) => i > 0 && isMove(own, i, readings) && own.atMs - readings[i - 1]!.atMs <= spacingMs + HOUR_MS,
  );
  const findDelayMs = ({ atMs }: RegisterReading) => timeOfDay(atMs - timely[0]!.atMs + HOUR_MS) - HOUR_MS;
  if (10 * timely.filter((own) => findDelayMs(own) > HOUR_MS).length >= timely.length) return undefined;

  // At a file's start and after missing rows, a repeated reading is older than its first row.
  return readings.flatMap((own, i) => {
    if (!isMove(own, i, readings)) return [];
    const isOld = findDelayMs(own) > HOUR_MS && readings[i + 1]?.wh === own.wh && !timely.includes(own);
    return isOld ? { ...own, atMs: own.atMs - findDelayMs(own) } : own;
  });
}

/**
 * A weekly reading that the rows repeat is older than the first row. It is taken to have lasted as long as the longest
 * later one, or a month if there is no other. Before irregular ones, it may be a month older than the file.
 * Undefined for any other first reading.
 */
function findOldReading(
  readings: readonly RegisterReading[],
  values: Series,
  digitWh: number,
): RegisterReading | undefined {
  const times = readings.filter(isMove).map(({ atMs }) => atMs);
  if (times.length < 2 || isMove(readings[1]!, 1, readings)) return undefined;

  // A daily register lets a day's values pass at either end of an outage.
  const lengths = times.map((startMs, i) => {
    const endMs = times[i + 1] ?? readings.at(-1)!.atMs;
    const fromMs = startMs + DAY_MS + HOUR_MS;
    const toMs = endMs - DAY_MS - HOUR_MS;
    return fromMs < toMs && measure(values, fromMs, toMs).wh > digitWh ? endMs - startMs : 0;
  });
  const longestMs = lengths.reduce((most, ms) => Math.max(most, ms));
  if (times.some((ms, i) => i > 1 && ms - times[i - 1]! < REGULAR_SHARE * longestMs))
    return { ...readings[0]!, atMs: times[0]! - LONGEST_MONTH_MS };

  // A monthly reading that lasts for most of a month was taken at the file's start.
  if (times[1]! - times[0]! > MOST_OF_A_MONTH_MS) return undefined;

  const atMs = times[1]! - (times.length === 2 && longestMs > 0 ? LONGEST_MONTH_MS : longestMs);
  return atMs < times[0]! - HOUR_MS ? { ...readings[0]!, atMs } : undefined;
}

/** A reading is taken at either end of its row, or an hour off. Those of a daily register are up to a day off. */
function placeMoves(readings: readonly RegisterReading[], values: Series, factor: number): RegisterReading[] {
  const daily = listDailyMoves(readings);
  const moves = daily ?? readings.filter(isMove);
  if (daily === undefined && moves.length < MIN_TELLING_MOVES) return moves;

  const rowMs = Math.min(DAY_MS, resolutionsOf(values)[0]!.lengthMs);
  const hours = Array.from({ length: daily ? 25 : 2 }, (_, hour) => hour * HOUR_MS);
  const ofRows =
    daily && rowMs < HOUR_MS ? hours.flatMap((ms) => [ms - rowMs, -ms - rowMs]) : [rowMs, -rowMs];
  const shifts = [...new Set([...hours.flatMap((ms) => [ms, -ms]), ...ofRows])];

  // Each movement adds at most 1, and the root favours exact fits, so that an outage does not outweigh the others.
  const changes = listSteps(moves);
  const misfits = shifts.map((shiftMs) =>
    sumBy(changes, (change) => {
      const riseWh = factor * Math.abs(change.wh);
      const { wh } = measure(values, change.startMs + shiftMs, change.endMs + shiftMs);
      return Math.sqrt(Math.abs(riseWh - wh) / (riseWh + wh));
    }),
  );
  const shiftMs = shifts[misfits.indexOf(Math.min(...misfits))]!;
  return moves.map(({ atMs, wh }) => ({ atMs: atMs + shiftMs, wh }));
}

/** Decides which jumps beside values are a new meter. Values that are too small lower the limit, so that any rise is a jump. */
function judgeJumps(steps: readonly RegisterStep[], replacements: readonly Period[]): RegisterStep[] {
  const jumps = (step?: RegisterStep) => step?.isChange === true && !step.isOwn && step.riseWh > 0;

  return steps.map((step, i) => {
    if (!step.isOwn && replacements.some((day) => overlaps(day, step))) return { ...step, isChange: true };

    // Nobody replaces a meter twice in a row.
    const isRepeated = jumps(steps[i - 1]) || jumps(steps[i + 1]);

    // Only other steps can show that the values are sound, and a step of a month has none in that month.
    const isAlone = steps.length === 1 || step.endMs - step.startMs > MOST_OF_A_MONTH_MS;
    return jumps(step) && (isRepeated || isAlone) ? { ...step, isChange: false } : step;
  });
}

/** `values` is the files' merged series. Undefined if they have no register. */
export function joinRegister(
  files: readonly FileSeries[],
  values: Series,
  limitW: number,
): MeterRegister | undefined {
  const registers = files
    .flatMap(({ register }) => (register !== undefined && register.readings.length > 0 ? register : []))
    .sort((a, b) => findPeriod(a).endMs - findPeriod(b).endMs);
  const readings = joinReadings(registers);
  if (readings.length < 2) return undefined;

  const factor = registers.findLast((own) => own.factor !== undefined)?.factor ?? 1;
  const tariffs = Math.max(...registers.map((own) => own.tariffs ?? 1));
  const digitWh = tariffs * factor * findDigit(readings.map(({ wh }) => wh));
  const ownPeriods = registers.filter(({ kind }) => kind === 'own').map(findPeriod);
  const isLone = ownPeriods.length === registers.length;
  const old = isLone ? undefined : findOldReading(readings, values, digitWh);
  const later = readings.slice(old ? readings.findIndex(({ wh }) => wh !== old.wh) : 0);
  const moves = isLone ? readings.filter(isMove) : [old ?? [], placeMoves(later, values, factor)].flat();

  const steps = listSteps(moves).map(({ startMs, endMs, wh }, i) => {
    const riseWh = factor * wh;
    const valuesWh = measure(values, startMs, endMs).wh;
    const readingWh = moves[i + 1]!.wh;
    const isOwn = ownPeriods.some((own) => overlaps(own, { startMs, endMs }));

    // A portal may also fill an outage with the reading that follows it.
    const lackingWh = riseWh - valuesWh - digitWh;
    const untilMs = isOwn || lackingWh <= 0 ? endMs : findNextEnergyMs(values, endMs);
    const exceedsLimit = isOwn || lackingWh > (limitW * (endMs - startMs)) / HOUR_MS;
    const isJump =
      exceedsLimit && lackingWh > 0 && lackingWh > computeCapacityWh(values, limitW, untilMs - startMs);
    return { startMs, endMs, readingWh, riseWh, valuesWh, isOwn, isChange: riseWh < 0 || isJump };
  });

  const judged = judgeJumps(
    steps,
    registers.flatMap((own) => own.replacements ?? []),
  );

  // A file without a register is not checked by its neighbours.
  const unchecked = files.flatMap(({ register, series }) =>
    register ? [] : series.startMs[series.wh.length >> 1]!,
  );
  const isChecked = ({ startMs, endMs }: Period) =>
    startMs < endMs && !unchecked.some((ms) => startMs <= ms && ms < endMs);

  const rows = {
    startMs: Math.min(values.startMs[0]!, readings[0]!.atMs),
    endMs: Math.max(values.endMs.at(-1)!, readings.at(-1)!.atMs),
  };
  return { moves, steps: judged.filter(isChecked), factor, digitWh, values, limitW, rows };
}
