/** Builds a simulated node's core and store from its disk, with the daemon's loaders. */
import { finalityOf } from '../../../chain/consensus/finality.ts';
import { type Core, createCore } from '../../../chain/core/node.ts';
import type { Archive } from '../../../daemon/store/chain/archive/archive.ts';
import { loadWithArchive } from '../../../daemon/store/chain/archive/open.ts';
import { withWindow } from '../../../daemon/store/chain/archive/window.ts';
import { type ChainStore, createChainStore } from '../../../daemon/store/chain/chain-store.ts';
import { type LoadedChain, loadChain, mayHaveLost } from '../../../daemon/store/chain/load-chain.ts';
import { rebuildState } from '../../../daemon/store/chain/rebuild-state.ts';
import { restoreChain } from '../../../daemon/store/chain/restore.ts';
import { startOnValidBranch } from '../../../daemon/store/chain/valid-branch.ts';
import { readLightChain } from '../../../daemon/store/light/open-light-chain.ts';
import type { RetryingStore } from '../../../platform/storage/retrying-store.ts';
import { assert } from '../../../platform/util/errors.ts';
import { type Machine, SILENT, wallMs } from './world.ts';

interface Restored {
  /** Null on a light node. */
  loaded: LoadedChain | null;
  store: ChainStore;
  core: Core;
}

export function restoreMachine(machine: Machine, raw: RetryingStore): Promise<Restored> {
  const { world, options } = machine;
  if (options.light !== undefined) return loadLight(machine, raw, options.light.accountKey);
  if (!options.archives) return load(machine, raw);
  const kind = options.keepBlocks == null ? 'full' : 'pruning';
  const origin = { genesis: world.rules.genesis, genesisHeader: world.beginning.block.signedHeader };
  return loadWithArchive(raw, { ...origin, kind }, async (archive) => {
    const { loaded, store, core } = await load(machine, raw, archive);
    return { loaded, core, store: withWindow(store, { archive, chain: core.chain, kind }) };
  });
}

async function loadLight(
  machine: Machine,
  raw: RetryingStore,
  accountKey: Uint8Array | null,
): Promise<Restored> {
  const { rules, beginning, limits } = machine.world;
  const randomSeed = BigInt(machine.rng.below(2 ** 30));
  const { core, store } = await readLightChain(raw, {
    rules,
    beginning,
    limits,
    accountKey,
    randomSeed,
    log: SILENT,
  });
  return { loaded: null, core, store };
}

function loadBranch(
  machine: Machine,
  raw: RetryingStore,
  archive: Archive | undefined,
  ignoredIds: ReadonlySet<string>,
): Promise<LoadedChain> {
  const { world, options } = machine;
  return loadChain(raw, world.beginning.block.signedHeader, {
    finality: finalityOf(world.rules.genesis),
    member: options.miner?.member ?? null,
    ignoredIds,
    ...(archive && {
      archived: {
        top: archive.top(),
        baseHeight: archive.extent.baseHeight,
        rebuildState: (snapshots) => rebuildState(world.rules, archive, snapshots),
      },
    }),
  });
}

function restoreCore(machine: Machine, loaded: LoadedChain, archive: Archive | undefined): Core {
  const { world, options } = machine;
  return createCore({
    rules: world.rules,
    ...restoreChain(world.beginning, loaded.stored, archive),
    snapshotHeights: loaded.snapshotHeights,
    damagedHeights: loaded.damagedHeights,
    miner: options.miner && { ...options.miner, ownBlocks: loaded.ownBlocks, signedUpTo: loaded.signedUpTo },
    mining: world.eager,
    isDamaged: mayHaveLost(loaded, { genesis: world.rules.genesis, nowMs: wallMs(machine) }),
    rng: machine.rng,
    limits: world.limits,
    keepBlocks: options.keepBlocks ?? null,
    fromSnapshot: options.fromSnapshot ?? false,
    execute: world.executions.of(machine.index),
  });
}

async function load(machine: Machine, raw: RetryingStore, archive?: Archive): Promise<Restored> {
  const { loaded, core, ignored } = await startOnValidBranch({
    load: (ignoredIds) => loadBranch(machine, raw, archive, ignoredIds),
    create: (chosen) => restoreCore(machine, chosen, archive),
  });
  assert(ignored.length === 0 || machine.options.changesBuild, 'a node has stored an invalid block');

  return { loaded, core, store: createChainStore(raw, loaded.sequence) };
}
