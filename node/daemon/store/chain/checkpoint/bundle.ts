/**
 * A sync checkpoint is `HEIGHT:HASH`, where HASH is the SHA-256 of a bundle: all that is needed to validate the headers
 * above HEIGHT. A block id is not sufficient, because no header commits to total work, finality or the miners in force.
 */
import { createHash } from 'node:crypto';
import { ContainerType, ListCompositeType } from '@chainsafe/ssz';
import { finalityOf } from '../../../../chain/consensus/finality.ts';
import type { Chain } from '../../../../chain/core/chain.ts';
import { ifReadable } from '../../../../chain/core/header-archive.ts';
import { decode, encode } from '../../../../chain/protocol/codec.ts';
import { Bytes32, SignedHeader } from '../../../../chain/protocol/types.ts';
import { WattmeshError } from '../../../../platform/util/errors.ts';
import {
  changesAt,
  entryOf,
  Height,
  MinerChanges,
  roundDown,
  SEGMENT_LENGTH,
  Segment,
} from '../archive/records.ts';

/** Twelve segments cover the vote window. The headers of a thirteenth form the new node's window. */
const ARCHIVED_SEGMENTS = 12;
const HEADERS = (ARCHIVED_SEGMENTS + 1) * SEGMENT_LENGTH;

export const Bundle = new ContainerType({
  genesisId: Bytes32,
  headers: new ListCompositeType(SignedHeader, HEADERS),
  segments: new ListCompositeType(Segment, ARCHIVED_SEGMENTS),
  /** Miner changes up to the end of `segments`. */
  changes: MinerChanges,
});

export function checkpointText(height: number, bundle: Uint8Array): string {
  return `${height}:${createHash('sha256').update(bundle).digest('hex')}`;
}

/** Null unless the height ends a segment, is final here, and its bundle reaches down to its own final block. */
function buildBundle(chain: Chain, height: number): Uint8Array | null {
  if (height === 0 || height !== roundDown(height) || height > chain.finalOnDisk().height) return null;
  const floor = Math.max(0, height - HEADERS);
  if (floor > 0 && chain.finalHeight(chain.mainChainAt(height)!) <= floor) return null;

  const finality = finalityOf(chain.rules.genesis);
  const nodes = Array.from({ length: height - floor }, (_, i) => chain.mainChainAt(floor + 1 + i)!);
  return encode(Bundle, {
    genesisId: chain.genesis.id,
    headers: nodes.map(({ signed }) => signed),
    segments: Array.from({ length: nodes.length / SEGMENT_LENGTH - 1 }, (_, i) =>
      nodes.slice(i * SEGMENT_LENGTH, (i + 1) * SEGMENT_LENGTH).map((node) => entryOf(finality, node)),
    ),
    changes: changesAt(finality, chain.mainChainAt(height - SEGMENT_LENGTH)!),
  });
}

/** The newest checkpoint at or below a height. Throws CHECKPOINT_UNAVAILABLE, or what the archive throws. */
export function checkpointOf(chain: Chain, atMost = Number.POSITIVE_INFINITY) {
  const final = chain.finalOnDisk().height;
  const height = roundDown(Math.min(atMost, final));
  const bundle = buildBundle(chain, height);
  if (bundle === null) {
    throw new WattmeshError({
      code: 'CHECKPOINT_UNAVAILABLE',
      message:
        height === 0
          ? `the first checkpoint is block ${SEGMENT_LENGTH}; the final block is ${final}`
          : `finality was stalled at block ${height}`,
      remedy: `ask again once block ${height + SEGMENT_LENGTH} is final, or start the new node from the genesis`,
    });
  }

  const { idHex: blockHash, timestampMs } = chain.mainChainAt(height)!;
  return { checkpoint: checkpointText(height, bundle), height, blockHash, timestampMs };
}

/** The `checkpoint` protocol: a Uint32 height is answered with its bundle, or null to reset the stream. */
export function createCheckpointServer(chain: Chain): (request: Uint8Array) => Uint8Array | null {
  return (request) => {
    const asked = decode(Height, request);
    return asked === null ? null : (ifReadable(() => buildBundle(chain, asked.height)) ?? null);
  };
}
