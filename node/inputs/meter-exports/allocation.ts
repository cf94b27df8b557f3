/** The shared energy that a grid operator has allocated to a meter, where its file states it. */
import { listOf, wordsOf } from '../tables/table.ts';
import { findPart } from './allocation-columns.ts';
import { convert, valuesOf } from './convert.ts';
import type { AllocationPart, Column, OpenFile, ProfileFile } from './file.ts';
import type { AllocationRules } from './layouts/layouts.ts';
import { combineValues } from './relations.ts';
import { mergeSeries, type Series } from './series.ts';
import { scaleOf } from './units.ts';

/**
 * Wh per interval, rounded with carry, so a total is rounded once. A gap, or an absent series, has not been allocated
 * yet: operators deliver allocations days after the readings.
 */
export interface Allocation {
  /** The part of the import that came from the community. */
  readonly received?: Series;
  /** The part of the export that the community took. */
  readonly supplied?: Series;
  /** The user has switched off the checks of the file's totals. */
  readonly isUnchecked?: true;
}

const find = (columns: readonly Column[], pattern: RegExp | undefined): Column | undefined =>
  columns.find(({ heading }) => pattern?.test(wordsOf(heading)));

/** Whether a heading is that of a column from which the allocation is read. */
export const namesAllocation = ({ shared, residual, surplus }: AllocationRules, heading: string): boolean =>
  [shared, residual, ...surplus.map(([, left]) => left)].some((pattern) => pattern?.test(wordsOf(heading)));

/** What was shared of a total, given what was left of it. */
function subtract(total: Column, rest: Column) {
  const values = combineValues(total, rest, (whole, left) => Math.max(0, whole - left));
  return {
    ...rest,
    timeline: total.timeline,
    merged: rest.timeline === total.timeline ? rest.merged : [],
    values: valuesOf({ ...rest, values }),
  };
}

function suppliedColumn(
  columns: readonly Column[],
  generation: Column,
  rules: AllocationRules,
): Column | undefined {
  const differences = rules.surplus.flatMap(([totalPattern, surplusPattern]) => {
    const total = find(columns, totalPattern) ?? generation;
    const surplus = find(columns, surplusPattern);
    return surplus === undefined ? [] : [subtract(total, surplus)];
  });
  const [first] = differences;
  if (first === undefined) return find(columns, rules.shared);
  const known = (i: number) => differences.find(({ values }) => !Number.isNaN(values[i]))?.values[i];
  return { ...first, values: first.values.map((_, i) => known(i) ?? Number.NaN) };
}

type Sources = Record<'received' | 'supplied', Column | undefined>;

/** A meter's columns. */
type Flows = Partial<Record<'imported' | 'exported', Column | undefined>>;

function findByRules(columns: readonly Column[], rules: AllocationRules, flows: Flows): Sources {
  const { imported, exported } = flows;
  const residual = find(columns, rules.residual);
  const shared = find(columns, rules.shared);
  const rest = imported ? columns.filter((column) => column !== shared) : columns;
  return {
    received: imported && (residual ? subtract(imported, residual) : shared),
    supplied: exported && suppliedColumn(rest, exported, rules),
  };
}

function findByParts(file: ProfileFile, columns: readonly Column[], { imported, exported }: Flows): Sources {
  const part = (name: AllocationPart) => findPart(file, columns, name);
  const residual = part('residual');
  const surplus = part('surplus');
  return {
    received: imported && (part('received') ?? (residual && subtract(imported, residual))),
    supplied: exported && (part('supplied') ?? (surplus && subtract(part('offered') ?? exported, surplus))),
  };
}

/** The first interval in which the parts of a metered flow exceed it or, if both are given, fall short of it. */
export function findWrongSplit(file: ProfileFile, total: Column, isImport: boolean): string | undefined {
  const columns = file.columns.filter(({ meter, unit }) => meter === total.meter && unit === total.unit);
  const names: AllocationPart[] = isImport ? ['received', 'residual'] : ['supplied', 'surplus'];
  const parts = names.flatMap((name) => findPart(file, columns, name) ?? []);
  if (parts.length === 0 || total.part !== undefined) return undefined;

  let left = total;
  for (const part of parts) left = { ...total, values: combineValues(left, part, (a, b) => a - b) };

  const whole = valuesOf(total);
  const rounding = 2 / scaleOf(total.unit ?? 'kWh');
  const i = valuesOf(left).findIndex(
    (value, k) => (parts.length === 2 ? Math.abs(value) : -value) > rounding + 0.01 * whole[k]!,
  );
  if (i < 0) return undefined;

  const relation = parts.length === 2 ? 'not the sum of' : 'less than its part';
  return `on line ${total.timeline.line[i]}, "${total.name}" is ${relation} ${listOf(parts.map(({ name }) => name))}`;
}

/** Undefined if the file has no allocation. Throws TableError. */
export function readAllocation({ file, options }: OpenFile, flows: Flows): Allocation | undefined {
  const metered = flows.imported ?? flows.exported;
  const rules = file.layout.allocation;
  const hasRules = rules !== undefined && file.headings.some((heading) => namesAllocation(rules, heading));
  // A user who bills the rest as the import has left the allocation out.
  if (!(hasRules || file.isAllocated) || metered?.part !== undefined) return undefined;

  const columns = file.columns.filter(({ meter }) => meter === metered?.meter);
  const sources = file.isAllocated ? findByParts(file, columns, flows) : findByRules(columns, rules!, flows);
  const conversion = { channel: 'import', cumulative: false, kwp: undefined, notify: () => {} } as const;
  const readSeries = (column: Column) => {
    const own = file.isAllocated ? (options.unit ?? column.unit ?? metered?.unit) : undefined;
    return convert(file, column, { ...conversion, unit: own }).series;
  };

  const allocation: Allocation = Object.fromEntries(
    Object.entries(sources).flatMap(([key, column]) =>
      column === undefined || valuesOf(column).every(Number.isNaN) ? [] : [[key, readSeries(column)]],
    ),
  );
  return options.checkTotals === false ? { ...allocation, isUnchecked: true } : allocation;
}

/** Joins the allocations of one meter's files. */
export function mergeAllocations(parts: readonly (Allocation | undefined)[]): Allocation | undefined {
  if (parts.every((part) => part === undefined)) return undefined;
  const merged: Allocation = Object.fromEntries(
    (['received', 'supplied'] as const).flatMap((key) => {
      const series = parts.flatMap((part) => part?.[key] ?? []);
      return series.length === 0 ? [] : [[key, mergeSeries(series).series]];
    }),
  );
  return parts.some((part) => part?.isUnchecked) ? { ...merged, isUnchecked: true } : merged;
}
