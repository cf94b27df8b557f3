/** `chain_getProof`: Merkle proofs from a block's contents, receipts or state to the block hash. */

import { ancestorAt, type HeaderNode } from '../../chain/consensus/header-chain.ts';
import { accountName, isSystemAccount, SYSTEM_ACCOUNT_BASE } from '../../chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../chain/protocol/action-kinds.ts';
import { encode } from '../../chain/protocol/codec.ts';
import { type BranchProof, proveReceipt, proveState, proveTransaction } from '../../chain/protocol/proof.ts';
import type { FinalityProof } from '../../chain/protocol/proof-file.ts';
import type { ProofSubject } from '../../chain/protocol/proof-subjects.ts';
import { RegulatorAction, SettlementLine, Trade } from '../../chain/protocol/receipts.ts';
import { Account, Balance } from '../../chain/protocol/state.ts';
import { Policy, Transaction } from '../../chain/protocol/types.ts';
import { equalBytes, fromHex } from '../../platform/util/bytes.ts';
import { genesisOf } from '../access/node-access.ts';
import type { NamedHeight } from '../rpc/block-names.ts';
import { invalidParams, notFound } from '../rpc/errors.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { proveAuthors } from '../store/chain/author-proofs.ts';
import { MAX_FINALITY_HEADERS, proveFinality, readFinalityPage } from '../store/chain/finality-proofs.ts';
import { TERMS } from '../store/chain/index/terms.ts';
import { describeHeader } from './blocks.ts';
import { blocksFrom, findBlocks } from './history/branch.ts';
import { findStepBlocks } from './history/step-blocks.ts';
import { asOf, countConfirmations, isFinal, type Queries, requireAccount } from './queries.ts';
import { chooseActionTerm } from './regulator/regulator-actions.ts';
import { firstStateHeight, requireWholeChain } from './retention.ts';
import { findTrade } from './trades.ts';
import { findIncluded } from './transactions.ts';

type Asked = Params<'chain_getProof'>;

/** A subject with its Merkle branch to a block id. */
export interface Proven {
  subject: ProofSubject;
  node: HeaderNode;
  encoded: Uint8Array;
  proof: BranchProof;
}

/**
 * Proves the subject that the call names. Throws TRADE_NOT_FOUND, TX_NOT_FOUND, SETTLEMENT_NOT_FOUND, ACTION_NOT_FOUND,
 * PROSUMER_NOT_FOUND.
 */
export async function getProof(queries: Queries, asked: Asked): Promise<Result<'chain_getProof'>> {
  return describeProof(queries, await prove(queries, asked), asked);
}

/** A proof in its RPC form, with its block's header and up to `headers` following headers. */
export function describeProof(
  queries: Queries,
  proven: Proven,
  {
    headers,
    finality,
    maxFinalityHeaders,
  }: Pick<Asked, 'headers' | 'finality'> & { maxFinalityHeaders?: number },
): Result<'chain_getProof'> {
  const { access } = queries;
  const { subject, node, encoded, proof } = proven;
  const following = listHeadersAbove(queries, node, headers);

  return {
    subject,
    leaf: proof.leaf.toHex(),
    encoded: encoded.toHex(),
    gindex: proof.gindex.toString(),
    branch: proof.branch.map((sibling) => sibling.toHex()),
    blockHash: node.idHex,
    blockHeight: node.height,
    header: describeHeader(node),
    following: following.map(describeHeader),
    genesisRoot: access.core.chain.rules.genesisRoot.toHex(),
    ...buildAuthorProofs(queries, [node, ...following]),
    ...(finality ? buildFinalityProof(queries, node, maxFinalityHeaders) : {}),
    confirmations: countConfirmations(access, node),
    final: isFinal(access, node),
    asOf: asOf(access),
  };
}

function prove(queries: Queries, asked: Asked): Promise<Proven> | Proven {
  if (asked.tradeId !== undefined) return proveTrade(queries, asked.tradeId);
  if (asked.transactionId !== undefined) return proveInclusion(queries, asked.transactionId);
  if (asked.settlement !== undefined) return proveSettlement(queries, asked.settlement);
  if (asked.balance !== undefined) return proveBalance(queries, asked.balance);
  if (asked.action !== undefined) return proveAction(queries, asked.action);
  return provePolicy(queries, asked.policy!);
}

/** Up to `count` headers following a main-chain block. */
function listHeadersAbove({ access }: Queries, node: HeaderNode, count: number): HeaderNode[] {
  const { chain } = access.core;
  const top = chain.mainChainAt(Math.min(node.height + count, chain.tip().height));
  // A reorganisation may have removed the block from the main chain since it was found.
  if (top === null || ancestorAt(top, node.height) !== node) return [];
  return [...blocksFrom(chain, node.height + 1, top)];
}

function buildAuthorProofs({ access }: Queries, nodes: readonly HeaderNode[]) {
  const { miners, minerChanges } = proveAuthors(genesisOf(access), nodes);
  return {
    miners: miners.map(({ index, encoded, branch }) => ({
      index,
      encoded: encoded.toHex(),
      branch: branch.map((bytes) => bytes.toHex()),
    })),
    ...(minerChanges.length === 0 ? {} : { minerChanges: minerChanges.map((bytes) => bytes.toHex()) }),
  };
}

function buildFinalityProof({ access }: Queries, node: HeaderNode, maxHeaders = MAX_FINALITY_HEADERS) {
  const proof = proveFinality(genesisOf(access), node, access.core.chain.tip(), maxHeaders);
  return typeof proof === 'string' ? { finalityMissing: proof } : { finality: encodeFinality(proof) };
}

function encodeFinality(proof: FinalityProof): NonNullable<Result<'chain_getProof'>['finality']> {
  return {
    miners: proof.miners.toHex(),
    minersBranch: proof.minersBranch.map((bytes) => bytes.toHex()),
    depth: proof.depth,
    depthBranch: proof.depthBranch.map((bytes) => bytes.toHex()),
    headers: proof.headers.map((bytes) => bytes.toHex()),
  };
}

export function getFinality(
  { access }: Queries,
  { hash, height, after }: Params<'chain_getFinality'>,
): Omit<Result<'chain_getFinality'>, 'asOf'> {
  const { chain } = access.core;
  const node = chain.mainChainAt(height);
  const page =
    node?.idHex === hash
      ? readFinalityPage(genesisOf(access), {
          node,
          tip: chain.tip(),
          after,
          maxHeaders: MAX_FINALITY_HEADERS,
        })
      : 'not-final';
  if (typeof page === 'string') return { finalityMissing: page, lastHeight: after, isComplete: false };

  return { finality: encodeFinality(page.proof), lastHeight: page.lastHeight, isComplete: page.isComplete };
}

async function proveTrade(queries: Queries, id: string): Promise<Proven> {
  const found = await findTrade(queries, id);
  if (found === null) {
    throw notFound('TRADE', `trade ${id} not found on the main chain`, 'market_listTrades lists the ids');
  }

  const { node, index, entry } = found;
  const { receipts } = entry;
  return {
    subject: 'trade',
    node,
    encoded: encode(Trade, receipts.trades[index]!),
    proof: proveReceipt(node.signed.header, receipts, { subject: 'trade', index }),
  };
}

async function proveInclusion(queries: Queries, id: string): Promise<Proven> {
  const found = await findIncluded(queries, id);
  if (found === null) {
    requireWholeChain(queries.access.core.chain, `transaction ${id}`);
    throw notFound('TX', `transaction ${id} not found on the main chain`, 'check its status with tx_get');
  }

  const { node, index, transactions } = found;
  return {
    subject: 'transaction',
    node,
    encoded: encode(Transaction, transactions[index]!),
    proof: proveTransaction(node.signed.header, transactions, index),
  };
}

async function proveSettlement(
  queries: Queries,
  { step, member }: NonNullable<Asked['settlement']>,
): Promise<Proven> {
  const account = requireAccount(queries.access, member);
  const nodes = await findStepBlocks(queries, step);

  // The last of a step's blocks is the one that settled it, if any did.
  const node = nodes.at(-1);
  const receipts = node === undefined ? null : (await queries.walk.receipts(node)).receipts;
  const index =
    receipts?.settlements.findIndex((line) => line.step === step && line.member === account) ?? -1;
  if (node === undefined || receipts === null || index < 0) {
    throw notFound(
      'SETTLEMENT',
      `step ${step} is not settled for ${accountName(account)} on the main chain`,
      "check the step's phase with market_getStep; settlement starts the step after a member joins",
    );
  }

  return {
    subject: 'settlement',
    node,
    encoded: encode(SettlementLine, receipts.settlements[index]!),
    proof: proveReceipt(node.signed.header, receipts, { subject: 'settlement', index }),
  };
}

async function proveAction(queries: Queries, given: NonNullable<Asked['action']>): Promise<Proven> {
  const { access, walk } = queries;
  const member = given.member === undefined ? null : requireAccount(access, given.member);
  const id = given.id === undefined ? null : fromHex(given.id)!;
  const fits = (action: RegulatorAction) =>
    (member === null || action.member === member) &&
    (given.kind === undefined || ACTION_KINDS[action.kind] === given.kind) &&
    (id === null ||
      equalBytes(action.transaction, id) ||
      equalBytes(RegulatorAction.hashTreeRoot(action), id));

  const term = id === null ? chooseActionTerm(given.kind) : TERMS.id(id);
  for await (const node of findBlocks(access, term, { order: 'desc' })) {
    const { receipts } = await walk.receipts(node);
    const index = receipts.actions.findLastIndex(fits);
    if (index < 0) continue;

    return {
      subject: 'action',
      node,
      encoded: encode(RegulatorAction, receipts.actions[index]!),
      proof: proveReceipt(node.signed.header, receipts, { subject: 'action', index }),
    };
  }

  requireWholeChain(access.core.chain, 'the action');
  throw notFound(
    'ACTION',
    'action not found on the main chain',
    'regulator_listActions lists action kinds and ids',
  );
}

/** The block whose state is requested. Throws RPC_INVALID_PARAMS if this node cannot rebuild that state. */
function chooseStateBlock({ access }: Queries, height: NamedHeight | undefined): HeaderNode {
  const { chain } = access.core;
  const final = chain.final().height;
  const tip = chain.tip().height;

  // Block 0 is unsigned, so it proves nothing.
  const first = Math.max(1, firstStateHeight(chain));
  const asked = height ?? (final === first ? 'final' : 'latest');
  // The final block on disk can lag behind this one, and its state is then gone.
  const wanted = typeof asked === 'number' ? asked : { final, latest: tip }[asked];
  if (wanted >= first && wanted <= tip) return chain.mainChainAt(wanted)!;

  throw invalidParams(
    tip === 0
      ? 'height: only block 0 exists, and it is unsigned'
      : `height: state is available for blocks ${first} to ${tip}`,
  );
}

function proveBalance(queries: Queries, { account: name, height }: NonNullable<Asked['balance']>): Proven {
  const { chain } = queries.access.core;
  const node = chooseStateBlock(queries, height);
  const account = requireAccount(queries.access, name);
  const { state } = chain.execution(node);
  const { header } = node.signed;

  if (isSystemAccount(account)) {
    const subject = 'system-balance';
    const proof = proveState(header, state.tree(), { subject, index: account - SYSTEM_ACCOUNT_BASE });
    return { subject, node, encoded: encode(Balance, state.systemBalance(account)), proof };
  }

  if (account >= state.memberCount()) {
    throw notFound('PROSUMER', `${name} was not a member at block ${node.height}`, 'request a later height');
  }
  const subject = 'balance';
  const proof = proveState(header, state.tree(), { subject, index: account });
  return { subject, node, encoded: encode(Account, state.account(account)), proof };
}

function provePolicy(queries: Queries, { height }: NonNullable<Asked['policy']>): Proven {
  const node = chooseStateBlock(queries, height);
  const { state } = queries.access.core.chain.execution(node);
  const proof = proveState(node.signed.header, state.tree(), { subject: 'policy', index: 0 });
  return { subject: 'policy', node, encoded: encode(Policy, state.policy()), proof };
}
