/** The period that a community file covers. */

import { formatIsoTime, localDayStartUtcMs, nextDate } from '../../../platform/time/local-time.ts';
import { offsetMsAt } from '../../../platform/time/time-zone.ts';
import { DAY_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import type { StepGrid } from '../../meter-exports/resample.ts';
import type { Period } from '../../meter-exports/series.ts';
import type { KeyPath } from './issues.ts';
import type { Warn } from './measurements.ts';
import type { CommunitySource } from './read.ts';

/** The time that one input covers. */
export interface Coverage extends Period {
  readonly name: string;
  readonly keyPath: KeyPath;
}

const YEAR_MS = 365 * DAY_MS;
const SYNTHETIC_START = '2025-01-01';
/** Keeps the members' series under 1 GB. */
const MAX_MEMBER_STEPS = 40_000_000;

function rangeText({ startMs, endMs }: Period, timeZone: string): string {
  const local = (ms: number) => formatIsoTime(ms, timeZone);
  return `${local(startMs)} to ${local(endMs)}`.replaceAll('T', ' ');
}

/** The `period` key; an open end is infinite if there are data, otherwise it gives 365 days. */
function requestedRange({ file }: CommunitySource, hasData: boolean) {
  const { from, to } = file.period ?? {};
  const dayStart = (date: string) => localDayStartUtcMs(date, file.timeZone);
  const fromMs = from === undefined ? undefined : dayStart(from);
  const toMs = to === undefined ? undefined : dayStart(nextDate(to));
  if (hasData) return { startMs: fromMs ?? -Infinity, endMs: toMs ?? Infinity };
  const startMs = fromMs ?? (toMs === undefined ? dayStart(SYNTHETIC_START) : toMs - YEAR_MS);
  return { startMs, endMs: toMs ?? startMs + YEAR_MS };
}

/** The part of `period` that all inputs cover. */
function commonRange(source: CommunitySource, inputs: readonly Coverage[], warn: Warn) {
  const asked = requestedRange(source, inputs.length > 0);
  if (inputs.length === 0) return asked;
  const { timeZone } = source.file;
  const late = inputs.reduce((a, b) => (b.startMs > a.startMs ? b : a));
  const early = inputs.reduce((a, b) => (b.endMs < a.endMs ? b : a), late);
  const limits = [...new Set([late, early])]
    .map((input) => `${input.name} covers ${rangeText(input, timeZone)}`)
    .join('; ');
  if (late.startMs >= early.endMs) {
    const remedy = 'export the same period for both, or remove one of them';
    throw source.fail(late.keyPath, `the periods do not overlap: ${limits}`, remedy);
  }
  const range = { startMs: Math.max(asked.startMs, late.startMs), endMs: Math.min(asked.endMs, early.endMs) };
  if (range.startMs >= range.endMs) {
    const remedy = 'choose days within the data, or remove the key';
    throw source.fail(['period'], `does not overlap the data: ${limits}`, remedy);
  }

  // Without a period, all of every input is wanted.
  const startsLater = Number.isFinite(asked.startMs)
    ? asked.startMs < range.startMs
    : inputs.some(({ startMs }) => startMs < range.startMs);
  const endsEarlier = Number.isFinite(asked.endMs)
    ? asked.endMs > range.endMs
    : inputs.some(({ endMs }) => endMs > range.endMs);
  if (startsLater || endsEarlier) warn(`only ${rangeText(range, timeZone)} is used, because ${limits}`);
  return range;
}

/** The whole steps, aligned to the local clock, within `period` and all inputs. Throws CONFIG_INVALID. */
export function stepGridOf(source: CommunitySource, inputs: readonly Coverage[], warn: Warn): StepGrid {
  const { timeZone, stepMinutes, members } = source.file;
  const stepMs = stepMinutes * MINUTE_MS;
  const range = commonRange(source, inputs, warn);
  const offsetMs = offsetMsAt(range.startMs, timeZone);
  const startMs = Math.ceil((range.startMs + offsetMs) / stepMs) * stepMs - offsetMs;
  const steps = Math.floor((range.endMs - startMs) / stepMs);
  if (steps < 1) {
    const problem = `the data overlap for less than one step: ${rangeText(range, timeZone)}`;
    throw source.fail(['stepMinutes'], problem, 'export a longer period');
  }
  if (steps * members.length > MAX_MEMBER_STEPS) {
    const problem = `${steps} steps of ${members.length} members exceed ${MAX_MEMBER_STEPS} values`;
    throw source.fail(['period'], problem, 'set a shorter period or longer steps');
  }
  return { startMs, stepMs, steps };
}

/** Variants are compared over today's period. Throws CONFIG_INVALID for data that do not cover it. */
export function requireCoverage(source: CommunitySource, inputs: readonly Coverage[], period: Period): void {
  const short = inputs.find(({ startMs, endMs }) => startMs > period.startMs || endMs < period.endMs);
  if (short === undefined) return;
  const { timeZone } = source.file;
  throw source.fail(
    short.keyPath,
    `${short.name} covers ${rangeText(short, timeZone)}, but today's community ${rangeText(period, timeZone)}`,
    'set period to days that both cover',
  );
}
