/** Errors that prevent closing a month, and warnings about its data. */
import type { MemberTotals as Settled } from '../../accounting/period-types.ts';
import { meterKey } from '../../community/file/billing-schema.ts';
import { fromKilo } from '../../community/file/homes.ts';
import type { MemberSection } from '../../community/file/member-schema.ts';
import { checkPlausibility, type Finding, findingText } from '../../meter-exports/plausibility.ts';
import { type Period, sliceSeries } from '../../meter-exports/series.ts';
import { kwhText } from '../../reports/format.ts';
import { minuteText } from '../../reports/statement/rows.ts';
import { getOrInsert } from '../../util/maps.ts';
import { HOUR_MS } from '../../util/time.ts';
import { sumOf } from '../invoices/invoice.ts';
import type { Flow } from './meters.ts';
import { type MemberReadings, substitutedMs } from './readings.ts';

export interface BilledMember {
  /** Position in the community file. */
  readonly index: number;
  readonly entry: MemberSection;
  /** The membership within the month. */
  readonly span: Period;
  readonly flows: readonly Flow[];
  readonly readings: MemberReadings;
}

const MAX_LISTED_GAPS = 3;

/** One line per member and series. */
export function missingLines(members: readonly BilledMember[], timeZone: string): string[] {
  const text = ({ startMs, endMs }: Period) =>
    `${minuteText(startMs, timeZone)} to ${minuteText(endMs, timeZone)}`;
  return members.flatMap(({ entry, readings }) =>
    readings.gaps.map(({ what, periods, isAbsent }) => {
      const more = periods.length > MAX_LISTED_GAPS ? ` and ${periods.length - MAX_LISTED_GAPS} more` : '';
      const times = `${periods.slice(0, MAX_LISTED_GAPS).map(text).join(', ')}${more}`;
      return `"${entry.name}": no ${what} from ${times}${isAbsent ? ' (none found at all)' : ''}`;
    }),
  );
}

/** A meter may pass from one member to another, but never belongs to two at once. */
function sharedMeters(members: readonly BilledMember[]): string[] {
  const owners = new Map<string, BilledMember[]>();
  return members.flatMap((member) =>
    member.flows.flatMap(({ meter, channel }) => {
      if (meter === '') return [];
      const earlier = getOrInsert(owners, `${channel} ${meterKey(meter)}`, () => []);
      const other = earlier.find(
        ({ span }) => span.startMs < member.span.endMs && member.span.startMs < span.endMs,
      );
      earlier.push(member);
      return other
        ? `"${other.entry.name}" and "${member.entry.name}" both have meter ${meter}; correct "meter", or set "left" and "joined"`
        : [];
    }),
  );
}

export function checkData(members: readonly BilledMember[], month: Period, timeZone: string) {
  const meters = members.flatMap(({ entry, span, flows }) => {
    const isWhole = span.startMs === month.startMs && span.endMs === month.endMs;
    const channels = flows.map(
      ({ channel, series }) => [channel, isWhole ? series : series && sliceSeries(series, span)] as const,
    );
    const isOneMeter = new Set(flows.map(({ channel }) => channel)).size === flows.length;
    return (isOneMeter ? [channels] : channels.map((channel) => [channel])).map((own) => ({
      name: entry.name,
      connectionW: entry.connectionKw === undefined ? undefined : fromKilo(entry.connectionKw),
      hasBattery: entry.battery !== undefined,
      flows: Object.fromEntries(own),
    }));
  });
  const findings = checkPlausibility(meters, timeZone, month);
  const texts = (wanted: Finding['severity']) =>
    findings.filter(({ severity }) => severity === wanted).map(findingText);
  const substitutes = members.flatMap(({ entry, flows, span }) => {
    const hours = substitutedMs(flows, span) / HOUR_MS;
    return hours === 0
      ? []
      : `"${entry.name}": the grid operator marks ${hours} h as its own estimates; they are billed, and it may revise them`;
  });
  return {
    errors: [...sharedMeters(members), ...texts('error')],
    warnings: [...texts('warning'), ...substitutes],
  };
}

/** Reports where the grid operator's allocation, which is billed, differs from the key by more than rounding. */
export function allocationWarnings(members: readonly BilledMember[], settled: readonly Settled[]): string[] {
  const stated = members.filter(({ readings }) => readings.allocation !== null);
  if (stated.length === 0) return [];
  const differs = (a: number, b: number) => Math.abs(a - b) > Math.max(10, a / 1000);
  const differences = members.flatMap(({ entry }, i) => {
    const { receivedWh, keyReceivedWh, suppliedWh, keySuppliedWh } = settled[i]!;
    const sides = [
      ['received', receivedWh, keyReceivedWh],
      ['supplied', suppliedWh, keySuppliedWh],
    ] as const;
    return sides
      .filter(([, billed, key]) => differs(billed, key))
      .map(
        ([side, billed, key]) =>
          `"${entry.name}" ${side} ${kwhText(billed)} kWh by the grid operator's allocation, which is billed; the key gives ${kwhText(key)}`,
      );
  });
  const [received, supplied] = [
    sumOf(settled, (row) => row.receivedWh),
    sumOf(settled, (row) => row.suppliedWh),
  ];
  return [
    stated.length < members.length &&
      `only ${stated.length} of ${members.length} members have the grid operator's allocation; the others share by the key`,
    ...differences,
    differs(received, supplied) &&
      `members received ${kwhText(received)} kWh but supplied ${kwhText(supplied)} kWh; the community carries the difference`,
  ].filter((warning) => warning !== false);
}
