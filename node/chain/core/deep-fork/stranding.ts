/**
 * Finds out whether a node is *stranded*: its final block stands still, while most of its peers extend a branch that
 * forks below it. Sync ignores such a branch, because a node never leaves its final block.
 *
 * 1. While the final block stands still, each round compares the tips that the peers report with the block tree.
 * 2. A peer that has moved from one unknown tip to another is asked for its headers. They are checked outside the tree.
 * 3. If they fork below the final block, `other-branch.ts` judges who has signed them, and what they finalise.
 *
 * The result is only reported. It changes neither the chain nor mining, and is forgotten when the final block moves.
 * The reasons are in docs/adr/0063-stranded-nodes.md.
 */

import { equalBytes } from '../../../platform/util/bytes.ts';
import type { HeaderNode } from '../../consensus/header-chain.ts';
import { encode } from '../../protocol/codec.ts';
import type { SignedHeader } from '../../protocol/types.ts';
import { HeadersAnswer, HeadersRequest, MAX_HEADERS } from '../../protocol/wire.ts';
import type { Chain } from '../chain.ts';
import { ifReadable } from '../header-archive.ts';
import { buildLocator } from '../locator.ts';
import { type Claimant, listAnswering, type Stranding } from '../sync-status.ts';
import { type CompetingBranch, startCompetingBranch } from './competing-branch.ts';
import {
  createExaminer,
  type DownloadOutcome,
  type Examiner,
  type Source,
  type Step,
  type Task,
} from './downloads.ts';
import {
  hasTakenQuorum,
  lacksAcceptedRecovery,
  type OtherBranch,
  recordHeaders,
  type Standstill,
} from './other-branch.ts';
import { linkHeaders, requestFromPeer } from './search.ts';

/** Block spacings between rounds. */
const ROUND_SPACINGS = 2;
/** A peer's first answer only shows whether it holds the final block, so it can be short. */
const FIRST_HEADERS = 8;
/** Peers whose branch is followed beyond the fork. Each costs a download, and a window of headers in memory. */
const MAX_FOLLOWED = 8;
/** Between the ids of deep forks and those of the outbox. */
const FIRST_REQUEST_ID = -(2 ** 29);

/** A peer that reports tips which this node does not know. */
interface Suspect {
  /** The first such tip. */
  readonly firstTip: Uint8Array;
  isExamined: boolean;
  /** Its chain, as far as it has been checked; null: not begun, not followed, or it holds the final block. */
  walk: CompetingBranch | null;
  /** Set once that chain has forked below the final block. Peers on one branch share it. */
  branch: OtherBranch | null;
}

interface Watch extends Standstill {
  readonly suspects: Map<string, Suspect>;
  nextRoundMs: number;
  /** The result of the last round. */
  stranding?: Stranding | undefined;
}

export interface StrandingWatch extends Pick<Examiner, 'peerDown' | 'onAnswer'> {
  /** Call it after every event. */
  resume(step: Step): void;
  /** Undefined unless the node is stranded. */
  current(): Stranding | undefined;
}

const isKnown = (chain: Chain, id: Uint8Array): boolean => chain.node(id.toHex()) !== undefined;

function mayFollow({ suspects }: Watch, suspect: Suspect): boolean {
  const followed = [...suspects.values()].filter((other) => other !== suspect && other.walk?.fork);
  return followed.length < MAX_FOLLOWED;
}

/** Whether the peer's further headers could add anything. */
function needsHeaders(chain: Chain, watch: Watch, suspect: Suspect): boolean {
  const { branch } = suspect;
  if (branch === null) return true;

  const isProven = branch.hasHigherFinal && hasTakenQuorum(chain, watch, branch);
  return !isProven && mayFollow(watch, suspect);
}

/** Updates the suspects, and returns the peers to examine. */
function runRound(chain: Chain, watch: Watch, peers: Iterable<Claimant>): string[] {
  const before = new Map(watch.suspects);
  const due: string[] = [];
  watch.suspects.clear();

  for (const { peer, reportedTip } of peers) {
    if (reportedTip === null || isKnown(chain, reportedTip)) continue;

    // A block that was merely on its way has arrived by the next round.
    const suspect = before.get(peer);
    if (suspect === undefined || isKnown(chain, suspect.firstTip)) {
      watch.suspects.set(peer, { firstTip: reportedTip, isExamined: false, walk: null, branch: null });
      continue;
    }

    watch.suspects.set(peer, suspect);
    if (!equalBytes(reportedTip, suspect.firstTip)) due.push(peer);
  }
  return due;
}

/** The walk that an answer continues: the peer's own, cut back if it has reorganised, or a new one from the main chain. */
function findWalk(chain: Chain, { walk }: Suspect, { header }: SignedHeader): CompetingBranch | null {
  const { parent, height } = header.body;
  const index = walk?.recent.findLastIndex(({ id }) => equalBytes(id, parent)) ?? -1;
  if (walk !== null && index >= 0) {
    return { fork: walk.fork, top: walk.recent[index]!, recent: walk.recent.slice(0, index + 1) };
  }

  const common = ifReadable(() => chain.mainChainAt(height - 1));
  return common && equalBytes(common.id, parent) ? startCompetingBranch(common) : null;
}

function findBranch({ suspects }: Watch, fork: OtherBranch['fork']): OtherBranch {
  const shared = suspects.values().find(({ branch }) => branch?.fork.childIdHex === fork.childIdHex);
  return shared?.branch ?? { fork, authors: new Map(), hasHigherFinal: false };
}

/** Checks an answer, and updates what is known of its sender. Returns the number of usable headers. */
function readHeaders(
  source: Source,
  watch: Watch,
  suspect: Suspect,
  headers: readonly SignedHeader[],
): number {
  const { chain } = source;
  const walk = findWalk(chain, suspect, headers[0]!);
  const nodes = walk === null ? [] : linkHeaders(source, walk, headers);

  // Ordinary sync deals with a chain that holds the final block.
  if (walk === null || (walk.fork?.node ?? walk.top).height >= watch.final.height) {
    Object.assign(suspect, { walk: null, branch: null });
    return 0;
  }

  const { fork } = walk;
  const branch = fork && findBranch(watch, fork);
  Object.assign(suspect, { walk: fork === null || mayFollow(watch, suspect) ? walk : null, branch });

  const forked = nodes.filter(({ height }) => fork !== null && height > fork.node.height);
  if (branch !== null && forked.length > 0) ifReadable(() => recordHeaders(chain, watch, branch, forked));
  return nodes.length;
}

/**
 * A locator that also lists the oldest stored header. Otherwise a peer whose fork lies in the last gap answers from the
 * genesis, which a node that is pruned or started from a checkpoint cannot follow.
 */
function buildFullLocator(chain: Chain, top: HeaderNode): Uint8Array[] {
  const locator = buildLocator(chain, top);
  const oldest = ifReadable(() => chain.mainChainAt(chain.firstHeader()));
  return oldest && oldest.height > 0 ? locator.toSpliced(-1, 0, oldest.id) : locator;
}

/** Follows a peer's headers from where the last round ended. */
function* examinePeer(source: Source, watch: Watch): Task<DownloadOutcome> {
  const { chain, peer } = source;
  const suspect = watch.suspects.get(peer);
  if (suspect === undefined) return 'done';

  while (chain.final() === watch.final && needsHeaders(chain, watch, suspect)) {
    const limit = suspect.walk === null ? FIRST_HEADERS : MAX_HEADERS;
    const reached = suspect.walk?.top;
    const locator = buildFullLocator(chain, reached ?? watch.final);
    const request = encode(HeadersRequest, { locator, limit });
    const headers = yield* requestFromPeer(source, 'headers', request, HeadersAnswer);

    const count = headers === null || headers.length === 0 ? 0 : readHeaders(source, watch, suspect, headers);

    // A peer that sends the same headers again would otherwise keep the others from being examined, for ever.
    const isRepeating = reached !== undefined && (suspect.walk?.top.height ?? 0) < reached.height + count;
    const hasMore = count >= limit && !isRepeating;
    suspect.isExamined ||= !hasMore;
    if (count === 0 && suspect.branch === null) return 'failed';

    // Any peer can repeat this node's own headers, so those keep the other peers waiting for one answer at most.
    if (!hasMore || (suspect.branch === null && limit === MAX_HEADERS)) break;
  }
  return 'done';
}

/** Undefined unless the node is stranded. `peers` are those that answer. */
function judgePeers(chain: Chain, watch: Watch, peers: readonly Claimant[]): Stranding | undefined {
  const branches: OtherBranch[] = [];
  let others = 0;

  // A peer that awaits its examination counts for neither side, so that a new connection does not end the warning.
  for (const { peer, reportedTip } of peers) {
    const suspect = watch.suspects.get(peer);
    if (suspect?.branch) branches.push(suspect.branch);
    else if (suspect === undefined ? reportedTip !== null : suspect.isExamined) others++;
  }
  if (branches.length <= others) return undefined;

  const countPeers = (branch: OtherBranch): number => branches.filter((each) => each === branch).length;
  const [branch] = [...new Set(branches)]
    .filter((each) => hasTakenQuorum(chain, watch, each))
    .sort((a, b) => countPeers(b) - countPeers(a));
  if (branch === undefined) return undefined;

  return {
    forkHeight: branch.fork.node.height,
    author: Math.min(...branch.authors.values()),
    hasHigherFinal: branch.hasHigherFinal,
    lacksRecovery: lacksAcceptedRecovery(chain, branch),
  };
}

export function createStrandingWatch(chain: Chain, listPeers: () => Iterable<Claimant>): StrandingWatch {
  const roundMs = ROUND_SPACINGS * chain.rules.genesis.params.spacingMs;
  let watch: Watch | null = null;
  const examiner = createExaminer(chain, (source) => examinePeer(source, watch!), FIRST_REQUEST_ID);

  return {
    peerDown: examiner.peerDown,
    onAnswer: examiner.onAnswer,
    current: () => watch?.stranding,
    resume(step) {
      const { monoMs } = step.now;
      const final = chain.final();
      const before = watch?.stranding;
      if (watch?.final !== final) {
        watch = { final, tip: chain.tip(), suspects: new Map(), nextRoundMs: monoMs + roundMs };
      }

      // No branch forks below the genesis.
      if (monoMs >= watch.nextRoundMs && final.height > 0) {
        watch.nextRoundMs = monoMs + roundMs;
        for (const peer of runRound(chain, watch, listPeers())) examiner.examine(peer);
        watch.stranding = judgePeers(chain, watch, listAnswering(chain, listPeers()));
      }
      examiner.resume(step);

      const forkHeight = watch.stranding?.forkHeight;
      if (forkHeight === before?.forkHeight) return;
      step.effects.push({ type: 'notify', notice: { type: 'stranded', forkHeight: forkHeight ?? null } });
    },
  };
}
