/** The roles of the columns of a bank's table. Each is an option of `billing pay` and a key of `bankChoices`. */

export const BANK_COLUMNS = {
  date: 'the booking day',
  amount: 'the amount',
  credit: 'money in',
  debit: 'money out',
  direction: 'the mark for money in or out',
  balance: 'the balance after each entry',
  status: 'the status of the booking',
  fee: 'a fee that only the balance includes',
  currency: 'the currency',
  ownAccount: "the community's IBAN",
  returnReason: 'the reason of a return',
  returnedAmount: 'the amount of a returned order',
  returnFee: 'the fee of a return',
  originalAmount: 'the amount before fees',
  partAmount: 'the parts of a collective entry',
} as const;

export type BankRole = keyof typeof BANK_COLUMNS;

export const BANK_ROLES = Object.keys(BANK_COLUMNS) as BankRole[];

/** The other choices that are free text. */
export const BANK_TEXTS = {
  debitMarks: 'Marks for money out in the direction column, separated by commas',
  creditMarks: 'Marks for money in, separated by commas',
  bookedStatus: 'Statuses of rows that the bank has booked, separated by commas',
  skipRows: 'Texts of cells whose rows are not booked, such as totals, separated by commas',
} as const;
