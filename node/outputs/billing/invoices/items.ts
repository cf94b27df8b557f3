/** Converts the totals of a final settlement to the items of an invoice. */
import type { MemberTotals as Settled } from '../../../chain/accounting/period-types.ts';
import type { Tariff } from '../../../chain/protocol/types.ts';
import { type Energy, type Item, type MemberTotals, pickEnergy } from '../model/totals.ts';

type SettledPart = Energy & Pick<MemberTotals, 'items' | 'standAloneNanoEur' | 'days'>;

/**
 * `tariff` gives the VAT rates. `firstDay`: the member's first in `settled.days`. `cancelledWh`: import and export that
 * cancelled within a step, which the settlement prices in neither direction.
 */
export function convertSettlement(
  settled: Settled,
  tariff: Tariff,
  { firstDay = 0, cancelledWh = 0 } = {},
): SettledPart {
  const { importWh, exportWh, receivedWh, suppliedWh, standAloneNanoEur } = settled;
  const items: Item[] = [
    { kind: 'received', energyWh: receivedWh, netNanoEur: settled.receivedNanoEur },
    {
      kind: 'sharing-charges',
      energyWh: receivedWh,
      netNanoEur: settled.chargesNanoEur - settled.chargesVatNanoEur,
      vatBps: tariff.sharing?.vatBps ?? 0,
    },
    {
      kind: 'grid-import',
      energyWh: importWh - cancelledWh - receivedWh,
      netNanoEur: settled.supplierImportNanoEur - settled.supplierVatNanoEur,
      vatBps: tariff.bands.length === 0 ? 0 : tariff.vatBps,
    },
    { kind: 'supplied', energyWh: suppliedWh, netNanoEur: -settled.suppliedNanoEur },
    {
      kind: 'grid-export',
      energyWh: exportWh - cancelledWh - suppliedWh,
      netNanoEur: -settled.supplierExportNanoEur,
    },
    { kind: 'trades', energyWh: 0, netNanoEur: settled.tradeDifferenceNanoEur },
    { kind: 'trade-fees', energyWh: 0, netNanoEur: settled.tradeFeesNanoEur },
    { kind: 'imbalance', energyWh: 0, netNanoEur: settled.imbalanceNanoEur },
    { kind: 'import-levy', energyWh: settled.leviedImportWh, netNanoEur: settled.importLevyNanoEur },
    { kind: 'export-levy', energyWh: settled.leviedExportWh, netNanoEur: settled.exportLevyNanoEur },
    { kind: 'shared-reward', energyWh: settled.rewardedWh, netNanoEur: -settled.sharedRewardNanoEur },
    { kind: 'penalties', energyWh: 0, netNanoEur: settled.penaltiesNanoEur },
    { kind: 'rewards', energyWh: 0, netNanoEur: -settled.rewardsNanoEur },
  ];

  return { ...pickEnergy(settled), items, standAloneNanoEur, days: settled.days.slice(firstDay) };
}
