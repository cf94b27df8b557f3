/** Finds the factor between a register and the values beside it, and so whether it counts them. */
import { mean, nearestRankQuantile } from '../../platform/util/statistics.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { combine, measure, type Register, type RegisterReading, type Series } from './series.ts';

/** Values may differ from their register by this share, as through losses or a reading that is taken a moment late. */
export const AGREEING_SHARE = 0.03;
/** A rise of this many digits is hardly distorted by rounding. */
const BLOCK_DIGITS = 20;
/** Fewer comparisons prove only a factor that a unit explains. */
const MIN_BLOCKS = 3;
const MIN_AGREEING_BLOCKS = 0.75;
/** The energy of a single movement may differ from the others by this share. */
const MOVEMENT_SHARE = 0.15;
/** Fewer movements may follow a flow, or a time of day, by chance. */
const MIN_TELLING_MOVEMENTS = 6;
/** A register that moves in more of its rows is not coarse, and its movements would agree with any values. */
const MAX_MOVING_ROWS = 0.25;
/** Over many rows, late readings and rounding leave less than this share. */
const MAX_TOTAL_EXCESS = 0.01;
/** Values exceed their own register only where it was late. */
const MAX_EXCEEDING_BLOCKS = 0.05;

/** The largest power of ten that divides all values. */
export function findDigit(values: readonly number[] | Float64Array): number {
  const divides = (digit: number) =>
    values.every((value) => Math.abs(value / digit - Math.round(value / digit)) < 1e-4);
  return [1000, 100, 10].find(divides) ?? 1;
}

/** The first reading, and each that differs from the one before. */
export const listMoves = (readings: readonly RegisterReading[]): RegisterReading[] =>
  readings.filter(({ wh }, i) => i === 0 || Math.abs(wh - readings[i - 1]!.wh) > 1e-3);

/** Whether shorter rows repeat a reading that changes at one time of day. The clocks may shift that by an hour. */
export function isReadDaily(readings: readonly RegisterReading[]): boolean {
  // After missing rows, a change shows whenever they resume.
  const moves = readings.filter(
    ({ atMs, wh }, i) => i > 0 && wh !== readings[i - 1]!.wh && atMs - readings[i - 1]!.atMs <= HOUR_MS,
  );
  if (moves.length < MIN_TELLING_MOVEMENTS || moves.length > MAX_MOVING_ROWS * readings.length) return false;

  return moves.every(({ atMs }) => (atMs - moves[0]!.atMs + HOUR_MS) % DAY_MS <= 2 * HOUR_MS);
}

/** A register's rise and the values' energy in one time, each with what it may be off by. */
interface Block {
  readonly rise: number;
  readonly riseTolerance: number;
  readonly wh: number;
  readonly toleranceWh: number;
}

/** Consecutive times that have enough of both. */
function listBlocks(readings: readonly RegisterReading[], series: Series): Block[] {
  const [digit, valueDigitWh] = [findDigit(readings.map(({ wh }) => wh)), findDigit(series.wh)];
  const blocks: Block[] = [];

  let [from, rows] = [readings[0]!, 0];
  for (const to of readings) {
    const rise = to.wh - from.wh;
    rows++;
    if (rise >= 0 && rise < BLOCK_DIGITS * digit) continue;

    const { wh } = measure(series, from.atMs, to.atMs);
    if (rise > 0 && wh > 0 && wh < BLOCK_DIGITS * valueDigitWh) continue;

    const toleranceWh = AGREEING_SHARE * wh + rows * valueDigitWh;
    if (rise > 0 && wh > 0) blocks.push({ rise, riseTolerance: 2 * digit, wh, toleranceWh });
    [from, rows] = [to, 0];
  }
  return blocks;
}

/** The times from one movement of a register to the next. Only the rows in which it moves blur them. */
export function listMovements({ readings, kind }: Register, series: Series): Block[] {
  // They are too weak to show that just any column is a register.
  if (kind !== 'named' && kind !== 'following') return [];

  const moves = readings.flatMap((reading, i) => {
    const before = readings[i - 1];
    if (before === undefined || before.wh === reading.wh) return [];
    return { ...reading, rowWh: measure(series, before.atMs, reading.atMs).wh };
  });

  return moves.slice(1).flatMap((to, i) => {
    const from = moves[i]!;
    const [rise, { wh }] = [to.wh - from.wh, measure(series, from.atMs, to.atMs)];
    const toleranceWh = MOVEMENT_SHARE * wh + Math.max(from.rowWh, to.rowWh);
    return rise > 0 && wh > 0 ? { rise, riseTolerance: 0, wh, toleranceWh } : [];
  });
}

/** No transformer has a factor near that of a unit, so rounded values cause such a difference. */
const findUnitFactor = (factor: number): number | undefined =>
  [1e-3, 1, 1e3].find((own) => Math.abs(Math.log2(factor / own)) < 0.75);

/** Transformers have round factors. */
function roundFactor(factor: number): number {
  const [coarse, fine] = [1, 2].map((digits) => Number(factor.toPrecision(digits)));
  if (Math.abs(coarse! / factor - 1) < 0.02) return coarse!;
  return Math.abs(fine! / factor - 1) < 0.01 ? fine! : factor;
}

/** The blocks' usual factor, and how they stand to it. There is at least one. */
function fitFactor(blocks: readonly Block[]) {
  const median = nearestRankQuantile(
    blocks.map(({ rise, wh }) => wh / rise),
    0.5,
  );
  const unitFactor = findUnitFactor(median);

  const findExcessWh = ({ rise, wh }: Block) => wh - (unitFactor ?? median) * rise;
  const findToleranceWh = (block: Block) => block.toleranceWh + median * block.riseTolerance;
  const agreeing = blocks.filter((block) => Math.abs(findExcessWh(block)) <= findToleranceWh(block));
  const exceeding = blocks.filter((block) => findExcessWh(block) > findToleranceWh(block));

  const factor =
    unitFactor ?? roundFactor(sumBy(agreeing, ({ wh }) => wh) / sumBy(agreeing, ({ rise }) => rise));
  return { factor, isUnit: unitFactor !== undefined, agreeing: agreeing.length, exceeding: exceeding.length };
}

/** For a register with too few blocks, as behind a transformer. Undefined unless most movements agree. */
export function fitMovements(movements: readonly Block[]): number | undefined {
  if (movements.length < MIN_BLOCKS) return undefined;

  const { factor, isUnit, agreeing } = fitFactor(movements);
  const isPlausible = isUnit ? factor === 1 : factor > 1;
  return isPlausible && 2 * agreeing > movements.length ? factor : undefined;
}

const measureDifference = (a: number, b: number): number => (a === b ? 0 : Math.abs(a - b) / (a + b));

/** From 0 to 1, reading by reading. Blocks are too long to show at which end of its rows a coarse register is read. */
function measureError(all: readonly RegisterReading[], series: Series, factor: number): number {
  const readings = isReadDaily(all) ? listMoves(all) : all;
  const errors = readings.slice(1).map((to, i) => {
    const { wh } = measure(series, readings[i]!.atMs, to.atMs);
    return measureDifference(factor * Math.abs(to.wh - readings[i]!.wh), wh);
  });
  return mean(errors);
}

/**
 * Whether a register without a direction counts more than the values, as one of the load, the generation or both
 * directions does. A movement with a row that is missing, or without any energy, may hold an outage and is left out.
 */
function countsMore({ readings, opposite }: Register, series: Series, factor: number): boolean {
  if (opposite === undefined) return false;

  // A transformer's factor is fitted to the values, and would hide the difference. None is below 1.
  if (findUnitFactor(factor) === undefined) return factor < 1;

  const silence = combine([series, ...opposite], (whs) => Number(!whs.some(Boolean)));
  const moves = listMoves(readings);

  let [rise, wh, stretches] = [0, 0, 1];
  for (const [i, to] of moves.slice(1).entries()) {
    const from = moves[i]!;
    const { wh: silentRows, coveredMs } = measure(silence, from.atMs, to.atMs);
    if (silentRows > 0 || coveredMs < to.atMs - from.atMs || to.wh < from.wh) stretches++;
    else [rise, wh] = [rise + to.wh - from.wh, wh + measure(series, from.atMs, to.atMs).wh];
  }

  // The rounding of separate stretches cancels in part.
  const roundingWh = factor * findDigit(readings.map((own) => own.wh)) * Math.sqrt(stretches);
  return factor * rise > (1 + MAX_TOTAL_EXCESS) * wh + roundingWh;
}

/** Whether a register without a direction moves wherever only the other direction has energy, however little that is. */
function countsOpposite({ readings, opposite = [] }: Register, series: Series): boolean {
  const moved = readings.slice(1).flatMap((to, i) => {
    const hasEnergy = (own: Series) => measure(own, readings[i]!.atMs, to.atMs).wh > 0;
    return opposite.some(hasEnergy) && !hasEnergy(series) ? to.wh > readings[i]!.wh : [];
  });
  return moved.length >= MIN_TELLING_MOVEMENTS && moved.every(Boolean);
}

/** Null if the values contradict the register, and undefined if they are too few to tell. */
export function compare(
  register: Register,
  series: Series,
): { factor: number; error: number } | null | undefined {
  const { readings, kind } = register;
  const accept = (factor: number) =>
    countsOpposite(register, series) || countsMore(register, series, factor)
      ? null
      : { factor, error: measureError(readings, series, factor) };

  // One outage can spoil most of a coarse register's few blocks, but only two of its movements.
  const isCoarse = listMoves(readings).length - 1 <= MAX_MOVING_ROWS * readings.length;
  const coarse = isCoarse ? fitMovements(listMovements(register, series)) : undefined;
  if (coarse !== undefined) return accept(coarse);

  const blocks = listBlocks(readings, series);
  if (blocks.length === 0) return undefined;

  const { factor, isUnit, agreeing, exceeding } = fitFactor(blocks);

  // An appliance with a steady share of the use would pass for a transformer.
  if (kind === 'appliance' && (factor !== 1 || agreeing < MIN_BLOCKS)) return null;

  const isAgreeing = agreeing >= MIN_AGREEING_BLOCKS * blocks.length;
  if (blocks.length < MIN_BLOCKS && !(isAgreeing && isUnit)) return undefined;

  // A register that its heading names stays the witness, however often the values fall short of it.
  const isShort =
    kind === 'named' &&
    (isUnit || 2 * agreeing > blocks.length) &&
    exceeding <= MAX_EXCEEDING_BLOCKS * blocks.length;
  return isAgreeing || isShort ? accept(factor) : null;
}

/**
 * For each flow, from 0 to 1: how far its energy usually is from a register's movements, whatever the factor. A flow is
 * the sum of its series.
 */
export function measureMisfits(
  readings: readonly RegisterReading[],
  flows: readonly (readonly Series[])[],
): number[] {
  const moves = listMoves(readings);
  const movements = moves.slice(1).flatMap((to, i) => {
    const rise = to.wh - moves[i]!.wh;
    const whs = flows.map((parts) => sumBy(parts, (part) => measure(part, moves[i]!.atMs, to.atMs).wh));

    // An outage of all flows speaks for none.
    return rise > 0 && whs.some((wh) => wh > 0) ? { rise, whs } : [];
  });

  return flows.map((_, k) => {
    const ratios = movements.map(({ rise, whs }) => whs[k]! / rise);
    const median = nearestRankQuantile(ratios.filter(Boolean), 0.5);
    if (ratios.length < MIN_TELLING_MOVEMENTS || !(median > 0)) return 1;

    return nearestRankQuantile(
      ratios.map((ratio) => measureDifference(ratio, median)),
      0.5,
    );
  });
}
