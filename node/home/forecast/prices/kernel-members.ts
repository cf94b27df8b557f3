/** Ensemble members that forecast a day as a weighted sum of similar days. */

import { dot } from '../matrix.ts';
import { createKernelWindow } from './kernel.ts';
import { HOURS } from './market-days.ts';

/** Kernel input for a day: standardised features, and outputs in the day's own frame. */
export interface KernelDay {
  readonly features: Float64Array;
  /** 24 values; for a day that is being forecast, only those known so far. */
  readonly outputs: Float64Array;
  /** Yesterday's last hour in the day's frame. */
  readonly before: number;
}

export interface KernelMember {
  /** Adds a day whose outputs are all known. */
  add(day: KernelDay): void;
  /** The output of an hour; an hour-ahead member reads the day's outputs before that hour. */
  forecast(day: KernelDay, hour: number): number;
}

export interface KernelSettings {
  /** Similarity is exp(-width |a - b|^2 / features). */
  readonly width: number;
  readonly noise: number;
  /** Capacity for days that will be added later. */
  readonly room: number;
}

/** Squared distances between rows of standardised features, with cached squared norms. */
function createRows(first: readonly KernelDay[], capacity: number, width: number) {
  const features = first[0]?.features.length ?? 1;
  const rows = new Float64Array(capacity * features);
  const squares = new Float64Array(capacity);
  const scale = width / features;

  const put = (i: number, row: Float64Array): void => {
    rows.set(row, i * features);
    squares[i] = dot(row, 0, row, 0, features);
  };
  first.forEach((day, i) => {
    put(i, day.features);
  });

  return {
    put,
    between: (i: number, j: number): number =>
      scale *
      Math.max(squares[i]! + squares[j]! - 2 * dot(rows, i * features, rows, j * features, features), 0),
    to(row: Float64Array, count: number): Float64Array {
      const square = dot(row, 0, row, 0, features);
      const distances = new Float64Array(count);
      for (let i = 0; i < count; i++) {
        distances[i] =
          scale * Math.max(squares[i]! + square - 2 * dot(rows, i * features, row, 0, features), 0);
      }
      return distances;
    },
  };
}

/** Sum of weights x (target - mean) + mean. */
function weighted(weights: Float64Array, targets: readonly number[]): number {
  let sum = 0;
  for (const target of targets) sum += target;
  const mean = sum / targets.length;
  let share = 0;
  for (let i = 0; i < targets.length; i++) share += weights[i]! * (targets[i]! - mean);
  return mean + share;
}

/** Day-ahead kernel: one Cholesky factor for all 24 outputs. */
export function createDayKernel(first: readonly KernelDay[], settings: KernelSettings): KernelMember {
  const capacity = first.length + settings.room;
  const rows = createRows(first, capacity, settings.width);

  const targets = Array.from({ length: HOURS }, (_, hour) => first.map((day) => day.outputs[hour]!));
  let count = first.length;
  const window = createKernelWindow({ count, capacity }, settings.noise, (i, j) =>
    Math.exp(-rows.between(i, j)),
  );

  const similarities = (day: KernelDay) =>
    rows.to(day.features, count).map((distance) => Math.exp(-distance));
  let last: { readonly day: KernelDay; readonly weights: Float64Array } | null = null;

  return {
    add(day) {
      window.add(similarities(day));
      rows.put(count, day.features);
      for (let hour = 0; hour < HOURS; hour++) targets[hour]!.push(day.outputs[hour]!);
      count += 1;
      last = null;
    },
    forecast(day, hour) {
      if (last?.day !== day) last = { day, weights: window.weights(similarities(day)) };
      return weighted(last.weights, targets[hour]!);
    },
  };
}

/** Hourly decay of earlier hours' weight in the squared distance, and the weight of the latest hour. */
const EARLIER_DECAY = 0.8;
const EARLIER_WEIGHT = 0.1;

/** Squared distance of an hour's outputs per unit of their variance over the first days. */
function outputDistances(first: readonly KernelDay[]) {
  const scales = Array.from({ length: HOURS }, (_, hour) => {
    const mean = first.reduce((sum, { outputs }) => sum + outputs[hour]!, 0) / first.length;
    const variance = first.reduce((sum, { outputs }) => sum + (outputs[hour]! - mean) ** 2, 0) / first.length;
    return variance > 0 ? EARLIER_WEIGHT / variance : 0;
  });
  return (a: KernelDay, b: KernelDay, hour: number): number =>
    scales[hour]! * (a.outputs[hour]! - b.outputs[hour]!) ** 2;
}

/**
 * Hour-ahead kernel, with 24 Cholesky factors. Similarity covers the features and the latest hours; the target is the
 * change from the previous hour.
 */
export function createHourKernel(first: readonly KernelDay[], settings: KernelSettings): KernelMember {
  const n = first.length;
  const capacity = n + settings.room;
  const rows = createRows(first, capacity, settings.width);
  const apart = outputDistances(first);
  const days = [...first];
  const stepOf = ({ outputs, before }: KernelDay, hour: number): number =>
    outputs[hour]! - (hour === 0 ? before : outputs[hour - 1]!);
  const steps = Array.from({ length: HOURS }, (_, hour) => first.map((day) => stepOf(day, hour)));

  const base = new Float64Array(n * n);
  const earlier = new Float64Array(n * n);
  for (let i = 0; i < n; i++) for (let j = 0; j < i; j++) base[i * n + j] = rows.between(i, j);

  const windows = Array.from({ length: HOURS }, (_, hour) => {
    for (let i = 0; i < n && hour > 0; i++) {
      for (let j = 0; j < i; j++) {
        earlier[i * n + j] = EARLIER_DECAY * earlier[i * n + j]! + apart(first[i]!, first[j]!, hour - 1);
      }
    }
    const similarity = (i: number, j: number) => Math.exp(-base[i * n + j]! - earlier[i * n + j]!);
    return createKernelWindow({ count: n, capacity }, settings.noise, similarity);
  });

  /** Calls `use` with the similarities for each hour up to `end`. */
  const eachHour = (day: KernelDay, end: number, use: (hour: number, similarities: Float64Array) => void) => {
    const features = rows.to(day.features, days.length);
    const hours = new Float64Array(days.length);

    for (let hour = 0; hour <= end; hour++) {
      for (let i = 0; i < days.length && hour > 0; i++) {
        hours[i] = EARLIER_DECAY * hours[i]! + apart(day, days[i]!, hour - 1);
      }
      use(
        hour,
        features.map((distance, i) => Math.exp(-distance - hours[i]!)),
      );
    }
  };

  return {
    add(day) {
      eachHour(day, HOURS - 1, (hour, similarities) => {
        windows[hour]!.add(similarities);
        steps[hour]!.push(stepOf(day, hour));
      });
      rows.put(days.length, day.features);
      days.push(day);
    },
    forecast(day, hour) {
      let forecast = 0;
      eachHour(day, hour, (at, similarities) => {
        if (at < hour) return;
        const before = hour === 0 ? day.before : day.outputs[hour - 1]!;
        forecast = before + weighted(windows[hour]!.weights(similarities), steps[hour]!);
      });
      return forecast;
    },
  };
}
