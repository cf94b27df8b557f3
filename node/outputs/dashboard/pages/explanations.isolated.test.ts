/** The pages say what a figure rests on, and show nothing as a value that they do not know. */
import { createElement } from 'react';
import { describe, expect, it, vi } from 'vitest';
import { METHODS } from '../../../daemon/rpc/schema/methods.ts';
import { Await } from '../app/parts.tsx';
import { RpcFailure } from '../rpc/client.ts';
import { render } from '../testing/render.ts';
import { OwnSaving, WorseOffHomes } from './home-savings.tsx';
import { BlockContents } from './ledger/block-contents.tsx';
import { LivePage } from './live/live-page.tsx';
import MapPage from './map/map-page.tsx';
import { OrderTarget } from './market/order-target.tsx';
import { LiveMeter } from './member/live-meter.tsx';
import MemberPage from './member/member-page.tsx';
import PricesPage from './prices/prices-page.tsx';
import RegulatorPage from './regulator/regulator-page.tsx';

vi.mock('../rpc/live.ts', () => ({ useLive: () => ({ blocks: [] }) }));
vi.mock('../rpc/meter.ts', async (original) => ({ ...(await original()), useReadings: () => [] }));
vi.mock('../app/token.tsx', () => ({ useHasToken: () => false, TokenNote: () => null }));
vi.stubGlobal('location', { origin: 'http://node.invalid', search: '' });

const IMPORT_RULE =
  'The import levy is paid on metered import that is not shared, even if it was bought from a neighbour, and on all of an estimate or a late reading.';
const EXPORT_RULE =
  'The export levy is paid on metered export that is not shared, even if it was sold to a neighbour, and on all of a late reading.';
const FAILED = new RpcFailure('RPC_ERROR', 'the disk failed', 'check it');

const EXAMPLES = Object.fromEntries(
  Object.entries(METHODS).map(([name, { example }]) => [name, example().result]),
);
const vary = (method, change) => ({ [method]: { ...EXAMPLES[method], ...change } });

const createPoint = (step) => ({ step, calendarMs: 0, priceMicroEurPerKwh: 200_000, confidenceBps: 9000 });
function announce(importLevyMicroEurPerKwh, exportLevyMicroEurPerKwh) {
  const expected = { importLevyMicroEurPerKwh, exportLevyMicroEurPerKwh, sharedRewardMicroEurPerKwh: 0 };
  return vary('regulator_listIncentives', { items: [{ step: 3, startMs: 0, expected }] });
}

/** In step 3, which has no levy. */
const NODE = {
  ...EXAMPLES,
  ...vary('market_getStep', { step: 3 }),
  ...vary('price_getCurrent', { now: createPoint(3), settled: createPoint(1) }),
  ...vary('price_getForecast', { points: [3, 4].map(createPoint) }),
  ...announce(0, 0),
  members: EXAMPLES.prosumer_list.items,
  // The key of a step's trades holds its number.
  3: [],
};

const TARGET = { step: 3, calendarMs: 0, tariff: { buyMicroEurPerKwh: 1, sellMicroEurPerKwh: 0 } };
const PAGES = {
  Live: createElement(LivePage),
  Prices: createElement(PricesPage),
  Map: createElement(MapPage),
  Member: createElement(MemberPage),
  Regulator: createElement(RegulatorPage),
  'the order form': createElement(OrderTarget, { target: TARGET, shown: 3 }),
};
const show = (page, answers = {}) => render(PAGES[page], { ...NODE, ...answers });

describe('a levy', () => {
  it.each(['Live', 'Prices', 'Regulator', 'the order form'])(
    'is explained on %s where it applies',
    (page) => {
      const listRules = (answers) =>
        [IMPORT_RULE, EXPORT_RULE].map((rule) => show(page, answers).includes(rule));

      expect(listRules(announce(70_000, 0))).toEqual([true, false]);
      expect(listRules(announce(0, 20_000))).toEqual([false, true]);
      expect(listRules({})).toEqual([false, false]);
    },
  );

  it.each(['Live', 'Prices'])('stands beside the price on %s, with what it falls on', (page) => {
    const text = show(page, announce(70_000, 20_000));

    expect(text).toContain(
      '20.00 ct/kWh + 7.00 ct/kWh levy on import that is not shared 2.00 ct/kWh levy on export that is not shared',
    );
    expect(text).not.toMatch(/energy (from|sent to) the grid/);
  });
});

describe('a request without an answer', () => {
  it.each(['price_getForecast', 'market_getStep', 'regulator_listIncentives'])(
    'leaves Live without a price: %s',
    (method) => {
      expect(show('Live', { [method]: undefined })).toContain('Current price (predicted)–Loading …');
      expect(show('Live', { [method]: FAILED })).toContain('Current price (predicted)–The disk failed.');
    },
  );

  it('differs from a chain that has no prediction yet', () => {
    const none = new RpcFailure('PREDICTION_NOT_FOUND', 'none', '');

    expect(show('Live', { price_getForecast: none })).toContain('no prediction for the current step');
    expect(show('Prices', { price_getForecast: none })).not.toContain('Not known');
  });

  it.each([
    ['Prices', 'regulator_listIncentives', 'not shown: the levies. The disk failed.'],
    ['Prices', 'community_getOverview', 'not shown: the levies. The disk failed.'],
    ['Prices', 'price_getForecast', 'not shown: the forecast. The disk failed.'],
    ['Live', '3', "not shown: this step's trades. The disk failed."],
    ['Map', '3', "not shown: this step's trades. The disk failed."],
    ['Regulator', 'community_getKpis', 'Payments to and from the fund–The disk failed.'],
    ['Member', 'node_info', 'The disk failed.'],
    ['the order form', 'regulator_listIncentives', "This step's levies are not known."],
  ])('is named on %s: %s', (page, method, words) => {
    expect(show(page, { [method]: FAILED })).toContain(words);
    expect(show(page)).not.toContain(words);
  });

  it("marks the earlier choice's figures that stand in for it", () => {
    const showQuery = (isPlaceholderData) => {
      const query = { data: 'old', error: null, isFetching: true, isPlaceholderData };
      return render(createElement(Await, { query }, String)).trim();
    };

    expect([showQuery(true), showQuery(false)]).toEqual(['Loading …\nold', 'old']);
  });
});

it('shows no power for a meter that sends none, and 0 W for one that sends that', () => {
  const showMeter = (powerW) => {
    const [meter] = EXAMPLES.meters_list.meters;
    const latest = { ...meter.latest, powerW, pvW: null };
    const lastStep = { ...meter.lastStep, readings: 1 };
    return render(createElement(LiveMeter), {
      ...vary('meters_list', { meters: [{ ...meter, latest, lastStep }] }),
      meters_readings: { readings: [latest, { ...latest, sequence: 1 }] },
    });
  };

  expect(showMeter(null)).toMatch(/Power–not in the reading of.*sends no power.*from 1 reading,/s);
  expect(showMeter(0)).toContain('Power0 W');
});

it('shows no totals for a member whose meter was never read', () => {
  const showTotals = (lastReadingMs) =>
    show('Member', vary('prosumer_get', { lastReadingMs, importWh: 0, exportWh: 0 }));

  expect(showTotals(null)).toContain('Imported / exported–no reading has been settled');
  expect(showTotals(1)).toContain('Imported / exported0 Wh / 0 Whsince it joined');
});

it('says why a late reading costs more', () => {
  const [line] = EXAMPLES.prosumer_getStatement.lines;
  const showReading = (metering) => {
    const readings = [{ step: 8, importWh: 6600, exportWh: 0, sharing: { metering } }];
    const lines = [{ ...line, step: 8, kind: 'aggregator-purchase' }];
    return show('Member', vary('prosumer_getStatement', { readings, lines }));
  };

  expect(showReading('catch-up')).toMatch(
    /step 8 came after a gap.*highest price of that gap.*Only official readings.*Bought, late reading/s,
  );
  expect(showReading('exact')).not.toMatch(/after a gap|late reading/);
});

it('says that an order for a step that is not open yet waits', () => {
  const showStep = (phase) =>
    render(createElement(OrderTarget, { target: TARGET, shown: 4 }), { market_getStep: { step: 4, phase } });

  expect(showStep('waiting')).toMatch(/Step 4 is not open yet.*that order waits/);
  expect(showStep('settled')).not.toContain('not open yet');
});

it("tells a block's negotiated energy from its auction's", () => {
  const createTrade = (step, kind, energyWh) => ({
    id: `${energyWh}`,
    step,
    kind,
    energyWh,
    seller: 'p-0001',
    buyer: 'p-0002',
  });
  const trades = [
    createTrade(2, 'P2P', 3000),
    createTrade(2, 'P2P', 490),
    createTrade(2, 'AUCTION', 120),
    createTrade(3, 'AUCTION', 7),
  ];
  const clearings = [
    { step: 2, rule: 'kda', tradedWh: 3610, wholesaleMicroEurPerKwh: 1, temperatureCentiC: 1 },
  ];
  const block = {
    hash: 'ab',
    transactions: [],
    receipts: { trades, clearings, settlements: [], actions: [] },
  };

  expect(render(createElement(BlockContents, { block }))).toContain(
    'Step 2 cleared: 3.49 kWh negotiated, and 120 Wh traded in a double auction',
  );
});

describe('a finished run', () => {
  const createHome = (member, sharing, saving) => ({
    member,
    sharingNanoEur: String(sharing * 1e7),
    leviesNanoEur: '200000000',
    rewardsNanoEur: '10000000',
    refundsNanoEur: '50000000',
    savingNanoEur: String(saving * 1e7),
  });
  const homeSavings = [createHome('p-0001', 11, -3), createHome('p-0002', 18, 4)];
  const worseOff = homeSavings.slice(0, 1);
  const showRun = (element, run) => render(element, { chain_getInfo: { ended: { run } } });
  const showHome = (member, run) => showRun(createElement(OwnSaving, { member }), run);

  it('splits the saving of a home that gained, and of one that lost', () => {
    expect(showHome('p-0002', { homeSavings, worseOff })).toMatch(
      /saving adds up.*p-0002 0.1800 -0.2000 0.0100 0.0500 0.0400/s,
    );
    expect(showHome('p-0001', { homeSavings, worseOff })).toMatch(/is worse off.*p-0001 0.1100 .* -0.0300/s);
  });

  it('lists only the homes that lost as worse off', () => {
    expect(showRun(createElement(WorseOffHomes), { homeSavings, worseOff }).match(/p-\d+/g)).toEqual([
      'p-0001',
    ]);
  });

  it('of an earlier release explains its losses, and says that it lacks the others', () => {
    expect(showHome('p-0001', { worseOff })).toContain('p-0001 0.1100');
    expect(showHome('p-0002', { worseOff })).toContain('only for homes that are worse off');
  });
});
