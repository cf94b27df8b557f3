import { multiaddr } from '@multiformats/multiaddr';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { limitInbound } from './inbound-limits.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function createLimits(connections = 0) {
  const warnings: string[] = [];
  const gater = limitInbound({
    maxConnections: 5,
    connections: () => connections,
    log: (_, text) => void warnings.push(text),
  });

  /** Returns the sockets that were let in. */
  const dial = (host: string, times: number) =>
    Array.from({ length: times }, () => ({
      status: 'open',
      abort: vi.fn(),
      remoteAddr: multiaddr(`${host}/tcp/1`),
    })).filter((socket) => !gater.denyInboundConnection(socket));
  return { gater, warnings, dial };
}

test.each(['/ip4/127.0.0.1', '/ip4/192.0.2.1', '/dns4/relay.test'])(
  'a full node refuses %s, and says so once',
  (host) => {
    const { dial, warnings } = createLimits(5);

    expect(dial(host, 3)).toEqual([]);
    expect(warnings).toEqual([expect.stringContaining('raise p2p.maxConnections')]);
  },
);

test('a host may dial 32 times a second, and loopback without limit', () => {
  const { dial, gater, warnings } = createLimits();

  expect([...dial('/ip4/127.0.0.1', 100), ...dial('/ip6/::1', 100)]).toHaveLength(200);
  const sockets = dial('/ip4/192.0.2.1', 40);
  expect(sockets).toHaveLength(32);
  for (const socket of sockets) gater.denyInboundUpgradedConnection('peer', socket);
  expect(dial('/ip4/192.0.2.1', 1)).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining('too many connect at once')]);

  vi.advanceTimersByTime(1_000);
  expect(dial('/ip4/192.0.2.1', 1)).toHaveLength(1);
});

test('64 handshakes may be open, and one that succeeds or fails makes room', () => {
  const { dial, gater } = createLimits();
  const sockets = [1, 2, 3].flatMap((n) => dial(`/ip4/192.0.2.${n}`, 30));
  expect(sockets).toHaveLength(64);

  gater.denyInboundUpgradedConnection('peer', sockets[0]);
  sockets[1].status = 'aborted';
  expect(dial('/ip4/192.0.2.4', 5)).toHaveLength(2);
});

test.each([
  ['/ip4/192.0.2.1', '/ip4/192.0.2.1', '/ip4/192.0.2.2'],
  ['/ip6/2001:db8::1', '/ip6/2001:db8::ffff:1:2:3', '/ip6/2001:db8:0:1::1'],
  ['/ip6/::ffff:192.0.2.1', '/ip6/::ffff:192.0.2.1', '/ip6/::ffff:192.0.2.2'],
])('the host %s holds at most half of the handshakes', (host, sameLine, other) => {
  const { dial } = createLimits();
  expect(dial(host, 32)).toHaveLength(32);

  vi.advanceTimersByTime(1_000);
  expect(dial(sameLine, 32)).toEqual([]);
  expect(dial(other, 32)).toHaveLength(32);
});

test('a handshake gives way after ten seconds, and only if its slot is needed', () => {
  const { dial } = createLimits();
  const sockets = [1, 2].flatMap((n) => dial(`/ip4/192.0.2.${n}`, 32));
  const listAborted = () => sockets.flatMap(({ abort }, i) => (abort.mock.calls.length > 0 ? [i] : []));

  vi.advanceTimersByTime(9_999);
  expect(dial('/ip4/192.0.2.3', 1)).toEqual([]);

  vi.advanceTimersByTime(1);
  expect([...dial('/ip4/192.0.2.3', 1), ...dial('/ip4/192.0.2.2', 1)]).toHaveLength(2);
  expect(listAborted()).toEqual([0, 32]);
});
