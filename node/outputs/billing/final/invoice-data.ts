/** A chain month's final settlement as the input of invoices. */
import { DIRECTIONS } from '../../../chain/accounting/official-readings.ts';
import { cancelledIn } from '../../../chain/accounting/period.ts';
import { metersIn } from '../../../inputs/community/file/billing-schema.ts';
import { cutPricesNotice } from '../../../inputs/tariffs/cut-prices.ts';
import { createIncentiveTally } from '../../../inputs/tariffs/italy.ts';
import { stepsOfMonth } from '../../../inputs/tariffs/periods.ts';
import { offChainKeyOf } from '../../../inputs/tariffs/schema.ts';
import { localDateAt, localTimeAt } from '../../../platform/time/local-time.ts';
import { sum, sumBigints } from '../../../platform/util/sums.ts';
import { type Activity, balancesOf } from '../activity.ts';
import { listClosedMonths, listInvoices } from '../books/journal.ts';
import { centsOf, centsText } from '../cents.ts';
import { type IssueRequest, resolveTerms } from '../invoices/issue.ts';
import { convertSettlement } from '../invoices/items.ts';
import type { Register } from '../lists.ts';
import type { Item, MemberTotals, MonthData } from '../model/totals.ts';
import { type Period, spanText, stepStartMs } from '../period.ts';
import { type ChainMonth, startOfStep } from './chain-month.ts';
import { chainPayments, earlierCorrections, firstChainMonth } from './clearing.ts';
import { sumGaps } from './gaps.ts';
import { lacksDirection, missingText, noticesOf, staleText } from './report.ts';
import type { SettledMember, SettledMonth } from './settle-month.ts';
import { withStanding } from './standing.ts';

/** The first step that invoices cover. Earlier months of the chain were closed as statements, or not at all. */
export function firstInvoicedStep({ books }: Pick<IssueRequest, 'books'>, period: Period): number {
  const months = listClosedMonths(books).filter((month) => month >= firstChainMonth(period));
  const params = { calendarStartMs: period.calendarStartMs, stepNominalMs: period.stepMs };
  return stepsOfMonth({ params }, [...months, period.month].sort()[0]!, period.timeZone).fromStep;
}

/** Ledger entries that no reading changes. */
function ledgerItems(request: IssueRequest, month: ChainMonth, account: Activity) {
  const charged = (...kinds: string[]): bigint =>
    sumBigints(account.totals.kinds, (row) => (kinds.includes(row.kind) ? -BigInt(row.amountNanoEur) : 0n));
  return {
    penalties: charged('deposit', 'penalty'),
    rewards: charged('reward', 'network-fee-share'),
    earlier: -earlierCorrections(month, account, firstInvoicedStep(request, month.period), month),
  };
}

/** Import and export that cancelled within a step. */
const cancelledWh = ({ readings }: SettledMember): number =>
  sum(readings.map((reading) => (reading ? cancelledIn(reading) : 0)));

function totalsOf(
  request: IssueRequest,
  month: ChainMonth,
  member: SettledMember,
  name: string,
): MemberTotals {
  const { period, recorded } = month;
  const { id, own, readings, totals } = member;
  const account = month.accounts.get(id)!;
  const fromMs = startOfStep(month, own.findIndex(Boolean));
  const firstDay = localTimeAt(fromMs, period.timeZone).day - 1;
  const { tariff } = recorded.steps.at(-1)!.policy;
  const part = convertSettlement(totals, tariff, { firstDay, cancelledWh: cancelledWh(member) });
  const more: Partial<Record<Item['kind'], bigint>> = ledgerItems(request, month, account);
  const items: Item[] = [...part.items, { kind: 'earlier', energyWh: 0, netNanoEur: 0n }];
  return {
    name,
    member: id,
    fromMs,
    untilMs: startOfStep(month, own.findLastIndex(Boolean) + 1),
    ...part,
    items: items.map((item) => ({ ...item, netNanoEur: item.netNanoEur + (more[item.kind] ?? 0n) })),
    estimate: sumGaps(member, period.stepMs),
    isAllocated: readings.some((reading) => reading?.allocation !== undefined),
    openingCents: 0 - centsOf(balancesOf(account).openingNanoEur, period.currency),
    payments: chainPayments(month, account, request.books).map(({ id, step, amountNanoEur }) => ({
      id,
      date: localDateAt(stepStartMs(period, step), period.timeZone),
      cents: centsOf(amountNanoEur, period.currency),
    })),
  };
}

/** Italy's incentive by position in `members`; null unless the invoices divide it. */
function incentiveOf(request: IssueRequest, { month, members, official }: SettledMonth) {
  const { incentiveKeptBps, tariff } = resolveTerms(request, month.period.month);
  if (incentiveKeptBps === null) return null;
  const tally = createIncentiveTally(tariff.incentive!);
  for (const [i, { step, wholesaleMicroEurPerKwh }] of month.recorded.steps.entries()) {
    tally.add({
      startMs: stepStartMs(month.period, step),
      wholesaleMicroEurPerKwh: official.prices[i] ?? wholesaleMicroEurPerKwh,
      netImportWh: members.map(({ readings: { [i]: reading } }) =>
        !reading || reading.gap ? 0 : reading.importWh - reading.exportWh,
      ),
    });
  }
  const { byMemberNanoEur, notices } = tally.result();
  const isStale = month.recorded.steps.some(
    ({ isPriceStale }, i) => isPriceStale && official.prices[i] === null,
  );
  const stale =
    'the estimate of the incentive uses outdated wholesale prices: add --prices to "billing reconcile"';
  return { byMemberNanoEur, notices: isStale ? [...notices, stale] : notices };
}

function warningsOf(request: IssueRequest, { month, members, official }: SettledMonth): string[] {
  const { period, recorded } = month;
  const rates = new Set(
    recorded.steps.map(({ policy: { tariff } }) => `${tariff.vatBps}/${tariff.sharing?.vatBps ?? 0}`),
  );
  const former = [...month.accounts.values()].flatMap((account) => {
    const { penalties, rewards, earlier } = ledgerItems(request, month, account);
    const cents = centsOf(penalties + rewards + earlier, period.currency);
    if (cents === 0 || members.some(({ id }) => id === account.member)) return [];
    return `${account.member} is no member in ${period.month} and gets no invoice, but its ledger was charged ${centsText(cents)}`;
  });
  const priced = recorded.steps.map(({ step, policy, wholesaleMicroEurPerKwh }, i) => ({
    step,
    tariff: policy.tariff,
    wholesaleMicroEurPerKwh: official.prices[i] ?? wholesaleMicroEurPerKwh,
  }));
  const cut = cutPricesNotice(recorded.calendar, priced);
  const { file } = request.source;
  const offChain = offChainKeyOf(file.tariff);
  return [
    offChain !== null &&
      `tariff.${offChain.path.at(-1)} has no effect on a month from the chain, which is billed at the chain's tariff`,
    file.members.some(({ tariff }) => tariff) &&
      "the invoices of members with their own tariff show no saving, because a month from the chain has only the chain's prices",
    official.members.size === 0 &&
      `no official data are booked for ${period.month}, so the invoices rest on the members' own readings`,
    rates.size > 1 &&
      "the tariff's VAT rate changed within the month; the invoices apply the last one to all of it",
    ...(cut === null ? [] : [cut]),
    ...former,
  ].filter((warning) => warning !== false);
}

/** A member whose import file is absent, or whose export file is although it is known to feed in. */
function lackingFiles({ source, books }: IssueRequest, member: SettledMember, name: string): string[] {
  const entry = source.file.members.find((other) => other.name === name);
  const isExpected = {
    import: entry?.load !== null,
    export:
      (entry?.pv ?? entry?.export) !== undefined ||
      member.own.some((reading) => (reading?.exportWh ?? 0) > 0) ||
      listInvoices(books).some(({ recipient, exportWh }) => recipient.name === name && exportWh > 0),
  };
  return DIRECTIONS.filter((direction) => isExpected[direction] && lacksDirection(member, direction)).map(
    (direction) => `${member.id}: no file gives its ${direction} for the steps without a reading`,
  );
}

/** Throws CONFIG_INVALID for a member that the register or the community file lacks. */
export function invoiceData(
  request: IssueRequest,
  settled: SettledMonth,
  register: Register,
  acceptsEstimates: boolean,
): MonthData {
  const { month, root } = settled;
  const { source } = request;
  const incentive = incentiveOf(request, settled);
  const members = settled.members.map((member, i) => {
    const name = register.get(member.id)?.name;
    if (!name)
      throw source.fail(
        ['members'],
        `cannot be matched with ${member.id}, which has no name in the register`,
        'add its row to register.csv, with its name as in this file',
      );
    const entry = source.file.members.find((other) => other.name.normalize() === name.normalize());
    const listed = metersIn(entry ?? {}, month.period.month);
    return {
      ...withStanding(totalsOf(request, month, member, entry?.name ?? name), month, member.standing),
      ...(entry?.tariff && { standAloneNanoEur: null }),
      meters: [...new Set([...register.get(member.id)!.meters, ...listed])],
      incentiveNanoEur: incentive?.byMemberNanoEur[i] ?? 0n,
    };
  });
  const twice = members.find(({ name }, i) => members.findIndex((other) => other.name === name) !== i);
  if (twice)
    throw source.fail(
      ['members'],
      `has one entry for several members named "${twice.name}"`,
      'give each its own name, here and in register.csv',
    );
  // Such a correction is for the supplier's energy, which only `community` invoices.
  const isSupplier = resolveTerms(request, month.period.month).model === 'community';
  const standing = settled.members.flatMap(({ id, standing }) =>
    standing.map(
      (entry) =>
        `${id}: no official data cover the correction booked for ${spanText(month.period, entry)}, so ${isSupplier ? 'it is invoiced as booked' : "it is left to the member's supplier"} and changes no share`,
    ),
  );
  const missing = [
    ...settled.members.flatMap((member, i) => lackingFiles(request, member, members[i]!.name)),
    staleText(settled),
    ...settled.members.map((member) => missingText(settled, member)),
  ].filter((line) => line !== null);
  return {
    totals: { month: month.period.month, root, members },
    isOver: month.untilStep === month.period.untilStep,
    missing: acceptsEstimates ? [] : missing,
    errors: [],
    warnings: [
      ...noticesOf(settled).filter((notice) => acceptsEstimates || !missing.includes(notice)),
      ...standing,
      ...(source.warnings ?? []),
      ...warningsOf(request, settled),
      ...(incentive?.notices ?? []),
    ],
  };
}
