/** From a survey of a testnet to the Network page, rendered without a browser. */
import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it, vi } from 'vitest';
import { Router } from 'wouter';
import { FaultBanner } from '../../app/fault-banner.tsx';
import { BlockTree } from './block-tree.tsx';
import { GossipTable } from './gossip.tsx';
import { Health } from './health.tsx';
import { NodeActions } from './node-actions.tsx';
import { NodeTable } from './testnet-nodes.tsx';

vi.stubGlobal('localStorage', { getItem: () => null });
vi.stubGlobal('location', { origin: 'http://node.invalid' });

/** `answers` has the results by method; any other request is still loading. */
function renderHtml(component, props, answers = {}) {
  const client = new QueryClient();
  const page = createElement(
    Router,
    { ssrPath: '/' },
    createElement(QueryClientProvider, { client }, createElement(component, props)),
  );

  renderToStaticMarkup(page);
  for (const { queryKey } of client.getQueryCache().getAll())
    client.setQueryData(queryKey, answers[queryKey[1]]);
  return renderToStaticMarkup(page);
}

const render = (...given) =>
  renderHtml(...given)
    .replace(/<[^>]*>/g, ' ')
    .replace(/ +/g, ' ');

const CALM = {
  nodes: [],
  branches: [],
  faults: [],
  activeFaults: [],
  findings: [],
  builds: [],
  verbs: ['heal'],
};
const renderBanner = (network) => render(FaultBanner, {}, { lab_getNodes: { ...CALM, ...network } });

const listNode = (name, rest) => ({
  ...{ name, state: 'up', pid: 7, member: null, roles: [], peers: [] },
  ...{ height: null, hash: null, finalHeight: null, reorgs: null },
  ...rest,
});

/** Blocks from `high` down to `low`, such as `a24`. */
const listBlocks = (branch, high, low, nameAuthor = () => 'p-0000') =>
  Array.from({ length: high - low + 1 }, (_, i) => high - i).map((height) => ({
    height,
    hash: `${branch}${height}`,
    author: nameAuthor(height),
  }));

it('names a refusal and the builds, and offers Heal only where it can help', () => {
  const bans = { kind: 'automatic-ban', nodes: ['n01', 'n04'] };
  const draw = (outlastsHeal, activeFaults) =>
    renderBanner({
      activeFaults,
      findings: [{ kind: 'refusal', nodes: ['n04'], text: 'n04 refused block 20', outlastsHeal }],
      builds: ['build 1+a: n01', 'build 1+b: n04'],
    });

  expect(draw(true, [bans])).toMatch(/^ n04 refused block 20\. Build 1\+a: n01\. Build 1\+b: n04\./);
  expect(draw(false, [bans])).toContain('Heal');
  expect(draw(true, [bans, { kind: 'slow', nodes: ['n01'] }])).toContain('Heal');
});

it.each([
  [20, 'all mine', (at) => at % (at > 12 ? 6 : 10), true],
  [20, 'two mine', (at) => (at > 12 ? 0 : 9), true],
  [42, 'all mine', (at) => at % (at > 12 ? 6 : 10), false],
])('at height %i, after four of ten miners died at 12, where %s', (height, _, findMiner, mayFinalise) => {
  const nodes = Array.from({ length: 10 }, (_, i) => listNode(`n${i}`, { member: `p-${i}` }));
  const blocks = listBlocks('a', height, 1, (at) => `p-${findMiner(at)}`);
  const branches = [{ blocks, nodes: nodes.slice(0, 6).map(({ name }) => name) }];
  const finalityStall = {
    isCertain: true,
    miners: 6,
    quorum: 7,
    message: 'finality has stopped',
    remedy: '',
  };

  expect(renderBanner({ nodes, branches, finalityStall }).includes('can still become final')).toBe(
    mayFinalise,
  );
});

it.each([
  [24, 14, ['a18', 'a19', 'a20', 'a21', 'a22', 'a23', 'a24']],
  [14, 22, ['a18', 'a19', 'b20', 'b21', 'b22']],
])('with the final heights %i and %i, fills only the blocks that a node holds final', (onA, onB, filled) => {
  const nodes = [listNode('n01', { finalHeight: onA }), listNode('n04', { finalHeight: onB })];
  const branches = [
    { fork: null, dropped: false, nodes: ['n01'], blocks: listBlocks('a', 26, 18) },
    { fork: { height: 19, hash: 'a19' }, dropped: false, nodes: ['n04'], blocks: listBlocks('b', 25, 20) },
  ];

  const html = renderHtml(BlockTree, { network: { nodes, branches, finalHeight: Math.max(onA, onB) } });
  const found = html.matchAll(/class="block final[^>]*><a [^>]*block=(\w+)/g);
  expect(Array.from(found, ([, hash]) => hash).sort()).toEqual(filled);
});

it("shows each node's delays and traffic, and a dash for what is not known", () => {
  const gossip = {
    ownBlocksMs: 740,
    otherBlocksMs: 0,
    receivedBytesPerSecond: 940,
    sentBytesPerSecond: 1100,
  };
  const nodes = [listNode('n01', { gossip }), listNode('n02')];
  const testnet = { nodes, findings: [{ kind: 'slow', nodes: ['n01'] }] };

  expect(render(GossipTable, { testnet })).toContain('n01 slow 740 ms 0 ms 0.9 / 1.1 n02 – – –');
});

it('marks a stuck node, and counts no peers of one that does not answer', () => {
  const nodes = [listNode('n01'), listNode('n02', { state: 'silent' })];
  const testnet = { ...CALM, nodes, findings: [{ kind: 'stuck', nodes: ['n01'] }] };

  expect(render(NodeTable, { testnet })).toMatch(/n01 stuck (– )?0 n02 unresponsive (– )?– $/);
});

it('calls no component healthy before its answer', () => {
  const text = render(Health, {}, { node_health: { ready: true, checks: [] } });
  expect(text).toMatch(/some components is not known.*Meters not known Oracles and feeds not known/);
});

it('says why a node that shares its process cannot be paused', () => {
  const testnet = { ...CALM, verbs: ['pause'], nodes: [listNode('n05'), listNode('n06')] };
  const html = renderHtml(NodeActions, { testnet, selection: { names: ['n05'] } });
  expect(html).toContain('title="Shared process: cannot be paused"');
});
