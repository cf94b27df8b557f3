/**
 * Recognizes an import register that is really import minus export, like Tasmota's `Total` on a Shelly EM, and derives
 * import from it. Pure.
 */

import { sumBy } from '../../platform/util/sums.ts';
import { type Counter, openCounter, type Point } from './counter.ts';
import type { Sample } from './mappings.ts';

/** Evidence from the messages so far. Plain JSON. */
interface NetWatch {
  /** The last message's values by channel, Wh. */
  readonly shown: Readonly<Record<string, number>>;
  /** Consecutive falls of import that a rise of export explains. */
  readonly falls: number;
  /** Before those falls: the sum of both directions, and the stored import register. */
  readonly start: { readonly point: Point; readonly importWh: number };
}

export interface NetState {
  readonly importWh: number;
  readonly counters: Readonly<Record<string, Counter>>;
  readonly netWatch?: NetWatch | undefined;
}

const NET_CHANNEL = 'net plus export';
/** A spike or a fall-back gives one fall, and both together two. */
const CONFIRMING_FALLS = 3;
/** Rounding error of a sum of up to six registers. */
const ROUNDING_WH = 6;

const isImport = ({ quantity }: Sample) => quantity === 'import';
const isExport = ({ quantity }: Sample) => quantity === 'export';
const hasBoth = (samples: readonly Sample[]) => samples.some(isImport) && samples.some(isExport);
const sumWh = (samples: readonly Sample[]) => sumBy(samples, ({ value }) => value);

/** The watch after a message; null if the message ends the run of falls. */
function continued(watch: NetWatch, samples: readonly Sample[], shown: NetWatch['shown']): NetWatch | null {
  const rises = samples.map((sample) => ({
    ...sample,
    value: sample.value - (watch.shown[sample.channel] ?? sample.value),
  }));
  const exportedWh = sumWh(rises.filter(isExport));
  const fallWh = -sumWh(rises.filter((rise) => isImport(rise) && rise.value < 0));
  if (exportedWh < 0 || fallWh > exportedWh + ROUNDING_WH) return null;
  if (fallWh > ROUNDING_WH) return { ...watch, shown, falls: watch.falls + 1 };
  // Frequent messages are compared with the same one until the difference exceeds rounding.
  return rises.every(({ value }) => value <= 2 * ROUNDING_WH) ? watch : null;
}

/**
 * An import register is never negative. One negative value may be a fault, so the previous message must be consistent
 * with it.
 */
function isBelowZero(watch: NetWatch, samples: readonly Sample[], next: NetWatch | null): boolean {
  return samples.some(
    (sample) =>
      isImport(sample) && sample.value < 0 && (next !== null || (watch.shown[sample.channel] ?? 0) < 0),
  );
}

/** Once a net total is confirmed, replaces the import counters with one that starts before them. */
export function watchNetTotal(
  state: NetState,
  samples: readonly Sample[],
  { receivedMs, clockMs }: Omit<Point, 'valueWh'>,
): NetState {
  if (NET_CHANNEL in state.counters || !hasBoth(samples) || samples.some(({ input }) => input > 0))
    return state;

  const shown = Object.fromEntries(samples.map(({ channel, value }) => [channel, value]));
  const point = { valueWh: sumWh(samples), receivedMs, clockMs };
  const watch = state.netWatch;
  const next = watch === undefined ? null : continued(watch, samples, shown);

  const isNegative = watch !== undefined && isBelowZero(watch, samples, next);
  const netWatch = isNegative
    ? watch
    : (next ?? { shown, falls: 0, start: { point, importWh: state.importWh } });
  if (!isNegative && netWatch.falls < CONFIRMING_FALLS) return { ...state, netWatch };

  const counters: Record<string, Counter> = {
    ...state.counters,
    [NET_CHANNEL]: openCounter(netWatch.start.point),
  };
  for (const { channel } of samples.filter(isImport)) delete counters[channel];
  return { netWatch: undefined, counters, importWh: netWatch.start.importWh };
}

/** The samples to count: for a recognized net total, import is that total plus export. */
export function countedSamples({ counters }: NetState, samples: readonly Sample[]): readonly Sample[] {
  const lastWh = counters[NET_CHANNEL]?.series.point.valueWh;
  if (lastWh === undefined) return samples;
  const exports = samples.filter(isExport);
  if (!hasBoth(samples)) return exports;
  const wh = sumWh(samples);
  const value = wh < lastWh && lastWh - wh <= ROUNDING_WH ? lastWh : wh;
  return [{ channel: NET_CHANNEL, quantity: 'import', input: 0, value }, ...exports];
}
