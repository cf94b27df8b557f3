/** Corrections that no official data replace, as items of an invoice. */

import { type Booked, sumBooked } from '../../../chain/accounting/corrections.ts';
import { stepPrices } from '../../../chain/market/tariff.ts';
import { BPS_ONE, valueNanoEur } from '../../../chain/protocol/units.ts';
import { sumBigints, sumBy } from '../../../platform/util/sums.ts';
import type { Item, MemberTotals } from '../model/totals.ts';
import type { ChainMonth } from './chain-month.ts';

/** The credit for export. The chain holds one amount for both directions, so a mixed one uses the mean feed-in price. */
function exportCreditOf({ recorded, fromStep }: ChainMonth, entry: Booked): bigint {
  if (entry.exportWh === 0) return 0n;
  if (entry.importWh === 0) return entry.amountNanoEur;
  const steps = recorded.steps.slice(entry.fromStep - fromStep, entry.untilStep - fromStep);
  const totalNanoEur = sumBigints(steps, (step) =>
    valueNanoEur(entry.exportWh, stepPrices(recorded.calendar, step.policy, step).sellMicroEurPerKwh),
  );
  return totalNanoEur / BigInt(steps.length);
}

/** Adds a member's standing corrections to its totals. They are at the supplier's prices, so they save nothing. */
export function withStanding(totals: MemberTotals, month: ChainMonth, standing: Booked[]): MemberTotals {
  if (standing.length === 0) return totals;
  const energy = (field: 'importWh' | 'exportWh'): number => sumBy(standing, (entry) => entry[field]);
  const exportNanoEur = sumBigints(standing, (entry) => exportCreditOf(month, entry));
  const importNanoEur = exportNanoEur - sumBooked(standing);
  const { vatBps = 0 } = totals.items.find(({ kind }) => kind === 'grid-import')!;
  const items: Item[] = [
    {
      kind: 'corrected-import',
      energyWh: energy('importWh'),
      netNanoEur: (importNanoEur * BigInt(BPS_ONE)) / BigInt(BPS_ONE + vatBps),
      vatBps,
    },
    { kind: 'corrected-export', energyWh: energy('exportWh'), netNanoEur: -exportNanoEur },
  ];
  return {
    ...totals,
    importWh: totals.importWh + energy('importWh'),
    exportWh: totals.exportWh + energy('exportWh'),
    items: [...totals.items, ...items],
    standAloneNanoEur:
      totals.standAloneNanoEur === null ? null : totals.standAloneNanoEur - sumBooked(standing),
  };
}
