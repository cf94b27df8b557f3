/** Adds up the quantities on the meter rows of one member. */
import { sumBy } from '../../../platform/util/sums.ts';
import { meterKey } from './billing-schema.ts';
import { type Column, invalid, nameColumn, type ReadRow, type Table } from './member-table.ts';

interface Quantity {
  readonly value: number;
  /** For the commands that use the value. */
  readonly warning?: string;
}

const REMEDY = "write the member's total in one row, and leave the others empty";

/** Different values add up. Equal ones may repeat the member's total, and count once. Throws CONFIG_INVALID. */
export function addQuantities(
  { path, header }: Table,
  { key, index }: Column,
  rows: readonly ReadRow[],
  name: string,
): Quantity | undefined {
  const cells = rows
    .filter(({ values }) => key in values)
    .map(({ line, values }) => ({ line, meters: values.meter?.map(meterKey), value: Number(values[key]) }));
  if (cells.length <= 1) return cells[0];

  // A row that is listed twice is still one meter.
  const distinct = new Map(cells.map((cell) => [`${cell.meters} ${cell.value}`, cell]));
  const parts = [...distinct.values()].filter(({ meters }) => meters);
  const sum = Number(sumBy(parts, ({ value }) => value).toFixed(8));

  const column = nameColumn(header, index);
  const place = `${path}, rows ${cells.map(({ line }) => line).join(', ')}, ${column}`;
  const { value } = cells[0]!;
  if (value !== sum && cells.every((cell) => cell.value === value))
    return { value, warning: `${place}: "${name}" has ${value} in each row, which counts once; ${REMEDY}` };

  // A row without a meter describes the whole member.
  const total = cells.find(({ meters }) => meters === undefined);
  if (total !== undefined && total.value !== sum)
    throw invalid(path, total.line, column, `the meters of "${name}" add up to ${sum}`, REMEDY);

  const isAddedMoney = key === 'openingBalance' && total === undefined && value !== sum;
  return isAddedMoney
    ? { value: sum, warning: `${place}: the amounts of "${name}" are added to ${sum}; to be sure, ${REMEDY}` }
    : { value: sum };
}
