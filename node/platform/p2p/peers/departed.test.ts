import { generateKeyPair } from '@libp2p/crypto/keys';
import { peerIdFromPrivateKey } from '@libp2p/peer-id';
import { createLibp2p } from 'libp2p';
import { expect, test } from 'vitest';
import { forgetDepartedPeers } from './departed.ts';

test('keeps the records of the 32 peers that left last, and of one that has returned', async () => {
  const node = await createLibp2p({ start: false });
  const errors = [];
  forgetDepartedPeers(node, (_, error) => errors.push(error));

  const peers = [];
  for (let i = 0; i < 40; i++) {
    const detail = peerIdFromPrivateKey(await generateKeyPair('Ed25519'));
    peers.push(detail);
    await node.peerStore.merge(detail, { protocols: ['/test'] });
    node.dispatchEvent(new CustomEvent('peer:disconnect', { detail }));
    if (i === 0) node.dispatchEvent(new CustomEvent('peer:connect', { detail }));
  }

  const kept = await Promise.all(peers.map((peer) => node.peerStore.has(peer)));
  expect(kept).toEqual([true, ...Array(7).fill(false), ...Array(32).fill(true)]);
  expect(errors).toEqual([]);
});
