/** Lines, VAT, balances and orders, from totals in memory. Every expected amount is calculated by hand. */
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { describe, expect, it } from 'vitest';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { sepaFile } from '../bank/sepa.ts';
import { balanceCents } from '../books/account.ts';
import { buildLedger } from '../books/ledger.ts';
import { checkIssue } from '../checks/check-issue.ts';
import { balancesCsv, documentsCsv, paymentsCsv, vatCsv, writeOffsCsv } from '../export/tables.ts';
import { collectYear } from '../export/year.ts';
import { requestedCents } from '../model/invoice.ts';
import { bookByHand } from '../payments/by-hand.ts';
import { undo } from '../payments/decisions.ts';
import { buildJournalEntry, openDraft } from '../payments/draft.ts';
import { listReminders } from '../payments/reminders.ts';
import { bookStatement } from '../payments/statement.ts';
import { readOrders } from '../payments/testing/bank.ts';
import { writeOff } from '../payments/write-off.ts';
import { dueOf } from '../print/due.ts';
import { translatorOf } from '../print/language.ts';
import { prepareIssue } from './issue.ts';
import { formatSummaryCsv, summariseInvoice } from './summary.ts';
import { findWrongOrders, withdrawOrders } from './wrong-orders.ts';

const SOURCE = readCommunityFile(join(import.meta.dirname, '../payments/testing/community.json5'));
/** Roof is paid out, Flat and Shop have mandates, and Loft transfers. Prices are 0.25 and 0.20. */
const KWH = { Roof: -420, Flat: 120, Shop: 240, Loft: 60 };

function totalsOf(month: string) {
  const members = Object.entries(KWH).map(([name, kwh], i) => {
    const [receivedWh, suppliedWh] = [Math.max(0, kwh) * 1000, Math.max(0, -kwh) * 1000];
    return {
      ...{ name, member: `p-000${i}`, fromMs: Date.parse(`${month}-01`), untilMs: Date.parse(`${month}-28`) },
      ...{ importWh: receivedWh, exportWh: suppliedWh, receivedWh, suppliedWh },
      items: [{ kind: kwh > 0 ? 'received' : 'supplied', energyWh: receivedWh + suppliedWh, netNanoEur: 0n }],
      ...{ standAloneNanoEur: null, days: [], estimate: null },
    };
  });
  return { month, root: 'ab'.repeat(32), members };
}

function openBooks(billing = {}) {
  const file = structuredClone(SOURCE.file);
  Object.assign(file.billing, billing);
  const entries = [];
  const request = (day: string, flags = {}) => ({
    source: { ...SOURCE, file },
    books: { dir: '', entries: [...entries] },
    nowMs: Date.parse(`${day}T10:00Z`),
    ...flags,
  });

  const close = (day: string, month: string, { replace = false, ...flags } = {}) => {
    let own = request(day, flags);
    if (replace) {
      const { replaceable } = findWrongOrders(own, prepareIssue(own, totalsOf(month)).issue);
      const [withdrawal, next] = withdrawOrders(own, month, replaceable);
      entries.push(withdrawal);
      own = next;
    }
    entries.push(prepareIssue(own, totalsOf(month)).issue);
    return entries.at(-1);
  };
  const book = (day: string, action) => {
    const draft = openDraft(request(day));
    action(draft);
    entries.push(buildJournalEntry(draft));
  };
  const pay = (day: string, member: string, cents: number, reference: string) =>
    book(day, (draft) =>
      bookByHand(draft, {
        kind: cents > 0 ? 'payment' : 'payout',
        member,
        cents: Math.abs(cents),
        reference,
      }),
    );
  const balance = (name: string) => balanceCents(buildLedger({ entries }).accounts.get(name));
  const reminders = (day: string) =>
    listReminders(openDraft(request(day))).map(({ member, items }) => [
      member.name,
      ...items.map(({ cents }) => cents),
    ]);
  const listStops = (day: string, month: string) =>
    checkIssue(request(day), prepareIssue(request(day), totalsOf(month)).issue).stops.map(
      ({ message }) => message,
    );
  return { file, request, close, book, pay, balance, reminders, listStops };
}

const ordersIn = (issue) =>
  ['debit', 'payout'].flatMap((kind) => readOrders(sepaFile(issue, kind) ?? '')).map(({ cents }) => cents);
const dueBox = (issue, invoice) =>
  dueOf({ issue, invoice, speaker: translatorOf('en', 'EUR'), isDraft: false });

it("prices each line, adds each seller's VAT, and orders the total", () => {
  const { file, close } = openBooks({ feePerMonth: 1.5, vatPercent: 20, feeVatPercent: 10 });
  file.members[0].vatPercent = 13;
  const issue = close('2027-03-05', '2027-02');

  const lines = issue.invoices.map((invoice) =>
    invoice.lines.map((line) => [line.kind, line.netCents, line.vatCents]),
  );
  expect(lines.slice(0, 2)).toEqual([
    [
      ['supplied', -8400, -1092],
      ['fee', 150, 15],
    ],
    [
      ['received', 3000, 600],
      ['fee', 150, 15],
    ],
  ]);
  expect(summariseInvoice(issue, issue.invoices[0])).toMatchObject({
    outputVat: 0.15,
    inputVat: 10.92,
    total: -93.27,
  });
  expect(issue.invoices.map(({ dueCents }) => dueCents)).toEqual([-9327, 3765, 7365, 1965]);
  expect(ordersIn(issue)).toEqual([3765, 7365, -9327]);
});

it('carries what is unpaid, and orders nothing twice', () => {
  const { close, pay, balance } = openBooks();
  close('2027-03-05', '2027-02');
  pay('2027-03-19', 'Flat', 3000, '2027-00002');
  pay('2027-03-19', 'Loft', 400, 'cash');

  const issue = close('2027-04-06', '2027-03');
  expect(issue.invoices.map(({ dueCents }) => dueCents)).toEqual([-8400, 3000, 6000, 2600]);
  expect(ordersIn(issue)).toEqual([3000, 6000, -8400]);
  expect(Object.keys(KWH).map(balance)).toEqual([-16_800, 3000, 12_000, 2600]);
});

it('requests each amount of a quarter once, and names the earlier requests', () => {
  const { file, close } = openBooks();
  const issues = ['2027-01', '2027-02', '2027-03'].map((month) => close('2027-04-06', month));
  expect(issues.map(({ invoices }) => [invoices[3].dueCents, requestedCents(invoices[3])])).toEqual([
    [1500, 1500],
    [3000, 1500],
    [4500, 1500],
  ]);
  expect(dueBox(issues[2], issues[2].invoices[3])).toMatchObject({
    headline: 'To pay: 15.00 EUR',
    text: expect.stringContaining('30.00 EUR that we already requested in 2027-00004, 2027-00008'),
  });

  file.billing.buyPerKwh = 0.2;
  const correction = close('2027-04-06', '2027-01', { reprice: true }).invoices.at(-1);
  expect(correction).toMatchObject({ replaces: ['2027-00004'], repeats: { cents: 3000 } });
  expect(requestedCents(correction)).toBe(1200);
});

it('replaces the orders of a mistyped price, at once or after the revision', () => {
  for (const isLate of [false, true]) {
    const { file, close } = openBooks({ buyPerKwh: 2.5, sellPerKwh: 2 });
    expect(ordersIn(close('2027-03-05', '2027-02'))).toEqual([30_000, 60_000, -84_000]);

    Object.assign(file.billing, { buyPerKwh: 0.25, sellPerKwh: 0.2 });
    if (isLate) expect(ordersIn(close('2027-03-05', '2027-02', { reprice: true }))).toEqual([]);
    const issue = close('2027-03-05', '2027-02', { reprice: true, replace: true });
    expect(ordersIn(issue)).toEqual([3000, 6000, -8400]);
    expect(issue.invoices[0].withdrawn).toEqual([{ number: '2027-00001', cents: -84_000 }]);
  }
});

it('leaves the right orders of earlier months alone', () => {
  const { file, close } = openBooks();
  close('2027-04-06', '2027-02');
  file.billing.buyPerKwh = 2.5;
  close('2027-04-06', '2027-03');

  file.billing.buyPerKwh = 0.25;
  const issue = close('2027-04-06', '2027-03', { reprice: true, replace: true });
  expect(ordersIn(issue)).toEqual([3000, 6000]);
  expect(issue.invoices[0].pending).toEqual([{ number: '2027-00002', cents: 3000 }]);
});

it('asks for an excessive payout only once it is confirmed', () => {
  const { file, close, pay } = openBooks({ sellPerKwh: 2 });
  close('2027-03-05', '2027-02');
  file.billing.sellPerKwh = 0.2;

  for (const issue of [close('2027-03-05', '2027-02', { reprice: true }), close('2027-04-06', '2027-03')])
    expect(dueBox(issue, issue.invoices[0])).toMatchObject({ headline: 'Nothing to pay', code: null });

  pay('2027-04-07', 'Roof', -84_000, '2027-00001');
  const [roof] = close('2027-05-06', '2027-04').invoices;
  expect([roof.settledBy, requestedCents(roof)]).toEqual(['transfer', 84_000 - 3 * 8400]);
});

it('starts at the first number with the opening balances, and corrects one on request', () => {
  const { file, close, balance } = openBooks({ firstNumber: '2027-00101' });
  file.members[0].openingBalance = -16;
  file.members[1].openingBalance = 120;
  const issue = close('2027-03-05', '2027-02');
  expect(issue.invoices.map(({ number }) => number).join()).toBe(
    '2027-00101,2027-00102,2027-00103,2027-00104',
  );
  expect(ordersIn(issue)).toEqual([15_000, 6000, -10_000]);

  file.members[1].openingBalance = 12;
  expect(close('2027-04-06', '2027-03').invoices[1]).toMatchObject({ number: '2027-00106', dueCents: 3000 });
  expect(close('2027-04-06', '2027-03', { update: ['Flat'] }).invoices).toMatchObject([{ totalCents: 0 }]);
  expect(balance('Flat')).toBe(7200);
  expect(close('2028-01-05', '2027-04').invoices[0].number).toBe('2028-00001');
});

it('bills a one-off charge or credit in its month, with VAT', () => {
  const { file, close } = openBooks({ vatPercent: 20 });
  file.members[3].charges = [
    { month: '2027-02', text: 'Joining fee', amount: 25 },
    { month: '2027-02', text: 'Goodwill', amount: -5, vatPercent: 0 },
  ];
  expect(close('2027-03-05', '2027-02').invoices[3].totalCents).toBe(1800 + 3000 - 500);
  expect(close('2027-04-06', '2027-03').invoices[3].totalCents).toBe(1800);

  file.members[3].charges.shift();
  expect(close('2027-04-06', '2027-02').invoices).toEqual([]);
  expect(close('2027-04-06', '2027-02', { update: ['Loft'] }).invoices).toMatchObject([
    { totalCents: -3000 },
  ]);
});

it('reminds of a corrected amount by the deadline of its correction', () => {
  const { file, close, reminders } = openBooks();
  close('2027-03-05', '2027-02');
  file.billing.buyPerKwh = 0.2;
  close('2027-03-25', '2027-02', { reprice: true });
  expect([reminders('2027-04-08'), reminders('2027-04-09')]).toEqual([[], [['Loft', 1200]]]);
});

it('reminds of overdue transfers only, until they are written off', () => {
  const { close, book, pay, balance, reminders } = openBooks();
  close('2027-03-05', '2027-02');
  pay('2027-03-10', 'Loft', 821, 'cash');
  expect(reminders('2027-03-19')).toEqual([]);
  expect(reminders('2027-03-20')).toEqual([['Loft', 679]]);

  const giveUp = (member: string, cents?: number) =>
    book('2027-04-01', (draft) => writeOff(draft, { member, cents, reason: 'lost' }));
  expect(() => giveUp('Loft', 680)).toThrow('open balance of 6.79');
  expect(() => giveUp('Shop')).toThrow('no bank statement confirms');
  giveUp('Loft');
  expect([balance('Loft'), reminders('2027-04-01')]).toEqual([0, []]);
  expect(close('2027-04-06', '2027-03').invoices[3]).toMatchObject({ writtenOffCents: 679, dueCents: 1500 });

  book('2027-04-07', (draft) => undo(draft, 'lost'));
  expect(balance('Loft')).toBe(2179);
});

it('replaces no order of a rebuilt month, which the bank already has', () => {
  const { file, close } = openBooks();
  close('2027-04-06', '2027-02', { rebuild: true });
  file.billing.buyPerKwh = 0.3;
  expect(ordersIn(close('2027-04-06', '2027-02', { reprice: true, replace: true }))).toEqual([600, 1200]);
});

it('replaces a request that was partly written off', () => {
  const { close, book } = openBooks();
  close('2027-03-05', '2027-02');
  book('2027-04-01', (draft) => writeOff(draft, { member: 'Loft', cents: 1000, reason: 'agreed' }));

  const loft = close('2027-04-06', '2027-03').invoices[3];
  expect([loft.replaces, requestedCents(loft)]).toEqual([['2027-00004'], 2000]);
});

it.each([
  [10, 4000],
  [-20, 1000],
])('replaces the request for an opening balance that is corrected to %d', (openingBalance, cents) => {
  const { file, close } = openBooks();
  file.members[3].openingBalance = 100;
  close('2027-03-05', '2027-02');
  close('2027-04-06', '2027-03');

  file.members[3].openingBalance = openingBalance;
  const [loft] = close('2027-04-06', '2027-03', { update: ['Loft'] }).invoices;
  expect([loft.replaces, requestedCents(loft)]).toEqual([['2027-00004', '2027-00008'], cents]);
});

it('reprices the VAT of a one-off charge', () => {
  const { file, close } = openBooks();
  file.members[3].charges = [{ month: '2027-02', text: 'Joining fee', amount: 25 }];
  close('2027-03-05', '2027-02');
  file.billing.vatPercent = 20;
  expect(close('2027-03-05', '2027-02', { reprice: true }).invoices.at(-1).totalCents).toBe(300 + 500);
});

it('stops a successor whose entry was copied with its opening balance', () => {
  const { file, listStops } = openBooks();
  Object.assign(file.members[1], { openingBalance: 40, left: '2027-02-14' });
  Object.assign(file.members[3], { openingBalance: 40 });
  expect(listStops('2027-03-05', '2027-02')).toEqual([]);

  Object.assign(file.members[3], { meter: file.members[1].meter, joined: '2027-02-15' });
  expect(listStops('2027-03-05', '2027-02')).toEqual([expect.stringContaining('openingBalance of "Flat"')]);
});

it('writes nothing off before the first invoice', () => {
  const { book, pay } = openBooks();
  pay('2027-03-01', 'Loft', 5000, 'cash');
  expect(() => book('2027-03-02', (draft) => writeOff(draft, { member: 'Loft', reason: 'gift' }))).toThrow(
    'no invoice',
  );
});

it('notices a lost month after the turn of the year', () => {
  const { close, book, listStops } = openBooks({ buyPerKwh: 0.2 });
  close('2027-11-05', '2027-10');
  const debit = {
    date: '2027-12-20',
    cents: 6100,
    currency: 'EUR',
    text: '2027-00007',
    ibans: ['AT479999900000000003'],
  };
  book('2028-01-07', (draft) =>
    bookStatement(draft, { layout: 'table', accounts: [], pending: 0, transactions: [debit] }, 'statement'),
  );
  expect(listStops('2028-01-07', '2027-11')).toEqual([expect.stringContaining('out of date')]);
});

it("stops a successor under the same name while the former member's debit can still fail", () => {
  const { file, close, listStops } = openBooks();
  close('2027-03-05', '2027-02');
  file.members[1].joined = '2027-03-01';
  expect(listStops('2027-04-06', '2027-03')).toEqual([expect.stringContaining('a balance of 30.00')]);
});

describe("the bookkeeper's files", () => {
  /**
   * Loft is charged 15.00 for energy and 3.00 of VAT on it, and a fee of 1.50 with 0.15 of VAT. It starts with a debt of
   * 7.00, and pays 5.00 between its two invoices. The second covers 28 of 31 days, so its fee is 1.35 with 0.14 of
   * VAT. It also has a charge of 25.00 with 5.00 of VAT.
   */
  function billTwoMonths() {
    const books = openBooks({ feePerMonth: 1.5, vatPercent: 20, feeVatPercent: 10 });
    const charges = [{ month: '2027-03', text: 'Key', amount: 25, vatPercent: 20 }];
    Object.assign(books.file.members[3], { openingBalance: 7, charges });
    Object.assign(books.file.members[0], { vatPercent: 13, vatId: 'ATU12345675' });

    books.close('2027-03-05', '2027-02');
    books.pay('2027-03-19', 'Loft', 500, 'cash');
    return { ...books, issue: books.close('2027-04-06', '2027-03') };
  }

  const readRows = (text) => parse(text, { columns: true });

  it('have a row for each invoice in invoices.csv', () => {
    expect(readRows(formatSummaryCsv(billTwoMonths().issue))[3]).toEqual({
      number: '2027-00008',
      month: '2027-03',
      member: 'p-0003',
      name: 'Loft',
      currency: 'EUR',
      issueDate: '2027-04-06',
      dueDate: '2027-04-20',
      from: '2027-03-01',
      to: '2027-03-28',
      corrects: '',
      importKwh: '60.000',
      exportKwh: '0.000',
      receivedKwh: '60.000',
      suppliedKwh: '0.000',
      supplierImportKwh: '0.000',
      supplierExportKwh: '0.000',
      received: '15.00',
      supplied: '0.00',
      grid: '0.00',
      trading: '0.00',
      fee: '1.35',
      incentive: '0.00',
      earlierMonths: '0.00',
      invoicedBefore: '0.00',
      vat: '8.14',
      total: '49.49',
      dueBefore: '26.65',
      paid: '5.00',
      ordered: '0.00',
      amountDue: '71.14',
      settledBy: 'transfer',
      saving: '',
      estimatedSteps: '0',
      finalBill: 'false',
      outputVat: '8.14',
      inputVat: '0.00',
      outputVatRates: '20 10',
      inputVatRates: '',
      oneOff: '25.00',
    });
  });

  it('have the documents, payments, write-offs, balances and VAT of a year', () => {
    const { book, request } = billTwoMonths();
    book('2027-06-01', (draft) => writeOff(draft, { member: 'Loft', reason: 'moved away' }));
    const year = collectYear(request('2028-01-10'), '2027');
    const loft = { member: 'p-0003', name: 'Loft', currency: 'EUR' };

    // Roof is paid 84.00 and 13 % of VAT, less the fee.
    expect(readRows(documentsCsv(year))[0]).toEqual({
      ...{ number: '2027-00001', issueDate: '2027-03-05', month: '2027-02', member: 'p-0000', name: 'Roof' },
      ...{ vatId: 'ATU12345675', corrects: '', currency: 'EUR', sales: '1.50', outputVat: '0.15' },
      ...{ purchases: '84.00', inputVat: '10.92', other: '0.00', total: '-93.27' },
    });
    expect(readRows(paymentsCsv(year))).toEqual([
      {
        ...loft,
        date: '2027-03-19',
        amount: '5.00',
        invoice: '',
        source: 'hand',
        bankEntry: '',
        reference: 'cash',
      },
    ]);
    expect(readRows(writeOffsCsv(year))).toContainEqual({
      ...{ ...loft, date: '2027-06-01', kind: 'write-off', invoice: '2027-00008', vatPercent: '20' },
      ...{ net: '40.00', vat: '8.00', amount: '48.00', reason: 'moved away' },
    });
    expect(readRows(balancesCsv(year))[3]).toEqual({
      ...{ ...loft, opening: '0.00', takenOver: '7.00', invoiced: '69.14' },
      ...{ paid: '5.00', writtenOff: '71.14', closing: '0.00' },
    });

    // 420 kWh at 0.25, and the charge.
    expect(readRows(vatCsv(year)).at(-1)).toEqual({
      ...{ issueMonth: '2027-04', month: '2027-03', direction: 'sale', vatPercent: '20' },
      ...{ currency: 'EUR', net: '130.00', vat: '26.00' },
    });
  });
});
