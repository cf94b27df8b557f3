/** Drafts the members' spreadsheet of a new community. */
import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, resolve, sep } from 'node:path';
import { keyMeters, matchMeters } from '../../../inputs/community/file/downloads.ts';
import { MEMBER_COLUMNS } from '../../../inputs/community/file/member-columns.ts';
import type { FoundMeter } from '../../../inputs/meter-exports/folder.ts';
import type { Cell } from '../../../inputs/tables/table.ts';
import { formatWorkbook } from '../../../inputs/tables/write-workbook.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { csvText } from '../../../platform/files/csv-output.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { DraftMember } from './init-template.ts';
import type { Terms } from './init-terms.ts';

type DraftRow = Readonly<Record<string, Cell>>;

const USUAL_KEY =
  /^(?:number|name|meter|address|email|iban|mandate\..*|joined|left|vatPercent|openingBalance|account)$/;
const FORMATS: Readonly<Record<string, 'date' | 'general'>> = {
  date: 'date',
  number: 'general',
  percent: 'general',
};

/** Throws USAGE. */
export function checkSheetPath(path: string, from: string | undefined): void {
  // An .ods file is read, but not drafted.
  if (!/\.(?:xlsx|csv)$/i.test(path) && !(/\.ods$/i.test(path) && existsSync(path)))
    throw usageError(`${path} is neither .xlsx nor .csv`, 'give --members members.xlsx');
  if (from !== undefined && resolve(path).startsWith(resolve(from) + sep))
    throw usageError(
      `${path} would be taken for a meter export in ${from}`,
      'keep the downloads in a folder of their own, and name it with --from',
    );
}

/** A meter without a number goes by its file's name without the date, which also finds next month's download. */
export function nameMeter(meter: FoundMeter, meters: readonly FoundMeter[]): string {
  if (meter.id !== '') return meter.id;

  const stem = meter.fileKey.endsWith('/') ? '' : basename(meter.fileKey);
  const isShorter = stem !== '' && meter.name.toLowerCase().includes(stem);
  return isShorter && matchMeters(keyMeters(meters, []), '', stem).length === 1 ? stem : meter.name;
}

/** The ids by which a member finds the downloads of these flows. */
export const listMeterIds = (flows: DraftMember['flows'], meters: readonly FoundMeter[]): string[] =>
  meters
    .filter((meter) => meter.flows.some((flow) => flows.includes(flow)))
    .map((meter) => nameMeter(meter, meters));

export function draftRows(
  members: readonly DraftMember[],
  meters: readonly FoundMeter[],
  bills: Terms['bills'],
): DraftRow[] {
  const measured = members.map(({ name, flows }) => ({
    name,
    meter: listMeterIds(flows, meters)
      .map((id) => (/[,;|]| [/+] /.test(id) ? `"${id}"` : id))
      .join('; '),
    ...(flows.some(({ needsKwp }) => needsKwp) && { 'pv.kwp': 1 }),
    ...(flows.every(({ channel }) => channel === 'pv') && { other: 'load: null' }),
  }));
  const modelled = bills.map(({ name, home }) => ({ name, 'home.kwhPerYear': home.kwhPerYear }));
  return [...measured, ...modelled].map((row, i) => ({ number: i + 1, ...row }));
}

/** False if the file exists. It holds what people have typed, so even --force keeps it. */
export function writeSheet(path: string, rows: readonly DraftRow[]): boolean {
  if (existsSync(path)) return false;

  const columns = MEMBER_COLUMNS.filter(
    ({ key }) => USUAL_KEY.test(key) || rows.some((row) => key in row),
  ).map(({ key, title, kind }) => ({
    key,
    title,
    format: FORMATS[key] ?? FORMATS[kind] ?? ('text' as const),
  }));
  const cells = rows.map((row) => columns.map(({ key }) => row[key] ?? ''));

  // CSV has no formats, but an apostrophe keeps digits as text.
  const protect = (cell: Cell) => (typeof cell === 'string' && /^\d+$/.test(cell) ? `'${cell}` : cell);
  const content = /\.csv$/i.test(path)
    ? `\uFEFF${csvText(
        columns.map(({ title }) => title),
        cells.map((row) => row.map(protect)),
      )}`
    : formatWorkbook('Members', columns, cells);

  mkdirSync(dirname(path), { recursive: true });
  writeFileAtomic(path, content, { exclusive: true, mode: 0o600 });
  return true;
}
