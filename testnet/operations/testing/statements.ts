/** Compares the product's statements with the test's own calculation. */
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect } from 'vitest';
import { type Entry, expectedBill, expectedEntries, type Household, sum, toCents } from './expected-bills.ts';
import { type Block, filesIn, memberId, publishedMeter, succeed } from './rehearsal.ts';

/** 31 October has 25 hours. */
const OCTOBER_STEPS = 25;
const MEMBERS = Array.from({ length: 11 }, (_, n) => memberId(n));
const [KILLED, LEAVER, JOINER] = ['p-0007', 'p-0009', 'p-0010'];
const COLUMNS = ['purchases', 'sales', 'charges', 'rewards', 'corrections'];

const money = (cents: number) => (cents / 100).toFixed(2);

/**
 * Takes from the chain only the agreed trades and the timing: when a membership began or ended, and which steps had a
 * reading. `connectedStep` is the step from which the joiner's node received its meter.
 */
export function calculate(dir: string, blocks: Block[], connectedStep: number): Entry[] {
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
  return expectedEntries(households, trades, lastStep + 1);
}

/** Guards against a run in which the statements agree because nothing happened. */
export function checkActivity(entries: Entry[]): void {
  const october = entries.filter(({ step }) => step < OCTOBER_STEPS);
  const meteringOf = (member: string) =>
    entries.filter((entry) => entry.member === member).map(({ metering }) => metering);
  expect(sum(october.map(({ boughtWh }) => boughtWh)), 'agreed Wh').toBeGreaterThan(1000);
  expect(sum(october.map(({ nettedWh }) => nettedWh)), 'netted Wh').toBeGreaterThan(1000);
  expect(meteringOf(KILLED).join()).toContain('estimated,late');
  for (const member of MEMBERS.filter((id) => id !== KILLED)) {
    const metering = meteringOf(member);
    expect(metering.filter((kind) => kind === 'exact').length, member).toBeGreaterThan(metering.length / 2);
  }
}

const billOf = (entries: Entry[], member: string, fromStep: number, untilStep: number) =>
  expectedBill(
    entries.filter((entry) => entry.member === member && entry.step >= fromStep && entry.step < untilStep),
  );

export function checkOctober(dataDir: string, entries: Entry[]): void {
  const files = filesIn(join(dataDir, 'billing/2027-10'));
  const rows = parse(files['statements.csv']!, { columns: true, bom: true });
  expect(rows).toHaveLength(MEMBERS.length);
  for (const [n, member] of MEMBERS.entries()) {
    const bill = billOf(entries, member, 0, OCTOBER_STEPS);
    const cents = toCents(bill.total);
    const number = `2027-10-${member.slice(2)}`;
    expect.soft(rows[n], member).toMatchObject({
      number,
      member,
      name: `Home ${n}`,
      importKwh: (bill.importWh / 1000).toFixed(3),
      exportKwh: (bill.exportWh / 1000).toFixed(3),
      opening: '0.00',
      ...Object.fromEntries(COLUMNS.map((column) => [column, money(bill.columnCents(column))])),
      payments: '0.00',
      rounding: money(cents - sum(COLUMNS.map(bill.columnCents))),
      closing: money(cents),
      amountDue: money(-cents),
      closingNanoEur: String(bill.total),
      estimatedSteps: String(bill.estimatedSteps),
      ...(bill.estimatedSteps === 0 && {
        saving: money(toCents(bill.saving)),
        supplierVat: money(toCents(bill.supplierVat)),
      }),
      finalBill: String(member === LEAVER),
      simulated: 'false',
    });
    const due = `${cents < 0 ? 'Amount due' : 'Credit in your favour'}: ${money(Math.abs(cents))} EUR`;
    expect.soft(files[`${number}.html`]).toContain(cents === 0 ? 'Nothing is due' : due);
  }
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

/** October is paid exactly once: its fraction of a cent and November's energy remain. */
export function checkNovember({ bills, finalUntilStep }: Preview, entries: Entry[]): void {
  const expected = MEMBERS.map((member) => {
    const opening = billOf(entries, member, 0, OCTOBER_STEPS).total;
    const closing =
      opening - toCents(opening) * 1e7 + billOf(entries, member, OCTOBER_STEPS, finalUntilStep).total;
    return { member, openingNanoEur: String(opening), closingNanoEur: String(closing) };
  });
  expect.soft(bills).toMatchObject(expected);
}
