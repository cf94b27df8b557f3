/** Puts a member's meter data on the steps of a month, and finds what is missing. */
import { resample } from '../../meter-exports/resample.ts';
import {
  joinPeriods,
  measure,
  missingIn,
  type Period,
  type Series,
  sliceSeries,
  totalWh,
} from '../../meter-exports/series.ts';
import type { MemberTotals } from '../invoices/totals.ts';
import type { Flow } from './meters.ts';

export type Estimate = 'similar-days' | 'zero';

export interface Gap {
  /** Such as "import of meter 123". */
  readonly what: string;
  readonly periods: readonly Period[];
  /** No reading of any time was found. */
  readonly isAbsent: boolean;
}

/** Wh per step of the membership. */
export interface MemberReadings {
  readonly importWh: Float64Array;
  readonly exportWh: Float64Array;
  readonly allocation: { readonly receivedWh: Float64Array; readonly suppliedWh: Float64Array } | null;
  readonly gaps: readonly Gap[];
  readonly estimate: MemberTotals['estimate'];
}

interface Grid extends Period {
  readonly stepMs: number;
  readonly steps: number;
}

interface Stepped {
  readonly wh: Float64Array;
  /** 1 for a step that is not wholly measured. */
  readonly filled: Uint8Array;
  readonly estimatedWh: number;
  readonly periods: Period[];
}

function onSteps(series: Series | undefined, grid: Grid, method: Estimate): Stepped {
  const { startMs, endMs, steps } = grid;
  if (series === undefined)
    return {
      wh: new Float64Array(steps),
      filled: new Uint8Array(steps).fill(1),
      estimatedWh: 0,
      periods: [{ startMs, endMs }],
    };
  const spread = series.interpolated
    .map((period) => ({ startMs: Math.max(startMs, period.startMs), endMs: Math.min(endMs, period.endMs) }))
    .filter((period) => period.startMs < period.endMs);
  const { wh, filled, filledWh } = resample(series, grid);
  const periods = joinPeriods([...missingIn(series, grid), ...spread]);
  if (method === 'similar-days') {
    const spreadWh = spread.reduce(
      (sum, period) => sum + measure(series, period.startMs, period.endMs).wh,
      0,
    );
    return { wh, filled, estimatedWh: filledWh + spreadWh, periods };
  }
  return { wh: wh.map((value, step) => (filled[step] ? 0 : value)), filled, estimatedWh: 0, periods };
}

/** A step that lacks a value is estimated by `method`; the caller decides whether that is acceptable. */
export function memberReadings(
  flows: readonly Flow[],
  span: Period,
  stepMs: number,
  method: Estimate,
): MemberReadings {
  const grid = { ...span, stepMs, steps: (span.endMs - span.startMs) / stepMs };
  const column = () => new Float64Array(grid.steps);
  const [importWh, exportWh, receivedWh, suppliedWh, isFilled] = [
    column(),
    column(),
    column(),
    column(),
    column(),
  ];
  const isAllocated = flows.some(({ allocation }) => allocation !== undefined);
  const gaps: Gap[] = [];
  const read = (what: string, series: Series | undefined): Stepped => {
    const stepped = onSteps(series, grid, method);
    const isRepeat =
      what.startsWith('allocation') &&
      JSON.stringify(stepped.periods) === JSON.stringify(gaps.at(-1)?.periods);
    if (stepped.periods.length > 0 && !isRepeat)
      gaps.push({ what, periods: stepped.periods, isAbsent: series === undefined });
    for (let step = 0; step < grid.steps; step++) isFilled[step] ||= stepped.filled[step]!;
    return stepped;
  };
  let estimatedWh = 0;
  for (const { channel, series, allocation, meter } of flows) {
    const isImport = channel === 'import' || channel === 'load';
    const what = meter === '' ? channel : `${channel} of meter ${meter}`;
    const metered = read(what, series);
    estimatedWh += metered.estimatedWh;
    for (const [step, wh] of metered.wh.entries()) (isImport ? importWh : exportWh)[step]! += wh;
    const given = allocation?.[isImport ? 'received' : 'supplied'];
    if (!isAllocated || (given === undefined && totalWh(metered) === 0)) continue;
    const shared = read(`allocation for the ${what}`, given);
    for (const [step, wh] of shared.wh.entries()) {
      const isEstimated = shared.filled[step] || metered.filled[step];
      const own = isEstimated ? Math.min(wh, metered.wh[step]!) : wh;
      (isImport ? receivedWh : suppliedWh)[step]! += own;
      if (shared.filled[step] && !metered.filled[step]) estimatedWh += own;
    }
  }
  if (flows.some(({ channel }) => channel === 'load' || channel === 'pv')) netBehindMeter(importWh, exportWh);
  const steps = totalWh({ wh: isFilled });
  const isZero = method === 'zero' || gaps.every(({ isAbsent }) => isAbsent);
  return {
    importWh,
    exportWh,
    allocation: isAllocated ? { receivedWh, suppliedWh } : null,
    gaps,
    estimate: steps === 0 ? null : { method: isZero ? 'zero' : method, steps, energyWh: estimatedWh },
  };
}

/** Turns load and PV into the import and export at the connection. */
function netBehindMeter(loadWh: Float64Array, pvWh: Float64Array): void {
  for (let step = 0; step < loadWh.length; step++) {
    const ownWh = Math.min(loadWh[step]!, pvWh[step]!);
    loadWh[step]! -= ownWh;
    pvWh[step]! -= ownWh;
  }
}

/** How long the grid operator's own substitute values last within a period, in ms. */
export function substitutedMs(flows: readonly Flow[], span: Period): number {
  const periods = joinPeriods(
    flows.flatMap(({ series }) => (series && sliceSeries(series, span)?.estimated) ?? []),
  );
  return periods.reduce(
    (sum, { startMs, endMs }) =>
      sum + Math.max(0, Math.min(endMs, span.endMs) - Math.max(startMs, span.startMs)),
    0,
  );
}
