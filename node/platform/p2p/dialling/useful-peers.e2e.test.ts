/** Which peers a node keeps and looks for, on real connections over loopback. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { until } from '../../util/testing/until.ts';
import { bytesOf, createTestCluster } from '../testing/nodes.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

/** Full nodes serve `echo`. No node dials beyond its needs. */
const FULL = { targetPeers: 1, exploreMs: 1e9, fullPeers: { protocol: 'echo', target: 1 } };
const ECHO = { name: 'echo', maxRequestBytes: 1_000, maxResponseBytes: 1_000 };
const LIGHT = { ...FULL, protocols: [], askedProtocols: [ECHO] };
const SWALLOW = { swallow: true, delayMs: 0, jitterMs: 0, bytesPerMs: null };

const ask = (from, to, options) =>
  from.network.request(to.network.peerId, 'echo', bytesOf('x'), { maxResponseBytes: 1, ...options });
const waitForLink = (from, to) => until('linked', () => from.upPeers().includes(to.network.peerId));

/** Addresses of the node at which a server accepts connections and says nothing. */
async function createSilentAddresses(node, count) {
  const addresses = [];
  for (let i = 0; i < count; i++) {
    const server = createServer((socket) => socket.resume().on('error', () => socket.destroy()));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    addresses.push(`/ip4/127.0.0.1/tcp/${server.address().port}/p2p/${node.network.peerId}`);
  }
  return addresses;
}

test.each([
  ['light', LIGHT],
  ['full', FULL],
])(
  'a %s node whose target is filled by a light peer finds the full node behind it',
  async (_kind, options) => {
    // It does not look for full nodes itself.
    const full = await cluster.node({ ...FULL, fullPeers: null });
    const neighbour = await cluster.node({ ...LIGHT, seeds: [full.address()] });
    await waitForLink(neighbour, full);

    const home = await cluster.node({ ...options, seeds: [neighbour.address()] });
    await waitForLink(home, full);
    expect(await ask(home, full, { timeoutMs: 60_000 })).toEqual(bytesOf('x'));
  },
);

test('a light node finds a full node that only a distant light node knows, and lets the others go', async () => {
  const passive = { ...LIGHT, fullPeers: null };
  let last = await cluster.node({ ...FULL, fullPeers: null });
  const full = last;
  for (let i = 0; i < 3; i++) {
    const before = last;
    last = await cluster.node({ ...passive, seeds: [before.address()] });
    await waitForLink(last, before);
  }

  const home = await cluster.node({ ...LIGHT, seeds: [last.address()] });
  await waitForLink(home, full);
  await until('only its seed and the full node are left', () => home.upPeers().length === 2);
  expect(home.upPeers()).toEqual([last.network.peerId, full.network.peerId]);
  expect(new Set(home.ups).size).toBe(home.ups.length);
});

test('a silent full node does not count, so a light node without a seed turns to another', async () => {
  const other = await cluster.node({ ...FULL, fullPeers: null });
  const first = await cluster.node({ ...FULL, linkFaults: true, seeds: [other.address()] });
  await waitForLink(first, other);
  const addressBook = { load: () => [first.address()], save() {} };
  const home = await cluster.node({ ...LIGHT, addressBook });
  await until('it knows both', () => home.logs.some(({ message }) => message === 'addresses learnt'));
  expect(home.upPeers()).toEqual([first.network.peerId]);

  first.network.setLinkPolicy({ denies: () => false, shape: () => SWALLOW });
  await expect(ask(home, first, { timeoutMs: 100 })).rejects.toMatchObject({ code: 'P2P_REQUEST_TIMEOUT' });
  await waitForLink(home, other);
  // It did not wait for the silent link to close.
  expect(home.downs).toEqual([]);
});

test('a full node that lacks what is needed does not count, and stays connected', async () => {
  const archive = await cluster.node({ ...FULL, fullPeers: null });
  const pruned = await cluster.node({ ...FULL, seeds: [archive.address()] });
  await waitForLink(pruned, archive);

  const fullPeers = { ...LIGHT.fullPeers, isUseless: (peerId) => peerId === pruned.network.peerId };
  const home = await cluster.node({ ...LIGHT, fullPeers, seeds: [pruned.address()] });
  await waitForLink(home, archive);
  expect(home.downs).toEqual([]);
});

test('a request gets past a silent first address', async () => {
  const [neighbour, far] = [await cluster.node(FULL), await cluster.node(FULL)];
  const near = await cluster.node({ ...FULL, seeds: [neighbour.address()] });
  await waitForLink(near, neighbour);

  const addresses = [...(await createSilentAddresses(far, 1)), far.address()];
  // Shorter than libp2p's limit for one address.
  expect(await ask(near, far, { timeoutMs: 29_000, addresses })).toEqual(bytesOf('x'));
});

test("a node tries its seed's next address without waiting for a silent one to time out", async () => {
  const seed = await cluster.node(FULL);
  // Addresses with equal records are dialled in random order, but seeds come first.
  const addressBook = { load: () => [seed.address()], save() {} };
  const home = await cluster.node({ ...LIGHT, seeds: await createSilentAddresses(seed, 1), addressBook });

  await waitForLink(home, seed);
  expect(home.logs.filter(({ message }) => message === 'dial failed')).toEqual([]);
});
