/** `market order --wait`; loaded on demand. */
import { clientOf } from '../../../daemon/rpc/client-pool.ts';
import { waitForTransaction } from '../../../daemon/rpc/client-wait.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { readToken } from '../../../inputs/config/running-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { describeStepChange } from '../../../platform/util/step-text.ts';
import { printNote } from '../../output.ts';
import type { Target } from '../../target.ts';

interface Waiting {
  until: 'mined' | 'final';
  seconds: number | undefined;
  /** The node's testnet has a manual clock. */
  isManual: boolean;
}

type Order = { id: string; step: number };

/** Longer than `lab_advance` may take. */
const ADVANCE_TIMEOUT_MS = 200_000;
/** In finality depths: how many blocks may follow the settlement of an order's step before it must be final. */
const MAX_DEPTHS = 5;

/** Asks for one block at a time, until the order has come that far. Throws TX_WAIT_TIMEOUT if it cannot. */
async function advanceToOrder(
  { url, dataDir }: Target,
  { id, step }: Order,
  { until, seconds = Infinity }: Waiting,
): Promise<void> {
  const client = clientOf({ url, token: dataDir && readToken(dataDir), timeoutMs: ADVANCE_TIMEOUT_MS });
  const endMs = performance.now() + 1000 * seconds;
  let blocksLeft = until === 'final' ? MAX_DEPTHS * (await client.call('chain_getInfo')).finality.depth : 0;
  let first: Result<'lab_advance'> | undefined;
  let last: Result<'lab_advance'> | undefined;

  try {
    for (;;) {
      const { status } = await client.call('tx_get', { id });
      if (until === 'final' ? status === 'final' : status !== 'pending') return;

      // Time is of no use to a node that is cut off, or to a block that too few miners can make final.
      const stall = status === 'pending' ? undefined : last?.finalityStall;
      const isOverdue = last !== undefined && last.settledStep >= step && blocksLeft-- <= 0;
      if (stall !== undefined || isOverdue || performance.now() > endMs) {
        const obstacle = stall?.remedy ?? (isOverdue ? 'look for a fault: wattmesh testnet status' : null);
        throw new WattmeshError({
          code: 'TX_WAIT_TIMEOUT',
          message: `transaction ${id} is ${status}, and not ${until}${stall ? `; ${stall.message}` : ''}`,
          remedy: `do not submit it again; ${obstacle ? `${obstacle}, then ` : ''}move the clock: wattmesh testnet advance`,
          details: { id, status },
        });
      }

      last = await client.call('lab_advance', { blocks: 1 });
      first ??= last;
    }
  } finally {
    const steps = first && last ? { from: first.from.step, to: last.step } : null;
    for (const line of describeStepChange(steps)) printNote(line);
  }
}

export async function waitForOrder(
  target: Target,
  order: Order,
  waiting: Waiting,
): Promise<Pick<Result<'tx_get'>, 'status' | 'blockHash' | 'blockHeight'>> {
  const { until, seconds, isManual } = waiting;
  if (isManual) await advanceToOrder(target, order, waiting);

  const options = { until, timeoutMs: seconds && 1000 * seconds };
  const { status, blockHash, blockHeight } = await waitForTransaction(
    clientOf({ url: target.url }),
    order.id,
    options,
  );
  return { status, blockHash, blockHeight };
}
