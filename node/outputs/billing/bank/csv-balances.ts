/** Checks a bank's table against its own balances. This needs no word for "debit". */
import { parseNumber } from '../../../inputs/tables/numbers.ts';
import { type Row, TableError, textAt, wordsOf } from '../../../inputs/tables/table.ts';
import { centsText } from '../cents.ts';
import { isDate } from './csv-headerless.ts';
import { isCurrency } from './csv-headings.ts';
import type { BankTable } from './csv-table.ts';

/** One row of the statement, as it was read. */
export interface ReadRow {
  readonly row: Row;
  readonly date: string;
  readonly cents: number;
  readonly currency: string | null;
}

/** Labels as `wordsOf` gives them, without a date after them. */
const LABELS = {
  opening:
    /^(?:anfangs(?:saldo|bestand)|(?:start|begin)saldo|alter (?:saldo|kontostand)|(?:opening|previous|starting) balance|saldo (?:contabile )?(?:iniziale|inicial|anterior)|solde (?:initial|precedent)|ancien solde)$/,
  closing:
    /^(?:(?:end|eind|schluss)(?:saldo|bestand)|neuer (?:saldo|kontostand)|(?:closing|ending) balance|saldo (?:contabile )?finale?|solde final|nouveau solde)$/,
  other: /^(?:(?:tages|zwischen)?saldo|kontostand|balance|solde)$/,
};
const TRAILING_DATE = /(?: (?:am|per|vom|al|au|on|at|op))? \d[\d ]*$/;
const INVOICE_NUMBER = /(?<!\d)2\d{3}[-_/. ]{0,3}\d{5}(?!\d)/;
const ACCEPT = 'If it is filtered on purpose, add --no-check-balance';

const findLabel = ({ cells }: Row, pattern: RegExp): number =>
  cells.findIndex((cell) => pattern.test(wordsOf(String(cell)).replace(TRAILING_DATE, '')));

/** Whether a row has a balance's label and no other text. A payer can write such a word too, but has a name or quotes an invoice. */
export function isBalanceRow(row: Row): boolean {
  const texts = row.cells
    .map(String)
    .filter((text) => /\p{L}{2}/u.test(text) && !isCurrency(text) && !isDate(text));
  return (
    texts.length === 1 &&
    !INVOICE_NUMBER.test(texts[0]!) &&
    Object.values(LABELS).some((label) => findLabel({ ...row, cells: texts }, label) >= 0)
  );
}

/** Null unless the text is one clear amount. Unlike an entry, a balance may be left unread. */
function readBalance(text: string): number | null {
  const readings = new Set([parseNumber(text, 'point'), parseNumber(text, 'comma')].filter(Number.isFinite));
  return readings.size === 1 ? Math.round([...readings][0]! * 100) : null;
}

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

/**
 * Whether the table has an opening and a closing balance. `others` are its rows that are no entries. Throws TableError
 * if the entries do not lead from one to the other.
 */
export function checkTotal(
  table: BankTable,
  entries: readonly ReadRow[],
  others: readonly Row[],
  signOf: (row: Row) => number,
): boolean {
  const [opening, closing] = [LABELS.opening, LABELS.closing].map((label) =>
    findBalance(table, others, label, signOf),
  );
  if (!opening || !closing || new Set(entries.map(({ currency }) => currency)).size > 1) return false;

  const sum = entries.reduce((total, { cents }) => total + cents, 0);
  if (opening.cents + sum === closing.cents) return true;
  throw new TableError(
    closing.line,
    `the balance goes from ${centsText(opening.cents)} to ${centsText(closing.cents)}, but the entries add up to ${centsText(sum)}`,
    `download the whole statement again, or correct the reading with --direction-column, --credit-sign or --skip-rows. ${ACCEPT}`,
  );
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
  let [before, cents, fees]: [number | null, number, number] = [null, 0, 0];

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

/**
 * Whether a running balance confirms the amounts. Throws TableError if it shows a wrong direction, or breaks in a few
 * places. One that breaks in most is that of a filtered download, and gives a warning.
 */
export function checkRunningBalance(
  table: BankTable,
  entries: readonly ReadRow[],
  warnings: string[],
): boolean {
  if (table.columns.balance < 0) return false;

  const countFits = (steps: readonly Step[]) => steps.filter(({ fits }) => fits).length;
  const steps = [...new Set(entries.map(({ currency }) => currency))].flatMap((currency) => {
    const own = entries.filter((entry) => entry.currency === currency);
    const orders = [own, own.toReversed()].filter((rows) => rows[0]!.date <= rows.at(-1)!.date);
    return orders.map((rows) => listSteps(table, rows)).sort((a, b) => countFits(b) - countFits(a))[0]!;
  });

  const broken = steps.filter(({ fits }) => !fits);
  const reversed = broken.find(({ before, after, cents }) => after - before === -cents);
  const first = reversed ?? broken[0];
  if (first === undefined) return steps.length > 0;

  const problem = `the balance goes from ${centsText(first.before)} to ${centsText(first.after)}, but the entry is read as ${centsText(first.cents)}`;
  if (reversed !== undefined)
    throw new TableError(
      first.line,
      problem,
      'give the directions with --direction-column, or with --credit-sign negative. If they are right, add --balance-column none',
    );
  if (2 * broken.length < steps.length || (broken.length === 1 && steps.length > 1))
    throw new TableError(
      first.line,
      problem,
      `download the whole statement again: a row is missing or changed. ${ACCEPT}`,
    );

  warnings.push(
    `line ${first.line}: ${problem}. Many balances do not follow from the amounts, so rows may be missing`,
  );
  return false;
}
