/** Queries a full node for the KPI inputs that are not in the blocks. */

import type { RpcCall } from '../../../daemon/rpc/client-pool.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import type { KpiReferences } from '../../../home/analytics/kpi/kpi-table.ts';
import type { PricePair } from '../../../home/analytics/kpi/quality-kpis.ts';
import { ignoreCodes } from '../../../platform/util/errors.ts';
import { DAY_MS } from '../../../platform/util/time.ts';

/** The one-step-ahead price prediction of every settled step, paired with the realised price. */
async function askPriceForecasts(
  call: RpcCall,
  { steps, stepMs }: { steps: number; stepMs: number },
): Promise<PricePair[]> {
  const perDay = DAY_MS / stepMs;
  const paid = new Map<number, number>();
  const predicted = new Map<number, number>();
  for (let toStep: number | null = steps - 1; toStep !== null;) {
    const page: Result<'price_getHistory'> = await call('price_getHistory', { toStep, limit: 500 });
    for (const { step, priceMicroEurPerKwh, predictedMicroEurPerKwh } of page.items) {
      if (priceMicroEurPerKwh !== null) paid.set(step, priceMicroEurPerKwh);
      if (predictedMicroEurPerKwh !== null) predicted.set(step, predictedMicroEurPerKwh);
    }
    toStep = page.nextToStep;
  }
  return Array.from(paid).flatMap(([step, realisedMicroEurPerKwh]) => {
    const forecastMicroEurPerKwh = predicted.get(step);
    if (forecastMicroEurPerKwh === undefined) return [];
    const naiveMicroEurPerKwh = paid.get(step - perDay) ?? null;
    return { step, realisedMicroEurPerKwh, forecastMicroEurPerKwh, naiveMicroEurPerKwh, quantiles: [] };
  });
}

/**
 * From a replay of the chain: the bonuses paid and earned, and the community's cost with and without its policy for the
 * same orders, contracts and readings. Empty if the chain is too long for a node to replay.
 */
async function askReplay(
  call: RpcCall,
  steps: number,
): Promise<Pick<KpiReferences, 'bonuses' | 'regulation'>> {
  const asked = { change: { objective: 'none' }, toStep: steps - 1 } as const;
  const answer = await call('regulator_simulatePolicy', asked).catch(ignoreCodes('POLICY_REPLAY_TOO_LARGE'));
  if (answer === null) return {};
  const bonuses = {
    paidNanoEur: BigInt(answer.bonusesNanoEur.actual),
    promisedNanoEur: BigInt(answer.bonusesDueNanoEur.actual),
  };
  const cost = answer.kpis.find(({ key }) => key === 'communityCostNanoEur');
  if (cost == null || cost.actual === null || cost.simulated === null) return { bonuses };
  const withPolicyNanoEur = -BigInt(cost.actual);
  const withoutPolicyNanoEur = -BigInt(cost.simulated);
  return { bonuses, regulation: { withPolicyNanoEur, withoutPolicyNanoEur } };
}

/** `stepMs` is the length of a step in the calendar. */
export async function askReferences(
  call: RpcCall,
  range: { steps: number; stepMs: number },
): Promise<Pick<KpiReferences, 'priceForecasts' | 'bonuses' | 'regulation'>> {
  const priceForecasts = await askPriceForecasts(call, range);
  return { priceForecasts, ...(await askReplay(call, range.steps)) };
}
