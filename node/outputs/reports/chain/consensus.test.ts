import { expect, it } from 'vitest';
import { describeConsensus, measureConsensus, measureTestnetConsensus } from './consensus.ts';

const block = (hash, minedS) => ({ height: Number(hash.slice(1)), hash, minedMs: 1000 * minedS });
const final = (height, atS) => ({ height, atMs: 1000 * atS });

/** Heights 2 to 5 count. Each hash is its miner's letter and its height. */
const COUNTED = ['a2', 'b3', 'b4', 'a5'].map((hash) => block(hash, 0));

// a3 and a4 lose to b's branch, and c4 to b4. b1 and b6 lose too, but at heights that do not count.
const A = {
  mined: [
    block('a1', 1),
    block('a2', 10),
    block('a3', 20),
    block('a4', 24),
    block('a5', 40),
    block('a6', 50),
  ],
  finalHeights: [final(1, 30), final(2, 41), final(4, 60), final(6, 100)],
};
const B = {
  mined: [block('b1', 2), block('b3', 21), block('b4', 23), block('b6', 51)],
  finalHeights: [final(2, 35), final(4, 63), final(5, 70)],
};
const C = { mined: [block('c4', 25)], finalHeights: [] };

it('counts the stale blocks of all miners at the counted heights', () => {
  expect(measureConsensus(COUNTED, [A, B, C]).staleShare).toBe(3 / 7);
});

it("times each block of the chain until it is final on its own miner's node", () => {
  // a2: 41 - 10 = 31. b3: 63 - 21 = 42. b4: 63 - 23 = 40. a5: 100 - 40 = 60.
  expect(measureConsensus(COUNTED, [A, B, C]).timeToFinality).toEqual({ medianMs: 40_000, p95Ms: 60_000 });
});

it('takes the 95th percentile, not the longest time', () => {
  const mined = Array.from({ length: 40 }, (_, i) => block(`a${i + 1}`, i + 1));

  expect(measureConsensus(mined, [{ mined, finalHeights: [final(40, 41)] }])).toEqual({
    staleShare: 0,
    timeToFinality: { medianMs: 20_000, p95Ms: 38_000 },
  });
});

it('has no time to finality while one counted block is not final on its node', () => {
  const late = { ...A, finalHeights: A.finalHeights.slice(0, -1) };

  expect(measureConsensus(COUNTED, [late, B, C])).toEqual({ staleShare: 3 / 7, timeToFinality: null });
});

/** Miner a has mined one block a second, each final 12 s later. Its rival has lost at heights 100, 101, 150 and 151. */
function buildTestnet(rivalFinalHeight) {
  const chain = Array.from({ length: 160 }, (_, i) => block(`a${i + 1}`, i + 1));
  const winner = { mined: chain, finalHeights: chain.map(({ height }) => final(height, height + 12)) };
  const lost = [100, 101, 150, 151].map((height) => block(`b${height}`, height));
  return { chain, winner, rival: { mined: lost, finalHeights: [final(rivalFinalHeight, 200)] } };
}

it("measures a testnet from block 101 to the last one that is final on every miner's node", () => {
  const { chain, winner, rival } = buildTestnet(150);
  const figures = measureTestnetConsensus(chain, [winner, rival]);

  expect(figures).toEqual({ staleShare: 2 / 52, timeToFinality: { medianMs: 12_000, p95Ms: 12_000 } });
  expect(describeConsensus(figures)).toEqual([
    'without the first 100 blocks: 3.8 % stale; time to finality: median 12.0 s, 95th percentile 12.0 s',
  ]);
});

it("has no figures for a testnet that is too short, or that lacks a miner's record", () => {
  const none = { staleShare: null, timeToFinality: null };
  const short = buildTestnet(149);
  const { chain, rival } = buildTestnet(160);

  expect(measureTestnetConsensus(short.chain, [short.winner, short.rival])).toEqual(none);
  expect(measureTestnetConsensus(chain, [rival])).toEqual(none);
  expect(measureTestnetConsensus(chain, [])).toEqual(none);
  expect(describeConsensus(none)[0]).toContain('they need 150 final blocks');
});
