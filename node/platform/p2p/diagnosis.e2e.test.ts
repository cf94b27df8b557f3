import { once } from 'node:events';
import { createServer } from 'node:net';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../util/testing/until.ts';
import { classifyDialError } from './addresses/dial-results.ts';
import { isPrivateAddress } from './addresses/private-address.ts';
import { generateIdentity } from './testing/identity.ts';
import { testMembership } from './testing/membership.ts';
import { createTestCluster } from './testing/nodes.ts';
import { withDeadline } from './transport/frames.ts';

const cluster = createTestCluster();
afterEach(async () => {
  vi.restoreAllMocks();
  await cluster.stopAll();
});

const pollResults = (node) =>
  expect.poll(() => node.network.diagnose().seeds.map(({ result }) => result), { timeout: 60_000 });

it("keeps each seed's last result", async () => {
  const [good, other, gone, foreign] = await Promise.all([{}, {}, {}, { chain: 'other' }].map(cluster.node));
  const web = createServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')).listen(0, '127.0.0.1');
  await once(web, 'listening');
  onTestFinished(() => void web.close());
  const closedPort = gone.address().replace(/\/p2p\/.*/, '');
  await gone.network.stop();

  const expected = {
    [good.address().replace(/\/p2p\/.*/, '')]: 'connected',
    [closedPort]: 'refused',
    [other.address().replace(/[^/]+$/, gone.network.peerId)]: 'wrong-peer-id',
    [foreign.address()]: 'other-chain',
    [`/ip4/127.0.0.1/tcp/${web.address().port}`]: 'handshake-failed',
    'hub.test:4001': 'invalid',
  };
  const node = await cluster.node({ seeds: Object.keys(expected) });
  await pollResults(node).toEqual(Object.values(expected));
  expect([good, node].map(({ network }) => network.diagnose().isDialled)).toEqual([true, false]);

  await good.network.stop();
  await pollResults(node).not.toContain('connected');
});

it("tells a connection to a seed's address from one that its node made from elsewhere", async () => {
  const { privateKey } = await generateIdentity();
  const [named, gone] = await Promise.all([{}, { privateKey }].map(cluster.node));
  const deadAddress = gone.address();
  await gone.network.stop();

  const seeds = [named.address().replace('/ip4/127.0.0.1', '/dns4/localhost'), deadAddress];
  const node = await cluster.node({ seeds });
  await cluster.node({ privateKey, seeds: [node.address()] });

  await pollResults(node).toEqual(['connected', 'connected']);
  expect(node.network.diagnose().seeds.map(({ through }) => through?.isInbound)).toEqual([undefined, true]);
});

it('says that a seed does not admit this node', async () => {
  const roster = { hub: 'current' };
  const hub = await cluster.node({ membership: testMembership('hub', roster) });
  const node = await cluster.node({ membership: testMembership('stranger', roster), seeds: [hub.address()] });
  await pollResults(node).toEqual(['not-member']);
});

it('names the errors of a lookup, of a name with two addresses, and of a deadline', async () => {
  const failure = (code) => Object.assign(new Error(code), { code });
  const deadline = await withDeadline(1, new AbortController().signal, () => new Promise(() => {})).catch(
    (error) => error,
  );
  const both = new AggregateError([failure('ENETUNREACH'), failure('ECONNREFUSED')]);
  expect([failure('ENOTFOUND'), failure('EAI_AGAIN'), both, deadline].map(classifyDialError)).toEqual([
    'name-unknown',
    'dns-failed',
    'refused',
    'timed-out',
  ]);
});

it('neither prolongs a ban nor misdates it when the clock is set back', async () => {
  const rightMs = Date.now();
  const clock = vi.spyOn(Date, 'now').mockReturnValue(rightMs + 7_200_000);
  const [brief, long] = await Promise.all([cluster.node({ banMs: 100 }), cluster.node({ banMs: 600_000 })]);
  for (const { network } of [brief, long]) network.penalise('peer', 100, 'test');

  clock.mockReturnValue(rightMs);
  await until('the ban ends', () => brief.network.bans().length === 0);
  expect(long.network.bans()[0].untilMs).toBeGreaterThan(rightMs);
  expect(long.network.bans()[0].untilMs).toBeLessThanOrEqual(rightMs + 600_000);
});

it.each([
  ['/ip4/192.168.1.10', true],
  ['/ip4/172.31.0.1', true],
  ['/ip4/172.32.0.1', false],
  ['/ip4/100.64.0.1', true],
  ['/ip6/fd00::1', true],
  ['/ip6/2001:db8::1', false],
  ['/dns4/raspberrypi.local', true],
  ['/dns4/home.example.org', false],
  ['/ip4/127.0.0.1', false],
])('tells whether %s is private', (host, isPrivate) => {
  expect(isPrivateAddress(`${host}/tcp/4001`)).toBe(isPrivate);
});
