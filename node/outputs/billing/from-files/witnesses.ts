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
import { MIN_JUMP_WH } from '../../../inputs/meter-exports/registers.ts';
import {
  type Interval,
  intervalsOf,
  joinPeriods,
  overlaps,
  type Period,
  type Series,
  sliceSeries,
  totalWh,
  withoutIntervals,
} from '../../../inputs/meter-exports/series.ts';
import { consultRegister, type Witnessed } from '../../../inputs/meter-exports/witness.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import { withKwh } from '../../reports/format.ts';
import { minuteText } from '../../reports/statement/rows.ts';
import { describeConstant } from '../constant-columns.ts';
import { type Flow, nameFlow } from './meters.ts';

interface Context {
  readonly member: MemberSection;
  readonly timeZone: string;
  readonly isEstimating: boolean;
  readonly warn: Warn;
}

/** A spike and its correction take two intervals. More than that, or many of them, are no glitch of the portal. */
const MAX_ISOLATED_RUN = 2;
const MAX_ISOLATED_SHARE = 0.01;
/** For a shorter time, one direction is often zero while the other has energy. */
const MIN_SHARED_OUTAGE_MS = DAY_MS / 2;

function areIsolated(overloads: readonly Interval[], { wh }: Series): boolean {
  if (overloads.length >= wh.length) return false;
  if (overloads.length > Math.max(MAX_ISOLATED_RUN, MAX_ISOLATED_SHARE * wh.length)) return false;
  return joinPeriods(overloads).every(
    (run) => overloads.filter((own) => overlaps(own, run)).length <= MAX_ISOLATED_RUN,
  );
}

function warnOfRegister(
  flow: Flow,
  { witness, doubted, surplus }: Witnessed,
  { timeZone, warn }: Context,
): void {
  const format = (ms: number) => minuteText(ms, timeZone);

  const zeros = doubted.find((own) => overlaps(own, flow.span));
  if (zeros !== undefined)
    warn(
      `the ${nameFlow(flow)} is zero from ${format(zeros.startMs)} to ${format(zeros.endMs)}, although its register moved; that counts as a gap`,
    );

  const excess = surplus.find((own) => overlaps(own, flow.span));
  if (excess !== undefined)
    warn(
      `the ${nameFlow(flow)} is ${withKwh(excess.wh)} more than its register counted from ${format(excess.startMs)} to ${format(excess.endMs)}; the values are billed`,
    );

  // An interval above the limit has an error of its own.
  const change = witness?.steps.find(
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

interface Checked {
  readonly flow: Flow;
  readonly errors: readonly string[];
  /** The gaps that its register shows. */
  readonly outages?: readonly Period[] | undefined;
}

function checkFlow(flow: Flow, isBehindMeter: boolean, context: Context): Checked {
  const { series, byFile = [], span } = flow;
  if (series === undefined) return { flow, errors: [] };

  const { connectionKw } = context.member;
  const constant = connectionKw === undefined ? describeConstant(nameFlow(flow), byFile, span) : undefined;
  if (constant !== undefined) return { flow, errors: [constant] };

  // The limit follows from the month alone, so that later downloads do not change it.
  const connectionW = connectionKw === undefined ? undefined : fromKilo(connectionKw);
  const limitW = findLimitW(sliceSeries(series, span) ?? series, connectionW, isBehindMeter);

  const found = consultRegister(series, byFile, limitW);
  if (found !== undefined) warnOfRegister(flow, found, context);

  const checked = checkLimit(flow, found?.series ?? series, limitW, context);
  return {
    flow: { ...flow, series: checked.series, witness: found?.witness, counted: found?.counted },
    errors: checked.errors,
    outages: found && [...found.counted, ...found.doubted],
  };
}

/** An outage hits both directions of a meter. One without a register has it too, where it stays zero. */
function shareOutages(flow: Flow, all: readonly Checked[], { timeZone, warn }: Context): Flow {
  const { series, witness, meter, span } = flow;
  if (series === undefined || witness !== undefined || totalWh(series) === 0) return flow;

  const shared = all
    .flatMap((other) => (other.flow !== flow && other.flow.meter === meter ? (other.outages ?? []) : []))
    .flatMap((outage) => {
      const during = sliceSeries(series, outage);
      const runs = during === undefined ? [] : joinPeriods(intervalsOf(during).filter(({ wh }) => wh === 0));

      // Beside a battery, the gap may span weeks in which this direction was measured, and was zero each night.
      return runs.sort((a, b) => b.endMs - b.startMs - (a.endMs - a.startMs)).slice(0, 1);
    })
    .filter(({ startMs, endMs }) => endMs - startMs >= MIN_SHARED_OUTAGE_MS);

  const first = shared.find((own) => overlaps(own, span));
  if (first !== undefined)
    warn(
      `the ${nameFlow(flow)} is zero from ${minuteText(first.startMs, timeZone)} to ${minuteText(first.endMs, timeZone)}, while the other direction's values were lost; that counts as a gap`,
    );
  return { ...flow, series: withoutIntervals(series, joinPeriods(shared)) };
}

/** Returns the flows with the energy that their registers counted, and an error for each that cannot be right. */
export function witnessFlows(flows: readonly Flow[], context: Context): { flows: Flow[]; errors: string[] } {
  const isBehindMeter =
    flows.length > 1 && flows.some(({ channel }) => channel === 'load' || channel === 'pv');
  const checked = flows.map((flow) => checkFlow(flow, isBehindMeter, context));
  return {
    flows: checked.map(({ flow }) => shareOutages(flow, checked, context)),
    errors: checked.flatMap(({ errors }) => errors),
  };
}
