/** Splits a table whose rows belong to several meters or registers. */
import { findColumn, type Table, valuesOf } from '../tables/layout.ts';
import { isMissing, isNumeric } from '../tables/numbers.ts';
import { type Row, textAt, tooLarge, wordsOf } from '../tables/table.ts';
import { findTimeColumns } from '../tables/time-columns.ts';
import { getOrInsert } from '../util/maps.ts';
import { roleNamedIn } from './headings.ts';

export interface RowGroup {
  /** Each is '' if the table has no such column. */
  readonly meter: string;
  readonly register: string;
  readonly unit: string;
  readonly rows: Row[];
}

/** A connection point outlasts the devices installed at it, so it comes first. */
const CONNECTION =
  /^(?:cups|mprn|mpan|nmi|ean(?: code)?|code ean|pod|(?:identifiant )?prm|zae?hlpunkt\w*|metering ?point(?: ?id)?)$/;
const METER =
  /^(?:meter|member|house(?:hold)?|home|customer|building|site|user|device|zae?hler|name|id)(?: ?(?:id|name|number|nummer|no|nr))?$/;
const REGISTER =
  /^(?:regist(?:er|re)|(?:read )?type|direction|flow|channel|richtung|obis ?(?:code)?|(?:entity|statistic) id|sensor|grandeur metier)$/;
const UNIT = /^(?:units?|uom|unit of measure\w*|einheit|eenheid|unite|unita|unidad)$/;
const MAX_GROUPS = 5000;
const SAMPLE_CELLS = 50;

function holdsNumbers({ rows }: Table, column: number): boolean {
  let seen = 0;
  for (const row of rows) {
    if (isMissing(textAt(row, column))) continue;
    if (isNumeric(row.cells[column])) return true;
    if (++seen === SAMPLE_CELLS) break;
  }
  return false;
}

function keyColumns(table: Table, times: readonly number[], texts: readonly number[]) {
  const { rows, names } = table;
  const distinct = (columns: readonly number[]) =>
    new Set(rows.map((row) => columns.map((column) => textAt(row, column)).join())).size;
  const namesDirection = (text: string) => !['unnamed', 'other'].includes(roleNamedIn(text));
  const repeats = (column: number) => 2 * distinct([column]) <= rows.length;
  const separates = (column: number, keys: number[]) =>
    repeats(column) && distinct([...keys, column]) > 1.25 * distinct(keys);
  const named = (pattern: RegExp) =>
    [...names.keys()].filter((column) => pattern.test(wordsOf(names[column]!)));
  const unit = findColumn(table, UNIT);
  const register =
    named(REGISTER).find(
      (column) =>
        texts.includes(column) &&
        (/entity/i.test(names[column]!) || valuesOf(table, column).some(namesDirection)),
    ) ??
    texts.find(
      (column) =>
        repeats(column) &&
        !METER.test(wordsOf(names[column]!)) &&
        valuesOf(table, column).every(namesDirection) &&
        textAt(rows[0]!, column) !== '',
    ) ??
    -1;
  const keys = [...times, register, unit];
  // A numeric column named "house" or "meter" may hold values instead.
  const identifies = (column: number) =>
    texts.includes(column)
      ? repeats(column)
      : separates(column, keys) || (distinct([column]) === 1 && /^\d+$/.test(textAt(rows[0]!, column)));
  const meter =
    named(CONNECTION)[0] ??
    named(METER).find(identifies) ??
    texts.find((column) => separates(column, keys)) ??
    -1;
  return { meter, register, unit };
}

/** The groups in order of appearance, and the columns that hold values. */
export function groupRows(table: Table): { groups: RowGroup[]; valueColumns: number[] } {
  const times = findTimeColumns(table).all;
  const others = [...table.names.keys()].filter((column) => !times.includes(column));
  const numbers = others.filter((column) => holdsNumbers(table, column));
  const keys = keyColumns(
    table,
    times,
    others.filter((column) => !numbers.includes(column)),
  );
  const groups = new Map<string, RowGroup>();
  for (const row of table.rows) {
    const [meter, register, unit] = [
      textAt(row, keys.meter),
      textAt(row, keys.register),
      textAt(row, keys.unit),
    ];
    getOrInsert(groups, `${meter}\n${register}\n${unit}`, () => ({
      meter,
      register,
      unit,
      rows: [],
    })).rows.push(row);
  }
  if (groups.size > MAX_GROUPS) throw tooLarge(`${MAX_GROUPS} meters and registers`);
  const isRowNumber = (column: number) =>
    numbers.length > 1 && /^(?:|id|index)$/.test(wordsOf(table.names[column]!)) && column < table.dateColumn;
  return {
    groups: [...groups.values()],
    valueColumns: numbers.filter((column) => column !== keys.meter && !isRowNumber(column)),
  };
}
