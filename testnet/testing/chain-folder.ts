/** For tests only: data folders that hold a long chain, made in virtual time by the simulation. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { genesisRoot } from '../../node/chain/consensus/genesis.ts';
import type { PersistBatch } from '../../node/chain/core/events.ts';
import { createCore } from '../../node/chain/core/node.ts';
import { announce, BlockAnnouncement } from '../../node/chain/protocol/announcement.ts';
import { encode } from '../../node/chain/protocol/codec.ts';
import { type GenesisDocument, genesisToJson } from '../../node/chain/protocol/genesis-file.ts';
import type { Block } from '../../node/chain/protocol/types.ts';
import { writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { createChainStore } from '../../node/daemon/store/chain/chain-store.ts';
import { genesisAnchorOf, restoreChain } from '../../node/daemon/store/chain/restore.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { createSimCommunity } from '../../node/lab/simulation/engine/community.ts';
import { GOOD_LINKS } from '../../node/lab/simulation/engine/network.ts';
import { createSimulation } from '../../node/lab/simulation/engine/simulation.ts';
import { loadVerifier, signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { installHasher } from '../../node/platform/crypto/hasher.ts';
import { openLevelStore } from '../../node/platform/storage/level-store.ts';
import { encodeRecord } from '../../node/platform/storage/record.ts';
import { createRng } from '../../node/platform/util/rng.ts';

const NODES = 5;
const SPACING_MS = 2000;
const SILENT = { info() {}, warn() {} };

export interface MadeChain {
  document: GenesisDocument;
  blocks: { height: number; id: Uint8Array; idHex: string; block: Block }[];
  /** The batches that a node persisted, one per block. */
  batches: PersistBatch[];
}

/** A chain on which members trade, at least `blocks` long. */
export async function makeChain(seed: number, blocks: number): Promise<MadeChain> {
  await installHasher();
  const community = createSimCommunity({ seed: BigInt(seed), members: NODES, miners: NODES, signerFromSeed });
  const { document } = community;
  const { verifier } = loadVerifier();
  const made = new Map<string, Block>();
  const simulation = await createSimulation({
    seed: BigInt(seed),
    document,
    verifier,
    nodes: community.members.map(({ account }, member) => ({
      miner: { member, signer: account },
      hashesPerSecond: 4096 / (SPACING_MS / 1000) / NODES,
    })),
    conditions: GOOD_LINKS,
    degree: 3,
    traffic: community.traffic,
    observer: {
      onNotice(_, notice) {
        if (notice.type !== 'tip') return;
        for (const { node, block } of notice.connected) made.set(node.idHex, block);
      },
    },
  });
  const core = () => simulation.machines[0]!.core!;
  while (core().chain.tip().height < blocks) await simulation.run(20_000);
  const chain: MadeChain['blocks'] = [];
  for (let height = 1; height <= blocks; height++) {
    const { id, idHex } = core().chain.mainChainAt(height)!;
    chain.push({ height, id, idHex, block: made.get(idHex)! });
  }
  return { document, blocks: chain, batches: batchesOf(document, chain) };
}

function batchesOf(document: GenesisDocument, chain: MadeChain['blocks']): PersistBatch[] {
  const core = createCore({
    rules: {
      genesis: document.genesis,
      genesisRoot: genesisRoot(document.genesis),
      verifier: loadVerifier().verifier,
    },
    ...restoreChain(genesisAnchorOf(document), null),
    snapshotHeights: [],
    miner: null,
    mining: false,
    rng: createRng(1n),
  });
  return chain.flatMap(({ block, idHex }) => {
    const wallMs = block.signedHeader.header.body.timestampMs;
    const bytes = encode(BlockAnnouncement, announce(block));
    const effects = core.step(
      { type: 'gossip', topic: 'block', messageId: idHex, from: 'sim', bytes },
      { wallMs, monoMs: 0 },
    );
    return effects.flatMap((effect) => (effect.type === 'persist' ? [effect.batch] : []));
  });
}

/** The data folder of a non-mining node. Batches before `tablesUntil` are in a table, the rest in the log. */
export async function writeChainFolder(
  root: string,
  made: MadeChain,
  options: { seeds: string[]; peerKey: number; tablesUntil?: number; batches?: number; logLevel?: 'debug' },
): Promise<void> {
  const { seeds, peerKey, batches = made.batches.length, tablesUntil = 0 } = options;
  writeNodeFolder(root, {
    genesis: genesisToJson(made.document),
    config: NodeConfig.parse({
      name: `node-${peerKey}`,
      roles: [],
      member: null,
      p2p: { port: 0, seeds },
      rpc: { port: 0 },
      mining: { enabled: false },
      feeds: {},
      log: { level: options.logLevel ?? 'info' },
      dev: true,
    }),
    keys: {
      peer: peerKey.toString(16).padStart(64, '0'),
      account: null,
      meter: null,
      oracle: null,
      regulator: null,
    },
  });
  let sequence = 0n;
  // Each open converts the previous session's log into a table.
  for (const part of [made.batches.slice(0, tablesUntil), made.batches.slice(tablesUntil, batches)]) {
    const store = createChainStore(await openLevelStore(dataFolder(root).chain, { log: SILENT }), sequence);
    for (const batch of part) await store.persist(batch);
    sequence += BigInt(part.length);
    await store.raw.close();
  }
}

/** Flips a bit in a key's stored record and returns the file. Throws unless the record occurs there exactly once. */
export function flipRecord(root: string, key: Uint8Array, payload: Uint8Array): string {
  const record = encodeRecord(key, payload);
  // Long enough to be unique, and short enough to be stored contiguously.
  const needle = record.subarray(5, Math.min(record.length, 45));
  const folder = join(dataFolder(root).chain, 'data');
  const found = readdirSync(folder)
    .filter((name) => /\.(log|ldb)$/.test(name))
    .flatMap((name) => {
      const at = readFileSync(join(folder, name)).indexOf(needle);
      return at < 0 ? [] : [{ name, at }];
    });
  const [place] = found;
  if (place === undefined || found.length > 1) throw new Error(`the record lies in ${found.length} files`);
  flipByte(join(folder, place.name), place.at + needle.length - 1);
  return place.name;
}

function flipByte(path: string, at: number): void {
  const bytes = readFileSync(path);
  bytes[at]! ^= 0x10;
  writeFileSync(path, bytes);
}
