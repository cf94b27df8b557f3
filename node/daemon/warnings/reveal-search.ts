/** Looks for a sealed order's reveal on the chain. The outbox may lack one that was sent while the disk was full. */
import { type HeaderNode, marketClockMs } from '../../chain/consensus/header-chain.ts';
import { ifReadable } from '../../chain/core/header-archive.ts';
import type { OutboxEntry } from '../../chain/core/outbox/entry.ts';
import { revealWindow } from '../../chain/market/windows.ts';
import type { Block, TransactionBody } from '../../chain/protocol/types.ts';
import { isBug } from '../../platform/util/bugs.ts';
import { genesisOf, type NodeAccess } from '../access/node-access.ts';
import { isRevealOf } from '../roles/member/sealed-orders.ts';

/** `unknown`: this node lacks a block that could hold it. `searching`: the blocks are being read from the disk. */
type Finding = 'revealed' | 'forfeited' | 'unknown' | 'searching';

/** By commitment. Every report asks again, and blocks leave the memory only when they are final. */
const storedFindings = new WeakMap<TransactionBody, Finding>();

/** The blocks in the reveal window; null if some may be pruned. */
function listRevealBlocks(access: NodeAccess, { transaction, block }: OutboxEntry): HeaderNode[] | null {
  const { chain } = access.core;
  const { fromMs, untilMs } = revealWindow(genesisOf(access), transaction.body.step);
  if (block === null || block.height < chain.baseHeight()) return null;

  const nodes: HeaderNode[] = [];
  for (let height = block.height + 1; height <= chain.tip().height; height++) {
    const node = chain.mainChainAt(height)!;
    const clockMs = marketClockMs(node.parent!);
    if (clockMs >= untilMs) break;
    if (clockMs >= fromMs) nodes.push(node);
  }
  return nodes;
}

function search(blocks: readonly (Block | null)[], order: TransactionBody): Finding {
  const isRevealed = blocks
    .flatMap((block) => block?.transactions ?? [])
    .some(({ body }) => isRevealOf(body, order));

  if (isRevealed) return 'revealed';
  return blocks.includes(null) ? 'unknown' : 'forfeited';
}

/** A block that cannot be read counts as missing; the store reports its damage. */
function readStored({ store }: NodeAccess, { height, id }: HeaderNode): Promise<Block | null> {
  return store.block(height, id).catch((error: unknown) => {
    if (isBug(error)) throw error;
    return null;
  });
}

/** Call it once the commitment's step has cleared. */
export function searchReveal(access: NodeAccess, commitment: OutboxEntry): Finding {
  const { body } = commitment.transaction;
  const stored = storedFindings.get(body);
  if (stored !== undefined) return stored;

  const nodes = ifReadable(() => listRevealBlocks(access, commitment)) ?? null;
  if (nodes === null) return 'unknown';

  const blocks = nodes.map(({ idHex }) => access.core.chain.block(idHex) ?? null);
  if (!blocks.includes(null)) return search(blocks, body);

  storedFindings.set(body, 'searching');
  void Promise.all(nodes.map((node, i) => blocks[i] ?? readStored(access, node))).then((read) =>
    storedFindings.set(body, search(read, body)),
  );
  return 'searching';
}
