/** Finds the register that counts a channel's energy, and joins its readings over all of the meter's files. */
import { mean, nearestRankQuantile } from '../../platform/util/statistics.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { withoutGlitches } from './registers.ts';
import {
  type FileSeries,
  measure,
  type Period,
  type Register,
  type RegisterReading,
  type Series,
} from './series.ts';

export interface MatchedRegister {
  /** In order of time, without glitches, and before `factor`. */
  readonly readings: readonly RegisterReading[];
  /** Of a current transformer, or of a unit that the file does not state. */
  readonly factor: number;
  /** The register has moved too seldom to show its factor, which is then 1. */
  readonly isFactorAssumed: boolean;
  /** The last digit of the readings, after `factor`; that of each tariff, if they are coarse. */
  readonly digitWh: number;
  /** The times whose series was computed from these readings. */
  readonly ownPeriods: readonly Period[];
}

/** Values may differ from their register by this share, as through losses or a reading that is taken a moment late. */
export const AGREEING_SHARE = 0.03;
/** A register with such a last digit moves in any interval with use. */
export const FINE_DIGIT_WH = 10;
/** A rise of this many digits is hardly distorted by rounding. */
const BLOCK_DIGITS = 20;
/** Fewer comparisons prove only a factor that a unit explains. */
const MIN_BLOCKS = 3;
const MIN_AGREEING_BLOCKS = 0.75;
/** The energy of a single movement may differ from the others by this share. */
const MOVEMENT_SHARE = 0.15;
/** A register that moves in more of its rows is not coarse, and its movements would agree with any values. */
const MAX_MOVING_ROWS = 0.25;
/** Values exceed their own register only where it was late. */
const MAX_EXCEEDING_BLOCKS = 0.05;

/** The largest power of ten that divides all values. */
export function findDigit(values: readonly number[] | Float64Array): number {
  const divides = (digit: number) =>
    values.every((value) => Math.abs(value / digit - Math.round(value / digit)) < 1e-4);
  return [1000, 100, 10].find(divides) ?? 1;
}

interface Block {
  readonly rise: number;
  readonly wh: number;
  /** What the rounding of its values can add up to. */
  readonly roundingWh: number;
}

/** The register's rise and the values' energy, in consecutive times that have enough of both. */
function listBlocks(readings: readonly RegisterReading[], series: Series, digit: number): Block[] {
  const valueDigitWh = findDigit(series.wh);
  const blocks: Block[] = [];

  let [from, rows] = [readings[0]!, 0];
  for (const to of readings) {
    const rise = to.wh - from.wh;
    rows++;
    if (rise >= 0 && rise < BLOCK_DIGITS * digit) continue;

    const { wh } = measure(series, from.atMs, to.atMs);
    if (rise > 0 && wh > 0 && wh < BLOCK_DIGITS * valueDigitWh) continue;

    if (rise > 0 && wh > 0) blocks.push({ rise, wh, roundingWh: rows * valueDigitWh });
    [from, rows] = [to, 0];
  }
  return blocks;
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

/** From 0 to 1, reading by reading. Blocks are too long to show at which end of its rows a coarse register is read. */
function measureError(readings: readonly RegisterReading[], series: Series, factor: number): number {
  const errors = readings.slice(1).map((to, i) => {
    const riseWh = factor * Math.abs(to.wh - readings[i]!.wh);
    const { wh } = measure(series, readings[i]!.atMs, to.atMs);
    return riseWh === wh ? 0 : Math.abs(riseWh - wh) / (riseWh + wh);
  });
  return mean(errors);
}

/** Null if the values contradict the register, and undefined if they are too few to tell. */
function compare(register: Register, series: Series) {
  const { readings, kind } = register;
  const digit = findDigit(readings.map(({ wh }) => wh));
  const blocks = listBlocks(readings, series, digit);
  if (blocks.length === 0) return undefined;

  const median = nearestRankQuantile(
    blocks.map(({ rise, wh }) => wh / rise),
    0.5,
  );
  const unitFactor = findUnitFactor(median);
  const findError = ({ rise, wh }: Block, factor: number) => Math.abs(wh - factor * rise);
  const agrees = (block: Block) =>
    findError(block, unitFactor ?? median) <=
    AGREEING_SHARE * block.wh + 2 * median * digit + block.roundingWh;
  const agreeing = blocks.filter(agrees);

  // An appliance with a steady share of the use would pass for a transformer.
  if (kind === 'appliance' && (unitFactor !== 1 || agreeing.length < MIN_BLOCKS)) return null;

  const isAgreeing = agreeing.length >= MIN_AGREEING_BLOCKS * blocks.length;
  if (blocks.length < MIN_BLOCKS && !(isAgreeing && unitFactor)) return undefined;

  const moves = readings.filter(({ wh }, i) => i > 0 && wh !== readings[i - 1]!.wh);
  const isCoarse = moves.length <= MAX_MOVING_ROWS * readings.length;

  // A register that its heading names stays the witness, however often the values fall short of it.
  const exceeding = blocks.filter(({ rise, wh }) => wh > (unitFactor ?? median) * rise);
  const isShort =
    kind === 'named' &&
    (unitFactor !== undefined || 2 * agreeing.length > blocks.length) &&
    exceeding.filter((block) => !agrees(block)).length <= MAX_EXCEEDING_BLOCKS * blocks.length;

  // One outage can spoil most of a coarse register's few blocks, but only two of its movements.
  if (!isAgreeing && !isShort)
    return isCoarse && findCoarseFactor(listMovements(register, series)) ? undefined : null;

  const factor =
    unitFactor ?? roundFactor(sumBy(agreeing, ({ wh }) => wh) / sumBy(agreeing, ({ rise }) => rise));
  return { factor, error: measureError(readings, series, factor) };
}

/** The times from one movement of a register to the next. Only the rows in which it moves blur them. */
function listMovements({ readings, kind }: Register, series: Series): Block[] {
  // They are too weak to show that an unnamed column is a register.
  if (kind !== 'named') return [];

  const moves = readings.flatMap((reading, i) => {
    const before = readings[i - 1];
    if (before === undefined || before.wh === reading.wh) return [];
    return { ...reading, rowWh: measure(series, before.atMs, reading.atMs).wh };
  });

  return moves.slice(1).flatMap((to, i) => {
    const from = moves[i]!;
    const [rise, { wh }] = [to.wh - from.wh, measure(series, from.atMs, to.atMs)];
    return rise > 0 && wh > 0 ? { rise, wh, roundingWh: Math.max(from.rowWh, to.rowWh) } : [];
  });
}

/** The factor of a register that is too coarse for `compare`, as behind a transformer. Undefined unless most movements agree. */
function findCoarseFactor(movements: readonly Block[]): number | undefined {
  if (movements.length < MIN_BLOCKS) return undefined;

  const median = nearestRankQuantile(
    movements.map(({ rise, wh }) => wh / rise),
    0.5,
  );
  const agreeing = movements.filter(
    ({ rise, wh, roundingWh }) => Math.abs(wh - median * rise) <= MOVEMENT_SHARE * wh + roundingWh,
  );
  if (2 * agreeing.length <= movements.length) return undefined;

  const factor = sumBy(agreeing, ({ wh }) => wh) / sumBy(agreeing, ({ rise }) => rise);
  if (findUnitFactor(factor) === 1) return 1;
  return factor < 1 || findUnitFactor(factor) ? undefined : roundFactor(factor);
}

/** The register of each file that has one. A file of zeros relies on the other files, or else on its headings. */
function chooseRegisters(files: readonly FileSeries[]) {
  const judged = files.map(({ registers = [], series }) =>
    registers
      .filter(({ readings }) => readings.length > 1)
      .map((register) => ({
        register,
        match: register.kind === 'own' ? undefined : compare(register, series),
      })),
  );
  const proven = judged.map(
    (all) => all.filter(({ match }) => match).sort((a, b) => a.match!.error - b.match!.error)[0],
  );
  const provenKeys = new Set(proven.map((own) => own?.register.key));

  const chosen = judged.map((all, i) => {
    const open = all.filter(({ match }) => match === undefined).map(({ register }) => register);
    const assumed =
      open.find(({ key }) => provenKeys.has(key)) ??
      open.find(({ kind }) => kind === 'own' || kind === 'named');
    return proven[i]?.register ?? assumed;
  });
  const registers = chosen.flatMap((register) => register ?? []);

  const factors = proven.flatMap((own) => own?.match?.factor ?? []);
  if (factors.length > 0) return { registers, factor: nearestRankQuantile(factors, 0.5) };

  const movements = chosen.flatMap((register, i) =>
    register ? listMovements(register, files[i]!.series) : [],
  );
  return { registers, factor: findCoarseFactor(movements) };
}

const findPeriod = ({ readings }: Register): Period => ({
  startMs: readings[0]!.atMs,
  endMs: readings.at(-1)!.atMs,
});

/** As with their values, the file that ends later counts where two overlap. */
function joinReadings(registers: readonly Register[]): RegisterReading[] {
  let joined: RegisterReading[] = [];
  for (const register of registers.toSorted((a, b) => findPeriod(a).endMs - findPeriod(b).endMs)) {
    const { startMs } = findPeriod(register);
    joined = joined.filter(({ atMs }) => atMs < startMs).concat(register.readings);
  }

  // A portal may write 0 during an outage that has not ended yet.
  const known = joined.slice(0, joined.findLastIndex(({ wh }) => wh > 0) + 1);
  return withoutGlitches(known);
}

/** Undefined if no file has a register that counts its series. */
export function matchRegister(files: readonly FileSeries[]): MatchedRegister | undefined {
  const { registers, factor: found } = chooseRegisters(files);
  const readings = joinReadings(registers);
  if (readings.length < 2) return undefined;

  const factor = found ?? 1;
  const digitWh = factor * findDigit(readings.map(({ wh }) => wh));

  // The values' own allowance covers the rounding of fine tariff registers.
  const digits = digitWh > FINE_DIGIT_WH ? Math.max(...registers.map(({ tariffs = 1 }) => tariffs)) : 1;
  return {
    readings,
    factor,
    isFactorAssumed: found === undefined && registers.every(({ kind }) => kind !== 'own'),
    digitWh: digits * digitWh,
    ownPeriods: registers.filter(({ kind }) => kind === 'own').map(findPeriod),
  };
}
