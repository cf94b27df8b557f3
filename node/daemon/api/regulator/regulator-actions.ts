/** Pages of the regulator's actions, read from receipts, and the pending changes. */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { accountName, NOBODY } from '../../../chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { bodyRoot, kindOf, payloadOf, transactionIdHex } from '../../../chain/protocol/codec.ts';
import type { RegulatorAction } from '../../../chain/protocol/receipts.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { type NodeAccess, tipState } from '../../access/node-access.ts';
import type { Params, Result } from '../../rpc/schema/methods.ts';
import { OBJECTIVE_NAMES } from '../../rpc/schema/regulator.ts';
import { TERMS } from '../../store/chain/index/terms.ts';
import { buildPostingField, readBlock } from '../blocks.ts';
import { findBlocks } from '../history/branch.ts';
import { asOf, isFinal, type Queries, requireAccount } from '../queries.ts';
import { decodeCursor, encodeCursor } from '../trades.ts';

type Filter = Params<'regulator_listActions'>;
type Page = Result<'regulator_listActions'>;
type Row = Page['items'][number];

/** Maximum number of blocks scanned per call. */
const MAX_BLOCKS = 20_000;
const PENDING_KINDS = ['expulsion', 'key', 'appealed-expulsion', 'departure', 'meter-key'] as const;

function isZero(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}

function listPendingChanges(state: StateStore): Page['pending'] {
  const communityWide = (kind: 'policy' | 'upgrade', pending: readonly { fromStep: number }[]) =>
    pending.map(({ fromStep }) => ({ kind, member: null, fromStep, action: null, key: null }));

  const policies = communityWide('policy', state.pendingPolicies());
  const changes = state.pendingChanges().map(({ kind, member, fromStep, transaction, key }) => ({
    kind: PENDING_KINDS[kind] ?? 'expulsion',
    member: accountName(member),
    fromStep,
    action: transaction.toHex(),
    key: isZero(key) ? null : key.toHex(),
  }));
  const upgrades = communityWide('upgrade', state.schedule().pending);

  return [...policies, ...changes, ...upgrades].sort((a, b) => a.fromStep - b.fromStep);
}

function buildObjectiveField(body: TransactionBody): Pick<Row, 'objective'> {
  return kindOf(body) === 'policy'
    ? { objective: OBJECTIVE_NAMES[payloadOf(body, 'policy').policy.objective]! }
    : {};
}

async function readRow(access: NodeAccess, node: HeaderNode, action: RegulatorAction): Promise<Row> {
  const { member, fromStep, untilStep } = action;
  const hasTransaction = !isZero(action.transaction);
  const root = action.transaction.toHex();
  const { transactions } = hasTransaction ? await readBlock(access, node) : { transactions: [] };
  const transaction = transactions.find(({ body }) => bodyRoot(body).toHex() === root);

  return {
    kind: ACTION_KINDS[action.kind]!,
    member: member === NOBODY ? null : accountName(member),
    fromStep,
    untilStep,
    action: hasTransaction ? root : null,
    transaction: transaction === undefined ? null : transactionIdHex(transaction),
    ...buildPostingField(action),
    ...(transaction && buildObjectiveField(transaction.body)),
    blockHash: node.idHex,
    blockHeight: node.height,
    final: isFinal(access, node),
  };
}

/** Kinds for which `concernsBilling` always holds. */
const BILLING_KINDS: readonly Filter['kind'][] = [
  'admit',
  'left',
  'expelled',
  'payment',
  'payout',
  'deposit',
  'correction-credit',
  'correction-debit',
];

/** The narrowest index term for a kind of action: under a policy file, nearly every step has some action. */
export function chooseActionTerm(kind: Filter['kind']): Uint8Array {
  return BILLING_KINDS.includes(kind) ? TERMS.billing : TERMS.actions;
}

export async function listActions(queries: Queries, filter: Filter): Promise<Page> {
  const { access, walk } = queries;
  const account = filter.member === undefined ? null : requireAccount(access, filter.member);
  const isWanted = (action: RegulatorAction) =>
    (account === null || action.member === account) &&
    (filter.kind === undefined || ACTION_KINDS[action.kind] === filter.kind);
  const start = filter.cursor === undefined ? null : decodeCursor(queries, filter.cursor);

  const items: Row[] = [];
  const page = (nextCursor: string | null): Page => ({
    items,
    pending: listPendingChanges(tipState(access)),
    nextCursor,
    asOf: asOf(access),
  });

  let scanned = 0;
  for await (const node of findBlocks(access, chooseActionTerm(filter.kind), {
    to: start?.height,
    order: 'desc',
  })) {
    const { height, idHex: hash } = node;
    if (scanned++ === MAX_BLOCKS) return page(encodeCursor({ height, hash, index: LAST_INDEX }));

    const { actions } = (await walk.receipts(node)).receipts;
    const last = height === start?.height ? Math.min(start.index, actions.length - 1) : actions.length - 1;
    for (let index = last; index >= 0; index--) {
      if (!isWanted(actions[index]!)) continue;
      if (items.length === filter.limit) return page(encodeCursor({ height, hash, index }));
      items.push(await readRow(access, node, actions[index]!));
    }
  }

  return page(null);
}

/** Exceeds any block's action count, so a page with this cursor index starts at the block's last action. */
const LAST_INDEX = 999_999;
