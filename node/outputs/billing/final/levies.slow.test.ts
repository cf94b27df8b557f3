/** Member 0 imports 1 kWh per step, of which member 1 covers a quarter. Steps 8 to 11 have a levy of 0.20. */
import { describe, expect, it } from 'vitest';
import { decree } from '../../../chain/market/testing/helpers.ts';
import { NO_RATES } from '../../../chain/protocol/incentives.ts';
import { convertSettlement } from '../invoices/items.ts';
import { buildLines } from '../invoices/lines.ts';
import { net, runMarket } from '../testing/recorded-market.ts';
import { matchesRoot, parseCheck } from './member-check.ts';

const entries = [8, 9, 10, 11].map((step) => ({ step, ...NO_RATES, importLevyMicroEurPerKwh: 200_000 }));
const actual = (_, member) => net(member === 0 ? 1000 : -250);
const plan = {
  version: 7,
  tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
  members: 2,
  steps: 24,
  reported: actual,
  bodies: (step) => (step === 0 ? [decree('announce', { step: 0, sequence: 0 }, { entries })] : []),
};
const isMissed = (step) => step >= 7 && step < 16;
/** 24 x (0.75 x 0.30 + 0.25 x 0.20) + 3 x 0.20, and 6 x 0.20. */
const RIGHT = [-7.2, 1.2];

it.each([
  ['a silent node', { isSilent: (step, member) => member === 0 && isMissed(step) }],
  ['a stopped chain', { isStopped: isMissed }],
  [
    'readings that hide the levied import',
    { reported: (step, member) => (member === 0 && step >= 8 && step < 12 ? net(0) : actual(step, member)) },
  ],
])('%s leaves no trace in the final levy', (_, fault) => {
  const market = runMarket({ ...plan, ...fault });
  expect(market.balances()).not.toEqual(RIGHT);
  market.settle(market.everyExport(actual));
  expect(market.balances()).toEqual(RIGHT);
});

it('a stopped chain charges the levy on the late reading', () => {
  const [{ provisional }] = runMarket({ ...plan, isStopped: isMissed }).settle({}).members;
  expect(provisional.importLevyNanoEur).toBeGreaterThan(800_000_000n);
});

it("the invoice states energy and rate, and the member's file each step's rate", () => {
  const market = runMarket(plan);
  expect(market.balances()).toEqual(RIGHT);
  const settled = market.settle({});
  const totals = convertSettlement(settled.members[0].totals, market.genesis.policy.tariff);
  const terms = { model: 'own-suppliers', prices: null, vatBps: 0, feeCents: 0, feeVatBps: 0 };
  const lines = buildLines(totals, terms, {
    from: '2027-05-03',
    to: '2027-05-03',
    supplyVatBps: 0,
    incentiveCents: 0,
  });
  expect(lines.at(-1)).toMatchObject({
    kind: 'import-levy',
    energyWh: 3000,
    priceMicroEurPerKwh: 200_000,
    netCents: 60,
  });
  const check = parseCheck(JSON.stringify(settled.checkOf(0)), 'p-0000.json');
  expect([matchesRoot(check), check.community.importLevyMicroEurPerKwh.slice(7, 9)]).toEqual([
    true,
    [0, 200_000],
  ]);
});

describe('an outage that was estimated at 20 kWh under the levy, and turns out to be 2 kWh', () => {
  const later = [100, 101, 102, 103].map((step) => ({ ...entries[0], step }));
  const isLevied = (step) => step >= 100 && step < 104;
  const outage = {
    ...plan,
    steps: 108,
    reported: (step, member) => net(member > 0 ? 0 : step < 96 ? 5000 : isLevied(step) ? 500 : 0),
    isSilent: (step, member) => member === 0 && isLevied(step),
    bodies: (step) =>
      step === 90 ? [decree('announce', { step: 90, sequence: 0 }, { entries: later })] : [],
  };

  it('pays the levy on 2 kWh, out of the fund', () => {
    const settled = runMarket(outage).settle({});
    const [{ provisional, totals, posting }] = settled.members;
    expect(provisional.importLevyNanoEur).toBe(4_000_000_000n);
    expect(totals).toMatchObject({
      leviedImportWh: 2000,
      importLevyNanoEur: 400_000_000n,
      exportLevyNanoEur: 0n,
    });
    expect(posting).toMatchObject({ kind: 'correction-credit', amountNanoEur: '3600000000' });
    expect(settled.fundDifferenceNanoEur).toBe(-3_600_000_000n);
  });

  it('gets the credit in the month of the late reading', () => {
    const market = runMarket(outage);
    const levies = [{ untilStep: 103 }, { fromStep: 103 }].map((span) => {
      const { totals } = market.settle({}, span).members[0];
      return [totals.leviedImportWh, totals.importLevyNanoEur];
    });
    expect(levies).toEqual([
      [15_000, 3_000_000_000n],
      [-13_000, -2_600_000_000n],
    ]);
  });
});
