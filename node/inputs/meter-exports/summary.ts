/** Summary statistics of a parsed meter export. */

import { sumBy } from '../../platform/util/sums.ts';
import { MINUTE_MS } from '../../platform/util/time.ts';
import type { Meter } from './reader.ts';
import {
  combine,
  gapsOf,
  isoTime,
  joinPeriods,
  listStandstills,
  type Period,
  periodOf,
  resolutionsOf,
  type Series,
  sumSeries,
  totalWh,
} from './series.ts';
import { isPerKwp } from './units.ts';

const isoPeriod = ({ startMs, endMs }: Period) => ({ start: isoTime(startMs), end: isoTime(endMs) });

function excessWh(flow?: Series, less?: Series): number {
  if (flow === undefined) return 0;
  return totalWh(less ? combine([flow, less], ([a, b]) => Math.max(0, (a ?? 0) - (b ?? 0))) : flow);
}

/** Metered flows; without any, the grid flows derived from load and PV. */
function gridFlows({ channels }: Meter) {
  if (channels.import || (channels.export && !(channels.load && channels.pv)))
    return { importWh: excessWh(channels.import?.series), exportWh: excessWh(channels.export?.series) };

  const load = channels.load?.series;
  const pv = isPerKwp(channels.pv?.unit) ? undefined : channels.pv?.series;
  return { importWh: excessWh(load, pv), exportWh: excessWh(pv, load) };
}

function coverageOf(series: Series) {
  const { start, end } = isoPeriod(periodOf(series));
  const resolutions = resolutionsOf(series).map(({ lengthMs, count }) => ({
    minutes: lengthMs / MINUTE_MS,
    count,
  }));
  return {
    resolutionMinutes: resolutions[0]!.minutes,
    resolutions,
    count: series.wh.length,
    firstStart: start,
    lastEnd: end,
  };
}

/** `count` is the number of distinct intervals with a reading in any channel. */
export function summarizeMeters(meters: readonly Meter[]) {
  const all = meters.flatMap(({ id, channels }) =>
    Object.entries(channels).map(([channel, content]) => ({ meter: id, channel, ...content })),
  );
  const flows = meters.map(gridFlows);
  return {
    ...coverageOf(sumSeries(all.map(({ series }) => series))),
    importWh: sumBy(flows, ({ importWh }) => importWh),
    exportWh: sumBy(flows, ({ exportWh }) => exportWh),
    meters: meters.map(({ id }, i) => ({ id, ...flows[i]! })),
    series: all.map(({ meter, channel, columns, unit, series }) => ({
      meter,
      channel,
      columns,
      unit,
      wh: totalWh(series),
      ...coverageOf(series),
    })),
    allocations: meters.flatMap(({ id, allocation: { isUnchecked: _, ...allocation } = {} }) =>
      Object.entries(allocation).map(([flow, series]: [string, Series]) => ({
        meter: id,
        flow,
        wh: totalWh(series),
        count: series.wh.length,
      })),
    ),
    gaps: all.flatMap(({ meter, channel, series }) => {
      const list = (gaps: readonly Period[], isTotalKnown: boolean) =>
        gaps.map((gap) => ({ meter, channel, ...isoPeriod(gap), isTotalKnown }));
      const missing = joinPeriods([...gapsOf(series), ...listStandstills(series)]);
      return [...list(missing, false), ...list(series.interpolated, true)];
    }),
  };
}
