/** A member's delivery reliability, computed from public chain data. */
import { BPS_ONE } from '../../../chain/protocol/units.ts';

/** A member's past contracts. Delivered is metered and at most what was contracted. */
export interface DeliveryHistory {
  readonly contractedWh: number;
  readonly deliveredWh: number;
}

/** Prior: every member starts with this much energy counted as fully delivered. */
const PRIOR_WH = 2_000;

/**
 * Share of contracted energy that is delivered, 0..10 000 basis points, rounded down: (delivered + prior) / (contracted
 * + prior), so that a newcomer counts as reliable and one bad step weighs less the longer the record is.
 */
export function reliabilityBps(history: DeliveryHistory): number {
  const contractedWh = Math.max(0, history.contractedWh);
  const deliveredWh = Math.min(contractedWh, Math.max(0, history.deliveredWh));
  return Math.floor(((deliveredWh + PRIOR_WH) * BPS_ONE) / (contractedWh + PRIOR_WH));
}
