/** Implements `wattmesh data resync`; loaded on demand, because the other commands of its group open no chain. */
import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import {
  emptyDatabase,
  finishLastRename,
  type Replacement,
  readStoredHeight,
  readStoredMiners,
  restoreDatabase,
} from '../../../daemon/store/chain/checkpoint/replace.ts';
import { readGenesis } from '../../../daemon/store/chain/open-chain.ts';
import type { DataFolder } from '../../../inputs/config/data-folder.ts';
import { readLastStart } from '../../../inputs/config/last-start.ts';
import { readNodeConfig } from '../../../inputs/config/layers.ts';
import { followLinks } from '../../../platform/files/atomic-write.ts';
import type { StoreLog } from '../../../platform/storage/level-open.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { FolderArguments } from '../../options.ts';
import { printResult, printWarning } from '../../output.ts';
import { idleFolderOf } from './actions.ts';

type ResyncArguments = FolderArguments & { yes: boolean; undo: string | undefined };

const LOG: StoreLog = {
  info() {},
  warn: (_, message) => printWarning(message),
  onLoss: () =>
    printWarning(
      'a miner may have lost records of its signatures, and must sync before mining: start it with --set mining.enabled=false',
    ),
};

/** The database of the node's chain. Throws DATA_NOT_FOUND. */
function chooseDatabase(folder: DataFolder): string {
  const present = [folder.chain, folder.headers].filter((dir) => existsSync(dir));
  if (present.length === 0) {
    throw new WattmeshError({
      code: 'DATA_NOT_FOUND',
      message: `no stored chain in ${folder.root}`,
      remedy: 'specify the data directory with --data-dir',
    });
  }
  if (present.length === 1) return present[0]!;

  // A node that has changed its role has both.
  const { config } = readNodeConfig({ path: folder.config, env: process.env, settings: [] });
  return config.roles.includes('light') ? folder.headers : folder.chain;
}

/** A sole miner may not sign its blocks again, so its chain stops for good unless a peer has them. Throws USAGE. */
async function requireSeveralMiners(folder: DataFolder): Promise<void> {
  const { genesis } = readGenesis(folder.genesis, { development: true });
  if (genesis.miners.length > 1 && (await readStoredMiners(folder.chain, genesis, LOG)).length > 1) return;

  throw usageError(
    'this chain has or began with one miner, and cannot go on if this node has the only copy of its blocks; nothing was changed',
    'if another full node has all the blocks, add --yes to confirm',
  );
}

function describeSigning({ signedUpTo }: Replacement, tipHeight: number): string[] {
  if (signedUpTo <= tipHeight) return [];
  return [`This miner signs no block until other nodes have supplied block ${signedUpTo}.`];
}

function describeCheckpoint(folder: DataFolder): string[] {
  const checkpoint = readLastStart(folder)?.checkpoint;
  if (checkpoint === undefined) return [];

  const height = Number.parseInt(checkpoint, 10);
  return [
    `Its last start had a checkpoint at block ${height} (chain.checkpoint). If that block is on the branch that you are leaving, remove or replace the checkpoint first.`,
  ];
}

function describeUndo(folder: DataFolder, { aside, hadChain }: Replacement): string[] {
  if (!hadChain) {
    return [
      `That folder has no chain to go back to. To undo an earlier resync, give --undo the folder that it left in ${dirname(aside)}.`,
    ];
  }
  return [
    'To undo this, stop the node and run:',
    `  wattmesh data resync --undo ${shellWord(aside)} --data-dir ${shellWord(folder.root)}`,
  ];
}

async function setAside(folder: DataFolder, database: string, args: ResyncArguments): Promise<void> {
  // A light node has no blocks that another node could need.
  if (database === folder.chain && !args.yes) await requireSeveralMiners(folder);

  const replacement = await emptyDatabase(database, LOG);
  const { aside } = replacement;
  printResult(args.json, { aside }, () => [
    `The ${replacement.hadChain ? 'stored chain' : 'old database'} is now in ${aside}. Start the node: it downloads the chain from its peers.`,
    database === folder.chain
      ? 'At least one other full node must keep its blocks.'
      : 'Correct the full nodes first, or it may follow the same branch again.',
    ...describeSigning(replacement, 0),
    ...describeCheckpoint(folder),
    ...describeUndo(folder, replacement),
  ]);
}

/** Returns the height of the chain in `earlier`. Throws USAGE if it cannot take the place of `current`. */
async function requireEarlierChain(earlier: string, current: string): Promise<number> {
  const remedy = 'give --undo the folder in which the earlier chain was set aside';
  if (earlier === current) throw usageError(`${earlier} is the chain that the node uses now`, remedy);

  const height = await readStoredHeight(earlier, LOG);
  if (height === null) throw usageError(`no stored chain in ${earlier}`, remedy);

  // Only a rename survives a crash.
  if (statSync(earlier).dev !== statSync(current).dev)
    throw usageError(`${earlier} is on another disk`, `move it into ${dirname(current)} first`);
  return height;
}

async function undo(database: string, path: string, args: ResyncArguments): Promise<void> {
  const earlier = followLinks(resolve(path));
  const height = await requireEarlierChain(earlier, followLinks(database));

  const replacement = await restoreDatabase(database, earlier, LOG);
  const { aside } = replacement;
  printResult(args.json, { aside }, () => [
    `The node has its chain up to block ${height} again, and the one that it had since is in ${aside}. Start the node.`,
    ...describeSigning(replacement, height),
  ]);
}

export function resyncData(args: ResyncArguments): Promise<void> {
  const folder = idleFolderOf(args);
  for (const dir of [folder.chain, folder.headers]) {
    if (finishLastRename(dir))
      printWarning(`the last replacement of ${dir} was interrupted, and is now complete`);
  }

  const database = chooseDatabase(folder);
  return args.undo === undefined ? setAside(folder, database, args) : undo(database, args.undo, args);
}
