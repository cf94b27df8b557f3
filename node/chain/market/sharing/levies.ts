/** Pure functions for announced levies in a step's settlement, including those left open by a missing reading. */
import {
  type IncentiveRates,
  isSameRates,
  NO_RATES,
  type OpenLevy,
  type SettledIncentives,
} from '../../protocol/incentives.ts';
import { clamp, valueNanoEur } from '../../protocol/units.ts';
import type { Participant } from './netting.ts';

export type GapLevy = Omit<OpenLevy, 'member'>;
type Levies = Omit<GapLevy, 'paidNanoEur'>;

const NO_GAP: GapLevy = { importLevyMicroEurPerKwh: 0, exportLevyMicroEurPerKwh: 0, paidNanoEur: 0n };

/** Extends a gap by one step without a reading; undefined if no levy was announced during the gap. */
export function extendGap(
  open: GapLevy | undefined,
  announced: Levies,
  paidNanoEur = 0n,
): GapLevy | undefined {
  const gap = open ?? NO_GAP;
  const importLevyMicroEurPerKwh = Math.max(gap.importLevyMicroEurPerKwh, announced.importLevyMicroEurPerKwh);
  const exportLevyMicroEurPerKwh = Math.max(gap.exportLevyMicroEurPerKwh, announced.exportLevyMicroEurPerKwh);
  if (importLevyMicroEurPerKwh + exportLevyMicroEurPerKwh === 0) return undefined;

  return { importLevyMicroEurPerKwh, exportLevyMicroEurPerKwh, paidNanoEur: gap.paidNanoEur + paidNanoEur };
}

/** The energy that earns the reward and is exempt from levies. */
export const measureSharedWh = ({ allocatedWh, sharing, netImportWh, netExportWh }: Participant): number =>
  Math.min(allocatedWh ?? sharing.sharedWh, netImportWh + netExportWh);

/** The rates that apply to a member, by its kind of metering. */
function selectRates(
  participant: Participant,
  announced: IncentiveRates,
  capped: IncentiveRates,
): IncentiveRates {
  const { metering, prices } = participant.metered;
  if (metering === 'exact') return capped;
  if (metering === 'substituted')
    return { ...NO_RATES, importLevyMicroEurPerKwh: capped.importLevyMicroEurPerKwh };

  // A late reading may hold energy of any step of its gap, so it pays the highest levies of all of them.
  const gap = extendGap(participant.openLevy, announced) ?? NO_GAP;
  return {
    importLevyMicroEurPerKwh: gap.importLevyMicroEurPerKwh,
    exportLevyMicroEurPerKwh: clamp(prices.sellMicroEurPerKwh, 0, gap.exportLevyMicroEurPerKwh),
    sharedRewardMicroEurPerKwh: 0,
  };
}

/** A member's levy in a step, before any reward; undefined if no rate applies to it. */
export function computeLevy(
  participant: Participant,
  announced: IncentiveRates,
  capped: IncentiveRates,
): SettledIncentives | undefined {
  const rates = selectRates(participant, announced, capped);
  if (isSameRates(rates, NO_RATES)) return undefined;

  const { metered, isExact, netImportWh, netExportWh, openLevy } = participant;
  const leviedWh = (rate: number, netWh: number, meteredWh: number): number => {
    if (rate === 0) return 0;
    return isExact ? Math.max(0, netWh - measureSharedWh(participant)) : meteredWh;
  };
  const leviedImportWh = leviedWh(rates.importLevyMicroEurPerKwh, netImportWh, metered.importWh);
  const leviedExportWh = leviedWh(rates.exportLevyMicroEurPerKwh, netExportWh, metered.exportWh);

  const dueNanoEur =
    valueNanoEur(leviedImportWh, rates.importLevyMicroEurPerKwh) +
    valueNanoEur(leviedExportWh, rates.exportLevyMicroEurPerKwh);

  const paidNanoEur = metered.metering === 'catch-up' ? (openLevy?.paidNanoEur ?? 0n) : 0n;
  // The fund may have refunded levies paid on estimates, so any excess is left to the final settlement.
  const levyNanoEur = dueNanoEur > paidNanoEur ? dueNanoEur - paidNanoEur : 0n;
  return { ...rates, leviedImportWh, leviedExportWh, levyNanoEur, rewardNanoEur: 0n };
}
