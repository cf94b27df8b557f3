/** The columns of a table, and which of them are worth showing. */
import type { ReactNode } from 'react';
import { sumBy } from '../../../platform/util/sums.ts';

interface TextColumn<T> {
  readonly title: string;
  readonly cell: (row: T) => ReactNode;
  readonly numeric?: boolean;
  /** Lets the text wrap over several lines. */
  readonly wrap?: boolean;
  /** Only draws what other columns state, so a phone leaves it out. */
  readonly bar?: boolean;
}

interface QuantityColumn<T> {
  readonly title: string;
  readonly unit: 'kWh' | 'ct/kWh' | '€';
  /** Wh, microEUR/kWh or nanoEUR; null if unknown, undefined if not applicable to this row. */
  readonly value: (row: T) => number | string | null | undefined;
}

export type Column<T> = TextColumn<T> | QuantityColumn<T>;

const BLANKS: readonly ReactNode[] = [null, undefined, false, '', '–'];
/** Widths, in columns of numbers. */
const PHONE_WIDTH = 4;
const WRAPPED_WIDTH = 3;

export function dropEmptyColumns<T>(columns: readonly Column<T>[], rows: readonly T[]): Column<T>[] {
  return columns.filter((column) =>
    rows.some((row) => !BLANKS.includes('unit' in column ? column.value(row) : column.cell(row))),
  );
}

/** The CSS class of a column's header and cells. */
export function classifyColumn<T>(column: Column<T>): 'num' | 'wrap' | 'bar' | undefined {
  if ('unit' in column || column.numeric) return 'num';
  if (column.wrap) return 'wrap';
  return column.bar ? 'bar' : undefined;
}

export function fitsPhone<T>(columns: readonly Column<T>[]): boolean {
  const kinds = columns.map(classifyColumn).filter((kind) => kind !== 'bar');
  return sumBy(kinds, (kind) => (kind === 'wrap' ? WRAPPED_WIDTH : 1)) <= PHONE_WIDTH;
}
