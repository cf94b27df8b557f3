/** A peer's branch, followed header by header in bounded memory, and how it compares with the main chain. */

import { equalBytes } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import {
  type HeaderNode,
  type HeaderSource,
  linkHeader,
  markArchived,
} from '../../consensus/header-chain.ts';
import { blockId } from '../../protocol/codec.ts';
import type { SignedHeader } from '../../protocol/types.ts';
import type { Status } from '../../protocol/wire.ts';
import type { Chain } from '../chain.ts';
import { ifReadable } from '../header-archive.ts';
import type { HeaderRefusal } from '../headers.ts';

/** Covers one response (512) and the vote window below it (720). */
const KEPT_HEADERS = 1536;

export interface CompetingBranch {
  /** The last header so far. Until `fork` is set it is on the main chain. */
  top: HeaderNode;
  /** The last common block, and the id of the rival's block after it. */
  fork: { node: HeaderNode; childIdHex: string } | null;
  /** The newest headers above the fork, oldest first. */
  readonly recent: HeaderNode[];
}

export const startCompetingBranch = (common: HeaderNode): CompetingBranch => ({
  top: common,
  fork: null,
  recent: [],
});

const DISCARDED: HeaderSource = {
  at(height) {
    throw new WattmeshError({
      code: 'HISTORY_NOT_KEPT',
      message: `header ${height} of a deep fork has left memory`,
      remedy: 'report this with node.log: no rule should read it',
    });
  },
};

/** Validates a child of `rival.top` and makes it the new top. Returns the refusal, or null on success. */
export function extendBranch(
  chain: Chain,
  rival: CompetingBranch,
  signed: SignedHeader,
  nowMs: number,
): HeaderRefusal | null {
  const { top, recent } = rival;

  if (rival.fork === null) {
    const own = chain.mainChainAt(top.height + 1);
    // Ordinary sync fetches what extends the tip.
    if (own === null) return { outcome: 'stale' };
    if (equalBytes(own.id, blockId(signed.header))) {
      rival.top = own;
      return null;
    }
  }

  const refusal = chain.checkChild(top, signed, nowMs);
  if (refusal !== null) return refusal;

  // A copy: the node is detached in place later, so no other chain in this process may share it.
  rival.top = linkHeader(top, { ...signed });
  rival.fork ??= { node: top, childIdHex: rival.top.idHex };
  recent.push(rival.top);
  if (recent.length > KEPT_HEADERS) markArchived(recent.shift()!, DISCARDED);
  return null;
}

/** Whether the rival still forks off the main chain where it did, and not below the final block. */
export function isCurrent(chain: Chain, { top, fork }: CompetingBranch): boolean {
  const mainAt = (height: number) => ifReadable(() => chain.mainChainAt(height));
  const common = fork?.node ?? top;
  if (mainAt(common.height) !== common) return false;

  if (fork === null) return true;
  return chain.final().height <= common.height && mainAt(common.height + 1)?.idHex !== fork.childIdHex;
}

/** The highest justified height that the node knows. The main chain holds that block. */
export const ownJustified = (chain: Chain): number => chain.justifiedHeight(chain.witness());

/** Whether a peer's status, if true, makes its branch better or a witness. */
export function mayWin(chain: Chain, claim: Status, forkHeight = Number.POSITIVE_INFINITY): boolean {
  const justified = ownJustified(chain);
  return claim.justifiedHeight > justified || (claim.work > chain.tip().work && justified <= forkHeight);
}

/**
 * The fork choice between the main chain and the rival up to `node`. `witness`: the main chain stays, but the rival
 * justifies more of their common part.
 */
export function compareWithMain(
  chain: Chain,
  rival: CompetingBranch,
  node: HeaderNode,
): 'better' | 'witness' | null {
  const forkHeight = rival.fork?.node.height ?? node.height;
  if (node.height <= forkHeight) return null;

  const own = ownJustified(chain);
  const justified = chain.justifiedHeight(node);
  // A higher justified block wins; work decides only the forks above the justified block.
  if (justified > Math.max(own, forkHeight)) return 'better';
  if (own <= forkHeight && node.work > chain.tip().work) return 'better';
  return justified > own && rival.recent[0]!.height === forkHeight + 1 ? 'witness' : null;
}
