/** A light node's overview and tariff, against a full node's. */
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { createGenesisState } from '../../chain/consensus/genesis.ts';
import { isProven } from '../../chain/core/light/proven-state.ts';
import { createMemoryStore } from '../../platform/storage/testing/memory-store.ts';
import { serving, syncTo } from '../store/chain/testing/long-chain.ts';
import { readLightChain } from '../store/light/open-light-chain.ts';
import { createFixture, type Fixture, VERSIONS } from './testing/access.ts';

const MEMBER = 3;
const member = 'p-0003';

describe.each(VERSIONS)('a light node on protocol %i', (version) => {
  let full: Fixture;
  let own: Fixture['core']['chain'];
  let light: Pick<Fixture, 'call' | 'fail'>;

  beforeAll(async () => {
    full = await createFixture(4, { version });
    await full.run(120_000);

    const { chain } = full.core;
    const signer = full.community.members[MEMBER]!.account;
    const block = { signedHeader: chain.genesis.signed, transactions: [] };
    const opened = await readLightChain(createMemoryStore(new Map()), {
      rules: chain.rules,
      beginning: { block, state: createGenesisState(chain.rules.genesis) },
      accountKey: signer.publicKey,
      randomSeed: 1n,
    });
    opened.store.index.enable();

    const ask = serving(full.access);
    own = opened.core.chain;
    const isSynced = () => own.tip().idHex === chain.tip().idHex && isProven(own.execution(own.tip()).state);
    await syncTo(opened, Number.POSITIVE_INFINITY, async (...args) => (isSynced() ? null : ask(...args)));

    const config = { ...full.access.config, member: MEMBER };
    const { core, store } = opened;
    light = full.as({ core, store, signer, config: { ...config, roles: ['light', 'prosumer'] } });
  });

  it("gives its member the full node's overview, without the fund", async () => {
    const expected = await full.call('community_getOverview', { member });
    expect(expected.outcome.sharedWh).toBeGreaterThan(0);
    expect(await light.call('community_getOverview', { member })).toEqual({ ...expected, fundNanoEur: null });
  });

  it('gives the tariff of a step whose price is not reported yet', async () => {
    for (const chain of [full.core.chain, own]) {
      vi.spyOn(chain.execution(chain.tip()).state, 'observations').mockReturnValueOnce([]);
    }
    expect(await light.call('market_getTariff')).toEqual(await full.call('market_getTariff'));
  });

  it.each([{}, { member: 'p-0001' }])('refuses the overview of others: %j', async (params) => {
    expect((await light.fail('community_getOverview', params)).data.reason).toBe('LIGHT_DISABLED');
  });
});
