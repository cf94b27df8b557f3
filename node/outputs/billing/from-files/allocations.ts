/** Finds allocations that the meters rule out: nobody receives energy that nobody exports, or the reverse. */
import { isNightHour, localClock, timeOfDay } from '../../../inputs/meter-exports/daylight.ts';
import { type Period, periodOf, resolutionsOf, type Series } from '../../../inputs/meter-exports/series.ts';
import { sum, sumBy } from '../../../platform/util/sums.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { kwhText } from '../../reports/format.ts';
import { minuteText } from '../../reports/statement/rows.ts';
import { intersect, isEmpty, measureIn } from '../spans.ts';
import type { BilledMember, BilledMonth } from './checks.ts';
import type { Flow } from './meters.ts';

export interface ImpossibleAllocation {
  readonly member: BilledMember;
  readonly side: Side['side'];
  /** Whether the user has accepted the member's files as they are. */
  readonly isAccepted: boolean;
  /** Whether meters that are billed elsewhere would explain it. */
  readonly isExplicable: boolean;
  readonly text: string;
}

const SIDES = [
  { side: 'received', own: ['import', 'load'], source: ['export', 'pv'], verb: 'exported' },
  { side: 'supplied', own: ['export', 'pv'], source: ['import', 'load'], verb: 'imported' },
] as const;
type Side = (typeof SIDES)[number];

/** Rounding, substitute values and a clock that is an hour off explain less than this part of an allocation. */
const MAX_EXCESS_SHARE = 0.25;
const MIN_EXCESS_WH = 5000;
/** Imports below this share of a plant's energy are its own use. */
const STANDBY_SHARE = 0.05;
/** Less export in a month is a meter's noise. */
const MIN_PLANT_WH = 5000;

/** Hours, or the longest usual interval of any series, because day totals say nothing about the hour. */
function listWindows(flows: readonly Flow[], { startMs, endMs }: Period): Period[] {
  const series = flows.flatMap((flow) => flow.series ?? []);
  const lengthMs = Math.max(HOUR_MS, ...series.map((own) => resolutionsOf(own)[0]?.lengthMs ?? 0));
  return Array.from({ length: Math.ceil((endMs - startMs) / lengthMs) }, (_, i) => ({
    startMs: startMs + i * lengthMs,
    endMs: Math.min(endMs, startMs + (i + 1) * lengthMs),
  }));
}

/** The energy in the part of a window in which the meter was held. A gap counts as `gapWh`. */
function measureHeld(series: Series | undefined, span: Period, window: Period, gapWh: number): number {
  const held = intersect(span, window);
  if (isEmpty(held)) return 0;

  const { wh, coveredMs } = measureIn(series, held);
  return coveredMs < held.endMs - held.startMs ? wh + gapWh : wh;
}

/** Missing readings could be of any size, so they rule nothing out. */
const sumMetered = (flows: readonly Flow[], window: Period): number =>
  sumBy(flows, ({ series, span }) => measureHeld(series, span, window, Number.POSITIVE_INFINITY));

/** A member's allocation by window. */
interface Claim {
  readonly side: Side['side'];
  readonly windows: readonly Period[];
  readonly claimedWh: readonly number[];
  /** What its own meters measured beyond the allocation. */
  readonly restsWh: readonly number[];
  readonly excessesWh: readonly number[];
}

/** What the books hold of the other side of the sharing. */
interface Counterparts {
  readonly hasPlant: boolean;
  readonly hasConsumer: boolean;
  /** Whether other members have received allocations, and far less than was supplied. */
  readonly isUnreceived: boolean;
  /** Their energy of the month, as a share of all allocations. */
  readonly share: number;
}

/** Whether meters that are billed elsewhere would explain an excess. */
function fitsOutsiders(claim: Claim, counterparts: Counterparts, timeZone: string): boolean {
  const { side, windows, claimedWh, restsWh, excessesWh } = claim;
  const { hasPlant, hasConsumer, isUnreceived, share } = counterparts;

  // A column that the portal has filled with zeros allocates all that the meter measured, and so does a swapped one at night.
  const isWhole = sum(excessesWh.filter((_, i) => restsWh[i]! <= 0)) > sum(excessesWh) / 2;
  if (side === 'supplied') return isWhole ? !hasConsumer && share < STANDBY_SHARE : !isUnreceived;

  // Day totals do not show when the energy came.
  if (windows.some(({ startMs, endMs }) => endMs - startMs > HOUR_MS)) return !isWhole;

  const local = localClock(timeZone);
  const nightWh = claimedWh.filter((_, i) => isNightHour(timeOfDay(local(windows[i]!.startMs)) / HOUR_MS));
  const seemsSolar = nightWh.every((wh) => wh === 0) && restsWh.some((wh) => wh > 0);
  return seemsSolar || (!isWhole && !hasPlant);
}

const sumHeld = (flows: readonly Flow[], window: Period): number =>
  sumBy(flows, ({ series, span }) => measureHeld(series, span, window, 0));

const select = (flows: readonly Flow[], channels: readonly string[]): Flow[] =>
  flows.filter(({ channel }) => channels.includes(channel));

const sumExport = ({ flows }: BilledMember, month: Period): number =>
  sumHeld(select(flows, ['export', 'pv']), month);

/** A prosumer is both a plant and a consumer, so that the verdict does not depend on the season. */
const isPlant = (member: BilledMember, month: Period): boolean => sumExport(member, month) >= MIN_PLANT_WH;

const isConsumer = (member: BilledMember, month: Period): boolean =>
  sumHeld(select(member.flows, ['import', 'load']), month) > STANDBY_SHARE * sumExport(member, month);

const sumReceived = ({ flows }: BilledMember, month: Period): number =>
  sumBy(select(flows, ['import', 'load']), ({ allocation, span }) =>
    measureHeld(allocation?.received, span, month, 0),
  );

function checkSide(
  { side, own, source, verb }: Side,
  { members, period: month, timeZone }: BilledMonth,
  outside: readonly Flow[],
): ImpossibleAllocation[] {
  const claims = members
    .map((member) => ({
      member,
      flows: select(member.flows, own).filter(({ allocation }) => allocation?.[side]),
    }))
    .filter(({ flows }) => flows.length > 0);
  if (claims.length === 0) return [];

  const sources = select([...members.flatMap(({ flows }) => flows), ...outside], source);
  const compared = [...sources, ...claims.flatMap(({ flows }) => flows)];
  const windows = listWindows(compared, month);
  const claimedWh = claims.map(({ flows }) =>
    windows.map((window) =>
      sumBy(flows, ({ allocation, span }) => measureHeld(allocation![side], span, window, 0)),
    ),
  );

  const allocatedWh = sum(claimedWh.flat());
  const consumers = members.filter((member) => isConsumer(member, month));
  const receivers = consumers.filter((member) => sumReceived(member, month) > 0);
  const isShort =
    sumBy(members, (member) => sumReceived(member, month)) < (1 - MAX_EXCESS_SHARE) * allocatedWh;
  const counterparts = {
    hasPlant: members.some((member) => isPlant(member, month)),
    hasConsumer: consumers.length > 0,
    share: sumHeld(sources, month) / allocatedWh,
  };

  // If no such meter measured anything, the other side of the community is billed elsewhere.
  const isElsewhere = counterparts.share === 0;
  const coveredShares = windows.map((window, i) => {
    const totalWh = sumBy(claimedWh, (byWindow) => byWindow[i]!);
    return totalWh === 0 || isElsewhere ? 1 : Math.min(1, sumMetered(sources, window) / totalWh);
  });

  return claims.flatMap(({ member, flows }, k) => {
    const excesses = claimedWh[k]!.map(
      (wh, i) => wh - Math.min(wh * coveredShares[i]!, sumMetered(flows, windows[i]!)),
    );
    const totalWh = sum(claimedWh[k]!);
    const excessWh = Math.round(sum(excesses));
    const limitWh = Math.max(MIN_EXCESS_WH, MAX_EXCESS_SHARE * totalWh);
    if (excessWh < limitWh) return [];

    const aboveOwnWh = claimedWh[k]!.map((wh, i) => Math.max(0, wh - sumMetered(flows, windows[i]!)));
    const restsWh = claimedWh[k]!.map((wh, i) => sumHeld(flows, windows[i]!) - wh);
    const claim = { side, windows, claimedWh: claimedWh[k]!, restsWh, excessesWh: excesses };
    const isUnreceived = isShort && receivers.some((other) => other !== member);
    const isExplicable =
      sum(aboveOwnWh) < limitWh && fitsOutsiders(claim, { ...counterparts, isUnreceived }, timeZone);

    const { startMs } = windows[excesses.indexOf(Math.max(...excesses))]!;
    const text = `"${member.entry.name}" ${side} ${kwhText(totalWh)} kWh by the grid operator's allocation, but ${kwhText(excessWh)} kWh of that exceed what all meters ${verb} or its own measured at the time, as at ${minuteText(startMs, timeZone)}`;
    const isAccepted = flows.every(({ allocation }) => allocation!.isUnchecked);
    return { member, side, isAccepted, isExplicable, text };
  });
}

/** `unbilled` are the downloads of meters that belong to no member. */
export function findImpossibleAllocations(
  month: BilledMonth,
  unbilled: readonly Omit<Flow, 'span'>[],
): ImpossibleAllocation[] {
  const outside = unbilled.flatMap((flow) => (flow.series ? { ...flow, span: periodOf(flow.series) } : []));
  return SIDES.flatMap((side) => checkSide(side, month, outside));
}

export function describeRemedy({ side }: ImpossibleAllocation): string {
  const [rest, part] = side === 'received' ? ['residual', 'received'] : ['surplus', 'supplied'];
  return `check that its allocation is read from the right column, download its file again once the operator has allocated the month, or remove ${rest}Column and ${part}Column from its fileChoices to share by the key. If meters outside these books take part, add checkTotals: false there`;
}
