/** The paths that a start opens, and the access that it needs to each. Whatever it tolerates is not listed. */
import { existsSync, readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { awaitsAdmission, type DataFolder } from '../../../inputs/config/data-folder.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { statIfReachable } from '../../../platform/files/folder-owner.ts';
import { ENTER, findRefusal, READ, readJudgedUser, WRITE } from '../../../platform/files/path-access.ts';

export interface Need {
  readonly path: string;
  readonly kind: 'file' | 'folder';
  /** A sum of READ, WRITE and ENTER. */
  readonly rights: number;
  /** Otherwise a missing path is created or done without, or its reader has an error for it. */
  readonly isRequired?: boolean;
}

const ALL = READ | WRITE | ENTER;
/** What is read when a database opens. LevelDB only renames `LOG`, and a database that serves as a lock has no records. */
const LOCK_FILES = /^(CURRENT|MANIFEST-\d+)$/;
const DATA_FILES = /^(CURRENT|MANIFEST-\d+|\d+\.(log|ldb|sst))$/;

const needFile = (path: string, rights: number = READ): Need => ({ path, kind: 'file', rights });
const needFolder = (path: string, rights: number = ALL): Need => ({ path, kind: 'folder', rights });

function listDatabaseNeeds(dir: string, files: RegExp): Need[] {
  const stats = statIfReachable(dir);
  const isListable = stats?.isDirectory() && findRefusal(dir, stats, READ | ENTER) === null;
  const names = isListable ? readdirSync(dir).filter((name) => files.test(name)) : [];

  return [
    needFolder(dir),
    needFile(join(dir, 'LOCK'), READ | WRITE),
    ...names.map((name) => needFile(join(dir, name))),
  ];
}

/** A store is a folder with two databases, one of which serves as its lock. */
function listStoreNeeds(dir: string): Need[] {
  const lock = join(dir, 'lock');
  const data = join(dir, 'data');
  const rights = existsSync(lock) && existsSync(data) ? ENTER : WRITE | ENTER;
  return [
    needFolder(dir, rights),
    ...listDatabaseNeeds(lock, LOCK_FILES),
    ...listDatabaseNeeds(data, DATA_FILES),
  ];
}

function listReadingsNeeds(dir: string): Need[] {
  return [...listDatabaseNeeds(`${dir}.lock`, LOCK_FILES), ...listDatabaseNeeds(dir, DATA_FILES)];
}

function listOutboxNeeds(dir: string): Need[] {
  const [own, ...inner] = listStoreNeeds(dir) as [Need, ...Need[]];
  if (statIfReachable(dir)?.uid !== readJudgedUser()) return [own, ...inner];

  // A start resets the mode of an outbox that its user owns.
  return [needFolder(dir, 0), ...(statIfReachable(`${dir}/.`) ? inner : [])];
}

/** A file that is replaced by a rename needs no rights of its own, unless it is write-protected. */
function needReplaceable(path: string): Need {
  const isProtected = ((statIfReachable(path)?.mode ?? 0o200) & 0o222) === 0;
  return needFile(path, isProtected ? WRITE : 0);
}

/** A file behind a link is created in the folder of the link's target. */
function listTargetNeeds(path: string): Need[] {
  const target = readLinkIfAny(path);
  return target === null ? [] : [{ ...needFolder(dirname(target), WRITE | ENTER), isRequired: true }];
}

function readLinkIfAny(path: string): string | null {
  try {
    return resolve(realpathSync(dirname(path)), readlinkSync(path));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return null;
  }
}

/** A start runs these files. A check must not, least of all as root, so it only tests that they can be read. */
function listPluginNeeds({ root }: DataFolder, { household, policyFile }: NodeConfig): Need[] {
  const strategyFile = household?.negotiation === 'off' ? null : household?.strategyFile;
  return [strategyFile, household?.controllerFile, policyFile].flatMap((name) =>
    name ? [{ ...needFile(resolve(root, name)), isRequired: true }] : [],
  );
}

/** What a start needs before it knows its settings. */
export function listFirstNeeds(folder: DataFolder): Need[] {
  return [
    needFolder(folder.root, WRITE | ENTER),
    needFile(folder.config),
    needFile(folder.keys),
    needFile(awaitsAdmission(folder) ? folder.terms : folder.genesis),
    needFile(folder.log, WRITE),
    needFile(folder.dropped),
    needFile(folder.reorgs),
    needFile(folder.checkpoints),
    needFile(folder.peers),
    needFile(folder.token, 0),
    needReplaceable(folder.running),
    ...[folder.token, folder.running, ...(existsSync(folder.log) ? [] : [folder.log])].flatMap(
      listTargetNeeds,
    ),
    ...listOutboxNeeds(folder.outbox),
  ];
}

export function listConfiguredNeeds(folder: DataFolder, config: NodeConfig): Need[] {
  const { household, metering, feeds, p2p, rpc, homePage } = config;
  const keepsPorts = [metering, p2p, rpc, homePage].some((listener) => listener?.port === 0);
  const homeFiles = [feeds.homeModel, household?.tariffFile].flatMap((name) =>
    name === undefined ? [] : [resolve(folder.root, name)],
  );

  return [
    ...listStoreNeeds(config.roles.includes('light') ? folder.headers : folder.chain),
    ...(metering === null ? [] : listReadingsNeeds(folder.readings)),
    ...(metering === null || metering.broker === 'embedded' ? [] : [needFile(folder.mqttClientId)]),
    ...(household !== null && metering === null ? [needFile(folder.household)] : []),
    ...(keepsPorts ? [needFile(folder.ports)] : []),
    ...(config.dev ? [needFile(folder.copyId)] : []),
    ...homeFiles.map((path) => needFile(path)),
    ...listPluginNeeds(folder, config),
  ];
}
