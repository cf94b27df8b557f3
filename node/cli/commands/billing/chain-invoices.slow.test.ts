/**
 * A chain with one step a day from 30 November to February, whose community supplies all energy: at 0.25 plus 20 % VAT,
 * and 0.10 for feed-in. The shop imports 1 kWh a day and the flat 2 kWh.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { correction } from '../../../chain/accounting/corrections.ts';
import { flatTariff } from '../../../chain/market/sharing/testing/community.ts';
import { balanceOf, regulatorSigner } from '../../../chain/market/testing/helpers.ts';
import { tipState } from '../../../daemon/access/node-access.ts';
import { callersOf } from '../../../daemon/api/testing/access.ts';
import { plannedChain } from '../../../daemon/api/testing/planned-chain.ts';
import { run, serve } from '../../testing/served-chain.ts';

const dir = mkdtempSync(join(tmpdir(), 'wattmesh-chain-invoices-'));
function written(name: string, text: string): string {
  writeFileSync(join(dir, name), text);
  return join(dir, name);
}
written('register.csv', 'member,name\np-0000,Shop\np-0001,Flat\n');
const community = written(
  'community.json',
  JSON.stringify({
    name: 'Test',
    timeZone: 'Europe/Rome',
    tariff: { buyPerKwh: 0.25, feedInPerKwh: 0.1, vatPercent: 20 },
    billing: { model: 'community', vatPercent: 20 },
    members: [{ name: 'Shop' }, { name: 'Flat' }],
  }),
);

let chain: ReturnType<typeof plannedChain>;
let regulator: ReturnType<typeof callersOf>;
let server: Awaited<ReturnType<typeof serve>>;
beforeAll(async () => {
  const calendar = { calendarStartMs: Date.parse('2027-11-30T00:00+01:00'), stepNominalMs: 86_400_000 };
  const clock = { stepMs: 4000, firstStepDelayMs: 8000, orderWindowMs: 8000, readingWindowMs: 4000 };
  chain = plannedChain(Array(72).fill({ flowsWh: [1000, 2000] }), {
    params: { ...calendar, ...clock },
    policy: { tariff: { ...flatTariff({}, 250_000), vatBps: 2000 } },
  });
  chain.access.core.chain.persisted(0);
  regulator = callersOf({ ...chain.access, regulator: regulatorSigner(0), dataDir: dir });
  server = await serve(regulator);
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2028-02-12T12:00Z') });
});
afterAll(() => {
  vi.useRealTimers();
  server.close();
  rmSync(dir, { recursive: true });
});

const billing = (...argv: string[]) => run('billing', ...argv, '--rpc', server.url, '--data-dir', dir);
const close = (month: string, ...more: string[]) =>
  billing('close', '--month', month, '--community', community, ...more);
const balances = () => [0, 1].map((member) => Number(balanceOf(tipState(chain.access), member)) / 1e9);

it('bills corrections that no official data cover, with their VAT, and the ledger agrees', async () => {
  const span = { fromStep: 0, untilStep: 1 };
  const entries = [
    correction(-500_000_000n, {
      account: 'p-0000',
      reference: 'reconcile/p-0000/0/0',
      ...span,
      importWh: 2000,
      exportWh: 1000,
    }),
    correction(300_000_000n, {
      account: 'p-0001',
      reference: 'final reading p-0001',
      ...span,
      importWh: -1000,
      exportWh: 0,
    }),
  ];
  await regulator.call('regulator_propose', { action: { kind: 'post', entries } });
  const text = readFileSync(community, 'utf8').replace('"community"', '"own-suppliers"');
  const draft = await billing(
    'preview',
    '--month=2027-11',
    '--community',
    written('own.json', text),
    '--json',
  );
  expect(JSON.parse(draft.out).bills).toMatchObject([
    { supplierImportKwh: 3, total: 0, saving: 0 },
    { supplierImportKwh: 1, total: 0, saving: 0 },
  ]);
  const { out, err } = await close('2027-11', '--json');
  expect(err).toContain('The ledger agrees');
  expect(`${out}${err}`).toContain('invoiced as booked');
  expect(JSON.parse(out).bills).toMatchObject([
    { importKwh: 3, exportKwh: 1, grid: 0.65, vat: 0.15, total: 0.8, saving: 0 },
    { importKwh: 1, grid: 0.25, vat: 0.05, total: 0.3, saving: 0 },
  ]);
  const page = readFileSync(join(dir, 'billing/2027-11/2028-00001.html'), 'utf8');
  expect(page).toContain('Meter correction: electricity you fed in');
  expect(page).not.toContain('within the same interval');
});

it('does not mistake an open difference of an earlier month for a payment', async () => {
  expect((await close('2027-12')).err).toContain('The ledger agrees');
  const hours = Array.from(
    { length: 24 },
    (_, hour) => `2027-11-30 ${String(hour).padStart(2, '0')}:00,0.25\n`,
  );
  const file = written('flat.csv', `start,import kWh\n${hours.join('')}`);
  expect(await billing('reconcile', file, '--member=p-0001', '--book')).toMatchObject({ code: 0 });
  const settled = balances();
  const january = await close('2028-01');
  expect(balances()).toEqual(settled);
  expect(january.err).toContain('the ledger differs from the invoices of 2027-11');
  expect(january.err).not.toContain('The ledger agrees');

  // 6 kWh replace the corrected 1 kWh.
  const revised = await close('2027-11', '--revise', '--json');
  expect(JSON.parse(revised.out).bills).toMatchObject([{ name: 'Flat', importKwh: 6, total: 1.5 }]);
  expect((await close('2028-01')).err).toContain('The ledger agrees');
});
