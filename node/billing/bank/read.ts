/** Reads the input of `billing pay --file`: a bank statement, or the operator's own list of payments. */
import { readDataFile } from '../../tables/read.ts';
import { wordsOf } from '../../tables/table.ts';
import type { DateOrder } from '../../tables/timestamps.ts';
import { parsePayments, withListErrors } from '../lists.ts';
import { parseCamt } from './camt.ts';
import { parseCsvStatement } from './csv-statement.ts';
import type { BankStatement } from './transaction.ts';

/** A table with a column `member` is a list. Throws BILLING_FILE. */
export function readPaymentFile(
  path: string,
  currency: string,
  dateOrder?: DateOrder,
): { statement: BankStatement } | { list: ReturnType<typeof parsePayments> } {
  return withListErrors(path, (options) => {
    const content = readDataFile(path, options);
    if ('xml' in content) return { statement: parseCamt(content.xml) };
    const isList = content.rows
      .slice(0, 5)
      .some(({ cells }) => cells.some((cell) => wordsOf(String(cell)) === 'member'));
    return isList
      ? { list: parsePayments(content, currency) }
      : { statement: parseCsvStatement(content, currency, dateOrder) };
  });
}
