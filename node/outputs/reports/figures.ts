/** Figures for the terminal, under their names in the table of figures. */

import { FIGURES, type FigureKey, type FigureValues } from '../../chain/accounting/figures.ts';
import type { Result } from '../../daemon/rpc/schema/methods.ts';
import { labelFigure, usesSeedLabels } from '../../home/analytics/kpi/seed-labels.ts';
import { shareText } from '../../platform/util/text.ts';
import { withCurrency, withKwh } from './format.ts';
import { fieldLines } from './terminal/table.ts';

function formatFigure(key: FigureKey, value: string | number, currency: string): string {
  const { unit } = FIGURES[key];
  if (unit === 'nanoEUR') return withCurrency(String(value), currency);
  if (unit === 'Wh') return withKwh(Number(value));
  return unit === 'share' ? shareText(Number(value)) : String(value);
}

/** The name and text of each figure, in the order given. The text of an unknown figure is null. */
export function figureFields(
  values: Partial<FigureValues>,
  currency: string,
  chainName = '',
): [string, string | null][] {
  return (Object.keys(values) as FigureKey[]).map((key) => {
    const value = values[key];
    return [
      labelFigure(key, usesSeedLabels(chainName)),
      value == null ? null : formatFigure(key, value, currency),
    ];
  });
}

/** The energy that each tier of the market handled, in a step or in a range of steps. */
export function tierFields(
  { energy, outcome }: Pick<Result<'market_getStep'>, 'energy' | 'outcome'>,
  currency: string,
) {
  const values = {
    boughtContractWh: energy.p2pWh,
    boughtAuctionWh: energy.auctionWh,
    nettedWh: outcome?.nettedWh ?? null,
    boughtGridWh: energy.gridBuyWh,
    soldGridWh: energy.gridSellWh,
  };
  return figureFields(values, currency);
}

/** The section of a run's detailed summary. */
export function figureLines(
  values: Partial<FigureValues> | undefined,
  currency: string,
  preset: string,
): string[] {
  if (values === undefined) return [];
  return ['Figures', ...fieldLines(figureFields(values, currency, preset)).map((line) => `  ${line}`)];
}
