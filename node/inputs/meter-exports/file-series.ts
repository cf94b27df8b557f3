/** Adds up the columns that one file has for a channel, and says what is notable about the files' merged series. */
import { sumBy } from '../../platform/util/sums.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { listOf } from '../tables/table.ts';
import { listAppliances, listLargerParts } from './appliances.ts';
import type { Converted } from './convert.ts';
import type { Column, FilePart } from './file.ts';
import { findFirstReadingWh } from './idle-registers.ts';
import { describeOrigin } from './origin.ts';
import { readPowerBeside } from './power-check.ts';
import { readOwnRegister, readRegisterBeside } from './register-columns.ts';
import { findRegisterFactor } from './register-factor.ts';
import { isZero } from './relations.ts';
import {
  type Channel,
  type FileSeries,
  isoTime,
  measure,
  missingIn,
  resolutionsOf,
  type Series,
  sumSeries,
  totalWh,
} from './series.ts';
import { listZeroOutages } from './zero-outages.ts';

type Notify = (notice: string) => void;
type Summand = Converted & Pick<FileSeries, 'form'> & { readonly column: Column };

/** Tariff registers alternate, and phases run in parallel. Anything in between suggests missing readings. */
function addColumns({ columns }: FilePart, parts: readonly Summand[], notify: Notify): Series {
  const summands = parts.map(({ series }) => series);
  const sum = sumSeries(summands);
  const coveredMs = (series: Series) => measure(series, series.startMs[0]!, series.endMs.at(-1)!).coveredMs;
  const layers = sumBy(summands, coveredMs) / coveredMs(sum);
  if (layers > 1 && layers < summands.length) {
    notify(
      `${listOf(columns.map(({ name }) => name))} are added; at times only some have a reading, and only those count`,
    );
  }
  return sum;
}

function readChecks(part: FilePart, summands: readonly Summand[], series: Series) {
  const { file, options, columns } = part;

  // Zeros beside a register look like one themselves.
  if (!summands.some(({ cumulative, column }) => cumulative && !isZero(column)))
    return { register: readRegisterBeside(part, series), zeroOutages: listZeroOutages(part) };
  if (!summands.every(({ cumulative }) => cumulative)) return {};

  const factor = findRegisterFactor(file, columns[0]!, options);
  const register = readOwnRegister(columns, summands[0]!.unit, series, factor);
  return { register, power: readPowerBeside(file, columns[0]!) };
}

/** Readings span one interval less than their rows. Beside a register that never moves, that one is a standstill too. */
function withStillEdges(series: Series, { timeline }: Column): Series {
  const rows = { startMs: timeline.startMs[0]!, endMs: timeline.endMs.at(-1)! };
  return { ...series, standstills: missingIn(series, rows) };
}

export function sumFile(
  chosen: FilePart,
  summands: readonly Summand[],
  isBilled: boolean,
  notify: Notify,
): FileSeries {
  const part = { ...chosen, columns: summands.map((own) => own.column) };
  const series = addColumns(part, summands, notify);
  const [{ form, column }] = summands as [Summand];
  const isUniform = summands.every((own) => own.form === form);
  const isIdle = summands.every(({ cumulative }) => cumulative) && totalWh(series) === 0;
  const origin = describeOrigin(part, summands);

  // Billing stops instead, once it knows the meter's entries.
  if (origin.feedInTitle !== undefined && !origin.isChosen && !isBilled)
    notify(`"${column.name}" is read as ${part.flow}, although the title says "${origin.feedInTitle}"`);

  const assumed = summands.filter((own) => own.form === 'assumed').map((own) => own.series);

  return {
    series: isIdle && isBilled ? withStillEdges(series, column) : series,
    form: isUniform ? form : assumed.length > 0 ? 'assumed' : 'stated',
    assumed,
    readingWh: findFirstReadingWh(column),
    ...(part.options.checkTotals !== false && readChecks(part, summands, series)),
    ...(isBilled && { appliances: listAppliances(chosen), largerParts: listLargerParts(chosen) }),
    origin,
  };
}

export function describeMerged(series: Series, conflicts: number, channel: Channel): string[] {
  const { estimated = [] } = series;
  const hours = sumBy(estimated, ({ startMs, endMs }) => (endMs - startMs) / HOUR_MS);

  return [
    conflicts > 0 && `the files disagree in ${conflicts} intervals; the file that ends later counts`,
    resolutionsOf(series)[0]!.lengthMs > HOUR_MS &&
      'intervals longer than an hour are spread evenly, which distorts shared energy',
    estimated.length > 0 &&
      `${channel} that the operator marks as estimated is used as given: ${Number(hours.toFixed(2))} h, from ${isoTime(estimated[0]!.startMs)}`,
  ].filter((notice) => notice !== false);
}
