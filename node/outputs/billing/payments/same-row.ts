/** Recognises a table's row in an entry of format 2 or 3, which has no hash of it. */
import { parseNumber } from '../../../inputs/tables/numbers.ts';
import { parseTimeCell } from '../../../inputs/tables/timestamps.ts';
import type { BankTransaction } from '../bank/transaction.ts';

const listCells = ({ text }: BankTransaction): string[] => text.split(' | ');

const showsDay = (cell: string, { date }: BankTransaction): boolean =>
  Object.values(parseTimeCell(cell)?.start.date ?? {}).includes(Date.parse(date));

const showsAmount = (cell: string, { cents }: BankTransaction): boolean =>
  [parseNumber(cell, 'point'), parseNumber(cell, 'comma')].some(
    (value) => Math.round(Math.abs(value) * 100) === Math.abs(cents),
  );

/** An entry's text has the cells that were not read, and so the day and amount of any other reading. */
function contains(entry: BankTransaction, other: BankTransaction, isAmountNeeded: boolean): boolean {
  const cells = listCells(entry);
  const otherCells = listCells(other);
  const isExplained = (cell: string) =>
    otherCells.includes(cell) || /^[0.,-]*$/.test(cell) || showsAmount(cell, other) || showsDay(cell, other);

  return (
    cells.every(isExplained) &&
    (entry.date === other.date || cells.some((cell) => showsDay(cell, other))) &&
    (!isAmountNeeded || cells.some((cell) => showsAmount(cell, other)))
  );
}

/** Whether both are one row, read with other columns. An empty amount column was stored as zero. */
export function isSameRow(stored: BankTransaction, read: BankTransaction): boolean {
  if (stored.cents !== 0 && (stored.text === read.text || stored.cents === -read.cents)) return false;

  const isAmountNeeded = stored.cents !== 0 && stored.cents !== read.cents;
  return contains(stored, read, isAmountNeeded) && contains(read, stored, isAmountNeeded);
}
