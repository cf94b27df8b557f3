/** Finds clients' sealed orders whose commitment is mined, but whose reveal is not. The node signs reveals by itself. */
import { isProven } from '../../chain/core/light/proven-state.ts';
import { CLIENT_MEMORY_MS, type OutboxEntry } from '../../chain/core/outbox/entry.ts';
import { kindOf } from '../../chain/protocol/codec.ts';
import { amountText, localeOf } from '../../chain/protocol/locale.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { searchReveal } from './reveal-search.ts';

/** A client's write that has not taken effect. */
export interface Loss {
  readonly entry: OutboxEntry;
  readonly cause: string;
  /** No block can change that any more. */
  readonly isSettled: boolean;
  /** This node cannot tell whether it took effect. */
  readonly isUnknown?: boolean;
}

const identifyOrder = ({ transaction: { body } }: OutboxEntry): string =>
  `${body.account} ${body.step} ${body.sequence}`;

function explainFailure(
  access: NodeAccess,
  commitment: OutboxEntry,
  reveal: OutboxEntry | undefined,
): Pick<Loss, 'cause' | 'isUnknown'> | null {
  const state = tipState(access);
  const deposit = amountText(genesisOf(access).params.depositNanoEur, localeOf(state.policy()).currency);
  const refusal = reveal?.refusal?.message;

  if (commitment.transaction.body.step >= state.market().nextToClear) {
    if (reveal?.status !== 'waiting' || refusal === undefined) return null;
    return { cause: `cannot be revealed (${refusal}), and may lose its deposit of ${deposit}` };
  }
  if (reveal?.status === 'included' || reveal?.status === 'final') return null;

  const finding = searchReveal(access, commitment);
  if (finding === 'revealed' || finding === 'searching') return null;

  // The outbox calls a reveal expired only if it has seen that no block included it.
  if (finding === 'unknown' && reveal?.status !== 'expired') {
    return {
      cause: `has an unknown outcome: this node lacks the blocks that show whether it was revealed, or lost its deposit of ${deposit}`,
      isUnknown: true,
    };
  }

  const why =
    reveal === undefined ? 'the node was off or behind' : (refusal ?? 'no block included the reveal');
  return { cause: `was not revealed (${why}), and lost its deposit of ${deposit}` };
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
    const failure = explainFailure(access, entry, reveal);
    return failure === null ? [] : { entry, ...failure, isSettled: (reveal ?? entry).isSettled };
  });
}
