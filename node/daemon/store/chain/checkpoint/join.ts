/** Fills an empty store from a checkpoint. The commit record is written last, so an interrupted join starts again. */
import { checkHeader } from '../../../../chain/consensus/header.ts';
import { type HeaderNode, linkHeader } from '../../../../chain/consensus/header-chain.ts';
import type { Chain } from '../../../../chain/core/chain.ts';
import { buildAdoptionBatch, MAX_STATE_BYTES } from '../../../../chain/core/snapshot-sync.ts';
import { blockId, decode, encode } from '../../../../chain/protocol/codec.ts';
import { deserializeState } from '../../../../chain/protocol/state-store.ts';
import {
  HeadersAnswer,
  HeadersRequest,
  MAX_HEADERS,
  SNAPSHOT_PART_BYTES,
  SnapshotAnswer,
  SnapshotRequest,
} from '../../../../chain/protocol/wire.ts';
import { encodeCommit } from '../../../../platform/storage/commit.ts';
import type { Store, StoreOp } from '../../../../platform/storage/interface.ts';
import { tipKey } from '../../../../platform/storage/layout.ts';
import { concatBytes, equalBytes } from '../../../../platform/util/bytes.ts';
import { Archive } from '../archive/archive.ts';
import { Height, putExtent, putHeader, putSegment, roundDown, SEGMENT_LENGTH } from '../archive/records.ts';
import { HEADER_WINDOW } from '../archive/window.ts';
import { createChainStore } from '../chain-store.ts';
import type { PeerRequest } from '../peer-requests.ts';
import { Bundle, checkpointText } from './bundle.ts';

interface Joiner {
  readonly store: Store;
  /** Positioned at the genesis; it must be reopened after the join. */
  readonly chain: Pick<Chain, 'rules' | 'genesis' | 'checkpoints'>;
  readonly isLight: boolean;
}

/** Joins through one untrusted peer. Returns null on success, otherwise the reason for the failure. */
export async function joinFromCheckpoint(
  joiner: Joiner,
  checkpoint: string,
  ask: PeerRequest,
): Promise<string | null> {
  const { store, chain } = joiner;
  const height = Number.parseInt(checkpoint, 10);
  const bytes = await ask('checkpoint', encode(Height, { height }));
  if (bytes === null) return `a peer has no checkpoint at block ${height}`;

  // The checkpoint contains the bundle's hash, so a peer cannot substitute another bundle.
  const bundle = checkpointText(height, bytes) === checkpoint.toLowerCase() ? decode(Bundle, bytes) : null;
  const last = bundle?.headers.at(-1)?.header;
  if (bundle === null || last?.body.height !== height || !equalBytes(bundle.genesisId, chain.genesis.id)) {
    return `a peer's chain does not match it; compare with: wattmesh chain checkpoint --height ${height}`;
  }

  const { headers, segments, changes } = bundle;
  const extent = {
    floor: height - headers.length,
    top: height - SEGMENT_LENGTH,
    baseHeight: height,
    changes,
  };
  const ops: StoreOp[] = [
    ...headers.map(putHeader),
    ...segments.flatMap((entries, i) => putSegment(extent.floor + (i + 1) * SEGMENT_LENGTH, entries)),
    ...putExtent(extent),
  ];

  if (joiner.isLight) {
    const commit = {
      sequence: 1n,
      tipId: blockId(last),
      tipHeight: height,
      finalHeight: height,
      snapshotHeight: 0,
    };
    await store.write([...ops, { type: 'put', key: tipKey(), value: encodeCommit(commit) }], { sync: true });
    return null;
  }

  await store.write(ops, { sync: true });
  const archive = new Archive(
    store,
    { genesis: chain.rules.genesis, genesisHeader: chain.genesis.signed },
    extent,
  );

  const window: HeaderNode[] = [];
  for (const signed of headers.slice(-SEGMENT_LENGTH))
    window.push(linkHeader(window.at(-1) ?? archive.top(), signed));

  const progress = { ...joiner, archive, window };
  return (await followHeaders(progress, ask)) ?? adoptState(progress, ask);
}

interface Progress extends Joiner {
  readonly archive: Archive;
  /** The headers above the archive. */
  readonly window: HeaderNode[];
}

/** Peers keep the state of their newest final blocks only, so the headers up to there are validated first. */
async function followHeaders(
  { store, chain, archive, window }: Progress,
  ask: PeerRequest,
): Promise<string | null> {
  for (;;) {
    const bytes = await ask(
      'headers',
      encode(HeadersRequest, { locator: [window.at(-1)!.id], limit: MAX_HEADERS }),
    );
    const headers = bytes && decode(HeadersAnswer, bytes);
    if (headers === null) return 'a peer did not send the headers after it';

    for (const signed of headers) {
      const refused = checkHeader(chain.rules, window.at(-1)!, signed);
      if (refused) return `a peer sent an invalid header: ${refused.message}`;
      if (!chain.checkpoints.admit(signed)) return 'the chain was recovered after it; get a newer checkpoint';
      window.push(linkHeader(window.at(-1)!, signed));
    }

    const final = archive.finality.finalHeight(window.at(-1)!);
    while (archive.extent.top + SEGMENT_LENGTH + HEADER_WINDOW <= final) {
      const nodes = window.splice(0, SEGMENT_LENGTH);
      await store.write(
        nodes.map(({ signed }) => putHeader(signed)),
        { sync: false },
      );
      await archive.append(nodes, archive.extent.baseHeight);
    }

    if (headers.length < MAX_HEADERS) return null;
    if (window.at(-1)!.height - final > HEADER_WINDOW)
      return 'finality stalled after it; get a newer checkpoint, or start from the genesis';
  }
}

async function adoptState({ store, archive, window }: Progress, ask: PeerRequest): Promise<string | null> {
  const height = Math.max(archive.extent.baseHeight, roundDown(archive.finality.finalHeight(window.at(-1)!)));
  const headers = window.filter((node) => node.height <= height);
  const { id, signed } = headers.at(-1)!;

  const bytes = await fetchState(id, ask);
  const state = bytes && deserializeState(bytes);
  if (state === null || !equalBytes(state.root(), signed.header.body.stateRoot)) {
    return `a peer did not send the state of final block ${height}`;
  }

  await createChainStore(store, 0n).persist(buildAdoptionBatch(1, headers, state));
  return null;
}

async function fetchState(id: Uint8Array, ask: PeerRequest): Promise<Uint8Array | null> {
  const parts: Uint8Array[] = [];
  for (let offset = 0; ; offset += SNAPSHOT_PART_BYTES) {
    const bytes = await ask('snapshot', encode(SnapshotRequest, { blockId: id, offset }));
    const answer = bytes && decode(SnapshotAnswer, bytes);
    if (answer === null || answer.size > MAX_STATE_BYTES) return null;
    if (answer.part.length !== Math.min(SNAPSHOT_PART_BYTES, answer.size - offset)) return null;

    parts.push(answer.part);
    if (offset + answer.part.length === answer.size) return concatBytes(...parts);
  }
}
