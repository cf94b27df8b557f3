/** Finds meters that follow each other in a table under an unknown heading, so that no time repeats. */
import type { Table } from '../tables/layout.ts';
import { isMissing, isNumeric } from '../tables/numbers.ts';
import { listOf, textAt, wordsOf } from '../tables/table.ts';
import { parseTimeCell } from '../tables/timestamps.ts';
import { namesDirection, namesTariff, roleNamedIn } from './headings.ts';
import { isKnownStatus, namesStatus } from './quality.ts';
import { unitNamedIn } from './units.ts';

/** Things that change in the life of one metering point. */
const NO_METER =
  /tarif|rate|season|month|monat|day|tag$|zone|offset|invoice|rechnung|batch|record|version|file|serial|serien|gerae?t|matricola|^id$/;
const SERIAL = /^(?:\d{8,}|(?=.*[a-z])[\w-]*\d{4}[a-z]{0,2})$/i;
/** Longer than a flag or a small code. */
const NAME = /\p{L}.{3}|\p{L}\W?\d|^\d{4,}$/u;
const CODE = /^(?:\p{L}{1,3}|[1-9]\d{0,2}\p{L}{0,2})$/u;
/** Yes or no, summer or winter time. */
const FLAG = /^(?:[yjnsw]|yes|no|ja|nein|[cew]es?t|mes?z|gmt|bst|[ecmp][sd]t)$/i;

/** The column's texts, if each has one block of several rows; otherwise none. */
function listBlocks({ rows }: Table, column: number): string[] {
  const seen = new Set<string>();
  let current = '';
  for (const row of rows) {
    const text = textAt(row, column);
    if (text === current || isMissing(text)) continue;
    if (seen.has(text) || !(NAME.test(text) || CODE.test(text))) return [];
    seen.add(text);
    current = text;
  }
  return 2 * seen.size <= rows.length ? [...seen] : [];
}

const isDate = (text: string): boolean =>
  isNumeric(text)
    ? /^20\d\d(?:[01]\d(?:[0-3]\d)?)?$/.test(text)
    : parseTimeCell(text)?.start.date !== undefined;

const mayNameMeters = (heading: string): boolean =>
  !namesStatus(heading) &&
  !NO_METER.test(wordsOf(heading)) &&
  unitNamedIn(heading) === undefined &&
  !namesDirection(heading);

const mayHoldCodes = (heading: string): boolean =>
  roleNamedIn(heading) === 'unnamed' || /^n[or]$/.test(wordsOf(heading));

const isFlag = (text: string): boolean => FLAG.test(text) || isKnownStatus(text) || namesTariff(text);

/** Serial numbers are meters; other names only may be. The column is -1 if the rows stay together. */
export function findSuccessiveIds(table: Table, columns: readonly number[], maySplit: boolean) {
  const candidates = columns
    .filter((column) => mayNameMeters(table.names[column]!))
    .map((column) => ({ column, ids: listBlocks(table, column) }))
    .filter(({ ids }) => ids.length > 1 && !ids.every(isDate));
  const serials = candidates.find(({ ids }) => maySplit && ids.every((id) => SERIAL.test(id)));
  const found =
    serials ??
    candidates.find(({ ids }) => ids.every((id) => NAME.test(id))) ??
    candidates.find(({ column, ids }) => !ids.every(isFlag) && mayHoldCodes(table.names[column]!));
  if (found === undefined) return { column: -1, notices: [] };

  const ids = `${listOf(found.ids)} under "${table.names[found.column]}"`;
  const notice = serials
    ? `${ids} are read as separate meters; if one replaced the other, rename that column "serial"`
    : `${ids} are read as one meter; if they are several, rename that column "metering point"`;
  return { column: serials?.column ?? -1, notices: [notice] };
}
