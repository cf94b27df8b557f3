/** `market order --wait`; loaded on demand. */

import type { RpcClient } from '../../../daemon/rpc/client.ts';
import { waitForTransaction } from '../../../daemon/rpc/client-wait.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { withNextBlock } from '../../next-block.ts';
import type { Target } from '../../target.ts';

interface Waiting {
  until: 'mined' | 'final';
  seconds: number | undefined;
  /** The node's testnet has a manual clock. */
  isManual: boolean;
}

type Order = { id: string; step: number };

/** In finality depths: how many blocks may follow the settlement of an order's step before it must be final. */
const MAX_DEPTHS = 5;

/** Asks for one block at a time, until the order has come that far. Throws TX_WAIT_TIMEOUT if it cannot. */
async function advanceToOrder(
  client: RpcClient,
  { id, step }: Order,
  { until, seconds = Infinity }: Waiting,
  nextBlock: () => Promise<Result<'lab_advance'>>,
): Promise<void> {
  const endMs = performance.now() + 1000 * seconds;
  let blocksLeft = until === 'final' ? MAX_DEPTHS * (await client.call('chain_getInfo')).finality.depth : 0;

  for (let last: Result<'lab_advance'> | undefined; ; last = await nextBlock()) {
    const { status } = await client.call('tx_get', { id });
    if (until === 'final' ? status === 'final' : status !== 'pending') return;

    // Time is of no use to a node that is cut off, or to a block that too few miners can make final.
    const stall = status === 'pending' ? undefined : last?.finalityStall;
    const isOverdue = last !== undefined && last.settledStep >= step && blocksLeft-- <= 0;
    if (!stall?.isCertain && !isOverdue && performance.now() <= endMs) continue;

    const obstacle = stall?.remedy ?? (isOverdue ? 'look for a fault: wattmesh testnet status' : null);
    throw new WattmeshError({
      code: 'TX_WAIT_TIMEOUT',
      message: `transaction ${id} is ${status}, and not ${until}${stall ? `; ${stall.message}` : ''}`,
      remedy: `do not submit it again; ${obstacle ? `${obstacle}, then ` : ''}advance the clock: wattmesh testnet advance`,
      details: { id, status },
    });
  }
}

export async function waitForOrder(
  target: Target,
  order: Order,
  waiting: Waiting,
): Promise<Pick<Result<'tx_get'>, 'status' | 'blockHash' | 'blockHeight'>> {
  const { until, seconds, isManual } = waiting;
  if (isManual)
    await withNextBlock(target, (nextBlock) => advanceToOrder(target.client, order, waiting, nextBlock));

  const options = { until, timeoutMs: seconds && 1000 * seconds };
  const { status, blockHash, blockHeight } = await waitForTransaction(
    target.follow('read'),
    order.id,
    options,
  );
  return { status, blockHash, blockHeight };
}
