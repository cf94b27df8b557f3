/** Names, definitions and formats from the table of figures. */
import { FIGURES, type FigureKey } from '../../../chain/accounting/figures.ts';
import { capitalise, count, energy, money, share } from '../format.ts';

export const nameFigure = (key: FigureKey): string => capitalise(FIGURES[key].name);

/** For the units that a node reports. */
export function formatFigure(key: FigureKey, value: string | number | null): string {
  if (value === null) return '–';

  const { unit } = FIGURES[key];
  if (unit === 'nanoEUR') return money(String(value));
  if (unit === 'Wh') return energy(Number(value));
  if (unit === 'share') return share(10_000 * Number(value));
  return count(Number(value), unit === 'ratio' ? 2 : 0);
}
