import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { inTurn, makeLongChain, openFull, openLight, serving, syncTo } from '../chain/testing/long-chain.ts';

it('a light node keeps the proof of its latest state only', async () => {
  const { peerAt } = makeLongChain(5, inTurn);
  const full = await openFull(createMemoryStore(new Map()));
  const light = await openLight(createMemoryStore(new Map()));

  const proofs = [];
  for (let height = 1; height <= 5; height++) {
    await syncTo(full, height, peerAt(height));
    await syncTo(light, height, serving(full));
    proofs.push(new WeakRef(light.core.heldState(1)));
  }

  // A weak reference holds its target until the current turn ends.
  await nextTurn();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();

  expect(proofs.map((proof) => proof.deref() !== undefined)).toEqual([false, false, false, false, true]);
});
