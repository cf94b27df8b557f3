import { expect, it } from 'vitest';
import { buildTimeline } from './timeline.ts';

/** Branch b leaves branch a after block 3. */
const parents = new Map();
for (let height = 1; height < 30; height++) {
  parents.set(`a${height}`, `a${height - 1}`);
  if (height > 3) parents.set(`b${height}`, height === 4 ? 'a3' : `b${height - 1}`);
}

/** One word per node and second. `a5@1` is an answer to the question of second 1. */
function build(lanes, finals = [], miners = []) {
  const readWord = (word, second) => {
    if (word === 'down' || word === 'silent') return word;
    const [hash, asked = second] = word.split('@');
    return {
      hash,
      height: Number(hash.slice(1)),
      finalHeight: finals[second] ?? 0,
      askedAfter: Number(asked),
    };
  };

  const samples = lanes[0].split(' ').map((_, second) => ({
    chainMs: 5000 + 1000 * second,
    fault: { 5: { text: 'kill n02' }, 8: { text: 'start n02' } }[second],
    nodes: Object.fromEntries(
      lanes.map((lane, i) => [`n0${i + 1}`, readWord(lane.split(' ')[second], second)]),
    ),
  }));
  return buildTimeline({ samples, parents }, { startMs: 5000, stallMs: 2000, miners });
}

const listStates = (...lanes) =>
  build(lanes).lanes.map(({ periods }) =>
    periods.map(({ state, fromMs, untilMs }) => `${state} ${fromMs / 1000}-${untilMs / 1000}`).join(', '),
  );

it('shows a node down, catching up and back', () => {
  expect(listStates('a1 a2 a3 a4 a5 a6 a7', 'a1 down down silent a1 a3 a7')).toEqual([
    'tip 0-6',
    'tip 0-1, down 1-3, silent 3-4, behind 4-5, tip 5-6',
  ]);
});

it('marks the branch that lost, even while it led, but no tie of one block', () => {
  expect(listStates('a3 a4 a4 a4 a12 a13', 'a3 b4 b8 b9 a12 a13')).toEqual([
    'tip 0-5',
    'tip 0-2, forked 2-4, tip 4-5',
  ]);
});

it('does not take an old answer for a node that is behind', () => {
  expect(listStates('a1 a5 a9 a13', 'a1 a1@0 a1@0 a13')[1]).toBe('tip 0-3');
});

it('finds when finality stalled and resumed, but takes no passing pause after the faults for a stall', () => {
  const finals = [0, 0, 0, 0, 1, 1, 2, 2, 2, 5, 5, 5, 5, 5, 6, 6, 6, 6, 6, 6];
  expect(build([finals.map(() => 'a20').join(' ')], finals).stalls).toEqual([
    { fromMs: 6000, untilMs: 9000, hasEnded: true },
    { fromMs: 14_000, untilMs: 19_000, hasEnded: false },
  ]);
});

it('gives a period to each count of miners', () => {
  const samples = [4, 4, 2, 4].map((miners, i) => ({ chainMs: 5000 + 1000 * i, miners, quorum: 3 }));

  expect(build(['a1 a2 a3 a4 a5'], [], samples).miners).toEqual([
    { fromMs: 0, untilMs: 2000, miners: 4, quorum: 3 },
    { fromMs: 2000, untilMs: 3000, miners: 2, quorum: 3 },
    { fromMs: 3000, untilMs: 4000, miners: 4, quorum: 3 },
  ]);
});
