/** A development chain whose nodes each run on a host of their own, in network namespaces. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { nodeFolder } from '../../../node/inputs/community/folder.ts';
import { identityFromSeed } from '../../../node/platform/p2p/identity.ts';
import { PUBLIC_V4 } from './namespaces.ts';
import { succeed } from './rehearsal.ts';
import { createMachineNode, type MachineNode, openLab, waitUntil } from './routed-community.ts';

export interface HostedNode extends MachineNode {
  readonly name: string;
  /** The host's first IPv4 address. */
  readonly address: string;
  /** An entry for `p2p.seeds`. */
  seed(address?: string): string;
}

/** Leaves the nodes time to start and connect before the first block. */
const START_DELAY_MS = 10_000;

function readPeerId(dataDir: string): string {
  const { peer } = JSON.parse(readFileSync(join(dataDir, 'keys.json'), 'utf8'));
  return identityFromSeed(Buffer.from(peer, 'hex')).peerId;
}

/** Creates the miners `n01`, `n02`, … and then the light nodes. None is started, and all end with the test. */
export async function openHostedTestnet(context: TestContext, size: { miners: number; lightNodes: number }) {
  const { dir, internet } = await openLab(context, {});
  const net = join(dir, 'net');
  await succeed(
    ...['testnet', 'folder', '--all', '--out', net, '--hosts', `${PUBLIC_V4}.1{nn}`, '--warm-up-days', '0'],
    ...['--genesis-time', new Date(1000 * Math.ceil((Date.now() + START_DELAY_MS) / 1000)).toISOString()],
    ...['--miners', String(size.miners)],
    ...(size.lightNodes > 0 ? ['--prosumers', String(size.lightNodes), '--nodes-per-process', '1'] : []),
  );

  const nodes: HostedNode[] = [];
  async function addNode(name: string): Promise<HostedNode> {
    const address = `${PUBLIC_V4}.${101 + nodes.length}`;
    const dataDir = nodeFolder(net, name);
    const node: HostedNode = {
      ...createMachineNode(dataDir, await internet.addHost(name, [address])),
      name,
      address,
      peerId: () => readPeerId(dataDir),
      seed: (at = address) => `/ip4/${at}/tcp/4001/p2p/${readPeerId(dataDir)}`,
    };
    nodes.push(node);
    return node;
  }
  for (let n = 1; n <= size.miners + size.lightNodes; n++) await addNode(`n${String(n).padStart(2, '0')}`);

  return {
    internet,
    nodes: [...nodes],
    /** Copies a node's folder, keys included, to a new host. */
    addCopy(original: HostedNode, name: string): Promise<HostedNode> {
      cpSync(original.dataDir, nodeFolder(net, name), { recursive: true });
      return addNode(name);
    },
  };
}

export type HostedTestnet = Awaited<ReturnType<typeof openHostedTestnet>>;

/** Expressions for `internet.drop` that match all packets from and to the node. */
export const matchHost = ({ address }: HostedNode): string[] => [
  `ip saddr ${address}`,
  `ip daddr ${address}`,
];

/** Null while a light node has no state, as after a restart or during a sync. */
async function readTip(node: MachineNode): Promise<{ height: number; hash: string } | null> {
  try {
    return await node.call('chain_getInfo');
  } catch (error) {
    if ((error as { code?: string }).code === 'LIGHT_DISABLED') return null;
    throw error;
  }
}

export async function waitForHeight(node: MachineNode, height: number): Promise<void> {
  await waitUntil(
    `${node.machine.name} has block ${height}`,
    async () => ((await readTip(node))?.height ?? -1) >= height,
    1_000,
  );
}

export async function waitForOneTip(nodes: readonly MachineNode[]): Promise<void> {
  await waitUntil(
    `one tip on ${nodes.map(({ machine }) => machine.name).join(', ')}`,
    async () => {
      const tips = await Promise.all(nodes.map(readTip));
      return tips.every((tip) => tip !== null && tip.hash === tips[0]?.hash);
    },
    500,
  );
}

/** Waits until each node is connected to all others. */
export async function waitForMesh(nodes: readonly HostedNode[]): Promise<void> {
  for (const node of nodes) {
    const hasAll = async (): Promise<boolean> => (await node.call('net_peers')).length === nodes.length - 1;
    await waitUntil(`${node.name} has all peers`, hasAll, 1_000);
  }
}

/** Starts the nodes, and waits until each is connected to all others and has three blocks. */
export async function startMesh(nodes: readonly HostedNode[], ...settings: string[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.start(...settings)));
  await waitForMesh(nodes);
  for (const node of nodes) await waitForHeight(node, 3);
}
