/** The netted cost: batteries serve only their own home, devices charge at once, and the flows are shared pro rata. */

import { computePoolPrices } from '../../../chain/market/sharing/terms.ts';
import { isInverted } from '../../../chain/market/tariff.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { createExactSum } from '../../../home/analytics/kpi/community-step.ts';
import type { SettledStep } from '../../../home/analytics/kpi/settled-step.ts';
import type { IncentiveSpec } from '../../../inputs/tariffs/schema.ts';
import { createSchemeTally } from './off-chain.ts';

const uncontrolledWh = (line: SettledStep['lines'][number], { flows }: SettledStep): number =>
  flows[line.member]?.standAlone?.uncontrolledWh ?? line.importWh - line.exportWh;

export function createNettedCost(genesis: Genesis, spec: IncentiveSpec | undefined) {
  const cost = createExactSum();
  const incentive = spec && createSchemeTally(genesis, spec, uncontrolledWh);
  return {
    add(settled: SettledStep): void {
      const { prices, lines, flows } = settled;
      let [importWh, exportWh] = [0, 0];
      for (const line of lines) {
        const netWh = uncontrolledWh(line, settled);
        if (netWh > 0) importWh += netWh;
        else exportWh -= netWh;
        const offChain = flows[line.member]?.offChain;
        if (offChain) cost.addBig(offChain.nettedNanoEur);
      }
      const sharedWh = isInverted(prices) ? 0 : Math.min(importWh, exportWh);
      cost.addProduct(importWh - sharedWh, prices.buyMicroEurPerKwh);
      cost.addProduct(sharedWh - exportWh, prices.sellMicroEurPerKwh);
      cost.addProduct(sharedWh, computePoolPrices(genesis.policy.tariff, prices).chargesMicroEurPerKwh);
      incentive?.add(settled);
    },
    /** Net of the incentive on these flows. */
    costNanoEur: (): bigint => cost.total() - (incentive?.result().totalNanoEur ?? 0n),
  };
}
