/** Where each node of a testnet across machines listens, and the settings that follow from that. */
import { isIP } from 'node:net';
import { keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { type Manifest, type ManifestNode, processesOf } from '../../node/inputs/community/manifest.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { chooseSeeds } from './folders.ts';

export interface Placement {
  /**
   * Name or address of a node's machine: `{name}`, `{nn}`, `{n}` and `{i}` stand for n03, 03, 3 and 2, and `{p}` for the
   * index of the node's process. The nodes of a process with `{p}` use consecutive ports.
   */
  hosts: string;
  /** The same for the nodes that do not mine; default: `hosts`. */
  prosumerHosts?: string | undefined;
  p2pPort: number;
  rpcPort: number;
  /** Where JSON-RPC listens; beyond loopback it needs `insecureRpc`. */
  rpcHost: string;
  insecureRpc: boolean;
  /** Further names that clients may use. `{host}` stands for the node's own. */
  allowedHosts: readonly string[];
  /** URL of an MQTT broker that brings the readings; null: the household is simulated in the node. */
  broker: string | null;
  /** Where the simulated meters serve the homes' flows. */
  metersUrl?: string | undefined;
}

export interface Place {
  host: string;
  p2pPort: number;
  rpcPort: number;
}
/** By node name. */
export type Places = ReadonlyMap<string, Place>;

const LAST_PORT = 65_535;

/** Expands a host name template. Throws USAGE for an invalid host name. */
export function expandHost(template: string, name: string, index: number, processIndex = index): string {
  const host = template
    .replaceAll('{name}', name)
    .replaceAll('{nn}', name.replace(/^n/, ''))
    .replaceAll('{n}', String(index + 1))
    .replaceAll('{i}', String(index))
    .replaceAll('{p}', String(processIndex));
  if (isIP(host) !== 0 || /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/i.test(host)) return host;

  throw usageError(
    `invalid hostname "${host}"`,
    "use a pattern such as --hosts 'n{nn}' or --hosts 'node-{i}.lan'",
  );
}

/**
 * Assigns each node its host and ports. Throws USAGE for an invalid host, for ports that collide, and for JSON-RPC that
 * is exposed without consent.
 */
export function placeNodes(manifest: Manifest, placement: Placement): Places {
  const { hosts, prosumerHosts = hosts, p2pPort, rpcPort, rpcHost } = placement;
  if (!placement.insecureRpc && !/^(127\.|localhost$|::1$)/.test(rpcHost)) {
    throw usageError(
      `--rpc-host ${rpcHost} exposes JSON-RPC to other machines`,
      'add --insecure-rpc if only trusted machines can reach it, or omit --rpc-host',
    );
  }

  const places = new Map<string, Place>();
  for (const [processIndex, nodes] of processesOf(manifest, manifest.nodes).entries()) {
    for (const [position, node] of nodes.entries()) {
      const template = node.roles.includes('miner') ? hosts : prosumerHosts;
      const offset = template.includes('{p}') ? position : 0;
      if (offset >= Math.abs(rpcPort - p2pPort) || Math.max(rpcPort, p2pPort) + offset > LAST_PORT) {
        throw usageError(
          `--p2p-port ${p2pPort} and --rpc-port ${rpcPort} leave no room for ${nodes.length} consecutive ports each`,
          'choose ports that are further apart',
        );
      }

      const host = expandHost(template, node.name, manifest.nodes.indexOf(node), processIndex);
      places.set(node.name, { host, p2pPort: p2pPort + offset, rpcPort: rpcPort + offset });
    }
  }

  return places;
}

export const rpcUrlAt = ({ host, rpcPort }: Place): string =>
  `http://${isIP(host) === 6 ? `[${host}]` : host}:${rpcPort}`;

/** The addresses of the node's seeds, by host name. Other peers are discovered through them. */
function listSeeds(manifest: Manifest, self: ManifestNode, hosts: string, places: Places): string[] {
  // One host for all names the first node's machine: no other node can listen at that port too.
  const [first] = manifest.nodes;
  const seeds = hosts.includes('{')
    ? chooseSeeds(manifest, self)
    : [first!].filter(({ name }) => name !== self.name);

  return seeds.map((node) => {
    const { peerId } = identityFromSeed(keySeedsOf(manifest, node).peer);
    const { host, p2pPort } = places.get(node.name)!;
    const kind = isIP(host) === 0 ? 'dns4' : `ip${isIP(host)}`;
    return `/${kind}/${host}/tcp/${p2pPort}/p2p/${peerId}`;
  });
}

/** The node's settings that the placement decides, by their paths in `node.json`. */
export function listPlacedSettings(
  placement: Placement,
  { manifest, node, places }: { manifest: Manifest; node: ManifestNode; places: Places },
): Record<string, unknown> {
  const { host, p2pPort, rpcPort } = places.get(node.name)!;
  const own = isIP(host) === 0 ? [host.toLowerCase()] : [];
  const further = placement.allowedHosts.flatMap((name) =>
    name.includes('{host}') ? own.map((ownName) => name.replace('{host}', ownName)) : name,
  );

  return {
    'p2p.host': isIP(host) === 6 ? '::' : '0.0.0.0',
    'p2p.port': p2pPort,
    'p2p.seeds': listSeeds(manifest, node, placement.hosts, places),
    'rpc.host': placement.rpcHost,
    'rpc.port': rpcPort,
    'rpc.insecureNonLoopback': placement.insecureRpc,
    'rpc.allowedHosts': [...new Set([node.name, ...own, ...further])],
  };
}
