/** Holds a member's flows against their registers and against what its connection can carry. */
import { fromKilo } from '../../../inputs/community/file/homes.ts';
import type { Warn } from '../../../inputs/community/file/measurements.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import {
  computePowerW,
  findHighest,
  findLimitW,
  formatKw,
  listOverloads,
} from '../../../inputs/meter-exports/connection.ts';
import { fillFromRegister } from '../../../inputs/meter-exports/register-gaps.ts';
import { MIN_JUMP_WH } from '../../../inputs/meter-exports/registers.ts';
import {
  type Interval,
  joinPeriods,
  overlaps,
  type Series,
  sliceSeries,
  totalWh,
  withoutIntervals,
} from '../../../inputs/meter-exports/series.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import { withKwh } from '../../reports/format.ts';
import { minuteText } from '../../reports/statement/rows.ts';
import { describeConstant } from '../constant-columns.ts';
import { askForRegisterDirection, describeFileFault } from '../file-faults.ts';
import { type Flow, isDraw, listOpposite, nameFlow } from './meters.ts';
import { groupByPoint } from './readings.ts';

interface Context {
  readonly member: MemberSection;
  readonly timeZone: string;
  readonly isEstimating: boolean;
  /** Whether the books have an invoice for the member. */
  readonly wasBilled: boolean;
  readonly warn: Warn;
}

/** A spike and its correction take two intervals. More than that, or many of them, are no glitch of the portal. */
const MAX_ISOLATED_RUN = 2;
const MAX_ISOLATED_SHARE = 0.01;

function areIsolated(overloads: readonly Interval[], { wh }: Series): boolean {
  if (overloads.length >= wh.length) return false;
  if (overloads.length > Math.max(MAX_ISOLATED_RUN, MAX_ISOLATED_SHARE * wh.length)) return false;
  return joinPeriods(overloads).every(
    (run) => overloads.filter((own) => overlaps(own, run)).length <= MAX_ISOLATED_RUN,
  );
}

function warnOfChange(flow: Flow, { timeZone, warn }: Context): void {
  const format = (ms: number) => minuteText(ms, timeZone);

  // An interval above the limit has an error of its own.
  const change = flow.register?.steps.find(
    (step) =>
      step.isChange &&
      overlaps(step, flow.span) &&
      (step.riseWh < 0 || step.riseWh > MIN_JUMP_WH) &&
      (step.isOwn || step.endMs - step.startMs >= DAY_MS),
  );
  if (change !== undefined)
    warn(
      `the register for the ${nameFlow(flow)} ${change.riseWh < 0 ? 'falls' : 'jumps up'} by ${withKwh(Math.abs(Math.round(change.riseWh)))} from ${format(change.startMs)} to ${format(change.endMs)}; that is taken for a reset or a new meter, and is no energy`,
    );
}

/** With an estimate, isolated intervals above the limit become gaps. Any other is an error. */
function checkLimit(flow: Flow, series: Series, limitW: number, context: Context) {
  const billed = sliceSeries(series, flow.span);
  const overloads = billed === undefined ? [] : listOverloads(billed, limitW);
  if (overloads.length === 0) return { series, errors: [] };

  const { member, timeZone, isEstimating, warn } = context;
  const highest = findHighest(overloads);
  const limit =
    member.connectionKw === undefined
      ? `the limit of ${formatKw(limitW)} for a meter without "connectionKw"`
      : `its connection of ${member.connectionKw} kW carries`;
  const count = overloads.length > 1 ? ` (${overloads.length} intervals in all)` : '';
  const problem = `the ${nameFlow(flow)} reaches ${formatKw(computePowerW(highest))} at ${minuteText(highest.startMs, timeZone)}, more than ${limit}${count}`;

  const isIsolated = areIsolated(overloads, billed!);
  if (isIsolated && isEstimating) {
    warn(`${problem}; that counts as a gap`);
    return { series: withoutIntervals(series, overloads), errors: [] };
  }

  const remedy = isIsolated
    ? 'if that value is false, add --estimate similar-days, which replaces it'
    : 'check "unit" and "cumulative" for its file in "fileChoices"';
  return {
    series,
    errors: [`${problem}; ${remedy}. Only if the power is real, set "connectionKw" to match`],
  };
}

/** An export without a series is one that the member had before, and whose download is missing. */
const isFeedIn = (flow: Flow): boolean =>
  !isDraw(flow) && (flow.series === undefined || totalWh(flow.series) > 0);

function checkFlow(given: Flow, all: readonly Flow[], context: Context): { flow: Flow; errors: string[] } {
  const { series, byFile = [], span, saved, guess } = given;
  if (series === undefined) return { flow: given, errors: [] };

  const { connectionKw } = context.member;
  const name = nameFlow(given);
  const constant = connectionKw === undefined ? describeConstant(name, byFile, span) : undefined;
  if (constant !== undefined) return { flow: given, errors: [constant] };

  // The limit follows from the month alone, so that later downloads do not change it.
  const connectionW = connectionKw === undefined ? undefined : fromKilo(connectionKw);
  const isBehindMeter = all.length > 1 && all.some(({ channel }) => channel === 'load' || channel === 'pv');
  const limitW = findLimitW(sliceSeries(series, span) ?? series, connectionW, isBehindMeter);
  const flow = { ...given, name, byFile, ...fillFromRegister(series, byFile, limitW, { billed: span }) };
  warnOfChange(flow, context);

  const opposite = listOpposite(given, all).map((other) => ({
    series: other.series!,
    byFile: other.byFile ?? [],
  }));
  const fault = describeFileFault(
    { ...flow, saved: saved!, opposite },
    { timeZone: context.timeZone, feedsIn: all.some(isFeedIn), isPaired: guess?.isPaired },
  );
  const checked = checkLimit(flow, flow.series, limitW, context);
  const errors = fault === undefined ? checked.errors : [fault];
  return { flow: { ...flow, series: checked.series }, errors };
}

/** Returns the flows with the energy that their registers counted, and an error for each that cannot be right. */
export function checkFlows(given: readonly Flow[], context: Context): { flows: Flow[]; errors: string[] } {
  const checked = given.map((flow) => checkFlow(flow, given, context));
  const flows = checked.map(({ flow }) => flow);

  const questions = groupByPoint(flows).flatMap((own) => askForRegisterDirection(own, context.wasBilled));
  return { flows, errors: [...checked.flatMap(({ errors }) => errors), ...questions] };
}
