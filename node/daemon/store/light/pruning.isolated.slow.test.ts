import { expect, it } from 'vitest';
import { familyRange, tipKey } from '../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { deletionsOf } from '../chain/pruning.ts';
import { inTurn, makeLongChain, openFull, openLight, serving, syncTo } from '../chain/testing/long-chain.ts';
import { verifyHeaders } from './verify.ts';

const LENGTH = 1610;
const BASE = 512;

// The base lies above the archive, whose first segment is written after the pruning or before it.
it.each([1024, LENGTH])('a light node that pruned at %i recovers from a lost commit record', async (tip) => {
  const full = await openFull(createMemoryStore(new Map()));
  const { peerAt } = makeLongChain(LENGTH, inTurn);
  await syncTo(full, tip, peerAt(tip));

  const raw = createMemoryStore(new Map());
  const light = await openLight(raw);
  await syncTo(light, tip, serving(full));
  light.core.chain.raiseBase(BASE);
  await light.store.pruneFacts!(BASE);

  await syncTo(full, LENGTH, peerAt(LENGTH));
  await syncTo(light, LENGTH, serving(full));
  expect(light.core.chain.archivedHeight()).toBe(64);

  await raw.write([{ type: 'del', key: tipKey() }], { sync: true });
  const restarted = await openLight(raw);
  expect(restarted.core.chain.baseHeight()).toBe(64);
  await syncTo(restarted, LENGTH, serving(full));
  const verified = await verifyHeaders(restarted, { to: LENGTH, account: 1 });
  expect(verified).toMatchObject({ firstFailure: null, checked: LENGTH });

  await restarted.store.pruneFacts!(BASE);
  expect(await deletionsOf(raw, familyRange('receipts'))).toHaveLength(LENGTH - BASE);
});
