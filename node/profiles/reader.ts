/** Reads measured series from meter exports. */
import { isAbsolute, join } from 'node:path';
import { listOf, TableError } from '../tables/table.ts';
import { isTimeZone } from '../time/time-zone.ts';
import { WattmeshError } from '../util/errors.ts';
import { getOrInsert } from '../util/maps.ts';
import { HOUR_MS } from '../util/time.ts';
import { type Allocation, mergeAllocations, readAllocation } from './allocation.ts';
import { convert } from './convert.ts';
import type { Role } from './headings.ts';
import { findChannel, findMeters } from './meters.ts';
import { type Column, type ProfileFile, parseProfile } from './parse.ts';
import {
  CHANNELS,
  type Channel,
  measure,
  mergeSeries,
  resolutionsOf,
  type Series,
  sumSeries,
} from './series.ts';
import type { ProfileSource } from './source.ts';
import type { ProfileUnit } from './units.ts';

interface ReaderOptions {
  /** Of timestamps without an offset, unless the source or a heading names a zone. */
  readonly timeZone?: string | undefined;
  /** Base of relative paths. */
  readonly folder?: string;
  /** How remedies name an option; by default as a key of the community file. */
  readonly optionName?: (option: keyof ProfileSource) => string;
}

interface MeterChannel {
  readonly series: Series;
  readonly unit: ProfileUnit;
  readonly columns: readonly string[];
  readonly role: Role;
  /** False if the file names no direction. */
  readonly isDirected: boolean;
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
  readonly meter: string;
  readonly allocation: Allocation | undefined;
  readonly notices: string[];
}

interface Part {
  readonly file: ProfileFile;
  readonly columns: readonly Column[];
}

/** Tariff registers take turns, and phases run side by side. Anything in between suggests missing readings. */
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

/** A net flow is still one in a month without export. */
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
    const parts = this.#open(source).map((file) => ({
      file,
      columns: this.#within(file.path, () => findChannel(file, source, channel)),
    }));
    const notices = new Set<string>();
    const { series } = this.#read(parts, source, channel, kwp, notices);
    const allocation = mergeAllocations(
      parts.map(({ file, columns: [column] }) =>
        this.#within(file.path, () =>
          column!.role === 'export' ? readAllocation(file, undefined, column) : readAllocation(file, column),
        ),
      ),
    );
    return { series, meter: parts[0]!.columns[0]!.meter, allocation, notices: [...notices] };
  }

  /** Every meter that the source selects. Units per kWp are read for 1 kWp. */
  meters(source: ProfileSource) {
    const notices = new Set<string>();
    const files = this.#open(source).map((file) => ({
      file,
      found: this.#within(file.path, () => findMeters(file, source)),
    }));
    const used = new Set<Column>();
    const meters = [...new Set(files.flatMap(({ found }) => [...found.keys()]))].map((id): Meter => {
      const channels: Meter['channels'] = {};
      for (const channel of CHANNELS) {
        const parts = files
          .map(({ file, found }) => ({ file, columns: found.get(id)?.[channel] ?? [] }))
          .filter(({ columns }) => columns.length > 0);
        if (parts.length > 0) channels[channel] = this.#read(parts, source, channel, 1, notices);
        for (const column of parts.flatMap(({ columns }) => columns)) used.add(column);
      }
      const allocation = mergeAllocations(
        files.map(({ file, found }) =>
          this.#within(file.path, () =>
            readAllocation(file, found.get(id)?.import[0], found.get(id)?.export[0]),
          ),
        ),
      );
      return { id, isStated: id !== '' && [...used].some(({ meter }) => meter === id), channels, allocation };
    });
    for (const { file } of files) {
      const unused = file.columns.filter((column) => !used.has(column)).map(({ name }) => name);
      if (
        unused.length > 0 &&
        file.layout.name.match(/^table$|history$/) &&
        (source.column ?? source.meter) === undefined
      ) {
        notices.add(`${file.path}: not used: ${listOf([...new Set(unused)])}`);
      }
    }
    const { layout, format, columns } = files[0]!.file;
    return {
      layout: layout.name,
      format,
      timeZone: columns[0]!.timeline.timeZone,
      meters,
      notices: [...notices],
    };
  }

  #read(
    parts: readonly Part[],
    source: ProfileSource,
    channel: Channel,
    kwp: number | undefined,
    notices: Set<string>,
  ): MeterChannel {
    const all = parts.flatMap(({ columns }) => columns);
    const isDirected = all.some(({ role }) => role !== 'unnamed');
    const converted = parts.map(({ file, columns }) => {
      const notify = (notice: string) => notices.add(`${file.path}: ${notice}`);
      for (const notice of file.notices) notify(notice);
      return columns.map((column) => {
        const sequels = all.filter(
          (other) => other !== column && other.name === column.name && other.unit === column.unit,
        );
        return this.#within(file.path, () =>
          convert(file, column, { ...source, channel, kwp, notify }, sequels),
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
    return {
      series,
      unit: converted[0]![0]!.unit,
      columns: [...new Set(all.map(({ name }) => name))],
      role: all[0]!.role,
      isDirected,
    };
  }

  #open({ file, stamp, timeZone, dateOrder, decimalMark, sheet }: ProfileSource): ProfileFile[] {
    const options = { stamp, timeZone, dateOrder, decimalMark, sheet };
    const { folder = '.', timeZone: usualZone } = this.#options;
    const files = [file].flat().map((name) => {
      const path = isAbsolute(name) ? name : join(folder, name);
      return this.#within(path, () => {
        if (usualZone !== undefined && !isTimeZone(usualZone)) {
          throw new TableError(
            0,
            `"${usualZone}" is not a time zone`,
            'give a name such as Europe/Rome',
            'timeZone',
          );
        }
        return getOrInsert(this.#files, JSON.stringify([path, options]), () =>
          parseProfile(path, options, usualZone),
        );
      });
    });
    return withSharedSigns(files);
  }

  #within<T>(path: string, read: () => T): T {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof TableError)) throw error;
      const { line, message, remedy, option } = error;
      const { optionName = (key) => `"${key}"` } = this.#options;
      throw new WattmeshError({
        code: 'PROFILE_FILE_INVALID',
        message: `${path}${line > 0 ? `, line ${line}` : ''}: ${message}`,
        remedy:
          option === undefined
            ? remedy
            : `${remedy} with ${optionName(option === 'series' ? 'meter' : option)}`,
        details: { path, line },
      });
    }
  }
}
