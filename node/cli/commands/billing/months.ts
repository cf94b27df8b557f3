/** `wattmesh billing preview|close`. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { centsText } from '../../../outputs/billing/cents.ts';
import { finalSteps, spanText } from '../../../outputs/billing/period.ts';
import {
  checkClosable,
  readClosed,
  writeClosed,
  writeDrafts,
} from '../../../outputs/billing/statements/archive.ts';
import {
  type Bill,
  type BilledMonth,
  explainMissingInvoice,
  explainPartialSum,
  groupCents,
  isInvoiced,
  type MonthReading,
  readBills,
} from '../../../outputs/billing/statements/bills.ts';
import {
  billFacts,
  billNotices,
  billRows,
  billTitle,
  dueText,
} from '../../../outputs/billing/statements/wording.ts';
import { fieldLines, tableLines } from '../../../outputs/reports/terminal/table.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { listHomeNames } from '../../connect.ts';
import type { NodeOptions } from '../../options.ts';
import { printResult, printWarning } from '../../output.ts';
import { warnOfStaleBackup } from '../data/backup-warnings.ts';
import { findRegister, withNames } from './register.ts';
import { findBillingNode } from './source.ts';

type Options = NodeOptions & Partial<Record<'month' | 'member' | 'register' | 'out', string | undefined>>;

const heading = (billed: BilledMonth): string =>
  `${billed.community}, ${spanText(billed, finalSteps(billed))} (${billed.timeZone}), in ${billed.currency}`;

function remarks({ membershipEnded, estimatedSteps, simulated }: Bill): string {
  return [
    membershipEnded && 'final bill',
    estimatedSteps && `${estimatedSteps} step(s) estimated`,
    simulated && 'simulated',
  ]
    .filter(Boolean)
    .join(', ');
}

function summaryLines({ bills }: BilledMonth, paidSinceCents: Record<string, number>): string[] {
  const columns: Record<string, (bill: Bill) => number> = {
    '>DUE BEFORE': (bill) => -bill.openingCents,
    '>PAID': (bill) => groupCents(bill, 'payments'),
    '>CHARGED': (bill) => bill.openingCents + groupCents(bill, 'payments') - bill.closingCents,
    '>DUE': (bill) => -bill.closingCents,
    '>PAID SINCE': (bill) => paidSinceCents[bill.member]!,
  };
  const amounts = (some: readonly Bill[]) =>
    Object.values(columns).map((cents) => centsText(some.reduce((sum, bill) => sum + cents(bill), 0)));
  const rows = bills.map((bill) => [
    bill.number,
    bill.displayName ?? bill.member,
    bill.name,
    ...amounts([bill]),
    remarks(bill),
  ]);
  return [
    ...tableLines(
      ['NUMBER', 'MEMBER', 'NAME', ...Object.keys(columns), ''],
      [...rows, ['total', '', '', ...amounts(bills), '']],
    ),
    'A negative amount due is owed to the member.',
  ];
}

function billLines({ bills: [bill], currency }: BilledMonth): string[] {
  if (bill === undefined) return ['This member has no entries and no balance in this month.'];
  return [
    `${billTitle(bill)} for ${bill.name || bill.displayName || bill.member}`,
    ...billNotices(bill),
    '',
    ...tableLines(
      ['ITEM', '>kWh', `>${currency}`, ''],
      billRows(bill).map(({ text, kwh, amount, note }) => [text, kwh, amount, note]),
    ),
    '',
    ...fieldLines(billFacts(bill, currency)),
    dueText(bill, currency),
  ];
}

/** The statements' amounts no longer apply, so only the invoices' totals are listed. */
function invoicedLines(reading: MonthReading): string[] {
  const { billed, invoicedCents } = reading;
  const rows = billed.bills.map(({ member, displayName, name }) => {
    const cents = invoicedCents[member];
    return [
      displayName ?? member,
      name,
      cents == null ? '-' : centsText(cents),
      explainMissingInvoice(cents),
    ];
  });
  const total = sumBy(Object.values(invoicedCents), (cents) => cents ?? 0);
  const totalRow = ['total', '', centsText(total), explainPartialSum(reading)];

  return [
    ...tableLines(['MEMBER', 'NAME', '>INVOICED', ''], [...rows, totalRow]),
    'A negative amount is owed to the member.',
  ];
}

function previewLines(reading: MonthReading, isOneMember: boolean): string[] {
  const { billed, paidSinceCents } = reading;
  if (isInvoiced(reading)) {
    return [
      ...invoicedLines(reading),
      `${billed.month} is final and invoiced. The invoices have the items, and the books what is still open.`,
    ];
  }

  return [
    ...(isOneMember ? billLines(billed) : summaryLines(billed, paidSinceCents)),
    billed.isComplete
      ? `${billed.month} is final on the chain. An invoice may differ, because it can use the grid operator's readings.`
      : `${billed.month} is not complete: these amounts may change.`,
  ];
}

export async function preview(args: Options): Promise<void> {
  const { client, dataDir } = await findBillingNode(args);
  const register = findRegister(args.register, dataDir);
  const period = await client.call('billing_getPeriod', { month: args.month });
  const { billed, ...byMember } = await readBills(client, period, args.member);
  const named = withNames(billed, register, await listHomeNames(client));
  const folder = args.out === undefined ? null : writeDrafts(args.out, named);
  printResult(args.json, { ...named, ...byMember, folder }, () => [
    `Preview: ${heading(named)}`,
    ...previewLines({ billed: named, ...byMember }, args.member !== undefined),
    ...(folder === null ? [] : [`Drafts are in ${folder}`]),
  ]);
}

export async function close(args: Options): Promise<void> {
  const { client, dataDir } = await findBillingNode(args);
  const root = args.out ?? (dataDir && dataFolder(dataDir).billing);
  if (!root) throw usageError('there is no directory for the statements', 'add --out DIR or --data-dir DIR');
  const period = await client.call('billing_getPeriod', { month: args.month });
  const { month } = period;
  const folder = join(root, month);
  if (readClosed(root, period) === null) {
    if (existsSync(join(root, 'journal')))
      throw usageError(
        `${root} holds invoices, so statements would claim the same amounts again`,
        'add --community FILE',
      );
    checkClosable(root, period);
    const register = findRegister(args.register, dataDir);
    const { billed, paidSinceCents } = await readBills(client, period);
    const named = withNames(billed, register, await listHomeNames(client));
    if (await writeClosed(root, named)) {
      printWarning(
        'statements charge for all energy. If members keep their own suppliers they would pay twice: set billing.model in the community file, and close with --community',
      );
      printResult(args.json, { month, folder, alreadyClosed: false, bills: named.bills }, () => [
        heading(named),
        ...summaryLines(named, paidSinceCents),
        `Closed ${month}: ${named.bills.length} statement(s) and statements.csv are in ${folder}`,
      ]);
      return warnOfStaleBackup(dataDir, [root, args.register]);
    }
  }
  printResult(
    args.json,
    { month, folder, alreadyClosed: true, bills: readClosed(root, period)!.bills },
    () => [`${month} is already closed; nothing changed. The statements are in ${folder}`],
  );
  warnOfStaleBackup(dataDir, [root]);
}
