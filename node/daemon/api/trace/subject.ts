/** Finds the block that a trace is asked for, and its parent. */
import { checkHeader } from '../../../chain/consensus/header.ts';
import { type HeaderNode, linkHeader } from '../../../chain/consensus/header-chain.ts';
import { type Violation, violation } from '../../../chain/market/violation.ts';
import { decode, transactionsRoot } from '../../../chain/protocol/codec.ts';
import { Block } from '../../../chain/protocol/types.ts';
import { equalBytes, fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { invalidParams, notFound } from '../../rpc/errors.ts';
import type { Params } from '../../rpc/schema/methods.ts';
import { readBlock } from '../blocks.ts';
import { requireHeader } from '../headers.ts';
import { requireKept } from '../retention.ts';
import { invalidAncestorError, type Replay } from './replay.ts';

export interface Subject {
  node: HeaderNode;
  block: Block;
}

function requireParent({ access, traced }: Replay, block: Block): HeaderNode {
  const { height, parent: parentId } = block.signedHeader.header.body;
  const parentHash = parentId.toHex();
  requireKept(access.core.chain, height);

  const parent = access.core.chain.node(parentHash) ?? traced.get(parentHash)?.node;
  if (parent !== undefined) return parent;

  const refused = access.refusedBlocks().find(({ hash }) => hash === parentHash);
  if (refused !== undefined) throw invalidAncestorError(refused, refused.violation);

  throw notFound(
    'BLOCK',
    `this node does not have the parent of block ${height}, ${parentHash}`,
    "give chain_traceBlock the blocks of that branch in order, from the first that is not on this node's chain",
  );
}

/** Links a copy of the header, because nodes are cached by it and the tree may link the same block later. */
function linkOutsideTree(parent: HeaderNode, block: Block): Subject {
  return { node: linkHeader(parent, { ...block.signedHeader }), block };
}

function checkTransactionsRoot({ signedHeader, transactions }: Block): Violation | null {
  if (equalBytes(transactionsRoot(transactions), signedHeader.header.body.transactionsRoot)) return null;
  return violation('BLOCK_BODY', 'the transactions do not match the header');
}

/** Only a block that a miner has worked for and signed is executed, as from a peer. */
function admitBlock(replay: Replay, hex: string): Subject {
  const bytes = fromHex(hex);
  const block = bytes && decode(Block, bytes);
  if (block === null) throw invalidParams('block: not an encoded block; give `raw.block` of a trace');

  const parent = requireParent(replay, block);
  const { rules } = replay.access.core.chain;
  const broken = checkHeader(rules, parent, block.signedHeader) ?? checkTransactionsRoot(block);
  if (broken === null) return linkOutsideTree(parent, block);

  throw new WattmeshError({
    code: 'TRACE_BLOCK_REFUSED',
    message: `the given block is not executed: ${broken.message} (${broken.code})`,
    remedy: "give a block as its miner signed it, for this node's chain",
    details: { rule: broken.code, ruleMessage: broken.message },
  });
}

export async function findSubject(replay: Replay, params: Params<'chain_traceBlock'>): Promise<Subject> {
  const { access } = replay;
  if (params.block !== undefined) return admitBlock(replay, params.block);

  const refused = access.refusedBlocks().find(({ hash }) => hash === params.hash);
  if (refused !== undefined) return linkOutsideTree(requireParent(replay, refused.block), refused.block);

  const { chain } = access.core;
  const node = requireHeader(access, params);
  if (node.height === 0) throw invalidParams('block 0 is the genesis, which is not executed');
  requireKept(chain, node.height);

  return { node, block: await readBlock(access, node) };
}
