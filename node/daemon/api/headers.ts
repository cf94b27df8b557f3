/** Finds the header that a call names. */
import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { notFound } from '../rpc/errors.ts';
import type { Params } from '../rpc/schema/methods.ts';
import { resolveHeight } from './queries.ts';
import { explainDeletedBlock } from './reorgs.ts';

/** By hash, also on a side branch, or by height on the main chain. Throws BLOCK_NOT_FOUND. */
export function requireHeader(
  access: NodeAccess,
  { height = 'latest', hash }: Pick<Params<'chain_getBlock'>, 'height' | 'hash'>,
): HeaderNode {
  const { chain } = access.core;
  const node =
    hash === undefined ? chain.mainChainAt(resolveHeight(chain, height)) : (chain.node(hash) ?? null);
  if (node !== null) return node;

  const deleted = hash === undefined ? null : explainDeletedBlock(access, hash);
  if (deleted !== null) throw deleted;

  throw notFound(
    'BLOCK',
    hash === undefined ? `no block at height ${height} yet` : `unknown block ${hash}`,
    `the tip is at height ${chain.tip().height}; chain_getBlocks lists available blocks`,
  );
}
