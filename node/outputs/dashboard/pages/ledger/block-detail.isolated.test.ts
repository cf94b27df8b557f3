/** From a node's answers to the page of a block, rendered without a browser. */
import { createElement } from 'react';
import { expect, it, vi } from 'vitest';
import { renderMarkup } from '../../testing/render.ts';
import { BlockDetail } from './block-detail.tsx';

vi.stubGlobal('location', { origin: 'http://127.0.0.1:8000' });

const HASH = '0a'.repeat(32);

/** `answers` has the results by method. */
function render(answer, answers = {}) {
  const all = { 'page of a block': answer, chain_getInfo: { height: 50 }, chain_getReorgs: [], ...answers };
  return renderMarkup(createElement(BlockDetail, { id: HASH }), all);
}

function renderBlock(height, mainChain) {
  const header = { hash: HASH, parent: HASH, author: 'p-0001', timestampMs: 0, marketClockMs: 0 };
  return render({
    block: { ...header, height, mainChain, transactions: [], receipts: null, asOf: { height: 50 } },
  });
}

function renderMissing(
  code,
  { pid = 1, dropped = false, reorgs = [], blocks = [{ height: 48, hash: HASH }] } = {},
) {
  const nodes = ['n01', 'n02'].map((name) => ({
    name,
    pid,
    url: `http://${name}.invalid`,
    state: 'up',
    roles: [],
    height: 50,
    finalHeight: 40,
  }));
  const branches = [{ fork: { height: 39 }, dropped, nodes: ['n02'], blocks }];
  return render(
    { id: HASH, failure: { code } },
    { lab_getNodes: { self: 'n01', nodes, branches }, chain_getReorgs: reorgs },
  );
}

it.each([
  [49, true, true],
  [50, true, false],
  [49, false, false],
])('at height %i of 50, on the main chain %s, links to a next block: %s', (height, mainChain, hasLink) => {
  expect(renderBlock(height, mainChain).includes('Next block</a>')).toBe(hasLink);
});

it("links a block off the main chain to the main chain's block at its height, or else to the tip", () => {
  expect(renderBlock(49, false)).toMatch(/not on the main chain.*\?block=49">Open the main chain's block 49/);
  expect(renderBlock(51, false)).toContain(`?block=50">Open the main chain's latest block, 50`);
  expect(renderBlock(49, true)).not.toContain('not on the main chain');
});

it('links to a node that has the block, but only names one inside a cluster', () => {
  expect(renderMissing('BLOCK_NOT_FOUND')).toContain(
    `<a href="http://n02.invalid/ledger?block=${HASH}">n02</a>`,
  );
  expect(renderMissing('BLOCK_NOT_FOUND', { pid: null })).toContain('<span>n02</span>');
});

it('says that a block was deleted only if the branches or its own record name it', () => {
  const deleted = /Block 48.*was dropped from the chain, and has been deleted/;
  const reorgs = [{ oldHash: HASH, forkHeight: 45, depth: 3 }];

  expect(renderMissing('BLOCK_NOT_FOUND', { dropped: true })).toMatch(deleted);
  expect(renderMissing('BLOCK_NOT_FOUND', { blocks: [], reorgs })).toMatch(deleted);
  expect(renderMissing('BLOCK_NOT_FOUND', { blocks: [] })).toContain('or the hash is wrong');
});

it('says where a deleted orphan stood, who mined it and when it was replaced', () => {
  const blocks = [{ height: 47, hash: HASH, author: 'p-0003' }];
  const reorgs = [{ atMs: Date.UTC(2026, 0, 2, 12, 1, 20), oldHash: 'ff', forkHeight: 45, depth: 3, blocks }];

  expect(renderMissing('BLOCK_NOT_FOUND', { blocks: [], reorgs })).toMatch(
    /Block 47.*deleted.*height 47, and was mined by p-0003.*replaced it at .*12:01:20/,
  );
});

it('sends the reader of a light node to a full one, also for an old block', () => {
  expect(renderMissing('LIGHT_DISABLED', { blocks: [] })).toMatch(/light node.*Look for it.*n02\.invalid/);
});
