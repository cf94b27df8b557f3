import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { isProven } from '../../../chain/core/light/proven-state.ts';
import { accountSigner } from '../../../chain/market/testing/helpers.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { serving, syncTo } from '../../store/chain/testing/long-chain.ts';
import { readLightChain } from '../../store/light/open-light-chain.ts';
import { callersOf } from './access.ts';

/** A light node of a member. With `baseHeight`, it has no totals up to there, as after a start at a checkpoint. */
export async function followLightly(full: NodeAccess, member: number, baseHeight = 0) {
  const { chain } = full.core;
  const signer = accountSigner(member);
  const block = { signedHeader: chain.genesis.signed, transactions: [] };
  const { core, store } = await readLightChain(createMemoryStore(new Map()), {
    rules: chain.rules,
    beginning: { block, state: createGenesisState(chain.rules.genesis) },
    accountKey: signer.publicKey,
    randomSeed: 1n,
  });
  store.index.enable();

  const ask = serving(full);
  const own = core.chain;
  const isSynced = () => own.tip().idHex === chain.tip().idHex && isProven(own.execution(own.tip()).state);
  await syncTo({ core, store }, Number.POSITIVE_INFINITY, async (...args) =>
    isSynced() ? null : ask(...args),
  );

  const config = { ...full.config, roles: ['light'], member };
  return callersOf({
    ...full,
    core: { ...core, chain: { ...own, baseHeight: () => baseHeight } },
    store,
    signer,
    config,
  } as unknown as NodeAccess);
}
