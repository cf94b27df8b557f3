/** Main-chain headers on disk, loaded on demand (docs/adr/0037-header-archive.md). */
import { type Finality, finalityOf } from '../../../../chain/consensus/finality.ts';
import {
  createArchivedNode,
  type HeaderNode,
  linkHeader,
  markArchived,
} from '../../../../chain/consensus/header-chain.ts';
import {
  advanceSchedule,
  initialSchedule,
  listChangesUpTo,
  type MinerSet,
} from '../../../../chain/consensus/miner-set.ts';
import type { HeaderArchive } from '../../../../chain/core/header-archive.ts';
import type { Genesis, SignedHeader } from '../../../../chain/protocol/types.ts';
import type { Store, StoreOp } from '../../../../platform/storage/interface.ts';
import { heightOfIdKey, heightRange, parseKey, segmentKey } from '../../../../platform/storage/layout.ts';
import { fromHex } from '../../../../platform/util/bytes.ts';
import { assert, WattmeshError } from '../../../../platform/util/errors.ts';
import { createLru } from '../../../../platform/util/lru.ts';
import { createWeakValues } from '../../../../platform/util/weak-values.ts';
import {
  changesAt,
  type Extent,
  entryAt,
  entryOf,
  putExtent,
  putSegment,
  readHeight,
  readSegment,
  readSignedHeader,
  roundDown,
  SEGMENT_LENGTH,
  segmentEnd,
} from './records.ts';

const CACHED_SEGMENTS = 16;

export interface ArchiveOrigin {
  readonly genesis: Genesis;
  readonly genesisHeader: SignedHeader;
}

/** Corrupt, missing or pruned, as opposed to a failure of the disk. */
export const isUnavailable = (error: unknown): boolean =>
  error instanceof WattmeshError && ['STORE_RECORD_DAMAGED', 'HISTORY_NOT_KEPT'].includes(error.code);

/** `append`, `truncate` and `prune` must not overlap. */
export class Archive implements HeaderArchive {
  readonly store: Store;
  readonly finality: Finality;
  /** Called when a read meets a missing or corrupt record. */
  onDamage: (height: number) => void = () => {};
  #extent: Extent;
  /** By number of changes since the genesis. */
  #minerSets: MinerSet[];
  readonly #origin: ArchiveOrigin;
  readonly #genesis: HeaderNode;
  readonly #nodes = createWeakValues<number, HeaderNode>();
  readonly #segments = createLru<number, Uint8Array>(CACHED_SEGMENTS);

  constructor(store: Store, origin: ArchiveOrigin, extent: Extent) {
    this.store = store;
    this.finality = finalityOf(origin.genesis);
    this.#origin = origin;
    this.#extent = extent;
    this.#minerSets = minerSetsOf(origin.genesis, extent.changes);

    // A copy: archiving changes nodes in place, so no other chain in this process may share them.
    this.#genesis = linkHeader(null, { ...origin.genesisHeader });
    const schedule = initialSchedule(origin.genesis.miners);
    this.finality.restore(this.#genesis, { justified: 0, settled: 0, schedule });
  }

  get extent(): Readonly<Extent> {
    return this.#extent;
  }

  top(): HeaderNode {
    return this.at(this.#extent.top);
  }

  at(height: number): HeaderNode {
    if (height === 0) return this.#genesis;
    try {
      return this.#nodes.get(height) ?? this.#load(height);
    } catch (error) {
      if (isUnavailable(error) && height > this.#extent.floor) this.onDamage(height);
      throw error;
    }
  }

  find(idHex: string): HeaderNode | undefined {
    if (idHex === this.#genesis.idHex) return this.#genesis;

    const { top } = this.#extent;
    const id = top === 0 ? null : fromHex(idHex);
    const height = id?.length === this.#genesis.id.length ? readHeight(this.store, id) : null;
    const node = height === null || height > top ? undefined : this.at(height);
    return node?.idHex === idHex ? node : undefined;
  }

  /** Archives the segment above the top. Its header records must be written already. */
  async append(nodes: readonly HeaderNode[], baseHeight: number): Promise<void> {
    const last = nodes.at(-1)!;
    assert(last.height === this.#extent.top + SEGMENT_LENGTH, 'segments are archived in order');

    const changes = changesAt(this.finality, last);
    const extent = { floor: this.#extent.floor, top: last.height, baseHeight, changes };
    const entries = nodes.map((node) => entryOf(this.finality, node));

    // Not synced: a lost segment is derived again at start-up.
    await this.store.write([...putSegment(last.height, entries), ...putExtent(extent)], { sync: false });

    if (changes.length !== this.#extent.changes.length)
      this.#minerSets = minerSetsOf(this.#origin.genesis, changes);
    this.#extent = extent;
    for (const node of nodes) this.#nodes.set(node.height, markArchived(node, this));
  }

  /** Makes the next start rebuild the segments above a height. This object keeps serving the old ones. */
  async truncate(height: number): Promise<void> {
    if (height >= this.#extent.top) return;

    const top = roundDown(height);
    const changes = changesAt(this.finality, this.at(top));
    await this.store.write(putExtent({ ...this.#extent, top, changes }), { sync: true });
  }

  /** Deletes the oldest segment and all headers at its heights. */
  async prune(): Promise<void> {
    const floor = this.#extent.floor + SEGMENT_LENGTH;
    const { from, to } = heightRange('header', this.#extent.floor + 1, floor + 1);
    const ops: StoreOp[] = [{ type: 'del', key: segmentKey(floor) }];

    for await (const { key } of this.store.range(from, to)) {
      const parsed = parseKey(key);
      if (parsed?.family === 'header')
        ops.push({ type: 'del', key }, { type: 'del', key: heightOfIdKey(parsed.id) });
    }

    this.#extent = { ...this.#extent, floor };
    // Synced, so that a full disk delays the deletion instead of dropping it.
    await this.store.write([...putExtent(this.#extent), ...ops], { sync: true });
  }

  #load(height: number): HeaderNode {
    const { floor } = this.#extent;
    if (height <= floor) {
      throw new WattmeshError({
        code: 'HISTORY_NOT_KEPT',
        message: `header ${height} is not stored: this node's headers begin at ${floor + 1}`,
        remedy: 'query a node that keeps the full history',
      });
    }

    const end = segmentEnd(height);
    const segment = this.#segments.get(end) ?? readSegment(this.store, end);
    this.#segments.set(end, segment);

    const { id, work, justified, settled, sinceHeight, inForce, decreed } = entryAt(segment, height);
    const node = createArchivedNode(this, readSignedHeader(this.store, { height, id }), work);
    const schedule = { sinceHeight, inForce: this.#minerSets[inForce]!, decreed: this.#minerSets[decreed]! };
    this.finality.restore(node, { justified, settled, schedule });

    this.#nodes.set(height, node);
    return node;
  }
}

function minerSetsOf({ miners }: Genesis, changes: readonly SignedHeader[]): MinerSet[] {
  const initial = initialSchedule(miners);
  const { decreed } = changes.reduce((schedule, signed) => advanceSchedule(schedule, signed, 0), initial);
  return [initial.decreed, ...listChangesUpTo(decreed)];
}
