import { expect, it } from 'vitest';
import { loadCommunity } from '../../../node/inputs/community/file/load.ts';
import { writeCommunity } from '../../../node/inputs/community/file/testing/files.ts';
import { buildGenesis } from '../../../node/inputs/community/genesis.ts';
import { createManifest, type Manifest } from '../../../node/inputs/community/manifest.ts';
import { auditTerms } from './terms.ts';

const TARIFF = {
  buyPerKwh: 0.11,
  feedInPerKwh: 0.05,
  networkPerKwh: 0.04,
  leviesPerKwh: 0.02,
  vatPercent: 7.7,
  shared: { networkPerKwh: 0.01, leviesPerKwh: 0.005, vatPercent: 20 },
  wholesale: { buyFactor: 0.5, feedInFactor: 0.25, feedInFeePerKwh: 0.003 },
  feedInAtNegativePrices: false,
  holidays: ['06-11'],
  bands: [
    { days: 'mon-fri', from: '7:30', until: '19:00', buyPerKwh: 0.2 },
    { days: ['sat-mon', 'wed'], from: '22:00', until: '06:00', buyPerKwh: 0.08 },
  ],
};

let manifest: Manifest | undefined;
function audit(change, community = true) {
  const write = () =>
    writeCommunity(
      [{ name: 'A' }, { name: 'B' }],
      {},
      { tariff: TARIFF, period: { from: '2024-06-10', to: '2024-06-12' } },
    );
  const origin = { preset: 'demo', seed: '1', timeMs: 0, portBase: 1, miners: 1 };
  manifest ??= createManifest({ ...origin, community: loadCommunity(write()).plan });

  const described = community ? manifest : createManifest(origin);
  const genesis = structuredClone(buildGenesis(described));
  change(genesis.policy.tariff, genesis.policy);
  return auditTerms({ manifest: described, genesis, steps: 48, witnesses: [] });
}

it('finds no difference in a tariff that uses every term', async () => {
  expect(await audit(() => {})).toEqual({ unread: 'no full node answered' });
});

it.each([
  ['vatBps is 1540, not 770', (tariff) => (tariff.vatBps *= 2)],
  ['networkMicroEurPerKwh is 40001', (tariff) => tariff.networkMicroEurPerKwh++],
  ['leviesMicroEurPerKwh is 20001', (tariff) => tariff.leviesMicroEurPerKwh++],
  ['feedInMicroEurPerKwh is 50001', (tariff) => tariff.feedInMicroEurPerKwh++],
  ['sharedMicroEurPerKwh is 1', (tariff) => tariff.sharedMicroEurPerKwh++],
  ['sharing.networkMicroEurPerKwh', ({ sharing }) => sharing.networkMicroEurPerKwh++],
  ['sharing.leviesMicroEurPerKwh', ({ sharing }) => sharing.leviesMicroEurPerKwh++],
  ['sharing.vatBps', ({ sharing }) => sharing.vatBps++],
  ['buyIndexBps is 5001', ({ local }) => local.buyIndexBps++],
  ['feedInIndexBps is 2501', ({ local }) => local.feedInIndexBps++],
  ['feedInFeeMicroEurPerKwh', ({ local }) => local.feedInFeeMicroEurPerKwh++],
  ['suspendsFeedIn', ({ local }) => (local.pricing.suspendsFeedIn = false)],
  ['networkFeeBps', (_, policy) => policy.networkFeeBps++],
  ['on mon at 07:30 is 110000, not 200000', ({ bands }) => bands[0].fromMinute++],
  ['on sat at 07:30 is 200000, not 110000', ({ bands }) => (bands[0].weekdays = 63)],
  ['on mon at 00:00 is 110000, not 80000', ({ bands }) => bands.splice(2, 1)],
  ['2024-06-11 is no holiday', ({ local }) => (local.calendar.holidays = [])],
  [
    'not that of America/Los_Angeles',
    ({ local }) => (local.calendar.offsets = [{ fromMs: 0, offsetMinutes: 0 }]),
  ],
])('finds that %s', async (text, change) => {
  expect((await audit(change)).failure).toContain(text);
});

it('compares a testnet without a community file with its preset', async () => {
  expect((await audit((tariff) => tariff.vatBps++, false)).failure).toMatch(/the preset demo, tariff.vatBps/);
});
