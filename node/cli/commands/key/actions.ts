/** Implements `wattmesh key`; loaded on demand. */
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import {
  findFolderPassword,
  type KeysFile,
  keystoreOfKey,
  publicKeyHex,
  readKeysFile,
  readKeystoreOfKey,
  writeKeysFile,
} from '../../../daemon/setup/keys/keys-file.ts';
import {
  advanceRotation,
  type KeyName,
  storeKey,
  writeNewKeyFile,
} from '../../../daemon/setup/keys/manage.ts';
import { findPassword } from '../../../daemon/setup/keys/password.ts';
import { type DataFolder, dataFolder } from '../../../inputs/config/data-folder.ts';
import type { Kdf } from '../../../inputs/config/keystore.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { printResult } from '../../output.ts';
import { resolveDataDir } from '../../paths.ts';

interface FolderArguments {
  dataDir: string | undefined;
  passwordFile: string | undefined;
  json: boolean;
}

const USED_FOR: Record<KeyName, string> = {
  peer: 'identity among peers',
  account: 'orders, trades, blocks',
  meter: 'readings',
  oracle: 'observations',
  regulator: 'decrees of the regulator',
  feeder: 'readings of the feeder',
};
const KEY_NAMES = Object.keys(USED_FOR) as KeyName[];

const fileOf = (path: string | undefined): string | null => (path === undefined ? null : resolve(path));

/** Opens a folder's keys. Prompts for the password if one is needed and no password file is given or set. */
export async function openKeys({
  dataDir,
  passwordFile,
}: Pick<FolderArguments, 'dataDir' | 'passwordFile'>): Promise<KeysFile & { folder: DataFolder }> {
  const folder = dataFolder(resolveDataDir(dataDir));
  return { folder, ...(await readKeysFile(folder.keys, () => findFolderPassword(folder, passwordFile))) };
}

/** Reads a new password; one typed at the prompt must be confirmed. Throws KEYS_PASSWORD_DIFFERS. */
async function newPassword(file: string | undefined, what: string): Promise<string> {
  const { text: password } = await findPassword(fileOf(file), `New password for ${what}: `);
  if (file !== undefined || password === (await findPassword(null, 'Confirm password: ')).text)
    return password;
  throw new WattmeshError({
    code: 'KEYS_PASSWORD_DIFFERS',
    message: 'passwords do not match',
    remedy: 'nothing was changed; run the command again',
  });
}

export async function listKeys(args: FolderArguments): Promise<void> {
  const { keys, password, folder } = await openKeys(args);
  const rows = KEY_NAMES.flatMap((name) => {
    const seed = keys[name] ?? null;
    return seed === null ? [] : [{ name, publicKey: publicKeyHex(seed), usedFor: USED_FOR[name] }];
  });
  const next = keys.nextAccount === undefined ? null : publicKeyHex(keys.nextAccount);
  const isEncrypted = password !== null;
  printResult(args.json, { encrypted: isEncrypted, keys: rows, nextAccount: next }, () => [
    ...tableLines(
      ['KEY', 'PUBLIC KEY', 'SIGNS'],
      rows.map(({ name, publicKey, usedFor }) => [name, publicKey, usedFor]),
    ),
    ...(next === null ? [] : [`Awaiting regulator approval: ${next}; see: wattmesh key rotate`]),
    isEncrypted
      ? `${folder.keys} is encrypted.`
      : `${folder.keys} is unencrypted; encrypt it: wattmesh key encrypt`,
  ]);
}

interface OutArguments {
  out: string;
  keyPasswordFile: string | undefined;
  kdf: Kdf;
  json: boolean;
}

async function writeKey(name: string, seedHex: string, args: OutArguments, dataDir?: string): Promise<void> {
  const path = resolve(args.out);
  const password = await newPassword(args.keyPasswordFile, path);
  writeNewKeyFile(path, keystoreOfKey(name, seedHex, password, args.kdf), dataDir);
  const publicKey = publicKeyHex(seedHex);
  printResult(args.json, { path, publicKey }, () => [`Saved key ${publicKey} to ${path}`]);
}

export function newKey(args: OutArguments): Promise<void> {
  return writeKey('new', randomBytes(32).toHex(), args);
}

export async function exportKey(args: FolderArguments & OutArguments & { name: KeyName }): Promise<void> {
  const { keys, folder } = await openKeys(args);
  const seed = keys[args.name] ?? null;
  if (seed !== null) return writeKey(args.name, seed, args, folder.root);
  throw new WattmeshError({
    code: 'KEY_NOT_FOUND',
    message: `${folder.keys} has no ${args.name} key`,
    remedy: 'list the available keys: wattmesh key list',
  });
}

interface ImportArguments extends FolderArguments {
  name: KeyName;
  file: string;
  keyPasswordFile: string | undefined;
  replace: boolean;
}

export async function importKey(args: ImportArguments): Promise<void> {
  const { folder, ...file } = await openKeys(args);
  const { name } = args;
  const path = resolve(args.file);
  const seed = await readKeystoreOfKey(path, () =>
    findPassword(fileOf(args.keyPasswordFile), `Password for ${path}: `),
  );
  storeKey(folder, file, { name, seed, replace: args.replace });
  const publicKey = publicKeyHex(seed);
  printResult(args.json, { name, publicKey }, () => [
    `The ${name} key will be ${publicKey} when the node next starts.`,
  ]);
}

export async function encryptKeys(
  args: FolderArguments & { newPasswordFile: string | undefined; kdf: Kdf },
): Promise<void> {
  const { folder, keys } = await openKeys(args);
  const password = await newPassword(args.newPasswordFile, folder.keys);
  writeKeysFile(folder.keys, { keys, password, kdf: args.kdf });
  printResult(args.json, { path: folder.keys, encrypted: true }, () => [
    `${folder.keys} is encrypted. Store the password separately: the keys cannot be recovered without it.`,
    'The node prompts for it at startup. To start unattended: wattmesh start --password-file FILE',
  ]);
}

export async function decryptKeys(args: FolderArguments): Promise<void> {
  const { folder, ...file } = await openKeys(args);
  writeKeysFile(folder.keys, { ...file, password: null });
  printResult(args.json, { path: folder.keys, encrypted: false }, () => [
    `${folder.keys} is now unencrypted and readable only by you.`,
  ]);
}

export async function rotateKey(args: FolderArguments): Promise<void> {
  const { folder, ...file } = await openKeys(args);
  const { isDone, publicKey, member } = await advanceRotation(folder, file);
  if (isDone) {
    printResult(args.json, { status: 'done', publicKey }, () => [
      `The node signs with ${publicKey}; the old key was removed from ${folder.keys}.`,
    ]);
    return;
  }
  printResult(args.json, { status: 'waiting', publicKey }, () => [
    `The new key is ${publicKey}. The old key stays valid until the regulator's rotation takes effect.`,
    '1. Restart the node once, so that it loads the new key. It then changes keys when the chain does.',
    `2. If the node mines, a regulator first has this take effect: wattmesh regulator miner rekey ${member ?? 'MEMBER'} ${publicKey}`,
    `3. A regulator runs: wattmesh regulator rotate-key ${member ?? 'MEMBER'} ${publicKey}`,
    '4. Once that is in force, run "wattmesh key rotate" again to remove the old key, and make a new backup.',
  ]);
}
