/** Creates a node's data folder: genesis, configuration and keys. */

import { existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { hasher as installed, setHasher } from '@chainsafe/persistent-merkle-tree';
import { hasher } from '@chainsafe/persistent-merkle-tree/hasher/as-sha256';
import { createGenesisBlock, createGenesisState, requireGenesis } from '../../chain/consensus/genesis.ts';
import { genesisToJson } from '../../chain/protocol/genesis-file.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import type { NodeConfig, NodeKeys } from '../../inputs/config/node-config.ts';
import { createFiles } from '../../platform/files/atomic-write.ts';
import { restrictToOwner } from '../../platform/files/private-folder.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { writeAsOwner } from './as-owner.ts';

/** The text of `genesis.json`: the genesis with the nonce of its block. Throws the genesis rule that is broken. */
export function genesisFileText(genesis: Genesis, options: { development: boolean }): string {
  requireGenesis(genesis, options);
  // The library's default hasher is too slow for the nonce search. A faster one that is already installed is kept.
  if (installed.name === 'noble') setHasher(hasher);
  const block = createGenesisBlock(genesis, createGenesisState(genesis));
  return genesisToJson({ genesis, nonce: block.signedHeader.header.nonce });
}

export interface NodeFiles {
  genesis: string;
  config: NodeConfig;
  keys: NodeKeys;
}

/** Creates an empty data folder that only its owner can enter, or restricts one as a start does. */
export function createDataFolder(root: string): void {
  // The parents keep the usual mode, so that the folder can still be given to a service's user.
  if (!existsSync(dirname(root))) mkdirSync(dirname(root), { recursive: true });
  mkdirSync(root, { recursive: true, mode: 0o700 });
  writeAsOwner(root, () => restrictToOwner(root));
}

/** Creates a data folder. Throws DATA_FOLDER_IN_USE if it already contains a node. */
export function writeNodeFolder(root: string, files: NodeFiles): void {
  const folder = dataFolder(root);
  createDataFolder(root);

  try {
    writeAsOwner(root, () =>
      createFiles([
        { path: folder.genesis, text: files.genesis },
        { path: folder.config, text: jsonText(files.config) },
        { path: folder.keys, text: jsonText(files.keys), mode: 0o600 },
      ]),
    );
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'EEXIST') throw cause;
    throw new WattmeshError({
      code: 'DATA_FOLDER_IN_USE',
      message: `${root} already contains a node`,
      remedy: 'choose an empty folder, or start the existing node',
      details: { path: root },
      cause,
    });
  }
}

export const jsonText = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

export function folderInUse(message: string): WattmeshError {
  const remedy = 'choose an empty folder with --data-dir';
  return new WattmeshError({ code: 'DATA_FOLDER_IN_USE', message, remedy });
}
