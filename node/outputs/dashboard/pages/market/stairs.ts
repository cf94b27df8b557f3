/** One side's orders as a merit-order step curve. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';

type Order = Result<'market_getOrders'>['orders'][number];

/** One side's orders, best price first. */
export function rankOrders(orders: readonly Order[], side: Order['side']): Order[] {
  const sign = side === 'buy' ? -1 : 1;
  return orders
    .filter((order) => order.side === side)
    .sort((a, b) => sign * (a.limitMicroEurPerKwh - b.limitMicroEurPerKwh));
}

/** A point for each corner of the curve. */
export function stairs(orders: readonly Order[], side: Order['side']): { x: number; y: number }[] {
  const points: { x: number; y: number }[] = [];
  let sumWh = 0;
  for (const { energyWh, limitMicroEurPerKwh } of rankOrders(orders, side)) {
    points.push({ x: sumWh, y: limitMicroEurPerKwh });
    sumWh += energyWh;
    points.push({ x: sumWh, y: limitMicroEurPerKwh });
  }
  return points;
}
