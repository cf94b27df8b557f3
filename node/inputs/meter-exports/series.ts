/** Energy per interval in integer Wh, and operations that conserve it. */
import { partitionPoint } from '../../platform/util/binary-search.ts';

export const CHANNELS = ['import', 'export', 'load', 'pv'] as const;
export type Channel = (typeof CHANNELS)[number];

export const isDrawn = (channel: Channel): boolean => channel === 'import' || channel === 'load';

export interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

export interface Interval extends Period {
  readonly wh: number;
}

/** At least one interval; sorted and disjoint. Time between intervals is a gap. */
export interface Series {
  readonly startMs: Float64Array;
  readonly endMs: Float64Array;
  readonly wh: Float64Array;
  /** Periods between distant register readings: the total is measured, its distribution is not. */
  readonly interpolated: readonly Period[];
  /** Intervals whose values the grid operator marks as its own estimates. */
  readonly estimated?: readonly Period[];
  /** Times at an end of a file in which only a still register is known. Another download may cover them. */
  readonly standstills?: readonly Period[];
  /** The merged downloads, if they disagree. A later one overrules an earlier one. */
  readonly versions?: readonly Series[];
}

export interface RegisterReading {
  readonly atMs: number;
  readonly wh: number;
}

/** A cumulative register of one file, or the sum of its tariffs. */
export interface Register {
  /** The series was computed from its `own` register. An `undirected` one may count the other direction instead. */
  readonly kind: 'own' | 'beside' | 'undirected';
  /** Of a current transformer, if the user states one, or of readings in Wh that name no unit. */
  readonly factor?: number | undefined;
  /** How many registers beside the values were added. Each is rounded by itself. */
  readonly tariffs?: number;
  /** The days on which the user says that the meter was replaced. */
  readonly replacements?: readonly Period[];
  /** In order of time. Without a unit, they are taken for kWh. */
  readonly readings: readonly RegisterReading[];
}

/** An entry of `fileChoices` that directs columns headed as a draw. It may be another meter's answer. */
export interface MeterlessEntry {
  readonly text: string;
  /** Whether it also sets an option such as the unit. */
  readonly hasOtherOptions: boolean;
  readonly channel: Channel;
  readonly columns: readonly string[];
  /** The columns of the same flow that it does not name, such as another tariff. */
  readonly omitted: readonly string[];
}

export interface Origin {
  readonly path: string;
  readonly layout: string;
  /** The name of the column, or of those that are added. */
  readonly columns: string | readonly string[];
  /** What the headings call them. A meter's entry may have it read as the opposite. */
  readonly channel: Channel;
  /** The names of the meter's columns for the other direction in this file. */
  readonly opposite: readonly string[];
  /** Whether the user has said in which direction these columns flow. */
  readonly isChosen: boolean;
  readonly meterlessEntry: MeterlessEntry | undefined;
  /** Set if the file decides whether an import may be solar generation, whichever of its days are billed. */
  readonly isSolar: boolean | undefined;
  /** A title that states feed-in, although the series is read as a draw and no entry of its meter says so. */
  readonly feedInTitle: string | undefined;
  /** Whether the series is read as a draw, and a title says so too. */
  readonly hasDrawTitle: boolean;
  /** Whether the series is only what is left after sharing. */
  readonly isRemainder: boolean;
  /** The times for which the file has rows, even empty ones. */
  readonly rows: readonly Period[];
  readonly isDirectionGuessed: boolean;
  /** The name of the file's layout, if the values are only assumed to be in kWh. */
  readonly layoutWithoutUnit: string | undefined;
}

/** One file's part of a merged series. */
export interface FileSeries {
  readonly series: Series;
  readonly origin?: Origin;
  /** An `idle` register never moves. Values per interval are `stated` by an option or a unit of power, or `assumed`. */
  readonly form: 'register' | 'idle' | 'stated' | 'assumed';
  /** The summands of `series` whose form is assumed. */
  readonly assumed?: readonly Series[];
  /** The column's first value, if its heading names a register. */
  readonly readingWh?: number | undefined;
  readonly register?: Register | undefined;
  /** The power beside a series that was computed from a register. */
  readonly power?: { readonly series: Series; readonly columns: string | readonly string[] } | undefined;
  readonly zeroOutages?: readonly ZeroOutage[];
  /** For billing: the uncounted columns of appliances, and those of them that often exceed the series. */
  readonly appliances?: readonly string[];
  readonly largerParts?: readonly string[];
}

/** A time of zeros in which these other columns of the same flow have energy. */
export interface ZeroOutage extends Period {
  readonly columns: readonly string[];
}

export const isoTime = (utcMs: number): string => new Date(utcMs).toISOString().replace('.000Z', 'Z');
export const periodText = ({ startMs, endMs }: Period): string => `${isoTime(startMs)} to ${isoTime(endMs)}`;
export const periodOf = (series: Series): Period => ({
  startMs: series.startMs[0]!,
  endMs: series.endMs.at(-1)!,
});
export const overlaps = (a: Period, b: Period): boolean => a.startMs < b.endMs && b.startMs < a.endMs;

const coversMost = (one: Period, other: Period): boolean =>
  2 * (Math.min(one.endMs, other.endMs) - Math.max(one.startMs, other.startMs)) > other.endMs - other.startMs;

/** Whether two downloads are of the same time. Consecutive ones may overlap a little. */
export const coverEachOther = (a: Period, b: Period): boolean => coversMost(a, b) || coversMost(b, a);

export const totalWh = ({ wh }: Pick<Series, 'wh'>): number => wh.reduce((sum, value) => sum + value, 0);

export const intervalsOf = ({ startMs, endMs, wh }: Series): Interval[] =>
  Array.from(wh, (value, i) => ({ startMs: startMs[i]!, endMs: endMs[i]!, wh: value }));

/** Rounding carries its remainders forward, in each of two tariffs that may be added. */
export const ROUNDING_WH = 2;

const MICRO = 1_000_000;

/** Rounds to whole Wh, carrying each remainder forward so that the total is rounded only once. */
export function seriesOf(intervals: readonly Interval[], interpolated: readonly Period[] = []): Series {
  const column = (pick: (interval: Interval) => number) => new Float64Array(intervals.map(pick));
  let carryMicroWh = MICRO / 2;
  const wh = column((interval) => {
    const microWh = carryMicroWh + Math.round(interval.wh * MICRO);
    carryMicroWh = microWh % MICRO;
    return Math.round((microWh - carryMicroWh) / MICRO);
  });
  return { startMs: column(({ startMs }) => startMs), endMs: column(({ endMs }) => endMs), wh, interpolated };
}

/** Leaves gaps in place of all intervals that overlap the sorted periods. At least one must remain. */
export function withoutIntervals(series: Series, periods: readonly Period[]): Series {
  if (periods.length === 0) return series;
  return { ...series, ...seriesOf(listOutside(series, periods), series.interpolated) };
}

/** Puts sorted intervals in place of those that they overlap. */
export function replaceIntervals(series: Series, intervals: readonly Interval[]): Series {
  if (intervals.length === 0) return series;

  const all = [...listOutside(series, intervals), ...intervals].sort((a, b) => a.startMs - b.startMs);
  return { ...series, ...seriesOf(all, series.interpolated) };
}

function overlapsAny(sorted: readonly Period[], period: Period): boolean {
  const next = sorted[partitionPoint(0, sorted.length, (i) => sorted[i]!.endMs <= period.startMs)];
  return next !== undefined && next.startMs < period.endMs;
}

const listOutside = (series: Series, periods: readonly Period[]): Interval[] =>
  intervalsOf(series).filter((interval) => !overlapsAny(periods, interval));

export function gapsOf({ startMs, endMs }: Series): Period[] {
  const gaps: Period[] = [];
  for (let i = 1; i < startMs.length; i++) {
    if (endMs[i - 1]! < startMs[i]!) gaps.push({ startMs: endMs[i - 1]!, endMs: startMs[i]! });
  }
  return gaps;
}

/** The parts of a period without a reading, including those before the first reading and after the last. */
export function missingIn(series: Series, { startMs, endMs }: Period): Period[] {
  const covered = periodOf(series);
  return [{ startMs, endMs: covered.startMs }, ...gapsOf(series), { startMs: covered.endMs, endMs }]
    .map((gap) => ({ startMs: Math.max(startMs, gap.startMs), endMs: Math.min(endMs, gap.endMs) }))
    .filter((gap) => gap.startMs < gap.endMs);
}

/** The standstills within a period that no reading covers. */
export function listStandstills(series: Series, period?: Period): Period[] {
  const { standstills = [] } = series;
  if (standstills.length === 0) return [];

  const within = period ?? { startMs: standstills[0]!.startMs, endMs: standstills.at(-1)!.endMs };
  return missingIn(series, within).filter((gap) => overlapsAny(standstills, gap));
}

/** The intervals that overlap a period, uncut; undefined if there is none. */
export function sliceSeries(series: Series, period: Period): Series | undefined {
  const { startMs, endMs, wh } = series;
  const from = partitionPoint(0, wh.length, (i) => endMs[i]! <= period.startMs);
  const to = partitionPoint(0, wh.length, (i) => startMs[i]! < period.endMs);
  if (to <= from) return undefined;
  return {
    ...series,
    startMs: startMs.subarray(from, to),
    endMs: endMs.subarray(from, to),
    wh: wh.subarray(from, to),
  };
}

/** Sorts periods and joins those that touch. */
export function joinPeriods(periods: readonly Period[]): Period[] {
  const joined: Period[] = [];
  for (const { startMs, endMs } of periods.toSorted((a, b) => a.startMs - b.startMs)) {
    const open = startMs <= (joined.at(-1)?.endMs ?? Number.NEGATIVE_INFINITY) ? joined.pop() : undefined;
    joined.push({ startMs: open?.startMs ?? startMs, endMs: Math.max(endMs, open?.endMs ?? endMs) });
  }
  return joined;
}

/** Interval lengths with their counts, the most frequent first. */
export function resolutionsOf({ startMs, endMs }: Series): { lengthMs: number; count: number }[] {
  const counts = new Map<number, number>();
  for (let first = 0, i = 1; first < endMs.length; i++) {
    const lengthMs = endMs[first]! - startMs[first]!;
    if (i < endMs.length && endMs[i]! - startMs[i]! === lengthMs) continue;
    counts.set(lengthMs, (counts.get(lengthMs) ?? 0) + i - first);
    first = i;
  }
  return [...counts].map(([lengthMs, count]) => ({ lengthMs, count })).sort((a, b) => b.count - a.count);
}

/** The energy and measured time in a window, at constant power within each interval. Adjacent windows add up exactly. */
export function measure(series: Series, fromMs: number, toMs: number): { wh: number; coveredMs: number } {
  const { startMs, endMs } = series;
  let wh = 0;
  let coveredMs = 0;
  const first = partitionPoint(0, endMs.length, (i) => endMs[i]! <= fromMs);
  for (let i = first; i < startMs.length && startMs[i]! < toMs; i++) {
    const lengthMs = endMs[i]! - startMs[i]!;
    const from = Math.max(0, fromMs - startMs[i]!);
    const to = Math.min(lengthMs, toMs - startMs[i]!);
    wh += Math.round(series.wh[i]! * (to / lengthMs)) - Math.round(series.wh[i]! * (from / lengthMs));
    coveredMs += to - from;
  }
  return { wh, coveredMs };
}

/** Cuts at every boundary of every part. `join` gets the energy of each part, null where it has no reading. */
export function combine(parts: readonly Series[], join: (wh: (number | null)[]) => number): Series {
  const bounds = new Set(parts.flatMap(({ startMs, endMs }) => [...startMs, ...endMs]));
  const cuts = Float64Array.from(bounds).sort();
  const periods = parts.map(periodOf);
  const intervals: Interval[] = [];
  for (let i = 1; i < cuts.length; i++) {
    const startMs = cuts[i - 1]!;
    const endMs = cuts[i]!;
    const values = parts.map((part, k) => {
      if (periods[k]!.endMs <= startMs || periods[k]!.startMs >= endMs) return null;
      const { wh, coveredMs } = measure(part, startMs, endMs);
      return coveredMs > 0 ? wh : null;
    });
    if (values.some((wh) => wh !== null)) intervals.push({ startMs, endMs, wh: join(values) });
  }

  const standstills = joinPeriods(parts.flatMap((part) => part.standstills ?? []));
  const interpolated = parts.flatMap((part) => part.interpolated);
  const estimated = joinPeriods(parts.flatMap((part) => part.estimated ?? []));
  return { ...seriesOf(intervals, interpolated), estimated, ...(standstills.length > 0 && { standstills }) };
}

export const sumSeries = (parts: readonly Series[]): Series =>
  parts.length === 1
    ? parts[0]!
    : combine(parts, (values) => values.reduce<number>((sum, wh) => sum + (wh ?? 0), 0));

/** Joins downloads of one meter. Where they overlap, the one that ends later counts. */
export function mergeSeries(parts: readonly Series[]): {
  series: Series;
  overlaps: number;
  conflicts: number;
} {
  if (parts.length === 1) return { series: parts[0]!, overlaps: 0, conflicts: 0 };
  let overlaps = 0;
  let conflicts = 0;
  const oldestFirst = parts.toSorted((a, b) => periodOf(a).endMs - periodOf(b).endMs);
  const series = combine(oldestFirst, (values) => {
    const known = values.filter((wh) => wh !== null);
    if (known.length > 1) overlaps++;
    // Rounding alone can differ by 1 Wh.
    if (Math.max(...known) - Math.min(...known) > 1) conflicts++;
    return known.at(-1)!;
  });
  // An estimate that a later download covers has been replaced, or is marked there again.
  const estimated = oldestFirst.flatMap((part, i) =>
    oldestFirst
      .slice(i + 1)
      .reduce((left, later) => left.flatMap((period) => missingIn(later, period)), part.estimated ?? []),
  );
  const disputed = conflicts > 0 && { versions: oldestFirst };
  return { series: { ...series, ...disputed, estimated: joinPeriods(estimated) }, overlaps, conflicts };
}
