/** Finds the register that counts a channel's energy, and joins its readings over all of the meter's files. */
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { sum } from '../../platform/util/sums.ts';
import {
  compare,
  findDigit,
  fitMovements,
  isReadDaily,
  listMovements,
  listMoves,
} from './register-factor.ts';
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
  /** The register has moved too seldom to show its factor, which is then the least that the values need. */
  readonly isFactorAssumed: boolean;
  /** The last digit of the readings, after `factor`; that of each tariff, if they are coarse. */
  readonly digitWh: number;
  /** The times whose series was computed from these readings. */
  readonly ownPeriods: readonly Period[];
}

/** A register with such a last digit moves in any interval with use. */
export const FINE_DIGIT_WH = 10;
/** Values that exceed their register by less show no transformer. */
const MIN_TRANSFORMER_FACTOR = 2;

/** How far a daily register strays from its values, which shows at which end of the day it is read. */
function measureDriftWh({ readings }: Register, series: Series): number {
  if (!isReadDaily(readings)) return 0;

  const offsets = listMoves(readings).map(({ atMs, wh }) => wh - measure(series, readings[0]!.atMs, atMs).wh);
  return Math.max(...offsets) - Math.min(...offsets);
}

/** The register of each file that has one. A file of zeros relies on the other files, or else on its headings. */
function chooseRegisters(files: readonly FileSeries[]) {
  const judged = files.map(({ registers = [], series }) =>
    registers
      .filter(({ readings }) => readings.length > 1)
      .map((register) => ({
        register,
        match: ['own', 'foreign'].includes(register.kind) ? undefined : compare(register, series),
      })),
  );
  const proven = judged.map(
    (all) => all.filter(({ match }) => match).sort((a, b) => a.match!.error - b.match!.error)[0],
  );
  const provenKeys = new Set(proven.map((own) => own?.register.key));

  const chosen = judged.map((all, i) => {
    const open = all
      .filter(({ match }) => match === undefined)
      .map(({ register }) => register)
      .sort((a, b) => measureDriftWh(a, files[i]!.series) - measureDriftWh(b, files[i]!.series));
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
  return { registers, factor: fitMovements(movements) };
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

/** The values over the most that the register can have risen. */
function findLeastFactor(readings: readonly RegisterReading[], series: Series, digit: number): number {
  const rise = sum(readings.slice(1).map(({ wh }, i) => Math.max(0, wh - readings[i]!.wh)));
  const least = measure(series, readings[0]!.atMs, readings.at(-1)!.atMs).wh / (rise + digit);
  return least > MIN_TRANSFORMER_FACTOR ? Math.floor(least) : 1;
}

function joinRegisters(
  registers: readonly Register[],
  found: number | undefined,
  series: Series,
): MatchedRegister | undefined {
  const readings = joinReadings(registers);
  if (readings.length < 2) return undefined;

  const digit = findDigit(readings.map(({ wh }) => wh));
  const tariffs = Math.max(...registers.map((own) => own.tariffs ?? 1));
  const isFactorAssumed = found === undefined && registers.every(({ kind }) => kind !== 'own');
  const factor = isFactorAssumed ? findLeastFactor(readings, series, tariffs * digit) : (found ?? 1);

  // The values' own allowance covers the rounding of fine tariff registers.
  const digits = factor * digit > FINE_DIGIT_WH ? tariffs : 1;
  return {
    readings,
    factor,
    isFactorAssumed,
    digitWh: digits * factor * digit,
    ownPeriods: registers.filter(({ kind }) => kind === 'own').map(findPeriod),
  };
}

/** `series` is the files' merged one. Undefined if no file has a register that counts it. */
export function matchRegister(files: readonly FileSeries[], series: Series): MatchedRegister | undefined {
  const { registers, factor } = chooseRegisters(files);
  return joinRegisters(registers, factor, series);
}

/** For files without a match: the meter's register by its heading, although the values do not confirm it. */
export function findUnmatchedRegister(files: readonly FileSeries[], series: Series) {
  const registers = files.flatMap(
    (file) =>
      file.registers?.find(
        ({ kind, opposite, readings }) => (kind === 'named' || opposite) && readings.length > 1,
      ) ?? [],
  );
  const joined = joinRegisters(registers, undefined, series);
  return joined && { ...joined, opposite: registers.flatMap(({ opposite = [] }) => opposite) };
}
