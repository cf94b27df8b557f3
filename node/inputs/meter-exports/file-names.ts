/** What the names of downloads say: their dates, and the members whose names look like months. */
import { basename, dirname, sep } from 'node:path';
import { DAY_MS } from '../../platform/util/time.ts';
import { isMonthName, monthOf } from '../tables/calendar-names.ts';
import { dropLeadingZeros } from '../tables/shown-numbers.ts';
import type { Download } from './guessed-directions.ts';
import { withoutDirection } from './headings.ts';
import { periodOf } from './series.ts';

export const DATA_FILE = /(?:\.(?:csv|tsv|txt|xlsx?|ods|xml|edi|mscons|gz|zip))+$/i;
const DATE_OR_COPY =
  /(?<!\d)(?:(?:\d\d[-_.]?){0,2}20[1-3]\d(?:[-_.]?\d\d?){0,2})(?!\d)|\(\d+\)|(?<![a-z])(?:q[1-4]|(?:part|week|day|month)[-_ ]?\d+|copy)(?![a-z\d])/gi;
const WORD = /\p{L}{3,}/gu;

export const stemOf = (file: string): string => basename(file).replace(DATA_FILE, '');

export const undated = (name: string): string =>
  withoutDirection(name.replace(DATE_OR_COPY, '').replace(WORD, (word) => (monthOf(word) > 0 ? '' : word)));

export const foldName = (name: string): string => name.normalize().toLowerCase();

const foldId = (id: string): string => dropLeadingZeros(foldName(id).replace(/\s/g, ''));

/** The same for files whose names differ only by a date or a direction. */
export const fileKeyOf = ({ file, member }: Pick<Download, 'file' | 'member'>): string =>
  `file ${member === undefined ? '' : `of ${member}: `}${undated(dirname(file))}/${undated(stemOf(file))}`.toLowerCase();

const listMonthWords = (text: string): string[] =>
  (text.normalize().match(WORD) ?? []).filter((word) => monthOf(word) > 0);

const listMonths = (text: string): number[] => listMonthWords(text).map(monthOf);

/** The names of a file's folders, and its own. */
const splitPath = (file: string): string[] => [...file.split(sep).slice(0, -1), stemOf(file)];

/** Whether a file or folder has this name, apart from dates and directions. */
function isNamed(part: string, name: string): boolean {
  if (!foldName(part).includes(foldName(name))) return false;

  const whole = new RegExp(`(?<![\\p{L}\\d])${RegExp.escape(foldName(name))}(?![\\p{L}\\d])`, 'u');
  return whole.test(foldName(part)) && undated(foldName(part).replace(whole, '')) === '';
}

/** Whether a text names the month of a download's readings, or the next, in which it was probably saved. */
function namesOwnMonth(text: string, { channels }: Download): boolean {
  const { startMs, endMs } = periodOf(Object.values(channels)[0]!.series);
  const month = new Date((startMs + endMs) / 2).getUTCMonth() + 1;
  return listMonths(text).some((named) => named === month || named === (month % 12) + 1);
}

/** Whether a word may date a download: it is the name of any month of its readings, or of the next. */
function mayDate(word: string, { channels }: Download): boolean {
  const { startMs, endMs } = periodOf(Object.values(channels)[0]!.series);
  const countMonths = (date: Date) => 12 * date.getUTCFullYear() + date.getUTCMonth();

  // In UTC, a local month begins or ends up to half a day beside its own.
  const first = countMonths(new Date(startMs + DAY_MS / 2));
  const last = countMonths(new Date(endMs - DAY_MS / 2));
  const monthsLater = (monthOf(word) + 11 - (first % 12)) % 12;
  return isMonthName(word) && first + monthsLater <= last + 1;
}

interface Claim {
  readonly download: Download;
  /** The listed names with a month's name in them, each with the position of the file or folder that has it. */
  readonly names: readonly { readonly name: string; readonly depth: number }[];
  /** Whether the download belongs to a member whatever those names mean. */
  readonly isTaken: boolean;
}

/** Lists the names that a file or folder has. "Otto August" has two, unless a member has both words as its name. */
function listNames(part: string, listed: readonly string[]): string[] {
  const names = listed.filter((name) => isNamed(part, name));
  const isWithin = (name: string, other: string) =>
    other.length > name.length && foldName(other).includes(foldName(name));
  return names.filter((name) => !names.some((other) => isWithin(name, other)));
}

function listClaims(downloads: readonly Download[], listed: readonly string[]): Claim[] {
  const isMonthly = (name: string) => listMonths(name).length > 0;
  const monthly = listed.filter(isMonthly);
  if (monthly.length === 0) return [];
  const others = new Set(listed.filter((name) => !isMonthly(name)).map(foldId));

  return downloads.map((download) => {
    const parts = splitPath(download.file);
    const found = parts.map((part) => listNames(part, monthly));
    const plain = parts.filter((_, depth) => found[depth]!.length === 0);
    const ids = plain.flatMap((part) => [part, undated(part), ...(part.match(/[\p{L}\d]{6,}/gu) ?? [])]);

    return {
      download,
      names: found.flatMap((names, depth) => names.map((name) => ({ name, depth }))),
      isTaken: [download.isStated ? download.id : [], ids].flat().some((id) => others.has(foldId(id))),
    };
  });
}

/** Whether other downloads show that a folder or file name such as "April" is a date. */
function isDate({ download }: Claim, depth: number, all: readonly Claim[]): boolean {
  const parts = splitPath(download.file);
  const isBeside = (other: readonly string[]) => parts.slice(0, depth).every((part, i) => part === other[i]);

  return all.some((other) => {
    const theirs = splitPath(other.download.file);
    if (other.download === download || theirs.length !== parts.length || !isBeside(theirs)) return false;

    // A month's folder holds other members' files, and a member's folder does not.
    const isOfOtherMember = ({ name, depth: own }: Claim['names'][number]) =>
      own > depth && !isNamed(parts[depth]!, name) && !namesOwnMonth(name, other.download);
    if (theirs[depth] === parts[depth])
      return depth < parts.length - 1 && (other.isTaken || other.names.some(isOfOtherMember));

    // "inverter/April.csv" continues "inverter/March.csv".
    const isListed = other.names.some((own) => own.depth === depth);
    const areMonths = namesOwnMonth(parts[depth]!, download) && namesOwnMonth(theirs[depth]!, other.download);
    return !isListed && areMonths && fileKeyOf(other.download) === fileKeyOf(download);
  });
}

/**
 * Whether a name may date another meter's file, as in "July/Gruber.csv" with July's readings. It does not if the same
 * names also hold the readings of another time.
 */
function isAmbiguous({ download }: Claim, name: string, all: readonly Claim[]): boolean {
  const namesMeter = (part: string) =>
    undated(part) !== '' || listMonthWords(part).some((word) => !mayDate(word, download));
  if (!mayDate(name, download) || !splitPath(download.file).some(namesMeter)) return false;

  return !all.some(
    (other) =>
      other.names.some((own) => own.name === name) &&
      !mayDate(name, other.download) &&
      fileKeyOf(other.download) === fileKeyOf(download),
  );
}

function findMember(claim: Claim, all: readonly Claim[]): string | undefined {
  const { download, names, isTaken } = claim;
  if (isTaken || !download.isAlone) return undefined;

  // In "April/Otto.csv", the readings show which of two members' names is the month.
  const possible = names
    .filter(({ name, depth }) => !isDate(claim, depth, all) && !isAmbiguous(claim, name, all))
    .map(({ name }) => name);
  const distinct = [...new Set(possible)];
  const left = distinct.length > 1 ? distinct.filter((name) => !namesOwnMonth(name, download)) : distinct;
  return left.length === 1 ? left[0] : undefined;
}

/** Lists the names of files and folders that look like a month's, but cannot be the date of their readings. */
function listUndatedNames(downloads: readonly Download[]): string[] {
  const names = downloads.flatMap((download) =>
    splitPath(download.file).flatMap((part) =>
      listMonthWords(part).filter((word) => !mayDate(word, download) && isNamed(part, word)),
    ),
  );
  return [...Map.groupBy(names, foldName).values()].map(([first]) => first!);
}

/**
 * Marks the downloads of members such as Jan, Otto or April, whose names would be dropped as dates. `listed` are the ids
 * and names by which members look for their meters. A new community has none yet.
 */
export function markMembers(
  downloads: readonly Download[],
  listed: readonly string[] = listUndatedNames(downloads),
): readonly Download[] {
  const claims = listClaims(downloads, listed);
  if (claims.length === 0) return downloads;

  return claims.map((claim) => ({ ...claim.download, member: findMember(claim, claims) }));
}
