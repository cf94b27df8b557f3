import { describe, expect, it } from 'vitest';
import { findSlowNodes, listJourneys, measureDelays } from './propagation.ts';

/** The nodes mine in turn, 2 s apart. `delay` gives a block's delay to one receiver, or null if it never arrives. */
function mine(names, blocks, delay, isLocal = true) {
  const records = new Map(names.map((name) => [name, { mined: [], received: [] }]));
  for (let block = 0; block < blocks; block++) {
    const from = names[block % names.length];
    const hash = `block ${block}`;
    records.get(from).mined.push({ hash, atMs: 2000 * block });

    for (const to of names.filter((name) => name !== from)) {
      const ms = delay({ from, to, block });
      if (ms !== null) records.get(to).received.push({ hash, atMs: 2000 * block + ms });
    }
  }
  return listJourneys(records, isLocal);
}

const FOUR = ['a', 'b', 'c', 'd'];
const findSlow = (names, blocks, delay) => findSlowNodes(mine(names, blocks, delay), names);

describe("a node's delays", () => {
  it('are the medians of its own blocks, and of those that it receives', () => {
    const journeys = mine(FOUR, 40, ({ from, to }) => (from === 'c' ? 740 : to === 'a' ? 55 : 40));

    expect(measureDelays(journeys, 'c')).toEqual({ ownBlocksMs: 740, otherBlocksMs: 40 });
    expect(measureDelays(journeys, 'a')).toEqual({ ownBlocksMs: 40, otherBlocksMs: 55 });
  });

  it('follow the newest blocks', () => {
    const journeys = mine(FOUR, 100, ({ block }) => (block < 80 ? 900 : 30));
    expect(measureDelays(journeys, 'a')).toEqual({ ownBlocksMs: 30, otherBlocksMs: 30 });
  });

  it('are not known without a block that arrived by gossip', () => {
    const journeys = mine(FOUR, 40, ({ from, to }) => (from === 'a' || to === 'a' ? null : 40));
    expect(measureDelays(journeys, 'a')).toEqual({ ownBlocksMs: null, otherBlocksMs: null });
  });

  it.each([
    [true, 0],
    [false, -8],
  ])('on one machine (%s), an arrival 8 ms early counts as %i ms', (isLocal, expected) => {
    const journeys = mine(FOUR, 8, () => -8, isLocal);
    expect(measureDelays(journeys, 'a').ownBlocksMs).toBe(expected);
  });
});

describe('a slow node', () => {
  it.each([[['a', 'b', 'c']], [FOUR]])('that sends late is named alone among %j', (names) => {
    expect(findSlow(names, 40, ({ from }) => (from === 'c' ? 740 : 40))).toEqual([
      { name: 'c', direction: 'sent', delayMs: 740, usualMs: 40 },
    ]);
  });

  it.each([[['a', 'b', 'c']], [FOUR]])('that receives late is named alone among %j', (names) => {
    expect(findSlow(names, 60, ({ to }) => (to === 'c' ? 5000 : 40))).toEqual([
      { name: 'c', direction: 'received', delayMs: 5000, usualMs: 40 },
    ]);
  });

  it.each([
    [40, 290, 0],
    [40, 291, 1],
    [200, 600, 0],
    [200, 601, 1],
  ])('beside %i ms, with %i ms, is named %i times', (usualMs, ms, count) => {
    expect(findSlow(FOUR, 40, ({ from }) => (from === 'c' ? ms : usualMs))).toHaveLength(count);
  });

  it.each([
    ['its last two blocks', (block) => block > 32, 0],
    ['its last three blocks', (block) => block > 28, 1],
    ['all but its last block', (block) => block < 36, 0],
  ])('with %s late', (_, isLate, count) => {
    const slow = findSlow(FOUR, 40, ({ from, block }) => (from === 'c' && isLate(block) ? 740 : 40));
    expect(slow).toHaveLength(count);
  });

  it.each([
    ['between two nodes', ['a', 'b'], ({ from }) => (from === 'a' ? 740 : 40)],
    ['while the clock stands', FOUR, () => 0],
    ['once the whole machine is busy', FOUR, ({ block }) => (block < 80 ? 20 : 600)],
    [
      'after one pause of a receiver',
      FOUR,
      ({ to, block }) => (to === 'c' && block >= 70 ? 2000 * (101 - block) : 40),
    ],
  ])('is not found %s', (_, names, delay) => {
    expect(findSlow(names, 100, delay)).toEqual([]);
  });
});
