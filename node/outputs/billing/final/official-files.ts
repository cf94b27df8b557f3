/** Finds the months that the grid operator's files cover, and checks the files against them. */

import { DIRECTIONS } from '../../../chain/accounting/official-readings.ts';
import { followsWholesale } from '../../../chain/market/tariff.ts';
import {
  computePowerW,
  findChainLimitW,
  findHighest,
  formatKw,
  listOverloads,
} from '../../../inputs/meter-exports/connection.ts';
import { checkPlausibility } from '../../../inputs/meter-exports/plausibility.ts';
import {
  type Period as Interval,
  type Series,
  sliceSeries,
  totalWh,
} from '../../../inputs/meter-exports/series.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { minuteText } from '../../reports/statement/rows.ts';
import { describeConstant } from '../constant-columns.ts';
import { askForRegisterDirection, describeFileFault } from '../file-faults.ts';
import type { Official, OfficialSources } from '../official-meters.ts';
import { finalSteps, type Period, spanText, stepStartMs } from '../period.ts';
import { intersect, isEmpty } from '../spans.ts';
import { type ChainMonth, startOfStep } from './chain-month.ts';
import { adviseFreshStart } from './kept-directions.ts';
import type { SettledMonth } from './settle-month.ts';
import type { MonthSettlement } from './settlement.ts';

/** The months with final steps that the data overlap; only `period` if it was requested explicitly. */
export function listMonths(period: Period, spans: readonly Interval[], isAsked: boolean): string[] {
  if (spans.length === 0) return [period.month];
  const stepAt = (ms: number): number => (ms - period.calendarStartMs) / period.stepMs;
  const given = {
    fromStep: Math.floor(stepAt(Math.min(...spans.map(({ startMs }) => startMs)))),
    untilStep: Math.ceil(stepAt(Math.max(...spans.map(({ endMs }) => endMs)))),
  };
  const billed = finalSteps(isAsked ? period : { ...period, fromStep: 0 });
  const fromStep = Math.max(given.fromStep, billed.fromStep);
  const untilStep = Math.min(given.untilStep, billed.untilStep);
  if (fromStep >= untilStep) {
    throw usageError(
      `the export covers ${spanText(period, given)}, but the billed period is ${spanText(period, billed)}`,
      'use an export of that period',
    );
  }
  const monthOf = (step: number): string =>
    localDateAt(stepStartMs(period, step), period.timeZone).slice(0, 7);
  const months = [monthOf(fromStep)];
  while (months.at(-1)! < monthOf(untilStep - 1)) months.push(addMonths(months.at(-1)!, 1));
  return months;
}

/** Finds implausible values; a meter that changed hands is checked once. Throws USAGE for a member that the chain lacks. */
export function checkMeters(meters: ReadonlyMap<string, Official>, { month }: SettledMonth) {
  const unknownMember = [...meters.keys()].find((id) => !month.accounts.has(id));
  if (unknownMember !== undefined)
    throw usageError(
      `${unknownMember} is not a member of this community`,
      'correct the register or the export',
    );

  const seen = new Set<unknown>();
  const members = [...meters].flatMap(([name, official]) => {
    const series = official.import ?? official.export;
    if (seen.has(series)) return [];
    seen.add(series);
    return [{ name, hasBattery: true, flows: { import: official.import, export: official.export } }];
  });

  // `listGuessedAmounts` judges these two.
  const findings = checkPlausibility(members, month.period.timeZone, findBilledTime(month));
  return findings.filter(({ kind }) => kind !== 'beyond-connection' && kind !== 'solar-import');
}

/**
 * Calculation 1 booked values whatever their status, and later records inherit them. A recalculation cannot take back
 * those of a column without a valid one: a record does not name its meters, so they may be another meter's.
 */
export function describeVoided([column]: readonly string[], { settled, records }: MonthSettlement): string[] {
  const beganWithFirst = records.some(({ basis }) => basis.calculation === 1);
  if (column === undefined || !beganWithFirst || settled.basis.calculation === 1) return [];

  const { month } = settled.month.period;
  return [
    `every value in ${column} is marked as missing, but an earlier release may have billed them in ${month}; leaving the column out would keep them. Each signer must ${adviseFreshStart(month)}`,
  ];
}

const findBilledTime = ({ period, fromStep, untilStep }: ChainMonth): Interval => ({
  startMs: stepStartMs(period, fromStep),
  endMs: stepStartMs(period, untilStep),
});

interface OfficialReading {
  readonly meters: ReadonlyMap<string, Official>;
  readonly sources: OfficialSources;
  /** Set if the price file's unit is a guess. */
  readonly unitDoubt: string | undefined;
}

interface Connections {
  /** By member id, in W. */
  readonly onChain: ReadonlyMap<string, number>;
  /** Whether the community file states a member's connection. */
  isStated(member: string): boolean;
}

function describeOverload(member: string, name: string, series: Series, limitW: number, timeZone: string) {
  const overloads = listOverloads(series, limitW);
  if (overloads.length === 0) return undefined;

  const highest = findHighest(overloads);
  return `the ${name} reaches ${formatKw(computePowerW(highest))} at ${minuteText(highest.startMs, timeZone)}, more than its limit of ${formatKw(limitW)}; check --unit and --cumulative, and empty a false cell, so that the member's own reading counts. Only if the power is real, raise the connection with "regulator update-member ${member} --connection-w WATTS"`;
}

/** From a member's first step of the month to its last; empty if it has none. */
function findMemberTime({ month, members }: SettledMonth, id: string): Interval {
  const own = members.find((member) => member.id === id)?.own ?? [];
  const from = Math.max(0, own.findIndex(Boolean));
  const until = own.findLastIndex(Boolean) + 1;
  return { startMs: startOfStep(month, from), endMs: startOfStep(month, until) };
}

/** The export may come in another file, on another day, so the member's readings on the chain count too. */
function hasFeedIn(sources: OfficialSources, { members }: SettledMonth, id: string): boolean {
  const readings = members.find((member) => member.id === id)?.readings ?? [];
  const given = sources.get(id)!.flatMap(({ channels }) => channels.export?.series ?? []);
  return (
    given.some((series) => totalWh(series) > 0) || readings.some((reading) => (reading?.exportWh ?? 0) > 0)
  );
}

/** A co-signer has no books, so every meter counts as known from earlier months. */
function listFileFaults(sources: OfficialSources, settled: SettledMonth): string[] {
  return [...sources].flatMap(([member, meters]) => {
    const time = findMemberTime(settled, member);
    const context = { timeZone: settled.month.period.timeZone, feedsIn: hasFeedIn(sources, settled, member) };

    return meters.flatMap(({ channels, saved, held = time }) => {
      const span = intersect(time, held);
      if (isEmpty(span)) return [];

      const flows = DIRECTIONS.flatMap((channel) =>
        channels[channel]
          ? { ...channels[channel], channel, name: `${channel} of ${member}`, span, saved }
          : [],
      );
      const faults = flows.flatMap((flow) => {
        const opposite = flows.filter((other) => other !== flow);
        return describeFileFault({ ...flow, opposite }, context) ?? [];
      });
      return [...faults, ...askForRegisterDirection(flows, true)];
    });
  });
}

/** The amounts that cannot be, or that would rest on a guess. */
export function listGuessedAmounts(
  { meters, sources, unitDoubt }: OfficialReading,
  settled: SettledMonth,
  { onChain, isStated }: Connections,
): string[] {
  const { month } = settled;
  const time = findBilledTime(month);
  const problems = [...meters].flatMap(([member, official]) =>
    DIRECTIONS.flatMap((direction) => {
      const series = official[direction] && sliceSeries(official[direction], time);
      if (series === undefined) return [];

      const name = `${direction} of ${member}`;
      const files = sources.get(member)!.flatMap(({ channels }) => channels[direction]?.byFile ?? []);
      const constant = isStated(member) ? undefined : describeConstant(name, files, time);
      if (constant !== undefined) return `${constant}. Name that community file with --community`;
      const limitW = findChainLimitW(series, onChain.get(member) ?? 0);
      return describeOverload(member, name, series, limitW, month.period.timeZone) ?? [];
    }),
  );

  for (const fault of listFileFaults(sources, settled))
    problems.push(
      `${fault}. Each signer must make that change in the community file that it names with --community`,
    );

  const needsPrices = month.recorded.steps.some(({ policy }) => followsWholesale(policy.tariff));
  return needsPrices && unitDoubt !== undefined ? [...problems, unitDoubt] : problems;
}
