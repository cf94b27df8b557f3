/** Puts a member's meter data on the steps of a month, and finds what is missing. */
import { meterKey } from '../../../inputs/community/file/billing-schema.ts';
import { resample } from '../../../inputs/meter-exports/resample.ts';
import {
  joinPeriods,
  listStandstills,
  measure,
  missingIn,
  overlaps,
  type Period,
  periodOf,
  type Series,
  sliceSeries,
  totalWh,
} from '../../../inputs/meter-exports/series.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { MemberTotals, MeterTotal } from '../model/totals.ts';
import { contains, intersect, isEmpty, measureIn } from '../spans.ts';
import { type Flow, isDraw, listOpposite, nameFlow } from './meters.ts';

export type Estimate = 'similar-days' | 'zero';

export interface Gap {
  /** Such as "import of meter 123". */
  readonly what: string;
  readonly periods: readonly Period[];
  /** No reading of any time was found. */
  readonly isAbsent: boolean;
  /** The readings begin or end within the month in both directions, as those of a new or removed meter do. */
  readonly isAtEdge: boolean;
  /** A file begins or ends with a register that stands still, so the meter may have been idle. */
  readonly hasStandstill: boolean;
  /** The export that seems to begin after these times. */
  readonly newExport?: Flow;
  /** What the register counted in these times, if the values lacked it, and the flow's energy with that. */
  readonly countedWh?: number;
  readonly totalWh?: number;
}

/** Wh per step of the membership at one metering point. */
export interface PointReadings {
  readonly importWh: Float64Array;
  readonly exportWh: Float64Array;
  readonly allocation: { readonly receivedWh: Float64Array; readonly suppliedWh: Float64Array } | null;
}

export interface MemberReadings {
  /** At least one. */
  readonly points: readonly PointReadings[];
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
  const { startMs, endMs, stepMs, steps } = grid;
  if (series === undefined)
    return {
      wh: new Float64Array(steps),
      filled: new Uint8Array(steps).fill(1),
      estimatedWh: 0,
      periods: [{ startMs, endMs }],
    };
  const spread = series.interpolated.map((period) => intersect(period, grid)).filter((own) => !isEmpty(own));
  const { wh, filled, filledWh } = resample(series, grid);
  const periods = joinPeriods([...missingIn(series, grid), ...spread]);

  // Several registers or downloads may share one gap.
  const spreadWh = sumBy(joinPeriods(spread), (period) => measureIn(series, period).wh);
  if (method === 'similar-days') return { wh, filled, estimatedWh: filledWh + spreadWh, periods };

  const countedWh = wh.map((value, step) => (filled[step] ? 0 : value));

  // The meter measured the energy of a spread period. Only its times are unknown.
  for (const period of spread) {
    const first = Math.floor((period.startMs - startMs) / stepMs);
    for (let step = first; startMs + step * stepMs < period.endMs; step++) {
      const fromMs = startMs + step * stepMs;
      countedWh[step] = measure(series, fromMs, fromMs + stepMs).wh;
    }
  }
  return { wh: countedWh, filled, estimatedWh: spreadWh, periods };
}

const isBehindMeter = ({ channel }: Flow): boolean => channel === 'load' || channel === 'pv';

/** One group per meter id. Load and PV lie behind one connection, and a flow without an id joins the first meter. */
export function groupByPoint(flows: readonly Flow[]): (readonly Flow[])[] {
  const first = flows.find(({ meter }) => meter !== '');
  if (first === undefined || flows.some(isBehindMeter)) return [flows];

  return [...Map.groupBy(flows, ({ meter }) => meterKey(meter || first.meter)).values()];
}

/** Whether a meter has no readings in either direction before a flow's first one, or after its last. */
function isMeterAtEdge(flow: Flow, all: readonly Flow[]): boolean {
  const { series, span } = flow;
  if (series === undefined) return false;

  const { startMs, endMs } = periodOf(series);
  const edges = [intersect(span, { ...span, endMs: startMs }), intersect(span, { ...span, startMs: endMs })];
  const lacking = edges.filter((edge) => !isEmpty(edge));
  const isMetered = (edge: Period) =>
    listOpposite(flow, all).some((other) => sliceSeries(other.series!, edge));
  return lacking.length > 0 && !lacking.some(isMetered);
}

/** Gives the gaps before a new export a line of their own. */
function splitAtExportStart(gaps: readonly Gap[], flow: Flow): readonly Gap[] {
  const { exportStart } = flow;
  if (exportStart === undefined) return gaps;

  const isBefore = (gap: Gap, period: Period) =>
    gap.countedWh === undefined && period.endMs <= exportStart.untilMs;
  const periods = joinPeriods(gaps.flatMap((gap) => gap.periods.filter((own) => isBefore(gap, own))));
  const hasStandstill = gaps.some((gap) => gap.hasStandstill && isBefore(gap, gap.periods[0]!));
  return [
    { what: nameFlow(flow), periods, isAbsent: false, isAtEdge: false, hasStandstill, newExport: flow },
    ...gaps.map((gap) => ({ ...gap, periods: gap.periods.filter((own) => !isBefore(gap, own)) })),
  ].filter((gap) => gap.periods.length > 0);
}

/** A standstill, and a gap whose total the register gave, each have another remedy than the series' other gaps. */
function splitGap(
  gap: Omit<Gap, 'hasStandstill'>,
  series: Series | undefined,
  span: Period,
  counted: readonly Period[] = [],
): Gap[] {
  const standstills = series === undefined ? [] : listStandstills(series, span);
  const isStill = (period: Period) => standstills.some((own) => overlaps(own, period));
  const isCounted = (period: Period) => counted.some((own) => contains(own, period));

  const known = gap.periods.filter(isCounted);
  const countedWh = sumBy(known, (period) => measureIn(series, period).wh);
  const wholeWh = measureIn(series, span).wh;
  const unknown = [false, true].map((hasStandstill) => ({
    ...gap,
    periods: gap.periods.filter((period) => !isCounted(period) && isStill(period) === hasStandstill),
    isAtEdge: gap.isAtEdge && standstills.length === 0,
    hasStandstill,
  }));
  return [
    ...unknown,
    { ...gap, periods: known, isAtEdge: false, hasStandstill: false, countedWh, totalWh: wholeWh },
  ].filter(({ periods }) => periods.length > 0);
}

/** A step that lacks a value is estimated by `method`; the caller decides whether that is acceptable. */
export function memberReadings(
  flowsByPoint: readonly (readonly Flow[])[],
  membership: Period,
  stepMs: number,
  method: Estimate,
): MemberReadings {
  const stepAt = (ms: number) => (ms - membership.startMs) / stepMs;
  const column = () => new Float64Array(stepAt(membership.endMs));
  const isAllocated = flowsByPoint.flat().some(({ allocation }) => allocation !== undefined);
  const isFilled = column();
  const gaps: Gap[] = [];
  let lastPeriods: readonly Period[] = [];
  let estimatedWh = 0;

  // Without `flow`, the series is an allocation.
  const read = (what: string, series: Series | undefined, span: Period, flow?: Flow) => {
    const first = stepAt(span.startMs);
    const steps = (span.endMs - span.startMs) / stepMs;
    const stepped = onSteps(series, { ...span, stepMs, steps }, method);
    if (stepped.periods.length === 0) return stepped;

    const isAtEdge = flow !== undefined && isMeterAtEdge(flow, flowsByPoint.flat());
    const isRepeat = flow === undefined && JSON.stringify(stepped.periods) === JSON.stringify(lastPeriods);
    if (!isRepeat) {
      const gap = { what, periods: stepped.periods, isAbsent: series === undefined, isAtEdge };
      const own = splitGap(gap, series, span, flow?.counted);
      gaps.push(...(flow ? splitAtExportStart(own, flow) : own));
      lastPeriods = stepped.periods;
    }
    for (let step = 0; step < steps; step++) isFilled[first + step] ||= stepped.filled[step]!;
    return stepped;
  };

  const addFlow = (point: PointReadings, flow: Flow): void => {
    const { series, allocation, span } = flow;
    const isImport = isDraw(flow);
    const what = nameFlow(flow);
    const metered = read(what, series, span, flow);
    const meteredWh = point[isImport ? 'importWh' : 'exportWh'].subarray(stepAt(span.startMs));
    for (let step = 0; step < metered.wh.length; step++) meteredWh[step]! += metered.wh[step]!;
    estimatedWh += metered.estimatedWh;

    const side = isImport ? 'received' : 'supplied';
    if (point.allocation === null || (allocation?.[side] === undefined && totalWh(metered) === 0)) return;
    const shared = read(`allocation for the ${what}`, allocation?.[side], span);
    const sharedWh = point.allocation[`${side}Wh`].subarray(stepAt(span.startMs));
    for (const [step, wh] of shared.wh.entries()) {
      const isEstimated = shared.filled[step] || metered.filled[step];
      const own = isEstimated ? Math.min(wh, metered.wh[step]!) : wh;
      sharedWh[step]! += own;
      if (shared.filled[step] && !metered.filled[step]) estimatedWh += own;
    }
  };

  const points = flowsByPoint.map((flows) => {
    const allocation = isAllocated ? { receivedWh: column(), suppliedWh: column() } : null;
    const point = { importWh: column(), exportWh: column(), allocation };
    for (const flow of flows) addFlow(point, flow);
    if (flows.some(isBehindMeter)) netBehindMeter(point.importWh, point.exportWh);
    return point;
  });

  const steps = totalWh({ wh: isFilled });
  const isZero = method === 'zero' || gaps.every(({ isAbsent }) => isAbsent);
  return {
    points,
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
    flows.flatMap(({ series, span: held }) => (series && sliceSeries(series, held)?.estimated) ?? []),
  );
  return sumBy(periods, ({ startMs, endMs }) =>
    Math.max(0, Math.min(endMs, span.endMs) - Math.max(startMs, span.startMs)),
  );
}

export function sumFlow(flow: Flow): MeterTotal {
  const { meter, series, span } = flow;
  return { meter, isImport: isDraw(flow), ...measureIn(series, span) };
}
