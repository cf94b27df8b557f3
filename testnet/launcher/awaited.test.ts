import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import * as listing from '../../node/daemon/testnet-support/listing.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { listAwaited } from './awaited.ts';
import { listHomes } from './locate.ts';

const cut = (...peers) => [{ name: 'partition', drop: true, peers }];

// n04 is a light node.
it.each([
  [[], {}, 'n01 n02 n03 n04'],
  [['n02'], {}, 'n01:1 n03:1 n04:1'],
  [['n02', 'n03'], {}, 'n04:1'],
  [[], { n01: cut('n02', 'n03', 'n04') }, 'n02:1 n03:1 n04:1'],
  [[], { n04: cut('*'), n03: [{ name: 'slow', peers: ['*'] }] }, 'n01:1 n02:1'],
])('with %j paused and the links %j, a start awaits these nodes and peers: %s', (paused, links, expected) => {
  const { testnet } = scriptTestnet();
  const nodes = testnet.manifest.nodes.map((node) => ({
    ...node,
    peerId: node.name,
    paused: paused.includes(node.name),
  }));
  vi.spyOn(listing, 'listLocalTestnet').mockReturnValueOnce({
    nodes,
    faults: { links, skewsMs: {}, bans: [] },
  });

  const awaited = listAwaited(testnet).map(({ name, peers }) => (peers ? `${name}:${peers}` : name));
  vi.restoreAllMocks();
  expect(awaited.join(' ')).toBe(expected);
});

it.each([
  [null, [1, 1, 1, 1]],
  [1000, [undefined, undefined, undefined, undefined]],
])('with a ban until %s, a start awaits these numbers of peers: %j', (untilMs, expected) => {
  const { testnet } = scriptTestnet();
  const folder = join(testnet.dir, 'nodes', 'n01');
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(folder, 'peers.json'),
    JSON.stringify({ added: [], bans: [{ peerId: listHomes(testnet)[1].peerId, untilMs }] }),
  );

  expect(listAwaited(testnet).map(({ peers }) => peers)).toEqual(expected);
});
