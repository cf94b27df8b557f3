/** Trained state of a price model: feature and output rows, moments per window, penalties and factored kernels. */
import {
  createFeatureWriter,
  type FeatureWriter,
  FIRST_ROW,
  type Frame,
  frameOf,
  steadyFrame,
  toModel,
} from './features.ts';
import type { Holidays } from './holidays.ts';
import { createDayKernel, createHourKernel, type KernelDay, type KernelMember } from './kernel-members.ts';
import { HOURS, type PriceTable } from './market-days.ts';
import {
  addRow,
  type Correlations,
  copyMoments,
  correlationsOf,
  createMoments,
  type Lasso,
  lassoByAkaike,
  type Moments,
  standardised,
} from './regression.ts';

/** Model settings, tuned on validation periods; see docs/forecast-models.md. */
export interface ModelOptions {
  /** Whether an hour's forecast may use the earlier hours of its day. */
  readonly usesEarlierHours: boolean;
  /** Price normalisation: by the recent level and spread, or by the median and deviation of the last four years. */
  readonly frame: 'recent' | 'steady';
  /** Days of the windows of each kind of model. */
  readonly ridgeWindows: readonly number[];
  readonly ridgePenalty: number;
  readonly lassoWindows: readonly number[];
  readonly kernelWindows: readonly number[];
  readonly kernelWidth: number;
  readonly kernelNoise: number;
  /** Windows of the parsimonious expert model; day-ahead only, and always in the recent frame. */
  readonly expertWindows: readonly number[];
}

/**
 * The calibration is rebuilt when the day number is a multiple of this; in between, only new rows and the coefficients
 * are updated.
 */
export const EPOCH_DAYS = 28;

export interface Calibration {
  readonly writer: FeatureWriter;
  /** Numbers in a row: 1, features, 24 outputs. */
  readonly width: number;
  /** Rows of the table from FIRST_ROW on. */
  readonly rows: Float64Array;
  readonly frameFor: (row: number) => Frame;
  /** By row of the table. */
  readonly frames: Frame[];
  /** By window length. */
  readonly moments: ReadonlyMap<number, Moments>;
  readonly lassos: ReadonlyMap<number, readonly Lasso[]>;
  readonly kernels: readonly { readonly length: number; readonly member: KernelMember }[];
  /** How rows are scaled for the kernels. */
  readonly scale: Correlations;
  /** The first row whose features are not written yet. */
  next: number;
  /** The last row whose prices are in the sums. */
  absorbed: number;
}

/** Where a day's features begin in `rows`. */
export const featuresAt = ({ width }: Pick<Calibration, 'width'>, row: number): number =>
  (row - FIRST_ROW) * width + 1;

/** The column of an hour's output, and the number of columns its forecast may use. */
export const outputColumn = ({ writer }: Calibration, hour: number): number => writer.width + hour;

function writeOutputs(table: PriceTable, frame: Frame, row: number, into: Float64Array, at: number): void {
  for (let hour = 0; hour < HOURS; hour++)
    into[at + hour] = toModel(frame, table.hourly[row * HOURS + hour]!);
}

/** Writes today's prices before `hour`, for models that use them. */
export function writeEarlierHours(
  calibration: Calibration,
  table: PriceTable,
  row: number,
  hour: number,
): void {
  const at = featuresAt(calibration, row) + calibration.writer.width;
  const frame = calibration.frames[row]!;
  for (let i = 0; i < hour; i++) {
    calibration.rows[at + i] = toModel(frame, table.hourly[row * HOURS + i]!);
  }
}

/** Sums of products by window; the windows are nested, so each row is multiplied once. */
function momentsOf(
  windows: readonly number[],
  built: Pick<Calibration, 'rows' | 'width'>,
  start: number,
  isFilled: Uint8Array,
): Map<number, Moments> {
  const running = createMoments(built.width);
  const byWindow = new Map<number, Moments>();
  let row = start - 1;
  for (const window of [...new Set(windows)].sort((a, b) => a - b)) {
    for (; row >= Math.max(FIRST_ROW, start - window); row--) {
      if (isFilled[row] === 0) addRow(running, built.rows, featuresAt(built, row) - 1);
    }
    byWindow.set(window, copyMoments(running));
  }
  return byWindow;
}

/** A row as kernel input, with the outputs written so far. Features begin with yesterday's hours. */
export function kernelDay(
  built: Pick<Calibration, 'rows' | 'width' | 'scale' | 'writer'>,
  row: number,
): KernelDay {
  const at = featuresAt(built, row);
  const { width } = built.writer;
  return {
    features: standardised(built.scale, built.rows, at, width),
    outputs: built.rows.slice(at + width, at + width + HOURS),
    before: built.rows[at + HOURS - 1]!,
  };
}

/** Trains on the rows before `start`. */
export function calibrate(
  table: PriceTable,
  holidays: Holidays,
  start: number,
  options: ModelOptions,
): Calibration {
  const writer = createFeatureWriter(table, holidays, start);
  const width = 1 + writer.width + HOURS;
  const rows = new Float64Array((start + EPOCH_DAYS + 1 - FIRST_ROW) * width);

  const steady = steadyFrame(table, start);
  const frameFor = options.frame === 'steady' ? () => steady : (row: number) => frameOf(table, row);
  const frames: Frame[] = [];
  for (let row = FIRST_ROW; row < start; row++) {
    const frame = frameFor(row);
    const at = featuresAt({ width }, row);
    frames[row] = frame;
    rows[at - 1] = 1;
    writer.write(row, frame, rows, at);
    writeOutputs(table, frame, row, rows, at + writer.width);
  }

  const longest = options.kernelWindows.reduce((a, b) => Math.max(a, b), 0);
  const windows = [...options.ridgeWindows, ...options.lassoWindows, longest].filter((days) => days > 0);
  const moments = momentsOf(windows, { rows, width }, start, table.isFilled);

  const lassos = new Map(
    options.lassoWindows.map((window) => {
      const c = correlationsOf(moments.get(window)!);
      const fits = Array.from({ length: HOURS }, (_, hour) =>
        lassoByAkaike(c, writer.width + hour, writer.width + (options.usesEarlierHours ? hour : 0)),
      );
      return [window, fits] as const;
    }),
  );

  const scale = correlationsOf(moments.get(longest > 0 ? longest : windows[0]!)!);
  const create = options.usesEarlierHours ? createHourKernel : createDayKernel;
  const kernels = options.kernelWindows.map((length) => {
    const days: KernelDay[] = [];
    for (let row = Math.max(FIRST_ROW, start - length); row < start; row++) {
      if (table.isFilled[row] === 0) days.push(kernelDay({ rows, width, scale, writer }, row));
    }
    const { kernelWidth, kernelNoise: noise } = options;
    return { length, member: create(days, { width: kernelWidth, noise, room: EPOCH_DAYS }) };
  });

  return {
    writer,
    width,
    rows,
    frameFor,
    frames,
    moments,
    lassos,
    kernels,
    scale,
    next: start,
    absorbed: start - 1,
  };
}

/** Writes a row's features from the table's current prices. */
export function writeRow(calibration: Calibration, row: number): void {
  const { rows, writer, frames } = calibration;
  const at = featuresAt(calibration, row);
  frames[row] = calibration.frameFor(row);
  rows[at - 1] = 1;
  writer.write(row, frames[row]!, rows, at);
}

/** Adds the days since `calibrate`, up to the features of `row`. */
export function advance(calibration: Calibration, table: PriceTable, row: number): void {
  const { rows, writer, frames } = calibration;
  for (; calibration.next <= row; calibration.next++) {
    const { next } = calibration;
    writeRow(calibration, next);

    const done = next - 1;
    if (calibration.absorbed >= done) continue;
    calibration.absorbed = done;
    if (table.isFilled[done] !== 0) continue;

    const doneAt = featuresAt(calibration, done);
    writeOutputs(table, frames[done]!, done, rows, doneAt + writer.width);
    for (const moments of calibration.moments.values()) addRow(moments, rows, doneAt - 1);
    for (const { member } of calibration.kernels) member.add(kernelDay(calibration, done));
  }
}
