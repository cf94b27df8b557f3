/** Bank statements and the operator's decisions. The amounts follow by hand from testing/test-lane.ts. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import { tempFiles } from '../../../inputs/tables/testing/temp-files.ts';
import { writeMergedSheet } from '../../../inputs/tables/testing/workbook.ts';
import { run } from '../../testing/served-chain.ts';
import { FIXTURES, setDay, startLane, testLane } from './testing/test-lane.ts';

const [ROOF, FLAT] = ['AT049999900000000001', 'AT749999900000000002'];
const USUAL = { Roof: -86.8, Flat: 31, Shop: 62, Loft: 30.5 };

const december = async ({ issue }) =>
  Object.fromEntries(
    (await issue('2026-12')).invoices.map(({ account, dueCents }) => [account, dueCents / 100]),
  );
const follow = async (command) =>
  expect(await run(...command.split(' ').slice(1))).toMatchObject({ code: 0 });

it.each([
  ['paid', ['grant.csv'], 1, {}],
  ['paid', ['typo.csv'], 1, {}],
  ['paid', ['before-issue.csv'], 1, {}],
  ['closed', ['small-transfer.csv'], 0, { Shop: 57 }],
  ['closed', ['batch.csv'], 0, {}],
  ['closed', ['batch.csv', 'orders.csv', 'batch.csv'], 0, {}],
  ['paid', ['batch.csv'], 0, {}],
  [
    'closed',
    [
      '--member Flat --amount 30 --reference cash',
      '--member Flat --amount 30 --kind payout --reference undo',
    ],
    0,
    {},
  ],
  ['paid', ['return.csv', 'repaid.csv'], 0, {}],
  ['closed', ['repaid.csv', 'return.csv'], 0, {}],
  ['closed', ['repaid.csv', 'return.csv', 'orders.csv'], 0, {}],
  [
    'paid',
    ['return.csv', '--member Flat --amount 30 --reference 2026-00002 --date 2026-12-24', 'repaid.csv'],
    0,
    {},
  ],
  [
    'paid',
    ['first-half.csv', '--member Loft --amount 7.50 --reference 2026-00004 --date 2027-01-04'],
    0,
    { Loft: 15.5 },
  ],
  ['paid', ['--member Loft --amount 15 --reference x --date 2026-12-28', 'no-number.csv'], 0, { Loft: 15.5 }],
  ['paid', ['return-with-fee.xml'], 0, { Flat: 61 }],
  ['paid', ['payout-returned.csv'], 0, { Roof: -170.8 }],
  ['closed', ['no-header.csv', 'daily.zip'], 0, { Loft: 15.5 }],
  ['closed', ['swiss.csv'], 1, {}],
])('from %s, %j lists %i and changes %j', async (start, steps, listed, changed) => {
  const lane = await startLane(start);
  for (const step of steps) expect(await lane.pay(step)).toMatchObject({ code: 0 });

  expect((await lane.pay('--list')).suspense).toHaveLength(listed);
  expect(await december(lane)).toEqual({ ...USUAL, ...changed });
});

it("books nothing from a member's own statement", async () => {
  const lane = await startLane('paid');
  expect(await lane.pay('private-account.xml')).toMatchObject({
    code: 1,
    err: expect.stringContaining(FLAT),
  });
  expect((await lane.payRows('2026-12-21,-30.00,AT479999900000000100,2026-00002')).unmatched).toHaveLength(1);
  expect(await december(lane)).toEqual(USUAL);
});

it('books each file of a zip, and writes nothing in a dry run', async () => {
  const { pay, at } = await startLane('closed');
  const dry = await pay(`--dry-run --file ${join(FIXTURES, 'statements/daily.zip')}`);
  expect(readdirSync(at('billing/journal'))).toHaveLength(1);
  expect(dry.payments).toMatchObject([
    { account: 'Flat', cents: 3000 },
    { account: 'Shop', cents: 6000 },
  ]);
  expect((await pay('daily.zip')).payments).toEqual(dry.payments);
});

describe('a list with a merged date', () => {
  const write = tempFiles();
  const writeList = (day, reference, below) =>
    `--file ${write(
      writeMergedSheet('xlsx', [
        ['Member', 'Amount', 'Reference', 'Date'],
        ['Flat', 1, `cash ${day}`, day],
        ['Loft', 5, reference, below],
      ]),
    )}`;

  it.each(['cash', '2026-00004'])('repeats %s, which was booked without that date', async (reference) => {
    const { pay } = await startLane('paid');
    // Release 0.5.0 read the covered cell as empty.
    await pay(writeList('2026-12-10', reference, ''));

    expect(await pay(writeList('2026-12-10', reference, '^'))).toMatchObject({
      payments: [],
      alreadyBooked: [{ cents: 100 }, { cents: 500 }],
    });
  });

  it('books a further instalment', async () => {
    const { pay } = await startLane('paid');
    await pay(writeList('2026-12-10', '2026-00004', '^'));

    expect((await pay(writeList('2026-12-11', '2026-00004', '^'))).payments).toHaveLength(2);
  });

  it('names the booked day as the remedy once it is unmerged', async () => {
    const { pay } = await startLane('paid');
    await pay(`${writeList('2026-12-10', 'cash', '')} --date 2026-12-12`);

    expect((await pay(writeList('2026-12-10', 'cash', '2026-12-10'))).err).toContain('date it 2026-12-12');
    expect((await pay(writeList('2026-12-10', 'cash', '2026-12-12'))).payments).toEqual([]);
  });
});

it('shows an entry that was booked by hand as such, and refuses to book it again', async () => {
  const { pay } = await startLane('paid');
  const byHand = (reference) => pay(`--member Loft --amount 15 --date 2026-12-28 --reference ${reference}`);
  await pay('no-number.csv');
  await byHand('first');

  expect(await pay('no-number.csv')).toMatchObject({ suspense: [], alreadyBooked: [{ source: 'hand' }] });
  expect((await byHand('second')).err).toContain('POSTING_DUPLICATE');
  expect((await pay('--undo first')).suspense).toHaveLength(1);
});

it.each([
  ['a return with an unstated fee', 'paid', `2026-12-23,-33.00,${FLAT},Return 2026-00002`, { Flat: 61 }],
  ['an early payout', 'closed', `2026-12-09,-84.00,${ROOF},2026-00001`, {}],
  ['a late collective debit', 'closed', '2026-12-30,90.00,,collection', {}],
  ["an odd amount from a member's account", 'paid', `2026-12-30,4.00,${FLAT},thanks`, { Flat: 27 }],
])('prints the command that assigns %s', async (_, start, row, changed) => {
  const lane = await startLane(start);
  await follow((await lane.payRows(row)).unmatched[0].assign);

  expect(await lane.payRows(row)).toMatchObject({ payments: [], suspense: [] });
  expect(await december(lane)).toEqual({ ...USUAL, ...changed });
});

it("does not take a collective entry for a repeat of a member's transfer on the same day", async () => {
  const lane = await startLane('closed');
  const { unmatched } = await lane.payRows(
    '2026-12-21,90.00,,collection',
    `2026-12-21,30.00,${FLAT},2026-00002`,
  );
  await follow(unmatched[0].assign);
  expect(await december(lane)).toEqual({ ...USUAL, Flat: 1 });
});

it('does not suggest that an early or a part payment is the direct debit', async () => {
  const { payRows } = await startLane('closed');
  const { unmatched } = await payRows('2026-12-10,30.00,,2026-00002', '2026-12-28,15.00,,2026-00002');
  expect(unmatched.map(({ assign }) => assign.split(' ').at(-2))).toEqual(['--member', '--member']);
});

it('ties a later entry to a booking by hand', async () => {
  const lane = await startLane('paid');
  await lane.pay('--member Loft --amount 7.50 --reference phoned');
  await follow((await lane.pay('first-half.csv')).unmatched[0].assign);
  expect(await december(lane)).toEqual({ ...USUAL, Loft: 23 });
});

it.each([
  ['before', '2026-12-21'],
  ['after', '2026-12-29'],
])("counts a debit that the bank executes %s the member's equal transfer", async (_, day) => {
  const lane = await startLane('closed');
  await lane.payRows(`2026-12-22,30.00,${FLAT},invoice 2026-00002`);
  expect((await lane.payRows(`${day},30.00,${FLAT},2026-00002 Test Lane`)).suspense).toEqual([]);
  expect(await december(lane)).toEqual({ ...USUAL, Flat: 1 });
});

it.each([`30.00,${FLAT},2026-00002`, '90.00,,collection'])(
  'lists %s if the debit was booked by hand on the day of its upload',
  async (row) => {
    const lane = await startLane('closed');
    await lane.pay('--member Flat --amount 30 --reference 2026-00002 --date 2026-12-07');
    await lane.pay('--not-executed 2026-00002');

    await follow((await lane.payRows(`2026-12-21,${row}`)).unmatched[0].assign);
    expect(await december(lane)).toEqual(USUAL);
  },
);

it('warns of a booking by hand that seems to repeat a bank entry', async () => {
  const { pay } = await startLane('paid');
  expect((await pay('--member Flat --amount 30 --reference bank')).err).toContain('booked on 2026-12-21');
});

it('names the orders in a written file that a later decision outdates', async () => {
  const { pay, close } = await startLane('paid');
  const [{ id }] = (await pay('grant.csv')).unmatched;
  await pay(`--assign ${id} --member Flat`);
  await close('2026-12');

  expect((await pay(`--undo ${id}`)).err).toContain('(2027-00002) is now 1469.00 too high');
  expect((await pay(`--assign ${id} --member Shop --amount 5`)).err).toContain(
    '(2027-00003) is now 5.00 too high',
  );
  expect((await pay(`--ignore ${id}`)).err).toBe('');
  expect((await pay('--not-executed 2027-00002')).err).toContain('cancel the order at your bank');
});

it('exports a payment by hand in the year of its bank entry', async () => {
  const { pay, billing, at } = await startLane('paid');
  await pay('--member Loft --amount 7.50 --reference phoned');
  await follow((await pay('first-half.csv')).unmatched[0].assign);

  await billing('export', '--year', '2026', '--out', at('year'));
  expect(readFileSync(at('year/balances.csv'), 'utf8')).toContain('Loft,EUR,0.00,0.00,15.00,7.50,7.50');
});

describe('a payment on a chain', () => {
  const payment = { id: 'chain/a/1', date: '2027-01-04', cents: 3000 };

  it.each([
    ['ignore', 3100],
    ['assign', 100],
  ])('is listed if a statement has shown its amount; %s leaves %i due', async (decision, dueCents) => {
    const { pay, issue } = await startLane('paid');
    const { invoices, notices } = await issue('2026-12', { Flat: [payment] });
    expect(invoices[1].dueCents).toBe(3100);
    expect(notices.join()).toContain('counts once');

    await follow((await pay('--list')).suspense[0][decision]);
    setDay('2027-02-08');
    expect((await issue('2027-01', { Flat: [payment] })).invoices[1].dueCents).toBe(dueCents);
    expect((await pay('--list')).suspense).toEqual([]);
  });

  it('is not listed once the chain has reversed it', async () => {
    const { issue } = await startLane('paid');
    const reversal = { ...payment, id: 'chain/b/2', cents: -3000 };
    expect((await issue('2026-12', { Flat: [payment, reversal] })).invoices[1].dueCents).toBe(3100);
  });

  it.each([
    ['Flat', 2950, '2027-01-04', '--kind payout --member p-0001 --amount 29.50'],
    ['Flat', 3000, '2027-02-07', '--kind payout --member p-0001 --amount 30.00'],
    ['Roof', -8350, '2027-01-04', '--kind payment --member p-0000 --amount 83.50'],
  ])('may repeat one of %s with %i cents on %s, until it is reversed', async (name, cents, date, remedy) => {
    const { issue } = await startLane('paid');
    setDay('2027-02-08');
    const repeat = { ...payment, cents, date };
    const { notices } = await issue('2026-12', { [name]: [repeat] });
    expect(notices.join()).toMatch(new RegExp(`2026-12-21.*both count.*${remedy}.*--not-executed`));

    const next = await issue('2027-01', { [name]: [repeat, { id: 'chain/b/2', date, cents: -cents }] });
    expect(next.notices.join()).not.toContain('both count');
    expect(next.invoices.find(({ account }) => account === name).dueCents).toBe(USUAL[name] * 100 + cents);
  });

  it('is not named after its reversal, though an earlier one has the same amount', async () => {
    const { pay, issue } = await startLane('paid');
    const first = { ...payment, cents: 1500 };
    await issue('2026-12', { Loft: [first] });
    setDay('2027-02-08');
    await pay('--member Loft --amount 15 --reference cash');

    const repeat = { ...first, id: 'chain/b/2', date: '2027-02-07' };
    const reversal = { ...repeat, id: 'chain/c/3', cents: -1500 };
    const { notices } = await issue('2027-01', { Loft: [first, repeat, reversal] });
    expect(notices.join()).not.toContain('on the chain (2027-02-07)');
  });

  it('may be repeated by a later booking of a member in arrears, which is said once', async () => {
    const { pay, issue } = await startLane('paid');
    await issue('2026-12', { Loft: [{ ...payment, cents: 500 }] });
    await pay('--member Loft --amount 4.90 --reference cash');
    setDay('2027-02-08');
    expect((await issue('2027-01')).notices.join()).toMatch(/5\.00 of "Loft".*4\.90.*both count/);
    expect((await issue('2027-01')).notices.join()).not.toContain('both count');
  });

  it("counts without a warning if it pays the next month's invoice", async () => {
    const { issue } = await startLane('paid');
    await issue('2026-12');
    setDay('2027-02-08');
    const next = await issue('2027-01', { Flat: [{ ...payment, date: '2027-01-22', cents: 3100 }] });
    expect(next.invoices[1].dueCents).toBe(3100);
    expect(next.notices.join()).not.toContain('both count');
  });

  it('is named beside a later bank entry without a payer', async () => {
    const { pay, issue } = await startLane('paid');
    await issue('2026-12', { Loft: [{ ...payment, cents: 1500 }] });
    expect((await pay('no-number.csv')).unmatched[0].assign).toContain('--same-as');
  });
});

it('splits an entry, never beyond its amount', async () => {
  const lane = await startLane('paid');
  const [{ id, ignore }] = (await lane.pay('grant.csv')).unmatched;

  expect((await lane.pay(`--assign ${id} --member p-0003 --amount 15`)).suspense).toMatchObject([
    { suspenseCents: 148_500 },
  ]);
  expect((await lane.pay(`--assign ${id} --member Flat --amount 1485.01`)).code).toBe(2);
  await follow(ignore);
  expect((await lane.pay(`--assign ${id} --member Flat`)).err).toContain('already assigned');
  expect(await december(lane)).toEqual({ ...USUAL, Loft: 15.5 });
});

it('names a payout with an overpayment, and prints no line for an undone assignment', async () => {
  const { pay, close, at } = await startLane('paid');
  const [{ id }] = (await pay('grant.csv')).unmatched;
  await pay(`--assign ${id} --member Flat`);
  const { err } = await close('2026-12', 'preview');
  expect(err.match(/".*overpayment of [\d.]+\d/g)).toEqual([
    '"Flat" (2027-00002) contains an overpayment of 1469.00',
  ]);

  await pay(`--undo ${id}`);
  expect((await close('2026-12')).err).toContain(`--ignore ${id}`);
  const page = readFileSync(at('billing/2026-12/2027-00002.html'), 'utf8');
  expect(page).toContain('To pay: 31.00');
  expect(page).not.toContain('500.00');
});

it('undoes a payment that an invoice has printed', async () => {
  const { pay, issue } = await startLane('paid');
  await pay('--member Loft --amount 15 --reference cash');
  await issue('2026-12');
  await pay('--undo cash');

  setDay('2027-02-08');
  expect((await issue('2027-01')).invoices[3]).toMatchObject({
    previousCents: 3050,
    payments: [],
    dueCents: 4600,
  });
});

it('reads names and days from a list', async () => {
  const { pay, write } = await startLane('paid');
  write('list.csv', 'member;amount;reference;date\nLoft;5,00;a;28.12.2026\np-0003;6,00;b;');
  expect((await pay('list.csv')).payments).toMatchObject([
    { account: 'Loft', date: '2026-12-28' },
    { account: 'Loft', date: '2027-01-08' },
  ]);
});

/**
 * Release baa75c9b closed November, read december.csv, in which it missed the returned payout, and booked 2.00 for Loft
 * by hand. It then revised November at 0.26 per kWh, and marked Shop's new debit as not executed.
 */
describe('books of format 1', () => {
  const files = Object.entries(unzipSync(readFileSync(join(FIXTURES, 'format-1.zip')))).filter(([name]) =>
    name.endsWith('.json'),
  );
  function openStored() {
    const lane = testLane();
    for (const [name, bytes] of files) lane.write(`billing/${name}`, bytes);
    setDay('2027-01-08');
    return lane;
  }

  it('keep their balances, open orders, numbers and bytes, and book nothing again', async () => {
    const { pay, issue, at } = openStored();
    for (const statement of ['december.csv', 'orders.csv', 'return.csv', 'daily.zip']) {
      expect(await pay(statement)).toMatchObject({
        payments: [],
        open: [
          { name: 'Flat', amountDue: 31.2 },
          { name: 'Shop', amountDue: 2.4 },
          { name: 'Loft', amountDue: 6.1 },
        ],
      });
    }

    expect((await issue('2026-12')).invoices).toMatchObject([
      { number: '2027-00004', dueCents: -8680, pending: [] },
      { dueCents: 3100, pending: [{ number: '2027-00001', cents: 3120 }] },
      { dueCents: 6440, pending: [] },
      { dueCents: 2160 },
    ]);
    for (const [name, bytes] of files) expect(readFileSync(at(`billing/${name}`)).equals(bytes)).toBe(true);
  });

  it('can be corrected', async () => {
    const lane = openStored();
    await follow((await lane.pay('december.csv')).unmatched[0].assign);
    await lane.pay('--undo cash');
    await lane.pay('repaid.csv');
    expect(await december(lane)).toEqual({ Roof: -170.8, Flat: 1, Shop: 64.4, Loft: 23.6 });
  });

  it('tell a later format from damage', async () => {
    const { pay, write } = openStored();
    const [[name, bytes]] = files;
    write(`billing/${name}`, Buffer.from(bytes).toString().replace('"version":1', '"version":5'));
    expect((await pay('--list')).err).toContain('upgrade wattmesh');
  });
});
