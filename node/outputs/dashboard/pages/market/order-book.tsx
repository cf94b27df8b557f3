/** A step's orders by price: bids left, asks right, best first. Bars show cumulative energy. */

import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Await, Table } from '../../app/parts.tsx';
import { energy } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { rankOrders } from './stairs.ts';

const text = messages.market;

type Order = Result<'market_getOrders'>['orders'][number];

/** One side's price levels, best first, with their cumulative energy. */
function listLevels(orders: readonly Order[], side: Order['side']) {
  const byPrice = new Map<number, number>();
  for (const { limitMicroEurPerKwh: price, energyWh } of rankOrders(orders, side))
    byPrice.set(price, (byPrice.get(price) ?? 0) + energyWh);

  let sumWh = 0;
  return [...byPrice].map(([priceMicroEurPerKwh, energyWh]) => {
    sumWh += energyWh;
    return { priceMicroEurPerKwh, energyWh, sumWh };
  });
}

export function OrderBook({ step, isSealed }: { step: number; isSealed: boolean }) {
  const book = useRpc('market_getOrders', { step });
  return (
    <Await query={book}>
      {({ orders, cleared }) => {
        const bids = listLevels(orders, 'buy');
        const asks = listLevels(orders, 'sell');
        const most = Math.max(1, bids.at(-1)?.sumWh ?? 0, asks.at(-1)?.sumWh ?? 0);
        const depth = (sumWh: number | undefined) =>
          sumWh === undefined ? '' : <meter min={0} max={most} value={sumWh} aria-label={energy(sumWh)} />;
        const rows = Array.from({ length: Math.max(bids.length, asks.length) }, (_, i) => ({
          bid: bids[i],
          ask: asks[i],
        }));
        return (
          <Table
            caption={text.depth}
            rows={rows}
            keyOf={(_row, place) => place}
            empty={cleared ? text.noOrders : isSealed ? text.noRevealedOrders : text.noOrdersYet}
            columns={[
              { title: text.bidDepth, bar: true, cell: ({ bid }) => depth(bid?.sumWh) },
              { title: text.bidEnergy, unit: 'kWh', value: ({ bid }) => bid?.energyWh },
              { title: text.bid, unit: 'ct/kWh', value: ({ bid }) => bid?.priceMicroEurPerKwh },
              { title: text.ask, unit: 'ct/kWh', value: ({ ask }) => ask?.priceMicroEurPerKwh },
              { title: text.askEnergy, unit: 'kWh', value: ({ ask }) => ask?.energyWh },
              { title: text.askDepth, bar: true, cell: ({ ask }) => depth(ask?.sumWh) },
            ]}
          />
        );
      }}
    </Await>
  );
}
