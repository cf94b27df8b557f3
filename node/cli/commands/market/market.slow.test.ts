/** The orders that `market` sends, and the figures that it prints. */

import { beforeEach, describe, expect, it, vi } from 'vitest';
import * as waiting from '../../../daemon/rpc/client-wait.ts';
import * as replay from '../../../lab/studies/replay/replay.ts';
import * as runFile from '../../../lab/studies/replay/run-file.ts';
import { ask, failWith, NODE_URL, readExample } from '../../testing/fake-node.ts';
import { enterSandbox, runTyped, writeFiles } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

describe('market order', () => {
  // As floats, 1.001 * 1000 and 0.1251 * 1e6 lie just below a whole number, and 2.007 * 1000 just above.
  it.each([
    ['buy --kwh 1.001 --max 0.1251', { side: 'buy', energyWh: 1001, limitMicroEurPerKwh: 125_100 }],
    ['sell --kwh 2.007 --min -0.05', { side: 'sell', energyWh: 2007, limitMicroEurPerKwh: -50_000 }],
    ['sell --kwh 0.001 --price 0 --step 0', { side: 'sell', energyWh: 1, limitMicroEurPerKwh: 0, step: 0 }],
    ['buy --kwh 0.0016 --max 0.1234564', { side: 'buy', energyWh: 2, limitMicroEurPerKwh: 123_456 }],
  ])('sends %s once', async (typed, order) => {
    const { code, err, calls } = await ask(`market order ${typed}`, {
      market_submitOrder: { tariff: { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: -50_000 } },
    });

    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(calls.slice(1)).toEqual([['market_submitOrder', order]]);
  });

  it("submits a limit above the grid's price, and ends with its worst cost and the way out", async () => {
    const tariff = { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 };
    const { code, err } = await ask('market order buy --kwh 0.8 --max 25', {
      market_submitOrder: { id: 'aa', tariff },
    });

    expect(code).toBe(0);
    expect(err.trimEnd()).toMatch(
      /costs 20\.0+ CHF, which is 19\.760* CHF more.*\n.*market cancel aa --rpc \S+$/,
    );
  });

  it.each([
    ['sell --max 0.2', 'taken as --min'],
    ['buy --min=0.11', 'taken as --max'],
  ])('warns of %s', async (typed, warning) => {
    expect((await ask(`market order ${typed} --kwh 1`)).err).toContain(warning);
  });

  it("says that a repeated request id placed nothing, and prints the node's warnings", async () => {
    const { out, err } = await ask('market order buy --kwh 1 --max 0.2 --request-id a', {
      market_submitOrder: { repeated: true, warnings: ['too late'] },
    });

    expect(out).toMatch(/^Nothing new was placed/);
    expect(err).toContain('warning: too late');
  });

  it('confirms the order, also on a node that cannot name its tariff', async () => {
    const { lines } = await ask('market order sell --kwh 1.5 --min 0.1', {
      market_getTariff: failWith('LIGHT_DISABLED'),
      market_submitOrder: { id: 'aa', account: 'p-0002', step: 9 },
    });

    expect(lines[0]).toBe('n03 (p-0002) sells 1.500 kWh at 0.1000 CHF/kWh in step 9: pending');
    expect(lines[2]).toMatch(new RegExp(`chain tx aa --rpc .?${NODE_URL}`));
  });

  it('says that an order for a step that is not open yet waits', async () => {
    const { lines } = await ask('market order sell --kwh 1.5 --min 0.1', {
      market_submitOrder: { step: 9, isEarly: true },
    });

    expect(lines[2]).toBe('Step 9 is not open yet, so the order waits until it opens.');
  });

  it.each([
    ['--wait', { until: 'mined' }],
    ['--wait final --wait-seconds 90', { until: 'final', timeoutMs: 90_000 }],
  ])('reports the block after %s', async (flags, options) => {
    const mined = { status: 'final', blockHash: 'bb', blockHeight: 7 };
    const wait = vi.spyOn(waiting, 'waitForTransaction').mockResolvedValue(mined);
    const submitted = readExample('market_submitOrder');

    const { out } = await ask(`market order buy --kwh 1 --max 0.2 ${flags} --json`);

    expect(wait.mock.calls).toEqual([[expect.anything(), submitted.id, options]]);
    expect(JSON.parse(out)).toEqual({ ...submitted, ...mined });
  });
});

it('lists orders, and calls a cancel requested until it is mined', async () => {
  const id = 'ab'.repeat(32);
  const cancel = async (status) =>
    (await ask(`market cancel ${id}`, { market_cancelOrder: { status } })).lines[0];

  expect((await ask('market orders')).lines[2]).toMatch(/ 3 buy 0.750 0.1800 filled 0.750 0.1425$/);
  expect(await cancel('pending')).toBe('order abababababab in step 4: cancel requested');
  expect(await cancel('included')).toBe('order abababababab in step 4: cancelled');
});

it.each([
  'market order buy --kwh 1 --max 0.1',
  `market cancel ${'ab'.repeat(32)}`,
  'member register',
  'member appeal aa --evidence bb',
  'member report p-0002',
  'member update --pv-wp 1',
  'member leave',
  'member open-meter --import-kwh 1 --export-kwh 0',
  'regulator lift p-0002',
  'regulator cosign 0800',
])('%s passes on --request-id', async (typed) => {
  const { calls } = await ask(`${typed} --request-id 007`);
  expect(calls.at(-1)[1].requestId).toBe('007');
});

it('says why the book of a pruned step is empty', async () => {
  const book = { step: 7, asks: [], bids: [], unavailable: 'step 7 is unavailable' };
  expect((await ask('market book 7', { market_getOrderBook: book })).err).toContain(book.unavailable);
});

it('prints the book from the dearest ask down to the lowest bid', async () => {
  const makeLevel = (n) => ({ priceMicroEurPerKwh: n * 100_000, energyWh: n * 1100, orders: n + 4 });
  const book = { step: 7, asks: [3, 4].map(makeLevel), bids: [2, 1].map(makeLevel) };

  expect((await ask('market book', { market_getOrderBook: book })).lines).toEqual([
    'step 7',
    'SIDE CHF/kWh kWh ORDERS',
    'sell 0.4000 4.400 8',
    'sell 0.3000 3.300 7',
    'buy 0.2000 2.200 6',
    'buy 0.1000 1.100 5',
  ]);
});

it('prints every trade of a page, and the cursor if another page follows', async () => {
  const terms = { step: 3, energyWh: 750, priceMicroEurPerKwh: 142_500, blockHeight: 42 };
  const items = [
    { ...terms, id: 'aa', kind: 'P2P', seller: 'p-0002', buyer: 'p-0005', final: false },
    { ...terms, id: 'bb', kind: 'AUCTION', seller: 'p-0007', buyer: 'p-0002', final: true },
  ];

  expect((await ask('market trades', { market_listTrades: { items, nextCursor: '41.2' } })).lines).toEqual([
    'TRADE STEP KIND SELLER BUYER kWh CHF/kWh BLOCK',
    'aa 3 negotiated n03 (p-0002) p-0005 0.750 0.1425 42',
    'bb 3 auction p-0007 n03 (p-0002) 0.750 0.1425 42 final',
    'more: --cursor 41.2',
  ]);
  expect((await ask('market trades')).out).not.toContain('more:');
});

it('prints a step in local time, with the net flow at the feeder', async () => {
  const zonePrices = [0, 1].map((zone) => ({ zone, priceMicroEurPerKwh: 140_000 + zone * 100 }));
  const feederCheck = {
    feederImportWh: 900,
    feederExportWh: 200,
    membersImportWh: 100,
    membersExportWh: 400,
    outside: true,
  };

  const { lines } = await ask('market step', { market_getStep: { calendarMs: 0, zonePrices, feederCheck } });

  expect(lines.slice(0, 6)).toEqual([
    'step 3 delivery',
    'calendar 1970-01-01 01:00:00+01:00 (Europe/Zurich)',
    'orders 9',
    'trades 4',
    'wholesale 0.1184 EUR/kWh',
    'local prices zone 0: 0.1400, zone 1: 0.1401 CHF/kWh',
  ]);
  expect(lines).toContain('auction 2.300 kWh');
  expect(lines.at(-1)).toMatch(/ 0\.700 kWh at the feeder, -0\.300 kWh .*outside/);
});

it.each([
  ['', 1, 0],
  ['--strict', 0, 0],
  ['--strict', 1, 7],
])('market replay %s sums each hour, and with %i differences exits with %i', async (flag, count, code) => {
  const trades = [{ energyWh: 100 }, { energyWh: 250 }];
  const settlements = ['GRID_BUY', 'GRID_SELL', 'GRID_BUY'].map((kind) => ({ kind, energyWh: 400 }));
  const differences = Array(count).fill({ hour: 5, what: 'trades', expected: 3, got: 2 });
  vi.spyOn(runFile, 'parseHours').mockReturnValue([]);
  vi.spyOn(replay, 'replayHours').mockReturnValue({ hours: [{ hour: 5, trades, settlements }], differences });
  writeFiles({ 'run.json': {} });

  const result = await runTyped(`market replay run.json ${flag}`);

  expect(result.code).toBe(code);
  expect(result.lines.slice(1)).toEqual([
    '5 2 0.350 0.800 0.400',
    ...Array(count).fill('hour 5, trades: expected 3, got 2'),
    `${count} differences`,
  ]);
});
