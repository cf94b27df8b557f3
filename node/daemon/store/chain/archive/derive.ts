/** Derives segments from header records, one at a time: for migration, and after a crash or corruption. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type HeaderNode, linkHeader } from '../../../../chain/consensus/header-chain.ts';
import type { SignedHeader } from '../../../../chain/protocol/types.ts';
import type { Store } from '../../../../platform/storage/interface.ts';
import { segmentKey } from '../../../../platform/storage/layout.ts';
import { recordDamagedError } from '../../../../platform/storage/store-errors.ts';
import { equalBytes } from '../../../../platform/util/bytes.ts';
import type { Archive } from './archive.ts';
import { type BlockRef, readSignedHeader, roundDown, SEGMENT_LENGTH } from './records.ts';

const parentOf = ({ header: { body } }: SignedHeader): BlockRef => ({
  height: body.height - 1,
  id: body.parent,
});

/** The headers of a segment up to `last`, oldest first. */
function readUpTo(store: Store, last: BlockRef): SignedHeader[] {
  const headers: SignedHeader[] = [];
  for (let at = last; at.height > roundDown(last.height - 1); at = parentOf(headers[0]!)) {
    headers.unshift(readSignedHeader(store, at));
  }
  return headers;
}

/**
 * The segments with `above < end <= upTo` on the branch of `descendant`, oldest first. The caller stores each before
 * it takes the next. Throws STORE_RECORD_DAMAGED if the branch has a gap.
 */
export async function* deriveSegments(
  archive: Archive,
  { above, upTo, descendant }: { above: number; upTo: number; descendant: BlockRef },
): AsyncGenerator<HeaderNode[]> {
  const ends: BlockRef[] = [];
  let at = descendant;
  for (; at.height > above; at = parentOf(readUpTo(archive.store, at)[0]!)) {
    if (at.height <= upTo && at.height % SEGMENT_LENGTH === 0) ends.push(at);
    await nextTurn();
  }
  if (!equalBytes(at.id, archive.at(above).id)) throw recordDamagedError(segmentKey(above));

  for (const end of ends.reverse()) {
    let node = archive.at(end.height - SEGMENT_LENGTH);
    yield readUpTo(archive.store, end).map((signed) => {
      node = linkHeader(node, signed);
      return node;
    });
  }
}
