/** The price on which homes based their limits, on a chain that renews its reference price until a step clears. */

import { REFERENCE_PRICES } from '../../../chain/market/observations.ts';
import { sendWindow } from '../../../chain/market/windows.ts';
import { PREDICTION_STEPS } from '../../../chain/protocol/prediction-params.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { RpcCall } from '../../../daemon/rpc/client-pool.ts';
import { findDecisionMs } from '../../../home/agent/prosumer.ts';
import type { ChainData } from './collect.ts';

/** The newest step that had settled when the homes decided on `step`, which they do on seeing a block. */
function findIssuedStep(
  { blocks, settlements }: ChainData,
  genesis: Genesis,
  step: number,
): number | undefined {
  const window = sendWindow(genesis, step);

  // A node's market clock is that of the block after its tip.
  const open = blocks.filter((_, i) => {
    const next = blocks[i + 1];
    return next !== undefined && next.marketClockMs >= window.fromMs && next.marketClockMs < window.untilMs;
  });
  const seen = open.find(({ timestampMs }) => timestampMs >= findDecisionMs(window)) ?? open.at(-1);
  return seen && settlements.findLast(({ height }) => height <= seen.height)?.step;
}

async function askReference(call: RpcCall, step: number, issuedStep: number | undefined): Promise<number> {
  // Before the first forecast and after a long outage, homes use the oracles' report.
  if (issuedStep === undefined || step - issuedStep > PREDICTION_STEPS) {
    const { items } = await call('price_getHistory', { toStep: step, limit: 1 });
    return items[0]!.wholesaleMicroEurPerKwh;
  }

  const { factors } = await call('price_explain', { step, issuedStep });
  return factors.find(({ factor }) => factor === 'hour')!.priceMicroEurPerKwh;
}

/** MicroEUR/kWh by settled step with orders. Empty where homes bid on the price at which the step clears. */
export async function askBidReferences(
  call: RpcCall,
  data: ChainData,
  genesis: Genesis,
): Promise<Map<number, number>> {
  const references = new Map<number, number>();
  if (REFERENCE_PRICES[genesis.params.referencePrice] !== 'forecast') return references;

  const settled = new Set(data.settlements.map(({ step }) => step));
  for (const step of new Set(data.orders.map((order) => order.step))) {
    if (settled.has(step))
      references.set(step, await askReference(call, step, findIssuedStep(data, genesis, step)));
  }

  return references;
}
