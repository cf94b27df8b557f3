/** Finds clients' sealed orders whose commitment is mined, but whose reveal is not. The node signs reveals by itself. */
import { isProven } from '../../chain/core/light/proven-state.ts';
import { CLIENT_MEMORY_MS, explainDrop, type OutboxEntry } from '../../chain/core/outbox/entry.ts';
import { kindOf } from '../../chain/protocol/codec.ts';
import { amountText, localeOf } from '../../chain/protocol/locale.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';

/** A client's write that has not taken effect. */
export interface Loss {
  readonly entry: OutboxEntry;
  readonly cause: string;
  /** No block can change that any more. */
  readonly isSettled: boolean;
}

const identifyOrder = ({ transaction: { body } }: OutboxEntry): string =>
  `${body.account} ${body.step} ${body.sequence}`;

function explainFailure(access: NodeAccess, step: number, reveal: OutboxEntry | undefined): string | null {
  const state = tipState(access);
  const deposit = amountText(genesisOf(access).params.depositNanoEur, localeOf(state.policy()).currency);
  const refusal = reveal?.refusal?.message;

  if (step >= state.market().nextToClear) {
    const isRefused = reveal?.status === 'waiting' && refusal !== undefined;
    return isRefused ? `cannot be revealed (${refusal}), and may lose its deposit of ${deposit}` : null;
  }

  if (reveal !== undefined && reveal.status !== 'waiting' && explainDrop(reveal) === null) return null;
  const why =
    reveal === undefined ? 'the node was off or behind' : (refusal ?? 'no block included the reveal');
  return `was not revealed (${why}), and lost its deposit of ${deposit}`;
}

export function listFailedReveals(access: NodeAccess, entries: readonly OutboxEntry[]): Loss[] {
  const commitments = entries.filter(
    ({ hasClient, status, acceptedMs, transaction: { body } }) =>
      hasClient &&
      kindOf(body) === 'sealedOrder' &&
      body.account === access.config.member &&
      (status === 'included' || status === 'final') &&
      access.nowMs() < acceptedMs + CLIENT_MEMORY_MS,
  );
  if (commitments.length === 0 || !isProven(tipState(access))) return [];

  const reveals = entries.filter(({ transaction }) => kindOf(transaction.body) === 'reveal');
  const byOrder = new Map(reveals.map((entry) => [identifyOrder(entry), entry]));

  return commitments.flatMap((entry) => {
    const reveal = byOrder.get(identifyOrder(entry));
    const cause = explainFailure(access, entry.transaction.body.step, reveal);
    return cause === null ? [] : { entry, cause, isSettled: (reveal ?? entry).isSettled };
  });
}
