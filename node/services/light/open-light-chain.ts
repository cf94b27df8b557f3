/** From a data folder to the core of a light node that stands on its stored headers. */
import { genesisRoot } from '../../consensus/genesis.ts';
import { createLightCore, type LightCore } from '../../core/light/node.ts';
import { State } from '../../protocol/state.ts';
import { openLevelStore } from '../../storage/level-store.ts';
import { createRng } from '../../util/rng.ts';
import { migrateIndex } from '../chain/index/migrate.ts';
import type { OpenChainOptions } from '../chain/open-chain.ts';
import { type OpenChain, readGenesis } from '../chain/open-chain.ts';
import { beginningOf } from '../chain/restore.ts';
import { createLightStore, loadHeaders } from './store.ts';

export interface OpenLightChain extends OpenChain {
  core: LightCore;
}

/** Throws as `openChain`. */
export async function openLightChain(given: OpenChainOptions): Promise<OpenLightChain> {
  const { config, folder, account, verifier, randomSeed, log } = given;
  const document = readGenesis(folder.genesis, { development: config.dev });
  const { genesis } = document;
  const raw = await openLevelStore(folder.headers, { log });
  try {
    const beginning = beginningOf(document);
    const stored = await loadHeaders(raw);
    const core = createLightCore({
      rules: { genesis, genesisRoot: genesisRoot(genesis), verifier },
      genesis: beginning.block,
      genesisState: beginning.state,
      members: { members: genesis.members, root: State.fields.members.hashTreeRoot(genesis.members) },
      headers: stored.headers,
      finalHeight: stored.finalHeight,
      accountKey: account?.publicKey ?? null,
      rng: createRng(randomSeed),
    });
    const store = createLightStore(raw, { sequence: stored.sequence, recent: core.facts });
    await migrateIndex({ store, chain: core.chain, losses: raw.losses, log });
    return { document, store, core, damage: [], unreadTo: 0 };
  } catch (error) {
    await raw.close();
    throw error;
  }
}
