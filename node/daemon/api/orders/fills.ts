/** What the auction made of a member's orders. */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { BID } from '../../../chain/market/clearing/interface.ts';
import { type Receipts, TRADE_KINDS } from '../../../chain/protocol/receipts.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import { sumBigints, sumBy } from '../../../platform/util/sums.ts';
import type { Result } from '../../rpc/schema/methods.ts';
import { collectBook, findBookEnd, findOrder, readStepBook, type StepBook, type StepOrder } from '../book.ts';
import type { Queries } from '../queries.ts';
import { followOrder } from '../timeline/trade.ts';

type Row = Result<'market_listOrders'>['items'][number];
export type Outcome = Pick<Row, 'state'> & Partial<Pick<Row, 'filledWh' | 'priceMicroEurPerKwh' | 'note'>>;

/** Reads the outcome of a mined order whose step takes no more orders. Throws HISTORY_NOT_KEPT. */
export type FillReader = (order: TransactionBody) => Promise<Outcome>;

interface Fill {
  kind: 'auction-purchase' | 'auction-sale';
  energyWh: number;
  priceMicroEurPerKwh: number;
}

/** The auction's trades on the order's side of its member. Receipts name members, not orders. */
function listFills({ trades }: Receipts, step: number, { side, account }: StepOrder): Fill[] {
  const kind = side === BID ? 'auction-purchase' : 'auction-sale';
  return trades
    .filter((trade) => (side === BID ? trade.buyer : trade.seller) === account)
    .filter((trade) => trade.step === step && TRADE_KINDS[trade.kind] === 'AUCTION')
    .map(({ energyWh, priceMicroEurPerKwh }) => ({ kind, energyWh, priceMicroEurPerKwh }));
}

/** `isCombined`: the fills are those of several orders together. */
function describeFills(order: StepOrder, fills: readonly Fill[], isCombined = false): Outcome {
  const filledWh = sumBy(fills, ({ energyWh }) => energyWh);
  if (filledWh === 0) return { state: 'unfilled', filledWh };

  const nanoEur = sumBigints(fills, (fill) => valueNanoEur(fill.energyWh, fill.priceMicroEurPerKwh));
  const priceMicroEurPerKwh = Number(nanoEur / BigInt(filledWh));
  if (!isCombined)
    return { state: filledWh < order.energyWh ? 'partly-filled' : 'filled', filledWh, priceMicroEurPerKwh };

  const note = `the member's orders of this step traded ${filledWh} Wh together; a full node tells them apart`;
  return { state: 'closed', priceMicroEurPerKwh, note };
}

/** `mined` are one member's orders, reveals and cancellations of the step, up to `tip`. */
export function createFillReader(
  queries: Queries,
  step: number,
  mined: readonly { id: string; body: TransactionBody }[],
  tip: HeaderNode,
): FillReader {
  const own = collectBook(mined);
  let whole: StepBook | undefined;

  return async (body) => {
    const { node, clearing } = await findBookEnd(queries, step, tip);
    if (clearing === null) return { state: 'clearing' };

    const order = findOrder(own, body);
    if (order === undefined) return { state: 'unfilled', filledWh: 0, note: 'it was not revealed' };

    // Only fills that several orders share need the other members' orders, to run the auction again.
    const fills = listFills((await queries.walk.receipts(node)).receipts, step, order);
    const isOnlyOrder = own.orders.length === 1 && own.orders[0] === order;
    if (isOnlyOrder || fills.length === 0) return describeFills(order, fills);

    whole ??= await readStepBook(queries, step, tip);
    const listed = findOrder(whole, body);
    // Its block has been pruned since `mined` was read.
    if (listed === undefined) return { state: 'closed' };

    const { lines, combined } = await followOrder(queries, whole, listed, fills);
    return describeFills(order, lines, combined);
  };
}
