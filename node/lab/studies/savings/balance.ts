/** A study's energy balances, rounded so that the printed terms add up. */
import type { Table } from '../../../outputs/charts/spec.ts';
import type { ShownSavings } from './shown.ts';
import type { SavingsReport } from './types.ts';

type Term = readonly [label: string, wh: number];

/** In tenths of a kWh. `rest` names the term that completes the sum; it also absorbs the rounding. */
function sumRows(terms: readonly Term[], rest: string, [label, totalWh]: Term): string[][] {
  const tenths = (wh: number) => Math.round(wh / 100);
  const restTenths = terms.reduce((left, [, wh]) => left - tenths(wh), tenths(totalWh));
  const row = (sign: string, name: string, value: number) => [
    `${sign} ${name}`.trim(),
    (value / 10).toFixed(1),
  ];
  const signed = (name: string, value: number) => row(value < 0 ? '−' : '+', name, Math.abs(value));
  return [
    ...terms.map(([name, wh], i) => (i === 0 ? row('', name, tenths(wh)) : signed(name, tenths(wh)))),
    signed(rest, restTenths),
    row('=', label, tenths(totalWh)),
  ];
}

/** The last row of each table is the sum of the others. */
export function energyTables({ total, sharedWh }: ShownSavings, energy: SavingsReport['energy']): Table[] {
  const shared: Term = ['shared between members', sharedWh];
  const boughtWh = energy.importWh - sharedWh;
  const soldWh = energy.exportWh - sharedWh;
  // The same rounded figures as in the two tables that derive them.
  const rounded = (wh: number) => 100 * (Math.round((wh + sharedWh) / 100) - Math.round(sharedWh / 100));

  const supply: Term[] = [
    ['solar output', total.pvWh],
    ['bought from the grid', rounded(boughtWh)],
    ['sold to the grid', -rounded(soldWh)],
  ];

  const traded: Term[] = [
    ['traded in advance', energy.tradedWh],
    ['netted after metering', energy.nettedWh],
  ];
  const difference =
    energy.tradedWh + energy.nettedWh >= sharedWh
      ? 'traded or netted, but not confirmed by the meters'
      : 'shared, but billed through the grid';

  const tables = {
    'Whole community': sumRows(supply, 'battery losses and change of charge', ['consumption', total.loadWh]),
    "Into members' meters": sumRows([shared], 'bought from the grid', ['imported', energy.importWh]),
    "Out of members' meters": sumRows([shared], 'sold to the grid', ['exported', energy.exportWh]),
    'How shared energy was settled': sumRows(traded, difference, shared),
  };
  return Object.entries(tables).map(([title, rows]) => ({ columns: [title, 'kWh'], rows }));
}
