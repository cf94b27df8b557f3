import { afterEach, expect, test, vi } from 'vitest';
import { until } from '../../util/testing/until.ts';
import type { KeyStatus } from '../interface.ts';
import { testMembership } from '../testing/membership.ts';
import { bytesOf, createTestCluster, type TestNode, type TestOptions } from '../testing/nodes.ts';

const cluster = createTestCluster();
afterEach(async () => {
  await cluster.stopAll();
  vi.restoreAllMocks();
});

/** Far above the library's default of 128 KiB per circuit. */
const ANSWER_BYTES = 1_000_000;
const PROTOCOLS = [{ name: 'echo', maxRequestBytes: 10, maxResponseBytes: ANSWER_BYTES }];
const ROSTER: Record<string, KeyStatus> = { relay: 'current', a: 'current', b: 'current' };
const relayOptions = (roster = ROSTER) => ({
  servesRelay: true,
  membership: testMembership('relay', roster),
});

async function startHome(name: string, relays: TestNode[], options: TestOptions = {}): Promise<TestNode> {
  const home = await cluster.node({
    listen: null,
    usesRelays: true,
    seeds: relays.map((relay) => relay.address()),
    membership: testMembership(name, ROSTER),
    protocols: PROTOCOLS,
    onRequest: async () => bytesOf(name, ANSWER_BYTES),
    ...options,
  });
  await until('reserved', () => home.network.addresses().length >= relays.length);
  return home;
}

async function answerBytes(
  from: TestNode,
  to: TestNode,
  addresses = to.network.addresses(),
): Promise<number> {
  const options = { timeoutMs: 30_000, maxResponseBytes: ANSWER_BYTES, addresses };
  return (await from.network.request(to.network.peerId, 'echo', bytesOf('hi'), options)).length;
}

test('two nodes without a port communicate through a relay, also after it restarts', async () => {
  const relay = await cluster.node(relayOptions());
  const [a, b] = await Promise.all([startHome('a', [relay]), startHome('b', [relay])]);
  for (let i = 0; i < 6; i++) expect(await answerBytes(a, b)).toBe(ANSWER_BYTES);
  expect(a.network.peers().find(({ peerId }) => peerId === b.network.peerId)?.address).toContain(
    '/p2p-circuit/',
  );

  const listen = relay.address().split('/p2p/')[0]!;
  await relay.network.stop();
  await until('isolated', () =>
    [a, b].every((home) => home.upPeers().length + home.network.addresses().length === 0),
  );
  await cluster.node({ ...relayOptions(), listen, privateKey: relay.privateKey });
  await until('reserved again', () => [a, b].every((home) => home.network.addresses().length === 1));
  expect(await Promise.all([answerBytes(b, a), answerBytes(a, b)])).toEqual([ANSWER_BYTES, ANSWER_BYTES]);
});

test('a second relay takes over, and drops the circuits of a departed member', async () => {
  const roster = { ...ROSTER };
  const relays = [await cluster.node(relayOptions(roster)), await cluster.node(relayOptions(roster))];
  const [a, b] = await Promise.all([startHome('a', relays), startHome('b', relays)]);
  const addresses = b.network.addresses();
  await relays.find(({ network }) => addresses[0]!.includes(network.peerId))!.network.stop();
  expect(await answerBytes(a, b, addresses)).toBe(ANSWER_BYTES);

  roster.a = 'departed';
  await until('circuit closed', () => a.upPeers().length === 0 && !b.upPeers().includes(a.network.peerId));
  await expect(answerBytes(a, b, addresses)).rejects.toMatchObject({ code: 'P2P_NOT_CONNECTED' });
});

test('a relay serves more homes than the default 15 reservations and 12 mesh peers', async () => {
  const relay = await cluster.node(relayOptions());
  const homes = await Promise.all(Array.from({ length: 17 }, () => startHome('a', [relay])));
  await until('all in the mesh', () => relay.network.meshPeers('tx').length === 17);
  await until('subscribed', () => homes[0]!.network.meshPeers('tx').length === 1);
  await homes[0]!.network.publish('tx', bytesOf('order'));
  await until('gossip', () => homes.slice(1).every(({ received }) => received.includes('order')));
  expect(await answerBytes(homes[0]!, homes[16]!)).toBe(ANSWER_BYTES);
});

test('an idle link that was dialled for a request stays open while it carries a circuit', async () => {
  let aheadMs = 0;
  const passive = {
    protocols: PROTOCOLS,
    topics: [],
    targetPeers: 1,
    exploreMs: 1e9,
    membership: testMembership('a', ROSTER),
  };
  const [seed, partner] = [await cluster.node(passive), await cluster.node(passive)];
  const relay = await cluster.node({ ...passive, ...relayOptions() });
  const b = await startHome('b', [relay]);
  const now = () => Date.now() + aheadMs;
  const a = await cluster.node({ ...passive, listen: null, usesRelays: true, seeds: [seed.address()], now });
  await until('linked', () => a.ups.length === 1);
  for (const peer of [relay, partner]) await answerBytes(a, peer, [peer.address()]);

  aheadMs = 200_000;
  await answerBytes(a, b);
  aheadMs = 301_000;
  await until('the unused link is closed', () => a.downs.length > 0);

  expect(await answerBytes(a, b, [])).toBe(ANSWER_BYTES);
  expect(a.downs).toEqual([partner.network.peerId]);
});

test('two homes communicate through a relay that they know by name', async () => {
  const relay = await cluster.node(relayOptions());
  const named = { ...relay, address: () => relay.address().replace('/ip4/127.0.0.1', '/dns4/localhost') };
  const [a, b] = await Promise.all([startHome('a', [named]), startHome('b', [named])]);

  expect(await answerBytes(a, b)).toBe(ANSWER_BYTES);
  expect(b.network.peers().find(({ peerId }) => peerId === a.network.peerId)?.address).toMatch(
    /^\/dns4\/localhost\/.*\/p2p-circuit\//,
  );
});

test('a home renews its slot after an hour of its monotonic clock', async () => {
  let aheadMs = 0;
  const timeouts = vi.spyOn(AbortSignal, 'timeout');
  // The relay starts a timer of two hours for each reservation.
  const countReservations = () => timeouts.mock.calls.filter(([ms]) => ms === 7_200_000).length;
  const relay = await cluster.node(relayOptions());
  const home = await startHome('a', [relay], { now: () => performance.now() + aheadMs });
  expect(countReservations()).toBe(1);

  aheadMs = 3_600_000;
  await until('renewed', () => countReservations() === 2);
  expect(await answerBytes(await startHome('b', [relay]), home)).toBe(ANSWER_BYTES);
  expect(countReservations()).toBe(3);
});

test('a request reports when its circuit starts to open and when it is open, and only then', async () => {
  const relay = await cluster.node(relayOptions());
  // A large answer to the request that times out would reset the channel, and so fail the next request.
  const brief: TestOptions = { onRequest: async () => bytesOf('b') };
  const [a, b] = await Promise.all([startHome('a', [relay]), startHome('b', [relay], brief)]);
  const events: string[] = [];
  const dial = { timeoutMs: 60_000, onStart: () => events.push('start'), onOpen: () => events.push('open') };
  const ask = (timeoutMs: number) =>
    a.network.request(b.network.peerId, 'echo', bytesOf('hi'), {
      ...{ timeoutMs, maxResponseBytes: ANSWER_BYTES },
      ...{ addresses: b.network.addresses(), dial },
    });

  // The request's own timeout does not limit the dial.
  await expect(ask(1)).rejects.toMatchObject({ code: 'P2P_REQUEST_TIMEOUT' });
  await ask(60_000);
  expect(events).toEqual(['start', 'open']);
});
