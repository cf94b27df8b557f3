/** Reads measured series from meter exports. */
import { isAbsolute, join } from 'node:path';
import { listOf, TableError } from '../tables/table.ts';
import { isTimeZone } from '../time/time-zone.ts';
import { WattmeshError } from '../util/errors.ts';
import { getOrInsert } from '../util/maps.ts';
import { HOUR_MS } from '../util/time.ts';
import { type Allocation, mergeAllocations, readAllocation } from './allocation.ts';
import { ChoiceError, type ChoiceKey, type FileChoice, optionsFor } from './choices.ts';
import { columnUses } from './column-uses.ts';
import { convert } from './convert.ts';
import type { Column, ProfileFile, Stamp } from './file.ts';
import type { Role } from './headings.ts';
import { namesOnlyQuantity } from './headings.ts';
import { findChannel, findMeters } from './meters.ts';
import { parseProfile, type QualityRule, type UsualZone } from './parse.ts';
import {
  CHANNELS,
  type Channel,
  isoTime,
  measure,
  mergeSeries,
  resolutionsOf,
  type Series,
  sumSeries,
} from './series.ts';
import type { ProfileSource } from './source.ts';
import type { ProfileUnit } from './units.ts';

interface ReaderOptions extends UsualZone, QualityRule {
  /** Base of relative paths. */
  readonly folder?: string;
  /** How remedies name an option; by default as a key of the community file. */
  readonly optionName?: (option: ChoiceKey, path: string) => string;
  /** Options for the files whose names match. Those of a source come first. */
  readonly choices?: readonly FileChoice[] | undefined;
  /** Treats timestamps as interval starts, with a notice, if their meaning is unknown. Not for invoices. */
  readonly assumesStart?: boolean | undefined;
}

interface MeterChannel {
  readonly series: Series;
  readonly unit: ProfileUnit;
  readonly cumulative: boolean;
  readonly columns: readonly string[];
  readonly role: Role;
  /** False if the file names no direction. */
  readonly isDirected: boolean;
  /** Whether the direction was inferred from the values alone. */
  readonly isInferred: boolean;
}

export interface Meter {
  /** '' if the file names none. */
  readonly id: string;
  /** Whether the file states the id, as opposed to a heading suggesting it. */
  readonly isStated: boolean;
  readonly channels: Partial<Record<Channel, MeterChannel>>;
  /** Undefined unless the file has columns for the grid operator's allocation. */
  readonly allocation?: Allocation | undefined;
}

interface ChannelReading {
  readonly series: Series;
  readonly unit: ProfileUnit;
  readonly meter: string;
  readonly allocation: Allocation | undefined;
  readonly notices: string[];
}

interface Part {
  readonly file: ProfileFile;
  readonly options: ProfileSource & { readonly isRequested?: true };
  readonly columns: readonly Column[];
}

const INSTANT: Stamp = { marks: 'instant', reason: 'the values are registers or samples' };

/** Tariff registers alternate, and phases run in parallel. Anything in between suggests missing readings. */
function addColumns({ file, columns }: Part, summands: readonly Series[], notices: Set<string>): Series {
  const sum = sumSeries(summands);
  const coveredMs = (series: Series) => measure(series, series.startMs[0]!, series.endMs.at(-1)!).coveredMs;
  const layers = summands.reduce((ms, series) => ms + coveredMs(series), 0) / coveredMs(sum);
  if (layers > 1 && layers < summands.length) {
    notices.add(
      `${file.path}: ${listOf(columns.map(({ name }) => name))} are added; at times only some have a reading, and only those count`,
    );
  }
  return sum;
}

/** A net flow remains a net flow in a month without export. */
function withSharedSigns(files: readonly ProfileFile[]): ProfileFile[] {
  const keyOf = ({ meter, name }: Column) => `${meter}\n${name}`;
  const signed = new Set(
    files.flatMap(({ columns }) => columns.filter(({ isSigned }) => isSigned).map(keyOf)),
  );
  return files.map((file) => ({
    ...file,
    columns: file.columns.map((column) => ({ ...column, isSigned: signed.has(keyOf(column)) })),
  }));
}

/** Parses each file once. Methods throw PROFILE_FILE_MISSING and PROFILE_FILE_INVALID. */
export class ProfileReader {
  readonly #options: ReaderOptions;
  readonly #files = new Map<string, ProfileFile>();

  constructor(options: ReaderOptions) {
    this.#options = options;
  }

  /** One channel of one meter, and its stated number or ''. `kwp` scales units per kWp only. */
  series(source: ProfileSource, channel: Channel, kwp?: number): ChannelReading {
    const parts = this.#open(source).map(({ file, options }) => ({
      file,
      options: { ...options, isRequested: true as const },
      columns: this.#within(file.path, () => findChannel(file, options, channel)),
    }));
    const notices = new Set<string>();
    const { series, unit } = this.#read(parts, channel, kwp, notices);
    const allocation = mergeAllocations(
      parts.map(({ file, columns: [column] }) =>
        this.#within(file.path, () =>
          column!.role === 'export' ? readAllocation(file, undefined, column) : readAllocation(file, column),
        ),
      ),
    );
    return { series, unit, meter: parts[0]!.columns[0]!.meter, allocation, notices: [...notices] };
  }

  /** Every meter that the source selects, and how each column was read. Units per kWp are read for 1 kWp. */
  meters(source: ProfileSource) {
    const notices = new Set<string>();
    const files = this.#open(source).map(({ file, options }) => ({
      file,
      options,
      ...this.#within(file.path, () => findMeters(file, options)),
    }));
    const meters = [...new Set(files.flatMap(({ meters: found }) => [...found.keys()]))].map((id): Meter => {
      const channels: Meter['channels'] = {};
      let isStated = false;
      for (const channel of CHANNELS) {
        const parts = files
          .map(({ file, options, meters: found }) => ({
            file,
            options,
            columns: found.get(id)?.[channel] ?? [],
          }))
          .filter(({ columns }) => columns.length > 0);
        if (parts.length > 0) channels[channel] = this.#read(parts, channel, 1, notices);
        isStated ||= parts.some(({ columns }) => columns[0]!.meter !== '');
      }
      const allocation = mergeAllocations(
        files.map(({ file, meters: found }) =>
          this.#within(file.path, () =>
            readAllocation(file, found.get(id)?.import[0], found.get(id)?.export[0]),
          ),
        ),
      );
      return { id, isStated, channels, allocation };
    });
    const uses = files.map(({ file, meters: found, leftOut }) => columnUses(file, found, leftOut, meters));
    for (const [i, { file, options }] of files.entries()) {
      const isOpen =
        /^table$|history$/.test(file.layout.name) && (options.column ?? options.meter) === undefined;
      const unused = new Set(
        uses[i]!.filter((use) => use.hasReadings && use.channels.length === 0).map(({ name }) => name),
      );
      if (isOpen && unused.size > 0) notices.add(`${file.path}: not used: ${listOf([...unused])}`);
    }
    const { layout, format, columns, stamp } = files[0]!.file;
    // Interval values with an unknown timestamp convention were already rejected.
    const isInstant =
      stamp.marks === 'unknown' || uses[0]!.every(({ form }) => form === null || form === 'register');
    return {
      layout: layout.name,
      format,
      timeZone: columns[0]!.timeline.timeZone,
      localZone: files[0]!.file.localZone,
      stamp: isInstant ? INSTANT : stamp,
      meters,
      columns: uses.flat(),
      notices: [...notices],
    };
  }

  #read(
    parts: readonly Part[],
    channel: Channel,
    kwp: number | undefined,
    notices: Set<string>,
  ): MeterChannel {
    const all = parts.flatMap(({ columns }) => columns);
    const { assumesStart } = this.#options;
    const converted = parts.map(({ file, options, columns }) => {
      const notify = (notice: string) => notices.add(`${file.path}: ${notice}`);
      for (const notice of file.notices) notify(notice);
      return columns.map((column) => {
        const sequels = all.filter(
          (other) => other !== column && other.name === column.name && other.unit === column.unit,
        );
        if (column.isInferred && column.role === channel)
          notify(`"${column.name}" is read as ${channel}: ${column.reason}`);
        return this.#within(file.path, () =>
          convert(
            file,
            column,
            { ...options, channel, kwp, assumesStart, isSummand: columns.length > 1, notify },
            sequels,
          ),
        );
      });
    });
    const { series, conflicts } = mergeSeries(
      converted.map((summands, i) =>
        addColumns(
          parts[i]!,
          summands.map((summand) => summand.series),
          notices,
        ),
      ),
    );
    const paths = `${parts[0]!.file.path}${parts.length > 1 ? ` and ${parts.length - 1} more` : ''}`;
    if (conflicts > 0)
      notices.add(`${paths}: the files disagree in ${conflicts} intervals; the file that ends later counts`);
    if (resolutionsOf(series)[0]!.lengthMs > HOUR_MS) {
      notices.add(`${paths}: intervals longer than an hour are spread evenly, which distorts shared energy`);
    }
    if (series.estimated?.length) {
      const hours = series.estimated.reduce(
        (sum, { startMs, endMs }) => sum + (endMs - startMs) / HOUR_MS,
        0,
      );
      const first = isoTime(series.estimated[0]!.startMs);
      notices.add(
        `${paths}: ${channel} that the operator marks as estimated is used as given: ${Number(hours.toFixed(2))} h, from ${first}`,
      );
    }
    const { unit, cumulative } = converted[0]![0]!;
    const columns = [...new Set(all.map(({ name }) => name))];
    return {
      series,
      unit,
      cumulative,
      columns,
      role: all[0]!.role,
      isInferred: all[0]!.isInferred === true,
      isDirected: all.some(({ role }) => role !== 'unnamed'),
    };
  }

  #open(source: ProfileSource): Omit<Part, 'columns'>[] {
    const { folder = '.', timeZone: usualZone, choices = [], keepsUnreliable, knownIds = [] } = this.#options;
    const paths = [source.file].flat().map((name) => (isAbsolute(name) ? name : join(folder, name)));
    const options = paths.map((path) => optionsFor(path, source, choices));
    const files = paths.map((path, i) =>
      this.#within(path, () => {
        if (usualZone !== undefined && !isTimeZone(usualZone)) {
          throw new TableError(
            0,
            `"${usualZone}" is not a time zone`,
            'give a name such as Europe/Rome',
            'timeZone',
          );
        }
        const { stamp, timeZone, timeFormat, dateOrder, decimalMark, sheet, meter = '' } = options[i]!;
        const chosen = [meter].filter(namesOnlyQuantity);
        const parsing = { stamp, timeZone, timeFormat, dateOrder, decimalMark, sheet };
        return getOrInsert(this.#files, JSON.stringify([path, parsing, chosen]), () =>
          parseProfile(
            path,
            { ...parsing, keepsUnreliable, knownIds: [...knownIds, ...chosen] },
            this.#options,
          ),
        );
      }),
    );
    return withSharedSigns(files).map((file, i) => ({ file, options: options[i]! }));
  }

  #within<T>(path: string, read: () => T): T {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof TableError)) throw error;
      const { line, message, option } = error;
      const { optionName = (key) => `"${key}"` } = this.#options;
      const nameOf = (key: ChoiceKey) => optionName(key, path);
      const remedy =
        option === undefined
          ? error.remedy
          : `${error.remedy} with ${nameOf(option === 'series' ? 'meter' : option)}`;
      throw new WattmeshError({
        code: 'PROFILE_FILE_INVALID',
        message: `${path}${line > 0 ? `, line ${line}` : ''}: ${message}`,
        remedy: error instanceof ChoiceError ? error.remedyWith(nameOf) : remedy,
        details: { path, line },
      });
    }
  }
}
