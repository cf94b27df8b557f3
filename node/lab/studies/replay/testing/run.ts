/** Test fixtures: a run of two hours, computed by hand, in the form of the published file. */
import { WattmeshError } from '../../../../platform/util/errors.ts';
import { type ParsedRun, parseHours } from '../run-file.ts';

export interface OrderRow {
  member: number;
  neighbourhood: string;
  side: string;
  energyWh: number;
  limitMicroEurPerKwh: number;
  bonusAfter: number;
  penaltyAfter: number;
  p2pHoursAfter: number;
  gridBuyHoursAfter: number;
}

export interface HourRow {
  hour: number;
  marketPriceMicroEurPerKwh: number;
  orders: OrderRow[];
  publishedTrades: { seller: number; buyer: number; kWh: number; priceEurPerMWh: number }[];
  expectedTrades: { seller: number; buyer: number; energyWh: number; priceMicroEurPerKwh: number }[];
  gridSettlements: { type: string; member: number; kWh: number; priceEurPerMWh: number }[];
}

export interface RunRows {
  note: string;
  hours: HourRow[];
}

/** Side, energy, limit, then p2p hours, grid hours and the bonus after the hour; no penalty yet. */
type OrderTuple = [number, string, number, number, number, number, number];

export function orderRow(tuple: OrderTuple): OrderRow {
  const [member, side, energyWh, limitMicroEurPerKwh, p2pHoursAfter, gridBuyHoursAfter, bonusAfter] = tuple;
  return {
    member,
    neighbourhood: 'Centro',
    side,
    energyWh,
    limitMicroEurPerKwh,
    bonusAfter,
    penaltyAfter: 1,
    p2pHoursAfter,
    gridBuyHoursAfter,
  };
}

/** Hour 0: member 2 serves 0 and part of 1. Hour 1: bid = ask trades, bid = ask - 1 does not. */
export function handWrittenRun(): RunRows {
  const orders: OrderTuple[][] = [
    [
      [0, 'buy', 500, 110_000, 1, 0, 1.02],
      [1, 'buy', 300, 105_001, 1, 1, 1.02],
      [2, 'sell', 600, 80_000, 1, 0, 1.02],
      [3, 'none', 0, 0, 0, 0, 1],
    ],
    [
      [0, 'sell', 400, 81_000, 2, 0, 1.02],
      [1, 'buy', 100, 81_000, 2, 1, 1.02],
      [2, 'buy', 50, 80_999, 1, 1, 1.02],
      [3, 'sell', 10, 90_000, 0, 0, 1],
    ],
  ];
  return {
    note: 'ignored',
    hours: [
      {
        hour: 0,
        marketPriceMicroEurPerKwh: 100_001,
        orders: orders[0]!.map(orderRow),
        publishedTrades: [
          { seller: 2, buyer: 0, kWh: 0.4999, priceEurPerMWh: 95.0001 },
          { seller: 2, buyer: 1, kWh: 0.0998, priceEurPerMWh: 92.5004 },
        ],
        expectedTrades: [
          { seller: 2, buyer: 0, energyWh: 500, priceMicroEurPerKwh: 95_000 },
          { seller: 2, buyer: 1, energyWh: 100, priceMicroEurPerKwh: 92_500 },
        ],
        gridSettlements: [{ type: 'GRID_buy', member: 1, kWh: 0.2003, priceEurPerMWh: 105.0013 }],
      },
      {
        hour: 1,
        marketPriceMicroEurPerKwh: 90_000,
        orders: orders[1]!.map(orderRow),
        publishedTrades: [{ seller: 0, buyer: 1, kWh: 0.1, priceEurPerMWh: 81.0002 }],
        expectedTrades: [{ seller: 0, buyer: 1, energyWh: 100, priceMicroEurPerKwh: 81_000 }],
        gridSettlements: [
          { type: 'GRID_sell', member: 0, kWh: 0.3001, priceEurPerMWh: 85.4997 },
          { type: 'GRID_buy', member: 2, kWh: 0.0501, priceEurPerMWh: 94.5003 },
          { type: 'GRID_sell', member: 3, kWh: 0.0102, priceEurPerMWh: 85.4997 },
        ],
      },
    ],
  };
}

/** Parses a run that must be valid; throws otherwise. */
export function runOf(rows: unknown): ParsedRun {
  const run = parseHours(JSON.stringify(rows));
  if (run instanceof WattmeshError) throw run;
  return run;
}
