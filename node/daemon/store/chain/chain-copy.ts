/** Reads a stopped node's chain from a temporary copy, leaving its data folder unchanged. */
import { mkdtempDisposableSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { genesisRoot } from '../../../chain/consensus/genesis.ts';
import type { GenesisDocument } from '../../../chain/protocol/genesis-file.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { openLevelStore } from '../../../platform/storage/level-store.ts';
import { readChain, readGenesis } from './open-chain.ts';
import { genesisAnchorOf } from './restore.ts';

const NO_LOG = { info: () => undefined, warn: () => undefined };

export type CopiedChain = Awaited<ReturnType<typeof readChain>>;

/** Runs `work` on the copy, then deletes the copy. Throws GENESIS_MISSING and store errors. */
export async function withChainCopy<T>(
  dataDir: string,
  work: (chain: CopiedChain, document: GenesisDocument) => Promise<T>,
): Promise<T> {
  await installHasher();
  const folder = dataFolder(dataDir);
  const document = readGenesis(folder.genesis, { development: true });
  const { genesis } = document;

  using temporary = mkdtempDisposableSync(join(tmpdir(), 'wattmesh-chain-'));
  const copy = temporary.path;
  // Not `cpSync`, which ends the process on Windows if the path has an accent.
  await cp(folder.chain, join(copy, 'chain'), { recursive: true, dereference: true });
  const raw = await openLevelStore(join(copy, 'chain'), { log: NO_LOG });
  try {
    // A command can block, and waking a thread of the database costs more than most reads.
    const blocking = { ...raw, get: async (key: Uint8Array) => raw.getSync(key) };
    const chain = await readChain(blocking, {
      rules: { genesis, genesisRoot: genesisRoot(genesis), verifier: loadVerifier().verifier },
      beginning: genesisAnchorOf(document),
      miner: null,
      mining: false,
      randomSeed: 0n,
      dataDir,
    });
    return await work(chain, document);
  } finally {
    await raw.close();
  }
}
