/**
 * Four hours of October at 0.30, 0.20 in the pool and 0.10 for feed-in. Each hour the roof exports 1 kWh, and the
 * bakery and the flat import 1 kWh each. The flat has no node. Two regulators sign.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { billingHandlers } from '../../../api/billing.ts';
import { queriesOf } from '../../../api/queries.ts';
import { callersOf } from '../../../api/testing/access.ts';
import { plannedChain } from '../../../api/testing/planned-chain.ts';
import { type Client, readChainMonth } from '../../../billing/final/chain-month.ts';
import { balanceOf, regulatorSigner } from '../../../market/testing/helpers.ts';
import { tipState } from '../../../services/node-access.ts';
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
  servers = await Promise.all(
    [0, 1].map((n) => serve(callersOf({ ...chain.access, regulator: regulatorSigner(n) }))),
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
    call: (method: 'billing_getSteps', params: never) => handlers[method](params, { access: 'read' }),
  };
  const period = await chain.call('billing_getPeriod', { month: '2027-11' });
  const { recorded } = await readChainMonth(chain as Client, period);
  expect(recorded.steps.map(({ step }) => step).slice(0, 2)).toEqual([4, 5]);
  expect(recorded.savingsNanoEur).toEqual([400_000_000n, 400_000_000n, 0n]);
  expect((await readChainMonth(paged as Client, period)).recorded).toEqual(recorded);
});

it('shows the differences of all members, with the released JSON fields, and keeps nothing', async () => {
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

it('books once a co-signer has computed the same from its own files', async () => {
  const proposed = await billing(0, 'reconcile', ...flatFile(1), '--book', '--out', at('october.tx'));
  expect(proposed.out).toContain('wattmesh billing cosign FILE');
  expect((await billing(1, 'cosign', at('october.tx'), ...flatFile(2))).err).toMatch(
    /0\.2000 for p-0001.*BILLING_MISMATCH/,
  );
  expect(balances()).toEqual([0.8, -0.8, 0]);
  expect(await billing(1, 'cosign', at('october.tx'), ...flatFile(1))).toMatchObject({ code: 0 });
  expect(balances()).toEqual([0.8, -1, -1]);
  expect((await billing(1, 'reconcile', '--month=2027-10', '--book')).out).toContain('Nothing to book');
});

it('refuses to undo a settlement whose data it lacks', async () => {
  const { err } = await billing(0, 'reconcile', '--month=2027-10', '--book', '--books', at('empty'));
  expect(err).toMatch(/would undo it.*BILLING_MISMATCH/);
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
