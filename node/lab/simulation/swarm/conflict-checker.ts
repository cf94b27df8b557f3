/** Compares a miner's declared conflicts with the true ancestry of its blocks, which outlives the nodes' pruning. */
import { finalityOf } from '../../../chain/consensus/finality.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import type { Chain } from '../../../chain/core/chain.ts';
import { isAgainst, WINDOW } from './finality-checker.ts';

export interface History {
  /** The blocks that one miner published. */
  readonly published: readonly { height: number; id: Uint8Array }[];
  /** The parent of every block that any node published or connected. */
  readonly parents: ReadonlyMap<string, string>;
}

interface Branch {
  readonly forkHeight: number;
  /** Height of the miner's highest block on it. */
  readonly upTo: number;
  readonly isDead: boolean;
}

/** The branches beside `parent` on which the miner signed blocks that a child of `parent` must consider. */
function listBranches(chain: Chain, parent: HeaderNode, { published, parents }: History): Branch[] {
  const { settled } = finalityOf(chain.rules.genesis).standing(parent);
  const lowest = Math.max(1, parent.height + 1 - WINDOW);
  const floor = Math.min(lowest, settled);
  const forks = new Map<string, number>();
  const highest = new Map<number, number>();

  for (const own of published) {
    if (own.height < lowest) continue;
    const passed: string[] = [];
    let idHex = own.id.toHex();
    let height = own.height;
    while (height >= floor && !forks.has(idHex) && chain.mainChainAt(height)?.idHex !== idHex) {
      passed.push(idHex);
      [idHex, height] = [parents.get(idHex)!, height - 1];
    }

    const forkHeight = forks.get(idHex) ?? height;
    for (const above of passed) forks.set(above, forkHeight);
    if (forkHeight < own.height) highest.set(forkHeight, Math.max(own.height, highest.get(forkHeight) ?? 0));
  }
  return [...highest].map(([forkHeight, upTo]) => ({ forkHeight, upTo, isDead: forkHeight < settled }));
}

/**
 * Checks the declaration of the tip, which this miner signed. `hidden` is a height that it had to declare and did not.
 * `omitsDead` tells whether it rightly left out a dead block.
 */
export function checkDeclaration(
  chain: Chain,
  history: History,
): { hidden: number | null; omitsDead: boolean } {
  const tip = chain.tip();
  const { settled } = finalityOf(chain.rules.genesis).standing(tip.parent!);
  let omitsDead = false;

  for (const { forkHeight, upTo, isDead } of listBranches(chain, tip.parent!, history)) {
    for (let height = Math.min(upTo, tip.height - 1); height > Math.max(0, forkHeight); height--) {
      if (isAgainst(tip.signed.header.body, height)) continue;
      if (!isDead || height <= settled) return { hidden: height, omitsDead };
      omitsDead = true;
    }
  }
  return { hidden: null, omitsDead };
}

/** Height up to which the miner may withhold its votes from the tip's branch. Dead blocks count only if it may be in doubt. */
export function findSilentHeight(chain: Chain, history: History, mayDoubt: boolean): number {
  const branches = listBranches(chain, chain.tip(), history).filter(({ isDead }) => mayDoubt || !isDead);
  return Math.max(0, ...branches.map(({ upTo }) => upTo));
}
