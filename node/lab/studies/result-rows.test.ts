/**
 * One whole row of each CSV file of a run. Both kinds of run get the same two invented steps, and every expected value
 * is calculated by hand.
 *
 * In each step Roof exports 1,900 Wh, and Flat imports 2,200 Wh. Flat pays, in thousandths of a euro:
 *
 *   auction   1,500 Wh at 0.12   180, a fee of 15, less a bonus of 2       193
 *   pool        400 Wh at 0.19   76, and charges of 4                       80
 *   grid        300 Wh at 0.30   90, a penalty of 9, and a levy of 0.6      99.6
 *   less a bonus of 3, a reward of 8, relief of 7 - 1 and a refund of 0.5  -17.5
 *                                                                          355.1, and 20 to its own supplier
 */
import { parse } from 'csv-parse/sync';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { loadCommunity } from '../../inputs/community/file/load.ts';
import { meterCsv, writeCommunity } from '../../inputs/community/file/testing/files.ts';
import { createEmptyData } from '../../outputs/reports/chain/collect.ts';
import { pricedSteps } from '../../outputs/reports/chain/kpis.ts';
import { summariseRegulator } from '../../outputs/reports/regulator.ts';
import { formatChainFiles, measureChain } from './chain-results.ts';
import { studyCommunity } from './market/community.ts';
import * as market from './market/run.ts';
import { summariseStudy } from './summary.ts';

const MILLI = 1_000_000;
const nanoEur = (milliEur) => String(Math.round(milliEur * MILLI));
const inBothSteps = (list) => [0, 1].flatMap((step) => list(step).map((entry) => ({ step, ...entry })));

const TRADE = { buyer: 'p-0001', sellerBonusNanoEur: '0', marketTimeMs: 5000 };
const TRADES = [
  {
    ...{ ...TRADE, sequence: 0, kind: 'AUCTION', seller: 'p-0000' },
    ...{ energyWh: 1500, priceMicroEurPerKwh: 120_000 },
    ...{ feeNanoEur: nanoEur(15), buyerBonusNanoEur: nanoEur(2), penaltyNanoEur: '0' },
  },
  {
    ...{ ...TRADE, sequence: 1, kind: 'GRID_BUY', seller: 'aggregator' },
    ...{ energyWh: 300, priceMicroEurPerKwh: 300_000 },
    ...{ feeNanoEur: '0', buyerBonusNanoEur: '0', penaltyNanoEur: nanoEur(9) },
  },
];

const COUNTERS = { correctedWh: 0, p2pSteps: 3, gridSteps: 2, bonusBps: 10_200, penaltyBps: 11_000 };
const SHARING = {
  ...{ metering: 'exact', nettedBoughtWh: 0, nettedSoldWh: 0, sharedWh: 1900, deliveredWh: 1400 },
  ...{
    avoidableWh: 250,
    poolMicroEurPerKwh: 190_000,
    buyMicroEurPerKwh: 300_000,
    sellMicroEurPerKwh: 80_000,
  },
  ...{ chargesNanoEur: '0', bonusNanoEur: '0', incentiveNanoEur: '0' },
  ...{ reliefNanoEur: '0', reliefPaidNanoEur: '0', refundNanoEur: '0' },
};
const LINES = [
  {
    ...{ member: 'p-0000', importWh: 0, exportWh: 1900, boughtWh: 0, soldWh: 1500, ...COUNTERS },
    sharing: { ...SHARING, nettedSoldWh: 400 },
  },
  {
    ...{ member: 'p-0001', importWh: 2200, exportWh: 0, boughtWh: 1500, soldWh: 0, ...COUNTERS },
    sharing: {
      ...{ ...SHARING, nettedBoughtWh: 400, chargesNanoEur: nanoEur(4), bonusNanoEur: nanoEur(3) },
      ...{ reliefNanoEur: nanoEur(7), reliefPaidNanoEur: nanoEur(1), refundNanoEur: nanoEur(0.5) },
    },
    incentives: { sharedRewardMicroEurPerKwh: 5000, levyNanoEur: nanoEur(0.6), rewardNanoEur: nanoEur(8) },
  },
];

const ROOF = { loadWh: 500, pvWh: 2400, storedWh: 0 };
const FLAT = { loadWh: 2600, pvWh: 100, storedWh: 4200 };
const FLOWS = {
  'p-0000': { ...ROOF, standAlone: { ...ROOF, netWh: -1900, uncontrolledWh: -1900, exogenous: ROOF } },
  'p-0001': {
    ...FLAT,
    standAlone: {
      ...FLAT,
      storedWh: 4000,
      netWh: 2000,
      uncontrolledWh: 2300,
      exogenous: { ...FLAT, pvWh: 150 },
    },
    offChain: {
      ...{ costNanoEur: 20_000_000n, gridOnlyNanoEur: 22_000_000n, standAloneNanoEur: 25_000_000n },
      ...{ uncontrolledNanoEur: 26_000_000n, nettedNanoEur: 21_000_000n, incentiveNanoEur: 0n },
    },
  },
};

/** Step 0 begins at noon in California. Blocks 2 and 5 settle the steps. */
function describeRun() {
  const load = { file: 'load.csv', column: 'energy_kwh' };
  const members = [
    { name: 'Roof', load, pv: { kwp: 5 } },
    { name: 'Flat', load, pv: { kwp: 1.5 }, battery: { kwh: 6 } },
  ];
  const files = { 'load.csv': meterCsv([2, 2], 60, '2024-06-10T12:00Z') };
  const source = loadCommunity(writeCommunity(members, files));
  const community = studyCommunity({ preset: 'demo', config: null, seed: '1', steps: 2, community: source });

  const data = {
    ...createEmptyData(),
    blocks: [1, 2, 3, 4, 5].map((height) => ({
      ...{ height, hash: `000a${height}`, leadingZeros: 3, author: `p-000${height % 2}` },
      ...{ timestampMs: Date.parse('2027-01-03T08:00Z') + 2000 * height, transactions: 10 * height },
    })),
    prosumers: community.genesis.members.map((member, i) => ({ ...member, id: `p-000${i}` })),
    orders: inBothSteps(() => [
      { account: 'p-0000', side: 'sell', energyWh: 1500, limitMicroEurPerKwh: 100_000 },
      { account: 'p-0001', side: 'buy', energyWh: 1500, limitMicroEurPerKwh: 250_000 },
    ]),
    clearings: inBothSteps(() => [{ wholesaleMicroEurPerKwh: 115_000 }]),
    // A full run writes the ids that the node gives, and a study computes them.
    trades: inBothSteps((step) =>
      TRADES.map((trade, i) => ({ ...trade, id: step === 1 && i === 0 ? TRADE_ROW.id : 'other' })),
    ),
    settlements: inBothSteps((step) => LINES.map((line) => ({ ...line, height: 2 + 3 * step }))),
  };
  const chain = { ...community, community: source, data, flowsOf: (member) => FLOWS[member], steps: 2 };
  return { community, chain, settled: pricedSteps(data, chain) };
}

async function writeFullRun() {
  const { chain, settled } = describeRun();
  const finished = {
    ...chain,
    optimum: false,
    calendar: {
      startMs: Date.parse('2024-06-10T19:00Z'),
      stepMs: 3_600_000,
      timeZone: 'America/Los_Angeles',
    },
    powers: [0.4, 0.6].map((hashPower, i) => ({ member: `p-000${i}`, hashPower })),
  };
  return formatChainFiles(finished, await measureChain(finished, settled, { references: {} }));
}

async function writeStudy() {
  const { community, settled } = describeRun();
  const runStudy = vi.spyOn(market, 'runStudy').mockImplementation(async ({ onStep }) => {
    for (const step of settled) onStep(step);
    return {};
  });
  onTestFinished(() => runStudy.mockRestore());

  const files = {};
  const write = (name, text) => Object.assign(files, { [name]: (files[name] ?? '') + text });
  await summariseStudy(community, { write, optimum: false }, new AbortController().signal);
  return files;
}

const readRows = (text) => parse(text, { columns: true });

const TRADE_ROW = {
  // The SSZ root of the trade's twelve fields as docs/protocol.md encodes them, from Python's hashlib.
  id: '1b22d94bbaf0000011e650c7667b5d488be85668524c909ec58a439e8a336847',
  step: '1',
  step_start_utc: '2024-06-10T20:00:00.000Z',
  kind: 'AUCTION',
  seller: 'p-0000',
  buyer: 'p-0001',
  energy_wh: '1500',
  price_micro_eur_per_kwh: '120000',
  network_fee_nano_eur: '15000000',
  energy_kwh: '1.5',
  price_per_kwh: '0.12',
  seller_name: 'Roof',
  buyer_name: 'Flat',
};

const PROSUMER_ROW = {
  hour: '13',
  id: 'p-0001',
  pv_capacity: '1.5',
  pv_generation: '0.1',
  load: '2.6',
  battery_capacity: '6',
  battery_level: '4.2',
  imbalance: '2.2',
  money_balance: '-0.710200000',
  trading_price: '0.25',
  neighbourhood: 'Elm Street',
  bonus: '1.02',
  penalty: '1.1',
  p2p_exchanges: '3',
  agg_exchanges: '2',
  market_price: '0.115',
  transactions: JSON.stringify([
    { sender: 'p-0000', receiver: 'p-0001', amount: 1.5, price_per_kWh: 0.12, type: 'AUCTION', hour: 13 },
    { sender: 'aggregator', receiver: 'p-0001', amount: 0.3, price_per_kWh: 0.3, type: 'GRID_buy', hour: 13 },
  ]),
  step: '1',
  step_start_utc: '2024-06-10T20:00:00.000Z',
  pv_capacity_wp: '1500',
  battery_capacity_wh: '6000',
  import_wh: '2200',
  export_wh: '0',
  bought_from_members_wh: '1500',
  sold_to_members_wh: '0',
  bought_from_aggregator_wh: '300',
  sold_to_aggregator_wh: '0',
  money_balance_nano_eur: nanoEur(-2 * 355.1),
  trading_price_micro_eur_per_kwh: '250000',
  market_price_micro_eur_per_kwh: '115000',
  bonus_bps: '10200',
  penalty_bps: '11000',
  reading_substituted: '0',
  bonus_nano_eur: nanoEur(2 + 3 + 8),
  penalty_nano_eur: nanoEur(9 + 0.6),
  network_fee_nano_eur: nanoEur(15),
  pv_generation_wh: '100',
  load_wh: '2600',
  battery_level_wh: '4200',
  netted_bought_wh: '400',
  netted_sold_wh: '0',
  shared_wh: '1900',
  delivered_wh: '1400',
  avoidable_wh: '250',
  corrected_wh: '0',
  metering: 'exact',
  grid_buy_micro_eur_per_kwh: '300000',
  grid_sell_micro_eur_per_kwh: '80000',
  pool_price_micro_eur_per_kwh: '190000',
  sharing_charges_nano_eur: nanoEur(4),
  loss_protection_nano_eur: nanoEur(7 - 1),
  refund_nano_eur: nanoEur(0.5),
  cost_nano_eur: nanoEur(355.1),
  stand_alone_cost_nano_eur: nanoEur(2000 * 0.3 + 25),
  saving_nano_eur: nanoEur(625 - 355.1 - 20),
  stand_alone_basis: 'own-home',
  name: 'Flat',
  off_chain_cost_nano_eur: nanoEur(20),
  levy_nano_eur: nanoEur(0.6),
  shared_reward_nano_eur: nanoEur(8),
  // The chain holds a home's place to two decimals.
  latitude: '34.09',
  longitude: '-117.44',
  status: 'active',
  bid_reference_price: '0.115',
  unpaid_reward_nano_eur: nanoEur(1900 * 0.005 - 8),
};

/** Both steps together. */
const SAVINGS_ROW = {
  member: 'p-0001',
  name: 'Flat',
  currency: 'EUR',
  stand_alone_cost: '1.250000000',
  community_cost: '0.750200000',
  saving: '0.499800000',
  incentive: '',
  // 1 - 300 / 2,600, and 1 - 2,000 / 2,600.
  self_sufficiency: '0.8846',
  stand_alone_self_sufficiency: '0.2308',
  load_known: 'true',
  load_kwh: '5.200',
  pv_kwh: '0.200',
  received_kwh: '3.800',
  supplied_kwh: '0.000',
  // 2.3 kWh at 0.30, and 0.026.
  uncontrolled_cost: '1.432000000',
  own_devices_gain: '0.182000000',
  stored_difference_kwh: '0.200',
  curtailed_kwh: '0.100',
  stored_difference_value: '0.038000000',
  // 1.9 kWh at 0.19, 0.4 kWh at 0.30, and 0.021.
  netted_cost: '1.004000000',
  gain_over_netted: '0.253800000',
  saving_with_stores: '0.537800000',
  stored_value_uncertainty: '0.022000000',
  loss: 'none',
};

describe.each([
  ['a full run', writeFullRun],
  ['a market-only study', writeStudy],
])('%s', (_, writeFiles) => {
  it('writes trades.csv, prosumer_stats.csv, savings.csv and shared_energy.csv', async () => {
    const files = await writeFiles();

    expect(readRows(files['trades.csv'])[2]).toEqual(TRADE_ROW);
    expect(readRows(files['prosumer_stats.csv'])[3]).toEqual(PROSUMER_ROW);
    expect(readRows(files['savings.csv'])[1]).toEqual(SAVINGS_ROW);
    expect(readRows(files['shared_energy.csv'])[13]).toEqual({
      month: '2024-06',
      hour: '13',
      shared_kwh: '1.900',
    });
  });
});

it('writes blockchain_stats.csv and kpis.csv of a full run', async () => {
  const files = await writeFullRun();

  expect(readRows(files['blockchain_stats.csv'])[1]).toEqual({
    hour: '13',
    all_competitors: '["p-0000","p-0001"]',
    all_powers: '[0.4,0.6]',
    winner_miner: 'p-0001',
    winner_power: '0.6',
    num_pending_transactions: String(30 + 40 + 50),
    step: '1',
    step_start_utc: '2024-06-10T20:00:00.000Z',
    settled_at_height: '5',
    block_hash: '000a5',
    block_time_utc: '2027-01-03T08:00:10.000Z',
    leading_zeros_hex: '3',
    blocks_since_previous_step: '3',
    market_price_micro_eur_per_kwh: '115000',
    traded_between_members_wh: '1500',
  });

  const kpis = readRows(files['kpis.csv']);
  expect(kpis).toContainEqual({ kpi: 'gridImportWh', value: '600', unit: 'Wh', note: '' });
  expect(kpis).toContainEqual({
    kpi: 'proofBytes',
    value: '',
    unit: 'B',
    note: expect.stringContaining('requires mined blocks'),
  });
});

it('writes steps.csv and members.csv of a market-only study', async () => {
  const files = await writeStudy();

  expect(readRows(files['steps.csv'])[1]).toEqual({
    step: '1',
    step_start_utc: '2024-06-10T20:00:00.000Z',
    local_wh: '1500',
    grid_bought_wh: '300',
    grid_sold_wh: '0',
    wholesale_micro_eur_per_kwh: '115000',
    grid_buy_micro_eur_per_kwh: '300000',
    grid_sell_micro_eur_per_kwh: '80000',
    bonus_nano_eur: nanoEur(13),
    penalty_nano_eur: nanoEur(9.6),
    mean_stored_wh: '2100',
    mean_pv_wh: '1250',
    mean_load_wh: '1550',
    netted_wh: '400',
    shared_wh: '1900',
  });

  const twice = (milliEur) => nanoEur(2 * milliEur);
  expect(readRows(files['members.csv'])[1]).toEqual({
    member: 'p-0001',
    neighbourhood: 'Elm Street',
    pv_wp: '1500',
    battery_wh: '6000',
    cost_nano_eur: twice(355.1 + 20),
    grid_only_nano_eur: twice(2200 * 0.3 + 22),
    savings_nano_eur: twice(625 - 375.1),
    without_battery_nano_eur: twice(2500 * 0.3),
    market_gain_nano_eur: twice(1500 * (0.3 - 0.12) - 15),
    forecast_loss_nano_eur: '0',
    bonus_nano_eur: twice(13),
    penalty_nano_eur: twice(9.6),
    bought_from_members_wh: '3000',
    bought_from_aggregator_wh: '600',
    sold_to_aggregator_wh: '0',
    stand_alone_cost_nano_eur: twice(625),
    netting_gain_nano_eur: twice(400 * (0.3 - 0.19)),
    sharing_charges_nano_eur: twice(4),
    loss_protection_nano_eur: twice(6),
    refund_nano_eur: twice(0.5),
    battery_cost_nano_eur: twice((2200 - 2000) * 0.3),
    name: 'Flat',
    off_chain_gain_nano_eur: twice(25 - 20),
    own_devices_gain_nano_eur: twice(2300 * 0.3 + 26 - 625),
  });
});

it('counts what a suspended home still traded with other homes', async () => {
  const { chain, settled } = describeRun();
  chain.data.sanctions = [
    { member: 'p-0001', kind: 'suspension', causeStep: null, fromStep: 0, untilStep: 1 },
  ];

  const { summary } = await measureChain({ ...chain, optimum: false }, settled, {
    references: {},
    effect: null,
  });
  expect(summary.regulator.suspendedTrade).toEqual({ trades: 1, energyWh: 1500 });
  expect(summariseRegulator(summary.regulator)).toContainEqual(expect.stringContaining('kept 1 trade (1.5'));
});
