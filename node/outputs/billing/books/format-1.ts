/** Interprets payments that name no order: those of books format 1, and those recorded on a chain. */
import { type Account, listUnconfirmedOrders } from './account.ts';
import type { BookedPayment, Booking, OrderEvent } from './records.ts';

/**
 * A payment confirms the order of the invoice that it names, unless it is its return; else the oldest of the same
 * amount. This rule must not change: stored books depend on it for their open orders.
 */
function inferEvent(account: Account, { number, cents }: BookedPayment): OrderEvent | null {
  const open = listUnconfirmedOrders(account).find((order) =>
    number ? order.number === number && order.cents * cents >= 0 : order.cents === cents,
  );
  if (open) return { number: open.number, state: cents === 0 ? 'not-executed' : 'confirmed' };

  const returned = account.orders.find((order) => order.number === number && order.cents === -cents);
  return returned ? { number: returned.number, state: 'returned' } : null;
}

export function upgradePayment(account: Account, payment: BookedPayment): Booking {
  const booking = { ...payment, entry: null, order: inferEvent(account, payment) };
  const { id } = payment;

  if (id.startsWith('bank:')) return { ...booking, source: 'format-1' };
  if (id.startsWith('hand:')) return { ...booking, source: 'hand', reference: id.slice('hand:'.length) };
  return { ...booking, source: id.startsWith('unexecuted:') ? 'hand' : 'chain' };
}
