/** What the settled steps of a run are measured by: the best trade among the same wishes and among the same meters. */

import { ASK } from '../../market/clearing/interface.ts';
import { legFees } from '../../market/fees.ts';
import type { Genesis } from '../../protocol/types.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import type { BaselineStep } from '../baselines/baseline.ts';
import { welfareNanoEur } from '../baselines/welfare.ts';
import { bestWelfareNanoEur } from './best-welfare.ts';
import type { KpiReferences } from './kpi-table.ts';
import { isBetweenMembers, isContract, type SettledStep } from './settled-step.ts';

/** The metered net loads of a step, valued at the aggregator's prices. */
export function netLoadsOf({ policy, members }: Genesis, settled: SettledStep): BaselineStep {
  const { clearing, lines, prices } = settled;
  const zones = members.reduce((most, { neighbourhood }) => Math.max(most, neighbourhood), 0) + 1;
  return {
    members: lines.map(({ member, importWh, exportWh }) => ({
      member,
      netWh: importWh - exportWh,
      zone: members[member]!.neighbourhood,
    })),
    gridBuyMicroEurPerKwh: prices.buyMicroEurPerKwh,
    gridSellMicroEurPerKwh: prices.sellMicroEurPerKwh,
    tariff: { feeMicroEurPerKwh: legFees(policy, zones, clearing.wholesaleMicroEurPerKwh) },
  };
}

/** What every member wanted from others, by contract and by order, valued as `loads` are. */
function wantedOf({ members }: Genesis, settled: SettledStep, loads: BaselineStep): BaselineStep {
  const netWh = new Map<number, number>();
  const add = (member: number, wh: number) => void netWh.set(member, (netWh.get(member) ?? 0) + wh);
  for (const { account, side, energyWh } of settled.orders) add(account, side === ASK ? -energyWh : energyWh);
  for (const trade of settled.trades) {
    if (!isContract(trade)) continue;
    add(trade.buyer, trade.energyWh);
    add(trade.seller, -trade.energyWh);
  }
  return {
    ...loads,
    members: Array.from(netWh, ([member, wh]) => ({
      member,
      netWh: wh,
      zone: members[member]!.neighbourhood,
    })),
  };
}

/** What net loads cost with the aggregator alone. */
function gridCostNanoEur({ members, gridBuyMicroEurPerKwh, gridSellMicroEurPerKwh }: BaselineStep): bigint {
  const sumWh = (sign: 1 | -1) => members.reduce((sum, { netWh }) => sum + Math.max(0, sign * netWh), 0);
  return valueNanoEur(sumWh(1), gridBuyMicroEurPerKwh) - valueNanoEur(sumWh(-1), gridSellMicroEurPerKwh);
}

/** What a run leaves in the batteries; nothing where somebody's is not known. */
export function storedAfter(last: SettledStep | undefined): Pick<KpiReferences, 'storedWh'> {
  const left = last?.flows.map(({ storedWh }) => storedWh) ?? [];
  const known = left.filter((wh) => wh !== undefined);
  return known.length < left.length ? {} : { storedWh: known.reduce((sum, wh) => sum + wh, 0) };
}

export interface ReferenceBook {
  /** Takes the settled steps in order; none of them is kept. */
  add(settled: SettledStep): void;
  /**
   * Welfare and its optimum, the least that the community could have paid for the same net loads, bonuses beside those
   * that trades earned (absent: not known), and what is left in the batteries.
   */
  references(): KpiReferences & Required<Pick<KpiReferences, 'welfare' | 'optimumCostNanoEur'>>;
}

export function createReferenceBook(genesis: Genesis): ReferenceBook {
  const welfare = { welfareNanoEur: 0n, optimumNanoEur: 0n };
  const bonuses = { paidNanoEur: 0n, promisedNanoEur: 0n };
  let areBonusesKnown = true;
  let optimumCostNanoEur = 0n;
  let last: SettledStep | undefined;
  return {
    add(settled) {
      const { bonusesDueNanoEur } = settled;
      const trades = settled.trades.filter(isBetweenMembers);
      const loads = netLoadsOf(genesis, settled);
      const wanted = wantedOf(genesis, settled, loads);
      welfare.welfareNanoEur += welfareNanoEur(wanted, trades);
      welfare.optimumNanoEur += bestWelfareNanoEur(wanted);
      optimumCostNanoEur += gridCostNanoEur(loads) - bestWelfareNanoEur(loads);
      for (const trade of trades) bonuses.paidNanoEur += trade.sellerBonusNanoEur + trade.buyerBonusNanoEur;
      if (bonusesDueNanoEur === undefined) areBonusesKnown = false;
      else bonuses.promisedNanoEur += bonusesDueNanoEur;
      last = settled;
    },
    references: () => ({
      welfare,
      optimumCostNanoEur,
      ...(areBonusesKnown ? { bonuses } : {}),
      ...storedAfter(last),
    }),
  };
}

/** Of steps that are at hand. */
export function referencesOf(genesis: Genesis, steps: readonly SettledStep[]) {
  const book = createReferenceBook(genesis);
  for (const settled of steps) book.add(settled);
  return book.references();
}
