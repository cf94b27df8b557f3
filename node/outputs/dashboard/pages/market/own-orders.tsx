/** The latest orders of this node's member, with a button to cancel each. */
import { useState } from 'react';
import { Await, Failure, HashLink, Table } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';
import { refresh, useRpc } from '../../rpc/queries.ts';

const text = messages.market;
const titles = text.orderColumns;
const SHOWN_ORDERS = 10;

export function OwnOrders() {
  const [failure, setFailure] = useState<RpcFailure | null>(null);
  const [warnings, setWarnings] = useState<string[]>([]);
  const isMember = Boolean(useRpc('node_info', {}, { fresh: 'step' }).data?.member);
  const orders = useRpc('market_listOrders', { limit: SHOWN_ORDERS }, { enabled: isMember });
  if (!isMember) return null;

  const cancel = async (id: string): Promise<void> => {
    setFailure(null);
    setWarnings([]);
    try {
      setWarnings((await call('market_cancelOrder', { id })).warnings);
    } catch (error) {
      setFailure(error as RpcFailure);
    }
    refresh('block');
  };

  return (
    <>
      <h3>{text.ownOrders}</h3>
      <Failure failure={failure} />
      {warnings.length > 0 && (
        <p role="status" className="notice">
          {warnings.join('; ')}
        </p>
      )}
      <Await query={orders}>
        {({ items }) => (
          <Table
            caption={text.ownOrders}
            empty={text.noOwnOrders}
            rows={items}
            keyOf={({ id }) => id}
            columns={[
              { title: text.order, cell: ({ id }) => <HashLink what="tx" hash={id} /> },
              { title: titles.step, numeric: true, cell: ({ step }) => step },
              { title: text.side, cell: ({ side }) => side && text.sides[side] },
              { title: titles.energy, unit: 'kWh', value: (order) => order.energyWh },
              { title: text.limit, unit: 'ct/kWh', value: (order) => order.limitMicroEurPerKwh },
              {
                title: titles.state,
                wrap: true,
                cell: ({ state, note }) => `${state.replace('-', ' ')}${note === null ? '' : `: ${note}`}`,
              },
              { title: text.filled, unit: 'kWh', value: (order) => order.filledWh },
              { title: titles.price, unit: 'ct/kWh', value: (order) => order.priceMicroEurPerKwh },
              {
                title: titles.action,
                cell: ({ id, canCancel }) =>
                  canCancel && (
                    <button type="button" onClick={() => void cancel(id)}>
                      {text.cancel}
                    </button>
                  ),
              },
            ]}
          />
        )}
      </Await>
    </>
  );
}
