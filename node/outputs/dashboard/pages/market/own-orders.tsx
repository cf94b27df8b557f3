/** The latest orders of this node's member, with a button to cancel each. The home's automatic ones have their own list. */
import { type ReactNode, useRef, useState } from 'react';
import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Await, Failure, HashLink, Notice, Table } from '../../app/parts.tsx';
import { useRange } from '../../app/range.tsx';
import { calendar, toSentence } from '../../format.ts';
import { OnceButton } from '../../forms/controls.tsx';
import { FormResult } from '../../forms/result.tsx';
import { type Submission, useSubmission } from '../../forms/submission.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { cancelOrder, isTooLate } from './submission.ts';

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
  const submission = useSubmission(cancelOrder);
  const { attempt, isSending, submit, release } = submission;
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
      <CancelResult of={submission} order={orders.data?.items.find(({ id }) => id === attempt?.terms)} />
    </div>
  );
}

/** The table says the rest: that a cancellation has arrived, and what became of the order. */
function CancelResult(given: {
  of: Submission<string, Result<'market_cancelOrder'>>;
  order: Order | undefined;
}) {
  const { of, order } = given;
  const { answer, failure } = of.attempt ?? {};
  if (failure === undefined) {
    const warnings = order?.state === 'cancel-requested' ? (answer?.warnings ?? []) : [];
    return warnings.length > 0 && <Notice>{warnings.map(toSentence).join(' ')}</Notice>;
  }

  // Every other failure advises another attempt, which needs an order that can still be cancelled.
  const isOver = order === undefined || (isTooLate(failure) ? order.state === 'cancelled' : !order.canCancel);
  return (
    <FormResult of={of} stage={isOver ? 'over' : 'open'}>
      <Failure failure={failure} />
    </FormResult>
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
