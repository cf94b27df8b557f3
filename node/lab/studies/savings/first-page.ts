/** The page for neighbours from a study's savings. */
import { comparePeaks, listShortfalls, type PeakSource } from '../../../outputs/reports/peaks.ts';
import type { FirstPage } from './first-page-types.ts';
import type { ShownSavings } from './shown.ts';

const units = (nanoEur: string): number => Number(nanoEur) / 1e9;

/** Undefined without members, and where their equipment and prices are unknown. */
export function firstPageOf(savings: ShownSavings, run: PeakSource = {}): FirstPage | undefined {
  const { name, currency, from, to, days, total, isSynthetic } = savings;
  if (days === null || savings.members.length === 0) return undefined;
  const only = (nanoEur: string) => [units(nanoEur), units(nanoEur)] as const;
  return {
    name,
    currency,
    from,
    to,
    days,
    isSynthetic,
    members: savings.members.map((member) => ({
      name: member.name,
      equipment: member.equipment,
      prices: member.supplierPrices,
      standAloneCost: units(member.standAloneCostNanoEur),
      saving: only(member.savingNanoEur),
      storedValue: units(member.storedDifferenceNanoEur!),
      ownDevicesGain: units(member.ownDevicesGainNanoEur!),
    })),
    incentive: total.incentiveNanoEur === null ? undefined : only(total.incentiveNanoEur),
    peaks: comparePeaks(run),
    shortfalls: listShortfalls(run),
    grant: Math.max(0, -units(savings.fundChangeNanoEur)),
  };
}
