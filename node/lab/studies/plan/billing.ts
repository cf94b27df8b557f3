/** What invoices add to a plan's costs at the pool price: fixed prices, VAT, the fee and the kept incentive. */
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import { YEAR_DAYS } from './finance.ts';
import type { PlanPeriod } from './prices.ts';

/** In currency units. A producer's own VAT is left out, because it passes on to the tax office. */
export interface InvoiceTerms {
  /** What a member pays for a received kWh, with VAT, given the pool price. */
  buyPerKwh(poolPerKwh: number): number;
  sellPerKwh(poolPerKwh: number): number;
  /** With VAT. */
  readonly feePerMonth: number;
  /** The part of Italy's incentive that reaches the members. */
  readonly incentiveShare: number;
  /** Italy: suppliers bill all energy, so these prices come on top of their bills. */
  readonly isOnTop: boolean;
}

/** The newest terms, because a plan looks ahead. Null if invoices would follow the pool price alone. */
export function findInvoiceTerms({ billing = {}, tariff }: CommunityFile): InvoiceTerms | null {
  const newest: typeof billing = Object.assign({}, billing, ...(billing.changes ?? []));
  const { buyPerKwh, sellPerKwh, feePerMonth = 0, vatPercent = 0, feeVatPercent = vatPercent } = newest;
  const keptPercent = billing.incentive?.communityPercent ?? 0;
  if (buyPerKwh === undefined && feePerMonth + vatPercent + keptPercent === 0) return null;

  const isVirtual = billing.model === 'own-suppliers' && tariff.incentive !== undefined;
  const isOnTop = isVirtual && buyPerKwh !== undefined;
  return {
    buyPerKwh: (pool) => (buyPerKwh ?? pool) * (isVirtual && !isOnTop ? 1 : 1 + vatPercent / 100),
    sellPerKwh: (pool) => sellPerKwh ?? pool,
    feePerMonth: feePerMonth * (1 + feeVatPercent / 100),
    incentiveShare: 1 - keptPercent / 100,
    isOnTop,
  };
}

/** One member's fee for the whole period. */
export const computeFee = (terms: InvoiceTerms | null, { steps, calendar }: PlanPeriod): number =>
  ((terms?.feePerMonth ?? 0) * 12 * steps * calendar.params.stepNominalMs) / (YEAR_DAYS * DAY_MS);

/** What a received and a supplied kWh cost and earn beyond the pool price. */
export function computeMarkups(
  terms: InvoiceTerms | null,
  poolPerKwh: number,
): { buy: number; sell: number } {
  if (terms === null) return { buy: 0, sell: 0 };

  const replaced = terms.isOnTop ? 0 : poolPerKwh;
  return { buy: terms.buyPerKwh(poolPerKwh) - replaced, sell: terms.sellPerKwh(poolPerKwh) - replaced };
}
