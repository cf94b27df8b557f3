/** Encodes the node's status and parses peers' responses. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import { decode, encode } from '../protocol/codec.ts';
import type { Block, SignedHeader } from '../protocol/types.ts';
import { BlocksAnswer, HeadersAnswer, type Protocol, SnapshotAnswer, Status } from '../protocol/wire.ts';
import type { Chain } from './chain.ts';

export interface Pending {
  peer: string;
  protocol: Protocol;
  /** The requested ids for bodies; the locator for headers. */
  ids: string[];
  /** The request may be repeated to another peer. */
  isSlow?: boolean;
}

export type Answer =
  | { kind: 'status'; peer: string; status: Status }
  | { kind: 'headers'; peer: string; headers: SignedHeader[]; asked: string[] }
  | { kind: 'blocks'; peer: string; blocks: Block[]; asked: string[] }
  | { kind: 'snapshot'; peer: string; answer: SnapshotAnswer }
  | { kind: 'failed'; peer: string; protocol: Protocol }
  | { kind: 'malformed'; peer: string; protocol: Protocol }
  | { kind: 'unknown' };

type Heights = Pick<Status, 'finalHeight' | 'justifiedHeight' | 'baseHeight'>;

/** Encoded status by tip, reused while its heights stay the same. */
const statuses = new WeakMap<HeaderNode, Heights & { bytes: Uint8Array }>();

export function encodeOwnStatus(chain: Chain): Uint8Array {
  const tip = chain.tip();
  const finalHeight = chain.final().height;
  const baseHeight = chain.baseHeight();
  const justifiedHeight = chain.justifiedHeight(chain.witness());

  const known = statuses.get(tip);
  const isCurrent =
    known?.finalHeight === finalHeight &&
    known.justifiedHeight === justifiedHeight &&
    known.baseHeight === baseHeight;
  if (isCurrent) return known.bytes;

  const bytes = encode(Status, {
    genesisId: chain.genesis.id,
    tipId: tip.id,
    tipHeight: tip.height,
    finalHeight,
    justifiedHeight,
    baseHeight,
    work: tip.work,
  });
  statuses.set(tip, { finalHeight, justifiedHeight, baseHeight, bytes });
  return bytes;
}

/** Parses a peer's response; null `bytes`: no response. */
export function parseAnswer(request: Pending, bytes: Uint8Array | null): Answer {
  const { peer, protocol } = request;
  if (bytes === null) return { kind: 'failed', peer, protocol };

  if (protocol === 'status') {
    const status = decode(Status, bytes);
    return status === null ? { kind: 'malformed', peer, protocol } : { kind: 'status', peer, status };
  }
  if (protocol === 'headers') {
    const headers = decode(HeadersAnswer, bytes);
    return headers === null
      ? { kind: 'malformed', peer, protocol }
      : { kind: 'headers', peer, headers, asked: request.ids };
  }
  if (protocol === 'snapshot') {
    const answer = decode(SnapshotAnswer, bytes);
    return answer === null ? { kind: 'malformed', peer, protocol } : { kind: 'snapshot', peer, answer };
  }
  const blocks = decode(BlocksAnswer, bytes);
  return blocks === null
    ? { kind: 'malformed', peer, protocol }
    : { kind: 'blocks', peer, blocks, asked: request.ids };
}
