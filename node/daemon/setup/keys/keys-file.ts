/** A data folder's `keys.json`: plain JSON readable only by its owner, or a password-encrypted keystore. */

import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import * as z from 'zod';
import type { DataFolder } from '../../../inputs/config/data-folder.ts';
import { pauseStart } from '../../../inputs/config/folder-marks.ts';
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import { decryptSecret, encryptSecret, type Kdf, Keystore } from '../../../inputs/config/keystore.ts';
import { readNodeConfig, variableOf } from '../../../inputs/config/layers.ts';
import { type NodeConfig, NodeKeys } from '../../../inputs/config/node-config.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { removeTemporaryFiles, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { replaceAsOwner } from '../as-owner.ts';
import { findPassword, type Password } from './password.ts';

/** Called only if the file is encrypted. */
export type PasswordSource = () => Promise<Password>;

/** Whether a key file is encrypted. Throws CONFIG_MISSING and CONFIG_INVALID. */
export function isKeystoreFile(path: string): boolean {
  return 'crypto' in readJsonFile(path, z.looseObject({}));
}

/**
 * Rejects a plaintext key file that other users can read. This process's group is allowed, because Kubernetes grants it
 * access to a volume's files. A file with another owner is assumed to be mounted, so its mode is not checked.
 */
function requirePrivate(path: string): void {
  if (process.platform === 'win32') return;

  const { mode, uid, gid } = statSync(path);
  const foreign = gid === process.getegid?.() ? 0o007 : 0o077;
  if ((mode & foreign) === 0 || uid !== process.geteuid?.()) return;

  throw new WattmeshError({
    code: 'KEYS_OPEN',
    message: `other users may read the keys in ${path} (mode ${(mode & 0o777).toString(8)})`,
    remedy: `run chmod 600 ${shellWord(path)}; on a shared computer, also replace the keys. If the mode stays, as under /mnt/c in WSL, move the folder to a Linux file system`,
    details: { path },
  });
}

/** The secret of a keystore, and the form of the password that opened it. Throws KEYS_PASSWORD. */
function openKeystore(
  path: string,
  keystore: Keystore,
  given: Password,
): { secret: Uint8Array; password: string } {
  for (const password of new Set([given.text, given.undecoded ?? given.text])) {
    const secret = decryptSecret(keystore, password);
    if (secret !== null) return { secret, password };
  }
  throw new WattmeshError({
    code: 'KEYS_PASSWORD',
    message: `wrong password for ${path}`,
    remedy: 'try again; if the password is correct, the file is corrupt: restore it from a backup',
    details: { path },
  });
}

export interface KeysFile {
  keys: NodeKeys;
  /** Null: the file is plain. */
  password: string | null;
  /** The key derivation function. Preserved on rewrite, so that a low-powered computer keeps its choice. */
  kdf: Kdf;
}

/** Reads a key file as far as that needs no password. Throws CONFIG_MISSING, CONFIG_INVALID and KEYS_OPEN. */
export function loadKeysFile(path: string): { keys: NodeKeys } | { keystore: Keystore } {
  if (isKeystoreFile(path)) return { keystore: readJsonFile(path, Keystore) };

  const keys = readJsonFile(path, NodeKeys);
  requirePrivate(path);
  return { keys };
}

/** Throws as `loadKeysFile`, and KEYS_PASSWORD and the password source's errors. */
export async function readKeysFile(path: string, password: PasswordSource): Promise<KeysFile> {
  const loaded = loadKeysFile(path);
  if ('keys' in loaded) return { keys: loaded.keys, password: null, kdf: 'scrypt' };

  const { keystore } = loaded;
  const opened = openKeystore(path, keystore, await password());
  const text = new TextDecoder().decode(opened.secret);
  return {
    keys: NodeKeys.parse(JSON.parse(text)),
    password: opened.password,
    kdf: keystore.crypto.kdf.function,
  };
}

/** A command's password for a folder's keys: from `file`, else the `keysPasswordFile` setting, else a prompt. */
export function findFolderPassword(folder: DataFolder, file: string | undefined): ReturnType<PasswordSource> {
  const question = `Password for ${folder.keys}: `;
  if (file !== undefined) return findPassword(resolve(file), question);

  // A founder has keys before it has settings.
  const setting = existsSync(folder.config)
    ? readNodeConfig({ path: folder.config, env: process.env, settings: [] }).config.keysPasswordFile
    : process.env[variableOf('keysPasswordFile')];
  return findPassword(setting ? resolve(folder.root, setting) : null, question);
}

/** The keys a node starts with. Throws as `readKeysFile` and `findPassword`. */
export async function readNodeKeys(folder: DataFolder, config: NodeConfig): Promise<NodeKeys> {
  const file = config.keysPasswordFile === undefined ? null : resolve(folder.root, config.keysPasswordFile);
  const read = () => findPassword(file, `Password for ${folder.keys}: `);
  const { keys } = await readKeysFile(
    folder.keys,
    file === null ? () => pauseStart(folder.root, read) : read,
  );
  return keys;
}

export const publicKeyHex = (seedHex: string): string => signerFromSeed(fromHex(seedHex)!).publicKey.toHex();

function formatKeysFile({ keys, password, kdf }: KeysFile): string {
  const text = `${JSON.stringify(keys, null, 2)}\n`;
  if (password === null) return text;

  const keystore = encryptSecret(new TextEncoder().encode(text), password, {
    description: 'keys of a wattmesh node',
    publicKey: publicKeyHex(keys.account ?? keys.peer),
    kdf,
  });
  return `${JSON.stringify(keystore, null, 2)}\n`;
}

/** Writes the keys atomically, encrypted if there is a password. */
export function writeKeysFile(path: string, file: KeysFile): void {
  const text = formatKeysFile(file);

  replaceAsOwner(path, (target) => {
    // An interrupted write may have left the keys unencrypted.
    removeTemporaryFiles(target);
    writeFileAtomic(target, text, { mode: 0o600 });
  });
}

/** Exports one key as a keystore whose secret is the 32-byte seed. */
export function keystoreOfKey(name: string, seedHex: string, password: string, kdf: Kdf): string {
  const keystore = encryptSecret(fromHex(seedHex)!, password, {
    description: `${name} key of a wattmesh node, ed25519`,
    publicKey: publicKeyHex(seedHex),
    kdf,
  });
  return `${JSON.stringify(keystore, null, 2)}\n`;
}

/** The seed in a keystore of one key, hex. Throws KEYS_PASSWORD, CONFIG_MISSING and CONFIG_INVALID. */
export async function readKeystoreOfKey(path: string, password: PasswordSource): Promise<string> {
  const keystore = readJsonFile(path, Keystore);
  const seed = openKeystore(path, keystore, await password()).secret.toHex();
  const isKey = /^[0-9a-f]{64}$/.test(seed);
  if (isKey && (keystore.pubkey === undefined || keystore.pubkey === publicKeyHex(seed))) return seed;

  throw new WattmeshError({
    code: 'CONFIG_INVALID',
    message: `${path} contains no ed25519 key`,
    remedy: 'use a file written by "key export" or "key new"',
    details: { path },
  });
}
