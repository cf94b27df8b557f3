import { expect, it } from 'vitest';
import { initialSchedule } from '../../chain/consensus/miner-set.ts';
import { createRng } from '../../platform/util/rng.ts';
import { trackSilentMiners } from './silent-miners.ts';

const SPACING_MS = 30_000;
const GENESIS = { height: 0, timestampMs: 0, author: -1, parent: null, jump: null, source: null };
const seats = (count: number) => Array.from({ length: count }, (_, member) => ({ member }));
const TEN = initialSchedule(seats(10));

function grow(from, blocks: number, chooseAuthor: (height: number) => number) {
  let tip = from;
  for (let height = from.height + 1; height <= from.height + blocks; height++) {
    const author = chooseAuthor(height);
    tip = { height, timestampMs: height * SPACING_MS, author, parent: tip, jump: tip, source: null };
  }
  return tip;
}

const inTurn = (count: number) => (height: number) => height % count;
/** Miner 9 has a tenth of the blocks, and the last. */
const HEALTHY = grow(GENESIS, 999, inTurn(10));

it('names a miner once its silence has a chance of one in a million, until it mines again', () => {
  const findSilent = trackSilentMiners();
  // With 72 of 720 blocks, (720 / (720 + n))^72 falls to 1e-6 at n = 152.3.
  const patient = grow(HEALTHY, 153, inTurn(9));
  expect(findSilent(patient, TEN)).toEqual([]);

  const late = grow(patient, 1, inTurn(9));
  const silent = [{ member: 9, sinceMs: 999 * SPACING_MS, hasMined: true }];
  expect(findSilent(late, TEN)).toEqual(silent);

  expect(
    findSilent(
      grow(late, 1, () => 9),
      TEN,
    ),
  ).toEqual([]);
  // A reorganisation undoes that block.
  expect(findSilent(grow(late, 2, inTurn(9)), TEN)).toEqual(silent);
});

it('gives a miner without any block the time that the weakest needs, counted from its seat', () => {
  // A tenth of the power of nine others mines 1 of 91 blocks, and 91 ln(1e6) is 1257.2.
  const ten = { inForce: { miners: seats(11).slice(1), previous: TEN.inForce }, sinceHeight: 999 };
  const patient = grow(HEALTHY, 1259, inTurn(10));

  expect(trackSilentMiners()(patient, ten)).toEqual([]);
  expect(trackSilentMiners()(grow(patient, 1, inTurn(10)), ten)).toEqual([
    { member: 10, sinceMs: 1000 * SPACING_MS, hasMined: false },
  ]);
});

it('reads a bounded number of headers after a restart, and only the new ones after that', () => {
  let reads = 0;
  const old = grow(HEALTHY, 40_000, inTurn(9));
  for (let block = old; block.parent !== null;) {
    const { parent } = block;
    const read = () => {
      reads++;
      return parent;
    };
    Object.defineProperty(block, 'parent', { get: read });
    block = parent;
  }

  const findSilent = trackSilentMiners();
  expect(findSilent(old, TEN)).toMatchObject([{ member: 9, hasMined: false }]);
  expect(reads).toBeLessThan(17_000);

  reads = 0;
  expect(findSilent(grow(old, 1, inTurn(9)), TEN)).toHaveLength(1);
  expect(reads).toBe(0);
});

it.each([
  ['equal miners', [10, 10, 10, 10, 10, 10, 10, 10, 10, 10]],
  ['the weakest among the strongest', [1, 10, 10, 10, 10, 10, 10, 10, 10, 10]],
  ['a testnet', [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]],
])('never names a running miner in a week: %s', (_, powers) => {
  const rng = createRng(7n);
  const tickets = powers.flatMap((power, member) => Array(power).fill(member));
  // Three founders start hours before the others, and have larger shares meanwhile.
  const early = tickets.filter((member) => member < 3);
  const draw = (height: number) => {
    const running = height < 700 ? early : tickets;
    return running[rng.below(running.length)];
  };

  const findSilent = trackSilentMiners();
  const named = [];
  for (let tip = GENESIS; tip.height < 20_160; tip = grow(tip, 5, draw)) named.push(...findSilent(tip, TEN));
  expect(named).toEqual([]);
});
