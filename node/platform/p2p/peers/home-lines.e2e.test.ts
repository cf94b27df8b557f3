/** Homes that reach only one hub, over a line that may change its address. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { until } from '../../util/testing/until.ts';
import { testMembership } from '../testing/membership.ts';
import { bytesOf, createTestCluster, type TestNode } from '../testing/nodes.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

/** After `changeAddress`, the hub hears nothing more on the old connections, and the home's next packet is reset. */
async function startRouter(hub: TestNode) {
  const pairs: [Socket, Socket][] = [];
  const server = createServer((inside) => {
    const outside = connect(Number(hub.address().split('/')[4]), '127.0.0.1');
    for (const socket of [inside, outside]) socket.on('error', () => socket.destroy());
    inside.pipe(outside).pipe(inside);
    pairs.push([inside, outside]);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    for (const socket of pairs.flat()) socket.destroy();
    server.close();
  });

  return {
    address: `/ip4/127.0.0.1/tcp/${server.address().port}`,
    /** The open connections carry nothing more, and nobody is told. */
    freeze() {
      for (const socket of pairs.flat()) socket.unpipe().pause();
    },
    changeAddress() {
      for (const [inside, outside] of pairs) {
        outside.unpipe().resume();
        inside.unpipe().resume();
        inside.once('data', () => inside.resetAndDestroy());
      }
    },
  };
}

test.each([
  ['an open', () => null],
  ['a members-only', (name: string) => testMembership(name, { hub: 'current', home: 'current' })],
])('on %s chain, a new connection takes over from a dead one', async (_kind, membership) => {
  const { hub, router, home } = await connectThroughRouter(membership);
  const { address } = hub.network.peers()[0]!;

  router.changeAddress();
  await until('noticed', () => home.downs.length === 1);
  await until('meshed again', () => home.network.meshPeers('tx').length === 1);
  await hub.network.publish('tx', bytesOf('from the hub'));
  await home.network.publish('tx', bytesOf('from the home'));

  await until('gossip both ways', () => home.received.length + hub.received.length === 2);
  expect(hub.network.peers()[0]!.address).not.toBe(address);
  // Neither side had to give up the new connection.
  expect([hub.downs.length, home.downs.length]).toEqual([0, 1]);
});

async function connectThroughRouter(membership = (_name: string) => null) {
  const hub = await cluster.node({ membership: membership('hub') });
  const router = await startRouter(hub);
  const passive = { listen: null, targetPeers: 1, exploreMs: 1e9 };
  const home = await cluster.node({ ...passive, seeds: [router.address], membership: membership('home') });
  await until('meshed', () => [hub, home].every(({ network }) => network.meshPeers('tx').length === 1));
  return { hub, router, home };
}

test.each([
  ['an open', () => null],
  ['a members-only', (name: string) => testMembership(name, { hub: 'current', home: 'current' })],
])('on %s chain, a silent connection is replaced after one timeout', async (_kind, membership) => {
  const { hub, router, home } = await connectThroughRouter(membership);
  const ask = (timeoutMs) =>
    home.network.request(hub.network.peerId, 'echo', bytesOf('x'), { timeoutMs, maxResponseBytes: 1 });
  const { address } = hub.network.peers()[0]!;

  router.freeze();
  await expect(ask(100)).rejects.toMatchObject({ code: 'P2P_REQUEST_TIMEOUT' });
  await until('replaced', () => hub.network.peers()[0]?.address !== address);

  expect(await ask(60_000)).toEqual(bytesOf('x'));
  let round = 0;
  await expect
    .poll(async () => {
      await hub.network.publish('tx', bytesOf(`news ${round++}`));
      return home.received.length;
    })
    .toBeGreaterThan(0);
  // The link was never given up, as it is after a minute of silence.
  expect([hub.downs, home.downs]).toEqual([[], []]);
});

test('homes outside the mesh of their only hub get every transaction and block', async () => {
  const options = { batchedTopics: ['tx'], urgentTopics: ['block'], targetPeers: 1, exploreMs: 1e9 };
  const hub = await cluster.node(options);
  const homes: TestNode[] = [];
  for (let i = 0; i < 22; i++)
    homes.push(await cluster.node({ ...options, listen: null, seeds: [hub.address()] }));
  await until('linked', () => hub.upPeers().length === homes.length);
  let round = 0;
  const countSubscribers = async () =>
    (await hub.network.publish('block', bytesOf(`hello ${round++}`))).recipients;
  await expect.poll(countSubscribers, { timeout: 60_000, interval: 200 }).toBe(homes.length);
  await until('greeted', () => homes.every(({ received }) => received.includes(`hello ${round - 1}`)));

  for (const [i, { network }] of homes.entries()) {
    for (const topic of ['tx', 'block']) await network.publish(topic, bytesOf(`news ${topic} ${i}`, 200));
  }

  const countNews = ({ received }: TestNode) => received.filter((text) => text.startsWith('news')).length;
  await until('all delivered', () => homes.every((home) => countNews(home) === 2 * (homes.length - 1)));
  expect(hub.network.meshPeers('tx').length).toBeLessThanOrEqual(12);
});

test('a node that cannot listen on IPv6 starts on IPv4, and says so', async () => {
  // No machine has this address, which is reserved for documentation.
  const hub = await cluster.node({ listen: ['/ip4/127.0.0.1/tcp/0', '/ip6/2001:db8::1/tcp/0'] });
  const home = await cluster.node({ seeds: [hub.address()] });

  await until('linked', () => home.upPeers().length === 1);
  expect(hub.logs).toContainEqual(
    expect.objectContaining({ level: 'warn', message: expect.stringContaining('IPv6') }),
  );
});
