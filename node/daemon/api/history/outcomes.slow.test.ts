/** Bills worked out by hand. The aggregator sells at 30 ct/kWh and buys at 10, so the pool price is 20 without charges. */

import { parse } from 'csv-parse/sync';
import { describe, expect, it } from 'vitest';
import { signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import { flatTariff } from '../../../chain/market/sharing/testing/community.ts';
import { ask, bid, contract, decree, EUR, TEST_POLICY } from '../../../chain/market/testing/helpers.ts';
import { upgradeFileBody } from '../../../chain/market/upgrade.ts';
import { POSTING_KINDS } from '../../../chain/protocol/membership.ts';
import { factText } from '../../../cli/commands/proof/verify.ts';
import { verifyProof } from '../../../library/proof.ts';
import { certificateText, requireCertificate } from '../../../outputs/proofs/certificate-file.ts';
import { requireProof } from '../../../outputs/proofs/verify.ts';
import { statementHtml } from '../../../outputs/reports/statement/html.ts';
import { statementProofs } from '../../../outputs/reports/statement/proofs.ts';
import { statementCsv, statementLines } from '../../../outputs/reports/statement/text.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import type { RpcClient } from '../../rpc/client.ts';
import { callersOf } from '../testing/access.ts';
import { plannedChain } from '../testing/planned-chain.ts';

const ct = (cents: number) => String(Math.round(cents * 1e7));
const sale = (step: number, price = 200_000) =>
  contract({ step, seller: 0, buyer: 1, energyWh: 1000, price });
const flowsWh = [-1000, 1000];
/** 6 ct/kWh of charges, so the pool price is 17. */
const CHARGED = flatTariff({ networkMicroEurPerKwh: 30_000, leviesMicroEurPerKwh: 20_000, vatBps: 2000 });
const { sharing: _, ...V5_TARIFF } = flatTariff();
const V5 = { version: 5, policy: { tariff: V5_TARIFF } };

/** A statement that reconciles with the ledger, with its lines as "kind cents". */
async function bill({ call }: ReturnType<typeof callersOf>, member: number, fromStep = 0) {
  const statement = await call('prosumer_getStatement', { id: String(member), fromStep });
  expect(statement.residualNanoEur).toBe('0');
  const items = statement.lines.map(({ kind, amountNanoEur }) => `${kind} ${Number(amountNanoEur) / 1e7}`);
  return { ...statement, items };
}

describe('protocol 6', () => {
  it('bills netting, charges and the incentive in every format, with proofs', async () => {
    const tariff = { ...CHARGED, sharedMicroEurPerKwh: 20_000 };
    const chain = plannedChain([{ flowsWh: [-1000, 3000] }], { grantNanoEur: EUR, policy: { tariff } });
    expect((await bill(chain, 0)).items).toEqual(['netting-sale 17']);
    const buyer = await bill(chain, 1);
    expect(buyer).toMatchObject({
      items: ['aggregator-purchase -60', 'netting-purchase -17', 'sharing-charges -6', 'sharing-incentive 2'],
      outcome: { standAloneNanoEur: ct(90), costNanoEur: ct(81), savingNanoEur: ct(9), sharedWh: 1000 },
    });
    for (const text of [statementLines(buyer).join('\n'), statementHtml(buyer)]) {
      expect(text).toMatch(/saving\D+0\.0900 EUR\D+0\.9000 EUR, the same metered flows.*bought by netting/s);
    }
    const rows = parse<Record<string, string>>(statementCsv(buyer), { columns: true });
    expect(rows.map((row) => row.stepSavingNanoEur)).toEqual([ct(9), '', '', '']);

    const { facts } = requireProof((await statementProofs(chain as unknown as RpcClient, buyer)).text);
    expect(new Set(facts.map(({ root }) => root.toHex()))).toEqual(
      new Set(buyer.lines.map((line) => line.receiptId)),
    );
    expect(facts.map((fact) => factText(fact, 'EUR')).join()).toContain(
      'bought 1.000 kWh by netting at 0.1700 EUR/kWh, charges 0.0600',
    );

    const proof = await chain.call('chain_getProof', { settlement: { step: 0, member: '1' } });
    expect(verifyProof(proof).facts).toMatchObject([
      { value: { sharing: { nettedBoughtWh: 1000, chargesNanoEur: ct(6) } } },
    ]);

    const outcome = {
      savingNanoEur: ct(7 + 9),
      sharedWh: 1000,
      nettedWh: 1000,
      members: 2,
      membersWorseOff: 0,
    };
    expect(await chain.call('community_getKpis')).toMatchObject({
      outcome,
      localShareBps: 3333,
      residualWh: 0,
    });
    expect(await chain.call('market_getStep', { step: 0 })).toMatchObject({ outcome });
  });

  it('takes the local share from the meters, not from trades', async () => {
    // The second step's sale is not delivered: 400 of 1,400 imported Wh are shared.
    const chain = plannedChain([{ flowsWh: [-400, 400] }, { flowsWh: [0, 1000], bodies: [sale(1)] }]);
    expect((await chain.call('community_getKpis')).meteredLocalShareBps).toBe(2857);
    expect((await chain.call('community_getKpis', { fromStep: 1 })).meteredLocalShareBps).toBe(0);
  });

  it('shows relief on both sides, and agrees with the savings in the state', async () => {
    const chain = plannedChain([{ flowsWh: [-400, 400] }, { flowsWh: [0, 1000], bodies: [sale(1)] }]);
    expect(await bill(chain, 0, 1)).toMatchObject({
      openingNanoEur: ct(8),
      items: ['contract-sale 20', 'aggregator-purchase -30', 'relief-received 6'],
      outcome: { savingNanoEur: ct(-4), membersWorseOff: 1 },
    });
    expect((await bill(chain, 1, 1)).items).toEqual(['contract-purchase -20', 'relief-paid -6']);
    for (const [member, saving] of chain.state.savingsNanoEur().entries()) {
      expect((await bill(chain, member)).outcome!.savingNanoEur).toBe(String(saving));
    }
  });

  it('shows the bonus and the refund at the end of the day', async () => {
    const steps = Array.from({ length: 24 }, (_, step) =>
      step < 22 ? { flowsWh: [0, 0] } : { flowsWh, bodies: [sale(step)] },
    );
    const policy = {
      objective: 1,
      bonusTiers: [{ threshold: 1, factorBps: 12_500 }],
      tariff: flatTariff({ fundReserveNanoEur: 0n }),
    };
    const chain = plannedChain(steps, { grantNanoEur: EUR, policy });
    // The fund pays 20 x 0.25 and 20 - 20 / 1.25, then splits the other 91 ct.
    expect((await bill(chain, 0, 23)).items).toEqual([
      'contract-sale 20',
      'delivery-bonus 5',
      'fund-refund 45.5',
    ]);
  });

  it("splits a price by the step's own tariff, and not at all without the policy", async () => {
    const policy = { ...TEST_POLICY, tariff: { ...flatTariff({}, 200_000), networkMicroEurPerKwh: 100_000 } };
    const bodies = [decree('policy', { step: 0, sequence: 0 }, { policy, fromStep: 2 })];
    const chain = plannedChain([{ flowsWh: [1000], bodies }, { flowsWh: [1000] }, { flowsWh: [1000] }]);
    expect((await bill(chain, 0)).lines.map(({ tariff }) => tariff?.networkNanoEur)).toEqual([
      '0',
      '0',
      ct(-10),
    ]);

    // A light node has the receipts, but not decrees.
    const { core } = chain.access;
    const block = () => ({ transactions: [] });
    const light = { ...chain.access, core: { ...core, chain: { ...core.chain, block } } };
    const { lines, outcome } = await bill(callersOf(light as unknown as NodeAccess), 0);
    expect(lines.map(({ tariff }) => tariff?.networkNanoEur)).toEqual(['0', '0', undefined]);
    expect(outcome!.standAloneNanoEur).toBe(ct(90));
  });

  it('certifies the auction and compares rules after charges', async () => {
    const order = { step: 2, energyWh: 1000 };
    const bodies = [
      ask({ ...order, account: 0, limit: 100_000 }),
      bid({ ...order, account: 1, limit: 220_000 }),
    ];
    const { call } = plannedChain([{ flowsWh, bodies }], { policy: { tariff: CHARGED } });
    const { certificate } = requireCertificate(
      certificateText(await call('market_getCertificate', { step: 2 })),
    )!;
    expect(certificate).toMatchObject({ tradedWh: 1000, zones: [{ priceMicroEurPerKwh: 160_000 }] });
    const { rules } = await call('market_compareRules', { step: 2 });
    const prices = Object.fromEntries(rules.map((row) => [row.rule, row.meanPriceMicroEurPerKwh]));
    expect(prices).toMatchObject({ kda: 160_000, 'mid-market-rate': 170_000 });
  });
});

it.each([
  [5, V5, ['aggregator-purchase -60', 'correction 10']],
  [6, {}, ['aggregator-sale 10', 'aggregator-purchase -30', 'aggregator-purchase -60', 'correction 30']],
])('counts the loss from a missing reading under protocol %i', async (_version, given, rest) => {
  const steps = [{ flowsWh: [0, 1000] }, { flowsWh, bodies: [sale(1)], silent: [1] }, { flowsWh: [0, 1000] }];
  const buyer = await bill(plannedChain(steps, { ...given, params: { stepNominalMs: 1_800_000 } }), 1);
  // 3 kWh cost 90 ct alone. The contract's kWh was bought at 20 and returned at 10.
  expect(buyer).toMatchObject({
    items: ['aggregator-purchase -30', 'contract-purchase -20', ...rest],
    outcome: { standAloneNanoEur: ct(90), savingNanoEur: ct(-10), sharedWh: 0, estimatedReadings: 2 },
  });
  expect(statementLines(buyer).join('\n')).toMatch(/worse off.*the saving is an estimate/s);
});

it('bills each step of an upgraded chain under its own version', async () => {
  const bodies = [sale(0, 350_000), upgradeFileBody({ version: 6, fromStep: 3 })];
  const chain = plannedChain([{ flowsWh, bodies }, { flowsWh }, { flowsWh }, { flowsWh }], V5);
  expect(await bill(chain, 1)).toMatchObject({
    items: [
      'contract-purchase -35',
      'aggregator-purchase -30',
      'aggregator-purchase -30',
      'netting-purchase -20',
    ],
    outcome: { standAloneNanoEur: ct(120), savingNanoEur: ct(5), sharedWh: 4000, nettedWh: 1000 },
  });
  const upTo = async (toStep: number) => (await chain.call('community_getKpis', { toStep })).outcome;
  expect(await upTo(2)).toMatchObject({ savingNanoEur: ct(20), membersWorseOff: 1 });
  expect(await upTo(3)).toMatchObject({ savingNanoEur: ct(40), membersWorseOff: 0 });
});

it('gives the largest loss and the balance of the fund with the overview', async () => {
  // The buyer pays 35 ct for a kWh that costs 30 stand-alone.
  const { call } = plannedChain([{ flowsWh, bodies: [sale(0, 350_000)] }], { grantNanoEur: EUR });
  expect(await call('community_getOverview')).toMatchObject({
    largestLossNanoEur: ct(5),
    fundNanoEur: ct(100),
  });
  expect(await call('community_getOverview', { member: 'p-0000' })).toMatchObject({
    largestLossNanoEur: '0',
  });
});

it('splits a day into shared and grid energy, and leaves unknown values empty', async () => {
  const { call } = plannedChain([{ flowsWh: [-4000, 1000, 500] }]);
  const { day, outcome } = await call('community_getOverview');
  expect(outcome.savingNanoEur).toBe(ct(30));
  expect(day.map(({ gridWh }) => gridWh)).toEqual([-2500, ...Array(23).fill(null)]);
  const own = await call('community_getOverview', { member: 'p-0001' });
  expect(own.outcome.savingNanoEur).toBe(ct(10));
  expect(own.day[0]).toMatchObject({ sharedWh: 1000, gridWh: 0, loadWh: null, pvWh: null, batteryWh: null });

  const giver = await call('community_getOverview', { member: 'p-0000' });
  expect([own.day[0].netImportWh, giver.day[0].netImportWh]).toEqual([1000, -4000]);
});

it("gives the community's contracts by step, without its trades with the grid", async () => {
  const { call } = plannedChain([{ flowsWh: [-4000, 1500], bodies: [sale(0)] }]);
  const read = async (member) => (await call('community_getOverview', { member })).day[0];

  expect(await read()).toMatchObject({ sharedWh: 1500, tiers: { ownWh: null, p2pWh: 1000 } });
  expect(await read('p-0001')).not.toHaveProperty('tiers');
});

it('gives the energy of the steps that are asked for', async () => {
  const { call } = plannedChain([-1000, -2000, -3000, -4000].map((wh) => ({ flowsWh: [wh, 0] })));
  const { day } = await call('community_getOverview', { toStep: 2, steps: 2 });
  expect(day.map(({ step, gridWh }) => [step, gridWh])).toEqual([
    [1, -2000],
    [2, -3000],
  ]);
});

it('shows only the steps of a finished run, unless a caller names later ones', async () => {
  const { access } = plannedChain([1000, 2000, 4000].map((wh) => ({ flowsWh: [-wh, wh] })));
  const run = { steps: 2, blocksMined: 9, blocksStale: 1, saving: null };
  const { call } = callersOf({ ...access, ending: { run, areReorgsKnown: true, reorgs: [] } });

  const { day, outcome } = await call('community_getOverview');
  expect([day.map(({ sharedWh }) => sharedWh), outcome.sharedWh]).toEqual([[1000, 2000], 3000]);
  expect(await call('community_getKpis')).toMatchObject({ toStep: 1, settledSteps: 2, outcome });
  expect(await call('prosumer_getStatement', { id: 'p-0000' })).toMatchObject({ toStep: 1 });
  expect(await call('market_getStep')).toMatchObject({ step: 1 });
  expect((await call('price_getHistory')).items.map(({ step }) => step)).toEqual([1, 0]);

  expect(await call('community_getKpis', { toStep: 2 })).toMatchObject({ outcome: { sharedWh: 7000 } });
});

it('counts a posted penalty or reward in the step that it answers, however late it is booked', async () => {
  const post = (step: number, sequence: number, untilStep: number, penalty: number) => {
    const common = { reference: 0n, fromStep: untilStep - 1, untilStep, importWh: 0, exportWh: 0 };
    const entries = [
      { kind: POSTING_KINDS.indexOf('penalty'), account: 0, amountNanoEur: BigInt(ct(penalty)), ...common },
      { kind: POSTING_KINDS.indexOf('reward'), account: 1, amountNanoEur: BigInt(ct(1)), ...common },
    ];
    return decree('post', { step, sequence }, { entries });
  };
  const bodies = [post(9, 0, 4, 5)];
  const { access, call } = plannedChain([
    { flowsWh: [1000, 0], bodies },
    ...Array(17).fill({ flowsWh: [1000, 0] }),
  ]);
  await access.submit(signTransaction(access.core.chain.rules, post(24, 1, 5, 20)));

  // The two postings lie between different records of the totals, and statements keep their booked steps.
  const { lines } = await call('prosumer_getStatement', { id: '0', toStep: 18 });
  const [first, second] = lines.filter(({ kind }) => kind === 'penalty');
  expect([first!.step, second!.step]).toEqual([4, 18]);
  expect(second!.blockHeight - first!.blockHeight).toBeGreaterThan(64);

  const ranges = [
    [0, 2, 0, 0],
    [0, 3, 5, 1],
    [3, 4, 25, 2],
    [4, 4, 20, 1],
    [5, 18, 0, 0],
    [0, 18, 25, 2],
  ];
  for (const [fromStep, toStep, penalties, rewards] of ranges) {
    // The released fields keep their values.
    expect(await call('community_getKpis', { fromStep, toStep })).toMatchObject({
      figures: { penaltiesNanoEur: ct(penalties), rewardsNanoEur: ct(rewards) },
      penaltiesNanoEur: '0',
      bonusesNanoEur: '0',
    });
  }

  const run = { steps: 4, blocksMined: 9, blocksStale: 0, saving: null };
  const opened = callersOf({ ...access, ending: { run, areReorgsKnown: true, reorgs: [] } });
  expect((await opened.call('community_getKpis')).figures!.penaltiesNanoEur).toBe(ct(5));
});

it('a statement of protocol 7 shows each levy and reward with its energy and rate', async () => {
  const rates = {
    importLevyMicroEurPerKwh: 200_000,
    exportLevyMicroEurPerKwh: 50_000,
    sharedRewardMicroEurPerKwh: 10_000,
  };
  const bodies = [
    decree('announce', { step: 0, sequence: 0 }, { entries: [2, 3].map((step) => ({ step, ...rates })) }),
  ];
  const steps = [
    { flowsWh: [0, 0], bodies },
    { flowsWh: [0, 0] },
    { flowsWh: [-1000, 3000] },
    { flowsWh: [-2000, 0] },
  ];
  const chain = plannedChain(steps, { version: 7, policy: { objective: 0, tariff: CHARGED } });
  const [seller, buyer] = [await bill(chain, 0), await bill(chain, 1)];
  expect(seller.items).toEqual(expect.arrayContaining(['shared-reward 1', 'export-levy -10']));
  expect(buyer.lines.find(({ kind }) => kind === 'import-levy')).toMatchObject({
    energyWh: 2000,
    priceMicroEurPerKwh: 200_000,
    amountNanoEur: ct(-40),
  });
  // Alone 90; now 60 + 17 + 6 of charges + 40 of levy - 1 of reward.
  expect(buyer.outcome).toMatchObject({ savingNanoEur: ct(-32) });

  const { day } = await chain.call('community_getOverview', { toStep: 2, steps: 2 });
  expect(Object.values(day[0].rates)).toEqual([0, 0, 0]);
  expect(day[1].rates).toEqual(rates);
});
