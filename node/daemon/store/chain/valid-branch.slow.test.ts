/** A start that ignores a long branch, above an archive of headers and below snapshots. */
import { expect, it } from 'vitest';
import { executeBody } from '../../../chain/consensus/apply-block.ts';
import { violation } from '../../../chain/market/violation.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { inTurn, makeLongChain, openFull, syncTo } from './testing/long-chain.ts';

const FORK = 1700;
const ALL = Number.POSITIVE_INFINITY;

it('keeps its final block, follows a shorter valid branch, and stays on it after a restart', async () => {
  // Two miners go on alone, so finality stalls.
  const faulty = makeLongChain(FORK + 400, (height) => (height <= FORK ? inTurn(height) : height % 2));
  const sound = makeLongChain(FORK + 100, (height) => inTurn(height <= FORK ? height : height + 3));
  const disputed = faulty.nodes[FORK + 10];
  const execute = (rules, input, block) =>
    block.id.toHex() === disputed.idHex
      ? violation('BLOCK_STATE_ROOT', 'differs')
      : executeBody(rules, input, block);

  const store = createMemoryStore();
  const before = await openFull(store, null);
  await syncTo(before, ALL, faulty.peerAt(FORK + 400));

  const corrected = await openFull(store, null, { execute });
  const { chain } = corrected.core;
  expect(chain.archivedHeight()).toBeGreaterThan(0);
  expect(chain.tip().idHex).toBe(disputed.parent.idHex);
  expect(chain.final().idHex).toBe(before.core.chain.final().idHex);
  expect(corrected.damage).toEqual([]);

  await syncTo(corrected, ALL, sound.peerAt(FORK + 100));
  const again = await openFull(store, null, { execute });
  expect(again.core.chain.tip().idHex).toBe(sound.nodes.at(-1).idHex);
  expect(again.core.chain.final().height).toBeGreaterThan(disputed.height);
  expect([again.damage, again.ignored]).toEqual([[], []]);
});
