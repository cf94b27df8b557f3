import { afterEach, expect, it } from 'vitest';
import type { NodeConfig } from '../../inputs/config/node-config.ts';
import { generateIdentity } from '../../platform/p2p/testing/identity.ts';
import { createTestCluster } from '../../platform/p2p/testing/nodes.ts';
import { until } from '../../platform/util/testing/until.ts';
import { admissionOf } from './admission.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

const configWith = (p2p: Partial<NodeConfig['p2p']>) => ({ p2p }) as NodeConfig;

it('admits only the configured peers', async () => {
  const friend = await generateIdentity();
  const closed = await cluster.node(admissionOf(configWith({ allowedPeers: [friend.peerId] })));
  const seeds = [closed.address()];
  const stranger = await cluster.node({ seeds });
  await cluster.node({ seeds, privateKey: friend.privateKey });
  await until('the friend is in', () => closed.upPeers().includes(friend.peerId));
  const refused = () => closed.logs.filter(({ message }) => message === 'link refused');
  await until('the stranger is out', () =>
    refused().some(({ fields }) => fields.peerId === stranger.network.peerId),
  );
  expect(closed.upPeers()).toEqual([friend.peerId]);
});

it("keeps the network's defaults for unset options", () => {
  expect(admissionOf(configWith({}))).toEqual({});
  expect(admissionOf(configWith({ banMinutes: 2 }))).toEqual({ banMs: 120_000 });
});
