/** Three homes across a month's end. They buy at 0.30, feed in at 0.10 and net at 0.20 EUR/kWh. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { decree, testSigner } from '../../../chain/market/testing/helpers.ts';
import { buildAmendment, POSTING_KINDS, type PostingKind } from '../../../chain/protocol/membership.ts';
import { queriesOf } from '../../../daemon/api/queries.ts';
import { billingHandlers } from '../../../daemon/api/statements/billing.ts';
import { createFixture } from '../../../daemon/api/testing/access.ts';
import { plannedChain } from '../../../daemon/api/testing/planned-chain.ts';
import { callOf } from '../../../daemon/rpc/client-pool.ts';
import { csvGrid } from '../../../inputs/tables/csv.ts';
import type { Caller } from '../../../outputs/billing/activity.ts';
import { parsePayments } from '../../../outputs/billing/lists.ts';
import { checkClosable, writeClosed } from '../../../outputs/billing/statements/archive.ts';
import { readBills } from '../../../outputs/billing/statements/bills.ts';
import { itemisedStatement } from '../../../outputs/billing/statements/itemised.ts';
import { collectFrom } from '../../../outputs/reports/chain/collect.ts';
import { prosumerCsv } from '../../../outputs/reports/chain/csv.ts';
import * as questions from '../../ask.ts';
import { run, serve } from '../../testing/served-chain.ts';

const dir = mkdtempSync(join(tmpdir(), 'wattmesh-billing-'));
const at = (name: string) => join(dir, name);
const read = (name: string) => readFileSync(at(name), 'utf8');
function written(name: string, text: string): string {
  writeFileSync(at(name), text);
  return at(name);
}

/** The period keeps it out of blocks until October's four steps are settled. */
const posting = (kind: PostingKind, account: number, cents: bigint, reference: bigint, importWh = 0) => ({
  kind: POSTING_KINDS.indexOf(kind),
  account,
  amountNanoEur: cents * 10n ** 7n,
  reference,
  fromStep: 0,
  untilStep: 4,
  importWh,
  exportWh: 0,
});

let chain: ReturnType<typeof plannedChain>;
let server: Awaited<ReturnType<typeof serve>>;
beforeAll(async () => {
  const entries = [
    posting('payment', 0, 109n, 1n),
    posting('correction-debit', 0, 30n, 2n, 1000),
    posting('penalty', 0, 5n, 0n),
    posting('reward', 1, 5n, 0n),
  ];
  const bodies = [
    decree('amend', { step: 9, sequence: 0 }, buildAmendment(2, { leaveStep: 4 })),
    decree('post', { step: 9, sequence: 1 }, { entries }),
  ];
  chain = plannedChain(
    Array.from({ length: 11 }, (_, step) => ({
      flowsWh: [1045, -404, 0],
      bodies: step === 0 ? bodies : [],
      silent: step < 4 ? [] : [2],
    })),
    { params: { calendarStartMs: Date.parse('2027-10-31T20:00+01:00') } },
  );
  chain.access.core.chain.persisted(0);
  server = await serve(chain);
});
afterAll(() => {
  server.close();
  rmSync(dir, { recursive: true });
});

const ask = (...argv: string[]) => run(...argv, '--rpc', server.url);
const close = (month: string, out: string, ...rest: string[]) =>
  ask('billing', 'close', '--month', month, '--out', at(out), ...rest);
const billed = async (month: string) =>
  (await readBills(chain, await chain.call('billing_getPeriod', { month }))).billed;

it('closes a month once, with names as text and cents that add up', async () => {
  const register = written(
    'register.csv',
    '\uFEFFName;Member\r\n<b>Müller, Söhne</b>;p-0000\r\n=1+1;p-0001\r\n',
  );
  mkdirSync(at('books/.closing-killed'), { recursive: true });
  expect(await close('2027-10', 'books', '--register', register)).toMatchObject({
    code: 0,
    err: expect.stringContaining('no name for p-0002'),
  });
  // 1.616 kWh netted for 0.3232, and 2.564 kWh bought for 0.7692.
  const asList = csvGrid(read('books/2027-10/statements.csv'), 'UTF-8');
  expect(parsePayments(asList, 'EUR', expect.unreachable).unread).toEqual([]);
  expect(parse(read('books/2027-10/statements.csv'), { columns: true })).toMatchObject([
    {
      number: '2027-10-0000',
      importKwh: '4.180',
      purchases: '-1.09',
      payments: '0.00',
      amountDue: '1.09',
      closingNanoEur: '-1092400000',
    },
    { name: "'=1+1", sales: '0.32', amountDue: '-0.32', saving: '0.16', finalBill: 'false' },
    { amountDue: '0.00', finalBill: 'true' },
  ]);
  expect(read('books/2027-10/2027-10-0000.html')).toMatch(/&lt;b&gt;Müller.*Amount due: 1\.09 EUR/s);
  const files = () => readdirSync(at('books/2027-10')).map((name) => read(`books/2027-10/${name}`));
  const before = files();
  expect(await close('2027-10', 'books')).toMatchObject({
    code: 0,
    out: expect.stringContaining('already closed'),
  });
  expect(await writeClosed(at('books'), await billed('2027-10'))).toBe(false);
  expect(files()).toEqual(before);
});

it.each([
  ['2027-11', 'BILLING_NOT_FINAL'],
  ['2027-09', 'DATE_INVALID'],
  ['October', 'DATE_INVALID'],
])('refuses to close %s', async (month, code) => {
  expect((await close(month, 'refused')).err).toContain(code);
  expect(existsSync(at('refused'))).toBe(false);
});

it('puts later postings on the next statement, and stops billing a departed member', async () => {
  const { bills } = await billed('2027-11');
  expect(bills.map((bill) => bill.openingCents)).toEqual([-109, 32]);
  expect(Object.fromEntries(bills[0]!.lines.map(({ text, cents }) => [text, cents]))).toMatchObject({
    'payment received': 109,
    'meter correction, charge': -30,
    'policy penalty': -5,
  });
  for (const { openingCents, lines, closingCents } of bills) {
    expect(lines.reduce((sum, { cents }) => sum + cents, openingCents)).toBe(closingCents);
    expect(Math.abs(lines.find(({ group }) => group === 'rounding')?.cents ?? 0)).toBeLessThan(3);
  }
});

it('refuses a gap between months and an opening balance that differs from the last closing', async () => {
  await close('2027-10', 'edited');
  const november = await billed('2027-11');
  expect(() => checkClosable(at('edited'), { ...november, month: '2027-12', untilStep: 0 })).toThrow(
    '2027-11 is not closed',
  );
  const record = read('edited/2027-10/month.json');
  written('edited/2027-10/month.json', record.replace('-1092400000', '-1092400001'));
  await expect(writeClosed(at('edited'), november)).rejects.toThrow('p-0000 opens 2027-11');
  written('edited/2027-10/month.json', record);
  expect(await writeClosed(at('edited'), november)).toBe(true);
});

it.each([1, 7])('gives the statement that is summed from block 1, in pages of %i blocks', async (blocks) => {
  const handlers = billingHandlers(queriesOf(chain.access), { blocks, readings: 5 });
  const paged = {
    call: (_: string, params: never) => handlers.billing_getActivity(params, { access: 'read' }),
  } as Caller;
  const period = await chain.call('billing_getPeriod', { month: '2027-11' });
  for (const id of ['0', '1', '2']) {
    const month = await itemisedStatement(paged, period, id);
    const whole = await chain.call('prosumer_getStatement', { id, fromStep: 4, toStep: month.toStep });
    expect(whole.residualNanoEur).toBe('0');
    expect(month).toMatchObject({
      ...whole,
      totals: { ...whole.totals, kinds: expect.arrayContaining(whole.totals.kinds) },
    });
  }
});

it('counts postings in the balances of the CSV export', async () => {
  const { height } = chain.access.core.chain.tip();
  const data = await collectFrom(
    { url: server.url, call: callOf({ url: server.url }) },
    { height, steps: 11 },
  );
  const rows = parse(prosumerCsv(data, { startMs: 0, stepMs: 3_600_000 }), { columns: true });
  // Eleven steps of 0.2731, a payment of 1.09, a correction of 0.30 and a penalty of 0.05.
  expect(rows.at(-2)).toMatchObject({ money_balance: '-2.264100000' });
});

it('itemises a month with proofs of its postings', async () => {
  expect(
    await ask('prosumer', 'statement', '--member', '0', '--month', '2027-11', '--proofs', at('proofs.json')),
  ).toMatchObject({
    code: 0,
    out: expect.stringMatching(/payment received +treasury.*1\.0900/),
    err: expect.stringContaining('proofs written'),
  });
});

it("deducts the chain's corrections from the differences of an export", async () => {
  const compare = async (lastKwh: number) => {
    const rows = [1.045, 2.045, 1.045, lastKwh].map((kwh, i) => `2027-10-31 2${i}:00,${kwh}\n`);
    return (
      await ask(
        'billing',
        'reconcile',
        written('grid.csv', `start,import kWh\n${rows.join('')}`),
        '--member',
        '0',
      )
    ).out;
  };
  expect(await compare(1.045)).toMatch(/4\.180 +5\.180 .* -0\.30 +0\.00\nNothing to book/);
  expect(await compare(0.545)).toMatch(/-0\.30 +0\.15\nTo approve 1/);
});

it('records a list of payments, and refuses a repeated one', async () => {
  const regulator = testSigner('treasurer');
  const fixture = await createFixture(7, { regulators: [regulator], threshold: 1, version: 6 });
  await fixture.run(10_000);
  const node = await serve(fixture.as({ regulator }));
  onTestFinished(node.close);
  const pay = (...argv: string[]) => run('billing', 'pay', ...argv, '--rpc', node.url);
  const list = written('paid.csv', 'member;amount;reference\np-0001;12,50;tx1\np-0002;-3;tx2\nfund;5;tx3\n');
  expect(await pay('--file', list)).toMatchObject({ code: 0 });
  await fixture.run(15_000);
  expect((await pay('--member', '1', '--amount', '12.50', '--reference', 'TX1')).err).toContain(
    'POSTING_DUPLICATE',
  );
  for (const [id, balanceNanoEur] of [
    ['1', '12500000000'],
    ['2', '-3000000000'],
  ] as const) {
    expect(await fixture.call('prosumer_getStatement', { id })).toMatchObject({
      balanceNanoEur,
      residualNanoEur: '0',
    });
  }
});

it('names what it does not read of a list before it posts it, and asks a terminal', async () => {
  const regulator = testSigner('treasurer');
  const fixture = await createFixture(7, { regulators: [regulator], threshold: 1, version: 6 });
  await fixture.run(10_000);
  const node = await serve(fixture.as({ regulator }));
  const terminal = vi.spyOn(questions, 'canAsk').mockReturnValue(true);
  const question = vi.spyOn(questions, 'askYesNo').mockResolvedValue(false);
  onTestFinished(() => {
    for (const spy of [terminal, question]) spy.mockRestore();
    node.close();
  });

  const list = written('typed.csv', 'member,amount,reference,Type\np-0001,5,tx1,payout\n');
  const pay = (...flags: string[]) => run('billing', 'pay', '--file', list, ...flags, '--rpc', node.url);
  const err = expect.stringMatching(/not read: "Type";.*an opposite payment or payout/);
  expect(await pay()).toMatchObject({ code: 2, err });

  // The chain would refuse a second posting of that reference.
  expect(await pay('--confirm-layout')).toMatchObject({ code: 0, err });
  expect(question).toHaveBeenCalledOnce();
});

it('names the columns of a register that it does not read', async () => {
  const register = written('register-2.csv', 'member,name,Adress,Notes\np-0000,Roof,1 Lane,new\n');
  const { err } = await ask('billing', 'preview', '--month', '2027-10', '--register', register);
  expect(err).toContain('register-2.csv: not read: "Adress";');
});

it('warns after closing that the month is not backed up', async () => {
  const { err } = await ask('billing', 'close', '--month', '2027-10', '--data-dir', at('operator'));
  expect(err).toContain('no backup of billing/2027-10 is on record');
});
