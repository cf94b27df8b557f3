/** Queries of the reorganisations that this node remembers. */
import { formatLocalTime } from '../../platform/time/local-time.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { countText } from '../../platform/util/text.ts';
import type { NodeAccess } from '../access/node-access.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { findOrphan, type ReorgRecord } from '../store/chain/reorg-record.ts';
import { nameOf } from './queries.ts';

type Row = Result<'chain_getReorgs'>[number];

/** A reorganisation in the form used by lists and the `reorg` topic. */
export function describeReorganisation(record: ReorgRecord): Omit<Row, 'blocks'> {
  const { oldTip, newTip, fork, depth } = record;
  return {
    atMs: Math.floor(record.atMs),
    depth,
    forkHeight: fork.height,
    forkHash: fork.hash,
    oldHeight: oldTip.height,
    oldHash: oldTip.hash,
    newHeight: newTip.height,
    newHash: newTip.hash,
  };
}

export function describeOrphans({ blocks }: ReorgRecord): NonNullable<Row['blocks']> {
  return blocks.map((block) => ({ ...block, author: nameOf(block.author) }));
}

export function listReorgs(
  access: NodeAccess,
  { limit, minDepth, orphan, blocks }: Params<'chain_getReorgs'>,
): Row[] {
  const rows = access.ending?.reorgs ?? access.reorgs().map(describeReorganisation);
  const records = new Map(
    access.reorgs().map((record) => [`${record.fork.hash} ${record.oldTip.hash}`, record]),
  );

  return rows
    .map((row) => ({ row, record: records.get(`${row.forkHash} ${row.oldHash}`) }))
    .filter(({ row }) => row.depth >= minDepth)
    .filter(
      ({ row, record }) =>
        orphan === undefined ||
        (record?.blocks ?? [{ hash: row.oldHash }]).some(({ hash }) => hash.startsWith(orphan)),
    )
    .slice(0, limit)
    .map(({ row, record }) => (blocks && record ? { ...row, blocks: describeOrphans(record) } : row));
}

/** The error for a block that was orphaned and then deleted; null if the node remembers no such block. */
export function explainDeletedBlock(access: NodeAccess, wanted: string): WattmeshError | null {
  const orphan = findOrphan(access.reorgs(), ({ hash }) => hash === wanted);
  if (orphan === undefined) return null;

  const { height, author, transactionCount } = orphan.block;
  const { atMs, depth, fork } = orphan.reorg;
  const time = `${formatLocalTime(atMs, 'UTC', 'second')} UTC`;
  return new WattmeshError({
    code: 'BLOCK_NOT_FOUND',
    message: `block ${wanted} was orphaned, and has been deleted: it stood at height ${height}, was mined by ${nameOf(author)}, and held ${countText(transactionCount, 'transaction')}. It was replaced at ${time}, when this node dropped ${countText(depth, 'block')} above height ${fork.height}`,
    remedy: 'list the orphaned blocks with their transactions: wattmesh chain reorgs --full',
    details: { orphaned: { height, author: nameOf(author), atMs, depth, forkHeight: fork.height } },
  });
}
