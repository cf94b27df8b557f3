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
    Array.from({ length: times }, () => ({ status: 'open', remoteAddr: multiaddr(`${host}/tcp/1`) })).filter(
      (socket) => !gater.denyInboundConnection(socket),
    );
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
  const { dial, warnings } = createLimits();

  expect([...dial('/ip4/127.0.0.1', 100), ...dial('/ip6/::1', 100)]).toHaveLength(200);
  expect(dial('/ip4/192.0.2.1', 40)).toHaveLength(32);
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
