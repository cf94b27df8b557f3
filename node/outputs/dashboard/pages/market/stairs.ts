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

/**
 * A point for each corner of the curve. No price brings more energy than the last order, so the curve ends with a
 * vertical line across the book's prices. The curves cross there when one side is used up.
 */
export function stairs(orders: readonly Order[], side: Order['side']): { x: number; y: number }[] {
  const points: { x: number; y: number }[] = [];
  let sumWh = 0;
  for (const { energyWh, limitMicroEurPerKwh } of rankOrders(orders, side)) {
    points.push({ x: sumWh, y: limitMicroEurPerKwh });
    sumWh += energyWh;
    points.push({ x: sumWh, y: limitMicroEurPerKwh });
  }
  if (points.length === 0) return points;

  const limits = orders.map((order) => order.limitMicroEurPerKwh);
  const end = side === 'buy' ? Math.min(...limits) : Math.max(...limits);
  return end === points.at(-1)!.y ? points : [...points, { x: sumWh, y: end }];
}
