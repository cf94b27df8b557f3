/** Compares the product's ledger and invoices with the test's own calculation. */
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect } from 'vitest';
import {
  type Entry,
  type ExpectedInvoice,
  expectedEntries,
  expectedInvoices,
  type Household,
  sum,
  totalOf,
} from './expected-bills.ts';
import { type Block, filesIn, memberId, publishedMeter, succeed } from './rehearsal.ts';

/** 31 October has 25 hours. */
const OCTOBER_STEPS = 25;
const MEMBERS = Array.from({ length: 12 }, (_, n) => memberId(n));
const KILLED = 'p-0007';
const LEAVER = 'p-0009';
const NODELESS = 'p-0010';
const JOINER = 'p-0011';

const money = (cents: number) => (cents / 100).toFixed(2);

/**
 * Computes the expected ledger entries and invoices from what the meters published.
 *
 * Takes from the chain only the agreed trades and the timing: when a membership began or ended, and which steps had a
 * reading. `connectedStep` is the step from which the joiner's node received its meter.
 */
export function computeExpectedBills(dir: string, blocks: Block[], connectedStep: number) {
  const receipts = blocks.map((block) => block.receipts!);
  const actions = receipts.flatMap((receipt) => receipt.actions);
  const stepOf = (kind: string, member: string) =>
    actions.find((action) => action.kind === kind && action.member === member)!.fromStep;
  const readings = blocks.flatMap(({ transactions }) =>
    transactions.flatMap((row) => (typeof row !== 'string' && row.kind === 'reading' ? [row] : [])),
  );
  const households = MEMBERS.map((member): Household => {
    const { energy } = publishedMeter(dir, member);
    return {
      member,
      fromStep: member === JOINER ? stepOf('admit', member) : 0,
      untilStep: member === LEAVER ? stepOf('leave', member) : Infinity,
      energy: (step) =>
        member === JOINER && step < connectedStep ? { importWh: 0, exportWh: 0 } : energy(step),
      reportedSteps: new Set(readings.filter(({ account }) => account === member).map(({ step }) => step)),
    };
  });
  expect(connectedStep).toBeGreaterThanOrEqual(stepOf('admit', JOINER));
  const trades = receipts
    .flatMap((receipt) => receipt.trades)
    .filter(({ seller, buyer }) => MEMBERS.includes(seller) && MEMBERS.includes(buyer));
  const lastStep = receipts.flatMap(({ settlements }) => settlements).at(-1)!.step;
  const metered = households.map((household) => ({
    ...household,
    energy: publishedMeter(dir, household.member).energy,
  }));
  return {
    entries: expectedEntries(households, trades, lastStep + 1),
    invoices: expectedInvoices(metered, trades, OCTOBER_STEPS),
  };
}

/** Guards against a run in which the statements agree because nothing happened. */
export function checkActivity(entries: Entry[]): void {
  const october = entries.filter(({ step }) => step < OCTOBER_STEPS);
  const meteringOf = (member: string) =>
    entries.filter((entry) => entry.member === member).map(({ metering }) => metering);
  expect(sum(october.map(({ boughtWh }) => boughtWh)), 'agreed Wh').toBeGreaterThan(1000);
  expect(sum(october.map(({ nettedWh }) => nettedWh)), 'netted Wh').toBeGreaterThan(1000);
  expect(meteringOf(KILLED).join()).toContain('estimated,late');
  expect(meteringOf(KILLED).slice(0, OCTOBER_STEPS)).toContain('estimated');
  expect(new Set(meteringOf(NODELESS))).toEqual(new Set(['estimated']));
  for (const member of MEMBERS.filter((id) => id !== KILLED && id !== NODELESS)) {
    const metering = meteringOf(member);
    expect(metering.filter((kind) => kind === 'exact').length, member).toBeGreaterThan(metering.length / 2);
  }
}

const provisionalOf = (entries: Entry[], member: string, fromStep: number, untilStep: number) =>
  totalOf(
    entries.filter((entry) => entry.member === member && entry.step >= fromStep && entry.step < untilStep),
  );

export function checkInvoices(dataDir: string, invoices: ExpectedInvoice[]): void {
  const files = filesIn(join(dataDir, 'billing/2027-10'));
  expect.soft(parse(files['invoices.csv']!, { columns: true, bom: true })).toMatchObject(
    invoices.map(({ member, receivedWh, suppliedWh, cents }, n) => ({
      member,
      name: `Home ${n}`,
      receivedKwh: (receivedWh / 1000).toFixed(3),
      suppliedKwh: (suppliedWh / 1000).toFixed(3),
      amountDue: money(cents),
    })),
  );
  expect(Object.keys(files).filter((name) => name.endsWith('.pdf'))).toHaveLength(MEMBERS.length);
  expect(invoices.find(({ member }) => member === NODELESS)!.receivedWh).toBeGreaterThan(1000);
}

interface Preview {
  finalUntilStep: number;
  bills: { member: string; openingNanoEur: string; closingNanoEur: string }[];
}

export async function previewNovember(dataDir: string): Promise<Preview> {
  return JSON.parse(
    await succeed('billing', 'preview', '--month=2027-11', '--json', `--data-dir=${dataDir}`),
  );
}

/** November opens with October's provisional amounts. Cleared and paid exactly once, they leave nothing behind. */
export function checkNovember(
  { bills, finalUntilStep }: Preview,
  entries: Entry[],
  invoices: ExpectedInvoice[],
): void {
  const expected = invoices.map(({ member, cents }) => ({
    member,
    lines: expect.arrayContaining([expect.objectContaining({ group: 'payments', cents })]),
    openingNanoEur: String(provisionalOf(entries, member, 0, OCTOBER_STEPS)),
    closingNanoEur: String(provisionalOf(entries, member, OCTOBER_STEPS, finalUntilStep)),
  }));
  expect.soft(bills).toMatchObject(expected);
}
