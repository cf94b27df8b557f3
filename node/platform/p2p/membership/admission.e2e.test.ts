import { afterEach, expect, test } from 'vitest';
import { until } from '../../util/testing/until.ts';
import type { KeyStatus } from '../interface.ts';
import { testMembership } from '../testing/membership.ts';
import { bytesOf, createTestCluster, type TestNode } from '../testing/nodes.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

const both = (): Record<string, KeyStatus> => ({ a: 'current', b: 'current' });
const request = (from: TestNode, to: TestNode, protocol = 'echo') =>
  from.network.request(to.network.peerId, protocol, bytesOf('hi'), {
    timeoutMs: 30_000,
    maxResponseBytes: 100,
  });
const meshed = (...nodes: TestNode[]) =>
  until('mesh', () => nodes.every(({ network }) => network.meshPeers('tx').length > 0));

test('members exchange data until one departs', async () => {
  const roster = both();
  const a = await cluster.node({ membership: testMembership('a', roster) });
  const b = await cluster.node({ membership: testMembership('b', both(), 9n), seeds: [a.address()] });
  await meshed(a, b);
  await a.network.publish('tx', bytesOf('before'));
  await until('gossip', () => b.received.includes('before'));
  expect(await request(b, a)).toEqual(bytesOf('hi'));

  roster.b = 'departed';
  await expect(request(b, a)).rejects.toThrow();
  await until('refused', () => b.network.isRefused!());
  expect(a.upPeers()).toEqual([]);
  expect((await a.network.publish('tx', bytesOf('after'))).recipients).toBe(0);
});

test.each(['dials', 'is dialled by'])(
  'a node that %s a newer member only downloads until it knows that member',
  async (how) => {
    const roster: Record<string, KeyStatus> = { a: 'current' };
    const protocols = ['echo', 'negotiate'].map((name) => ({
      name,
      maxRequestBytes: 10,
      maxResponseBytes: 10,
    }));
    const memberships = [testMembership('a', roster), testMembership('b', both(), 9n)];
    if (how === 'dials') memberships.reverse();
    const listener = await cluster.node({ protocols, membership: memberships[0]! });
    const dialler = await cluster.node({
      protocols,
      membership: memberships[1]!,
      listen: null,
      seeds: [listener.address()],
    });
    const [stale, newer] = how === 'dials' ? [dialler, listener] : [listener, dialler];
    await until('connected', () => stale.ups.length > 0 && newer.ups.length > 0);
    expect(await request(stale, newer)).toEqual(bytesOf('hi'));
    await expect(request(newer, stale)).rejects.toThrow();
    await expect(request(stale, newer, 'negotiate')).rejects.toThrow();
    await stale.network.publish('tx', bytesOf('early'));
    await request(stale, newer);
    expect(newer.received).toEqual([]);

    roster.b = 'current';
    await until('reconnected', () => stale.ups.length > 1);
    await meshed(stale, newer);
    expect(await request(newer, stale)).toEqual(bytesOf('hi'));
  },
);
