/**
 * Wattmesh replaces and calls private methods of gossipsub, which a patch release may change. If this test fails after
 * an upgrade, compare the method with its use in `gossip-frames.ts`, `gossip-forwarding.ts` and `links.ts`, and then
 * record the new fingerprint.
 */
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { gossipService } from './gossip.ts';
import { watchGossipFrames } from './gossip-frames.ts';
import { createNames } from './names.ts';

/** The start of the SHA-256 of each method's source. */
const FINGERPRINTS = {
  // Replaced.
  emitGossip: '203d25046a88',
  forwardMessage: 'e45549b25eed',
  handleReceivedRpc: 'c3f4a77e3f6f',
  pipePeerReadStream: '7d4f3a2f3b1a',
  sendRpcInBatch: 'e83a3e6b2a93',
  validateReceivedMessage: '2ba4d28e36e5',
  // Called.
  decodeRpc: '3196c4deb1d6',
  handlePeerReadStreamError: 'c2c31bb080ee',
  onPeerConnected: '62264c86264d',
  onPeerDisconnected: '71e0314f7472',
  sendRpc: '3baf32fca4dd',
};

function createRouter() {
  const options = { names: createNames('test'), topics: [], maxMessageBytes: 1_000, heartbeatMs: 1_000 };
  return gossipService(options)({ logger: { forComponent: () => Object.assign(() => {}, { error() {} }) } });
}

test('the private methods of gossipsub are the ones that were reviewed', () => {
  const router = createRouter();
  const fingerprint = (name: string) =>
    createHash('sha256').update(String(router[name])).digest('hex').slice(0, 12);

  expect(Object.fromEntries(Object.keys(FINGERPRINTS).map((name) => [name, fingerprint(name)]))).toEqual(
    FINGERPRINTS,
  );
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
