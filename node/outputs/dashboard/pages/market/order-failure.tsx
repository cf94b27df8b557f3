/** Why an order failed, for as long as that is true. */
import { type ReactNode, useState } from 'react';
import { Failure, HashLink, Notice } from '../../app/parts.tsx';
import { type Followed, FormResult } from '../../forms/result.tsx';
import { messages } from '../../messages.ts';
import { isUnanswered, type RpcFailure } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';
import { describeState } from './order-result.tsx';
import { hasTerms, type Order } from './submission.ts';

const text = messages.market;

/** The refusals that the member's other orders of the step can cause. */
const CROWDED_CODES = ['ORDER_BOTH_SIDES', 'ORDER_CREDIT', 'ORDER_ENERGY'];
const GONE_STATES = ['cancelled', 'dropped', 'expired'];

interface FailureProps {
  of: Followed;
  order: Order;
  failure: RpcFailure;
  /** Whether the order's step still takes orders. */
  isOpen: boolean;
  /** The remedies, which go with the failure. */
  children: ReactNode;
}

/** Whether one of the member's orders of this step has gone since the failure. */
function useHasMadeRoom(step: number): boolean {
  const { data, isFetchedAfterMount } = useRpc('market_listOrders', { step });
  const standing = data?.items.filter(({ state }) => !GONE_STATES.includes(state)) ?? [];

  const [obstacles, setObstacles] = useState<readonly string[]>();
  if (obstacles === undefined && isFetchedAfterMount) setObstacles(standing.map(({ id }) => id));
  return obstacles?.some((id) => !standing.some((other) => other.id === id)) === true;
}

/** The node's order with the terms of one that got no answer. It may also be an earlier one. */
function useTwin(order: Order) {
  const listed = useRpc('market_listOrders', { step: order.target.step, placedBy: 'owner' });
  return listed.isPlaceholderData ? undefined : listed.data?.items.find((other) => hasTerms(order, other));
}

function useIsOver({ order, failure, isOpen }: FailureProps): boolean {
  const { code } = failure;
  const { step } = order.target;
  const hasMadeRoom = useHasMadeRoom(step);
  const twin = useTwin(order);
  const id = useRpc('node_info', {}, { fresh: 'step' }).data?.member ?? '';
  const member = useRpc('prosumer_get', { id }, { enabled: code === 'TX_SUSPENDED' });
  const health = useRpc('node_health', {}, { enabled: code === 'NODE_NOT_IN_SYNC' });

  // Only an answer from after the failure can show that its cause has gone.
  const isLifted = member.isFetchedAfterMount && (member.data?.suspendedUntilStep ?? Infinity) <= step;
  const isInSync = health.isFetchedAfterMount && health.data?.sync?.state === 'in-sync';

  if (CROWDED_CODES.includes(code)) return hasMadeRoom || !isOpen;
  // Cancelling an order does not free its place in the quota.
  if (code === 'TX_OVER_QUOTA') return !isOpen;
  if (code === 'TX_SUSPENDED') return isLifted || !isOpen;
  if (code === 'NODE_NOT_IN_SYNC') return isInSync;
  // `UnansweredOrder` takes over.
  return isUnanswered(failure) && (twin !== undefined || !isOpen);
}

export function OrderFailure(given: FailureProps) {
  return (
    <FormResult of={given.of} stage={useIsOver(given) ? 'over' : 'open'}>
      <Failure failure={given.failure} />
      {given.children}
    </FormResult>
  );
}

/** Says what the node knows of an order that got no answer, and what repeating it does. */
export function UnansweredOrder({ order }: { order: Order }) {
  const twin = useTwin(order);
  const { step } = order.target;
  if (twin === undefined) return <Notice>{text.unanswered(step)}</Notice>;

  return (
    <Notice>
      {text.arrived(step)} {describeState(twin)} <HashLink what="tx" hash={twin.id} /> {text.repeatOnce}
    </Notice>
  );
}
