/** Exports, imports and rotates a node's keys. */

import { randomBytes } from 'node:crypto';
import type { DataFolder } from '../../../inputs/config/data-folder.ts';
import { readGuardedToken } from '../../../inputs/config/folder-secrets.ts';
import type { NodeKeys } from '../../../inputs/config/node-config.ts';
import { readRunningFile } from '../../../inputs/config/running-file.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { clientOf } from '../../rpc/client-pool.ts';
import { writeOutput } from '../as-owner.ts';
import { type KeysFile, publicKeyHex, writeKeysFile } from './keys-file.ts';

export type KeyName = Exclude<keyof NodeKeys, 'nextAccount' | 'extraOracles'>;

/** Never overwrites a file: it may be the only copy of a key. `dataDir` is the folder that the key comes from. */
export function writeNewKeyFile(path: string, text: string, dataDir?: string): void {
  try {
    writeOutput(path, () => writeFileAtomic(path, text, { exclusive: true, mode: 0o600 }), dataDir);
  } catch (cause) {
    if (cause instanceof WattmeshError) throw cause;

    const { code } = cause as NodeJS.ErrnoException;
    throw new WattmeshError({
      code: 'KEYS_FILE',
      message: code === 'EEXIST' ? `${path} already exists` : `${path} cannot be written (${code})`,
      remedy: 'specify a new file in a writable folder',
      details: { path },
      cause,
    });
  }
}

/** The running node's account key and member; null if no node runs on this folder. */
async function fetchRunningKey(
  folder: DataFolder,
): Promise<{ key: string | null; member: string | null } | null> {
  const running = readRunningFile(folder.root);
  if (running === null) return null;

  try {
    return await clientOf({ url: running.url, token: readGuardedToken(folder.root), timeoutMs: 5000 }).call(
      'member_status',
    );
  } catch (error) {
    if (error instanceof WattmeshError && error.code === 'NODE_UNREACHABLE') return null;
    throw error;
  }
}

/** Throws KEYS_FILE if a different key exists and `replace` is false. */
export function storeKey(
  folder: DataFolder,
  file: KeysFile,
  { name, seed, replace }: { name: KeyName; seed: string; replace: boolean },
): void {
  const { keys } = file;
  if ((keys[name] ?? seed) !== seed && !replace) {
    throw new WattmeshError({
      code: 'KEYS_FILE',
      message: `${folder.keys} already has a different ${name} key`,
      remedy: `back it up first: wattmesh key export ${name} --out FILE; then use --replace`,
    });
  }

  writeKeysFile(folder.keys, { ...file, keys: { ...keys, [name]: seed } });
}

/** Creates the next account key, or drops the old one once the running node signs with the new one. */
export async function advanceRotation(folder: DataFolder, file: KeysFile) {
  const { keys } = file;
  const { nextAccount = randomBytes(32).toHex(), ...others } = keys;
  const publicKey = publicKeyHex(nextAccount);

  const now = await fetchRunningKey(folder);
  const isDone = now?.key === publicKey;
  if (isDone) {
    writeKeysFile(folder.keys, { ...file, keys: { ...others, account: nextAccount } });
  } else if (keys.nextAccount === undefined) {
    writeKeysFile(folder.keys, { ...file, keys: { ...keys, nextAccount } });
  }

  return { isDone, publicKey, member: now?.member ?? null };
}
