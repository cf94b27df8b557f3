/** The market of one step: order book, merit order with the clearing point, contracts, trades, every rule side by side. */

import { Link } from 'wouter';
import { AccountLink, Await, HashLink, Panel, StepChoice, Table } from '../../app/parts.tsx';
import { setQuery, stepOf, usePageQuery } from '../../app/urls.ts';
import { messages } from '../../messages.ts';
import { useEnding, useOpeningStep } from '../../rpc/ended.ts';
import { useRpc } from '../../rpc/queries.ts';
import { Contracts, Talks } from './contracts.tsx';
import { MeritOrder } from './merit-order.tsx';
import { OrderBook } from './order-book.tsx';
import { OrderForm } from './order-form.tsx';
import { OwnOrders } from './own-orders.tsx';

const text = messages.market;
const KINDS = ['P2P', 'AUCTION', 'GRID_BUY', 'GRID_SELL'] as const;

export default function MarketPage() {
  const query = usePageQuery();
  const opening = useOpeningStep();
  const book = useRpc('market_getOrderBook', {});
  const ending = useEnding();
  const hasEnded = ending !== undefined;
  const run = ending?.run;
  return (
    <>
      <h1>{text.title}</h1>
      <Await query={book}>
        {({ step: nextToClear }) => {
          const latest = run ? run.steps - 1 : nextToClear;
          const step = stepOf(query, latest) ?? opening ?? (run ? latest : Math.max(0, latest - 1));
          return (
            <>
              <StepChoice
                step={step}
                latest={latest}
                onChange={(next) => setQuery({ step: next === null ? null : String(next) }, 'replace')}
              />
              <div className="grid">
                <Panel title={text.meritOrder}>
                  <MeritOrder step={step} />
                </Panel>
                <Panel title={text.depth}>
                  <OrderBook step={step} />
                </Panel>
                <Panel title={text.rules} wide>
                  <Rules step={step} />
                </Panel>
                <Panel title={text.contracts} wide={hasEnded}>
                  <Contracts step={step} />
                </Panel>
                {!hasEnded && (
                  <Panel title={text.talks}>
                    <Talks step={step} />
                  </Panel>
                )}
                <Panel title={text.tradesOfStep} wide>
                  <Trades step={step} />
                </Panel>
                {!hasEnded && (
                  <Panel title={text.order} wide>
                    <OrderForm />
                    <OwnOrders />
                  </Panel>
                )}
              </div>
            </>
          );
        }}
      </Await>
    </>
  );
}

function Rules({ step }: { step: number }) {
  const rules = useRpc('market_compareRules', { step }, { fresh: 'step' });
  return (
    <Await query={rules}>
      {(data) => (
        <>
          <p className="quiet">{text.rulesHint}</p>
          <Table
            caption={text.rules}
            rows={data.rules}
            keyOf={({ rule }) => rule}
            columns={[
              {
                title: text.rule,
                cell: ({ rule, inForce }) =>
                  inForce ? <strong>{`${rule} (${text.inForce})`}</strong> : rule,
              },
              { title: text.traded, unit: 'kWh', value: ({ tradedWh }) => tradedWh },
              { title: text.meanPrice, unit: 'ct/kWh', value: (row) => row.meanPriceMicroEurPerKwh },
              { title: text.surplus, unit: '€', value: (row) => row.surplusNanoEur },
              { title: text.buyersGain, unit: '€', value: (row) => row.buyersGainNanoEur },
              { title: text.sellersGain, unit: '€', value: (row) => row.sellersGainNanoEur },
              { title: text.toFund, unit: '€', value: (row) => row.fundNanoEur },
            ]}
          />
        </>
      )}
    </Await>
  );
}

function Trades({ step }: { step: number }) {
  const query = usePageQuery();
  const kind = KINDS.find((name) => name === query.get('kind'));
  const trades = useRpc('market_listTrades', {
    step,
    limit: 500,
    order: 'asc',
    ...(kind === undefined ? {} : { kind }),
  });
  return (
    <>
      <p className="choices">
        <Link href={`/market?step=${step}`} aria-current={kind === undefined ? 'true' : undefined}>
          {text.allKinds}
        </Link>
        {KINDS.map((name) => (
          <Link
            key={name}
            href={`/market?step=${step}&kind=${name}`}
            aria-current={kind === name ? 'true' : undefined}
          >
            {messages.kinds[name]}
          </Link>
        ))}
      </p>
      <Await query={trades}>
        {({ items, nextCursor }) => (
          <>
            <Table
              caption={text.tradesOfStep}
              rows={items}
              keyOf={({ id }) => id}
              columns={[
                { title: text.receipt, cell: ({ id }) => <HashLink what="trade" hash={id} /> },
                { title: messages.live.kind, cell: (trade) => messages.kinds[trade.kind] },
                { title: text.seller, cell: ({ seller }) => <AccountLink account={seller} /> },
                { title: text.buyer, cell: ({ buyer }) => <AccountLink account={buyer} /> },
                { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
                { title: text.price, unit: 'ct/kWh', value: (trade) => trade.priceMicroEurPerKwh },
                { title: text.fee, unit: '€', value: ({ feeNanoEur }) => feeNanoEur },
                {
                  title: messages.app.block,
                  cell: ({ blockHash }) => <HashLink what="block" hash={blockHash} />,
                },
              ]}
            />
            {nextCursor !== null && <p className="quiet">{text.more}</p>}
          </>
        )}
      </Await>
    </>
  );
}
