/** A protocol 6 chain in JPY with one step a day from 30 November. Each home imports 1 kWh a day at 10, after 1.04 kWh. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { regulatorSigner } from '../../../chain/market/testing/helpers.ts';
import { tipState } from '../../../daemon/access/node-access.ts';
import { callersOf } from '../../../daemon/api/testing/access.ts';
import { plannedChain } from '../../../daemon/api/testing/planned-chain.ts';
import { basePreset } from '../../../daemon/setup/founding/parameters.ts';
import { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { termsOf } from '../../../inputs/community/file/terms.ts';
import { run, serve } from '../../testing/served-chain.ts';

const dir = mkdtempSync(join(tmpdir(), 'wattmesh-chain-currency-'));
const community = join(dir, 'community.json');
const file = {
  name: 'Test',
  timeZone: 'Asia/Tokyo',
  currency: 'JPY',
  tariff: { buyPerKwh: 10, feedInPerKwh: 5 },
  billing: { model: 'community' },
  members: [{ name: 'Shop' }, { name: 'Flat' }],
};
writeFileSync(community, JSON.stringify(file));
writeFileSync(join(dir, 'register.csv'), 'member,name\np-0000,Shop\np-0001,Flat\n');

let chain: ReturnType<typeof plannedChain>;
let server: Awaited<ReturnType<typeof serve>>;
beforeAll(async () => {
  const calendar = { calendarStartMs: Date.parse('2027-11-30T00:00+09:00'), stepNominalMs: 86_400_000 };
  const clock = { stepMs: 4000, firstStepDelayMs: 8000, orderWindowMs: 8000, readingWindowMs: 4000 };
  const { tariff } = termsOf(CommunityFile.parse(file), basePreset(6), calendar.calendarStartMs).policy;
  chain = plannedChain([{ flowsWh: [1040, 1040] }, ...Array(40).fill({ flowsWh: [1000, 1000] })], {
    params: { ...calendar, ...clock },
    policy: { tariff },
  });
  chain.access.core.chain.persisted(0);
  const config = { ...chain.access.config, name: 'home' };
  const identity = { config, version: '1', startedMs: 0, network: { peerId: 'peer', addresses: () => [] } };
  server = await serve(
    callersOf({ ...chain.access, ...identity, regulator: regulatorSigner(0), dataDir: dir }),
  );
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2028-01-12T12:00Z') });
});
afterAll(() => {
  vi.useRealTimers();
  server.close();
  rmSync(dir, { recursive: true });
});

const atNode = (...argv) => run(...argv, '--community', community, '--rpc', server.url);

it('does not mistake the rounding of an opening balance for a payment', async () => {
  const { err } = await atNode('billing', 'close', '--month=2027-12', '--data-dir', dir);
  expect(err).toContain('The ledger agrees');
});

it("registers a home with the default credit limit of the chain's protocol", async () => {
  expect(await atNode('regulator', 'register-home', 'Flat')).toMatchObject({ code: 0 });
  expect(tipState(chain.access).registrations()[0].member.creditLimitNanoEur).toBe(1000n * 10n ** 9n);
});
