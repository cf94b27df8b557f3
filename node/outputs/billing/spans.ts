/** Spans of time, as members and meters hold them. */
import { measure, type Period, type Series } from '../../inputs/meter-exports/series.ts';

export const isEmpty = ({ startMs, endMs }: Period): boolean => startMs >= endMs;

export const contains = (outer: Period, inner: Period): boolean =>
  outer.startMs <= inner.startMs && inner.endMs <= outer.endMs;

/** May be empty. */
export const intersect = (a: Period, b: Period): Period => ({
  startMs: Math.max(a.startMs, b.startMs),
  endMs: Math.min(a.endMs, b.endMs),
});

/** A series that was not found covers nothing. */
export const measureIn = (series: Series | undefined, { startMs, endMs }: Period) =>
  series ? measure(series, startMs, endMs) : { wh: 0, coveredMs: 0 };
