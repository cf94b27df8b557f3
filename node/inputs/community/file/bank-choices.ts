/** An entry of `bankChoices`: how to read the bank tables of one layout. */
import * as z from 'zod';
import { DATE_ORDERS } from '../../tables/timestamps.ts';
import { BANK_COLUMNS, BANK_ROLES, BANK_TEXTS, type BankRole } from './bank-columns.ts';

const text = (description: string) => z.string().min(1).optional().describe(description);

const sign = z.enum(['positive', 'negative']).optional();

const columns = Object.fromEntries(
  BANK_ROLES.map((role) => [`${role}Column`, text(`Column with ${BANK_COLUMNS[role]}`)]),
) as Record<`${BankRole}Column`, ReturnType<typeof text>>;

export const bankChoiceSchema = z.strictObject({
  layout: z.string().min(1).describe('The headings, as "billing pay" prints them'),
  ...columns,
  debitMarks: text(BANK_TEXTS.debitMarks),
  creditMarks: text(BANK_TEXTS.creditMarks),
  bookedStatus: text(BANK_TEXTS.bookedStatus),
  skipRows: text(BANK_TEXTS.skipRows),
  creditSign: sign.describe('Sign of money in; default: detected'),
  debitSign: sign.describe('Sign of money out in a debit column; default: detected'),
  checkBalance: z.boolean().optional().describe('False accepts balances that do not add up; default true'),
  dateOrder: z.enum(DATE_ORDERS).optional().describe('Order of day, month and year; default: detected'),
  timeFormat: text('Format of the dates, such as DDMMYYYY; default: detected'),
});

export type BankChoice = z.infer<typeof bankChoiceSchema>;

export type BankOptions = Omit<BankChoice, 'layout'>;
