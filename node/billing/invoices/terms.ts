/** The terms under which a month is billed. The books keep them, so that a revision uses the prices of its month. */
import type { CommunitySource } from '../../community/file/read.ts';
import type { CommunityFile } from '../../community/file/schema.ts';
import { percentToBps, toMicro } from '../../tariffs/bands.ts';

export interface BillingTerms
  extends Pick<CommunityFile, 'tariff' | 'stepMinutes' | 'timeZone' | 'currency'> {
  readonly model: 'own-suppliers' | 'community';
  /** Italy: suppliers bill all energy, shared or not, so shared energy has no price unless one is fixed. */
  readonly isVirtual: boolean;
  /** Null: the pool price. */
  readonly prices: { readonly buyMicroEurPerKwh: number; readonly sellMicroEurPerKwh: number } | null;
  readonly feeCents: number;
  readonly vatBps: number;
  readonly feeVatBps: number;
  /** The community's part of Italy's incentive. Null: the incentive is not on the invoices. */
  readonly incentiveKeptBps: number | null;
}

export function billingTermsOf(file: CommunityFile): BillingTerms {
  const { tariff, stepMinutes, timeZone, currency, billing = {} } = file;
  const { model = 'community', buyPerKwh, sellPerKwh, vatPercent, feeVatPercent = vatPercent } = billing;
  return {
    tariff,
    stepMinutes,
    timeZone,
    currency,
    model,
    isVirtual: model === 'own-suppliers' && tariff.incentive !== undefined,
    prices:
      buyPerKwh === undefined
        ? null
        : { buyMicroEurPerKwh: toMicro(buyPerKwh), sellMicroEurPerKwh: toMicro(sellPerKwh) },
    feeCents: Math.round((billing.feePerMonth ?? 0) * 100),
    vatBps: percentToBps(vatPercent),
    feeVatBps: percentToBps(feeVatPercent),
    incentiveKeptBps: billing.incentive ? percentToBps(billing.incentive.communityPercent) : null,
  };
}

/** Invoices for all energy have one tariff and no supplier's charges. Throws CONFIG_INVALID. */
export function requireBillable({ file, fail }: CommunitySource): void {
  if (file.billing?.model === 'own-suppliers') return;
  const remedy =
    'set billing: { model: "own-suppliers" } if members keep their suppliers; otherwise remove the key';
  const member = file.members.findIndex(({ tariff }) => tariff !== undefined);
  if (member >= 0) {
    throw fail(
      ['members', member, 'tariff'],
      "the community bills all energy at the community's tariff",
      remedy,
    );
  }
  for (const key of ['standingPerMonth', 'peakPerKwMonth'] as const) {
    if (!file.tariff[key]) continue;
    throw fail(['tariff', key], 'invoices have no such charge', `${remedy}, and see billing.feePerMonth`);
  }
}

/** Warnings about the billing section, shown before invoices are issued. */
export function termsWarnings({ billing = {}, tariff }: CommunityFile): string[] {
  const { model, issuer = {}, incentive, buyPerKwh, vatPercent = 0 } = billing;
  const gridVatPercent = tariff.vatPercent ?? 0;
  const missing = (['address', 'iban'] as const).filter((key) => issuer[key] === undefined);
  return [
    model === undefined &&
      'billing.model is not set, so the invoices cover all energy. If members keep their own suppliers they would pay twice: set billing: { model: "own-suppliers" }, or "community" to confirm',
    model === 'own-suppliers' &&
      buyPerKwh === undefined &&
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
