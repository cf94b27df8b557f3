/** Prices from a table with one row per period. */
import { createOrderProver } from '../../tables/date-order.ts';
import { dayRowsToTimes } from '../../tables/day-rows.ts';
import { findColumn, findTable, type Table, valuesOf } from '../../tables/layout.ts';
import { currencyBeside, readNumbers } from '../../tables/numbers.ts';
import { type Grid, type Row, TableError, textAt, wordsOf } from '../../tables/table.ts';
import { readTimeAxis, type TimeOptions } from '../../tables/time-axis.ts';
import { findTimeColumns, type TimeColumns } from '../../tables/time-columns.ts';
import { describeUnreadColumns } from '../../tables/unread.ts';
import { choosePriceColumn, listOtherColumns, SEQUENCE_COLUMN, selectRows } from './columns.ts';
import { ordered, type PriceFileContent, priceOf, type Warn } from './interface.ts';
import { optionName, type PriceReadOptions, type PriceUnit, wantedZone } from './options.ts';
import {
  checkAssumedUnit,
  checkCurrency,
  currencyIn,
  describeUnitDoubt,
  EUR_PER_MWH,
  statedUnit,
} from './units.ts';
import { zoneNamedIn } from './zones.ts';

/** Implicit conventions of a publisher's files. */
export interface Format extends TimeOptions {
  readonly name: string;
  readonly unit?: PriceUnit;
}

const GME: Format = { name: 'GME', timeZone: 'Europe/Rome', dateOrder: 'dmy' };
const UNIT_TITLE = /(?:\/ ?|per )[km]wh|pri[cxs]|pre[izc]|currenc|valuta|währung|\b(?:in|unit|einheit)\b/i;
const UNIT_COLUMN =
  /^(?:price )?(?:units?|unita|unite|unidad|einheit|eenheid|uom)(?: of measure\w*| di misura)?$/;
const CURRENCY_COLUMN = /^(?:currency|valuta|wahrung|devise|moneda)(?: code| unit)?$/;
const MAX_LINES_NOTED = 10;

function recognize(table: Table, columns: TimeColumns, options: PriceReadOptions): Format {
  const has = (pattern: RegExp) => findColumn(table, pattern) >= 0;
  const isNumbered = columns.hour >= 0 || columns.period >= 0;
  if (has(/^(?:pun|nord(?! pool)|cnor|csud|sud|cala|sici|sard)\b/) && (isNumbered || has(/^data\b/)))
    return GME;
  if (isNumbered && has(/^data\b/) && has(/^(?:ora|periodo)\b/)) return GME;
  // GME's English download, and any column of a table in its layout that is chosen by name.
  const isGmeColumn =
    table.names.includes('€/MWh') || table.names.map(wordsOf).includes(wordsOf(wantedZone(options) ?? 'pun'));
  if (isNumbered && has(/^date\b/) && isGmeColumn) return GME;
  if (has(/^mtu\b/)) return { name: 'ENTSO-E export', dateOrder: 'dmy' };
  if (
    has(/auflosungen$|(?:original|calculated) resolutions$/) ||
    (has(/^(?:datum von|anfang)$/) && has(/eur mwh/))
  ) {
    return { name: 'SMARD', timeZone: 'Europe/Berlin' };
  }
  return { name: 'table' };
}

/** Returns the unit that the file or the option states for a row. */
function unitReader(
  table: Table,
  column: number,
  given: PriceUnit | undefined,
): (row: Row) => PriceUnit | undefined {
  const name = table.names[column]!;
  const unitColumn = findColumn(table, UNIT_COLUMN);
  const currencyColumn = findColumn(table, CURRENCY_COLUMN);
  const title = table.titles
    .filter(
      (text) =>
        UNIT_TITLE.test(text) && (currencyIn(text) !== undefined || /(?:\/ ?|per )[km]wh/i.test(text)),
    )
    .join(' ');
  const known = new Map<string, PriceUnit | undefined>();
  return (row) => {
    const currency = textAt(row, currencyColumn);
    const label = `${currencyBeside(textAt(row, column))} ${currency} ${textAt(row, unitColumn)}`.trim();
    if (!known.has(label)) {
      if (/^[A-Z]{3}$/.test(currency)) checkCurrency(currency, row.line);
      checkCurrency(currencyIn(label), row.line);
      const own = `${name} ${label}`.trim();
      // A title in cents also applies to a column that only says "per kWh".
      const labels = currencyIn(own) === undefined ? [`${own} ${title}`.trim()] : [own, title];
      known.set(label, statedUnit(labels, given, label === '' ? table.headerLine : row.line));
    }
    return known.get(label);
  };
}

function notesOn(table: Table, isUnitAssumed: boolean): string[] {
  const notes: string[] = [];
  if (isUnitAssumed)
    notes.push(`the file states no unit, so EUR/MWh is assumed; set another with ${optionName('priceUnit')}`);
  const { skippedLines } = table;
  if (skippedLines.length > 0) {
    const more = skippedLines.length > MAX_LINES_NOTED ? ', ...' : '';
    notes.push(
      `lines skipped as comments or totals: ${skippedLines.slice(0, MAX_LINES_NOTED).join(', ')}${more}`,
    );
  }
  const local = valuesOf(table, findColumn(table, SEQUENCE_COLUMN)).find((sequence) =>
    /[2-9]/.test(sequence),
  );
  if (local !== undefined) notes.push(`the file lacks the coupled auction, so "${local}" is used`);
  return notes;
}

/** Returns a note on the columns that are not read, and warns of those that may hold a price. */
function noteOtherColumns(table: Table, column: number, times: TimeColumns, warn: Warn): string[] {
  const used = [...times.all, findColumn(table, UNIT_COLUMN), findColumn(table, CURRENCY_COLUMN)];
  const { unread, doubtful } = listOtherColumns(table, column, used);
  const remedy = `the prices are those under "${table.names[column] || column + 1}". Choose a column with ${optionName('priceColumn')}`;

  for (const warning of describeUnreadColumns(doubtful, remedy)) warn(warning);
  return describeUnreadColumns(unread, remedy);
}

/** A row without a price is a gap. Only `inspect prices` shows the notes, so a doubt also goes to `warn`. Throws TableError. */
export function tablePrices(
  grid: Grid,
  options: PriceReadOptions,
  warn: Warn,
  knownFormat?: Format,
): PriceFileContent {
  const whole = findTable(dayRowsToTimes(grid));
  const { table, zone } = selectRows(whole, options);
  const columns = findTimeColumns(table);
  const format = knownFormat ?? recognize(table, columns, options);
  const column = choosePriceColumn(table, columns.all, options, zone);
  const name = table.names[column] || String(column + 1);
  const unitAt = unitReader(table, column, options.priceUnit);
  const entries = readNumbers(table, column, options.priceDecimalMark).flatMap((value, index) =>
    value === null ? [] : [{ index, value, unit: unitAt(table.rows[index]!) ?? format.unit }],
  );
  if (entries.length === 0) {
    throw new TableError(
      table.rows[0]!.line,
      `the column "${name}" holds no prices`,
      `export a period with prices, or choose another column with ${optionName('priceColumn')}`,
    );
  }
  const unitless = entries.filter(({ unit }) => unit === undefined).map(({ value }) => value);
  checkAssumedUnit(unitless, table.headerLine);

  const isPart = table.rows.length < whole.rows.length;
  const dateOrder =
    options.priceDateOrder ?? (isPart ? createOrderProver(whole.rows, columns.date)(table.rows) : undefined);

  const doubts: string[] = [];
  const doubt = (message: string): void => {
    doubts.push(message);
    warn(message);
  };
  const axis = readTimeAxis(table, columns, { timeZone: options.priceTimeZone, dateOrder }, format, doubt);

  // A publisher's other columns are other zones, and a user who chose one has seen them.
  const isOpen = format.name === 'table' && (options.priceColumn ?? wantedZone(options)) === undefined;

  // GME quotes only in EUR/MWh, and does not say so.
  const unitDoubt = format === GME ? undefined : describeUnitDoubt(unitless);
  if (unitDoubt !== undefined) warn(unitDoubt);

  const padding = new Set(entries.filter(({ index, value }) => value === 0 && !axis.exists(index)));
  const prices = entries
    .filter((entry) => !padding.has(entry))
    .map(({ index, value, unit = 'EUR/MWh' }) => {
      const { line } = table.rows[index]!;
      const { startMs, lengthMs } = axis.periodAt(index);
      const priceMicroEurPerKwh = priceOf(value * EUR_PER_MWH[unit], line);
      return { line, startUtcMs: startMs, lengthMs, priceMicroEurPerKwh };
    });
  return {
    format: `${format.name} (${grid.description})`,
    column: name,
    zone: zone ?? zoneNamedIn(name) ?? table.names.find((heading) => heading.startsWith('BZN|')) ?? null,
    unit: [...new Set(entries.map(({ unit = 'EUR/MWh' }) => unit))].join(', '),
    ...(unitDoubt !== undefined && { unitDoubt }),
    timeZone: axis.timeZone,
    notes: [
      ...notesOn(table, unitless.length > 0),
      ...axis.notices,
      ...doubts,
      ...(isOpen ? noteOtherColumns(table, column, columns, warn) : []),
      ...(padding.size > 0 ? [`zeros skipped as padding, at times that do not exist: ${padding.size}`] : []),
    ],
    prices: ordered(prices),
  };
}
