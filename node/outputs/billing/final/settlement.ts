/** Settles months in sequence: chooses each one's calculation and opening, and guards the months after them. */
import { isDeepStrictEqual } from 'node:util';
import {
  type Basis,
  CALCULATIONS,
  FIRST_BASIS,
  LATEST_CALCULATION,
} from '../../../chain/accounting/calculations.ts';
import { type Closing, findOutage } from '../../../chain/accounting/carry.ts';
import { listCorrections, overlaps, type Span } from '../../../chain/accounting/corrections.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { withKwh } from '../../reports/format.ts';
import { centsOf, centsText } from '../cents.ts';
import { describeEnergyChange } from '../energy-change.ts';
import { type Period, stepTime } from '../period.ts';
import type { ChainMonth } from './chain-month.ts';
import type { History, Omission } from './history.ts';
import { NO_FILES, type OfficialFiles } from './official-steps.ts';
import { hasWholeChecks, listRecordedMonths, readRecords, type SettlementRecord } from './records.ts';
import { bookedRecord, postingsOf, type SettledMonth, settleMonth } from './settle-month.ts';

export interface Obstacle {
  readonly message: string;
  readonly remedy: string;
}

export interface MonthSettlement {
  readonly settled: SettledMonth;
  readonly records: readonly SettlementRecord[];
  /** Whether it keeps the calculation and opening of an earlier settlement. */
  readonly isFixed: boolean;
  readonly notices: readonly string[];
  /** Set if the result may depend on a settlement of the previous month that it leaves out. */
  readonly obstacle: Obstacle | null;
  /** Set if the files change an amount of a month that an earlier calculation has settled. */
  readonly change: Obstacle | null;
}

export interface SettleOptions {
  /** Gives settled months the latest calculation and a new opening. */
  readonly recalculate?: boolean | undefined;
  /** Repeats what a release without versioned calculations computes. */
  readonly asFirstRelease?: boolean;
  /** The postings that a co-signer checks. They may correct a later month that was closed without it. */
  readonly postings?: readonly Span[];
  /** The node's own billing folder, in which a close leaves its files even if the records are elsewhere. */
  readonly ownDir?: string | null;
  /** The root on the month's invoices. It shows their calculation if no other file does. */
  readonly invoicedRoot?: string | undefined;
}

/** Whether the chain holds a correction of the month for one of these purposes. */
export const hasBooked = (month: ChainMonth, ...purposes: ('settlement' | 'clearing')[]): boolean =>
  [...month.accounts.values()].some((account) =>
    listCorrections(month, account).some(
      (entry) => overlaps(entry, month) && purposes.some((purpose) => purpose === entry.purpose),
    ),
  );

/** Whether an earlier release may have settled the month without this node, so that its calculation is not on record. */
export const wasSettledElsewhere = ({ settled, isFixed, records }: MonthSettlement): boolean =>
  !isFixed && records.length === 0 && hasBooked(settled.month, 'settlement', 'clearing');

/** The basis of a month that was booked in full or closed; null for an open month. */
function findFixedBasis(
  billingDir: string | null,
  month: ChainMonth,
  records: readonly SettlementRecord[],
): Basis | null {
  const booked = bookedRecord(month, records);
  if (booked?.official.prices.length === month.period.untilStep - month.fromStep) return booked.basis;

  // A proposed revision of a month that was closed without a record.
  const last = records.at(-1);
  if (last?.closing !== undefined && last.basis.calculation === FIRST_BASIS.calculation) return last.basis;
  if (!hasWholeChecks(billingDir, month.period)) return null;

  // Earlier releases closed a month without a record. A proposal that still waits leaves the same files as that did.
  const isOnlyProposed = booked !== last && !hasBooked(month, 'clearing');
  return isOnlyProposed ? null : FIRST_BASIS;
}

function describeOmission({ month, reason }: Omission, period: Period): Obstacle {
  const opens = `${period.month} opens without the fund's change and the outages of ${month}`;
  return {
    unknown: {
      message: `${opens}, whose settlement this node has no record of`,
      remedy: `copy billing/final/${month} from a regulator who signed it`,
    },
    waiting: {
      message: `${opens} by its latest settlement, which is not on the chain`,
      remedy: `have it co-signed, or repeat "billing reconcile --month ${month} --book"`,
    },
    pruned: {
      message: `${opens}, whose blocks this node no longer has`,
      remedy: `copy billing/final/${month} from a regulator whose node has them`,
    },
  }[reason];
}

function dependsOnOpening({ month, closing, members }: SettledMonth): boolean {
  const usesFund =
    month.recorded.steps.some(({ announced, fundAfterNanoEur }) => announced || fundAfterNanoEur !== 0n) ||
    members.some(({ totals }) => totals.rewardsNanoEur !== 0n || totals.penaltiesNanoEur !== 0n);
  return usesFund || closing.lateMembers.length > 0;
}

function describeRecalculation(kept: SettledMonth, latest: SettledMonth, hasFiles: boolean): string[] {
  const { month, currency } = kept.month.period;
  const lead = `${month} keeps calculation ${kept.basis.calculation}, with which it was settled. Calculation ${LATEST_CALCULATION} would`;
  const command = `wattmesh billing reconcile ${hasFiles ? 'FILES ' : ''}--month ${month} --recalculate`;

  const changesCents = kept.members
    .map((own, i) => Math.abs(centsOf(latest.members[i]!.differenceNanoEur - own.differenceNanoEur)))
    .filter((cents) => cents > 0);
  if (changesCents.length === 0) return [];

  return [
    `${lead} correct ${changesCents.length} member(s) by up to ${centsText(Math.max(...changesCents))} ${currency}: ${command}`,
  ];
}

/** The files may be unchanged, and only be read otherwise than by the release that settled the month. */
function describeChange(booked: SettledMonth, settled: SettledMonth): Obstacle | null {
  const listAmounts = (own: SettledMonth) =>
    postingsOf(own).map(({ account, kind, amountNanoEur }) => [account, kind, amountNanoEur]);
  if (isDeepStrictEqual(listAmounts(booked), listAmounts(settled))) return null;

  const { month } = settled.month.period;
  const changes = settled.members.flatMap(({ id, totals }, i) => {
    const change = describeEnergyChange(booked.members[i]!.totals, totals);
    return change === undefined ? [] : `\n  ${id}: ${change}`;
  });
  return {
    message: `these files change the amounts of ${month}, which an earlier release settled with calculation ${settled.basis.calculation}${changes.join('')}`,
    remedy: `to leave ${month} as it is, name another month with --month. To accept the change, add --month ${month} --recalculate, which also opens the month with the present fund and outages of the months before it`,
  };
}

/** `proposed` are the closings of earlier months of the same settlement. */
export async function settlePeriodAgain(
  history: History,
  period: Period,
  files: OfficialFiles,
  options: SettleOptions,
  proposed?: ReadonlyMap<string, Closing>,
): Promise<MonthSettlement> {
  const month = await history.chain.readMonth(period);
  const records = readRecords(history.billingDir, period);
  const isOutdated =
    (bookedRecord(month, records)?.basis.calculation ?? LATEST_CALCULATION) < LATEST_CALCULATION;
  const settle = (basis: Basis) => {
    const isReplacing =
      basis.calculation === LATEST_CALCULATION && (isOutdated || options.recalculate === true);
    return settleMonth(month, { ...files, isReplacing }, records, basis);
  };

  const otherDir = options.ownDir === history.billingDir ? null : (options.ownDir ?? null);
  const fixed = options.recalculate
    ? null
    : (findFixedBasis(history.billingDir, month, records) ??
      findFixedBasis(otherDir, month, readRecords(otherDir, period)));
  const isInvoicedAsFirst =
    fixed === null &&
    !options.recalculate &&
    options.invoicedRoot !== undefined &&
    options.invoicedRoot === settle(FIRST_BASIS).root;

  const basis = options.asFirstRelease || isInvoicedAsFirst ? FIRST_BASIS : fixed;
  const { opening, omissions } =
    basis !== null && CALCULATIONS[basis.calculation].carriesOver
      ? { opening: basis.opening, omissions: [] }
      : await history.readOpening(period, proposed);

  const latest = { calculation: LATEST_CALCULATION, opening };
  const settled = settle(basis ?? latest);
  if (basis !== null) {
    const isEarlier = basis.calculation !== LATEST_CALCULATION;
    const hasFiles = files.meters.size > 0 || files.priceOver !== undefined;
    const change =
      isEarlier && hasFiles ? describeChange(settleMonth(month, NO_FILES, records, basis), settled) : null;

    const mayDiffer = isEarlier && (hasFiles || !CALCULATIONS[basis.calculation].carriesOver);
    const notices =
      mayDiffer && change === null ? describeRecalculation(settled, settle(latest), hasFiles) : [];
    return { settled, records, isFixed: true, notices, obstacle: null, change };
  }

  const relevant = dependsOnOpening(settled) ? omissions : [];
  const previous = relevant.find(
    ({ month, reason }) => reason !== 'pruned' && addMonths(month, 1) === period.month,
  );
  const notices = relevant
    .map((omission) => describeOmission(omission, period))
    .map(({ message, remedy }) => `${message}: ${remedy}`);
  const obstacle = previous ? describeOmission(previous, period) : null;
  return { settled, records, isFixed: false, notices, obstacle, change: null };
}

/** Names a late reading that a settled month bills, and whose earlier part the proposed months change. */
async function findOverlap(
  history: History,
  period: Period,
  proposed: ReadonlyMap<string, Closing>,
): Promise<Obstacle | null> {
  const { opening: before } = await history.readOpening(period);
  const { opening: after } = await history.readOpening(period, proposed);
  if (isDeepStrictEqual(before.outages, after.outages)) return null;

  const closing = proposed.get(period.month) ?? (await history.readClosing(period.month));
  const member = closing?.lateMembers.find(
    (late) => !isDeepStrictEqual(findOutage(before, late), findOutage(after, late)),
  );
  if (member === undefined) return null;

  const change = (field: 'importWh' | 'exportWh'): string =>
    withKwh((findOutage(after, member)?.[field] ?? 0) - (findOutage(before, member)?.[field] ?? 0));
  return {
    message: `${period.month} is settled with a late reading of ${accountName(member)}, and these files move ${change('importWh')} of its import and ${change('exportWh')} of its export to an earlier month`,
    remedy: `add --recalculate, which corrects ${period.month} too`,
  };
}

/**
 * Settles consecutive periods. `overlap` is set if booking them would bill energy in a later month as well; with
 * `recalculate` that month is settled too.
 */
export async function settlePeriods(
  history: History,
  periods: readonly Period[],
  files: OfficialFiles,
  options: SettleOptions,
): Promise<{ months: MonthSettlement[]; overlap: Obstacle | null }> {
  const months: MonthSettlement[] = [];
  const proposed = new Map<string, Closing>();
  const add = async (period: Period, given: OfficialFiles): Promise<MonthSettlement> => {
    const entry = await settlePeriodAgain(history, period, given, options, proposed);
    months.push(entry);
    proposed.set(period.month, entry.settled.closing);
    return entry;
  };

  let overlap: Obstacle | null = null;
  for (const [i, period] of periods.entries()) {
    const { isFixed } = await add(period, files);
    if (isFixed && i > 0) overlap ??= await findOverlap(history, period, proposed);
  }

  const last = periods.at(-1)!;
  const posted = (options.postings ?? []).map(({ fromStep }) => stepTime(last, fromStep).slice(0, 7));
  const later = [...listRecordedMonths(history.billingDir), ...posted].filter((month) => month > last.month);
  for (const name of new Set(later.sort())) {
    const { period, isFixed } = await history.readMonth(name);
    const found = isFixed ? await findOverlap(history, period, proposed) : null;
    if (options.recalculate && (found !== null || posted.includes(name))) await add(period, NO_FILES);
    else overlap ??= found;
  }
  return { months, overlap };
}
