/** Records what a testnet's node told its clients, and whose messages reached it by gossip. The checks account for both. */

import { windowOf } from '../../chain/core/mempool.ts';
import type { Core } from '../../chain/core/node.ts';
import { senderNameOf } from '../../chain/market/sender-name.ts';
import { stepAt } from '../../chain/market/windows.ts';
import { BlockAnnouncement } from '../../chain/protocol/announcement.ts';
import { decode, kindOf } from '../../chain/protocol/codec.ts';
import { KINDS } from '../../chain/protocol/kinds.ts';
import { TransactionBatch } from '../../chain/protocol/wire.ts';
import { chainClock, repeatEvery } from '../../platform/time/clock.ts';
import type { Rollback } from '../rpc/schema/lab-activity.ts';
import type { RpcHandlers } from '../rpc/schema/methods.ts';
import type { Journal, JournalEntry } from './journal.ts';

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

/** A peer may invent senders. */
const MAX_SENDERS = 4096;

export interface HistoryWatch {
  /** Records the writes that these handlers acknowledge, and the final heights that they report. */
  recordAnswers(handlers: RpcHandlers): RpcHandlers;
  onGossip(topic: string, bytes: Uint8Array): void;
  stop(): void;
}

type Handler = (...call: unknown[]) => unknown;

/** Notes once per step whose blocks and transactions arrived, from the time when the node has joined the network. */
function watchGossip(journal: Journal, { chain }: Core): Pick<HistoryWatch, 'onGossip' | 'stop'> {
  const [authors, senders] = [new Set<number>(), new Set<number>()];
  let fromMs: number | null = null;

  const stop = repeatEvery(chain.rules.genesis.params.stepMs, () => {
    const untilMs = chainClock.wallMs();
    if (fromMs !== null)
      journal.note({
        event: 'heard',
        gossip: { fromMs, untilMs, authors: [...authors], senders: [...senders] },
      });

    authors.clear();
    senders.clear();
    if (chain.tip().height > 0 && chain.tip().timestampMs > journal.startedMs) fromMs = untilMs;
  });

  const onGossip = (topic: string, bytes: Uint8Array): void => {
    if (authors.size + senders.size >= MAX_SENDERS) return;

    const block = topic === 'block' ? decode(BlockAnnouncement, bytes) : null;
    if (block !== null) authors.add(block.signedHeader.header.body.author);

    for (const { body } of (topic === 'tx' && decode(TransactionBatch, bytes)) || []) {
      if (['member', 'meter', 'parties'].includes(KINDS[kindOf(body)].signer)) senders.add(body.account);
    }
  };

  return { onGossip, stop };
}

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
  journal.note({ event: 'acknowledged', write: { id, method, step, acceptedMs, held: held ?? null } });
}

/**
 * Notes a stop of mining when it ends. A launcher's own stops are no fault: those of its warm-up end before step 0, and
 * the one before its verdict never does.
 */
function recordIdleness(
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

/** `isCorrupted`: a command has damaged this node's chain database. `hasCheckpoint`: it may skip blocks. */
export function watchHistory(
  journal: Journal,
  core: Core,
  { isLight, isCorrupted, hasCheckpoint }: Record<'isLight' | 'isCorrupted' | 'hasCheckpoint', boolean>,
): HistoryWatch {
  const marks = { ...(isCorrupted && { isCorrupted }), ...(hasCheckpoint && { hasCheckpoint }) };
  let notedHeight: number | undefined;
  const noteFinal = (height: number): void => {
    if (height === notedHeight) return;
    notedHeight = height;
    journal.note({ event: 'final', height, atMs: chainClock.wallMs(), ...marks });
  };

  // Noted before the node can fetch from its peers what it has lost.
  noteFinal(core.chain.finalOnDisk().height);
  const gossip = isLight ? null : watchGossip(journal, core);

  return {
    recordAnswers(handlers) {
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

      const chain_getInfo: RpcHandlers['chain_getInfo'] = async (...call) => {
        const info = await handlers.chain_getInfo(...call);
        noteFinal(info.finalHeight);
        return info;
      };
      return {
        ...handlers,
        ...Object.fromEntries(writes),
        ...recordIdleness(journal, core, handlers),
        chain_getInfo,
      };
    },
    onGossip: (topic, bytes) => gossip?.onGossip(topic, bytes),
    stop() {
      gossip?.stop();
      noteFinal(core.chain.finalOnDisk().height);
    },
  };
}

/** The times at which the final height fell, and the number of final heights that were compared. */
export function listRollbacks(entries: readonly JournalEntry[]): { reports: number; rollbacks: Rollback[] } {
  const reports = entries.filter((entry) => entry.event === 'final');
  const rollbacks = reports.flatMap(({ atMs, height, isCorrupted = false }, i) => {
    const fromHeight = reports[i - 1]?.height ?? 0;
    return height < fromHeight ? { atMs, fromHeight, toHeight: height, isCorrupted } : [];
  });
  return { reports: reports.length, rollbacks };
}
