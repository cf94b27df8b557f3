/** Opens a data folder and creates a core at its stored tip. */

import { finalityOf } from '../../../chain/consensus/finality.ts';
import { genesisRoot, requireGenesis } from '../../../chain/consensus/genesis.ts';
import { MAX_REORG_DEPTH } from '../../../chain/core/limits.ts';
import { findMinerIdentity, type MinerKeys } from '../../../chain/core/miner-identity.ts';
import { type Core, type CoreOptions, createCore } from '../../../chain/core/node.ts';
import { type GenesisDocument, genesisFromJson } from '../../../chain/protocol/genesis-file.ts';
import type { Signer, Verifier } from '../../../chain/protocol/signing.ts';
import type { DataFolder } from '../../../inputs/config/data-folder.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import type { StoreLog } from '../../../platform/storage/level-open.ts';
import type { LevelStore } from '../../../platform/storage/level-store.ts';
import type { RetryControl } from '../../../platform/storage/retrying-store.ts';
import { nullIfDamaged } from '../../../platform/storage/store-errors.ts';
import { chainClock } from '../../../platform/time/clock.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { createRng } from '../../../platform/util/rng.ts';
import type { Archive } from './archive/archive.ts';
import { loadWithArchive } from './archive/open.ts';
import type { ScrubParts } from './archive/scrub.ts';
import { withWindow } from './archive/window.ts';
import { type ChainStore, createChainStore } from './chain-store.ts';
import { finishReplacement } from './checkpoint/replace.ts';
import { deepForkOperations } from './deep-fork/records.ts';
import { migrateIndex } from './index/migrate.ts';
import { type LoadedChain, loadChain, mayHaveLost, needsResync } from './load-chain.ts';
import { openStore } from './open-store.ts';
import { rebuildState } from './rebuild-state.ts';
import type { Refusal } from './refused-blocks.ts';
import { type GenesisAnchor, genesisAnchorOf, restoreChain } from './restore.ts';
import type { Damage } from './stored-records.ts';
import { type IgnoredBlock, startOnValidBranch } from './valid-branch.ts';

export interface OpenChain {
  document: GenesisDocument;
  store: ChainStore;
  core: Core;
  archive: Archive;
  refetchFacts?: ScrubParts['refetchFacts'];
  damage: Damage[];
  /** Blocks up to this height, and all receipts, have not been read yet. */
  unreadTo: number;
  /** The stored blocks that break a rule of this build. A light node executes none. */
  ignored?: Refusal[];
}

/** Throws GENESIS_FILE, GENESIS_MISSING. */
export function readGenesisText(path: string): string {
  try {
    return readTextFile(path, MAX_BYTES.document);
  } catch (cause) {
    rethrowTooLarge(cause, 'GENESIS_FILE');
    throw new WattmeshError({
      code: 'GENESIS_MISSING',
      message: `genesis not found: ${path}`,
      remedy: 'create a data folder with `wattmesh init`, or copy genesis.json from a node of the chain',
      cause,
    });
  }
}

/** Throws GENESIS_FILE, GENESIS_MISSING or the code of the genesis rule that is broken. */
export function readGenesis(path: string, options: { development: boolean }): GenesisDocument {
  const document = genesisFromJson(readGenesisText(path));
  requireGenesis(document.genesis, options);
  return document;
}

/** Options for opening a store's chain. */
export interface ReadOptions
  extends Pick<CoreOptions, 'rules' | 'mining' | 'keepBlocks' | 'fromSnapshot' | 'limits' | 'execute'> {
  beginning: GenesisAnchor;
  /** Null: this node does not mine. */
  miner: (MinerKeys & { member: number | null }) | null;
  randomSeed: bigint;
  /** If absent, the chain is assumed to have no earlier blocks. */
  nowMs?: number;
  log?: StoreLog;
  /** For the remedy of an error. */
  dataDir?: string;
}

type RawStore = Store & Partial<RetryControl & Pick<LevelStore, 'losses'>>;

/** Loads the stored chain and replays the blocks after the last snapshot. Throws the errors of `startOnValidBranch`. */
export async function readChain(raw: RawStore, options: ReadOptions): Promise<Omit<OpenChain, 'document'>> {
  const { rules, beginning, keepBlocks, log } = options;
  const kind = keepBlocks == null ? 'full' : 'pruning';
  const origin = { genesis: rules.genesis, genesisHeader: beginning.block.signedHeader };

  return loadWithArchive(raw, { ...origin, kind, log }, async (archive) => {
    const { store, ...read } = await readWindow(raw, archive, options);
    return { ...read, archive, store: withWindow(store, { archive, chain: read.core.chain, kind }) };
  });
}

const hasLosses = (raw: RawStore): boolean => raw.losses !== undefined && raw.losses.length > 0;

function loadWindow(raw: RawStore, archive: Archive, options: ReadOptions, ignoredIds: ReadonlySet<string>) {
  const { rules, beginning, miner } = options;
  return loadChain(raw, beginning.block.signedHeader, {
    finality: finalityOf(rules.genesis),
    member: miner?.member ?? null,
    keys: [miner?.signer, miner?.nextSigner].flatMap((signer) => (signer ? [signer.publicKey] : [])),
    hasLosses: hasLosses(raw),
    ignoredIds,
    archived: {
      top: archive.top(),
      baseHeight: archive.extent.baseHeight,
      rebuildState(snapshots) {
        options.log?.warn(
          { blocks: archive.extent.top },
          'the restart snapshot is lost: executing the stored blocks',
        );
        return rebuildState(rules, archive, snapshots);
      },
    },
  });
}

function restoreCore(raw: RawStore, archive: Archive, options: ReadOptions, loaded: LoadedChain): Core {
  const { rules, beginning, miner } = options;

  // A miner that replaces its disk may have signed blocks above the state that it joined at.
  const hasJustJoined = loaded.baseHeight > 0 && loaded.stored?.blocks.length === 0;
  const start = { genesis: rules.genesis, nowMs: options.nowMs ?? 0 };
  return createCore({
    rules,
    ...restoreChain(beginning, loaded.stored, archive),
    snapshotHeights: loaded.snapshotHeights,
    damagedHeights: loaded.damagedHeights,
    miner: miner === null ? null : { ...miner, ownBlocks: loaded.ownBlocks, signedUpTo: loaded.signedUpTo },
    mining: options.mining,
    isDamaged: hasLosses(raw) || hasJustJoined || mayHaveLost(loaded, start),
    isResyncing: hasJustJoined || needsResync(loaded, start),
    keepBlocks: options.keepBlocks ?? null,
    fromSnapshot: options.fromSnapshot ?? false,
    limits: options.limits ?? {},
    execute: options.execute,
    rng: createRng(options.randomSeed),
  });
}

/** Adds the bodies. One that is lost or corrupt leaves no evidence to keep. */
async function readIgnored(store: ChainStore, ignored: readonly IgnoredBlock[]): Promise<Refusal[]> {
  const refusals: Refusal[] = [];
  for (const { node, violation } of ignored) {
    const block = await nullIfDamaged(store.block(node.height, node.id));
    if (block !== null) refusals.push({ node, block, violation, source: 'store' });
  }
  return refusals;
}

async function readWindow(raw: RawStore, archive: Archive, options: ReadOptions) {
  const { loaded, core, ignored } = await startOnValidBranch({
    load: (ignoredIds) => loadWindow(raw, archive, options, ignoredIds),
    create: (chosen) => restoreCore(raw, archive, options, chosen),
    dataDir: options.dataDir,
  });
  for (const { node, violation } of ignored) {
    const { height, idHex: hash, author } = node;
    options.log?.warn({ height, hash, author, violation }, 'a stored block is invalid: ignoring its branch');
  }

  // After a crash in a deep switch, the start itself adopts the staged branch.
  const { damage, unreadTo, sequence, left } = loaded;
  if (
    left !== undefined &&
    left.tipHeight - left.forkHeight >= (options.limits?.reorgDepth ?? MAX_REORG_DEPTH)
  ) {
    const abandoned = { ...left, atMs: options.nowMs ?? 0, pending: [] };
    await raw.write(deepForkOperations({ abandoned }), { sync: true });
  }

  const store = createChainStore(raw, sequence);
  return { store, core, damage, unreadTo, ignored: await readIgnored(store, ignored) };
}

export interface OpenChainOptions {
  config: NodeConfig;
  folder: DataFolder;
  account: Signer | null;
  nextAccount?: Signer | null;
  verifier: Verifier;
  randomSeed: bigint;
  log: Logger;
}

/** Opens the store of a data folder and the chain in it. */
export async function openChain(given: OpenChainOptions): Promise<OpenChain> {
  const { config, folder, account, log, verifier, randomSeed } = given;
  const document = readGenesis(folder.genesis, { development: config.dev });
  const { genesis } = document;

  // Without the role a node mines once the regulator adds its key, but never with a copy of a founding miner's.
  const isMiner =
    account !== null &&
    (config.roles.includes('miner') || findMinerIdentity(genesis.miners, { signer: account }) === null);

  await finishReplacement(folder.chain, log);
  const raw = await openStore(folder.chain, log);
  try {
    const chain = await readChain(raw, {
      rules: { genesis, genesisRoot: genesisRoot(genesis), verifier },
      beginning: genesisAnchorOf(document),
      miner: isMiner ? { member: config.member, signer: account, nextSigner: given.nextAccount } : null,
      mining: config.mining.enabled,
      randomSeed,
      nowMs: chainClock.wallMs(),
      keepBlocks: config.chain.keepBlocks,
      fromSnapshot: config.chain.start === 'snapshot',
      limits: { reorgDepth: config.chain.reorgDepth },
      log,
      dataDir: folder.root,
    });

    for (const damage of chain.damage) log.warn({ damage }, 'corrupt record');
    await migrateIndex({ store: chain.store, chain: chain.core.chain, losses: raw.losses, log });
    return { document, ...chain };
  } catch (error) {
    await raw.close();
    throw error;
  }
}
