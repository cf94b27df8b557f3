/** Why an order failed, for as long as that is true. */
import { type ReactNode, useState } from 'react';
import { Failure } from '../../app/parts.tsx';
import { isUnanswered, type RpcFailure } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';
import { hasTerms, type Order } from './submission.ts';

/** The refusals that the member's other orders of the step can cause. */
const CROWDED_CODES = ['ORDER_BOTH_SIDES', 'ORDER_CREDIT', 'ORDER_ENERGY', 'TX_OVER_QUOTA'];
const GONE_STATES = ['cancelled', 'dropped', 'expired'];

interface FailureProps {
  order: Order;
  failure: RpcFailure;
  /** Whether the order's step still takes orders. */
  isOpen: boolean;
  /** The remedies, which go with the failure. */
  children: ReactNode;
}

export function OrderFailure({ order, failure, isOpen, children }: FailureProps) {
  const { data, isFetchedAfterMount } = useRpc('market_listOrders', { step: order.target.step });
  const standing = data?.items.filter(({ state }) => !GONE_STATES.includes(state)) ?? [];

  const [obstacles, setObstacles] = useState<readonly string[]>();
  if (obstacles === undefined && isFetchedAfterMount) setObstacles(standing.map(({ id }) => id));

  const hasMadeRoom = obstacles?.some((id) => !standing.some((other) => other.id === id));
  if (CROWDED_CODES.includes(failure.code) && (hasMadeRoom || !isOpen)) return null;

  // The form's note on repeating the order remains.
  const hasArrived = standing.some((listed) => hasTerms(order, listed));
  if (isUnanswered(failure) && (hasArrived || !isOpen)) return null;

  return (
    <>
      <Failure failure={failure} />
      {children}
    </>
  );
}
