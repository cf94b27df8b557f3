/** Warnings about a miner key that signs on two nodes. */
import type { Core } from '../../chain/core/node.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

/** In a large community, hours can pass between two blocks of one miner. */
const WARN_FOR_MS = DAY_MS;

export function checkSigning(core: Core, nowMs: number): Warning[] {
  const warnings: Warning[] = [];

  const shared = core.sharedKey?.();
  if (shared && nowMs < shared.seenMs + WARN_FOR_MS) {
    warnings.push({
      code: 'MINER_KEY_SHARED',
      message: `another node signs blocks with this node's key, as miner ${accountName(shared.author)}, most recently at height ${shared.height}`,
      remedy:
        'stop one of the two nodes for good, and restart the other; if you run no copy, ask the regulator to replace the key: wattmesh regulator miner rekey',
    });
  }

  for (const [author, { first, second }] of core.chain.doubleSigned()) {
    const a = first.header.body;
    const b = second.header.body;
    // A pair under this node's own key is either reported above, or has a block from an earlier run.
    if (author === core.author() || nowMs >= Math.max(a.timestampMs, b.timestampMs) + WARN_FOR_MS) continue;

    const miner = accountName(author);
    warnings.push({
      code: 'MINER_SIGNED_TWICE',
      message: `miner ${miner} signed two blocks on one parent at height ${a.height}; its key may be in use on two nodes`,
      remedy: `tell its operator; a member can put the evidence on record: wattmesh member report ${miner}`,
    });
  }

  return warnings;
}
