/** Finds the local testnet that a data folder belongs to or has joined, and that testnet's regulator. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  currentTestnet,
  listFolder,
  listTestnetFolders,
  resolveLinks,
} from '../../testnet/launcher/locate.ts';
import { manifestPath, nodeFolder } from '../inputs/community/folder.ts';
import { dataFolder } from '../inputs/config/data-folder.ts';
import { MAX_BYTES, readTextFile } from '../platform/files/read-file.ts';

/** Null if the file is missing or damaged. These lookups only improve a hint, and must not hide its error. */
function readJson(path: string): Record<string, unknown> | null {
  try {
    return JSON.parse(readTextFile(path, MAX_BYTES.document));
  } catch {
    return null;
  }
}

const readKeys = (dataDir: string) => readJson(dataFolder(dataDir).keys);
const readGenesisText = (dataDir: string) => JSON.stringify(readJson(dataFolder(dataDir).genesis));
const listNodes = (dir: string) => (existsSync(manifestPath(dir)) ? listFolder(join(dir, 'nodes')) : []);

/**
 * Null if the keys cannot be read, as in a folder that only supplies a token. `isUsed`: the typed command signs with
 * the folder's regulator key.
 */
function lacksRegulatorKey(dataDir: string, isUsed: boolean): boolean | null {
  const keys = readKeys(dataDir);
  if (keys === null) return null;

  // Encrypted keys do not show what they hold, and every founder has a regulator key, even one that the chain lacks.
  const folder = dataFolder(dataDir);
  const mayBeSpare = Boolean(keys.regulator) && existsSync(folder.request) && !isUsed;
  if (!('crypto' in keys) && !mayBeSpare) return !keys.regulator;

  const roles = readJson(folder.config)?.roles;
  return Array.isArray(roles) && !roles.includes('regulator');
}

function findTestnet(dataDir: string, typedDir?: string): string | undefined {
  const genesis = readGenesisText(dataDir);
  if (genesis === 'null') return undefined;

  // A copy of a testnet has the same genesis, so the likeliest folders come first.
  const likely = [join(dataDir, '..', '..'), typedDir ?? currentTestnet() ?? []].flat().map(resolveLinks);
  return [...likely, ...listTestnetFolders()].find((dir) => {
    const first = listNodes(dir).find((name) => existsSync(dataFolder(nodeFolder(dir, name)).genesis));
    return first !== undefined && readGenesisText(nodeFolder(dir, first)) === genesis;
  });
}

/** The value of `--dir` for the folder's testnet; undefined if it has none, or that is the default. */
function findTestnetOption(dataDir: string): string | undefined {
  const dir = findTestnet(dataDir);
  const current = currentTestnet();
  return current !== null && dir === resolveLinks(current) ? undefined : dir;
}

/** The name of the node with the regulator's key; null outside a testnet. */
function findRegulatorNode(dataDir: string, typedDir: string | undefined): string | null {
  const dir = findTestnet(dataDir, typedDir);
  if (dir === undefined) return null;

  return listNodes(dir).find((name) => readKeys(nodeFolder(dir, name))?.regulator) ?? null;
}

/** Reads nothing until a printed command needs it. `typedDir` is the value of `--dir`. */
export function openFolder(path: string, typedDir: string | undefined) {
  return {
    path,
    lacksRegulatorKey: (isUsed: boolean) => lacksRegulatorKey(path, isUsed),
    findTestnetOption: () => findTestnetOption(path),
    findRegulatorNode: () => findRegulatorNode(path, typedDir),
  };
}

export type SelectedFolder = ReturnType<typeof openFolder>;
