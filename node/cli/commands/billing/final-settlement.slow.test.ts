/**
 * Four hours of October at 0.30, 0.20 in the pool and 0.10 for feed-in. Each hour the roof exports 1 kWh, and the
 * bakery and the flat import 1 kWh each. The flat has no node. Two regulators sign.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { balanceOf, regulatorSigner } from '../../../chain/market/testing/helpers.ts';
import { tipState } from '../../../daemon/access/node-access.ts';
import { queriesOf } from '../../../daemon/api/queries.ts';
import { billingHandlers } from '../../../daemon/api/statements/billing.ts';
import { callersOf } from '../../../daemon/api/testing/access.ts';
import { plannedChain } from '../../../daemon/api/testing/planned-chain.ts';
import { type Client, readChainMonth } from '../../../outputs/billing/final/chain-month.ts';
import { run, serve } from '../../testing/served-chain.ts';

const dir = mkdtempSync(join(tmpdir(), 'wattmesh-final-'));
const at = (name: string) => join(dir, name);
function written(name: string, text: string): string {
  writeFileSync(at(name), text);
  return at(name);
}

let chain: ReturnType<typeof plannedChain>;
let servers: Awaited<ReturnType<typeof serve>>[];
beforeAll(async () => {
  chain = plannedChain(
    Array.from({ length: 10 }, (_, step) => ({
      flowsWh: step < 4 ? [-1000, 1000, 1000] : [0, 0, 0],
      silent: [2],
    })),
    { regulators: 2, threshold: 2, params: { calendarStartMs: Date.parse('2027-10-31T20:00+01:00') } },
  );
  chain.access.core.chain.persisted(0);
  const requests = new Map();
  chain.access.core.outbox = {
    get() {},
    isSaving: () => false,
    list: () => [],
    findRequest: (id) => requests.get(id),
  };
  chain.access.saveRequest = async (request) => {
    requests.set(request.id, request);
    return { violation: null };
  };

  servers = await Promise.all(
    [0, 1].map((n) =>
      serve(callersOf({ ...chain.access, regulator: regulatorSigner(n), dataDir: at(`home${n}`) })),
    ),
  );
  for (const n of [0, 1]) {
    mkdirSync(at(`home${n}`));
    written(`home${n}/register.csv`, 'member,name\np-0000,Roof\np-0001,Bakery\np-0002,Flat\n');
  }
});
afterAll(() => {
  for (const server of servers) server.close();
  rmSync(dir, { recursive: true });
});

const billing = (home: number, ...argv: string[]) =>
  run('billing', ...argv, '--rpc', servers[home]!.url, '--data-dir', at(`home${home}`));
const balances = () => [0, 1, 2].map((member) => Number(balanceOf(tipState(chain.access), member)) / 1e9);
const flatFile = (kwh: number) => [
  written(
    `flat-${kwh}.csv`,
    `start,import kWh\n${[0, 1, 2, 3].map((hour) => `2027-10-31 2${hour}:00,${kwh}\n`).join('')}`,
  ),
  '--member=p-0002',
];

it('reads the same steps in pages of any size', async () => {
  const handlers = billingHandlers(queriesOf(chain.access), { blocks: 3, readings: 2 });
  const paged = {
    call: (method: 'billing_getSteps', params: never) =>
      handlers[method]({ detail: 'totals', ...params }, { access: 'read' }),
  };
  const period = await chain.call('billing_getPeriod', { month: '2027-11' });
  const { recorded } = await readChainMonth(chain as Client, period);
  expect(recorded.steps.map(({ step }) => step).slice(0, 2)).toEqual([4, 5]);
  expect(recorded.savingsNanoEur).toEqual([400_000_000n, 400_000_000n, 0n]);
  expect((await readChainMonth(paged as Client, period)).recorded).toEqual(recorded);
});

it('shows the differences of all members, with the released JSON fields, and stores nothing', async () => {
  const result = JSON.parse((await billing(0, 'reconcile', ...flatFile(1), '--json')).out);
  expect(result).toMatchObject({ fromStep: 0, untilStep: 4, currency: 'EUR' });
  expect(result.members).toMatchObject([
    {
      member: 'p-0001',
      import: null,
      corrections: [{ kind: 'correction-debit', amountNanoEur: '200000000' }],
    },
    {
      member: 'p-0002',
      comparedSteps: 4,
      skippedSteps: { noReading: 0, notInExport: 0, corrected: 0 },
      import: { billedWh: 0, officialWh: 4000 },
      bookedNanoEur: '0',
      differences: {
        length: 4,
        0: { fromStep: 0, untilStep: 1, importWh: 1000, amountNanoEur: '-250000000' },
      },
    },
  ]);
  expect(existsSync(at('home0/billing'))).toBe(false);
});

let changed = {};
const community = (flat = {}) =>
  `--community=${written(
    'community.json',
    JSON.stringify({
      name: 'Test',
      timeZone: 'Europe/Rome',
      stepMinutes: 60,
      tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
      billing: {
        model: 'own-suppliers',
        buyPerKwh: 0.15,
        sellPerKwh: 0.12,
        feePerMonth: 3.1,
        vatPercent: 10,
        ...changed,
      },
      members: [
        { name: 'Roof', export: { file: 'september.csv', column: 'export kWh' } },
        { name: 'Bakery', import: { file: 'september.csv', column: 'import kWh' } },
        { name: 'Flat', joined: '2027-10-01', ...flat },
      ],
    }),
  )}`;
const close = (...more: string[]) => billing(0, 'close', '--month=2027-10', community(), ...more);
const invoicesOf = ({ out, err }: { out: string; err: string }) => (out === '' ? err : JSON.parse(out).bills);
const savingAt = async (home: number) =>
  JSON.parse((await billing(home, 'preview', '--month=2027-10', '--member=p-0001', '--json')).out).bills[0]
    .savingCents;

it('stops the close for a member without data', async () => {
  expect((await close()).err).toMatch(
    /BILLING_DATA.*p-0002: 4 step\(s\).*2027-10-31 20:00 to 2027-11-01 00:00/s,
  );
});

const bookOctober = (kwh, out) =>
  billing(0, 'reconcile', ...flatFile(kwh), '--book', '--out', at(out), '--request-id=book');
const cosignOctober = (kwh) => billing(1, 'cosign', at('october.tx'), ...flatFile(kwh), '--request-id=sign');

it('books once a co-signer has computed the same from its own files', async () => {
  const proposed = await bookOctober(1, 'october.tx');
  expect(proposed.out).toContain('wattmesh billing cosign FILE');
  expect((await billing(1, 'cosign', at('october.tx'), ...flatFile(2))).err).toMatch(
    /0\.2000 for p-0001.*BILLING_MISMATCH/,
  );
  expect((await close('--estimate=chain')).err).toContain('BILLING_PENDING');
  expect(balances()).toEqual([0.8, -0.8, 0]);
  const warnings = async () => (await billing(0, 'reconcile', '--month=2027-10')).err;
  expect(await warnings()).toContain('not on the chain yet');
  expect(await cosignOctober(1)).toMatchObject({ code: 0 });
  expect(await warnings()).not.toContain('not on the chain yet');
  expect(balances()).toEqual([0.8, -1, -1]);
  expect((await billing(1, 'reconcile', '--month=2027-10', '--book')).out).toContain('Nothing to book');
});

it('repeats the first answers for their request ids, and refuses the ids with other readings', async () => {
  await bookOctober(1, 'again.tx');
  expect(readFileSync(at('again.tx'), 'utf8')).toBe(readFileSync(at('october.tx'), 'utf8'));
  expect((await cosignOctober(1)).out).toContain('post: submitted');

  expect((await bookOctober(2, 'other.tx')).err).toContain('REQUEST_ID_CONFLICT');
  expect((await cosignOctober(2)).err).toContain('REQUEST_ID_CONFLICT');
  expect(balances()).toEqual([0.8, -1, -1]);
});

it('refuses a request id where nothing is signed', async () => {
  expect((await billing(0, 'reconcile', '--month=2027-10', '--request-id=a')).err).toContain('needs --book');
  expect((await run('billing', 'pay', community(), '--request-id=a')).err).toContain('payments on a chain');
});

it("stops the close if the files lack a PV home's export", async () => {
  const feedsIn = community({ export: { file: 'september.csv', column: 'export kWh' } });
  const { err } = await billing(0, 'close', '--month=2027-10', feedsIn);
  expect(err).toMatch(/BILLING_DATA.*p-0002: no file gives its export/s);
  expect(existsSync(at('billing/2027-10'))).toBe(false);
});

it('refuses to undo a settlement whose data it lacks', async () => {
  const { err } = await billing(0, 'reconcile', '--month=2027-10', '--book', '--books', at('empty'));
  expect(err).toMatch(/may undo it.*BILLING_MISMATCH/);
});

it('lets a member check its share, with or without a node', async () => {
  const file = at('home0/billing/final/2027-10/p-0001.json');
  expect((await billing(1, 'verify', file)).out).toMatch(
    /received +2\.000 kWh, worth 0\.40.*all 4 step.*difference of -0\.20/s,
  );
  const text = readFileSync(file, 'utf8');
  expect(await run('billing', 'verify', file, '--root', JSON.parse(text).root)).toMatchObject({ code: 0 });
  expect((await run('billing', 'verify', file, '--root', 'ab')).err).toContain('BILLING_MISMATCH');
  const edited = written('edited.json', text.replace('"receivedWh":[500', '"receivedWh":[501'));
  expect((await run('billing', 'verify', edited)).err).toContain('does not match its settlement id');
  expect((await run('billing', 'verify', written('cut.json', text.slice(0, 200)))).err).toContain(
    'BILLING_FILE',
  );
});

it('shows the final saving, or none at a node that lacks the settlement', async () => {
  // The bakery gets 2 kWh from the roof instead of 4, and saves 0.10 on each.
  expect(await savingAt(0)).toBe(20);
  rmSync(at('home1/billing/final/2027-10/savings.json'));
  expect(await savingAt(1)).toBeNull();
  await billing(1, 'verify', at('home0/billing/final/2027-10/p-0001.json'));
  expect(await savingAt(1)).toBe(20);
});

it('continues books that were kept from files, and clears the ledger to their balances', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2027-11-02T12:00Z') });
  onTestFinished(() => void vi.useRealTimers());
  const hours = Array.from(
    { length: 24 },
    (_, hour) => `2027-09-30 ${String(hour).padStart(2, '0')}:00,${hour === 12 ? '10,10' : '0.1,0'}\n`,
  );
  written('september.csv', `start,import kWh,export kWh\n${hours.join('')}`);
  // 10 kWh at 0.12 and 0.15, a fee of 0.10 for one day, and 10 % VAT on charges.
  const september = await run(
    'billing',
    'close',
    '--month=2027-09',
    '--from=2027-09-30',
    community(),
    '--json',
  );
  expect(invoicesOf(september)).toMatchObject([
    { amountDue: -1.09 },
    { number: '2027-00002', amountDue: 1.76 },
  ]);
  expect(
    await run('billing', 'pay', community(), '--member=Bakery', '--amount=1', '--reference=cash'),
  ).toMatchObject({ code: 0 });

  // Each buyer gets 2 kWh. The 2 kWh from its own supplier are not on the invoice.
  expect(invoicesOf(await close('--json'))).toMatchObject([
    { number: '2027-00003', suppliedKwh: 4, total: -0.37, amountDue: -1.46 },
    { number: '2027-00004', receivedKwh: 2, supplierImportKwh: 2, total: 0.44, amountDue: 1.2, saving: 0.16 },
    { number: '2027-00005', receivedKwh: 2, total: 0.44, amountDue: 0.44 },
  ]);
  const cosign = () => billing(1, 'cosign', at('billing/2027-10-clearing.tx'), community());
  const previewOctober = async () => (await billing(1, 'preview', '--month=2027-10')).out;
  expect(await previewOctober()).toContain('2027-10 is final on the chain. An invoice may differ');
  expect(await cosign()).toMatchObject({ code: 0, err: expect.stringContaining('p-0001: payout of 0.76') });
  expect(await previewOctober()).toMatch(
    /Roof +-0\.37\n.*Bakery +0\.44\n.*Flat +0\.44\ntotal +0\.51\n.*is final and invoiced/s,
  );
  expect(balances()).toEqual([1.46, -1.2, -0.44]);
  expect([await savingAt(0), await savingAt(1)]).toEqual([16, 16]);
  expect((await close()).err).toContain('The ledger agrees');

  // Revised, the flat imported 3 kWh an hour and gets 3 kWh.
  const rows = [19, 20, 21, 22].flatMap((hour) =>
    ['0,1000', '1000,0', '3000,0'].map((wh, n) => `p-000${n},2027-10-31T${hour}:00:00Z,${wh}\n`),
  );
  const grid = written('grid.csv', `meter,start,import Wh,export Wh\n${rows.join('')}`);
  await billing(0, 'reconcile', grid, '--book', '--out', at('revised.tx'));
  await billing(1, 'cosign', at('revised.tx'), grid);
  // The revision keeps October's prices, and so does its co-signer.
  changed = { buyPerKwh: 0.25 };
  expect(invoicesOf(await close('--revise', '--json'))).toMatchObject([
    { corrects: '2027-00004', total: -0.16 },
    { corrects: '2027-00005', total: 0.17 },
  ]);
  expect(await cosign()).toMatchObject({ code: 0, err: '' });
  expect(balances()).toEqual([1.46, -1.04, -0.61]);

  // Repriced, 1 and 3 kWh cost 0.11 more each. The co-signer accepts only the price in its own file.
  await close('--revise', '--reprice');
  changed = { buyPerKwh: 0.2 };
  expect((await cosign()).err).toContain('BILLING_MISMATCH');
  changed = { buyPerKwh: 0.25 };
  expect(await cosign()).toMatchObject({ code: 0, err: expect.stringContaining('2027-10 is repriced') });
  expect(balances()).toEqual([1.46, -1.15, -0.94]);
});
