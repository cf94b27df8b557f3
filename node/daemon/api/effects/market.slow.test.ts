import { describe, expect, it } from 'vitest';
import { ask, bid } from '../../../chain/market/testing/helpers.ts';
import { jsonOf } from '../../rpc/codec.ts';
import { queriesOf } from '../queries.ts';
import { plannedChain } from '../testing/planned-chain.ts';
import {
  createNode,
  getBlock,
  identify,
  toCalendarMs,
  toClockMs,
  toNanoEur,
} from '../testing/small-market.ts';

const { call, refuse } = createNode();

describe('market_getStep', () => {
  it("gives a step's windows, observations and results", async () => {
    expect(await call('market_getStep', { step: 0 })).toMatchObject({
      wholesaleMicroEurPerKwh: 90_000,
      temperatureCentiC: 1250,
      isObserved: true,
    });
    expect(await call('market_getStep', { step: 1 })).toMatchObject({
      calendarMs: toCalendarMs(1),
      ordersFromMs: toClockMs(-1),
      deliveryFromMs: toClockMs(1),
      deliveryUntilMs: toClockMs(2),
      readingsUntilMs: toClockMs(3),
      orders: 5,
      isObserved: false,
      zonePrices: [{ zone: 0, priceMicroEurPerKwh: 170_000 }],
      settlementBlockHash: getBlock(33).idHex,
    });
  });

  it.each([
    [8, 'waiting', 'orders'],
    [10, 'orders', 'delivery'],
    [11, 'delivery', 'readings'],
    [12, 'readings', 'settlement'],
  ])('as step %i begins, step 10 goes from %s to %s', async (step, ...phases) => {
    for (const [i, phase] of phases.entries()) {
      const node = createNode({ core: { clockMs: () => toClockMs(step) - 1 + i } });
      expect((await node.call('market_getStep', { step: 10 })).phase).toBe(phase);
    }
  });
});

it('the order book merges equal prices, leaves out cancelled orders and cuts both sides', async () => {
  const offers = [
    [20, 1],
    [10, 2],
    [30, 4],
    [20, 8],
    [20, 0],
  ];
  const orders = () =>
    [0, 1].flatMap((side) =>
      offers.map(([limitMicroEurPerKwh, energyWh]) => ({ side, limitMicroEurPerKwh, energyWh })),
    );
  const node = createNode({ state: { orders } });
  const merged = { priceMicroEurPerKwh: 20, energyWh: 9, orders: 2 };

  expect(await node.call('market_getOrderBook', { depth: 2 })).toMatchObject({
    bids: [{ priceMicroEurPerKwh: 30, energyWh: 4 }, merged],
    asks: [{ priceMicroEurPerKwh: 10, energyWh: 2 }, merged],
  });
  expect((await node.call('market_getStep', { step: 6 })).orders).toBe(8);
});

it('market_getOrders lists orders by member, and contracts with their parties', async () => {
  expect(await call('market_getOrders', { step: 1 })).toMatchObject({
    rule: 'kda',
    orders: [
      { account: 'p-0000', side: 'sell', limitMicroEurPerKwh: 120_000, filledWh: 1500 },
      { account: 'p-0001', side: 'buy', limitMicroEurPerKwh: 220_000, filledWh: 1500 },
      { account: 'p-0002', sequence: 1, neighbourhood: 0, energyWh: 700, filledWh: 0 },
      { account: 'p-0003', sequence: 0 },
      { account: 'p-0003', sequence: 1 },
    ],
  });
  expect((await call('market_getOrders', { step: 0 })).contracts).toMatchObject([
    { seller: 'p-0000', buyer: 'p-0001', energyWh: 1000, priceMicroEurPerKwh: 150_000 },
  ]);
});

it('market_compareRules measures gains against the limits', async () => {
  const { rules } = await call('market_compareRules', { step: 1 });

  // 1.5 kWh at 20 ct, between limits of 12 and 22.
  expect(rules.find(({ rule }) => rule === 'mid-market-rate')).toMatchObject({
    inForce: false,
    trades: 1,
    buyersGainNanoEur: toNanoEur(3),
    sellersGainNanoEur: toNanoEur(12),
    networkFeesNanoEur: '0',
    fundNanoEur: '0',
  });
  expect(rules[0]).toMatchObject({ inForce: true, zonePrices: [{ zone: 0, priceMicroEurPerKwh: 170_000 }] });
});

it('market_getTariff prices the next step to clear', async () => {
  expect(await call('market_getTariff')).toMatchObject({
    step: 6,
    buyMicroEurPerKwh: 300_000,
    sellMicroEurPerKwh: 100_000,
  });
});

it('market_listOpenSteps lists the steps in their order window, with their times and prices', async () => {
  const tariff = { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 };
  expect(await call('market_listOpenSteps')).toMatchObject({
    items: [6, 7].map((step) => ({ step, calendarMs: toCalendarMs(step), tariff })),
    isSealed: false,
  });
});

describe('market_submitOrder', () => {
  const terms = { step: 7, account: 1, energyWh: 750, limit: 180_000 };
  const params = { energyWh: 750, limitMicroEurPerKwh: 180_000, side: 'sell' };
  const listAsks = (...sequences) => sequences.map((sequence) => ask({ ...terms, sequence }));

  it.each([
    ['nothing', [], 7, 1],
    ["another member's order", [bid({ ...terms, account: 2, sequence: 1 })], 7, 1],
    ['a gap in its numbers', listAsks(1, 3), 7, 2],
    ["all numbers but the agent's", listAsks(1, 2, 3), 7, 0],
    ['an order on the other side', [bid(terms)], 6, 2],
  ])('chooses step and number with %s pending', async (_, pending, step, sequence) => {
    const node = createNode({ pending });
    const order = ask({ ...terms, step, sequence });

    expect(await node.call('market_submitOrder', params)).toMatchObject({
      id: identify(order),
      step,
      sequence,
    });
    expect(node.sent).toEqual([order]);
  });

  it('refuses a side that no open step takes', async () => {
    const node = createNode({ pending: listAsks(1) });
    expect(await node.refuse('market_submitOrder', { ...params, side: 'buy' })).toBe('ORDER_WINDOW_CLOSED');
  });
});

describe('community_getKpis', () => {
  it('gives the figures of the settled steps', async () => {
    // Members pay 15 + 25.5 + 12.5 ct for trades, 6 for netting and 81 to the aggregator, who pays them 4.
    expect(await call('community_getKpis')).toMatchObject({
      toStep: 5,
      settledSteps: 4,
      importWh: 6000,
      exportWh: 3700,
      communityPriceMicroEurPerKwh: 233_333,
      figures: {
        meteredStandAloneNanoEur: toNanoEur(180 - 37),
        settledCostNanoEur: toNanoEur(77),
        meteredSavingNanoEur: toNanoEur(66),
        meteredWorseOff: 0,
        sharedWh: 3300,
        meteredLocalShare: 0.55,
        boughtContractWh: 1000,
        boughtAuctionWh: 2000,
        nettedWh: 300,
        boughtGridWh: 2700,
        soldGridWh: 400,
      },
      balances: {
        membersNanoEur: toNanoEur(-77),
        aggregatorNanoEur: toNanoEur(77),
        networkOperatorNanoEur: '0',
        fundNanoEur: toNanoEur(100),
        treasuryNanoEur: toNanoEur(-100),
      },
    });
  });

  it('keeps the kinds of payments apart, and adds them up in the summary fields', async () => {
    const node = createNode();
    const { steps } = await queriesOf(node.access).walk.digest(getBlock(27));
    const paid = {
      feesOnTradesNanoEur: 1n,
      sharingChargesNanoEur: 2n,
      bonusesNanoEur: 4n,
      rewardsNanoEur: 8n,
      penaltiesNanoEur: 16n,
      leviesNanoEur: 32n,
      refundsNanoEur: 64n,
    };
    Object.assign(steps.get(0), paid, { marginNanoEur: 128n });

    expect(await node.call('community_getKpis')).toMatchObject({
      figures: jsonOf(paid),
      feesNanoEur: '3',
      bonusesNanoEur: '12',
      penaltiesNanoEur: '176',
    });
  });

  it.each([
    [{ toStep: 0 }, 20],
    [{ fromStep: 1, toStep: 2 }, 12],
    [{ fromStep: 5 }, 1],
  ])('counts the blocks of %j', async (range, blocks) => {
    expect((await call('community_getKpis', range)).blocksPerMiner).toEqual([{ member: 'p-0000', blocks }]);
  });
});

it('community_getOverview ends at the last settled step', async () => {
  const { day } = await call('community_getOverview', { steps: 2 });
  expect(day).toMatchObject([2, 3].map((step) => ({ step, calendarMs: toCalendarMs(step) })));
});

describe('predictions', () => {
  it.each([
    [{ limit: 3 }, [3, 2, 1], 0],
    [{ limit: 4 }, [3, 2, 1, 0], null],
    [{ limit: 1, toStep: 2 }, [2], 1],
    [{ toStep: 0 }, [0], null],
  ])('with %j are listed as %j, then %s', async (params, steps, next) => {
    for (const method of ['audit_list', 'price_getHistory']) {
      const { items, nextToStep } = await call(method, params);
      expect([items.map((item) => item.step ?? item.issuedStep), nextToStep]).toEqual([steps, next]);
      expect(items.map(({ calendarMs }) => calendarMs)).toEqual(steps.map(toCalendarMs));
    }
  });

  it.each([
    [{ fromStep: 1, toStep: 2 }, 1, 2, 2],
    [{ toStep: 0 }, 0, 0, 1],
    [{ steps: 3 }, 1, 3, 3],
    [{ fromStep: 4 }, null, null, 0],
  ])('with %j are verified from step %s to %s', async (params, fromStep, toStep, steps) => {
    expect(await call('audit_verify', params)).toMatchObject({
      fromStep,
      toStep,
      steps,
      predictions: 5 * steps,
    });
  });

  it('are shown as their receipts have them', async () => {
    const { hash: blockHash, receipts } = await call('chain_getBlock', { height: 45 });
    const [community, , own] = receipts.predictions;
    const { firstTargetStep, inputsRoot } = community;
    const step = firstTargetStep + 13;
    const point = {
      step,
      calendarMs: toCalendarMs(step),
      priceMicroEurPerKwh: own.pricesMicroEurPerKwh[13],
      confidenceBps: own.confidencesBps[13],
    };

    expect((await call('price_getForecast', { member: '1' })).points[13]).toEqual(point);
    expect(await call('price_explain', { member: '1', step })).toMatchObject({
      ...point,
      member: 'p-0001',
      issuedStep: 3,
      blockHeight: 45,
      blockHash,
    });
    expect((await call('audit_list')).items).toMatchObject([
      { firstTargetStep, inputsRoot, blockHash, priceMicroEurPerKwh: community.pricesMicroEurPerKwh[0] },
      { blockHeight: 39, final: false },
      { blockHeight: 33, final: true },
      { settledMicroEurPerKwh: 250_000 },
    ]);
  });

  it('are explained for the 24 steps of the chosen issue', async () => {
    const { step: first, issuedStep } = await call('price_explain', { issuedStep: 1 });

    expect(issuedStep).toBe(1);
    expect((await call('price_explain', { issuedStep, step: first + 23 })).step).toBe(first + 23);
    for (const step of [first - 1, first + 24]) {
      expect(await refuse('price_explain', { issuedStep, step })).toBe('PREDICTION_NOT_FOUND');
    }
  });

  it('stand beside what was observed and paid', async () => {
    expect((await call('price_getHistory', { toStep: 0 })).items).toMatchObject([
      {
        priceMicroEurPerKwh: 250_000,
        wholesaleMicroEurPerKwh: 90_000,
        temperatureCentiC: 1250,
        demandWh: 3000,
      },
    ]);
    expect(await call('price_getCurrent', { member: '0' })).toMatchObject({
      member: 'p-0000',
      settled: { step: 3, priceMicroEurPerKwh: null },
    });
  });

  it('are compared with the same time a day earlier, over the latest steps only', async () => {
    // Sharing lowers the price from 30 to 20 ct in step 3 alone.
    const days = plannedChain(
      Array.from({ length: 28 }, (_, step) => ({ flowsWh: [step === 3 ? -1000 : 0, 1000] })),
    );
    const { fromStep, toStep, horizons } = await days.call('price_getAccuracy', { member: '1', steps: 2 });

    expect([fromStep, toStep]).toEqual([26, 27]);
    expect(horizons[0]).toMatchObject({
      predictions: 2,
      last: { maeMicroEurPerKwh: 0 },
      sameTimePredictions: 2,
      sameTime: { maeMicroEurPerKwh: 50_000 },
      modelSameTime: horizons[0].model,
    });
  });
});
