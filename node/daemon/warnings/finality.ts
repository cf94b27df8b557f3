/** The warning about stalled finality. It needs only headers, so light nodes give it too. */

import { votesFor } from '../../chain/consensus/conflicts.ts';
import { listNewestByAuthor, quorumOf } from '../../chain/consensus/finality.ts';
import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { decodeSignal } from '../../chain/protocol/miner-signal.ts';
import type { Params } from '../../chain/protocol/types.ts';
import { listNames } from '../../platform/util/list-names.ts';
import { spanText } from '../../platform/util/time.ts';
import { genesisOf, type NodeAccess } from '../access/node-access.ts';
import { blameRefusal, findBlockingRefusal } from '../access/open-refusals.ts';
import { explainBans } from '../access/own-bans.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

/** A healthy chain shows a quorum of authors well within this many finality depths, or quorums if those are larger. */
const WINDOW_DEPTHS = 3;
/** Minimum silence before a warning, so that fast chains have time for a restart or a slow launch. */
const MIN_SILENCE_MS = 600_000;
/** With a quorum present, finality may lag by this many windows; it does so after competing branches. */
const MAX_LAG_WINDOWS = 4;
/** Lost races between miners leave shorter branches than this. */
const LONG_BRANCH_BLOCKS = 12;
const MAX_NAMES = 20;

export interface FinalityFacts {
  params: Pick<Params, 'finalityDepth' | 'spacingMs'>;
  tip: HeaderNode;
  final: Pick<HeaderNode, 'height' | 'timestampMs'>;
  /** Member numbers of the miners in force. */
  miners: readonly number[];
  nowMs: number;
  hasPeers: boolean;
  /** The member that this node mines as, if any. */
  author?: number | null;
  /** The height of a refused block that may have split the miners. */
  refusedHeight?: number | undefined;
  /** What to do about the node's own bans, if they explain why it has no peers. */
  banRemedy?: string | undefined;
}

/** Joins names with commas, truncating a long list. */
export const joinBriefly = (names: readonly string[]): string => listNames(names, MAX_NAMES);

export const namesText = (members: readonly number[]): string => joinBriefly(members.map(accountName));

function chooseRemedy(lacksQuorum: boolean, facts: FinalityFacts): string {
  const { miners, author, hasPeers, refusedHeight } = facts;
  if (refusedHeight !== undefined) return blameRefusal(refusedHeight);

  // The only miner needs no peer.
  if (miners.length === 1 && miners[0] === author)
    return 'this node is the only miner: keep it running and mining, and finality resumes by itself';
  if (!hasPeers)
    return facts.banRemedy ?? 'this node has no peers: check its internet connection and p2p.seeds';
  return lacksQuorum
    ? 'ask the owners of the missing miners to start their nodes and run wattmesh doctor; if those run, the network is split: check the connections to them; if they are lost for good, see "Recovering finality" in docs/guides/membership.md'
    : 'run wattmesh doctor on the miners, and check their clocks and connections';
}

/** Whether the author withholds its vote because it has signed higher on a long branch that lost. */
function abstains(block: HeaderNode): boolean {
  const heights = [block.height - 1, block.height - LONG_BRANCH_BLOCKS];
  return (
    decodeSignal(block.signed.header.body) === null && heights.every((height) => !votesFor(block, height))
  );
}

/** By tip, because the search may read hours of headers. */
const returns = new WeakMap<HeaderNode, HeaderNode>();

/** Estimates the time until the chain passes the lost branch, which grew at the usual rate until its miners returned. */
function estimateWaitMs({ params, tip, final }: FinalityFacts, windowBlocks: number): number {
  let returned = returns.get(tip);
  if (returned === undefined) {
    returned = tip;
    for (
      let block = tip;
      block.height > Math.max(final.height, returned.height - windowBlocks);
      block = block.parent!
    ) {
      if (abstains(block)) returned = block;
    }
    returns.set(tip, returned);
  }

  const waitMs = returned.timestampMs - final.timestampMs - (tip.height - final.height) * params.spacingMs;
  return Math.max(waitMs, windowBlocks * params.spacingMs);
}

/** The blocks within which a healthy chain shows a quorum of authors. */
export function countWindowBlocks({ finalityDepth }: FinalityFacts['params'], quorum: number): number {
  return WINDOW_DEPTHS * Math.max(finalityDepth, quorum);
}

export function stallWarnings(facts: FinalityFacts): Warning[] {
  const { params, tip, final, miners, nowMs } = facts;
  const quorum = quorumOf(miners.length);
  const windowBlocks = countWindowBlocks(params, quorum);
  // With few miners left, blocks come too slowly to fill the window, or not at all.
  const windowMs = Math.max(MIN_SILENCE_MS, 2 * windowBlocks * params.spacingMs);

  const lag = tip.height - final.height;
  const ageMs = Math.max(nowMs, tip.timestampMs) - final.timestampMs;
  if (lag <= windowBlocks && ageMs <= windowMs) return [];

  const recent = listNewestByAuthor(tip, tip.height - windowBlocks + 1, Number.POSITIVE_INFINITY);
  const active = new Set(
    recent.filter((block) => nowMs - block.timestampMs <= windowMs).map(({ author }) => author),
  );
  const missing = miners.filter((member) => !active.has(member));
  const activeCount = miners.length - missing.length;

  // A miner can be active and still unable to vote, after mining on another branch.
  const abstaining = miners.filter(
    (member) => active.has(member) && recent.some((block) => block.author === member && abstains(block)),
  );
  const voterCount = activeCount - abstaining.length;
  if (voterCount >= quorum && lag <= MAX_LAG_WINDOWS * windowBlocks) return [];

  const stalled = `no block has become final since block ${final.height}, ${spanText(ageMs)} ago, so newer steps cannot be billed`;
  const count = `${activeCount} of ${miners.length} miners are active and ${quorum} are needed`;
  const message = `${stalled}: ${count}${missing.length === 0 ? '' : `; missing: ${namesText(missing)}`}`;
  if (activeCount < quorum || voterCount >= quorum || !facts.hasPeers) {
    return [{ code: 'FINALITY_STALLED', message, remedy: chooseRemedy(activeCount < quorum, facts) }];
  }

  const wait = spanText(estimateWaitMs(facts, windowBlocks));
  return [
    {
      code: 'FINALITY_STALLED',
      message: `${message}; ${namesText(abstaining)} cannot vote for up to about ${wait} more, until the chain passes the branch that they mined during an outage`,
      remedy: 'keep all miners running: finality resumes by itself',
    },
  ];
}

export function finalityWarnings(access: NodeAccess): Warning[] {
  const { chain, sync } = access.core;
  const tip = chain.tip();
  // To a node that is behind or stranded, or has yet to hear from its peers, all miners look absent.
  const { isBehind, state } = sync.status();
  if (isBehind || state === 'catching-up') return [];

  return stallWarnings({
    params: genesisOf(access).params,
    tip,
    final: chain.final(),
    miners: chain.miners(tip).map(({ member }) => member),
    // A clock that is ahead would make every block look old.
    nowMs: access.nowMs() - Math.max(0, access.clockOffset?.()?.offsetMs ?? 0),
    author: access.miner === null ? null : access.core.author(),
    refusedHeight: findBlockingRefusal(access)?.height,
    // Lists the peers only when there is a stall to explain.
    get hasPeers() {
      return access.network.peers().length > 0;
    },
    get banRemedy() {
      return explainBans(access)?.remedy;
    },
  });
}
