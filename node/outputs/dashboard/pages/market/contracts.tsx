/** Bilateral trading outside the auction: contracts, and the negotiations of this node's agent. */

import { AccountLink, Await, HashLink, Table } from '../../app/parts.tsx';
import { TokenNote, useHasToken } from '../../app/token.tsx';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { Negotiations } from '../member/negotiations.tsx';

const text = messages.market;

export function Contracts({ step }: { step: number }) {
  const orders = useRpc('market_getOrders', { step });
  return (
    <Await query={orders}>
      {({ contracts }) => (
        <Table
          caption={text.contracts}
          rows={contracts}
          keyOf={({ transaction }) => transaction}
          empty={text.noContracts}
          columns={[
            { title: text.seller, cell: ({ seller }) => <AccountLink account={seller} /> },
            { title: text.buyer, cell: ({ buyer }) => <AccountLink account={buyer} /> },
            { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
            { title: text.price, unit: 'ct/kWh', value: (row) => row.priceMicroEurPerKwh },
            { title: text.contract, cell: ({ transaction }) => <HashLink what="tx" hash={transaction} /> },
          ]}
        />
      )}
    </Await>
  );
}

/** Offers are private to the two members: a node shows only its own, and requires its token. */
export function Talks({ step }: { step: number }) {
  const given = useHasToken();
  return (
    <>
      <p className="quiet">{text.talksHint}</p>
      {given ? <Negotiations step={step} /> : <TokenNote />}
    </>
  );
}
