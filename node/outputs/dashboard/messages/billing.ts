/** Text of the billing page. */
import { many } from './many.ts';

export const billing = {
  previous: 'Previous month',
  next: 'Next month',
  showLatest: 'Show the latest month',
  refresh: 'Refresh',
  statements: 'Statements',
  complete:
    "The month's blocks are final. An invoice may differ from these amounts, because it can use the grid operator's readings. To close the month:",
  invoiced: 'The month is invoiced. The invoices have the items, and the books say what is still open.',
  invoices: 'Invoices',
  invoicedTotal: 'Invoiced',
  invoicedTo: 'Invoiced to members',
  credited: 'Credited to members',
  creditSign: 'A negative amount is owed to the member.',
  incomplete: 'The month is not complete, so these amounts may change.',
  notStarted: 'No step of this month is final yet.',
  owedBy: 'Due from members',
  owedTo: 'Owed to members',
  open: (amount: string, overpaid?: string) =>
    `${amount} still open${overpaid === undefined ? '' : `, including ${overpaid} overpaid`}`,
  number: 'Number',
  due: 'Due',
  paidSince: 'Paid since',
  outstanding: 'Open',
  remark: 'Remark',
  finalBill: 'Final bill',
  estimated: (steps: number) => `${many(String(steps), 'step')} estimated`,
  signs: 'A negative amount is owed to the member. Record payments with:',
  item: 'Item',
} as const;
