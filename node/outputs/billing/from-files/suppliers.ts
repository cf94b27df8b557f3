/** Members' own tariffs and monthly charges. Suppliers bill them, so they change only the saving that an invoice shows. */

import type { StepCalendar } from '../../../chain/market/windows.ts';
import type { Warn } from '../../../inputs/community/file/measurements.ts';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import { needsWholesalePrices, offChainKeyOf } from '../../../inputs/tariffs/schema.ts';
import { createSupplierBill, supplierTermsOf } from '../../../inputs/tariffs/supplier.ts';
import type { BillingTerms } from '../model/terms.ts';
import type { BilledMember } from './checks.ts';
import { readWholesale } from './prices.ts';

/** By position in `members`; undefined where only the community's energy prices apply. Throws as `readWholesale`. */
export function memberSuppliers(
  source: CommunitySource,
  terms: BillingTerms,
  members: readonly BilledMember[],
  month: {
    calendar: StepCalendar;
    startsMs: readonly number[];
    wholesale: readonly number[] | null;
  },
  warn: Warn,
) {
  const { timeZone, currency, model } = terms;
  const isIndexed = ({ entry }: BilledMember) =>
    entry.tariff !== undefined && needsWholesalePrices(entry.tariff);
  const hasPrices = source.file.prices !== undefined;
  const wholesale =
    hasPrices && members.some(isIndexed)
      ? readWholesale(source, terms, month.startsMs, warn, { needsUnit: false })
      : month.wholesale;
  return members.map((member) => {
    const tariff = member.entry.tariff ?? (offChainKeyOf(terms.tariff) && terms.tariff);
    if (!tariff || model !== 'own-suppliers') return undefined;
    const own = supplierTermsOf({ tariff, timeZone, currency }, month.calendar);
    const bill = createSupplierBill(own);
    return {
      lacksPrices: isIndexed(member) && !hasPrices,
      /** Bills the step and returns its prices. */
      add(step: number, netWh: number) {
        bill.add(step, wholesale?.[step] ?? 0, netWh);
        return own.pricesAt(step, wholesale?.[step] ?? 0);
      },
      chargesNanoEur: () => bill.result().standingNanoEur + bill.result().peakNanoEur,
    };
  });
}
