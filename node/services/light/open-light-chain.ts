/** From a data folder to the core of a light node that stands on its stored headers. */
import type { DataFolder } from '../../config/data-folder.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { genesisRoot } from '../../consensus/genesis.ts';
import { createLightCore, type LightCore } from '../../core/light/node.ts';
import type { Logger } from '../../log/logger.ts';
import type { Signer, Verifier } from '../../protocol/signing.ts';
import { State } from '../../protocol/state.ts';
import { openLevelStore } from '../../storage/level-store.ts';
import { createRng } from '../../util/rng.ts';
import { type OpenChain, readGenesis } from '../chain/open-chain.ts';
import { beginningOf } from '../chain/restore.ts';
import { createLightStore, loadHeaders } from './store.ts';

export interface OpenLightChain extends OpenChain {
  core: LightCore;
}

/** Throws as `openChain`. */
export async function openLightChain(given: {
  config: NodeConfig;
  folder: DataFolder;
  account: Signer | null;
  verifier: Verifier;
  randomSeed: bigint;
  log: Logger;
}): Promise<OpenLightChain> {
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
    return { document, store, core, damage: [], unreadTo: 0 };
  } catch (error) {
    await raw.close();
    throw error;
  }
}
