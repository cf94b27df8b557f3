/** Expected amounts are worked out from the tariffs, or are those of a twin whose node never failed. */
import { describe, expect, it } from 'vitest';
import { correction } from '../../../chain/accounting/corrections.ts';
import { owedNanoEur } from '../../../chain/accounting/period.ts';
import { contract, observation } from '../../../chain/market/testing/helpers.ts';
import {
  DAY,
  exportOf,
  hourOf,
  money,
  net,
  type Plan,
  pricesOf,
  runMarket,
} from '../testing/recorded-market.ts';
import { checkShares, matchesRoot } from './member-check.ts';
import { memberRow, noticesOf } from './report.ts';
import { postingsOf } from './settle-month.ts';

const FLAT = { buyPerKwh: 0.3, feedInPerKwh: 0.1 };
const INDEXED = {
  wholesale: { buyFactor: 1, feedInFactor: 1, feedInFeePerKwh: 0.01 },
  buyPerKwh: 0.02,
  networkPerKwh: 0.05,
  vatPercent: 20,
};
const reports = (step: number, eurPerMwh: number, oracles = [0, 1, 2]) =>
  oracles.map((oracle) => observation(step, oracle, eurPerMwh * 1000));

describe('a false reading', () => {
  it('of 48 kWh of export keeps nothing, and the neighbours lose their gain', () => {
    const actual = (_: number, member: number) => net(member === 0 ? 0 : 500);
    const reported = (step: number, member: number) => (member === 0 ? net(-1500) : actual(step, member));
    const market = runMarket({ tariff: FLAT, members: 5, steps: 32, reported });
    expect(market.balances()).toEqual([9.6, -3.6, -3.6, -3.6, -3.6]);
    market.settle({ 0: exportOf(32, () => net(0)) });
    expect(market.balances()).toEqual([0, -4.8, -4.8, -4.8, -4.8]);
  });

  it('of import is refunded at what it cost', () => {
    const market = runMarket({
      tariff: FLAT,
      members: 2,
      steps: 16,
      reported: (_, member) => net(member ? -1500 : 1500),
    });
    market.settle({ 0: exportOf(16, () => net(0)) });
    expect(market.balances()).toEqual([0, 2.4]);
  });

  it.each([1, 4])('that moves night import to noon is found in intervals of %i step(s)', (width) => {
    const isNoon = (step: number) => hourOf(step) >= 10 && hourOf(step) < 16;
    const reported = (step: number) => (isNoon(step) ? { importWh: 250, exportWh: 250 } : net(0));
    const market = runMarket({ tariff: FLAT, members: 1, steps: DAY, reported });
    market.settle(market.everyExport((step) => net(hourOf(step) < 6 ? 250 : isNoon(step) ? -250 : 0), width));
    expect(market.balances()).toEqual([-1.2]);
  });

  it.each([1, 2, 4])('of equal import and export is not refunded from intervals of %i step(s)', (width) => {
    const market = runMarket({
      tariff: FLAT,
      members: 1,
      steps: 32,
      reported: () => ({ importWh: 150, exportWh: 150 }),
    });
    expect(postingsOf(market.settle(market.everyExport(() => net(0), width)))).toEqual([]);
  });
});

describe('a daily file', () => {
  const isNoon = (step: number) => hourOf(step) >= 10 && hourOf(step) < 16;
  const reported = (step: number) => (isNoon(step) ? { importWh: 100, exportWh: 300 } : net(100));
  const plan: Plan = { tariff: FLAT, members: 1, steps: DAY, reported };

  it("that equals the member's own readings changes nothing, and says what it cannot confirm", () => {
    const market = runMarket(plan);
    const settled = market.settle(market.everyExport(reported, DAY));
    expect(postingsOf(settled)).toEqual([]);
    // 7.2 kWh at 0.30, less 4.8 kWh at 0.10.
    expect(market.balances()).toEqual([-1.68]);
    expect(noticesOf(settled).join()).toContain('2.400 kWh of import and export cancel');
  });

  it('cancels no more than the own readings did', () => {
    const market = runMarket(plan);
    market.settle(market.everyExport((step) => ({ ...reported(step), importWh: 200 }), DAY));
    // All of the further 9.6 kWh cost 0.30.
    expect(market.balances()).toEqual([-4.56]);
  });

  it('cancels nothing in steps without a reading', () => {
    const market = runMarket({ ...plan, isSilent: () => true });
    market.settle(market.everyExport(reported, DAY));
    expect(market.balances()).toEqual([-2.16]);
  });
});

describe('an outage', () => {
  it('of a PV home for three days costs 0.46, as its online twin', () => {
    const priceAt = (step: number) => ({ 37: -200, 43: 400 })[Math.floor(step / 4)] ?? 100;
    const reported = (step: number) => net(hourOf(step) >= 10 && hourOf(step) < 16 ? -1000 : 125);
    const steps = 3 * DAY + 2;
    const market = runMarket({
      tariff: INDEXED,
      members: 2,
      steps,
      reported,
      bodies: (step) => reports(step, priceAt(step)),
      isSilent: (step, member) => member === 0 && step >= 1 && step <= 3 * DAY,
    });
    expect(market.balances()).toEqual([-30.44, -0.46]);
    const { members } = market.settle({ 0: exportOf(steps, reported) });
    expect(market.balances()).toEqual([-0.46, -0.46]);
    expect(members.map(({ totals }) => money(totals.standAloneNanoEur))).toEqual([0.46, 0.46]);
  });

  it('of the whole chain is billed at the price of each step', () => {
    const market = runMarket({
      tariff: { bands: [{ from: '17:00', until: '21:00', buyPerKwh: 0.45 }], buyPerKwh: 0.2 },
      members: 1,
      steps: 3 * DAY,
      reported: () => net(125),
      isStopped: (step) => step > 76 && step < 76 + 2 * DAY,
    });
    expect(market.balances()).toEqual([-13.7]);
    market.settle(market.everyExport(() => net(125)));
    expect(market.balances()).toEqual([-8.7]);
  });

  it('of the whole chain honours the contracts that were delivered in it', () => {
    const reported = (step: number, member: number) =>
      net(step >= 2 && step <= 5 ? (member ? 1500 : -1500) : 0);
    const sale = (step: number) => contract({ step, seller: 0, buyer: 1, energyWh: 1500, price: 200_000 });
    const bodies = (step: number) => (step === 2 ? [2, 3, 4, 5].map(sale) : []);
    const isStopped = (step: number) => step > 2 && step < 20;
    const market = runMarket({ tariff: FLAT, members: 2, steps: 24, reported, bodies, isStopped });
    market.settle(market.everyExport(reported));
    expect(market.balances()).toEqual([1.2, -1.2]);
  });

  it('of one oracle leaves the bill at 21.12', () => {
    const priceAt = (step: number) => (step === 0 ? -20 : 300);
    const bodies = (step: number) => reports(step, priceAt(step), step === 0 ? [0, 1, 2] : [0, 1]);
    const market = runMarket({ tariff: INDEXED, members: 1, steps: DAY, reported: () => net(500), bodies });
    expect(noticesOf(market.settle({}))).toEqual([
      expect.stringContaining('95 step(s) keep an outdated wholesale price'),
    ]);
    expect(market.balances()).toEqual([-8.63]);
    expect(noticesOf(market.settle({}, { priceOver: pricesOf(priceAt) }))).toEqual([]);
    expect(market.balances()).toEqual([-21.12]);
  });

  const interrupted: Plan = {
    tariff: FLAT,
    members: 1,
    steps: 8,
    reported: () => net(1000),
    isSilent: (step) => step >= 2 && step < 6,
  };

  it("across a month's end is billed once, and each month says that the other is needed", () => {
    const market = runMarket(interrupted);
    const official = market.everyExport(() => net(1000));
    expect(noticesOf(market.settle(official, { untilStep: 4 })).join()).toContain('an outage continues');
    expect(noticesOf(market.settle(official, { fromStep: 4 })).join()).toContain('may have begun before');
    expect(market.balances()).toEqual([-2.4]);
  });

  it.each([3, 6])(
    'with step %i missing from the export takes its energy from the late reading',
    (missing) => {
      const market = runMarket(interrupted);
      const { members } = market.settle({ 0: exportOf(8, (step) => (step === missing ? null : net(1000))) });
      expect(members[0]!.readings.map((reading) => reading!.importWh)).toEqual(Array(8).fill(1000));
    },
  );

  it('from the month before never bills its late reading beside official steps', () => {
    const market = runMarket(interrupted);
    market.settle(
      market.everyExport(() => net(1000)),
      { untilStep: 4 },
    );
    const holed = market.settle(
      { 0: exportOf(8, (step) => (step === 6 ? null : net(1000))) },
      { fromStep: 4 },
    );
    expect(noticesOf(holed).join()).toContain('1 step(s) have neither');
    expect(market.balances()).toEqual([-2.1]);
  });

  it('from the month before says that a missing direction counts as 0', () => {
    const market = runMarket({ ...interrupted, reported: () => net(-1000) });
    const settled = market.settle({ 0: { import: exportOf(8, () => net(0)).import } }, { fromStep: 4 });
    expect(settled.members[0]!.totals.exportWh).toBe(1000);
    expect(noticesOf(settled).join()).toContain('the files have no export');
  });

  it('keeps its export when the files have only the import', () => {
    const market = runMarket({ ...interrupted, reported: (step) => net(step % 2 ? -1000 : 1000) });
    market.settle({ 0: { import: exportOf(8, (step) => net(step % 2 ? 0 : 1000)).import } });
    expect(market.balances()).toEqual([-0.8]);
  });
});

describe('a member without a node', () => {
  const actual = (_: number, member: number) => net([-1000, 1000, 1000][member]!);
  const plan: Plan = {
    tariff: FLAT,
    members: 3,
    steps: 8,
    reported: actual,
    isSilent: (_, member) => member === 2,
  };

  it.each([1, 4])('shares and is billed like its twin from intervals of %i step(s)', (width) => {
    const market = runMarket(plan);
    expect(market.balances()).toEqual([1.6, -1.6, 0]);
    const { members } = market.settle({ 2: { import: exportOf(8, () => net(1000), width).import } });
    expect(market.balances()).toEqual([1.6, -2, -2]);
    // Under own-suppliers only the 4 kWh from the neighbour are owed.
    expect(members.map(({ totals }) => money(owedNanoEur(totals, 'own-suppliers')))).toEqual([
      -1.6, 0.8, 0.8,
    ]);
  });

  it('is named for the steps that its file lacks, which are not billed', () => {
    const market = runMarket(plan);
    const settled = market.settle({ 2: exportOf(8, (step) => (step === 5 ? null : net(1000))) });
    expect(noticesOf(settled)).toEqual([
      expect.stringMatching(/^p-0002: 1 step\(s\) have neither.*01:15 to .*01:30/),
    ]);
    expect(market.balances()[2]).toBe(-1.75);
  });

  it("is billed the grid operator's allocation, and the difference from the key is reported", () => {
    const market = runMarket(plan);
    const meter = { ...exportOf(8, () => net(1000)), received: exportOf(8, () => net(250)).import };
    expect(noticesOf(market.settle({ 2: meter })).join()).toMatch(
      /allocation of 2\.000 kWh is billed.*4\.000 kWh/,
    );
    expect(market.balances()[2]).toBe(-2.2);
  });

  it('can check its share, and a changed file fails', () => {
    const check = runMarket(plan)
      .settle({ 2: exportOf(8, () => net(333)) })
      .checkOf(2);
    expect(matchesRoot(check)).toBe(true);
    expect(checkShares(check)).toMatchObject({ checkedSteps: 8, wrongSteps: [] });
    check.own.receivedWh[3]! += 2;
    expect(matchesRoot(check)).toBe(false);
    expect(checkShares(check).wrongSteps).toEqual([3]);
  });
});

describe('revisions', () => {
  const plan: Plan = { tariff: FLAT, members: 2, steps: 4, reported: () => net(1000) };
  const earlier = (fromStep: number, untilStep: number, cents: bigint, importWh: number) =>
    correction(cents * 10n ** 7n, {
      account: 'p-0000',
      reference: `reconcile/p-0000/${fromStep}/0`,
      fromStep,
      untilStep,
      importWh,
      exportWh: 0,
    });

  it("book only the change, and keep other members' earlier files", () => {
    const market = runMarket(plan);
    market.settle({ 0: exportOf(4, () => net(2000)) });
    market.settle({ 1: exportOf(4, () => net(0)) });
    expect(market.balances()).toEqual([-2.4, 0]);
    const revised = { 0: exportOf(4, (step) => (step === 0 ? net(3000) : null)) };
    expect(postingsOf(market.settle(revised))).toMatchObject([
      { kind: 'correction-debit', amountNanoEur: '300000000', importWh: 1000 },
    ]);
    expect(postingsOf(market.settle(revised))).toEqual([]);
  });

  it('notice a booking whose record is lost, unless the files are the same', () => {
    const market = runMarket(plan);
    const first = { 0: exportOf(4, () => net(2000)) };
    market.settle(first);
    market.records.clear();
    expect(market.settle(first).hasUnknownBooking).toBe(false);
    market.records.clear();
    expect(market.settle({ 1: exportOf(4, () => net(0)) }).hasUnknownBooking).toBe(true);
  });

  it('deduct a correction of single intervals once the files cover it, and until then leave it', () => {
    const market = runMarket(plan);
    market.post([earlier(0, 2, -60n, 2000)]);
    const partial = market.settle({ 0: exportOf(4, (step) => (step === 0 ? null : net(2000))) });
    expect(memberRow(partial, partial.members[0]!).skippedSteps).toEqual({
      noReading: 0,
      notInExport: 0,
      corrected: 2,
    });
    expect(market.balances()[0]).toBe(-2.4);
    expect(postingsOf(market.settle({ 0: exportOf(4, () => net(2000)) }))).toEqual([]);
  });

  it('deduct a correction that spans two months once', () => {
    const market = runMarket(plan);
    market.post([earlier(0, 4, -30n, 1000)]);
    const official = { 0: exportOf(4, (step) => net(step === 0 ? 2000 : 1000)) };
    market.settle(official, { untilStep: 1 });
    market.settle(official, { fromStep: 1 });
    expect(market.balances()[0]).toBe(-1.5);
  });
});

it('keeps the trades of a step that the published price inverts, and reports it', () => {
  const tariff = { wholesale: { buyFactor: 1 }, buyPerKwh: 0.1, feedInPerKwh: 0.08 };
  const reported = (step: number, member: number) => net(step === 2 ? (member ? 1500 : -1500) : 0);
  const sale = contract({ step: 2, seller: 0, buyer: 1, energyWh: 1500, price: 200_000 });
  const bodies = (step: number) => [...reports(step, 200), ...(step === 2 ? [sale] : [])];
  const market = runMarket({ version: 7, tariff, members: 2, steps: 4, reported, bodies });
  const settled = market.settle({}, { priceOver: pricesOf(() => -500) });
  expect(market.balances()).toEqual([0.3, -0.3]);
  expect(settled.members[1].totals).toMatchObject({ deliveredBoughtWh: 1500, receivedWh: 1500 });
  expect(noticesOf(settled)).toEqual([expect.stringContaining('the trades stay as agreed')]);
});

it('shares only the traded energy of a step that the published price inverts', () => {
  const tariff = { wholesale: { buyFactor: 1 }, buyPerKwh: 0.1, feedInPerKwh: 0.08 };
  const reported = (step: number, member: number) => net(step === 2 ? [-4000, 1500, 2000][member] : 0);
  const sale = contract({ step: 2, seller: 0, buyer: 1, energyWh: 1000, price: 200_000 });
  const bodies = (step: number) => [...reports(step, 200), ...(step === 2 ? [sale] : [])];
  const market = runMarket({ version: 7, tariff, members: 3, steps: 4, reported, bodies });
  const settled = market.settle({}, { priceOver: pricesOf(() => -500) });
  // 1 kWh is traded at 0.20. The rest is fed in at 0.08 and bought at -0.40.
  expect(market.balances()).toEqual([0.44, 0, 0.8]);
  expect(settled.members.map(({ totals }) => totals.receivedWh - totals.suppliedWh)).toEqual([
    -1000, 1000, 0,
  ]);
  expect([0, 1, 2].flatMap((member) => checkShares(settled.checkOf(member)).wrongSteps)).toEqual([]);
});

it('shares nothing below the feed-in price, as the chain did, and says so', () => {
  const actual = (_: number, member: number) => net(member === 0 ? -2000 : 3000);
  const market = runMarket({
    version: 7,
    tariff: { wholesale: {}, feedInPerKwh: 0.08 },
    members: 2,
    steps: 4,
    reported: actual,
    bodies: (step) => reports(step, -500),
  });
  const settled = market.settle(market.everyExport(actual));
  expect(postingsOf(settled)).toEqual([]);
  expect(market.balances()).toEqual([0.64, 6]);
  expect(checkShares(settled.checkOf(1)).wrongSteps).toEqual([]);
  expect(noticesOf(settled)).toEqual([expect.stringContaining('nothing is shared in 4 step(s)')]);
});
