/** Opens the header archive at start-up, and rebuilds it where it is absent or corrupt. */
import { ifReadable } from '../../../../chain/core/header-archive.ts';
import { decodeCommit } from '../../../../platform/storage/commit.ts';
import type { Store } from '../../../../platform/storage/interface.ts';
import { tipKey } from '../../../../platform/storage/layout.ts';
import type { StoreLog } from '../../../../platform/storage/level-open.ts';
import { Archive, type ArchiveOrigin, isUnavailable } from './archive.ts';
import { deriveSegments } from './derive.ts';
import { EMPTY_EXTENT, type Extent, putExtent, readExtent, readSegment, SEGMENT_LENGTH } from './records.ts';
import { computeArchiveLimit, type NodeKind } from './window.ts';

const PROGRESS_HEADERS = 16_384;

interface ArchiveOptions extends ArchiveOrigin {
  kind: NodeKind;
  log?: StoreLog | undefined;
}

/**
 * Runs `load` on the stored archive. If a record that it needs is unreadable, retries with rebuilt segments, and
 * finally with an empty archive, for which `load` reads all remaining records.
 */
export async function loadWithArchive<T>(
  store: Store,
  options: ArchiveOptions,
  load: (archive: Archive) => Promise<T>,
): Promise<T> {
  const stored = readExtent(store);
  for (const extent of [() => stored, () => intactPart(store, stored)]) {
    try {
      const archive = new Archive(store, options, extent());
      await catchUp(archive, options);
      return await load(archive);
    } catch (error) {
      if (!isUnavailable(error)) throw error;
      options.log?.warn({ err: error }, 'cannot start from the header archive: rebuilding it');
    }
  }

  await store.write(putExtent(EMPTY_EXTENT), { sync: true });
  return load(new Archive(store, options, EMPTY_EXTENT));
}

function intactPart(store: Store, extent: Extent): Extent {
  let top = extent.floor;
  while (top < extent.top && ifReadable(() => readSegment(store, top + SEGMENT_LENGTH)))
    top += SEGMENT_LENGTH;
  return { ...extent, top };
}

/** Each segment is one atomic batch, so an interrupted run resumes at the next start. */
async function catchUp(archive: Archive, { kind, log }: ArchiveOptions): Promise<void> {
  const bytes = ifReadable(() => archive.store.getSync(tipKey()));
  const commit = bytes && decodeCommit(bytes);
  if (!commit) return;

  const { top: above, baseHeight } = archive.extent;
  const upTo = computeArchiveLimit(commit, kind);
  if (upTo <= above) return;

  log?.info({ done: above, total: upTo }, 'archiving headers');
  const descendant = { height: commit.tipHeight, id: commit.tipId };
  for await (const nodes of deriveSegments(archive, { above, upTo, descendant })) {
    await archive.append(nodes, commit.baseHeight ?? baseHeight);
    const done = archive.extent.top;
    if (done % PROGRESS_HEADERS === 0) log?.info({ done, total: upTo }, 'archiving headers');
  }
}
