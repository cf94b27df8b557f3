/** Selects the rows and the column that hold one zone's day-ahead prices. */
import { findColumn, type Table, valuesOf } from '../../tables/layout.ts';
import { isNumeric } from '../../tables/numbers.ts';
import { listOf, type Row, TableError, textAt, wordsOf } from '../../tables/table.ts';
import { narrow } from '../../tables/time-columns.ts';
import { listUnreadColumns } from '../../tables/unread.ts';
import { optionName, type PriceReadOptions, wantedZone } from './options.ts';
import { currencyIn, withoutUnit } from './units.ts';
import { chooseZone, isZone, zoneNamedIn } from './zones.ts';

const ZONE_COLUMN =
  /^(?:(?:bidding|price|delivery|market) ?)?(?:zon[ae]|area|bzn|country|region|gebotszone|map)(?: ?(?:name|code))?$/;
export const SEQUENCE_COLUMN = /^sequence$/;
const MARKET_COLUMN = /^(?:mercato|market)$/;
const PRICE = /price|prezz|preis|prix|precio|preco|prijs|pris\b|hinta|\bcena\b|\bspot\b/;
const NOT_A_PRICE =
  /\b(?:[kmg]wh?|volum\w*|quantit\w*|load|demand|temp\w*|id|index|unnamed|year|month|sequence)\b/;
const RATE = /tarif|cost|(?:\/|per.?)[km]wh/i;
const DAY_AHEAD = /\b(?:day ?ahead|spot|wholesale)/;
const OTHER_PRODUCT = /\b(?:intraday|forecast|imbalance|co2|gas)\b/;

interface Column {
  readonly index: number;
  readonly name: string;
  readonly words: string;
}

/** Keeps the rows of one zone and of the coupled day-ahead auction, if columns distinguish them. */
export function selectRows(
  table: Table,
  options: PriceReadOptions,
): { table: Table; zone: string | undefined } {
  const zoneColumn = findColumn(table, ZONE_COLUMN);
  const zones = valuesOf(table, zoneColumn);
  const wanted = wantedZone(options);
  const namesColumn = wanted !== undefined && table.names.some((name) => isZone(name, wanted));
  const zone = zones.length === 0 ? undefined : chooseZone(zones, namesColumn ? undefined : wanted);
  const sequence = findColumn(table, SEQUENCE_COLUMN);
  const market = findColumn(table, MARKET_COLUMN);
  const rows = narrow<Row>(
    zones.length > 1 ? table.rows.filter((row) => textAt(row, zoneColumn) === zone) : table.rows,
    (row) => !/[2-9]/.test(textAt(row, sequence)),
    (row) => !/^(?:MI|IDA|intraday)/i.test(textAt(row, market)),
  );
  return { table: { ...table, rows }, zone };
}

const labelsOf = (columns: readonly Column[]): string =>
  listOf(columns.map(({ name, index }) => name || String(index + 1)));
const isPrice = ({ name, words }: Column): boolean =>
  PRICE.test(words) || /^pun\b/.test(words) || currencyIn(name) !== undefined;

const isPlausible = (column: Column): boolean =>
  isPrice(column) || RATE.test(column.name) || !NOT_A_PRICE.test(column.words);
const isOtherProduct = ({ words }: Column): boolean => OTHER_PRODUCT.test(words.replace(/eur t co2/, ''));
const isRowNumber = ({ rows }: Table, { index }: Column): boolean =>
  index === 0 && rows.every(({ cells }, i) => Number(cells[0]) - i === Number(rows[0]!.cells[0]));

/** Whether a column holds the same prices as another, also in another unit. */
const repeats = ({ rows }: Table, { name, words, index }: Column, other: Column): boolean =>
  (words !== other.words && withoutUnit(name) === withoutUnit(other.name)) ||
  rows.every(({ cells }) => cells[index] === cells[other.index]);

function describeColumn({ names }: Table, index: number): Column {
  const name = names[index] ?? '';
  return { index, name, words: wordsOf(name) };
}

/** The columns that the options allow. */
function requestedColumns(
  table: Table,
  all: readonly Column[],
  options: PriceReadOptions,
  rowZone: string | undefined,
) {
  const missing = (what: string, option: keyof PriceReadOptions) =>
    new TableError(
      table.headerLine,
      `the file has no ${what}; its columns are ${labelsOf(all)}`,
      `choose one with ${optionName(option)}`,
    );
  const matching = (columns: readonly Column[], wanted: string) =>
    narrow(
      columns.filter(({ name }) => isZone(name, wanted) && !name.startsWith('BZN|')),
      ({ words }) => words === wordsOf(wanted),
      ({ name }) => withoutUnit(name) === wordsOf(wanted),
    );
  let columns = all;
  const { priceColumn } = options;
  if (priceColumn !== undefined) {
    const numbered = all.filter(({ index }) => String(index + 1) === priceColumn);
    columns = numbered.length > 0 ? numbered : matching(all, priceColumn);
    if (columns.length === 0) throw missing(`column "${priceColumn}"`, 'priceColumn');
  }
  const zone = wantedZone(options);
  if (zone === undefined) return columns;
  const ofZone = matching(columns, zone);
  if (ofZone.length > 0) return ofZone;
  const labels = [rowZone ?? '', ...table.titles, ...table.names.filter((name) => name.startsWith('BZN|'))];
  const possible = columns.filter(
    ({ name }) => isZone(name, zone) || !(zoneNamedIn(name) || isZone(name, 'PUN')),
  );
  if (possible.length > 0 && labels.some((label) => isZone(label, zone))) return possible;
  throw missing(`zone or column "${zone}"`, 'price');
}

/** The index of the price column. Throws TableError, naming the deciding option, unless exactly one fits. */
export function choosePriceColumn(
  table: Table,
  timeColumns: readonly number[],
  options: PriceReadOptions,
  rowZone: string | undefined,
): number {
  const { rows, headerLine } = table;
  const all = table.names
    .map((_, index) => describeColumn(table, index))
    .filter(({ index }) => !timeColumns.includes(index));
  if (all.length === 0) {
    throw new TableError(
      headerLine,
      'the file has no column of prices',
      'separate times and prices with commas, semicolons or tabs',
    );
  }
  const hasNumbers = ({ index }: Column) => rows.some(({ cells }) => isNumeric(cells[index]));
  const isBareZone = (column: Column) =>
    !isPrice(column) && isPlausible(column) && zoneNamedIn(column.name) !== undefined && hasNumbers(column);

  // A marked column is chosen only if an option names it, or if no other can hold prices.
  const requested = requestedColumns(table, all, options, rowZone);
  const unmarked = requested.filter(
    ({ index }) => !table.marked[index] || table.names[index] === options.priceColumn,
  );
  const hasOther = unmarked.some(
    (column) => hasNumbers(column) && isPlausible(column) && !isRowNumber(table, column),
  );

  const candidates = narrow(
    hasOther ? unmarked : requested,
    ({ words }) => !ZONE_COLUMN.test(words),
    ({ words }) => /^pun\b/.test(words),
    isPlausible,
    (column) => isPrice(column) || (hasNumbers(column) && all.some(isBareZone)),
    (column) => !isOtherProduct(column),
    hasNumbers,
    ({ name }) => (currencyIn(name) ?? 'EUR') === 'EUR',
    (column) => !isRowNumber(table, column),
    ({ name }) => /^(?:pun|price|prezzo|preis|prix|precio|value)$/.test(withoutUnit(name)),
    (column) => PRICE.test(column.words) || /[km]wh/.test(column.words) || all.some(isBareZone),
    ({ name, words }) => DAY_AHEAD.test(words) || zoneNamedIn(name) !== undefined || all.some(isBareZone),
  );
  const first = candidates[0]!;
  const remedy = `choose one with ${optionName('price')} or ${optionName('priceColumn')}`;
  if (!isPlausible(first) && options.priceColumn === undefined && wantedZone(options) === undefined) {
    throw new TableError(headerLine, `no column is marked as a price: ${labelsOf(all)}`, remedy);
  }
  // There is no ambiguity if the columns hold the same price in other units, or zones whose prices agree.
  if (candidates.every((column) => repeats(table, column, first))) return first.index;
  throw new TableError(headerLine, `several columns could hold the price: ${labelsOf(candidates)}`, remedy);
}

/**
 * The filled columns that are not read. `doubtful` are those that may hold a price or a part of it: their numbers are
 * not evidently of another quantity, zone or market. `used` are the columns of times and units.
 */
export function listOtherColumns(table: Table, priceColumn: number, used: readonly number[]) {
  const read = [
    ...used,
    ...[ZONE_COLUMN, SEQUENCE_COLUMN, MARKET_COLUMN].map((own) => findColumn(table, own)),
  ];
  const price = describeColumn(table, priceColumn);
  const isRead = (column: Column) =>
    read.includes(column.index) || isRowNumber(table, column) || repeats(table, column, price);

  const isDoubtful = (column: Column) =>
    isPlausible(column) &&
    !isOtherProduct(column) &&
    (zoneNamedIn(column.name) ?? zoneNamedIn(price.name)) === zoneNamedIn(price.name) &&
    (currencyIn(column.name) ?? 'EUR') === 'EUR' &&
    table.rows.some(({ cells }) => isNumeric(cells[column.index]));

  const list = (isListed: (column: Column) => boolean) =>
    listUnreadColumns(table.names, table.rows, (index) => !isListed(describeColumn(table, index)));
  return {
    unread: list((column) => !isRead(column)),
    doubtful: list((column) => !isRead(column) && isDoubtful(column)),
  };
}
