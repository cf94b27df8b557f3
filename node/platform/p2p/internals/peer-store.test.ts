import { generateKeyPair } from '@libp2p/crypto/keys';
import { peerIdFromPrivateKey } from '@libp2p/peer-id';
import { createLibp2p } from 'libp2p';
import { expect, test } from 'vitest';
import { skipUnreadPeerData } from './peer-store.ts';

test("libp2p's peer store skips writes of only protocols or metadata, unless they are the node's own", async () => {
  const node = await createLibp2p({ start: false });
  const { peerStore } = node;
  const peerId = peerIdFromPrivateKey(await generateKeyPair('Ed25519'));
  skipUnreadPeerData(node);

  await peerStore.merge(peerId, { protocols: ['/skipped'], metadata: { agent: new Uint8Array(1) } });
  expect(await peerStore.has(peerId)).toBe(false);

  await peerStore.merge(peerId, { protocols: ['/kept'], tags: { mesh: { value: 1 } } });
  expect((await peerStore.get(peerId)).protocols).toEqual(['/kept']);

  await peerStore.merge(node.peerId, { protocols: ['/own'] });
  expect((await peerStore.get(node.peerId)).protocols).toEqual(['/own']);
});
