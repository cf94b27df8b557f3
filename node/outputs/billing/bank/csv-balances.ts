/** Checks a bank's table against its own balances. This needs no word for "debit". */
import { type Row, TableError, textAt } from '../../../inputs/tables/table.ts';
import { centsText, sumCents } from '../cents.ts';
import { findLabel, LABELS, readBalance } from './csv-balance-rows.ts';
import { isDate } from './csv-headerless.ts';
import type { BankTable } from './csv-table.ts';

/** One row of the statement, as it was read. */
export interface ReadRow {
  readonly row: Row;
  readonly date: string;
  readonly cents: number;
  readonly currency: string | null;
}

const SUSPICION = 'Unless the download is filtered, rows may be missing or changed';

/** The one balance with this label, above the header or among the rows; null if there is none, or several. */
function findBalance(table: BankTable, rows: readonly Row[], label: RegExp, signOf: (row: Row) => number) {
  const [row, second] = [...table.above, ...rows].filter((some) => findLabel(some, label) >= 0);
  if (row === undefined || second !== undefined) return null;

  const { balance, amount, credit, debit } = table.columns;
  const isBelow = rows.includes(row);
  const afterLabel = [...row.cells.keys()].slice(findLabel(row, label) + 1);
  const column = [...(isBelow ? [balance, amount, credit, debit] : []), ...afterLabel].find(
    (some) => /\d/.test(textAt(row, some)) && !isDate(textAt(row, some)),
  );
  const cents = readBalance(textAt(row, column ?? -1));
  if (cents === null) return null;

  const sign = isBelow && column === amount ? signOf(row) : 1;
  return { line: row.line, cents: isBelow && column === debit ? -Math.abs(cents) : sign * cents };
}

const isOtherUnit = (cents: number, change: number): boolean =>
  cents === 100 * change || change === 100 * cents;

/** Another reading under which the entries lead from one balance to the other, as a clause. */
function findOtherReading(entries: readonly ReadRow[], opening: number, closing: number): string | undefined {
  const sum = sumCents(entries);
  const change = closing - opening;
  if (sum === -change) return 'with the opposite signs';
  if (isOtherUnit(sum, change)) return 'in another unit';

  const excess = sum - change;
  const balance = entries.find(({ cents }) => cents === opening || cents === closing);
  if (balance && [balance.cents, opening + closing].includes(excess))
    return `if line ${balance.row.line} is a balance`;

  const reversed = entries.find(({ cents }) => 2 * cents === excess);
  if (reversed) return `with the opposite sign on line ${reversed.row.line}`;

  const byWord = new Map<string, number>();
  for (const { row, cents } of entries)
    for (const word of new Set(row.cells.map(String).filter((text) => /^\D+$/.test(text))))
      byWord.set(word, (byWord.get(word) ?? 0) + cents);
  const [mark] = [...byWord].find(([, cents]) => 2 * cents === excess) ?? [];
  return mark && `if "${mark}" reverses the sign`;
}

export type EndBalances = Record<'opening' | 'closing', { line: number; cents: number }> | null;

/** The opening and the closing balance, if the table states both. `others` are the rows that are no entries. */
export function findEndBalances(table: BankTable, others: readonly Row[], signOf: (row: Row) => number) {
  // A last line "Balance" is the closing one. Like the lines above the header, it does not follow the columns.
  const footer = others.filter(
    (row) => row === table.below.at(-1) && findLabel(row, LABELS.other) === table.columns.date,
  );
  const opening = findBalance(table, others, LABELS.opening, signOf);
  const closing =
    findBalance(table, others, LABELS.closing, signOf) ??
    findBalance({ ...table, above: footer }, [], LABELS.other, signOf);
  return opening && closing && { opening, closing };
}

/**
 * Whether an opening and a closing balance confirm the entries. Throws TableError if only another reading fits; any
 * other difference may come from a filter, and gives a warning.
 */
export function checkTotal(entries: readonly ReadRow[], ends: EndBalances, warnings: string[]): boolean {
  const { opening, closing } = ends ?? {};
  if (!opening || !closing || new Set(entries.map(({ currency }) => currency)).size > 1) return false;

  const sum = sumCents(entries);
  if (opening.cents + sum === closing.cents) return true;

  const problem = `the balance goes from ${centsText(opening.cents)} to ${centsText(closing.cents)}, but the entries add up to ${centsText(sum)}`;
  const other = findOtherReading(entries, opening.cents, closing.cents);
  if (other !== undefined)
    throw new TableError(
      closing.line,
      `${problem}; they fit ${other}`,
      'correct the reading with --direction-column, --credit-sign, --amount-column or --skip-rows. If it is right, add --no-check-balance',
    );

  warnings.push(`${problem}. ${SUSPICION}`);
  return false;
}

/** The entries from one stated balance to the next. */
interface Step {
  readonly line: number;
  readonly before: number;
  readonly after: number;
  readonly cents: number;
  readonly fits: boolean;
}

/** For rows of one currency, oldest first. Some banks state a balance only once a day, or repeat it on the day's rows. */
function listSteps({ columns }: BankTable, entries: readonly ReadRow[]): Step[] {
  const balances = entries.map(({ row }) => readBalance(textAt(row, columns.balance)));
  const known = new Set(balances);
  const steps: Step[] = [];
  let before: number | null = null;
  let cents = 0;
  let fees = 0;

  for (const [i, entry] of entries.entries()) {
    cents += entry.cents;
    fees += Math.abs(readBalance(textAt(entry.row, columns.fee)) ?? 0);
    const after = balances[i]!;
    if (after === null || (after === balances[i + 1] && entry.date === entries[i + 1]!.date)) continue;

    if (before !== null) {
      // The rows of one day may be in another order than the bank booked them.
      const mayBeFirst =
        entry.date === entries[0]!.date && known.has(Number(balances[0]) - entries[0]!.cents);
      const isElsewhere = after - before !== -cents && (known.has(after - cents) || mayBeFirst);
      const fits = [cents, cents - fees].includes(after - before) || isElsewhere;
      steps.push({ line: entry.row.line, before, after, cents, fits });
    }
    [before, cents, fees] = [after, 0, 0];
  }
  return steps;
}

/** The orders in which the bank may have booked the rows, which the user may have sorted by any column. */
function listOrders(entries: readonly ReadRow[]): (readonly ReadRow[])[] {
  const given = [entries, entries.toReversed()];
  const byDate = given.filter((rows) => rows.every(({ date }, i) => i === 0 || rows[i - 1]!.date <= date));
  if (byDate.length > 0) return byDate;

  return [
    ...given.map((rows) => rows.toSorted((a, b) => a.date.localeCompare(b.date))),
    ...given.filter((rows) => rows[0]!.date <= rows.at(-1)!.date),
  ];
}

/** The steps of each currency, in the order of rows that fits best. */
function listBestSteps(table: BankTable, entries: readonly ReadRow[]): Step[] {
  if (table.columns.balance < 0) return [];

  const countFits = (steps: readonly Step[]) => steps.filter(({ fits }) => fits).length;
  return [...Map.groupBy(entries, ({ currency }) => currency).values()].flatMap((own) => {
    const readings = listOrders(own).map((rows) => listSteps(table, rows));
    return readings.sort((a, b) => countFits(b) - countFits(a))[0]!;
  });
}

/** How many of the table's balances contradict the entries. */
export function countBreaks(table: BankTable, entries: readonly ReadRow[], ends: EndBalances): number {
  const missesTotal = ends !== null && ends.opening.cents + sumCents(entries) !== ends.closing.cents;

  // `fits` allows for reordered rows, and so would accept rival readings alike.
  const broken = listBestSteps(table, entries).filter(({ before, after, cents }) => after - before !== cents);
  return Number(missesTotal) + broken.length;
}

/**
 * Whether a running balance confirms the amounts. Throws TableError if it shows a wrong direction or unit. Any other
 * break may come from a filter, and gives a warning.
 */
export function checkRunningBalance(
  table: BankTable,
  entries: readonly ReadRow[],
  warnings: string[],
): boolean {
  const steps = listBestSteps(table, entries);
  const broken = steps.filter(({ fits }) => !fits);
  const reversed = broken.find(({ before, after, cents }) => after - before === -cents);
  const first = reversed ?? broken[0];
  if (first === undefined) return steps.length > 0;

  const problem = `the balance goes from ${centsText(first.before)} to ${centsText(first.after)}, but the entry is read as ${centsText(first.cents)}`;
  if (reversed !== undefined)
    throw new TableError(
      first.line,
      problem,
      'give the directions with --direction-column, --debit-sign or --credit-sign negative. If they are right, add --balance-column none',
    );
  if (steps.length > 1 && steps.every(({ before, after, cents }) => isOtherUnit(cents, after - before)))
    throw new TableError(
      first.line,
      `${problem}, which is another unit`,
      'download CAMT.053. If the amounts are right, add --balance-column none',
    );

  warnings.push(`line ${first.line}: ${problem}. ${SUSPICION}`);
  return false;
}
