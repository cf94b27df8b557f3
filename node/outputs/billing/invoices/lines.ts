/** Prices a member's totals under the billing terms. Each line and its VAT are rounded to the currency's unit. */

import { roundHalfAway } from '../../../chain/protocol/rounding.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { percentToBps } from '../../../inputs/tariffs/bands.ts';
import { sumBigints, sumBy } from '../../../platform/util/sums.ts';
import { lineCents, NANO_PER_CENT } from '../cents.ts';
import { grossCents, type Invoice, type InvoiceLine } from '../model/invoice.ts';
import {
  type BillingTerms,
  lastDayOf,
  listRatePeriods,
  type RatePeriod,
  ratesOn,
  supplyVatOn,
} from '../model/terms.ts';
import type { Item, ItemKind, MemberTotals } from '../model/totals.ts';
import { isSaleKind, sumVat, supplyVatCents } from '../model/vat.ts';
import { daysBetween, daysOfMonth } from '../period.ts';

const divideRounded = (value: bigint, divisor: bigint): number => Number(roundHalfAway(value, divisor));

const toCents = (nanoEur: bigint, currency: string): number => lineCents(nanoEur, NANO_PER_CENT, currency);

const SUPPLIER_KINDS: readonly ItemKind[] = [
  'grid-import',
  'grid-export',
  'corrected-import',
  'corrected-export',
  'sharing-charges',
];

const NO_QUANTITY = { energyWh: 0, priceMicroEurPerKwh: null, isMean: false };

function buildAmountLine(
  kind: InvoiceLine['kind'],
  netCents: number,
  vatBps: number,
  currency: string,
): InvoiceLine {
  const vatCents = lineCents(BigInt(netCents) * BigInt(vatBps), BigInt(BPS_ONE), currency);
  return { kind, ...NO_QUANTITY, netCents, vatBps, vatCents };
}

function buildItemLine({ kind, energyWh, netNanoEur }: Item, vatBps: number, currency: string): InvoiceLine {
  const line = buildAmountLine(kind, toCents(netNanoEur, currency), vatBps, currency);
  if (energyWh === 0) return line;

  const value = isSaleKind(kind) || kind === 'shared-reward' ? -netNanoEur : netNanoEur;
  return {
    ...line,
    energyWh,
    priceMicroEurPerKwh: divideRounded(energyWh < 0 ? -value : value, BigInt(Math.abs(energyWh))),
    isMean: value % BigInt(energyWh) !== 0n,
  };
}

type MemberTerms = Pick<Invoice, 'account' | 'from' | 'to' | 'supplyVatBps'> & {
  readonly incentiveCents: number;
};

const isShared = (kind: ItemKind) => kind === 'received' || kind === 'supplied';

/** Divides a chain's shared energy, which is settled for a whole month, among the periods by its daily amounts. */
function dateItem(
  item: Item,
  { days }: MemberTotals,
  periods: readonly RatePeriod[],
  firstDay: string,
): Item[] {
  const { kind, energyWh, netNanoEur } = item;
  if (item.from !== undefined || periods.length === 1 || !isShared(kind) || energyWh === 0) return [item];

  const valueUpTo = (wh: number) => (netNanoEur * BigInt(wh)) / BigInt(energyWh);
  const ends = periods.map(({ to }, i) =>
    i === periods.length - 1
      ? energyWh
      : sumBy(days.slice(0, daysBetween(firstDay, to) + 1), (day) => day[`${kind}Wh`]),
  );

  return periods.map(({ from }, i) => {
    const startWh = ends[i - 1] ?? 0;
    const endWh = ends[i]!;
    return { ...item, from, energyWh: endWh - startWh, netNanoEur: valueUpTo(endWh) - valueUpTo(startWh) };
  });
}

/** Joins neighbours with equal keys, so that a change splits only the lines that it affects. */
function groupRuns<T>(parts: readonly T[], keyOf: (part: T) => unknown): T[][] {
  const runs: T[][] = [];
  for (const [i, part] of parts.entries()) {
    if (i > 0 && JSON.stringify(keyOf(part)) === JSON.stringify(keyOf(parts[i - 1]!)))
      runs.at(-1)!.push(part);
    else runs.push([part]);
  }
  return runs;
}

/** The member's billed days within consecutive periods. */
function findBilledDays(periods: readonly RatePeriod[], own: MemberTerms): { from: string; to: string } {
  const { from } = periods[0]!;
  const { to } = periods.at(-1)!;
  return { from: from > own.from ? from : own.from, to: to < own.to ? to : own.to };
}

/** Applies a period's VAT and fixed prices. One Wh at one microEUR/kWh is one nanoEUR. */
function priceItem(item: Item, period: RatePeriod, supplyVatBps: number) {
  const { kind, energyWh } = item;
  const { prices } = period;
  const isSale = isSaleKind(kind) || (kind === 'trades' && item.netNanoEur < 0n);
  const purchaseVatBps = kind === 'received' || kind === 'trades' ? period.vatBps : 0;

  const price =
    prices && isShared(kind) ? (isSale ? -prices.sellMicroEurPerKwh : prices.buyMicroEurPerKwh) : null;

  return {
    period,
    price,
    energyWh,
    netNanoEur: price === null ? item.netNanoEur : BigInt(energyWh) * BigInt(price),
    vatBps: item.vatBps ?? (isSale ? supplyVatBps : purchaseVatBps),
  };
}

/** The lines of one kind of item. An amount without a date has the rates of the last billed day. */
function buildItemLines(
  items: readonly Item[],
  periods: readonly RatePeriod[],
  terms: BillingTerms,
  own: MemberTerms,
): InvoiceLine[] {
  const { kind } = items[0]!;
  const parts = items.map((item) => {
    const period = periods.find(({ from }) => from === item.from) ?? periods.at(-1)!;
    return priceItem(item, period, supplyVatOn(terms, own, period.from));
  });

  const runs = groupRuns(parts, ({ price, vatBps, period }) => [price ?? period.tariff, vatBps]);
  return runs.flatMap((run) => {
    const { price, vatBps } = run[0]!;
    // With virtual sharing the suppliers bill all energy, so shared energy has no price unless one is fixed.
    if (terms.isVirtual && isShared(kind) && price === null) return [];

    const energyWh = sumBy(run, (part) => part.energyWh);
    const netNanoEur = sumBigints(run, (part) => part.netNanoEur);
    const covered = run.map(({ period }) => period);
    return {
      ...buildItemLine({ kind, energyWh, netNanoEur }, vatBps, terms.currency),
      ...(runs.length > 1 && findBilledDays(covered, own)),
    };
  });
}

function buildFeeLines(periods: readonly RatePeriod[], currency: string, own: MemberTerms): InvoiceLine[] {
  const monthDays = BigInt(daysOfMonth(own.from.slice(0, 7)));
  const runs = groupRuns(periods, ({ feeCents, feeVatBps }) => [feeCents, feeVatBps]);

  // Rounding the running total keeps a fee whole when only its VAT changes.
  let centDays = 0n;
  return runs.map((run) => {
    const { from, to } = findBilledDays(run, own);
    const { feeCents, feeVatBps } = run[0]!;
    const beforeCents = lineCents(centDays, monthDays, currency);
    centDays += BigInt(feeCents) * BigInt(daysBetween(from, to) + 1);
    const netCents = lineCents(centDays, monthDays, currency) - beforeCents;
    return { ...buildAmountLine('fee', netCents, feeVatBps, currency), ...(runs.length > 1 && { from, to }) };
  });
}

export function buildLines(totals: MemberTotals, terms: BillingTerms, own: MemberTerms): InvoiceLine[] {
  const periods = listRatePeriods(terms, own.from.slice(0, 7)).filter(
    ({ from, to }) => from <= own.to && own.from <= to,
  );

  // Members' own suppliers bill the energy that is not shared, and the grid charges.
  const invoiced = totals.items.filter(
    ({ kind }) => terms.model === 'community' || (kind !== 'imbalance' && !SUPPLIER_KINDS.includes(kind)),
  );
  const groups = groupRuns([...invoiced.entries()], ([i, { kind, from }]) =>
    from === undefined ? i : kind,
  ).map((group) => group.flatMap(([, item]) => dateItem(item, totals, periods, own.from)));

  return [
    ...groups.flatMap((items) => buildItemLines(items, periods, terms, own)),
    ...buildFeeLines(periods, terms.currency, own),
    buildAmountLine('incentive', -own.incentiveCents, 0, terms.currency),
  ].filter(
    ({ netCents, energyWh, kind }) => netCents !== 0 || (energyWh !== 0 && kind !== 'sharing-charges'),
  );
}

/** The member's one-off charges and credits of a month. */
export function listCharges(
  { charges = [] }: MemberSection,
  terms: BillingTerms,
  month: string,
): InvoiceLine[] {
  const { feeVatBps } = ratesOn(terms, lastDayOf(month));
  return charges
    .filter((charge) => charge.month === month && charge.amount !== 0)
    .map(({ text, amount, vatPercent }) => {
      const netCents = lineCents(BigInt(Math.round(amount * 100)), 1n, terms.currency);
      const vatBps = vatPercent === undefined ? feeVatBps : percentToBps(vatPercent);
      return { ...buildAmountLine('charge', netCents, vatBps, terms.currency), text };
    });
}

/** Stand-alone cost, less the supplier's remaining bill and this month's lines. */
export function computeSaving(
  totals: MemberTotals,
  terms: BillingTerms,
  lines: readonly InvoiceLine[],
): Invoice['saving'] {
  if (totals.standAloneNanoEur === null) return null;

  const standAloneCents = toCents(totals.standAloneNanoEur, terms.currency);
  const restNanoEur = sumBigints(
    totals.items.filter(({ kind }) => terms.model === 'own-suppliers' && SUPPLIER_KINDS.includes(kind)),
    ({ netNanoEur, vatBps = 0 }) => (netNanoEur * BigInt(BPS_ONE + vatBps)) / BigInt(BPS_ONE),
  );

  // One-off amounts and corrections of earlier months are no part of this month's saving.
  const ofMonth = lines.filter(({ kind }) => kind !== 'earlier' && kind !== 'charge');
  const monthCents = grossCents(ofMonth) - supplyVatCents(lines);

  const supplierCents = terms.isVirtual ? standAloneCents : toCents(restNanoEur, terms.currency);
  return { standAloneCents, supplierCents, cents: standAloneCents - supplierCents - monthCents };
}

/** Cancels earlier lines, with one line per VAT rate and direction. */
export function buildDeductions(earlier: readonly InvoiceLine[]): InvoiceLine[] {
  return sumVat(earlier).map((sum) => ({
    kind: 'invoiced',
    ...NO_QUANTITY,
    ...sum,
    netCents: 0 - sum.netCents,
    vatCents: 0 - sum.vatCents,
  }));
}

/**
 * Divides Italy's incentive in proportion to the members' estimated parts, after the community's share. `paidCents` is
 * GSE's payment, if known. Rounding the running total leaves no remainder.
 */
export function divideIncentive(
  members: readonly MemberTotals[],
  keptBps: number,
  paidCents: number | undefined,
) {
  const total = sumBigints(members, ({ incentiveNanoEur = 0n }) => incentiveNanoEur);
  const cents = paidCents ?? toCents(total, 'EUR');
  const divided = BigInt(divideRounded(BigInt(cents) * BigInt(BPS_ONE - keptBps), BigInt(BPS_ONE)));

  let weight = 0n;
  let given = 0;
  const byMember = members.map(({ incentiveNanoEur = 0n }) => {
    weight += incentiveNanoEur;
    const own = (total === 0n ? 0 : divideRounded(divided * weight, total)) - given;
    given += own;
    return own;
  });

  return { whole: { cents, isEstimate: paidCents === undefined }, byMember };
}
