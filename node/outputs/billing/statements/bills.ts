/** A month's bills in whole cents. Also runs in the browser. */

import { createHasher, listCorrections } from '../../../chain/accounting/corrections.ts';
import { findInvoiced, isCleared, type Ledger } from '../../../chain/accounting/invoiced.ts';
import { countText } from '../../../platform/util/text.ts';
import { withKwh } from '../../reports/format.ts';
import { kindText, type Line } from '../../reports/statement/rows.ts';
import { type Activity, balancesOf, type Caller, readActivity } from '../activity.ts';
import { centsOf, sumCents } from '../cents.ts';
import { finalSteps, type Period, spanText, stepTime } from '../period.ts';
import { monthOutcome } from './outcome.ts';
import { STORED_TEXTS } from './stored-texts.ts';

/** The bookkeeper's columns between opening and closing balance. */
export const GROUPS = [
  'purchases',
  'sales',
  'charges',
  'rewards',
  'corrections',
  'payments',
  'rounding',
] as const;
type Group = (typeof GROUPS)[number];

/** In the order of printing. */
const GROUP_OF: Readonly<Record<Line['kind'], Group>> = {
  payment: 'payments',
  payout: 'payments',
  'contract-purchase': 'purchases',
  'auction-purchase': 'purchases',
  'netting-purchase': 'purchases',
  'aggregator-purchase': 'purchases',
  'contract-sale': 'sales',
  'auction-sale': 'sales',
  'netting-sale': 'sales',
  'aggregator-sale': 'sales',
  'sharing-charges': 'charges',
  'import-levy': 'charges',
  'export-levy': 'charges',
  'relief-paid': 'charges',
  deposit: 'charges',
  penalty: 'charges',
  'delivery-bonus': 'rewards',
  'sharing-incentive': 'rewards',
  'shared-reward': 'rewards',
  'relief-received': 'rewards',
  'fund-refund': 'rewards',
  'network-fee-share': 'rewards',
  reward: 'rewards',
  correction: 'corrections',
  'correction-credit': 'corrections',
  'correction-debit': 'corrections',
};

interface BillLine {
  group: Group;
  text: string;
  note: string;
  energyWh: number;
  /** Credits to the member are positive. */
  cents: number;
}

export interface Bill {
  number: string;
  member: string;
  name: string;
  address: string;
  /** Only a testnet's homes have one. */
  displayName?: string;
  openingCents: number;
  /** They add up to the change of the balance. */
  lines: BillLine[];
  closingCents: number;
  openingNanoEur: string;
  closingNanoEur: string;
  importWh: number;
  exportWh: number;
  sharedWh: number;
  supplierVatCents: number | null;
  savingCents: number | null;
  /** Absent while the saving is provisional. */
  savingBasis?: 'final' | 'unknown';
  estimatedSteps: number;
  simulated: Activity['simulated'];
  /** Local time; set on the final bill only. */
  membershipEnded: string | null;
}

function describePosting(period: Period, line: Line): string {
  const posting = line.posting!;
  const more = (wh: number) => `${wh > 0 ? '+' : ''}${withKwh(wh)}`;
  return [
    `booked ${stepTime(period, line.step).slice(0, 10)}`,
    posting.untilStep > posting.fromStep && `for ${spanText(period, posting)}`,
    posting.importWh !== 0 && `import ${more(posting.importWh)}`,
    posting.exportWh !== 0 && `export ${more(posting.exportWh)}`,
  ]
    .filter(Boolean)
    .join(', ');
}

/** One line per payment and correction, and one per other kind. */
function listLines(period: Period, account: Activity, genesisRoot: string): BillLine[] {
  const { totals, postings } = account;
  const clearings = listCorrections({ hashOf: createHasher(genesisRoot) }, account).filter(
    ({ purpose }) => purpose === 'clearing',
  );
  const { untilStep } = finalSteps(period);

  return Object.entries(GROUP_OF).flatMap(([kind, group]) => {
    const total = totals.kinds.find((row) => row.kind === kind);
    if (total === undefined) return [];

    const text = STORED_TEXTS.get(total.kind) ?? kindText(total.kind);
    const common = { group, text, energyWh: total.energyWh };
    const single = postings.filter((line) => line.kind === kind && line.step < untilStep);
    if (single.length === 0)
      return [{ ...common, note: '', cents: centsOf(total.amountNanoEur, period.currency) }];

    return single.map((line) => ({
      ...common,
      text: clearings.some(({ hash }) => hash === line.posting!.reference)
        ? 'cleared against the invoice'
        : text,
      note: describePosting(period, line),
      cents: centsOf(line.amountNanoEur, period.currency),
    }));
  });
}

function buildBill(period: Period, account: Activity, genesisRoot: string): Bill {
  const { basis, outcome } = monthOutcome(genesisRoot, account, finalSteps(period));
  const { member, totals, departedStep } = account;
  const { fromStep, untilStep } = finalSteps(period);

  const balances = balancesOf(account);
  const openingCents = centsOf(balances.openingNanoEur, period.currency);
  const closingCents = centsOf(balances.closingNanoEur, period.currency);

  // Each line is rounded by itself, so one more line carries the difference to the rounded balances.
  const lines = listLines(period, account, genesisRoot);
  const cents = closingCents - openingCents - sumCents(lines);
  if (cents !== 0) lines.push({ group: 'rounding', text: 'rounding', note: '', energyWh: 0, cents });

  const departs = departedStep !== null && departedStep > fromStep && departedStep <= untilStep;
  return {
    number: `${period.month}-${member.slice('p-'.length)}`,
    member,
    name: '',
    address: '',
    openingCents,
    lines,
    closingCents,
    ...balances,
    importWh: account.importWh,
    exportWh: account.exportWh,
    sharedWh: outcome.sharedWh,
    supplierVatCents:
      totals.tariff === null ? null : centsOf(-BigInt(totals.tariff.vatNanoEur), period.currency),
    savingCents: outcome.savingNanoEur === null ? null : centsOf(outcome.savingNanoEur, period.currency),
    ...(basis !== 'provisional' && { savingBasis: basis }),
    estimatedSteps: account.substitutedSteps,
    simulated: account.simulated,
    membershipEnded: departs ? stepTime(period, departedStep) : null,
  };
}

export interface BilledMonth extends Period {
  /** False: the bills cover only the steps that are final so far. */
  isComplete: boolean;
  bills: Bill[];
}

export const groupCents = (bill: Bill, group: Group): number =>
  sumCents(bill.lines.filter((line) => line.group === group));

export interface MonthReading {
  billed: BilledMonth;
  /** Payments less payouts booked after the period, by member. */
  paidSinceCents: Record<string, number>;
  /**
   * By member, the total of the month's invoice, which replaces its bill. It is empty until a clearing is on the chain;
   * null while a revision awaits its invoice.
   */
  invoicedCents: Record<string, number | null>;
}

/** Undefined if the member's month has no clearing. */
function readInvoicedCents(
  period: Period,
  account: Activity,
  genesisRoot: string,
): number | null | undefined {
  const ledger: Ledger = {
    postings: account.postings.map(({ step, amountNanoEur }) => ({
      step,
      amountNanoEur: BigInt(amountNanoEur),
    })),
    corrections: listCorrections({ hashOf: createHasher(genesisRoot) }, account),
  };
  if (!isCleared(ledger, period)) return undefined;

  const nanoEur = findInvoiced(ledger, period, BigInt(account.totals.amountNanoEur));
  return nanoEur === null ? null : centsOf(nanoEur, period.currency);
}

/** Bills every account that was metered, changed or has a balance. Throws BILLING_NOT_FINAL. */
export async function readBills(client: Caller, period: Period, member?: string): Promise<MonthReading> {
  const steps = finalSteps(period);
  const isComplete = steps.untilStep === period.untilStep;
  const { accounts, genesisRoot } = await readActivity(client, { ...steps, member });

  const bills: Bill[] = [];
  const paidSinceCents: MonthReading['paidSinceCents'] = {};
  const invoicedCents: MonthReading['invoicedCents'] = {};
  for (const account of accounts) {
    const bill = buildBill(period, account, genesisRoot);
    const isMember = account.outcome.members > 0 || bill.membershipEnded !== null;
    if (!isMember && bill.lines.length === 0 && bill.closingCents === 0) continue;

    bills.push(bill);
    paidSinceCents[bill.member] = account.postings
      .filter(({ step, kind }) => step >= steps.untilStep && GROUP_OF[kind] === 'payments')
      .reduce((sum, line) => sum + centsOf(line.amountNanoEur, period.currency), 0);

    const invoiced = isComplete ? readInvoicedCents(period, account, genesisRoot) : undefined;
    if (invoiced !== undefined) invoicedCents[bill.member] = invoiced;
  }

  return { billed: { ...period, isComplete, bills }, paidSinceCents, invoicedCents };
}

export const isInvoiced = ({ invoicedCents }: Pick<MonthReading, 'invoicedCents'>): boolean =>
  Object.keys(invoicedCents).length > 0;

/** Why a member of an invoiced month has no total; empty if it has one. */
export function explainMissingInvoice(cents: number | null | undefined): string {
  if (cents === undefined) return 'the chain shows no total';
  return cents === null ? 'revised, and not invoiced again yet' : '';
}

/** Says that a sum of the invoiced totals is not the month's; empty if every member has one. */
export function explainPartialSum({ billed, invoicedCents }: Omit<MonthReading, 'paidSinceCents'>): string {
  const missing = billed.bills.filter(({ member }) => invoicedCents[member] == null).length;
  return missing === 0 ? '' : `without ${countText(missing, 'member')}`;
}
