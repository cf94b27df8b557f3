import { describe, expect, it } from 'vitest';
import { createTestGenesis, TEST_POLICY } from '../../chain/market/testing/helpers.ts';
import { DEFAULT_SHARING } from '../../chain/protocol/presets/seed-policy.ts';
import { createRng } from '../../platform/util/rng.ts';
import { createCommunityForecast } from './community-forecast.ts';
import type { Home, MarketView } from './interface.ts';
import { createOutlook } from './outlook.ts';
import { PRICING } from './pricing.ts';
import type { SizingName } from './sizing.ts';
import { viewAt } from './testing/view.ts';
import { createTrader } from './trader.ts';

const genesis = createTestGenesis({ version: 6 });
const outlook = createOutlook({
  genesis,
  usual: { priceEurPerMwh: () => 100, temperatureCentiC: () => 2000 },
});
const netted = (change: Partial<MarketView> = {}) =>
  viewAt(0, { isNetted: () => true, references: new Map([[1, 100_000]]), ...change });

const consumer = (sizing: SizingName = 'point') =>
  createTrader({
    genesis,
    account: 0,
    neighbourhood: 0,
    connectionW: 6000,
    battery: { capacityWh: 0, powerW: 0, efficiencyBps: 9000, wearMicroEurPerKwh: 0 },
    dispatcher: 'greedy',
    trading: null,
    forecast: { learn: () => {}, forecast: () => ({ loadWh: 1000, pvWh: 0 }) },
    community: createCommunityForecast({ genesis, outlook, homes: () => [] }),
    pricing: PRICING.truthful,
    sizing,
    past: [],
    rng: createRng(1n),
  });

describe('a trader under netting', () => {
  it('bids the tariff minus the charges on shared energy, whatever its bonus and penalty', () => {
    const tariff = { ...TEST_POLICY.tariff, sharing: { ...DEFAULT_SHARING, networkMicroEurPerKwh: 2000 } };
    const policy = { ...TEST_POLICY, aggregatorFeeBps: 500, tariff };
    const view = netted({ policy, bonusBps: 11_000, penaltyBps: 11_000 });
    expect(consumer().decide(1, view)).toMatchObject({ side: 'bid', limitMicroEurPerKwh: 103_000 });
  });

  it('hedges less than without netting', () => {
    const orderedWh = (isNetted: boolean) =>
      consumer('hedged').decide(1, netted({ isNetted: () => isNetted })).energyWh;
    expect(orderedWh(true)).toBeGreaterThan(orderedWh(false));
    expect(orderedWh(true)).toBeLessThan(1000);
  });

  it('skips a step whose price is late, but trades through an oracle outage', () => {
    const trader = consumer();
    expect([1, 2, 5].map((step) => trader.decide(step, netted()).side)).toEqual(['bid', 'none', 'bid']);
  });
});

describe('the community forecast', () => {
  const home = (batteryWh: number): Home => ({
    attributes: { residents: 2, areaM2: 80, heating: 'other', yearBuilt: 2000 },
    latitudeMicroDeg: 45_000_000,
    longitudeMicroDeg: 7_000_000,
    pvWp: 0,
    batteryWh,
    batteryPowerW: 0,
    connectionW: 6000,
  });

  it.each([
    ['still sees demand that a battery serves', 1000, 1000],
    ['sees the surplus that a full battery leaves', 5000, -3000],
  ])('%s', (_, exportWh, demandWh) => {
    const community = createCommunityForecast({ genesis, outlook, homes: () => [home(0), home(5000)] });
    for (let step = 0; step < 960; step++) {
      const line = { step, boughtWh: 0, soldWh: 0, importWh: 0, exportWh: 0, flags: 0 };
      community.observe([
        { ...line, member: 0, importWh: 1000 },
        { ...line, member: 1, exportWh },
      ]);
    }
    expect(community.at(962, netted()).demandWh).toBe(demandWh);
  });
});
