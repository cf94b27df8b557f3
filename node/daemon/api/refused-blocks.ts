/** Queries of the blocks that this node has refused. */
import { linkHeader } from '../../chain/consensus/header-chain.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { listOpenRefusals } from '../access/open-refusals.ts';
import { numberToHex } from '../rpc/codec.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import type { RefusedBlock } from '../store/chain/refused-blocks.ts';
import { describeHeader, measureBlockBytes } from './blocks.ts';
import { asOf, nameOf } from './queries.ts';
import { describeTransactions } from './transactions.ts';

type BlockRow = Result<'chain_getBlock'>;

function describeRefusal({ violation, refusedAtMs, source }: RefusedBlock): NonNullable<BlockRow['refusal']> {
  return { rule: violation.code, message: violation.message, refusedAtMs, source };
}

export function listRefusedBlocks(access: NodeAccess): Result<'chain_getRefusedBlocks'> {
  const open = listOpenRefusals(access);

  return access.refusedBlocks().map((record) => ({
    height: record.height,
    hash: record.hash,
    parentHash: record.block.signedHeader.header.body.parent.toHex(),
    author: nameOf(record.author),
    ...describeRefusal(record),
    warns: open.includes(record),
  }));
}

/** The answer of `chain_getBlock` for a refused block; null if the node has refused none with this hash. */
export function describeRefusedBlock(
  access: NodeAccess,
  { hash, transactions }: Params<'chain_getBlock'>,
): BlockRow | null {
  if (hash === undefined) return null;

  const record = access.refusedBlocks().find((refused) => refused.hash === hash);
  if (record === undefined) return null;

  const { block } = record;
  return {
    // A copy, because links are cached by header, and this one has no parent.
    ...describeHeader(linkHeader(null, { ...block.signedHeader })),
    marketClockMs: record.marketClockMs,
    work: numberToHex(record.work),
    sizeBytes: measureBlockBytes(block),
    transactions: describeTransactions(block, transactions),
    receipts: null,
    mainChain: false,
    confirmations: 0,
    final: false,
    refusal: describeRefusal(record),
    asOf: asOf(access),
  };
}
