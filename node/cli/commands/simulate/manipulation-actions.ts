/** Implements `simulate manipulation`; loaded on demand. */

import {
  type ManipulationRow,
  manipulationTable,
} from '../../../lab/studies/manipulation/manipulation-table.ts';
import { priceText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printNote, printResult } from '../../output.ts';
import type { ManipulationArguments } from './manipulation-options.ts';

const MOST_MARKETS = 100_000;
const LEAST_ORDERS = 2;
const MOST_ORDERS = 1000;

function checkArguments({ markets, sizes }: ManipulationArguments): void {
  const isSize = (size: number) => Number.isInteger(size) && size >= LEAST_ORDERS && size <= MOST_ORDERS;
  const isCount = Number.isInteger(markets) && markets >= 1 && markets <= MOST_MARKETS;
  if (isCount && sizes.length > 0 && sizes.every(isSize)) return;

  throw usageError(
    `invalid study size: ${markets} markets of ${sizes.join(', ')} orders`,
    `use 1 to ${MOST_MARKETS} markets and sizes of ${LEAST_ORDERS} to ${MOST_ORDERS} orders, such as --sizes 10,50`,
  );
}

const percent = (share: number | null): string => (share === null ? '-' : `${(100 * share).toFixed(2)} %`);

function cellsOf(row: ManipulationRow): string[] {
  return [
    String(row.orders),
    row.rule,
    row.reports,
    percent(row.gainersShare),
    percent(row.meanGainShare),
    percent(row.maxGainShare),
    priceText(row.meanGainMicroEurPerKwh, { decimals: 5 }),
    priceText(row.maxGainMicroEurPerKwh, { decimals: 5 }),
  ];
}

const TITLES = [
  '>ORDERS',
  'RULE',
  'MISREPORTED',
  '>WHO GAINS',
  '>MEAN GAIN',
  '>GREATEST GAIN',
  '>MEAN EUR/kWh',
  '>GREATEST EUR/kWh',
];

/** `simulate manipulation`. Throws USAGE. */
export function manipulation(args: ManipulationArguments): void {
  checkArguments(args);
  const { markets, sizes, unit, json } = args;
  const rows: ManipulationRow[] = [];
  for (const row of manipulationTable({ seed: BigInt(args.seed), markets, sizes, unitEnergy: unit })) {
    rows.push(row);
    printNote(`${row.orders} orders, ${row.rule}, ${row.reports}: ${row.members} best responses`);
  }
  printResult(json, { seed: args.seed, markets, unitEnergy: unit, rows }, () => [
    ...tableLines(TITLES, rows.map(cellsOf)),
    'Gains assume one member misreports and all others are truthful; mean: total gains / total truthful surplus.',
  ]);
}
