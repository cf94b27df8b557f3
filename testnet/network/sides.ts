/** Which nodes of a testnet can follow one chain under its stored faults. */
import { readFileSync } from 'node:fs';
import { readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import { canLink, findComponents, listCutPeers } from '../../node/daemon/testnet-support/reach.ts';
import { listStopped } from '../../node/daemon/testnet-support/stop-marks.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { NodeKeys } from '../../node/inputs/config/node-config.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import { fromHex } from '../../node/platform/util/bytes.ts';
import { requireNode } from '../launcher/locate.ts';
import type { Testnet } from '../launcher/state.ts';

/** The peer id of a node, running or not. The key of a node that was added does not derive from the seed. */
export function readPeerId(testnet: Testnet, name: string): string {
  const root = nodeFolder(testnet.dir, name);
  const running = readRunningFile(root);
  if (running !== null) return running.peerId;

  const node = requireNode(testnet, name);
  if (node.member !== null) return identityFromSeed(keySeedsOf(testnet.manifest, node).peer).peerId;

  const { peer } = NodeKeys.parse(JSON.parse(readFileSync(dataFolder(root).keys, 'utf8')));
  return identityFromSeed(fromHex(peer)!).peerId;
}

/** The groups of nodes that can follow one chain. Stopped and paused nodes relay nothing, and belong to none. */
export function listSides(testnet: Testnet): string[][] {
  const absent = listStopped(testnet.dir, testnet.manifest.nodes);
  const { links, skewsMs } = readFaults(testnet.dir);
  const nodes = testnet.manifest.nodes.filter(({ name }) => !absent.includes(name));
  if (Object.keys({ ...links, ...skewsMs }).length === 0) return [nodes.map(({ name }) => name)];

  const vertices = nodes.map(({ name, roles }) => ({
    name,
    peerId: readPeerId(testnet, name),
    isLight: roles.includes('light'),
    cutOff: new Set(listCutPeers({ links }, name)),
    skewMs: skewsMs[name] ?? 0,
  }));

  // A light node relays no blocks, so it joins no two sides. Between two, it may follow either.
  const sides = findComponents(
    vertices.filter(({ isLight }) => !isLight),
    canLink,
  );
  const stranded: typeof vertices = [];
  for (const light of vertices.filter(({ isLight }) => isLight)) {
    const reached = sides.filter((side) => side.some((node) => !node.isLight && canLink(node, light)));
    (reached.length === 1 ? reached[0]! : stranded).push(light);
  }

  return [...sides, ...findComponents(stranded, canLink)].map((side) => side.map(({ name }) => name));
}

/** The nodes whose links, cut or not, still lead to every miner that runs. */
export function listConnected(testnet: Testnet): string[] {
  const miners = testnet.manifest.nodes.filter(({ roles }) => roles.includes('miner'));
  const mining = listSides(testnet).filter((side) => miners.some(({ name }) => side.includes(name)));
  return mining.length === 1 ? mining[0]! : [];
}
