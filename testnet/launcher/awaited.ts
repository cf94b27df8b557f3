/** Which nodes a start can wait for, under the faults that it leaves in place. */
import { indexBans } from '../../node/daemon/testnet-support/ban-links.ts';
import { hasSlowLinks } from '../../node/daemon/testnet-support/faults-file.ts';
import { listLocalTestnet } from '../../node/daemon/testnet-support/listing.ts';
import { canLink, listCutPeers } from '../../node/daemon/testnet-support/reach.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import type { Addresses } from './launcher.ts';
import type { Testnet } from './state.ts';

/** Lists each node's URL. One that is still starting has recorded none, so it gets that of its planned port. */
function listUrls({ dir, manifest }: Testnet): Addresses {
  return manifest.nodes.map(({ name, rpcPort }) => ({
    name,
    url: readRunningFile(nodeFolder(dir, name))?.url ?? `http://127.0.0.1:${rpcPort}`,
  }));
}

/**
 * Lists the nodes that a start waits for until they have peers: all of them, unless a fault or ban remains. Then
 * only those count that can answer and can reach a full node. One peer is enough, because a node may know no other
 * address on its side.
 */
export function listAwaited(testnet: Testnet): Addresses {
  const { nodes, faults } = listLocalTestnet(testnet.dir);
  const { links, skewsMs, bans } = faults;
  const isFaultless =
    !nodes.some(({ paused }) => paused) && bans.length + Object.keys({ ...links, ...skewsMs }).length === 0;
  if (isFaultless) return listUrls(testnet);

  // A handshake may time out on a slow link.
  const vertices = nodes
    .filter(({ name, paused }) => !paused && !hasSlowLinks({ links: { [name]: links[name] ?? [] } }))
    .map(({ name, peerId, roles }) => ({
      name,
      peerId: peerId ?? '',
      isLight: roles.includes('light'),
      cutOff: new Set(listCutPeers(faults, name)),
      skewMs: skewsMs[name] ?? 0,
    }));
  const isBanned = indexBans(bans);
  const linked = vertices.filter((node) =>
    vertices.some(
      (other) => other !== node && !other.isLight && canLink(node, other) && !isBanned(node, other),
    ),
  );

  return listUrls(testnet).flatMap((address) =>
    linked.some(({ name }) => name === address.name) ? { ...address, peers: 1 } : [],
  );
}
