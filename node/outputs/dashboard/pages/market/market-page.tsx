/** The market of one step: its order book beside the order form, the merit order, negotiated trades and all trades. */

import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { AccountLink, Await, HashLink, Panel, StepChoice, Table } from '../../app/parts.tsx';
import { stepOf, usePageQuery } from '../../app/urls.ts';
import { messages } from '../../messages.ts';
import { useOpeningStep } from '../../rpc/ended.ts';
import { useRpc } from '../../rpc/queries.ts';
import { Contracts, Talks } from './contracts.tsx';
import { MeritOrder } from './merit-order.tsx';
import { OrderBook } from './order-book.tsx';
import { OrderForm } from './order-form.tsx';
import { OwnOrders } from './own-orders.tsx';
import { RulesPanel } from './rules.tsx';
import { StepBar } from './step-bar.tsx';
import '../../styles/market.css';

const text = messages.market;
const KINDS = ['P2P', 'AUCTION', 'GRID_BUY', 'GRID_SELL'] as const;
/** The highest step number that the node accepts. */
const MAX_STEP = 0xffff_ffff;

type Offer = Result<'market_listOpenSteps'>;

export default function MarketPage() {
  const info = useRpc('chain_getInfo', {});
  const offer = useRpc('market_listOpenSteps', {});

  return (
    <Await query={info}>
      {({ step, ended }) =>
        ended ? (
          <FinishedMarket
            latest={ended.run ? ended.run.steps - 1 : Math.max(0, step)}
            hasRun={Boolean(ended.run)}
          />
        ) : (
          <Await query={offer}>{(open) => <RunningMarket offer={open} delivering={step} />}</Await>
        )
      }
    </Await>
  );
}

function Heading({ step, latest }: { step: number; latest: number }) {
  return (
    <div className="heading">
      <h1>{text.title}</h1>
      <StepChoice step={step} latest={latest} />
    </div>
  );
}

/** Until a step is chosen, the page follows the one in delivery, which has the newest auction. */
function RunningMarket({ offer, delivering }: { offer: Offer; delivering: number }) {
  const node = useRpc('node_info', {}, { fresh: 'step' }).data;
  const isLight = node?.roles.includes('light') === true;
  const step = stepOf(usePageQuery(), MAX_STEP) ?? Math.max(0, delivering);

  // The next step is not among the open ones while its sealed orders are revealed.
  const inPlay = [Math.max(0, delivering), delivering + 1, ...offer.items.map((open) => open.step)];

  return (
    <>
      <Heading step={step} latest={inPlay.at(-1)!} />
      <StepBar shown={step} inPlay={inPlay} offer={offer} />
      <div className="grid" data-rows={`/market?step=${step}`}>
        <Panel title={text.bookOf(step)}>
          {isLight ? (
            <p className="quiet">{text.lightNode}</p>
          ) : (
            <OrderBook step={step} isSealed={offer.isSealed} />
          )}
        </Panel>
        <Panel title={text.placeOrder}>
          {node?.member === null ? (
            <p className="quiet">{text.notMember}</p>
          ) : (
            <OrderForm open={offer.items} shown={step} />
          )}
        </Panel>
        {node?.member && (
          <Panel title={text.ordersOf.owner} wide>
            <OwnOrders />
          </Panel>
        )}
        {!isLight && (
          <>
            <Panel title={text.meritOrder}>
              <MeritOrder step={step} />
            </Panel>
            <Panel title={text.contracts}>
              <Contracts step={step} />
            </Panel>
          </>
        )}
        <Panel title={text.tradesOfStep} wide>
          <Trades step={step} />
        </Panel>
        <Panel title={text.talks} wide>
          <Talks step={step} />
        </Panel>
        {!isLight && <RulesPanel step={step} />}
      </div>
    </>
  );
}

/** A finished run has no open step, and nothing to sign. */
function FinishedMarket({ latest, hasRun }: { latest: number; hasRun: boolean }) {
  const opening = useOpeningStep();
  const step = stepOf(usePageQuery(), hasRun ? latest : MAX_STEP) ?? opening ?? latest;

  return (
    <>
      <Heading step={step} latest={latest} />
      <StepBar shown={step} inPlay={[]} offer={undefined} />
      <div className="grid">
        <Panel title={text.meritOrder}>
          <MeritOrder step={step} />
        </Panel>
        <Panel title={text.bookOf(step)}>
          <OrderBook step={step} isSealed={false} />
        </Panel>
        <Panel title={text.contracts} wide>
          <Contracts step={step} />
        </Panel>
        <Panel title={text.tradesOfStep} wide>
          <Trades step={step} />
        </Panel>
        <RulesPanel step={step} />
      </div>
    </>
  );
}

function Trades({ step }: { step: number }) {
  const query = usePageQuery();
  const kind = KINDS.find((name) => name === query.get('kind'));
  const trades = useRpc('market_listTrades', { step, limit: 500, order: 'asc', kind });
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
              empty={kind === undefined ? text.noTrades : text.noTradesOfKind}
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
