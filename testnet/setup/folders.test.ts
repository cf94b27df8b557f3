import { expect, it } from 'vitest';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { buildNodeConfig, chooseSeeds } from './folders.ts';

const MANIFEST = createManifest({
  preset: 'demo',
  seed: '7',
  timeMs: 0,
  portBase: 100,
  miners: 2,
  light: { prosumers: 3, nodesPerProcess: 1 },
});

const configure = (manifest) => manifest.nodes.map((node) => buildNodeConfig(manifest, node, []));

it.each([
  [{ policyFile: 'p.mjs' }, 'n02', (config) => config.policyFile === 'p.mjs'],
  [{ protectMembers: false }, 'n02', (config) => config.protectMembers === false],
  [{ protectMembers: true }, '', (config) => config.protectMembers === false],
  [{ agents: false }, 'n01 n02 n03 n04 n05', ({ household }) => household.trading === false],
  [
    { controller: { file: 'c.mjs', members: [0, 4] } },
    'n01 n05',
    ({ household }) => household.controllerFile === 'c.mjs',
  ],
])('%j changes the settings of "%s"', (choice, names, isChanged) => {
  const changed = configure({ ...MANIFEST, ...choice }).filter(isChanged);
  expect(changed.map(({ name }) => name).join(' ')).toBe(names);
});

it('gives each node its own hash power and home, under the weather of the seed', () => {
  const configs = configure(MANIFEST);
  const both = [...configs, ...configure({ ...MANIFEST, seed: '8' })];

  expect(configs.map(({ mining }) => mining.hashPower)).toEqual(
    MANIFEST.nodes.map(({ hashPower }) => hashPower),
  );
  expect(new Set(both.map(({ household }) => household.seed)).size).toBe(10);
  expect(new Set(both.map(({ feeds }) => feeds.seed)).size).toBe(2);
});

it('lets the preceding light node fill in as a seed where miners are too few', () => {
  const seeds = MANIFEST.nodes.map((node) => chooseSeeds(MANIFEST, node).map(({ name }) => name));
  expect(seeds.map(String)).toEqual(['n02', 'n01', 'n01,n02', 'n02,n01,n03', 'n01,n02,n04']);
});
