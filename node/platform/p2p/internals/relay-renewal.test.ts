import { generateKeyPair } from '@libp2p/crypto/keys';
import { peerIdFromPrivateKey } from '@libp2p/peer-id';
import { multiaddr } from '@multiformats/multiaddr';
import { afterEach, expect, test, vi } from 'vitest';
import { createRelay } from '../dialling/relay.ts';

const MINUTE_MS = 60_000;

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** The library's relay server, on a fake clock. */
async function startRelay() {
  const peer = peerIdFromPrivateKey(await generateKeyPair('Ed25519'));
  vi.useFakeTimers();
  // Fake timers do not reach AbortSignal.timeout.
  vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
    const controller = new AbortController();
    setTimeout(() => controller.abort(), ms);
    return controller.signal;
  });
  const { services } = createRelay({ servesRelay: true, maxConnections: 1 });
  const server = services.relay({ logger: { forComponent: () => () => {} } });
  return {
    reserve: () => server.reservationStore.reserve(peer, multiaddr('/ip4/127.0.0.1/tcp/1')),
    remove: () => server.reservationStore.removeReservation(peer),
    isReservedAfter(minutes: number): boolean {
      vi.advanceTimersByTime(minutes * MINUTE_MS);
      return server.reservations.has(peer);
    },
  };
}

test('a reservation lasts while the home renews it, and ends two hours after the last renewal', async () => {
  const relay = await startRelay();
  // Homes renew five minutes before the two hours end.
  for (let renewal = 0; renewal < 12; renewal++) {
    relay.reserve();
    expect(relay.isReservedAfter(115), `after renewal ${renewal}`).toBe(true);
  }
  expect([relay.isReservedAfter(4), relay.isReservedAfter(2)]).toEqual([true, false]);
});

test('the timer of a withdrawn reservation does not end the next one', async () => {
  const relay = await startRelay();
  relay.reserve();
  relay.remove();
  expect(relay.isReservedAfter(60)).toBe(false);
  relay.reserve();
  expect(relay.isReservedAfter(115)).toBe(true);
});
