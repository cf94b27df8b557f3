import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { dataFile } from '../../../platform/util/testing/data-file.ts';
import { replayHours } from './replay.ts';
import { type ParsedRun, parseHours } from './run-file.ts';
import { handWrittenRun, type OrderRow, orderRow, type RunRows, runOf } from './testing/run.ts';

const PUBLISHED_FILE = dataFile('prosumers-run-hours-00-11.json');

function differencesAfter(change: (run: RunRows) => unknown) {
  const rows = handWrittenRun();
  change(rows);
  return replayHours(runOf(rows)).differences;
}

/** One hour in the middle of a day: member 0 sells 10 Wh to member 1, who needs `needWh`; counters after it as given. */
function midDay(given: {
  seller: Partial<OrderRow>;
  buyer: Partial<OrderRow>;
  needWh: number;
  paidEurPerMwh?: number;
}): RunRows {
  const bought = given.needWh - 10;
  return {
    note: '',
    hours: [
      {
        hour: 12,
        marketPriceMicroEurPerKwh: 100_000,
        orders: [
          { ...orderRow([0, 'sell', 10, 80_000, 1, 0, 1.02]), ...given.seller },
          { ...orderRow([1, 'buy', given.needWh, 100_000, 1, 0, 1.02]), ...given.buyer },
        ],
        publishedTrades: [{ seller: 0, buyer: 1, kWh: 0.01, priceEurPerMWh: 90 }],
        expectedTrades: [{ seller: 0, buyer: 1, energyWh: 10, priceMicroEurPerKwh: 90_000 }],
        gridSettlements:
          bought === 0
            ? []
            : [
                {
                  type: 'GRID_buy',
                  member: 1,
                  kWh: bought / 1000,
                  priceEurPerMWh: given.paidEurPerMwh ?? 105,
                },
              ],
      },
    ],
  };
}

describe('replayHours on a run computed by hand', () => {
  it('gives hours with trades, settlements and members, and no differences', () => {
    const replay = replayHours(runOf(handWrittenRun()));
    expect(replay.differences).toEqual([]);
    expect(replay.hours[0]).toEqual({
      hour: 0,
      trades: [
        { seller: 2, buyer: 0, energyWh: 500, priceMicroEurPerKwh: 95_000 },
        { seller: 2, buyer: 1, energyWh: 100, priceMicroEurPerKwh: 92_500 },
      ],
      settlements: [{ member: 1, kind: 'GRID_BUY', energyWh: 200, priceMicroEurPerKwh: 105_001, penalty: 1 }],
      members: [
        { member: 0, p2pHoursAfter: 1, gridBuyHoursAfter: 0, bonusAfter: 1.02, penaltyAfter: 1 },
        { member: 1, p2pHoursAfter: 1, gridBuyHoursAfter: 1, bonusAfter: 1.02, penaltyAfter: 1 },
        { member: 2, p2pHoursAfter: 1, gridBuyHoursAfter: 0, bonusAfter: 1.02, penaltyAfter: 1 },
        { member: 3, p2pHoursAfter: 0, gridBuyHoursAfter: 0, bonusAfter: 1, penaltyAfter: 1 },
      ],
    });
    expect(replay.hours[1]!.trades).toEqual([
      { seller: 0, buyer: 1, energyWh: 100, priceMicroEurPerKwh: 81_000 },
    ]);
    expect(replay.hours[1]!.settlements).toEqual([
      { member: 0, kind: 'GRID_SELL', energyWh: 300, priceMicroEurPerKwh: 85_500, penalty: 1 },
      { member: 2, kind: 'GRID_BUY', energyWh: 50, priceMicroEurPerKwh: 94_500, penalty: 1 },
      { member: 3, kind: 'GRID_SELL', energyWh: 10, priceMicroEurPerKwh: 85_500, penalty: 1 },
    ]);
  });

  it('is plain JSON', () => {
    const replay = replayHours(runOf(handWrittenRun()));
    expect(JSON.parse(JSON.stringify(replay))).toEqual(replay);
  });

  it('does not copy its results from the file', () => {
    const original = replayHours(runOf(handWrittenRun())).hours;
    const rows = handWrittenRun();
    for (const hour of rows.hours) {
      Object.assign(hour, { publishedTrades: [], expectedTrades: [], gridSettlements: [] });
      // Only the counters of hour 0 are read: large ones would mean that this is not a community's first day.
      const counters = hour.hour === 0 ? { p2pHoursAfter: 0, gridBuyHoursAfter: 0 } : { p2pHoursAfter: 7 };
      for (const order of hour.orders) Object.assign(order, { ...counters, bonusAfter: 2 });
    }
    expect(replayHours(runOf(rows)).hours).toEqual(original);
  });

  it('settles in ascending order of members, whatever the order of the rows', () => {
    const rows = handWrittenRun();
    for (const hour of rows.hours) hour.orders.reverse();
    expect(replayHours(runOf(rows))).toEqual(replayHours(runOf(handWrittenRun())));
  });

  it('keeps the counters of a member without a row, and adds a new member', () => {
    const rows = handWrittenRun();
    rows.hours[0]!.orders.pop();
    rows.hours.push({
      ...rows.hours[0]!,
      hour: 2,
      orders: [orderRow([1, 'none', 0, 0, 2, 1, 1.02])],
      publishedTrades: [],
      expectedTrades: [],
      gridSettlements: [],
    });
    const { hours, differences } = replayHours(runOf(rows));
    expect(differences).toEqual([]);
    expect(hours.map(({ members }) => members.length)).toEqual([3, 4, 4]);
    expect(hours[2]!.members).toEqual(hours[1]!.members);
  });

  it('rounds the grid price to the nearest, a half down', () => {
    const priceAt = (market: number, kind: 'GRID_BUY' | 'GRID_SELL') => {
      const rows = handWrittenRun();
      rows.hours[1]!.marketPriceMicroEurPerKwh = market;
      const lines = replayHours(runOf(rows)).hours[1]!.settlements;
      return lines.find((line) => line.kind === kind)!.priceMicroEurPerKwh;
    };
    // x 1.05: 110 -> 115.5; 111 -> 116.55; 109 -> 114.45; -110 -> -115.5
    expect([110, 111, 109, -110].map((market) => priceAt(market, 'GRID_BUY'))).toEqual([115, 117, 114, -116]);
    // x 0.95: 110 -> 104.5; 111 -> 105.45; 109 -> 103.55
    expect([110, 111, 109].map((market) => priceAt(market, 'GRID_SELL'))).toEqual([104, 105, 104]);
  });
});

describe('thresholds', () => {
  it.each([
    [1, 1.02],
    [4, 1.02],
    [5, 1.05],
    [9, 1.05],
    [10, 1.1],
    [11, 1.1],
  ])('%s hours with trades earn a bonus of %s', (p2pHoursAfter, bonusAfter) => {
    const row = { p2pHoursAfter, bonusAfter };
    expect(replayHours(runOf(midDay({ seller: row, buyer: row, needWh: 10 }))).differences).toEqual([]);
    const wrong = { p2pHoursAfter, bonusAfter: bonusAfter + 0.01 };
    expect(replayHours(runOf(midDay({ seller: row, buyer: wrong, needWh: 10 }))).differences).toEqual([
      { hour: 12, what: 'p-0001: bonusAfter', expected: wrong.bonusAfter, got: bonusAfter },
    ]);
  });

  // The penalty of the hour itself follows from the purchases before it, the penalty after it counts this one too.
  it.each([
    [1, 105, 1],
    [4, 105, 1],
    [5, 105, 1.05],
    [6, 110.25, 1.05],
    [9, 110.25, 1.05],
    [10, 110.25, 1.1],
    [11, 115.5, 1.1],
  ])('the grid purchase number %s costs %s EUR/MWh and leaves %s', (number, paidEurPerMwh, penaltyAfter) => {
    const buyer = { gridBuyHoursAfter: number, penaltyAfter };
    const { hours, differences } = replayHours(
      runOf(midDay({ seller: {}, buyer, needWh: 30, paidEurPerMwh })),
    );
    expect(differences).toEqual([]);
    expect(hours[0]!.settlements).toEqual([
      {
        member: 1,
        kind: 'GRID_BUY',
        energyWh: 20,
        priceMicroEurPerKwh: paidEurPerMwh * 1000,
        penalty: paidEurPerMwh / 105,
      },
    ]);
  });

  it('does not count sales to the grid, nor an hour without activity', () => {
    const rows = midDay({ seller: { energyWh: 25 }, buyer: {}, needWh: 10 });
    rows.hours[0]!.gridSettlements.push({ type: 'GRID_sell', member: 0, kWh: 0.015, priceEurPerMWh: 95 });
    rows.hours[0]!.orders.push({ ...orderRow([2, 'none', 0, 0, 6, 5, 1.05]), penaltyAfter: 1.05 });
    const { hours, differences } = replayHours(runOf(rows));
    expect(differences).toEqual([]);
    expect(hours[0]!.members[2]).toEqual({
      member: 2,
      p2pHoursAfter: 6,
      gridBuyHoursAfter: 5,
      bonusAfter: 1.05,
      penaltyAfter: 1.05,
    });
  });

  it('follows other rules when given', () => {
    const rules = {
      aggregatorFeeBps: 1000,
      bonusTiers: [{ threshold: 2, factorBps: 20_000 }],
      penaltyTiers: [],
    };
    const { hours } = replayHours(runOf(handWrittenRun()), rules);
    expect(hours[0]!.settlements[0]!.priceMicroEurPerKwh).toBe(110_001);
    expect(hours.map(({ members }) => members[0]!.bonusAfter)).toEqual([1, 2]);
  });
});

describe('opening counters', () => {
  it("are 0 on a community's first day, whatever the file says of one member", () => {
    expect(differencesAfter((run) => (run.hours[0]!.orders[3]!.p2pHoursAfter = 1))).toEqual([
      { hour: 0, what: 'p-0003: p2pHoursAfter', expected: 1, got: 0 },
    ]);
  });

  it('follow from the first hour of a run that begins later, and never fall below 0', () => {
    const inactive = midDay({ seller: {}, buyer: {}, needWh: 10 });
    inactive.hours[0]!.orders[0]!.p2pHoursAfter = 0;
    inactive.hours[0]!.orders[0]!.bonusAfter = 1;
    expect(replayHours(runOf(inactive)).differences).toEqual([
      { hour: 12, what: 'p-0000: p2pHoursAfter', expected: 0, got: 1 },
      { hour: 12, what: 'p-0000: bonusAfter', expected: 1, got: 1.02 },
    ]);
  });

  it('follow from the first hour of a later day too', () => {
    const rows = handWrittenRun();
    for (const { orders } of rows.hours) {
      for (const order of orders)
        Object.assign(order, { p2pHoursAfter: order.p2pHoursAfter + 10, bonusAfter: 1.1 });
    }
    expect(replayHours(runOf(rows)).differences).toEqual([]);
  });

  it('continue across midnight', () => {
    const rows = handWrittenRun();
    rows.hours[0]!.hour = 23;
    rows.hours[1]!.hour = 0;
    for (const { orders } of rows.hours) {
      for (const order of orders)
        Object.assign(order, { p2pHoursAfter: order.p2pHoursAfter + 10, bonusAfter: 1.1 });
    }
    expect(replayHours(runOf(rows)).differences).toEqual([]);
  });
});

describe('differences', () => {
  it('names changed, missing and surplus trades, in any order of the file', () => {
    expect(differencesAfter((run) => run.hours[0]!.expectedTrades.reverse())).toEqual([]);
    const [first, second] = handWrittenRun().hours[0]!.expectedTrades;
    const what = 'trade of seller p-0002 and buyer p-0000';
    const price = { ...first!, priceMicroEurPerKwh: 95_001 };
    expect(differencesAfter((run) => (run.hours[0]!.expectedTrades[0] = price))).toEqual([
      { hour: 0, what, expected: price, got: first },
    ]);
    const energy = { ...first!, energyWh: 501 };
    expect(differencesAfter((run) => (run.hours[0]!.expectedTrades[0] = energy))).toEqual([
      { hour: 0, what, expected: energy, got: first },
    ]);
    expect(differencesAfter((run) => run.hours[0]!.expectedTrades.shift())).toEqual([
      { hour: 0, what, expected: null, got: first },
    ]);
    expect(differencesAfter((run) => run.hours[0]!.expectedTrades.push(second!))).toEqual([
      { hour: 0, what: 'trade of seller p-0002 and buyer p-0001', expected: second, got: null },
    ]);
  });

  it('accepts settlements within 5 Wh', () => {
    const energyOf = (kWh: number) =>
      differencesAfter((run) => (run.hours[1]!.gridSettlements[1]!.kWh = kWh));
    expect(energyOf(0.045)).toEqual([]);
    expect(energyOf(0.055)).toEqual([]);
    const what = 'grid settlement of p-0002: energyWh, a sale below 0';
    expect(energyOf(0.044999)).toEqual([{ hour: 1, what, expected: 44.999, got: 50 }]);
    expect(energyOf(0.055001)).toEqual([{ hour: 1, what, expected: 55.001, got: 50 }]);
  });

  it('accepts settlements within 1 microEUR/kWh of the rounded price', () => {
    const priceOf = (price: number) =>
      differencesAfter((run) => (run.hours[1]!.gridSettlements[1]!.priceEurPerMWh = price));
    expect(priceOf(94.499)).toEqual([]);
    expect(priceOf(94.501)).toEqual([]);
    const what = 'grid settlement of p-0002: priceMicroEurPerKwh';
    expect(priceOf(94.498)).toEqual([{ hour: 1, what, expected: 94_498, got: 94_500 }]);
    expect(priceOf(94.502)).toEqual([{ hour: 1, what, expected: 94_502, got: 94_500 }]);
  });

  it('counts what one side does not settle as 0 Wh, and a sale against a purchase', () => {
    const what = 'grid settlement of p-0000: energyWh, a sale below 0';
    expect(differencesAfter((run) => run.hours[1]!.gridSettlements.shift())).toEqual([
      { hour: 1, what, expected: 0, got: -300 },
    ]);
    expect(differencesAfter((run) => (run.hours[1]!.gridSettlements[0]!.type = 'GRID_buy'))).toEqual([
      { hour: 1, what, expected: 300.1, got: -300 },
    ]);
    const dust = (kWh: number) => (run: RunRows) =>
      run.hours[0]!.gridSettlements.push({ type: 'GRID_sell', member: 3, kWh, priceEurPerMWh: 95 });
    expect(differencesAfter(dust(0.005))).toEqual([]);
    expect(differencesAfter(dust(0.006))).toEqual([
      { hour: 0, what: 'grid settlement of p-0003: energyWh, a sale below 0', expected: -6, got: 0 },
    ]);
  });

  it('compares counters and factors exactly', () => {
    const changed = { p2pHoursAfter: 3, gridBuyHoursAfter: 1, bonusAfter: 1.0201, penaltyAfter: 1.0001 };
    expect(differencesAfter((run) => Object.assign(run.hours[1]!.orders[0]!, changed))).toEqual([
      { hour: 1, what: 'p-0000: p2pHoursAfter', expected: 3, got: 2 },
      { hour: 1, what: 'p-0000: gridBuyHoursAfter', expected: 1, got: 0 },
      { hour: 1, what: 'p-0000: bonusAfter', expected: 1.0201, got: 1.02 },
      { hour: 1, what: 'p-0000: penaltyAfter', expected: 1.0001, got: 1 },
    ]);
  });
});

describe.skipIf(!existsSync(PUBLISHED_FILE))(
  'the published run of the seed (skipped without its file)',
  () => {
    const run = (
      existsSync(PUBLISHED_FILE) ? parseHours(readFileSync(PUBLISHED_FILE, 'utf8')) : { hours: [] }
    ) as ParsedRun;

    it('is reproduced in all twelve hours', () => {
      expect(run).not.toBeInstanceOf(WattmeshError);
      const { hours, differences } = replayHours(run);
      expect(differences).toEqual([]);
      expect(hours.map(({ trades }) => trades.length)).toEqual([0, 0, 0, 0, 0, 0, 0, 4, 35, 39, 34, 36]);
      expect(hours.map(({ settlements }) => settlements.length)).toEqual(
        run.hours.map(({ gridSettlements }) => gridSettlements.length),
      );
      for (const [index, { trades }] of hours.entries())
        expect(trades).toEqual(run.hours[index]!.expectedTrades);
    });

    it('is reproduced from any hour on', () => {
      const whole = replayHours(run).hours;
      for (let first = 1; first < run.hours.length; first++) {
        const { hours, differences } = replayHours({ hours: run.hours.slice(first) });
        expect(differences).toEqual([]);
        expect(hours).toEqual(whole.slice(first));
      }
    });
  },
);
