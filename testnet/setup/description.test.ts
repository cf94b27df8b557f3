import { expect, it } from 'vitest';
import { checkGenesis } from '../../node/chain/consensus/genesis.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { publicKeyOf } from '../../node/inputs/community/keys.ts';
import { listOracles } from '../../node/inputs/community/manifest.ts';
import { fromHex } from '../../node/platform/util/bytes.ts';
import { describeDevelopment, planTestnet } from './description.ts';
import { deriveNodeKeys } from './folders.ts';

const plan = (miners: number, prosumers?: number) =>
  planTestnet({ preset: 'demo', seed: '7', miners, prosumers }, { timeMs: 1_750_000_000_000 });

it.each([
  { miners: 1, prosumers: 4, members: 5, development: true },
  { miners: 2, prosumers: 0, members: 2, development: true },
  { miners: 9, members: 12, development: true },
  { miners: 10, members: 12, development: false },
  { miners: 15, members: 15, development: false },
])('plans a valid genesis for %j', async ({ miners, prosumers, members, development }) => {
  const manifest = await plan(miners, prosumers);
  const genesis = buildGenesis(manifest);

  expect([genesis.miners.length, genesis.members.length]).toEqual([miners, members]);
  expect(checkGenesis(genesis, { development })).toBeNull();
  expect(describeDevelopment(manifest).length > 0).toBe(development);
});

it('gives a sole miner every role', async () => {
  const { nodes } = await plan(1, 4);
  expect(nodes[0]!.roles).toEqual(['miner', 'prosumer', 'regulator', 'network-operator', 'oracle']);
});

it.each([
  { miners: 1, protocol: 7, held: [[0, 1, 2]] },
  { miners: 2, protocol: 7, held: [[0], [1]] },
  { miners: 2, protocol: 6, held: [[0], [1, 2]] },
  { miners: 3, protocol: 6, held: [[0], [1], [2]] },
  { miners: 1, protocol: 7, oneOracleKey: true, held: [[0]] },
])('gives out the oracle keys for %j', async ({ miners, held, ...origin }) => {
  const description = { preset: 'demo', seed: '7', miners, prosumers: 2 };
  const manifest = await planTestnet(description, { timeMs: 0, ...origin });
  const keys = manifest.nodes.flatMap((node) => {
    const { oracle, extraOracles = [] } = deriveNodeKeys(manifest, node);
    return oracle === null ? [] : [oracle, ...extraOracles];
  });

  expect(manifest.nodes.map(listOracles)).toEqual([...held, [], []]);
  expect(new Set(keys).size).toBe(held.flat().length);
  expect(buildGenesis(manifest).oracles).toEqual(keys.map((key) => publicKeyOf(fromHex(key))));
});

it.each([0, 1.5, Number.NaN, 1025])('refuses %d miners', async (miners) => {
  await expect(plan(miners)).rejects.toMatchObject({ code: 'USAGE' });
});
