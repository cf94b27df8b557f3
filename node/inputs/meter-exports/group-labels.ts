/** Finds gas and water by the labels above a table's headings, whose cells need not be merged. */
import type { Table } from '../tables/layout.ts';
import { textAt, wordsOf } from '../tables/table.ts';
import { meterNamedIn, namesElectricity, namesGas, roleNamedIn } from './headings.ts';
import { unitNamedIn } from './units.ts';

const VOLUME = /(?<![a-z])[SN]?m\^?[3³](?!\w)|[[(](?:M[3³]|[Ss]mc|[lL]|lit(?:er|re)s?)[\])]|㎥/;
const WATER =
  /\b(?:(?:kalt|warm|trink|drink|koud)?(?:water|wasser)(?:verbr\w+|zae?hler\w*|meter\w*)?|eau|acqua|agua|woda|voda)\b/;
/** The keys of a title whose value is a name, such as "Gas Natural" or "Gas Street". */
const NAME_KEY =
  /^(?:customer|kunden?) ?(?:name)?$|^name (?:des kunden|of (?:the )?customer)$|supplier|provider|operator|utility (?:name|company)|ad+res|street|stra(?:ss|ß)e|lieferant|versorger|anbieter|betreiber|anschrift|leverancier|fornitore|indirizzo|fournisseur|comercializadora|direccion/;

const namesVolume = (text: string): boolean => VOLUME.test(text);

/** Beside a unit of energy, "water" is a heater or somebody's name. */
export const namesWater = (text: string): boolean =>
  WATER.test(wordsOf(text)) && unitNamedIn(text) === undefined && !namesElectricity(text);

/** Whether a label has only the quantity, its direction and its unit, unlike "British Gas" or "5 Water Lane". */
function isBare(label: string): boolean {
  const words = wordsOf(label.replace(VOLUME, '')).split(' ');
  const others = words.filter((word) => !namesGas([word]) && !WATER.test(word) && !/^\d*$/.test(word));
  return meterNamedIn(others.join(' ')) === '';
}

/** The label above a column, if it names gas, water or a volume. It also covers the empty cells on its right. */
export function findOtherGroup(
  { rowAbove: row, names, dateColumn }: Table,
  column: number,
): string | undefined {
  if (row === undefined || namesElectricity(names[column]!)) return undefined;

  const first = row.cells.findLastIndex((cell, i) => i <= column && cell !== '');
  const label = textAt(row, first);
  const hasEnergyUnit = unitNamedIn(names[column]!) !== undefined;

  // A title such as "Supplier, British Gas" also has a cell above the times.
  const isGroupRow = textAt(row, dateColumn) === '';
  const isName = NAME_KEY.test(wordsOf(textAt(row, dateColumn)));
  const isLabel = hasEnergyUnit
    ? isGroupRow && row.cells.filter(Boolean).length > 1
    : isGroupRow || (!isName && namesGas([label.split(' ')[0]!]));
  const isGas = (isLabel || isBare(label)) && namesGas([label]);

  // Water is also a part of many names and addresses.
  const isWater = !hasEnergyUnit && namesWater(label) && isBare(label);
  if (namesElectricity(label) || !(isGas || isWater || namesVolume(label))) return undefined;

  const isOwn = first === column || row.merged?.[column]?.column === first;
  const isFeed = ['export', 'pv'].includes(roleNamedIn(names[column]!));
  const isCovered = isOwn
    ? first !== dateColumn
    : isGroupRow && first > dateColumn && !hasEnergyUnit && !isFeed;
  return isCovered ? label : undefined;
}
