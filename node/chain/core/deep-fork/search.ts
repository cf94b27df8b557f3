/** The first pass over a peer's branch: headers only, to see whether it is worth executing. */

import { equalBytes } from '../../../platform/util/bytes.ts';
import type { HeaderNode } from '../../consensus/header-chain.ts';
import { violation } from '../../market/violation.ts';
import { type AnyType, decode, encode } from '../../protocol/codec.ts';
import type { SignedHeader } from '../../protocol/types.ts';
import { HeadersAnswer, HeadersRequest, MAX_HEADERS, type Protocol, Status } from '../../protocol/wire.ts';
import { attempt } from '../attempt.ts';
import type { Chain } from '../chain.ts';
import { ifReadable } from '../header-archive.ts';
import { PENALTY } from '../penalties.ts';
import { encodeOwnStatus } from '../sync-messages.ts';
import {
  type CompetingBranch,
  compareWithMain,
  extendBranch,
  isCurrent,
  mayWin,
  startCompetingBranch,
} from './competing-branch.ts';
import type { Source, Task } from './downloads.ts';

/** A download takes hundreds of requests, and must survive a lossy link. */
const ATTEMPTS = 6;

/** Which branch of a peer is requested, and what its status claims. */
export interface Branch {
  readonly claim: Status;
  /** The `limit` of the header requests. */
  readonly limit: number;
}

/** Whether a response of main-chain headers ends too low to have reached its sender's fork point. */
export function endsBelowDeepFork(
  chain: Chain,
  headers: readonly SignedHeader[],
  last: HeaderNode | null,
): boolean {
  if (last === null || last.height !== headers.at(-1)?.header.body.height) return false;
  const lowest = chain.lowestFork();
  return chain.final().height < lowest && last.height < lowest;
}

/** Sends a request, with retries, and decodes the response. Returns null if the response is missing or malformed. */
export function* requestFromPeer<T>(
  source: Source,
  protocol: Protocol,
  bytes: Uint8Array,
  type: AnyType<T>,
): Task<T | null> {
  for (let tries = 0; tries < ATTEMPTS; tries++) {
    const answer = yield { type: 'request', protocol, bytes };
    if (answer === null) continue;

    const value = decode(type, answer);
    if (value === null)
      source.penalise(PENALTY.major, violation('PEER_MALFORMED', `malformed ${protocol} response`));
    return value;
  }
  return null;
}

export function requestStatus(source: Source): Task<Status | null> {
  return requestFromPeer(source, 'status', encodeOwnStatus(source.chain), Status);
}

/** Follows the branch, calling `visit` after each response, until it returns true or the branch ends or cannot win. */
export function* walkBranch(
  source: Source,
  { claim, limit }: Branch,
  rival: CompetingBranch,
  visit: (nodes: HeaderNode[]) => Task<boolean> | boolean,
): Task<void> {
  const { chain } = source;
  while (mayWin(chain, claim, rival.fork?.node.height)) {
    const request = encode(HeadersRequest, { locator: [rival.top.id], limit });
    const headers = yield* requestFromPeer(source, 'headers', request, HeadersAnswer);
    if (headers === null || !isCurrent(chain, rival)) return;

    const nodes = linkHeaders(source, rival, headers);
    if (!isCurrent(chain, rival)) return;

    const visited = visit(nodes);
    const isDone = typeof visited === 'boolean' ? visited : yield* visited;
    if (isDone || nodes.length < MAX_HEADERS) return;
  }
}

/** Links headers into nodes, stopping at the first unusable one. */
export function linkHeaders(
  source: Source,
  rival: CompetingBranch,
  headers: readonly SignedHeader[],
): HeaderNode[] {
  const nodes: HeaderNode[] = [];
  for (const signed of headers) {
    // The peer does not have the requested block, or has since switched to another branch.
    if (!equalBytes(signed.header.body.parent, rival.top.id)) break;

    const extend = () => extendBranch(source.chain, rival, signed, source.wallMs());
    const refusal = attempt(source.sink, 'check a header', () => ifReadable(extend));
    if (refusal?.outcome === 'invalid') source.penalise(PENALTY.fatal, refusal.violation);
    if (refusal !== null) break;
    nodes.push(rival.top);
  }
  return nodes;
}

export interface Finding {
  readonly fork: HeaderNode;
  readonly verdict: 'better' | 'witness';
}

/** Scans the peer's headers and returns the first verdict that is in `wanted`. */
export function* searchBranch(
  source: Source,
  branch: Branch,
  wanted: readonly Finding['verdict'][],
): Task<Finding | null> {
  const { chain } = source;
  const rival = startCompetingBranch(chain.final());
  let finding: Finding | null = null;

  yield* walkBranch(source, branch, rival, (nodes) => {
    const verdicts = nodes.map((node) => compareWithMain(chain, rival, node));
    const verdict = wanted.find((each) => verdicts.includes(each));
    if (verdict !== undefined) finding = { fork: rival.fork!.node, verdict };
    return finding !== null;
  });
  return finding;
}
