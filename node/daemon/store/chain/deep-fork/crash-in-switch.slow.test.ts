/** Ends a node after each of the last writes of a deep switch, at the real reorganisation depth, and starts it again. */
import { expect, it } from 'vitest';
import type { Store, StoreOp } from '../../../../platform/storage/interface.ts';
import { createMemoryStore } from '../../../../platform/storage/testing/memory-store.ts';
import { inTurn, makeLongChain, openFull, serving, syncTo } from '../testing/long-chain.ts';
import { readAbandoned } from './records.ts';

const ALL = Number.POSITIVE_INFINITY;

async function crashesInSwitch({
  forkHeight,
  lostBlocks,
  lastWrites,
}: Record<'forkHeight' | 'lostBlocks' | 'lastWrites', number>) {
  const branch = (length: number, first: number, authors: number) =>
    makeLongChain(forkHeight + length, (height) =>
      height <= forkHeight ? inTurn(height) : first + (height % authors),
    );
  const [losing, winning] = [branch(lostBlocks, 0, 3), branch(150, 3, 8)];
  const peer = winning.peerAt(forkHeight + 150);
  const raw = createMemoryStore();
  const writes: (readonly StoreOp[])[] = [];
  const logged: Store = {
    ...raw,
    write: (ops, options) => {
      writes.push(ops);
      return raw.write(ops, options);
    },
  };
  await syncTo(await openFull(logged), ALL, losing.peerAt(forkHeight + lostBlocks));
  const other = await openFull(createMemoryStore());
  await syncTo(other, ALL, peer);
  const before = writes.length;
  await syncTo(await openFull(logged), ALL, serving(other));
  const results = [];
  for (let kept = Math.max(before + 1, writes.length - lastWrites + 1); kept <= writes.length; kept++) {
    const store = createMemoryStore();
    for (const ops of writes.slice(0, kept)) await store.write(ops, { sync: true });
    for (let start = 0; start < 2; start++) await syncTo(await openFull(store), ALL, serving(other));
    const { core, damage } = await openFull(store);
    const isHealed = core.chain.tip().idHex === winning.nodes.at(-1)!.idHex && damage.length === 0;
    results.push({ unwritten: writes.length - kept, isHealed, reports: (await readAbandoned(store)).length });
  }
  return results;
}

it('a crash while leaving 740 blocks heals and is reported', async () => {
  const results = await crashesInSwitch({ forkHeight: 210, lostBlocks: 740, lastWrites: 4 });

  expect(results.length).toBeGreaterThan(1);
  for (const result of results) expect(result).toMatchObject({ isHealed: true, reports: 1 });
});
