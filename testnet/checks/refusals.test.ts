import { expect, it } from 'vitest';
import { checkRefusals } from './refusals.ts';

const manifest = { nodes: [0, 1, 2, 3].map((member) => ({ name: `n0${member + 1}`, member })) };
const OF_N04 = { height: 22, hash: 'aa', author: 'p-0003', rule: 'BLOCK_RECEIPTS_ROOT', atMs: 500 };

const serve = (name, refusedBlocks, attacks = []) => ({
  node: { name },
  activity: { refusedBlocks, history: { attacks } },
});
const judge = (nodes, more = {}) => checkRefusals({ manifest, nodes, absent: [], ...more });

it('names the lowest refused block, and two nodes that disagree about it', () => {
  const later = { ...OF_N04, height: 23, hash: 'bb', author: 'p-0000' };
  const check = judge([serve('n04', [later, OF_N04]), serve('n03', [OF_N04])], {
    absent: [serve('n02', [OF_N04])],
  });

  expect(check).toMatchObject({
    status: 'failed',
    heights: [22, 23],
    detail:
      '2 blocks, first: n02, n03, n04 refused block 22 of n04 (BLOCK_RECEIPTS_ROOT); to find the difference: wattmesh chain compare n02 n04',
  });
});

it.each([
  ['during an attack', { fromMs: 400, untilMs: 450 }, 0, 'passed'],
  ['before an attack', { fromMs: 501, untilMs: null }, 0, 'failed'],
  ['after the attack of an earlier watch', { fromMs: 100, untilMs: 200 }, 300, 'failed'],
  ['before the watch', { fromMs: 900, untilMs: null }, 501, 'passed'],
])('judges a refusal %s', (_, attack, sinceMs, status) => {
  expect(judge([serve('n01', [], [attack]), serve('n02', [OF_N04])], { sinceMs }).status).toBe(status);
});

it('does not pass the nodes of a release that records no refusals', () => {
  expect(judge([serve('n01', undefined)]).status).toBe('skipped');
});
