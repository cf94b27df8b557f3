/** The terms under which a month is billed. The books keep them, so that a revision uses the prices of its month. */
import { isDeepStrictEqual } from 'node:util';
import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { percentToBps, toMicro } from '../../../inputs/tariffs/bands.ts';
import { addDays, daysOfMonth } from '../period.ts';

/** The terms that can change on any day. */
export interface Rates extends Pick<CommunityFile, 'tariff'> {
  /** Null: the pool price. */
  readonly prices: { readonly buyMicroEurPerKwh: number; readonly sellMicroEurPerKwh: number } | null;
  readonly feeCents: number;
  readonly vatBps: number;
  readonly feeVatBps: number;
}

/** Its rates are those of the month's first day. */
export interface BillingTerms extends Rates, Pick<CommunityFile, 'stepMinutes' | 'timeZone' | 'currency'> {
  readonly model: 'own-suppliers' | 'community';
  /** Italy: suppliers bill all energy, shared or not, so shared energy has no price unless one is fixed. */
  readonly isVirtual: boolean;
  /** The community's part of Italy's incentive. Null: the incentive is not on the invoices. */
  readonly incentiveKeptBps: number | null;
  /** Rates from later days of the month, oldest first. */
  readonly changes?: readonly (Rates & { readonly from: string })[];
  /** The same for the VAT that members charge on their supply. */
  readonly supplyVatChanges?: readonly { account: string; from: string; vatBps: number }[];
}

/** Days of a month on which no rate changes; `to` is inclusive. */
export interface RatePeriod extends Rates {
  readonly from: string;
  readonly to: string;
}

export const lastDayOf = (month: string): string => `${month}-${daysOfMonth(month)}`;

const listChangesWithin = <T extends { from: string }>(month: string, changes: readonly T[] = []): T[] =>
  changes.filter(({ from }) => from.startsWith(month) && from !== `${month}-01`);

export function readRatesOn({ billing = {}, tariff: firstTariff }: CommunityFile, day: string): Rates {
  const given = { ...billing, tariff: firstTariff };
  for (const change of (billing.changes ?? []).filter(({ from }) => from <= day)) {
    const { incentive } = given.tariff;
    Object.assign(given, change);
    if (incentive && !given.tariff.incentive) given.tariff = { ...given.tariff, incentive };
  }

  const { tariff, buyPerKwh, sellPerKwh, feePerMonth = 0, vatPercent, feeVatPercent = vatPercent } = given;
  return {
    tariff,
    prices:
      buyPerKwh === undefined
        ? null
        : { buyMicroEurPerKwh: toMicro(buyPerKwh), sellMicroEurPerKwh: toMicro(sellPerKwh) },
    feeCents: Math.round(feePerMonth * 100),
    vatBps: percentToBps(vatPercent),
    feeVatBps: percentToBps(feeVatPercent),
  };
}

export const readSupplyVatOn = (member: MemberSection, day: string): number =>
  percentToBps((member.changes?.findLast(({ from }) => from <= day) ?? member).vatPercent);

export function ratesOn(terms: BillingTerms, day: string): Rates {
  const { tariff, prices, feeCents, vatBps, feeVatBps } =
    terms.changes?.findLast(({ from }) => from <= day) ?? terms;
  return { tariff, prices, feeCents, vatBps, feeVatBps };
}

export function supplyVatOn(
  terms: BillingTerms,
  own: { account: string; supplyVatBps: number },
  day: string,
): number {
  const change = terms.supplyVatChanges?.findLast(
    ({ account, from }) => account === own.account && from <= day,
  );
  return change?.vatBps ?? own.supplyVatBps;
}

export const changesTariff = ({ tariff, changes = [] }: BillingTerms): boolean =>
  changes.some((change) => !isDeepStrictEqual(change.tariff, tariff));

export function listRatePeriods(terms: BillingTerms, month: string): RatePeriod[] {
  const changes = [...(terms.changes ?? []), ...(terms.supplyVatChanges ?? [])];
  const starts = [...new Set([`${month}-01`, ...changes.map(({ from }) => from)])].sort();

  return starts.map((from, i) => ({
    ...ratesOn(terms, from),
    from,
    to: i + 1 < starts.length ? addDays(starts[i + 1]!, -1) : lastDayOf(month),
  }));
}

/** Replaces the VAT changes of these members with those of their entries. */
export function withSupplyVat(
  terms: BillingTerms,
  members: readonly MemberSection[],
  month: string,
): BillingTerms {
  const { supplyVatChanges: before = [], ...rest } = terms;
  const replaced = new Set(members.map(accountKey));

  const supplyVatChanges = [
    ...before.filter(({ account }) => !replaced.has(account)),
    ...members.flatMap((member) =>
      listChangesWithin(month, member.changes).map(({ from, vatPercent }) => ({
        account: accountKey(member),
        from,
        vatBps: percentToBps(vatPercent),
      })),
    ),
  ];

  return supplyVatChanges.length === 0 ? rest : { ...rest, supplyVatChanges };
}

export function readBillingTerms(file: CommunityFile, month: string): BillingTerms {
  const { stepMinutes, timeZone, currency, billing = {} } = file;
  const { model = 'community' } = billing;
  const { tariff, ...rates } = readRatesOn(file, `${month}-01`);
  const changes = listChangesWithin(month, billing.changes).map(({ from }) => ({
    from,
    ...readRatesOn(file, from),
  }));

  const terms = {
    tariff,
    stepMinutes,
    timeZone,
    currency,
    model,
    isVirtual: model === 'own-suppliers' && tariff.incentive !== undefined,
    ...rates,
    incentiveKeptBps: billing.incentive ? percentToBps(billing.incentive.communityPercent) : null,
    ...(changes.length > 0 && { changes }),
  };
  return withSupplyVat(terms, file.members, month);
}

/** Invoices for all energy have one tariff and no supplier's charges. Throws CONFIG_INVALID. */
export function requireBillable({ file, fail }: CommunitySource): void {
  if (file.billing?.model === 'own-suppliers') return;

  const remedy =
    'set billing: { model: "own-suppliers" } if members keep their suppliers; otherwise remove the key';

  const member = file.members.findIndex(({ tariff }) => tariff !== undefined);
  const problem = "the community bills all energy at the community's tariff";
  if (member >= 0) throw fail(['members', member, 'tariff'], problem, remedy);

  for (const key of ['standingPerMonth', 'peakPerKwMonth'] as const) {
    const index = [file, ...(file.billing?.changes ?? [])].findIndex(({ tariff }) => tariff?.[key]);
    if (index < 0) continue;

    const at = index === 0 ? [] : ['billing', 'changes', index - 1];
    throw fail(
      [...at, 'tariff', key],
      'invoices have no such charge',
      `${remedy}, and see billing.feePerMonth`,
    );
  }
}

/** Warnings about the billing section, shown before invoices are issued. */
export function listTermsWarnings(file: CommunityFile, month: string): string[] {
  const { model, issuer = {}, incentive } = file.billing ?? {};
  const { tariff, prices, vatBps } = readRatesOn(file, lastDayOf(month));
  const vatPercent = vatBps / 100;
  const gridVatPercent = tariff.vatPercent ?? 0;
  const missing = (['address', 'iban'] as const).filter((key) => issuer[key] === undefined);

  return [
    model === 'own-suppliers' &&
      prices === null &&
      tariff.incentive === undefined &&
      "shared energy is billed at the pool price, halfway between the tariff's purchase and feed-in prices: check the tariff, or set billing.buyPerKwh and sellPerKwh",
    model !== 'own-suppliers' &&
      vatPercent !== gridVatPercent &&
      `grid energy carries ${gridVatPercent} % VAT (tariff.vatPercent), but shared energy ${vatPercent} % (billing.vatPercent): set both if that is not intended`,
    missing.length > 0 && `the invoices lack the issuer's ${missing.join(' and ')}: add billing.issuer`,
    tariff.incentive !== undefined &&
      incentive === undefined &&
      "Italy's incentive is not on the invoices: add billing.incentive to divide it among the members",
  ].filter((warning) => warning !== false);
}
