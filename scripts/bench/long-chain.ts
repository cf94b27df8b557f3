/** A long chain in a real LevelDB: ten miners in virtual time, with real keys and real work. Kept for later runs. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { genesisToJson } from '../../node/chain/protocol/genesis-file.ts';
import type { Signer } from '../../node/chain/protocol/signing.ts';
import { HeaderBody, PROTOCOL_VERSION } from '../../node/chain/protocol/types.ts';
import { createSimCommunity, type SimCommunity } from '../../node/lab/simulation/engine/community.ts';
import { memoisedVerifier } from '../../node/lab/simulation/engine/keys.ts';
import { GOOD_LINKS } from '../../node/lab/simulation/engine/network.ts';
import { createSimulation } from '../../node/lab/simulation/engine/simulation.ts';
import type { WorkPort } from '../../node/lab/simulation/engine/work.ts';
import { loadVerifier, signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { loadBatchHasher } from '../../node/platform/miner/native-hash.ts';
import { createSearcher } from '../../node/platform/miner/search.ts';
import type { Store, StoreOp } from '../../node/platform/storage/interface.ts';
import { openLevelStore } from '../../node/platform/storage/level-store.ts';
import { bytesFromBigint } from '../../node/platform/util/bytes.ts';

const MINERS = 10;
const HASHES_PER_SECOND = 2250;
const BATCH_BYTES = 1_048_576;
/** Another node repeats one in this many executions; determinism is not under test here. */
const REPEAT_ONE_IN = 1_000_000;
const SILENT = { info: () => {}, warn: () => {} };

export interface LongChain {
  /** Path of its `genesis.json`. */
  genesis: string;
  /** LevelDB folder. Copy it; never open it in place. */
  store: string;
  /** A member's key for each peer that serves it, if only members may connect. */
  signers?: readonly Signer[];
}

/** Returns the cached chain of this length, generating it if needed (a minute per 10 000 blocks). */
export async function longChain(dir: string, blocks: number): Promise<LongChain> {
  const folder = join(dir, `chain-${blocks}`);
  const found = { genesis: join(folder, 'genesis.json'), store: join(folder, 'chain') };
  const community = createSimCommunity({
    version: PROTOCOL_VERSION,
    seed: 7n,
    members: MINERS,
    miners: MINERS,
    signerFromSeed,
  });
  // A chain cached for another protocol version has a different genesis block and cannot be reused.
  const genesis = genesisToJson(community.document);
  if (existsSync(folder) && readFileSync(found.genesis, 'utf8') === genesis) return found;
  const making = `${folder}.new`;
  rmSync(making, { recursive: true, force: true });
  mkdirSync(making, { recursive: true });
  writeFileSync(join(making, 'genesis.json'), genesis);
  await makeChain(making, community, blocks);
  rmSync(folder, { recursive: true, force: true });
  renameSync(making, folder);
  return found;
}

async function makeChain(folder: string, community: SimCommunity, blocks: number): Promise<void> {
  const { document } = community;
  const { spacingMs } = document.genesis.params;
  const simulation = await createSimulation({
    seed: 7n,
    document,
    verifier: memoisedVerifier(loadVerifier().verifier),
    nodes: community.members.map(({ account }, member) => ({
      miner: { member, signer: account },
      hashesPerSecond: HASHES_PER_SECOND / MINERS,
    })),
    conditions: GOOD_LINKS,
    work: await fastWork(),
    repeatOneIn: REPEAT_ONE_IN,
    traffic: (node, core) => community.traffic(node, core),
  });
  const [first] = simulation.machines;
  while (first!.core!.chain.tip().height < blocks) await simulation.run(10 * spacingMs);
  await copyStore(first!.store!.raw, join(folder, 'chain'));
}

/** Real proof of work, using the miner's nonce search. */
export async function fastWork(): Promise<WorkPort> {
  const { search } = createSearcher((await loadBatchHasher()).hashInto);
  return {
    find(body, rng) {
      const found = search({
        bodyRoot: HeaderBody.hashTreeRoot(body),
        target: bytesFromBigint(body.target, 32),
        nonceStart: bytesFromBigint(BigInt(rng.below(2 ** 30)) << 32n, 32),
        maxHashes: Number.MAX_SAFE_INTEGER,
      });
      return found.nonce!;
    },
  };
}

async function copyStore(from: Store, dir: string): Promise<void> {
  const to = await openLevelStore(dir, { log: SILENT });
  let batch: StoreOp[] = [];
  let bytes = 0;
  for await (const entry of from.range(Uint8Array.of(0), Uint8Array.of(255))) {
    if ('damaged' in entry) throw new Error('corrupt record on the simulated disk');
    batch.push({ type: 'put', ...entry });
    bytes += entry.value.length;
    if (bytes < BATCH_BYTES) continue;
    await to.write(batch, { sync: false });
    batch = [];
    bytes = 0;
  }
  await to.write(batch, { sync: true });
  await to.close();
}
