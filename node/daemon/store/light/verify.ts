/** Verifies a light node's stored chain by rechecking its proofs, without executing blocks. */

import { checkHeader } from '../../../chain/consensus/header.ts';
import { ancestorAt, type HeaderNode, linkHeader } from '../../../chain/consensus/header-chain.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import { checkFacts } from '../../../chain/core/light/check.ts';
import { NO_ACCOUNT } from '../../../chain/core/light/scope.ts';
import type { Core } from '../../../chain/core/node.ts';
import { type Violation, violation } from '../../../chain/market/violation.ts';
import { heightRange, parseKey } from '../../../platform/storage/layout.ts';
import type { ChainStore } from '../chain/chain-store.ts';
import { type ChainVerification, unreadableHeader } from '../chain/verify-chain.ts';
import { readFacts, readHeader } from './store.ts';

/** Blocks checked between yields to the event loop. */
const BLOCKS_PER_TURN = 16;

/**
 * Checks every header from the genesis or checkpoint up to a height (link, target, work, author, signature), the
 * receipts and this member's transactions against its roots, and that the headers prove the node's final block.
 */
export async function verifyHeaders(
  { core: { chain }, store }: { core: Core; store: ChainStore },
  { to, account }: { to: number; account: number | null },
): Promise<ChainVerification> {
  const { rules } = chain;
  let last = chain.mainChainAt(chain.baseHeight())!;
  const result = (refused: Violation | null, at = last): ChainVerification => ({
    ok: refused === null,
    checked: last.height,
    hash: last.idHex,
    stateRoot: last.signed.header.body.stateRoot.toHex(),
    firstFailure:
      refused === null
        ? null
        : { height: at.height, hash: at.idHex, rule: refused.code, message: refused.message },
  });

  for (let height = last.height + 1; height <= to; height++) {
    const node = ifReadable(() => chain.mainChainAt(height));
    if (node === undefined) return { ...result(null), ok: false, firstFailure: unreadableHeader(height) };
    if (node === null) break;

    // This waits for a block that is still being written.
    const signed = (await store.block(height, node.id))?.signedHeader ?? null;
    const facts = await readFacts(store.raw, node.id);
    if (signed === null || facts === null) {
      // A block that waits for disk space is not damaged.
      const fullDisk = store.waiting();
      if (fullDisk !== null) throw fullDisk;
      return result(violation('BLOCK_RECORD_MISSING', 'its header or its receipts are not on disk'), node);
    }

    const refused =
      checkHeader(rules, node.parent!, signed) ?? checkFacts(signed, facts, account ?? NO_ACCOUNT);
    if (refused !== null) return result(refused, node);

    last = node;
    if (height % BLOCKS_PER_TURN === 0) await new Promise((resolve) => setImmediate(resolve));
  }

  if (!(await provesFinalBlock(chain, store))) {
    return result(
      violation('LIGHT_FINALITY', 'the headers do not prove the recorded final block'),
      chain.tip(),
    );
  }
  return result(null);
}

/**
 * Whether some branch proves the final block. A reorganisation may have replaced the block that completed the proof.
 * A restart loads only the main chain, but the header of every former tip stays on disk.
 */
async function provesFinalBlock(chain: Core['chain'], store: ChainStore): Promise<boolean> {
  const final = chain.final();
  const tip = chain.tip();
  if (chain.finalHeight(tip) >= final.height) return true;

  // Writes are ordered, so all former tips are on disk once this one is.
  await store.block(tip.height, tip.id);

  const replaced = new Map<string, HeaderNode>();
  const findOnMain = (height: number, id: Uint8Array): HeaderNode | undefined => {
    const node = ancestorAt(tip, height);
    return node?.idHex === id.toHex() ? node : undefined;
  };

  const { from, to } = heightRange('header', final.height + 1);
  for await (const { key } of store.raw.range(from, to)) {
    const stored = parseKey(key);
    if (stored?.family !== 'header' || findOnMain(stored.height, stored.id)) continue;

    const signed = await readHeader(store.raw, stored);
    if (signed === null) continue;

    const parentId = signed.header.body.parent;
    const parent = replaced.get(parentId.toHex()) ?? findOnMain(stored.height - 1, parentId);
    if (parent === undefined || checkHeader(chain.rules, parent, signed) !== null) continue;

    const node = linkHeader(parent, signed, stored.id);
    if (chain.finalHeight(node) >= final.height) return true;
    replaced.set(node.idHex, node);
  }
  return false;
}
