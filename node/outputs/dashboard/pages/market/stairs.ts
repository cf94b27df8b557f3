/** One side's orders as a merit-order step curve. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';

type Order = Result<'market_getOrders'>['orders'][number];

/** Best price first, with a point for each corner of the curve. */
export function stairs(orders: readonly Order[], side: Order['side']): { x: number; y: number }[] {
  const sign = side === 'buy' ? -1 : 1;
  const sorted = orders
    .filter((order) => order.side === side)
    .sort((a, b) => sign * (a.limitMicroEurPerKwh - b.limitMicroEurPerKwh));
  const points: { x: number; y: number }[] = [];
  let sumWh = 0;
  for (const { energyWh, limitMicroEurPerKwh } of sorted) {
    points.push({ x: sumWh, y: limitMicroEurPerKwh });
    sumWh += energyWh;
    points.push({ x: sumWh, y: limitMicroEurPerKwh });
  }
  return points;
}
