import { describe, expect, it } from 'vitest';
import { checkGenesis, genesisRoot } from '../../chain/consensus/genesis.ts';
import { buildGenesis } from './genesis.ts';
import { createManifest } from './manifest.ts';
import { parseManifest } from './manifest-file.ts';

const OPTIONS = { seed: '42', timeMs: 1_760_000_000_000, portBase: 20_000 };

function plan(preset: string, members: number) {
  return createManifest({ ...OPTIONS, preset, light: { nodesPerProcess: 20, prosumers: members - 10 } });
}

describe('the size of a testnet', () => {
  // The hashes are those of release 0.2.0.
  it.each([
    ['demo', 30, 'f90e963aa4fbff325d76bf5321defeee6a7ef431c7ed003ae9979f0e8bfd7975'],
    ['turin-100', 110, '348da4495c515570cba02c379a6d1e333c73594ca85f9311b58e1ec22c924bbb'],
    ['polito-2025', 310, 'bb1b98da9e0d35aa6512ceb75bf55e07c27929327621ad388517a441955908db'],
    ['turin-100', 409, 'e85aebe4abdc8cb6d66ad51718ae990999fb1f87857299d573670cc87f63aa32'],
  ])('keeps the genesis of %s with %i members', (preset, members, hash) => {
    const manifest = plan(preset, members);

    expect(manifest).not.toHaveProperty('quotas');
    expect(genesisRoot(buildGenesis(manifest)).toHex()).toBe(hash);
  });

  // A step holds 8192 orders and contracts: 19 each for 410 members, 8 each for 1010.
  it.each([
    [410, { orderQuota: 4, contractQuota: 15 }],
    [1010, { orderQuota: 4, contractQuota: 4 }],
  ])('stores quotas that give %i members a valid genesis', (members, quotas) => {
    const stored = parseManifest(JSON.stringify(plan('turin-100', members)), 'manifest.json');
    const genesis = buildGenesis(stored);

    expect(stored.quotas).toMatchObject(quotas);
    expect(genesis.params).toMatchObject({ ...quotas, maxBlockTransactions: 2048 });
    expect(checkGenesis(genesis, { development: false })).toBeNull();
  });

  it('names the largest size when no quotas fit', () => {
    expect(() => plan('turin-100', 2731)).toThrow(
      expect.objectContaining({ code: 'GENESIS_SIZE', remedy: expect.stringContaining('2730') }),
    );
  });
});
