/**
 * This folder uses private members of libp2p, which a patch release may change. If this test fails after an upgrade,
 * compare the method with its use here, and then record the new fingerprint.
 */

import { createHash } from 'node:crypto';
import { circuitRelayServer, circuitRelayTransport } from '@libp2p/circuit-relay-v2';
import { expect, test } from 'vitest';
import { createGossipService } from '../gossip/gossip.ts';
import { createNames } from '../names.ts';
import { watchGossipFrames } from './gossip-frames.ts';
import { getClientStore } from './relay-stores.ts';

/** The start of the SHA-256 of each method's source. */
const FINGERPRINTS = {
  // Replaced.
  emitGossip: '203d25046a88',
  forwardMessage: 'e45549b25eed',
  pipePeerReadStream: '7d4f3a2f3b1a',
  sendRpcInBatch: 'e83a3e6b2a93',
  // Called.
  decodeRpc: '3196c4deb1d6',
  handlePeerReadStreamError: 'c2c31bb080ee',
  handleReceivedRpc: 'c3f4a77e3f6f',
  onPeerConnected: '62264c86264d',
  onPeerDisconnected: '71e0314f7472',
  sendRpc: '3baf32fca4dd',
};

const log = Object.assign(() => {}, { error() {}, trace() {}, newScope: () => log });
const components = { logger: { forComponent: () => log }, events: new EventTarget() };
const fingerprint = (method: unknown): string =>
  createHash('sha256').update(String(method)).digest('hex').slice(0, 12);

function createRouter() {
  const options = { names: createNames('test'), topics: [], maxMessageBytes: 1_000, heartbeatMs: 1_000 };
  return createGossipService(options)(components);
}

test('the private methods of gossipsub are the ones that were reviewed', () => {
  const router = createRouter();

  expect(
    Object.fromEntries(Object.keys(FINGERPRINTS).map((name) => [name, fingerprint(router[name])])),
  ).toEqual(FINGERPRINTS);
});

test("the relay's stores are the ones that were reviewed", () => {
  expect(fingerprint(circuitRelayServer()(components).reservationStore.reserve)).toBe('30999ed85a0b');
  expect(fingerprint(getClientStore(circuitRelayTransport()(components)).addRelay)).toBe('10a9e3d416aa');
});

test('a stream of an unexpected shape is logged as an error, and one that was reset is not', async () => {
  const router = createRouter();
  const levels: string[] = [];
  watchGossipFrames(router, {}, (level) => void levels.push(level));
  const reset = { [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new Error('reset')) }) };

  await router.pipePeerReadStream('peer', reset);
  await router.pipePeerReadStream('peer', { source: reset });

  expect(levels).toEqual(['error', 'debug']);
});
