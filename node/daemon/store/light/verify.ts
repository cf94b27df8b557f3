/** Verifies a light node's stored chain by rechecking its proofs, without executing blocks. */

import { checkHeader } from '../../../chain/consensus/header.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import { checkFacts } from '../../../chain/core/light/check.ts';
import { NO_ACCOUNT } from '../../../chain/core/light/scope.ts';
import type { Core } from '../../../chain/core/node.ts';
import { type Violation, violation } from '../../../chain/market/violation.ts';
import { toHex } from '../../../platform/util/bytes.ts';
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
    stateRoot: toHex(last.signed.header.body.stateRoot),
    firstFailure:
      refused === null
        ? null
        : { height: at.height, hash: at.idHex, rule: refused.code, message: refused.message },
  });

  for (let height = last.height + 1; height <= to; height++) {
    const node = ifReadable(() => chain.mainChainAt(height));
    if (node === undefined) return { ...result(null), ok: false, firstFailure: unreadableHeader(height) };
    if (node === null) break;

    const signed = await readHeader(store.raw, node);
    const facts = await readFacts(store.raw, node.id);
    if (signed === null || facts === null) {
      return result(violation('BLOCK_RECORD_MISSING', 'its header or its receipts are not on disk'), node);
    }

    const refused =
      checkHeader(rules, node.parent!, signed) ?? checkFacts(signed, facts, account ?? NO_ACCOUNT);
    if (refused !== null) return result(refused, node);

    last = node;
    if (height % BLOCKS_PER_TURN === 0) await new Promise((resolve) => setImmediate(resolve));
  }

  // A reorganisation may have replaced the block that completed the proof. Every side branch holds the final block.
  const tip = chain.tip();
  if ([tip, ...chain.sideBlocks()].every((node) => chain.finalHeight(node) < chain.final().height)) {
    return result(violation('LIGHT_FINALITY', 'the headers do not prove the recorded final block'), tip);
  }
  return result(null);
}
