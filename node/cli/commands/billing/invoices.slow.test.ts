/** Billing from files. The expected amounts follow by hand from the data in testing/street.ts. */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import { run } from '../../testing/served-chain.ts';
import { openBooks } from './books.ts';
import { street } from './testing/street.ts';

const due = ({ bills }) => bills.map(({ amountDue }) => amountDue);
const numbers = ({ bills }) => bills.map(({ number }) => number);

it('bills only shared energy, in a form that a household can recompute', async () => {
  const { close, page, read } = street();
  const closed = await close('2027-01');
  expect(closed).toMatchObject({ code: 0, alreadyClosed: false });
  expect(closed.bills).toMatchObject([
    { name: 'Hall roof', suppliedKwh: 372, supplierExportKwh: 0, vat: 0.3, amountDue: -35.4, saving: 13.08 },
    { name: 'Flat 1', receivedKwh: 93, supplierImportKwh: 651, vat: 2.53, amountDue: 15.19, saving: 12.71 },
    {
      name: 'Bakery',
      receivedKwh: 279,
      supplierImportKwh: 1953,
      vat: 7,
      amountDue: 41.98,
      settledBy: 'debit',
    },
  ]);
  expect(page('2027-01/2027-00002')).toMatch(
    /Strom aus der Gemeinschaft 93,000 0,12 11,16 20 2,23 13,39 .*Zu zahlen: 15,19 EUR.*19\.03\.2027/,
  );
  expect(read('billing/2027-01/direct-debits.xml')).toMatch(
    /<CtrlSum>41\.98<.*>2027-03-19<.*>2027-00003<.*>M-3<.*NL91ABNA0417164300/s,
  );
  expect(read('billing/2027-01/credit-transfers.xml')).toMatch(/"EUR">35\.40<.*DE89370400440532013000/s);
});

it('bills all energy at the pool price, and warns of its VAT', async () => {
  const { close } = street((file) => {
    file.billing = { model: 'community' };
    file.tariff = { buyPerKwh: 0.25, vatPercent: 20, feedInPerKwh: 0.1 };
  });
  const closed = await close('2027-01');
  // The flat: 93 kWh at 0.20, and 651 kWh at 0.25 plus VAT.
  expect(closed.bills[1]).toMatchObject({
    received: 18.6,
    grid: 162.75,
    vat: 32.55,
    amountDue: 213.9,
    saving: 9.3,
  });
  expect(closed.err).toContain('grid energy carries 20 % VAT');
});

it('prorates joining and leaving, passes a meter on, and applies VAT per line', async () => {
  const { close } = street(({ members, billing }) => {
    Object.assign(billing, { feePerMonth: 3.1, feeVatPercent: 0 });
    members[0].vatPercent = 13;
    members[1].left = '2027-01-10';
    members.push({ name: 'New tenant', meter: 'at001 0002', joined: '2027-01-11' });
  });
  expect((await close('2027-01')).bills).toMatchObject([
    { supplied: -37.2, vat: -4.84, amountDue: -38.94, saving: 11.78 },
    { to: '2027-01-10', receivedKwh: 30, fee: 1, vat: 0.72, amountDue: 5.32, finalBill: true },
    { receivedKwh: 279 },
    { from: '2027-01-11', receivedKwh: 63, fee: 2.1 },
  ]);
  const february = await close('2027-02');
  expect(february.bills.map(({ name }) => name)).not.toContain('Flat 1');
  expect(february.err).toContain('"Flat 1" gets no invoice but has an open balance of 5.32');
});

it('stops at missing data, and states an accepted estimate on the invoice', async () => {
  const { close, preview, download, page, at } = street();
  download('AT0010003', (_, time) => (time.startsWith('2027-01-09') ? null : 3));
  expect(await close('2027-01')).toMatchObject({
    code: 5,
    err: expect.stringContaining(
      '"Bakery": no import of meter AT0010003 from 2027-01-09 00:00 to 2027-01-10 00:00',
    ),
  });
  expect(existsSync(at('billing'))).toBe(false);
  expect(await preview('2027-01', '--member', 'Bakery')).toMatchObject({
    isComplete: false,
    bills: [{ receivedKwh: 270 }],
  });
  expect((await close('2027-01', '--estimate', 'similar-days')).bills[2]).toMatchObject({
    receivedKwh: 279,
    estimatedSteps: 24,
  });
  expect(page('2027-01/2027-00003')).toMatch(/missing for 24 h\..*72\.000 kWh/);
  expect(existsSync(at('billing/2027-01-preview'))).toBe(false);
});

it.each([
  [
    'a member without a download',
    ({ members }) => members.push({ name: 'X', meter: '9' }),
    '2027-01',
    'none found at all',
  ],
  [
    'a meter of two members',
    ({ members }) => members.push({ name: 'X', meter: 'AT0010002' }),
    '2027-01',
    'both have meter',
  ],
  [
    'power beyond the connection',
    ({ members }) => Object.assign(members[2], { connectionKw: 1 }),
    '2027-01',
    'implausible',
  ],
  ['a month that is running', () => {}, '2027-03', 'BILLING_NOT_FINAL'],
  [
    "a typo in the issuer's IBAN",
    ({ billing }) => Object.assign(billing.issuer, { iban: 'AT611904300234573202' }),
    '2027-01',
    'check digits',
  ],
  ['one price of two', ({ billing }) => delete billing.sellPerKwh, '2027-01', 'needs sellPerKwh'],
  [
    'a pool price without wholesale prices',
    (file) => Object.assign(file, { billing: {}, tariff: { wholesale: {} } }),
    '2027-01',
    'add prices',
  ],
])('refuses %s', async (_, change, month, text) => {
  const { close, at } = street(change);
  expect((await close(month)).err).toContain(text);
  expect(existsSync(at('billing'))).toBe(false);
});

it('stops at a download that cannot be read', async () => {
  const { close, write } = street();
  write('downloads/feed-in.csv', 'nothing,here\n');
  expect(await close('2027-01')).toMatchObject({ code: 5, err: expect.stringContaining('feed-in.csv') });
});

it('never bills a synthetic home', async () => {
  expect((await street().billing('close', '--month', '2027-01')).err).toContain(
    'only measured energy is billed',
  );
});

it('corrects revised data with new numbers, at the prices of their month', async () => {
  const { close, download, edit, page, read } = street();
  await close('2027-01');
  const original = read('billing/2027-01/2027-00002.html');
  edit(({ billing }) => Object.assign(billing, { buyPerKwh: 0.2 }));
  expect(await close('2027-01', '--revise')).toMatchObject({ alreadyClosed: true, bills: [] });
  // On one day the flat took 3 kW too, so 3 kWh move from the bakery to it.
  download('AT0010002', (_, time) => (time.startsWith('2027-01-09') ? 3 : 1));
  expect((await close('2027-01', '--revise')).bills).toMatchObject([
    { number: '2027-00004', corrects: '2027-00002', receivedKwh: 96, total: 0.43, amountDue: 15.62 },
    {
      number: '2027-00005',
      corrects: '2027-00003',
      total: -0.44,
      ordered: 41.98,
      amountDue: -0.44,
      settledBy: 'credit',
    },
  ]);
  expect(page('2027-01-revision-2/2027-00005')).toMatch(
    /Correction 2027-00005.*Already invoiced for this month -34\.98 20 -7\.00 -41\.98/,
  );
  expect(read('billing/2027-01/2027-00002.html')).toBe(original);
  expect((await close('2027-01', '--revise')).bills).toEqual([]);
  // 96 kWh at 0.20 instead of 0.12, with VAT.
  expect((await close('2027-01', '--revise', '--reprice')).bills[0]).toMatchObject({
    corrects: '2027-00004',
    total: 9.22,
  });
});

it('neither repeats nor skips a number after a crash, a repeat or a race', async () => {
  const { close, at, read, write } = street();
  mkdirSync(at('billing/journal/.closing-killed'), { recursive: true });
  await close('2027-01');
  const pdf = readFileSync(at('billing/2027-01/2027-00001.pdf'));
  // A crash after the journal entry leaves no folder.
  rmSync(at('billing/2027-01'), { recursive: true });
  expect(await close('2027-01')).toMatchObject({ alreadyClosed: true });
  expect(readFileSync(at('billing/2027-01/2027-00001.pdf')).equals(pdf)).toBe(true);
  const stale = openBooks({ community: at('community.json5') }).books;
  const february = await close('2027-02');
  expect(numbers(february)).toEqual(['2027-00004', '2027-00005', '2027-00006']);
  // The flat has not paid; the other two are in January's SEPA files, and are not ordered again.
  expect(due(february)).toEqual([-31.8, 29.09, 38.09]);
  await expect(appendEntry(stale, { kind: 'payments', payments: [] })).rejects.toThrow('another command');
  expect((await close('2026-12')).err).toContain('BILLING_ORDER');

  cpSync(at('billing/journal/000002'), at('kept'), { recursive: true });
  write('billing/journal/000002/entry.json', read('kept/entry.json').replace('2909', '2900'));
  expect((await close('2027-02')).err).toContain('edited or damaged');
  rmSync(at('billing/journal/000002'), { recursive: true });
  expect((await close('2027-02')).err).toContain('out of date');
  rmSync(at('community.json5.bookmark'));
  expect((await close('2027-02')).err).toContain('does not list it');
});

it('keeps the balance of a renamed member, and notices a forgotten feed-in file', async () => {
  const { close, edit, write, read } = street();
  await close('2027-01');
  edit(({ members }) => Object.assign(members[1], { name: 'Flat 1a' }));
  expect((await close('2027-02')).err).toContain('"Flat 1" as its "account"');
  edit(({ members }) => Object.assign(members[1], { account: 'Flat 1' }));
  const roof = read('downloads/AT0010001.csv');
  write('downloads/AT0010001.csv', roof.replace('export', 'import'));
  expect((await close('2027-02')).err).toContain('"Hall roof": no export');
  write('downloads/AT0010001.csv', roof);
  expect((await close('2027-02')).bills[1]).toMatchObject({ name: 'Flat 1a', dueBefore: 15.19 });
  edit((file) => Object.assign(file, { name: 'Other', members: [{ name: 'X' }] }));
  expect((await close('2027-02')).err).toContain('holds the books of "Elm Street Energy"');
});

it("divides Italy's incentive by the stated key, and bills no energy that suppliers bill", async () => {
  const { close, edit } = street((file) => {
    const incentive = {
      scheme: 'italy',
      zone: 'north',
      zonalPricePerMwh: 100,
      valorisationPerMwh: { 2027: 10 },
      producersPercent: 60,
    };
    file.tariff.incentive = incentive;
    file.billing = { model: 'own-suppliers', incentive: { communityPercent: 25 } };
  });
  // 372 kWh at 130 + 10 EUR/MWh are 52.08, of which the members get 39.06.
  const { bills } = await close('2027-01');
  expect(bills).toMatchObject([
    { total: -23.44 },
    { total: -3.9, supplierImportKwh: 744, saving: 3.9 },
    { total: -11.72 },
  ]);
  edit(({ billing }) => Object.assign(billing.incentive, { paid: { '2027-01': 80 } }));
  expect(due(await close('2027-01', '--revise'))).toEqual([-36, -6, -18]);
});

it('leaves a member with a wrong IBAN out of the SEPA files, and bills the others', async () => {
  const { close, at } = street(({ members }) => Object.assign(members[2], { iban: 'NL91ABNA0417164301' }));
  const closed = await close('2027-01');
  expect(closed.err).toContain('"Bakery" is left out of the SEPA files');
  expect(closed.bills.map(({ settledBy }) => settledBy)).toEqual(['payout', 'transfer', 'transfer']);
  expect(existsSync(at('billing/2027-01/direct-debits.xml'))).toBe(false);
});

it('tells a small community at its first founding request to bill from files', async () => {
  const { at } = street();
  const { err } = await run(
    'genesis',
    'request',
    '--community',
    at('community.json5'),
    '--member',
    'Bakery',
    '--data-dir',
    at('home'),
  );
  expect(err).toMatch(/3 home.*Two to nine homes bill from their meter files.*billing close/s);
});

it('bills an unedited draft of community init at the pool price', async () => {
  const { at } = street();
  const community = at('five.json5');
  await run(
    'community',
    'init',
    '--from',
    join(import.meta.dirname, '../../../../docs/examples/meters'),
    '--time-zone',
    'Europe/Rome',
    '--export-meters=none',
    '--out',
    community,
  );
  const { code, err } = await run(
    'billing',
    'close',
    '--community',
    community,
    '--month',
    '2025-04',
    '--from',
    '2025-04-28',
  );
  expect(code, err).toBe(0);
  expect(err).not.toContain('billing.model');
  expect(err).toContain('billed at the pool price');
  expect(readdirSync(at('billing/2025-04')).filter((name) => name.endsWith('.pdf'))).toHaveLength(5);
});

it('stops if an original and a revised download of one meter both lie in the folder', async () => {
  const { read, write, download, close } = street();
  write('downloads/AT0010002 (1).csv', read('downloads/AT0010002.csv'));
  download('AT0010002', (_, time) => (time === '2027-01-20T11:00' ? 5 : 1));
  const { code, out, err } = await close('2027-01');
  expect(code).not.toBe(0);
  expect(out + err).toContain('hold different readings for meter');
});

it("shows the saving under a member's own tariff, which an invoice for all energy refuses", async () => {
  const withTariff = (model) =>
    street(({ members, billing }) => {
      billing.model = model;
      members[1].tariff = { buyPerKwh: 0.5, standingPerMonth: 9 };
    }).close('2027-01');
  // 93 kWh at 0.50, less the invoice; the standing charge is due either way.
  expect((await withTariff('own-suppliers')).bills[1]).toMatchObject({ amountDue: 15.19, saving: 31.31 });
  expect((await withTariff('community')).err).toContain('members[1].tariff: the community bills all energy');
});

it.each([
  ['own-suppliers', 93],
  ['community', 0],
])(
  'shares at a purchase price below feed-in only what a grid operator would: %s',
  async (model, receivedKwh) => {
    const { preview, write } = street((file) => {
      file.billing = { model };
      file.tariff = { wholesale: {}, feedInPerKwh: 0.08 };
      file.prices = { file: 'prices.csv' };
    });
    const hours = Array.from({ length: 33 * 24 }, (_, hour) => new Date(Date.UTC(2026, 11, 31, hour)));
    write('prices.csv', `start,price EUR/MWh\n${hours.map((at) => `${at.toISOString()},-50\n`).join('')}`);
    expect((await preview('2027-01')).bills[1]).toMatchObject({ name: 'Flat 1', receivedKwh });
  },
);
