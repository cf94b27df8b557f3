import { describe, expect, it } from 'vitest';
import { displayName, findHome } from '../../chain/protocol/home-names.ts';
import { identityFromSeed } from '../../platform/p2p/identity.ts';
import { keySeedsOf } from './genesis.ts';
import { createManifest } from './manifest.ts';
import { deriveNames, nameMembers } from './node-names.ts';

const manifest = createManifest({ preset: 'demo', seed: '42', timeMs: 0, portBase: 20_000 });
const homes = [...manifest.nodes, { name: 'x01', member: null }].map((node) => deriveNames('42', node));

describe("a home's names", () => {
  it('include the peer id that libp2p gives its node', () => {
    for (const [i, node] of manifest.nodes.entries()) {
      expect(homes[i].peerId).toBe(identityFromSeed(keySeedsOf(manifest, node).peer).peerId);
    }
  });

  it('all lead to one display name', () => {
    for (const name of ['n03', 'N03', 'p-0002', 'P-2', homes[2].peerId]) {
      expect(displayName(homes, name)).toBe('n03 (p-0002)');
    }
    expect(displayName(homes, 'x01')).toBe('x01');
    expect(displayName(homes, 'aggregator')).toBe('aggregator');
  });

  it('exclude bare numbers and unknown homes', () => {
    for (const name of ['2', 'n13', 'p-0012', 'p-', '']) expect(findHome(homes, name)).toBeUndefined();
  });
});

it('names a member after its node, unless a community file names it', () => {
  const nodes = [0, 1, null, 2].map((member, i) => ({ name: ['n01', 'n02', 'x01', 'x02'][i], member }));
  expect(nameMembers(['Bakery'], nodes)).toEqual(['Bakery', 'n02', 'x02']);
});
