/** References for a run's settled steps: the optimal trade for the same demand and for the same metered flows. */

import {
  indexTrades,
  inferMetering,
  meteredCostNanoEur,
  sumMemberPayments,
} from '../../../chain/accounting/member-step.ts';
import { ASK } from '../../../chain/market/clearing/interface.ts';
import { computeLegFees } from '../../../chain/market/fees.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { sum } from '../../../platform/util/sums.ts';
import type { BaselineStep } from '../baselines/baseline.ts';
import { welfareNanoEur } from '../baselines/welfare.ts';
import { bestWelfareNanoEur } from './best-welfare.ts';
import type { KpiReferences } from './kpi-table.ts';
import { policyTotal } from './policy.ts';
import {
  breakEvenPrices,
  isBetweenMembers,
  isContract,
  policyOfStep,
  type SettledStep,
} from './settled-step.ts';

function zoneFees(genesis: Genesis, settled: SettledStep): number[] {
  const zones = genesis.members.reduce((most, { neighbourhood }) => Math.max(most, neighbourhood), 0) + 1;
  return Array.from(
    computeLegFees(policyOfStep(genesis, settled), zones, settled.clearing.wholesaleMicroEurPerKwh),
  );
}

/** The exactly metered net loads of a step at its break-even prices. Netting, where it exists, has no zone fees. */
export function netLoadsOf(genesis: Genesis, settled: SettledStep): BaselineStep {
  const { lines } = settled;
  const tradesOf = indexTrades(settled.trades);
  const prices = breakEvenPrices(genesis, settled);
  const fees = zoneFees(genesis, settled);
  return {
    members: lines.map((line) => ({
      member: line.member,
      netWh:
        inferMetering(line, tradesOf(line.member)).metering === 'exact' ? line.importWh - line.exportWh : 0,
      zone: genesis.members[line.member]!.neighbourhood,
    })),
    gridBuyMicroEurPerKwh: prices.buyMicroEurPerKwh,
    gridSellMicroEurPerKwh: prices.sellMicroEurPerKwh,
    tariff: { feeMicroEurPerKwh: lines[0]?.sharing ? fees.fill(0) : fees },
  };
}

/** Each member's desired trade with others, from contracts and orders, valued like `loads`. */
function wantedOf(genesis: Genesis, settled: SettledStep, loads: BaselineStep): BaselineStep {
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
    tariff: { feeMicroEurPerKwh: zoneFees(genesis, settled) },
    members: Array.from(netWh, ([member, wh]) => ({
      member,
      netWh: wh,
      zone: genesis.members[member]!.neighbourhood,
    })),
  };
}

/** Energy left in the batteries after a run: of the homes with a stand-alone run, or else omitted if any is unknown. */
export function storedAfter(
  last: SettledStep | undefined,
): Pick<KpiReferences, 'storedWh' | 'standAloneStoredWh'> {
  const all = last?.lines.map(({ member }) => last.flows[member]) ?? [];
  const compared = all.filter((home) => home?.standAlone !== undefined);
  const homes = compared.length > 0 ? compared : all;

  const stored = homes.map((home) => home?.storedWh);
  const standAlone = homes.map((home) => home?.standAlone?.storedWh);

  return {
    ...(stored.every((wh) => wh !== undefined) && { storedWh: sum(stored) }),
    ...(last && standAlone.every((wh) => wh !== undefined) && { standAloneStoredWh: sum(standAlone) }),
  };
}

export interface ReferenceBook {
  /** Adds the settled steps in order, without retaining them. */
  add(settled: SettledStep): void;
  /**
   * Welfare and its optimum, the community's minimum cost for the same net loads, bonuses paid against those that
   * trades earned (absent if unknown), and the energy left in the batteries.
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
      optimumCostNanoEur -= bestWelfareNanoEur(loads);

      const tradesOf = indexTrades(settled.trades);
      for (const line of settled.lines) {
        optimumCostNanoEur += meteredCostNanoEur(line, tradesOf(line.member), settled.prices);
        optimumCostNanoEur += settled.flows[line.member]?.offChain?.costNanoEur ?? 0n;
        bonuses.paidNanoEur += sumMemberPayments(line, tradesOf(line.member)).bonusNanoEur;
      }

      // A policy file's rewards are not earned by trades.
      bonuses.paidNanoEur -= policyTotal(settled.lines, 'policyRewardNanoEur');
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

/** The references for steps that are already in memory. */
export function referencesOf(genesis: Genesis, steps: readonly SettledStep[]) {
  const book = createReferenceBook(genesis);
  for (const settled of steps) book.add(settled);
  return book.references();
}
