/** The findings of `wattmesh doctor` about the files that `start` opens. Root judges them for the folder's owner. */
import { existsSync, statSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { loadKeysFile } from '../../../daemon/setup/keys/keys-file.ts';
import {
  checkNeed,
  explainPathError,
  findAccessProblem,
  findVisible,
} from '../../../daemon/setup/start/access.ts';
import { listInputChecks } from '../../../daemon/setup/start/inputs.ts';
import { readGenesis } from '../../../daemon/store/chain/open-chain.ts';
import { awaitsAdmission, type DataFolder, dataFolder } from '../../../inputs/config/data-folder.ts';
import { readNodeConfig } from '../../../inputs/config/layers.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { pickReadOptions } from '../../../inputs/feeds/wholesale/options.ts';
import { actAs, findOtherOwner, nameOwner, type Owner } from '../../../platform/files/folder-owner.ts';
import { ENTER, judgeByModes, READ, WRITE } from '../../../platform/files/path-access.ts';
import { isOpenToOthers } from '../../../platform/files/private-folder.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { type Finding, finding, type Place, toBadFinding } from './checks.ts';

export interface FolderCheck {
  /** The user for whom root judges the files. */
  owner: Owner | null;
  /** About the access to the folder and its keys. */
  folder: Finding;
  /** About the content of the settings and of the other files. */
  findings: Finding[];
  /** These two are null if they are missing or invalid. */
  config: NodeConfig | null;
  genesis: Genesis | null;
}

export function runFor<T>(owner: Owner | null, action: () => T): T {
  if (owner === null) return action();
  return owner.canAct ? actAs(owner, action) : judgeByModes(owner.uid, action);
}

/** Null if this user may write to the folder, or create it. */
const findWriteProblem = (dataDir: string) =>
  checkNeed({ path: findVisible(dataDir), kind: 'folder', rights: WRITE | ENTER }, dataDir);

export const isWritable = (dataDir: string): boolean => findWriteProblem(dataDir) === null;

function checkKeys({ keys }: DataFolder, platform: NodeJS.Platform): Finding {
  if (!existsSync(keys)) {
    const remedy = 'restore it from a backup; the member account is inaccessible without it';
    return finding('folder', 'bad', `${keys} is missing`, remedy);
  }

  try {
    loadKeysFile(keys);
  } catch (error) {
    return toBadFinding('folder', error);
  }

  // Windows uses access control lists; the mode that Node reports there is the same for every user.
  if (platform === 'win32') {
    const remedy = `confirm that only you can read it: icacls "${keys}"`;
    return finding('folder', 'note', `access to ${keys} is not checked on Windows`, remedy);
  }

  const mode = statSync(keys).mode & 0o777;
  return finding(
    'folder',
    (mode & 0o077) === 0 ? 'ok' : 'note',
    `${keys} has mode ${mode.toString(8).padStart(4, '0')}`,
    `restrict access: chmod 600 ${shellWord(keys)}`,
  );
}

/** A start closes the folder by itself, unless another user owns it or it is a home folder. */
function checkPrivacy({ root }: DataFolder): Finding[] {
  if (!isOpenToOthers(root)) return [];

  const mode = (statSync(root).mode & 0o777).toString(8).padStart(4, '0');
  const detail = `other users can read the chain and readings in ${root} (mode ${mode})`;
  const remedy = `give the node a folder of its own, or as its owner run: chmod 700 ${shellWord(root)}`;
  return [finding('privacy', 'note', detail, remedy)];
}

/** A folder without a node is no failure: the check of a new machine comes before `init`. */
function checkUnusedFolder({ root, request }: DataFolder): Finding {
  const problem = checkNeed({ path: root, kind: 'folder', rights: 0 }, root) ?? findWriteProblem(root);
  if (problem !== null) return toBadFinding('folder', problem);

  const remedy = existsSync(request)
    ? `accept the founding file: wattmesh genesis accept founding.json --data-dir ${shellWord(root)}`
    : `initialise it: wattmesh init --data-dir ${shellWord(root)}`;
  return finding('folder', 'note', `${root} is not initialised`, remedy);
}

function readFolder({ dataDir, env }: Place, platform: NodeJS.Platform): Omit<FolderCheck, 'owner'> {
  const folder = dataFolder(dataDir);
  if (![folder.genesis, folder.terms, folder.config].some(existsSync))
    return { folder: checkUnusedFolder(folder), findings: [], config: null, genesis: null };

  const findings: Finding[] = [];
  const tryReading = <T>(name: string, read: () => T): T | null => {
    try {
      return read();
    } catch (error) {
      findings.push(toBadFinding(name, explainPathError(error, folder, null)));
      return null;
    }
  };

  const layers = { path: folder.config, env, settings: [] };
  const config = tryReading('settings', () => readNodeConfig(layers).config);
  const settings = config === null ? [] : [finding('settings', 'ok', `${folder.config} is valid`)];

  // A reader would only repeat that it was denied its file, and with a worse remedy.
  const denied = findAccessProblem(folder, config);
  if (denied !== null)
    return { folder: toBadFinding('folder', denied), findings: settings, config, genesis: null };

  const keys = checkKeys(folder, platform);
  if (config === null) return { folder: keys, findings, config, genesis: null };

  const genesis = awaitsAdmission(folder)
    ? null
    : tryReading('genesis', () => readGenesis(folder.genesis, { development: config.dev }).genesis);
  for (const check of listInputChecks(folder, config, genesis)) tryReading('files', check);

  return { folder: keys, findings: [...checkPrivacy(folder), ...settings, ...findings], config, genesis };
}

export function checkFolder(place: Place, platform = process.platform): FolderCheck {
  const owner = findOtherOwner(place.dataDir);
  const result = { owner, ...runFor(owner, () => readFolder(place, platform)) };
  if (owner === null || owner.canAct) return result;

  const detail = `the files were judged only by their modes, because root cannot act as their owner, user ${nameOwner(owner)}, here`;
  return {
    ...result,
    findings: [finding('files', 'note', detail, 'run this command as that user'), ...result.findings],
  };
}

/** Only an oracle does not start without its price file. */
export async function checkPriceFile(
  { dataDir }: Place,
  { feeds, oracle }: NodeConfig,
  { owner, isRunning }: { owner: Owner | null; isRunning: boolean },
): Promise<Finding[]> {
  if (oracle === null || feeds.prices === null || feeds.dayAhead !== undefined) return [];

  // A relative path starts at the node's working directory, which for a service is the data folder.
  const path =
    [resolve(feeds.prices), resolve(dataDir, feeds.prices)].find(existsSync) ?? resolve(feeds.prices);
  if (isRunning && !isAbsolute(feeds.prices) && !existsSync(path)) {
    const detail = `not checked: ${feeds.prices} is relative to the folder in which the node was started`;
    return [finding('files', 'note', detail, 'give feeds.prices as an absolute path')];
  }

  const denied = runFor(owner, () => checkNeed({ path, kind: 'file', rights: READ }, dataDir));
  if (denied !== null) return [toBadFinding('files', denied)];

  const { loadWholesaleFile } = await import('../../../inputs/feeds/wholesale/load.ts');
  try {
    await loadWholesaleFile(path, pickReadOptions(feeds));
    return [];
  } catch (error) {
    return [toBadFinding('files', error)];
  }
}
