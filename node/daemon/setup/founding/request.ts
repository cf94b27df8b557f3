/** Generates a founder's keys and signs its request. */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { HEATING_TYPES } from '../../../chain/protocol/households.ts';
import { PROTOCOL_VERSION } from '../../../chain/protocol/types.ts';
import { rulesOfVersion } from '../../../chain/protocol/versions.ts';
import { registeredHome } from '../../../inputs/community/file/homes.ts';
import { readChainCommunityFile } from '../../../inputs/community/file/read.ts';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { creditLimitOf } from '../../../inputs/community/file/terms.ts';
import { type DataFolder, dataFolder } from '../../../inputs/config/data-folder.ts';
import type { HomeConfig } from '../../../inputs/config/node-config.ts';
import { scaleOfCurrency } from '../../../inputs/tariffs/currencies.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { makeFolders, removeFile } from '../../../platform/files/stand-in.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { findDataFolder, writeAsOwner } from '../as-owner.ts';
import { isInside } from '../backup-record.ts';
import { type PasswordSource, readKeysFile } from '../keys/keys-file.ts';
import { createDataFolder, folderInUse } from '../node-folder.ts';
import { parseAddress } from './address.ts';
import { digestOf, documentText, Terms } from './documents.ts';
import { CREDIT_LIMIT_NANO_EUR } from './parameters.ts';
import { signRequest } from './signatures.ts';

interface RequestOptions {
  community: string;
  member: string;
  address: string | null;
  mines: boolean;
  dataDir: string;
  /** A copy of the request; null: only the one in the data folder. */
  out: string | null;
  password: PasswordSource;
}

/** The position of a name, whatever its Unicode normalisation; -1 if absent. */
export const indexOfName = (list: readonly { name: string }[], wanted: string): number =>
  list.findIndex(({ name }) => name.normalize() === wanted.normalize());

/** The position of a member in the community file at `path`. Throws USAGE. */
export function requireMember({ members }: CommunityFile, path: string, wanted: string): number {
  const index = indexOfName(members, wanted);
  if (index >= 0) return index;

  throw usageError(
    `${path} has no member "${wanted}"`,
    `add it to the file, or use one of: ${members.map(({ name }) => name).join(', ')}`,
  );
}

/** The on-chain home record of a member of the community file, with the default credit limit of `protocol`. */
export function founderHome(
  file: CommunityFile,
  index: number,
  protocol: number = PROTOCOL_VERSION,
): HomeConfig {
  const home = registeredHome(file, index);
  const scale = rulesOfVersion(protocol).hasPricingTerms ? scaleOfCurrency(file.currency) : 1;
  const usualNanoEur = CREDIT_LIMIT_NANO_EUR * BigInt(scale);
  const creditLimitNanoEur = String(creditLimitOf(file, index, usualNanoEur));
  return { ...home, heating: HEATING_TYPES[home.heating]!, creditLimitNanoEur };
}

/** Throws DATA_FILE. */
export function requireNewOutput(path: string): void {
  if (!existsSync(path)) return;
  throw new WattmeshError({
    code: 'DATA_FILE',
    message: `${path} already exists`,
    remedy: 'delete it if it is outdated, or name a new file with --out',
  });
}

const inUse = ({ root }: DataFolder): WattmeshError => folderInUse(`${root} already contains a node`);

/** The keys of an earlier request in this folder, or new ones. */
async function loadOrCreateKeys(folder: DataFolder, password: PasswordSource) {
  if (!existsSync(folder.keys)) {
    const seed = () => randomBytes(32).toString('hex');
    return { peer: seed(), account: seed(), meter: seed(), oracle: seed(), regulator: seed() };
  }

  const { peer, account, meter, oracle, regulator } = (await readKeysFile(folder.keys, password)).keys;
  if (account === null || meter === null || oracle === null || regulator === null) throw inUse(folder);
  return { peer, account, meter, oracle, regulator };
}

/** If the copy `out` cannot be written, no new keys stay behind. */
function saveRequest(
  folder: DataFolder,
  { text, out, newKeys }: { text: string; out: string | null; newKeys: string | null },
): void {
  if (newKeys !== null)
    writeAsOwner(folder.root, () => writeFileAtomic(folder.keys, newKeys, { mode: 0o600, exclusive: true }));

  try {
    if (out !== null) {
      const write = (): void => {
        makeFolders(dirname(out));
        writeFileAtomic(out, text, { exclusive: true });
      };
      writeAsOwner(
        isInside(folder.root, resolve(out)) ? folder.root : findDataFolder(out),
        write,
        () => write,
      );
    }
  } catch (error) {
    if (newKeys !== null) writeAsOwner(folder.root, () => removeFile(folder.keys));
    throw error;
  }

  writeAsOwner(folder.root, () => writeFileAtomic(folder.request, text));
}

/** Throws USAGE, DATA_FOLDER_IN_USE, DATA_FILE and the community file's errors, before writing anything. */
export async function createRequest(options: RequestOptions) {
  const { address, mines, dataDir, out } = options;
  const { file } = readChainCommunityFile(options.community);
  const index = requireMember(file, options.community, options.member);
  if (address !== null && parseAddress(address) === null) {
    throw usageError(
      'invalid --address',
      'give the address that other members dial: /ip4/198.51.100.7/tcp/4001 or /dns4/home.example.org/tcp/4001',
    );
  }

  const folder = dataFolder(dataDir);
  if (existsSync(folder.genesis) || existsSync(folder.config)) throw inUse(folder);
  if (out !== null) requireNewOutput(out);

  const isNew = !existsSync(folder.keys);
  const keys = await loadOrCreateKeys(folder, options.password);
  const { name } = file.members[index]!;
  const terms = Terms.parse(file);
  const home = founderHome(file, index);
  const text = documentText(signRequest({ name, terms, home, mines, address }, keys));

  createDataFolder(dataDir);
  saveRequest(folder, { text, out, newKeys: isNew ? documentText(keys) : null });

  const termsHash = digestOf(terms).toString('hex');
  return { request: out ?? folder.request, keysFile: folder.keys, name, terms, termsHash, home, address };
}
