/** The latest orders of this node's member, with a button to cancel each. The home's automatic ones have their own list. */
import { type ReactNode, useRef, useState } from 'react';
import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Await, Failure, HashLink, Notice, Table } from '../../app/parts.tsx';
import { useRange } from '../../app/range.tsx';
import { calendar, toSentence } from '../../format.ts';
import { OnceButton } from '../../forms/controls.tsx';
import { useSubmission } from '../../forms/submission.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { cancelOrder } from './submission.ts';

const text = messages.market;
const titles = text.orderColumns;
const SHOWN_ORDERS = { owner: 100, agent: 10 };

type Order = Result<'market_listOrders'>['items'][number];

export function OwnOrders() {
  const [showsAutomatic, setShowsAutomatic] = useState(false);
  return (
    <>
      <Orders placedBy="owner" />
      <details className="notes" onToggle={(event) => setShowsAutomatic(event.currentTarget.open)}>
        <summary>{text.ordersOf.agent}</summary>
        {showsAutomatic && <Orders placedBy="agent" />}
      </details>
    </>
  );
}

function Orders({ placedBy }: { placedBy: 'owner' | 'agent' }) {
  const orders = useRpc('market_listOrders', { limit: SHOWN_ORDERS[placedBy], placedBy });
  const { attempt, isSending, submit, release } = useSubmission(cancelOrder);
  const state = orders.data?.items.find(({ id }) => id === attempt?.terms)?.state;
  const warnings = state === 'cancel-requested' ? (attempt?.answer?.warnings ?? []) : [];
  const list = useRef<HTMLDivElement>(null);

  // The button disappears once the node has taken the cancellation, so its table keeps the focus.
  const onCancel = (id: string) => {
    list.current?.querySelector('section')?.focus({ preventScroll: true });
    release();
    submit(id);
  };

  const renderAction = ({ id, canCancel }: Order) =>
    canCancel && (
      <OnceButton
        isAvailable={!isSending}
        aria-busy={isSending && attempt?.terms === id}
        onClick={() => onCancel(id)}
      >
        {text.cancel}
      </OnceButton>
    );

  return (
    <div ref={list}>
      <Await query={orders}>
        {({ items }) => <OrderTable orders={items} placedBy={placedBy} renderAction={renderAction} />}
      </Await>
      {!state?.startsWith('cancel') && <Failure failure={attempt?.failure ?? null} />}
      {warnings.length > 0 && <Notice>{warnings.map(toSentence).join(' ')}</Notice>}
    </div>
  );
}

function OrderTable(given: {
  orders: readonly Order[];
  placedBy: 'owner' | 'agent';
  renderAction: (order: Order) => ReactNode;
}) {
  const { orders, placedBy, renderAction } = given;
  const range = useRange();

  return (
    <Table
      caption={text.ordersOf[placedBy]}
      empty={text.noOrdersOf[placedBy]}
      rows={orders}
      keyOf={({ id }) => id}
      columns={[
        { title: text.order, cell: ({ id }) => <HashLink what="tx" hash={id} /> },
        {
          title: titles.step,
          numeric: true,
          cell: ({ step }) => <Link href={`/market?step=${step}`}>{step}</Link>,
        },
        { title: messages.member.begin, cell: ({ step }) => range && calendar(range.startOf(step)) },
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
        { title: titles.action, cell: renderAction },
      ]}
    />
  );
}
