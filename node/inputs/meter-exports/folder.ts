/** Finds the meters in a folder of exports, and the files that belong to each. */
import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { WattmeshError } from '../../platform/util/errors.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { listOf, wordsOf } from '../tables/table.ts';
import type { Allocation } from './allocation.ts';
import type { ColumnUse } from './column-uses.ts';
import type { Stamp } from './file.ts';
import { DATA_FILE, fileKeyOf, markMembers, stemOf, undated } from './file-names.ts';
import { type Download, type GuessedSeries, listGuessedSeries } from './guessed-directions.ts';
import { roleNamedIn } from './headings.ts';
import {
  bindToFiles,
  COLUMN_KEYS,
  findUsualChoice,
  isOneWay,
  listFileFlows,
  type MeterChoice,
  type MeterSource,
  selectApplying,
} from './meter-choices.ts';
import type { ProfileReader } from './reader.ts';
import {
  CHANNELS,
  type Channel,
  type FileSeries,
  mergeSeries,
  overlaps,
  type Period,
  periodOf,
  type Series,
} from './series.ts';
import { isPerKwp } from './units.ts';

export interface FoundMeter {
  /** Unique within the folder. */
  readonly name: string;
  /** The meter's number, or ''. */
  readonly id: string;
  /** The name that its files give its holder. */
  readonly holder: string | undefined;
  /** The listed name in its files' paths, if that looks like a month's. */
  readonly member: string | undefined;
  readonly layout: string;
  /** The same for files whose names differ only by a date or a direction; '' for one of several meters in a file. */
  readonly fileKey: string;
  /** Import and export, or load and PV. */
  readonly flows: readonly {
    readonly channel: Channel;
    readonly source: MeterSource;
    readonly series: Series;
    readonly byFile: readonly FileSeries[];
    readonly allocation: Allocation | undefined;
    readonly needsKwp: boolean;
  }[];
  /** The notices of reading `flows`. */
  readonly notices: readonly string[];
  /** Reads the meter as its entries say. `guessed` are the times for which no file or layout's entry gives the direction. */
  apply(choices: readonly MeterChoice[]): MeterFlows & { readonly guessed: readonly GuessedSeries[] };
}

type MeterFlows = Pick<FoundMeter, 'flows' | 'notices'>;

/** How a file was read. Its path is relative to the folder. */
export interface ReadFile {
  readonly file: string;
  readonly stamp: Stamp;
  readonly columns: readonly ColumnUse[];
}

/** A file that gave no meter. */
export interface LeftOutFile {
  readonly file: string;
  readonly message: string;
  readonly remedy: string;
}

type ReadOptions = Omit<MeterSource, 'file'>;

interface FolderOptions extends ReadOptions {
  /** For invoices: never chooses between two versions of a download. */
  readonly isExact?: boolean;
  /** The ids and names by which members look for their meters. */
  readonly listed?: readonly string[];
}

/** Reports a notice about these downloads. */
type Notify = (about: readonly Download[], notice: string) => void;

const OPEN_DOCUMENT = /\.ods$/i;
const NOT_METER_DATA = /^(?:readme|licen[cs]e|notes?|prices|weather|tariffs?)\b/i;
const FEED_IN = /imm[ei]ss|einspeis|inje[ck]t|feed in|teruglever/;
const MAX_DEPTH = 4;
const MAX_NAME_LENGTH = 60;

function listFiles(folder: string, below = '', depth = 0): string[] {
  return readdirSync(join(folder, below))
    .filter((name) => !/^(?:\.|~\$|__MACOSX$|node_modules$)/.test(name))
    .sort(new Intl.Collator('en', { numeric: true }).compare)
    .map((name) => join(below, name))
    .flatMap((file) =>
      statSync(join(folder, file)).isDirectory() && depth < MAX_DEPTH
        ? listFiles(folder, file, depth + 1)
        : [file],
    );
}

const listOrigins = ({ channels }: Download) =>
  Object.values(channels).flatMap(({ byFile }) => byFile.map(({ origin }) => origin!));

function notifyInto(notices: Set<string>, { noticeLog }: ProfileReader): Notify {
  return (about, notice) => {
    const paths = about.flatMap(listOrigins).map(({ path }) => path);
    notices.add(noticeLog.attribute(paths, notice));
  };
}

/** Downloads with the same key may be of one meter. */
function keyOf(download: Download): string {
  const { id, isStated, isAlone } = download;
  if (isStated || (!isAlone && id !== '')) return `meter ${id}`;
  return fileKeyOf(download);
}

/** "Export" or "PV" in a file name is a direction only beside a file of the same meter without that word. */
function directed(download: Download, siblings: readonly Download[], notify: Notify): Download {
  const { file, channels } = download;
  if (Object.keys(channels).length > 1) return download;
  const role = roleNamedIn(stemOf(file));
  // The sun shows generation, but not on which side of the meter it was measured.
  if (channels.export?.isInferred && (role === 'pv' || siblings.some((other) => other.channels.load)))
    return { ...download, channels: { pv: channels.export }, isDirectedByName: role === 'pv' };

  const isMeant =
    FEED_IN.test(wordsOf(stemOf(file))) || siblings.some((other) => roleNamedIn(stemOf(other.file)) !== role);
  const channel = isMeant ? CHANNELS.find((name) => name === role) : undefined;
  if (channels.import?.isDirected !== false)
    return { ...download, isDirectedByName: channel !== undefined && channel in channels };

  notify(
    [download],
    `${file} names no direction and is read as ${channel === undefined ? 'import' : `${channel}, after its file name`}`,
  );
  return {
    ...download,
    channels: { [channel ?? 'import']: channels.import },
    isDirectedByName: channel !== undefined,
  };
}

/** For each channel in which two downloads overlap in time, their two series. */
function listOverlaps(a: Download, b: Download): [Series, Series][] {
  return CHANNELS.flatMap((channel) => {
    const x = a.channels[channel]?.series;
    const y = b.channels[channel]?.series;
    return x && y && overlaps(periodOf(x), periodOf(y)) ? [[x, y]] : [];
  });
}

/**
 * Whether two downloads differ in more of their common intervals than corrections would explain. `isExact`: or in any,
 * if both end together, so that nothing shows which is the newer.
 */
function contradict(a: Download, b: Download, isExact: boolean): boolean {
  // If only one has a title that states feed-in, they may be a meter's two directions. Billing asks about that.
  const isTitled = (own: Download) => listOrigins(own).some(({ feedInTitle }) => feedInTitle !== undefined);
  const areDraws = !a.channels.export && !b.channels.export;
  if (isExact && areDraws && isTitled(a) !== isTitled(b)) return false;

  return listOverlaps(a, b).some(([x, y]) => {
    const { conflicts, overlaps: common } = mergeSeries([x, y]);
    if (isExact && conflicts > 0 && periodOf(x).endMs === periodOf(y).endMs) return true;
    return conflicts > 1 && 5 * conflicts > common;
  });
}

const unnumbered = (name: string): string => name.replace(/[-_ ]*(?<!\d)\d{1,3}$/, '');

/** Numbered files are parts of one series if each starts where the one before it ends. */
function areConsecutive(downloads: readonly Download[]): boolean {
  const periods = downloads.map(({ channels }) => periodOf(Object.values(channels)[0]!.series));
  const follows = ({ startMs }: Period, before: Period) =>
    Math.abs(startMs - before.endMs) <= HOUR_MS && startMs > before.startMs;
  return periods.length > 1 && periods.slice(1).every((period, i) => follows(period, periods[i]!));
}

function groupDownloads(downloads: readonly Download[], notify: Notify, isExact: boolean): Download[][] {
  const alike = Map.groupBy(downloads, (download) =>
    download.isStated || !download.isAlone ? keyOf(download) : unnumbered(keyOf(download)),
  );
  const candidates = [...alike.values()].flatMap((group) =>
    areConsecutive(group) ? [group] : [...Map.groupBy(group, keyOf).values()],
  );
  return candidates.flatMap((siblings) => {
    const groups: Download[][] = [];
    for (const download of siblings.map((sibling) => directed(sibling, siblings, notify))) {
      const group = groups.find((others) => !others.some((other) => contradict(download, other, isExact)));
      if (group === undefined) groups.push([download]);
      else group.push(download);
    }
    if (groups.length > 1) {
      notify(
        siblings,
        `${groups.map(([first]) => first!.file).join(', ')} differ for the same times and are read as different meters`,
      );
    }
    return groups;
  });
}

/** The first of the old downloads, and the first of the others. A notice about an old one may not be shown. */
function findFirstOfEachAge(downloads: readonly Download[], { noticeLog }: ProfileReader): Download[] {
  const byAge = Map.groupBy(downloads, (own) => noticeLog.isOldFile(listOrigins(own)[0]!.path));
  return [...byAge.values()].map(([first]) => first!);
}

function flowsOf(
  group: readonly Download[],
  reader: ProfileReader,
  options: ReadOptions,
  notices: Set<string>,
): FoundMeter['flows'] {
  const having = (...names: Channel[]) =>
    group.filter(({ channels }) => names.some((name) => channels[name]));
  const has = (channel: Channel) => having(channel).length > 0;
  const isGridImport = group.some(({ channels }) => channels.import?.role === 'import');
  const isNet = group.some(
    ({ channels }) => channels.export && channels.export.columns[0] === channels.import?.columns[0],
  );
  // Load less PV is not the flow at the grid if there is a battery, so measured flows come first.
  const isGross =
    (has('load') && has('pv') && !(has('import') && has('export'))) ||
    (!has('export') && !isGridImport && (has('load') || has('pv')));
  const draw = having(has('load') && (isGross || !has('import')) ? 'load' : 'import');
  const feed = isNet ? having('import', 'export') : having('export');
  const downloads = isGross ? { load: draw, pv: having('pv') } : { import: draw, export: feed };
  if (!isGross && has('pv'))
    for (const download of findFirstOfEachAge(having('pv'), reader))
      notifyInto(notices, reader)(
        [download],
        `${download.file}: load and PV are not used, because the flows to and from the grid are measured`,
      );
  return CHANNELS.flatMap((channel) => {
    const parts = downloads[channel] ?? [];
    if (parts.length === 0) return [];

    const file = parts.length === 1 ? parts[0]!.file : parts.map((part) => part.file);
    const meter = parts.find(({ isAlone }) => !isAlone)?.id;
    const source = { file, ...(meter !== undefined && { meter }), ...options };
    const { series, byFile, allocation, notices: own } = reader.series(source, channel, 1);
    for (const notice of own) notices.add(notice);

    const needsKwp = isPerKwp(parts[0]!.channels[channel]?.unit);
    return { channel, source, series, byFile, allocation, needsKwp };
  });
}

/** Reads a download again if an entry may change its channels. */
function readAgain(
  download: Download,
  group: readonly Download[],
  reader: ProfileReader,
  options: ReadOptions,
): Download {
  const [file] = listFileFlows([download]);
  const changesChannels = (choice: MeterChoice) =>
    choice.direction !== undefined || COLUMN_KEYS.some((key) => choice[key] !== undefined);
  if (selectApplying(options.choices?.filter(changesChannels) ?? [], file!).length === 0) return download;

  const source = { file: download.file, ...options, ...(!download.isAlone && { meter: download.id }) };
  const { meters, unread } = reader.meters(source);
  return directed({ ...download, channels: meters[0]!.channels, unread }, group, () => undefined);
}

function readMeter(
  group: readonly Download[],
  reader: ProfileReader,
  given: ReadOptions,
): MeterFlows & Pick<FoundMeter, 'apply'> {
  const read = (downloads: readonly Download[], options: ReadOptions): MeterFlows => {
    const notices = new Set(downloads.flatMap(({ unread }) => unread));
    return { flows: flowsOf(downloads, reader, options, notices), notices: [...notices] };
  };
  const stated = read(group, given);

  const apply: FoundMeter['apply'] = (saved) => {
    const choices = bindToFiles(saved, listFileFlows(group));
    const options = choices.length === 0 ? given : { ...given, choices };
    const downloads = group.map((download) => readAgain(download, group, reader, options));
    const guessed = listGuessedSeries(downloads);

    // The user's direction replaces a guess, unless that is one of a pair.
    const { direction } = findUsualChoice(saved) ?? {};
    const wrong = guessed.flatMap(({ download, isPaired }) =>
      isOneWay(direction) && !isPaired && !download.channels[direction] ? download : [],
    );
    if (!isOneWay(direction) || wrong.length === 0)
      return { guessed, ...(choices.length === 0 ? stated : read(downloads, options)) };

    const corrected = downloads.map((own) =>
      wrong.includes(own) ? { ...own, channels: { [direction]: Object.values(own.channels)[0] } } : own,
    );
    return { guessed, ...read(corrected, { ...options, direction }) };
  };
  return { ...stated, apply };
}

/** For each meter the first of its folder, file name and number that no other meter shares. */
function namesOf(groups: readonly Download[][]): string[] {
  const choices = groups.map((group) => {
    const { file, id, isAlone, member = '' } = group[0]!;
    const stem = stemOf(file);
    const short = group.length > 1 ? undated(stem) : stem;
    const isNumbered = new Set(group.map(keyOf)).size > 1;
    const names = isAlone
      ? [member, undated(dirname(file)), isNumbered ? unnumbered(short) : short, id, stem]
      : [id, `${stem} ${id}`];
    return names.map((name) => name.normalize().replace(/\p{C}/gu, ' ').slice(0, MAX_NAME_LENGTH).trim());
  });
  const taken = new Set<string>();
  return choices.map((own) => {
    const isUnique = (name: string) =>
      name !== '' && choices.every((other) => other === own || !other.includes(name));
    const base = own.find(isUnique) ?? (own.at(-1) || 'meter');
    let name = base;
    for (let count = 2; taken.has(name); count++) name = `${base} ${count}`;
    taken.add(name);
    return name;
  });
}

/** Runs `read`; if a file is invalid, records its error and returns nothing. */
function unlessInvalid<T>(file: string, errors: Map<string, WattmeshError>, read: () => T[]): T[] {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof WattmeshError) || error.code !== 'PROFILE_FILE_INVALID') throw error;
    errors.set(file, error);
    return [];
  }
}

/** Portals give no .ods files, so one that repeats a download is the user's working copy. */
function dropWorkingCopies(downloads: readonly Download[], notify: Notify): Download[] {
  const repeats = (copy: Download, other: Download) =>
    !OPEN_DOCUMENT.test(other.file) &&
    (keyOf(copy) === keyOf(other) || fileKeyOf(copy) === fileKeyOf(other)) &&
    listOverlaps(copy, other).length > 0;

  return downloads.filter((copy) => {
    const original = OPEN_DOCUMENT.test(copy.file) && downloads.find((other) => repeats(copy, other));
    if (original) notify([copy], `${copy.file} is skipped: ${original.file} has readings for the same times`);
    return !original;
  });
}

/**
 * `reader` must resolve paths against `folder`. Files that cannot be read are in `leftOut`, each with a notice.
 * Throws PROFILE_FILE_MISSING, and PROFILE_FILE_INVALID if no file can be read.
 */
export function findFolderMeters(
  folder: string,
  reader: ProfileReader,
  { isExact = false, listed, ...options }: FolderOptions = {},
) {
  const missing = (problem: string) =>
    new WattmeshError({
      code: 'PROFILE_FILE_MISSING',
      message: `${folder} ${problem}`,
      remedy: 'name a folder of CSV, .xlsx, .ods or XML files',
    });
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) throw missing('is not a folder');
  const notices = new Set<string>();
  const errors = new Map<string, WattmeshError>();
  const files: ReadFile[] = [];
  const downloads = listFiles(folder).flatMap((file): Download[] => {
    if (!DATA_FILE.test(file) || NOT_METER_DATA.test(basename(file))) {
      notices.add(`${file} is skipped: its name is not that of a meter export`);
      return [];
    }
    return unlessInvalid(file, errors, () => {
      const { meters, layout, stamp, columns, unread, notices: own } = reader.meters({ file, ...options });
      for (const notice of own) notices.add(notice);
      files.push({ file, stamp, columns });

      const isAlone = meters.length === 1;
      return meters.map((meter) => ({ ...meter, file, layout, isAlone, unread: isAlone ? unread : [] }));
    });
  });
  if (downloads.length === 0) throw [...errors.values()][0] ?? missing('holds no meter exports');

  const notify = notifyInto(notices, reader);
  const groups = groupDownloads(dropWorkingCopies(markMembers(downloads, listed), notify), notify, isExact);
  const names = namesOf(groups);
  const meters = groups.map((group, i): FoundMeter => {
    const { id, isStated, layout, isAlone, member } = group[0]!;
    const fileKey = fileKeyOf(group[0]!);
    const isNamedByWord = isStated && isAlone && !/\d/.test(id);
    if (isNamedByWord && group.some((other) => fileKeyOf(other) !== fileKey))
      notify(
        group,
        `${listOf(group.map((part) => part.file))} are read as one meter, because each calls it "${id}"; if they are several, replace that text with each meter's number`,
      );

    const read = readMeter(group, reader, options);
    for (const notice of read.notices) notices.add(notice);

    const holder = group.findLast((own) => own.holder)?.holder;
    return {
      name: names[i]!,
      id: isStated ? id : '',
      holder: holder?.slice(0, MAX_NAME_LENGTH - 10).trim(),
      member,
      layout,
      fileKey: isAlone ? fileKey : '',
      ...read,
    };
  });
  const unread = [...errors].map(([file, { message, remedy }]): LeftOutFile => ({ file, message, remedy }));
  for (const { message, remedy } of unread) notices.add(`left out: ${message}; ${remedy}`);

  // Releases up to 0.4.0 skipped .ods files, so one that is no download stops no invoice.
  const leftOut = unread.filter(({ file }) => !OPEN_DOCUMENT.test(file));
  return { meters, files, leftOut, notices: [...notices] };
}
