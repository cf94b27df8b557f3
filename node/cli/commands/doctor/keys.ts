/** The findings of `wattmesh doctor` about the password and the lock of a stopped node's keys. */
import { resolve } from 'node:path';
import { genesisRoot } from '../../../chain/consensus/genesis.ts';
import { identifyNetwork, requireUnlocked } from '../../../daemon/setup/keys/account-key.ts';
import { loadKeysFile, publicKeyHex, readNodeKeys } from '../../../daemon/setup/keys/keys-file.ts';
import { checkNeed } from '../../../daemon/setup/start/access.ts';
import { type DataFolder, dataFolder } from '../../../inputs/config/data-folder.ts';
import type { NodeConfig, NodeKeys } from '../../../inputs/config/node-config.ts';
import { type Owner, statIfReachable } from '../../../platform/files/folder-owner.ts';
import { READ } from '../../../platform/files/path-access.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { type Finding, finding, type Place, toBadFinding } from './checks.ts';
import { type FolderCheck, runFor } from './folder.ts';

/** Null if the file can be read. Reading a pipe or a descriptor would wait, or use up the password. */
function describeUnusable(path: string, dataDir: string): string | null {
  const denied = checkNeed({ path, kind: 'file', rights: READ }, dataDir);
  if (denied !== null) return denied.message;

  const isFile = !/^\/dev\/(fd\/|stdin)/.test(path) && statIfReachable(path)?.isFile();
  return isFile ? null : `there is no file ${path}`;
}

const listAccountKeys = ({ account, nextAccount }: NodeKeys): string[] =>
  [account, nextAccount].flatMap((seed) => (seed ? [publicKeyHex(seed)] : []));

/** `start` may get a password that `doctor` cannot see: from a prompt, an option or a service's credentials. */
async function readAccountKeys(folder: DataFolder, config: NodeConfig, owner: Owner | null) {
  const loaded = runFor(owner, () => loadKeysFile(folder.keys));
  if ('keys' in loaded) return { publicKeys: listAccountKeys(loaded.keys), notes: [] };

  const publicKeys = [loaded.keystore.pubkey ?? []].flat();
  if (config.keysPasswordFile === undefined) return { publicKeys, notes: [] };

  const path = resolve(folder.root, config.keysPasswordFile);
  const unusable = runFor(owner, () => describeUnusable(path, folder.root));
  if (unusable === null)
    return { publicKeys: listAccountKeys(await readNodeKeys(folder, config)), notes: [] };

  const remedy = 'correct that, unless the node gets its password in another way';
  return { publicKeys, notes: [finding('keys', 'note', `the password was not tried: ${unusable}`, remedy)] };
}

export async function checkKeyUse({ dataDir }: Place, files: FolderCheck): Promise<Finding[]> {
  const { config, genesis, owner } = files;
  if (config === null || genesis === null || files.folder.state === 'bad') return [];

  const folder = dataFolder(dataDir);
  try {
    const { publicKeys, notes } = await readAccountKeys(folder, config, owner);
    const root = genesisRoot(genesis);
    const network = runFor(owner, () => identifyNetwork(root, config.dev ? folder.copyId : null));

    for (const key of publicKeys) await requireUnlocked(fromHex(key) ?? new Uint8Array(), network);
    return notes;
  } catch (error) {
    return [toBadFinding('keys', error)];
  }
}
