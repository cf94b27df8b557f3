/** Records the periods in which a client had stopped the mining of a testnet's node. */

import type { Core } from '../../chain/core/node.ts';
import { stepAt } from '../../chain/market/windows.ts';
import { chainClock } from '../../platform/time/clock.ts';
import type { RpcHandlers } from '../rpc/schema/methods.ts';
import type { Journal } from './journal.ts';

/**
 * Notes a stop of mining when it ends. A launcher's own stops are no fault: those of its warm-up end before step 0, and
 * the one before its verdict never does.
 */
export function recordMiningStops(
  journal: Journal,
  { chain }: Core,
  handlers: RpcHandlers,
): Pick<RpcHandlers, 'mining_start' | 'mining_stop'> {
  let idleFromMs: number | undefined;

  return {
    async mining_stop(...call) {
      const answer = await handlers.mining_stop(...call);
      idleFromMs ??= chainClock.wallMs();
      return answer;
    },
    async mining_start(...call) {
      const answer = await handlers.mining_start(...call);
      const atMs = chainClock.wallMs();
      if (idleFromMs !== undefined && stepAt(chain.rules.genesis, atMs) >= 0)
        journal.note({ event: 'alive', atMs, idleFromMs });
      idleFromMs = undefined;
      return answer;
    },
  };
}
