import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { genesisOf, tipState } from '../../access/node-access.ts';
import { createSolarLog } from '../../roles/member/solar-log.ts';
import { readingWarnings } from '../../roles/metering/reading-warnings.ts';
import type { HomeFigures } from '../../rpc/home/document.ts';
import { writeFinalSavings } from '../../store/chain/final-savings.ts';
import * as outcomes from '../history/outcomes.ts';
import { documentOf, homeChain, INVOICED } from '../testing/home-chain.ts';
import { plannedChain } from '../testing/planned-chain.ts';

const ct = (cents: number) => String(cents * 1e7);
const figuresOf = async (...given: Parameters<typeof documentOf>) =>
  (await documentOf(...given)()).figures as HomeFigures;
const plain = homeChain();

it('gives each member its own months, energy and balance', async () => {
  expect(await figuresOf(plain, 0)).toMatchObject({
    months: [
      {
        month: '2027-11',
        fromMs: Date.parse('2027-11-01T00:00+01:00'),
        untilMs: Date.parse('2027-11-01T07:00+01:00'),
        saving: { basis: 'provisional', standAloneNanoEur: ct(7 * 90), savingNanoEur: ct(7 * 10) },
        invoicedNanoEur: null,
      },
      { month: '2027-10', saving: { basis: 'provisional', savingNanoEur: ct(40) }, invoicedNanoEur: null },
    ],
    energy: { fromNeighboursWh: 7000, fromGridWh: 14_000, toNeighboursWh: 0, toGridWh: 0 },
    account: { openNanoEur: null, notInvoicedNanoEur: ct(11 * 80) },
  });
  expect(await figuresOf(plain, 1)).toMatchObject({
    energy: { fromNeighboursWh: 0, fromGridWh: 0, toNeighboursWh: 7000, toGridWh: 0 },
    account: { notInvoicedNanoEur: ct(-11 * 20) },
  });
});

it("separates an invoice from the running month, and hides the month's provisional saving", async () => {
  const { months, account } = await figuresOf(homeChain(INVOICED), 0);
  expect(months[1]).toMatchObject({ invoicedNanoEur: ct(80), saving: { basis: 'settled-elsewhere' } });
  expect(months[0]).toMatchObject({ invoicedNanoEur: null, saving: { savingNanoEur: ct(70) } });
  expect(account).toEqual({ openNanoEur: ct(50), notInvoicedNanoEur: ct(7 * 80) });
});

it('counts a revision of a paid month as open only once it is invoiced', async () => {
  const revised = [
    ...INVOICED,
    ['payment', 50, 'bank 2'],
    ['correction-debit', 25.25, 'settle/root/p-0000/1'],
  ] as const;
  expect((await figuresOf(homeChain(revised), 0)).account).toEqual({
    openNanoEur: '0',
    notInvoicedNanoEur: ct(7 * 80 + 25.25),
  });
  const invoiced = homeChain([...revised, ['correction-credit', 0.25, 'clear/p-0000/0/2']]);
  expect((await figuresOf(invoiced, 0)).account).toEqual({
    openNanoEur: ct(25),
    notInvoicedNanoEur: ct(7 * 80),
  });
});

it('shows a final saving only if it belongs to the settlement on the chain', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-home-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const chain = homeChain([['correction-debit', 25, 'settle/root/p-0000/1']]);
  const savingWith = async (differenceCents: number) => {
    const final = { untilStep: 4, standAloneNanoEur: ct(390), savingNanoEur: ct(45) };
    writeFinalSavings(join(dataDir, 'billing'), '2027-10', {
      'p-0000': { ...final, differenceNanoEur: ct(differenceCents) },
    });
    return (await figuresOf(chain, 0, { dataDir })).months[1]!.saving;
  };
  expect(await savingWith(-25)).toEqual({
    basis: 'final',
    standAloneNanoEur: ct(390),
    savingNanoEur: ct(45),
  });
  expect(await savingWith(-10)).toEqual({ basis: 'settled-elsewhere' });
});

it('counts a refunded estimate once, and reports an unmeasured solar output as unknown', async () => {
  const steps = [{ flowsWh: [0, 1000] }, { flowsWh: [0, 200], silent: [1] }, { flowsWh: [0, 300] }];
  const chain = plannedChain(steps, { params: { stepNominalMs: 1_800_000 }, member: { pvWp: 3000 } });
  expect(await figuresOf(chain, 1)).toMatchObject({
    months: [{ hasEstimates: true }],
    energy: { fromGridWh: 1500, toGridWh: 0, sunWh: 'unmeasured' },
  });
});

it('shows no figures for a month without a reading', async () => {
  const chain = plannedChain(Array.from({ length: 2 }, () => ({ flowsWh: [500, 1000], silent: [1] })));
  expect(await figuresOf(chain, 1)).toMatchObject({
    months: [{ saving: { basis: 'no-readings' } }],
    energy: null,
  });
});

it('computes self-consumed solar energy as reported output minus export', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-home-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const calendarStartMs = Date.parse('2027-06-01T10:00Z');
  const steps = [{ flowsWh: [-1500, 1000] }, { flowsWh: [400, 0] }];
  const chain = plannedChain(steps, { params: { calendarStartMs }, member: { pvWp: 3000 } });
  const report = createSolarLog(join(dataDir, 'solar.jsonl'), () => calendarStartMs + 3 * 3_600_000);
  for (const [hour, pvWh] of [7000, 9000, 9300, 12_000].entries())
    report({ atMs: calendarStartMs + hour * 3_600_000, pvWh });
  expect((await figuresOf(chain, 0, { dataDir })).energy).toEqual({
    sunWh: 800,
    fromNeighboursWh: 0,
    fromGridWh: 400,
    toNeighboursWh: 1000,
    toGridWh: 500,
  });
});

it('gives the same energy when it continues from an earlier request', async () => {
  const { chain } = plain.access.core;
  let tip = chain.mainChainAt(chain.tip().height - 8)!;
  const execution = chain.execution(chain.tip());
  const { nextToSettle } = execution.state.market();
  const growing = {
    ...chain,
    tip: () => tip,
    finalOnDisk: () => chain.mainChainAt(tip.height - 2)!,
    execution: () => execution,
  };
  const read = documentOf(plain, 0, { core: { ...plain.access.core, chain: growing } });
  const gridWh = async () => ((await read()).figures as HomeFigures).energy!.fromGridWh;
  expect(await gridWh()).toBeLessThan(14_000);
  tip = chain.tip();
  expect([nextToSettle, await gridWh()]).toEqual([11, 14_000]);
});

it('scans the month once if the tip changes during a read', async () => {
  const scan = vi.spyOn(outcomes, 'readOutcomes');
  onTestFinished(() => scan.mockRestore());
  const { chain } = plain.access.core;
  let tip = chain.mainChainAt(chain.tip().height - 1)!;
  const execution = chain.execution(chain.tip());
  const growing = { ...chain, tip: () => tip, finalOnDisk: () => tip, execution: () => execution };
  const read = documentOf(plain, 0, { core: { ...plain.access.core, chain: growing } });
  const first = read();
  tip = chain.tip();
  await Promise.all([first, read()]);
  const heights = scan.mock.calls.map(([, node]) => node.height);
  const visits = heights.map((height) => heights.filter((other) => other === height).length);
  // Once for the running totals, and once for the energy.
  expect(Math.max(...visits)).toBe(2);
});

it.each([1, null])('tells the home of member %s how long its sync will take', async (member) => {
  const syncProgress = () => ({ doneBps: 1299, remainingMs: 1_800_000 });

  const { sync, figures } = await documentOf(plain, member, { syncProgress })();
  expect(sync).toEqual({ percentDone: 12, minutesLeft: 30, isLong: true });
  expect(figures).toBe(member === null ? 'applicant' : 'starting');
});

it('tells a home that it has no peers, or that nothing becomes final', async () => {
  const network = { peers: () => [] } as never;
  const warnings = [{ code: 'FINALITY_STALLED' as const, message: '1 of 10 miners are active', remedy: '' }];
  expect((await documentOf(plain, 1)()).tasks).toEqual([]);
  expect((await documentOf(plain, 1, { network })()).tasks).toEqual(['offline']);
  expect((await documentOf(plain, null, { network })()).tasks).toEqual(['offline']);
  expect((await documentOf(plain, 0, { warnings })()).tasks).toEqual(['unconfirmed']);
});

it('tells a stranded home that alone, also before it has figures', async () => {
  const warnings = [{ code: 'SYNC_STRANDED' as const, message: '', remedy: '' }];
  const nowMs = () => plain.access.core.clockMs() + 86_400_000;

  expect(await documentOf(plain, 0, { warnings, nowMs })()).toMatchObject({
    tasks: ['stranded'],
    prices: [],
  });
  expect((await documentOf(plain, null, { warnings })()).tasks).toEqual(['stranded']);
});

it.each([
  [0, 0.3],
  [500, 0.18],
  [4000, 0.06],
])('values an own surplus of %i Wh an hour at the feed-in price', async (surplusWh, perKwh) => {
  const prices = () => ({ importMicroEurPerKwh: 300_000, exportMicroEurPerKwh: 60_000 });
  const agent = { prices, surplusWh: () => surplusWh } as never;
  expect((await documentOf(plain, 0, { agent })()).prices[0]).toMatchObject({ perKwh });
});

it('tells the household why its battery is not steered', async () => {
  const codes = ['BATTERY_NOT_REPORTING', 'BATTERY_NOT_FOLLOWING', 'BATTERY_NOT_STEERED'];
  const warnings = codes.map((code) => ({ code, message: '', remedy: '' }));
  const { tasks } = await documentOf(plain, 0, { warnings })();
  expect(tasks).toEqual(['battery-silent', 'battery-ignores', 'battery-unsteered']);
});

it("lists the household's own tasks, and no prices on a node that lags", async () => {
  const warning = { message: 'members that owe: p-0001', remedy: '' };
  const warnings = [
    { ...warning, code: 'CREDIT_LOW' as const },
    { ...warning, code: 'READING_SUBSTITUTED' as const },
  ];
  const current = await documentOf(plain, 0, { warnings })();
  expect(current.tasks).toEqual(['meter']);
  expect(current.prices).toHaveLength(96);
  expect(JSON.stringify(current)).not.toContain('p-0001');
  const nowMs = () => plain.access.core.clockMs() + 86_400_000;
  expect(await documentOf(plain, 0, { nowMs })()).toMatchObject({ tasks: ['behind'], prices: [] });
  expect(await documentOf(plain, null)()).toMatchObject({ figures: 'applicant' });
});

it.each([
  ['reports', Number.MAX_SAFE_INTEGER, 'readings-late'],
  ['is silent', 0, 'meter'],
])('names the cause of a substituted reading when the meter %s', async (_, latestMs, task) => {
  const chain = plannedChain([{ flowsWh: [0, 1000] }, { flowsWh: [0, 200], silent: [1] }]);
  const state = tipState(chain.access);
  const warnings = readingWarnings({
    genesis: genesisOf(chain.access),
    state,
    account: 1,
    meterKey: state.member(1).meterKey,
    submitted: null,
    meter: { id: 'main', latestMs, problem: undefined },
  });

  expect((await documentOf(chain, 1, { warnings })()).tasks).toEqual([task]);
});

it("ends with a finished run, and gives the member's saving from its summary", async () => {
  const members = [
    { member: 'p-0001', savingNanoEur: ct(12) },
    { member: 'p-0000', savingNanoEur: ct(-7) },
  ];
  const ending = { run: { steps: 6, saving: { members } } };
  const untilMs = Date.parse('2027-11-01T02:00+01:00');

  expect(await figuresOf(plain, 0, { ending })).toMatchObject({
    run: { fromMs: Date.parse('2027-10-31T20:00+01:00'), untilMs, savingNanoEur: ct(-7) },
    months: [{ untilMs }, { month: '2027-10' }],
    energy: { fromNeighboursWh: 2000, fromGridWh: 4000 },
  });
});
