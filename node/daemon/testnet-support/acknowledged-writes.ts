/** Records the transactions that a testnet's node acknowledged to its clients, so that the checks can account for each. */

import { windowOf } from '../../chain/core/mempool.ts';
import type { Core } from '../../chain/core/node.ts';
import { senderNameOf } from '../../chain/market/sender-name.ts';
import { stepAt } from '../../chain/market/windows.ts';
import { kindOf } from '../../chain/protocol/codec.ts';
import { chainClock } from '../../platform/time/clock.ts';
import type { RpcHandlers } from '../rpc/schema/methods.ts';
import { type Journal, readRealMs } from './journal.ts';

/** The methods that answer with the id of a transaction that the node has accepted. */
export const WRITE_METHODS = [
  'tx_submit',
  'market_submitOrder',
  'market_cancelOrder',
  'regulator_propose',
  'regulator_cosign',
  'regulator_registerHome',
  'member_update',
  'member_leave',
  'member_recordMeter',
  'member_register',
  'member_appeal',
  'member_report',
] as const;

type Handler = (...call: unknown[]) => unknown;

function noteWrite(journal: Journal, { chain: { rules }, outbox }: Core, method: string, id: string): void {
  const acceptedMs = chainClock.wallMs();
  const body = outbox?.get(id)?.transaction.body;
  const step = body?.step ?? Math.max(0, stepAt(rules.genesis, acceptedMs));

  const held = body && {
    kind: kindOf(body),
    account: senderNameOf(body),
    sequence: body.sequence,
    closesAtMs: windowOf(rules, body).untilMs,
  };
  journal.note({
    event: 'acknowledged',
    write: { id, method, step, acceptedMs, held: held ?? null },
    realMs: readRealMs(),
  });
}

/** Wraps the handlers of the write methods, so that each notes a transaction that it reports as pending. */
export function recordWrites(
  journal: Journal,
  core: Core,
  handlers: RpcHandlers,
): Pick<RpcHandlers, (typeof WRITE_METHODS)[number]> {
  const writes = WRITE_METHODS.map((method) => [
    method,
    async (...call: unknown[]) => {
      const answer = (await (handlers[method] as Handler)(...call)) as {
        id: string | null;
        status?: string;
      };
      const { id, status = 'pending' } = answer;
      if (id !== null && status === 'pending') noteWrite(journal, core, method, id);
      return answer;
    },
  ]);

  return Object.fromEntries(writes);
}
