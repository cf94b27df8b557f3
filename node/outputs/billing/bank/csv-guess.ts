/** Describes how a bank's table was read, for the user to confirm. */
import type { BankOptions } from '../../../inputs/community/file/bank-choices.ts';
import { BANK_COLUMNS, BANK_ROLES } from '../../../inputs/community/file/bank-columns.ts';
import { type GuessedLayout, listExamples } from '../../../inputs/tables/layout-name.ts';
import { textAt } from '../../../inputs/tables/table.ts';
import { centsText, sumCents } from '../cents.ts';
import type { ReadRow } from './csv-balances.ts';
import { type BankTable, listPositions, nameColumn } from './csv-table.ts';

export interface TableReading extends Pick<GuessedLayout, 'columns' | 'notes'> {
  /** The options that give this reading without detection. */
  readonly options: BankOptions;
  /** Whether the table has only the headings that the manual gives for a table written by hand. */
  readonly isPlain: boolean;
}

const PLAIN_HEADING = /^(?:date|amount|credit|debit|currency|iban|name|text|purpose|reference)$/;

export function describeReading(
  table: BankTable,
  entries: readonly ReadRow[],
  notes: readonly string[],
): TableReading {
  const { header, columns } = table;
  const rows = entries.map(({ row }) => row);
  const sum = (some: readonly ReadRow[]) => centsText(sumCents(some));
  const [received, paid] = [1, -1].map((sign) => sum(entries.filter(({ cents }) => sign * cents > 0)));
  const totals = { [columns.credit]: received, [columns.debit]: paid, [columns.amount]: sum(entries) };

  const unused = columns.amount < 0 ? [] : ['credit', 'debit'];
  const roles = BANK_ROLES.filter((role) => columns[role] >= 0 && !unused.includes(role));
  const shown = listPositions(rows).filter((column) => rows.some((row) => textAt(row, column) !== ''));
  const dates = entries.map(({ date }) => date).sort();

  return {
    columns: shown.map((column) => {
      const role = roles.find((some) => columns[some] === column);
      return {
        name: nameColumn(header, column),
        examples: listExamples(rows, column),
        role: role === undefined ? 'text' : BANK_COLUMNS[role],
        total: (role && totals[column]) ?? '',
      };
    }),
    notes: [
      `${entries.length} row(s) from ${dates[0]} to ${dates.at(-1)}: ${received} in, ${paid} out.`,
      ...notes,
    ],
    options: Object.fromEntries(roles.map((role) => [`${role}Column`, nameColumn(header, columns[role])])),
    isPlain:
      header.line > 0 &&
      columns.direction < 0 &&
      shown.every((column) => PLAIN_HEADING.test(textAt(header, column))),
  };
}
