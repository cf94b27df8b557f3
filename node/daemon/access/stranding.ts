/** What a stranded node tells its operator, who decides which side is right (docs/adr/0063-stranded-nodes.md). */

import type { Stranding } from '../../chain/core/sync-status.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { shellWord } from '../../platform/util/shell-word.ts';
import type { NodeAccess } from './node-access.ts';

export type StrandingAccess = Pick<NodeAccess, 'core' | 'config' | 'store' | 'dataDir'>;

export function describeStranding({ core }: StrandingAccess, { forkHeight }: Stranding): string {
  const finalHeight = core.chain.final().height;
  return `most of its peers extend another branch, which forks after block ${forkHeight} and lacks its final block ${finalHeight}`;
}

/** A light node cannot be compared, because it executes no blocks. */
function suggestCheck({ core, config, store }: StrandingAccess, { author }: Stranding): string {
  if (store.isLight) {
    const { height, idHex } = core.chain.final();
    return `on a node that you trust, run wattmesh chain block ${height} (this node has the hash ${idHex})`;
  }

  // A testnet's commands take a member id for its node.
  return config.lab === null
    ? 'give this node and a peer by folder or URL to wattmesh chain compare NODE NODE'
    : `wattmesh chain compare ${config.name} ${accountName(author)}`;
}

function suggestResync({ config, store, dataDir }: StrandingAccess): string {
  const condition = store.isLight
    ? 'if the hashes differ, wait until all full nodes are corrected, then'
    : 'if the peers are right, install their build here, then';
  const steps =
    config.lab === null
      ? 'stop this node, run wattmesh data resync and start it again'
      : `run wattmesh testnet kill ${config.name}, wattmesh data resync --data-dir ${shellWord(dataDir)} and wattmesh testnet start ${config.name}`;

  return `the other branch has a higher final block: ${condition} ${steps}; otherwise the peers must be corrected`;
}

/** The evidence is the same on both sides, so the remedy must be safe when the sound side follows it. */
export function adviseOnStranding(access: StrandingAccess, stranding: Stranding): string {
  const check = `find out which side is right: ${suggestCheck(access, stranding)}`;
  if (stranding.lacksRecovery) {
    return `${check}; keep this node's chain and tell the regulator, because the other branch lacks a recovery that you accepted`;
  }
  if (!stranding.hasHigherFinal) {
    return `${check}; keep this node's chain for now: if the other branch gets a higher final block, this warning says how to join it`;
  }
  return `${check}; ${suggestResync(access)}`;
}
