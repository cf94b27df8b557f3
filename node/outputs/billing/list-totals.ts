/** Tells the totals in a list of payments from the payments. */
import { isSummaryRow } from '../../inputs/tables/layout.ts';
import { isCovered } from '../../inputs/tables/merged-cells.ts';
import { roundAsShown } from '../../inputs/tables/shown-numbers.ts';
import { type Row, TableError, textAt, wordsOf } from '../../inputs/tables/table.ts';
import { sumBy } from '../../platform/util/sums.ts';

interface PaymentList {
  readonly columns: Readonly<Record<'member' | 'amount' | 'reference', number>>;
  readAmount(row: Row): { cents: number; unroundedCents: number };
  isMember(text: string): boolean;
  warn(message: string): void;
}

const TOTAL =
  '(?:grand |sub ?|sous |zwischen|ei?nd|ins)?(?:total[eist]?|totaal|sum|summen?|somma|gesamt)(?:betrag|bedrag|summe|ergebnis)?';
const TOTAL_WORD = new RegExp(`\\b${TOTAL}\\b`);
const TOTAL_LABEL = new RegExp(`^${TOTAL}$`);

/** The row without what its merged cells repeat. */
const keepOwnCells = (row: Row): Row => ({
  ...row,
  cells: row.cells.map((cell, column) => (isCovered(row, column) ? '' : cell)),
});

const hasOwnText = (row: Row, pattern: RegExp): boolean =>
  keepOwnCells(row).cells.some((cell) => pattern.test(wordsOf(String(cell))));

const sumCents = (list: PaymentList, rows: readonly Row[]): number =>
  sumBy(rows, (row) => list.readAmount(row).cents);

/** A workbook adds its numbers before it rounds them, so three times 18.17 may show as 54.50. */
function holdsSum(list: PaymentList, row: Row, payments: readonly Row[]): boolean {
  const unroundedCents = sumBy(payments, (payment) => list.readAmount(payment).unroundedCents);
  return [sumCents(list, payments), roundAsShown(unroundedCents)].includes(list.readAmount(row).cents);
}

/** Whether a row under a merged member has both a word for total and the sum of one of these groups of payments. */
function isMergedTotal(list: PaymentList, row: Row, groups: readonly (readonly Row[])[]): boolean {
  if (textAt(row, list.columns.amount) === '') return true;

  const isSum = groups.some((group) => holdsSum(list, row, group));
  const isLabelled = hasOwnText(row, TOTAL_LABEL);

  if (isSum && !isLabelled)
    list.warn(`line ${row.line} is taken for a total and not booked. If it is a payment, unmerge its member`);
  if (isLabelled && !isSum)
    list.warn(
      `line ${row.line} is taken for a payment, because it is not the sum of the rows above. If it is a total, remove it and undo its booking`,
    );
  return isSum;
}

/** Whether the last row holds the total. It is checked, because a wrong total may hide a payment without a member. */
function isClosingTotal(list: PaymentList, row: Row, payments: readonly Row[]): boolean {
  const { columns } = list;
  const member = textAt(row, columns.member);
  const amount = textAt(row, columns.amount);
  const own = keepOwnCells(row);

  const isBare = amount !== '' && own.cells.filter((cell) => cell !== '').length === 1;
  const isNameless = member === '' && (isBare || hasOwnText(row, TOTAL_LABEL));
  if (!isNameless && !isSummaryRow(own) && !isSummaryRow(row)) return false;

  // A spreadsheet that was never recalculated saves its formula without a value.
  if (amount === '') return true;

  // A name is no keyword. Only a row "Total" without a reference can be no payment, even of a member of that name.
  const isPlain = member === '' || TOTAL_LABEL.test(wordsOf(member));
  const isMember = member !== '' && list.isMember(member);
  if (isMember && !(isPlain && textAt(row, columns.reference) === '')) return false;

  if (!holdsSum(list, row, payments)) {
    if (isMember) return false;

    const sum = sumCents(list, payments);
    throw new TableError(
      row.line,
      `${isPlain ? 'the row has no member' : `"${member}" is no member`}, and ${amount} is not the total of the rows above, ${(sum / 100).toFixed(2)}`,
      'correct or remove the total, or name the member',
    );
  }

  if (isMember || (member !== '' && !hasOwnText(row, TOTAL_WORD)))
    list.warn(
      `line ${row.line} ("${member}") is taken for the total and not booked. If it is a payment, give it a member's name and a reference`,
    );
  return true;
}

/** The rows that are payments. Merged cells must be filled. Throws TableError. */
export function dropTotals(rows: readonly Row[], list: PaymentList): Row[] {
  const { member } = list.columns;
  const payments: Row[] = [];
  let lastTotalLine = 0;

  const isTotal = (row: Row): boolean => {
    if (!isCovered(row, member) || textAt(row, member) === '')
      return row === rows.at(-1) && isClosingTotal(list, row, payments);
    if (!hasOwnText(row, TOTAL_WORD)) return false;

    // A total covers the whole list, its member's rows, or those since the last subtotal.
    const firstLines = [0, row.merged![member]!.line, lastTotalLine];
    const groups = firstLines.map((first) => payments.filter(({ line }) => line >= first));
    return isMergedTotal(list, row, groups);
  };

  for (const row of rows) {
    if (payments.length > 0 && isTotal(row)) lastTotalLine = row.line;
    else payments.push(row);
  }
  return payments;
}
