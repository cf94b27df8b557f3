/** Converts the grid operator's intervals and a price file to the steps of a month. */
import { groupOwnReadings, type OfficialData } from '../../../chain/accounting/final-settlement.ts';
import {
  DIRECTIONS,
  type OfficialValues,
  type OwnReadings,
  type Quantity,
  type StepValues,
  spreadInterval,
} from '../../../chain/accounting/official-readings.ts';
import { apportion } from '../../../chain/market/sharing/keys.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { joinPeriods, measure, type Series } from '../../../inputs/meter-exports/series.ts';
import { partitionPoint } from '../../../platform/util/binary-search.ts';
import { sum } from '../../../platform/util/sums.ts';
import type { Official } from '../official-meters.ts';
import { stepStartMs } from '../period.ts';
import { contains } from '../spans.ts';
import { type ChainMonth, startOfStep } from './chain-month.ts';

export interface OfficialFiles {
  /** By member id. */
  readonly meters: ReadonlyMap<string, Official>;
  /** The mean wholesale price of an interval in microEUR/kWh; null if unknown. */
  readonly priceOver?: ((startMs: number, lengthMs: number) => number | null) | undefined;
  /** Whether an earlier settlement's values give way even to the files' empty rows. */
  readonly isReplacing?: boolean;
}

export const NO_FILES: OfficialFiles = { meters: new Map() };
export const NO_OFFICIAL_DATA: OfficialData = { members: new Map(), prices: [] };
const ALLOCATED = { import: 'received', export: 'supplied' } as const;

/** Whether the energy on either side of an instant could only be estimated. */
function splits({ startMs, endMs, interpolated }: Series, atMs: number): boolean {
  const next = partitionPoint(0, endMs.length, (i) => endMs[i]! <= atMs);
  return (startMs[next] ?? atMs) < atMs || interpolated.some((gap) => gap.startMs < atMs && atMs < gap.endMs);
}

/**
 * The shortest runs of steps that a series covers, as positions in the month. An interval that crosses an end of the
 * month is divided by time.
 */
function* runsOf(month: ChainMonth, series: Series): Generator<{ from: number; until: number; wh: number }> {
  const count = month.untilStep - month.fromStep;
  const at = (i: number): number => startOfStep(month, i);
  for (let from = 0, until = 1; from < count; from = until++) {
    while (until < count && splits(series, at(until))) until++;
    const { wh, coveredMs } = measure(series, at(from), at(until));
    if (coveredMs === at(until) - at(from)) yield { from, until, wh };
  }
}

function valuesOf(month: ChainMonth, official: Official, own: OwnReadings): OfficialValues {
  const values: OfficialValues = {};
  const list = (key: keyof OfficialValues): StepValues => {
    values[key] ??= Array(own.length).fill(null);
    return values[key];
  };
  const fill = (quantity: Quantity, spread: (wh: number, from: number, until: number) => number[]): void => {
    const series = official[quantity];
    for (const { from, until, wh } of series ? runsOf(month, series) : []) {
      const parts = until - from === 1 ? [wh] : spread(wh, from, until);
      for (const [k, part] of parts.entries()) {
        if (own[from + k] === undefined) continue;
        list(quantity)[from + k] = part;
        if (parts.length === 1) continue;
        const spreadMs = list('spreadMs');
        spreadMs[from + k] = Math.max(spreadMs[from + k] ?? 0, parts.length * month.period.stepMs);
      }
    }
  };
  for (const direction of DIRECTIONS) {
    fill(direction, (wh, from, until) => spreadInterval(wh, own.slice(from, until), direction));
    fill(ALLOCATED[direction], (wh, from, until) => {
      const flowsWh = Array.from({ length: until - from }, (_, k) => values[direction]?.[from + k] ?? 0);
      return apportion(wh, sum(flowsWh) > 0 ? flowsWh : flowsWh.fill(1));
    });
  }
  return values;
}

/** New values win. A step that gets new energies loses what described the old ones. */
function overlay(count: number, earlier: OfficialValues, later: OfficialValues): OfficialValues {
  const isNew = (key: 'import' | 'export', i: number): boolean => (later[key]?.[i] ?? null) !== null;
  const isOutdated: Record<keyof OfficialValues, (i: number) => boolean> = {
    import: () => false,
    export: () => false,
    received: (i) => isNew('import', i),
    supplied: (i) => isNew('export', i),
    spreadMs: (i) => DIRECTIONS.every((key) => isNew(key, i) || (earlier[key]?.[i] ?? null) === null),
  };
  const merged: OfficialValues = {};
  for (const key of Object.keys(isOutdated) as (keyof OfficialValues)[]) {
    if (earlier[key] === undefined && later[key] === undefined) continue;
    const kept = (i: number) => (isOutdated[key](i) ? null : (earlier[key]?.[i] ?? null));
    const values = Array.from({ length: count }, (_, i) => later[key]?.[i] ?? kept(i));
    if (values.some((value) => value !== null)) merged[key] = values;
  }
  return merged;
}

/** Takes back the booked values of the steps for which the files have rows. An earlier release may have misread them. */
function withoutRows(month: ChainMonth, booked: OfficialValues, { rows = {} }: Official): OfficialValues {
  const kept = { ...booked };
  const stepAt = (i: number) => ({ startMs: startOfStep(month, i), endMs: startOfStep(month, i + 1) });

  for (const direction of DIRECTIONS) {
    const periods = joinPeriods(rows[direction] ?? []);
    const hasRows = (i: number) => periods.some((period) => contains(period, stepAt(i)));

    for (const key of [direction, ALLOCATED[direction]]) {
      const values = booked[key];
      if (values !== undefined) kept[key] = values.map((value, i) => (hasRows(i) ? null : value));
    }
  }
  return kept;
}

/** The files' values for the month, and those of an earlier settlement where the files have none. */
export function officialData(month: ChainMonth, files: OfficialFiles, earlier: OfficialData): OfficialData {
  const { period, recorded } = month;
  const members = new Map<number, OfficialValues>();
  for (const [member, own] of groupOwnReadings(recorded)) {
    const given = files.meters.get(accountName(member)) ?? {};
    const booked = earlier.members.get(member) ?? {};
    const kept = files.isReplacing ? withoutRows(month, booked, given) : booked;
    const values = overlay(own.length, kept, valuesOf(month, given, own));
    if (Object.keys(values).length > 0) members.set(member, values);
  }
  const prices = recorded.steps.map(
    ({ step }, i) => files.priceOver?.(stepStartMs(period, step), period.stepMs) ?? earlier.prices[i] ?? null,
  );
  return { members, prices };
}
