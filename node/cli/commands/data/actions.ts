/** What `wattmesh data` does; loaded when it is called. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import * as z from 'zod';
import { type DataFolder, dataFolder } from '../../../config/data-folder.ts';
import { readJsonFile } from '../../../config/json-file.ts';
import { readNodeConfig } from '../../../config/layers.ts';
import { createFiles, writeFileAtomic } from '../../../files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../../files/read-file.ts';
import { readingsSiblings } from '../../../metering/mqtt/open-readings.ts';
import type { StoredReading } from '../../../metering/mqtt/reading.ts';
import { openReadingStore } from '../../../metering/mqtt/reading-store.ts';
import { isKeystoreFile } from '../../../services/keys/keys-file.ts';
import { meterSources } from '../../../services/member/metering.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { printNote, printResult, tableLines } from '../../output.ts';
import { defaultDataDir } from '../../paths.ts';
import { stoppedFolder } from '../lesson/folder.ts';

interface FolderArguments {
  dataDir: string | undefined;
  json: boolean;
}

const folderOf = ({ dataDir }: FolderArguments): DataFolder =>
  dataFolder(resolve(dataDir ?? defaultDataDir()));
/** Throws NODE_RUNNING. */
const idleFolderOf = ({ dataDir }: FolderArguments): DataFolder =>
  dataFolder(stoppedFolder({ 'data-dir': dataDir ?? defaultDataDir(), node: undefined, dir: undefined }));

const CONTENT = [
  ['readings', 'each reading of the meters', 'metering.keepDays days'],
  ['household', 'state of the simulated household', 'until deleted'],
  ['sealed', 'sealed orders until they are shown', 'until the first order after their step'],
  ['config', 'settings, among them what the household says of itself', 'until deleted'],
  ['keys', 'secrets', 'until deleted'],
  ['dropped', 'ids of transactions that no block took, with the reason', 'the newest 4096 at least'],
  ['log', 'what the node did, with ids and addresses of peers', 'until rotated'],
  ['chain', 'the chain, the same on every node', 'until deleted'],
] as const satisfies readonly (readonly [keyof DataFolder, string, string])[];

function bytesOf(path: string): number {
  if (!existsSync(path)) return 0;
  const stat = statSync(path);
  if (!stat.isDirectory()) return stat.size;
  return readdirSync(path).reduce((sum, name) => sum + bytesOf(join(path, name)), 0);
}

export function listData(args: FolderArguments): void {
  const folder = folderOf(args);
  const rows = CONTENT.map(([name, what, kept]) => ({
    path: folder[name],
    bytes: bytesOf(folder[name]),
    what,
    kept,
  }));
  printResult(args.json, rows, () =>
    tableLines(
      ['PATH', '>BYTES', 'HOLDS', 'KEPT'],
      rows.map(({ path, bytes, what, kept }) => [path, String(bytes), what, kept]),
    ),
  );
}

/** Every reading of a folder's meters, read from a copy: opening the store may mend it. */
async function readingsOf(folder: DataFolder): Promise<Record<string, StoredReading[]>> {
  const { config } = readNodeConfig({ path: folder.config, env: {}, settings: [] });
  if (config.metering === null || !existsSync(folder.readings)) return {};
  const meters = meterSources(config, config.metering, null).map(({ meterId }) => meterId);
  const copy = mkdtempSync(join(tmpdir(), 'wattmesh-readings-'));
  try {
    const dir = join(copy, 'readings');
    cpSync(folder.readings, dir, { recursive: true, dereference: true });
    const log = { info() {}, warn: (_: object, message: string) => printNote(`warning: ${message}`) };
    const store = await openReadingStore({
      dir,
      meters,
      log,
      nowMs: Date.now,
      monotonicMs: () => performance.now(),
    });
    try {
      const found: Record<string, StoredReading[]> = {};
      for (const id of meters) {
        found[id] = [];
        for await (const reading of store.readings(id, { after: -1 })) found[id].push(reading);
      }
      return found;
    } finally {
      await store.close();
    }
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** Never over another file. Throws DATA_FILE. */
function writeNew(path: string, value: unknown): void {
  try {
    writeFileAtomic(path, `${JSON.stringify(value, null, 2)}\n`, { exclusive: true, mode: 0o600 });
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'EEXIST') throw cause;
    throw new WattmeshError({
      code: 'DATA_FILE',
      message: `${path} is there already`,
      remedy: 'name a new file with --out',
      cause,
    });
  }
}

export async function exportData(args: FolderArguments & { out: string }): Promise<void> {
  const folder = idleFolderOf(args);
  const { config } = readNodeConfig({ path: folder.config, env: {}, settings: [] });
  const state = existsSync(folder.household) ? JSON.parse(readFileSync(folder.household, 'utf8')) : null;
  const readings = await readingsOf(folder);
  const path = resolve(args.out);
  writeNew(path, { name: config.name, household: config.household, state, readings });
  const count = Object.values(readings).reduce((sum, list) => sum + list.length, 0);
  printResult(args.json, { path, readings: count }, () => [`${path}: settings, state and ${count} readings`]);
}

export function deleteData(
  args: FolderArguments & { what: 'readings' | 'log' | 'everything'; yes: boolean },
): void {
  const folder = idleFolderOf(args);
  const path = args.what === 'everything' ? folder.root : folder[args.what];
  if (args.what === 'everything' && !existsSync(folder.genesis)) {
    throw new WattmeshError({
      code: 'DATA_NOT_FOUND',
      message: `${path} holds no node`,
      remedy: 'name its folder with --data-dir',
    });
  }
  if (!args.yes) {
    throw new WattmeshError({
      code: 'USAGE',
      message: `${path} would be deleted for good`,
      remedy: `to do so, add --yes${args.what === 'everything' ? '; keep the member first: wattmesh data backup' : ''}`,
    });
  }
  const siblings = args.what === 'readings' ? readingsSiblings(path) : [];
  for (const target of [...siblings, path]) rmSync(target, { recursive: true, force: true });
  printResult(args.json, { deleted: path }, () => [`${path} is deleted. What is on the chain stays there.`]);
}

/** What `backup` writes; each file as it stands. */
const Backup = z.strictObject({
  format: z.literal('wattmesh-backup'),
  version: z.literal(1),
  genesis: z.string(),
  config: z.string(),
  keys: z.string(),
});
const SAVED = ['genesis', 'config', 'keys'] as const;

export function backupData(args: FolderArguments & { out: string }): void {
  const folder = folderOf(args);
  const [genesis, config, keys] = SAVED.map((name) => readTextFile(folder[name], MAX_BYTES.document));
  const isEncrypted = isKeystoreFile(folder.keys);
  const path = resolve(args.out);
  writeNew(path, { format: 'wattmesh-backup', version: 1, genesis, config, keys } satisfies Record<
    string,
    unknown
  >);
  printResult(args.json, { path, encrypted: isEncrypted }, () => [
    `${path} is the member: keep it apart from this computer.`,
    isEncrypted
      ? 'Its keys are under the password of keys.json, which is not in it.'
      : 'Its keys are in the clear. Better: wattmesh key encrypt, then again.',
  ]);
}

export function restoreData(args: FolderArguments & { file: string }): void {
  const folder = folderOf(args);
  const backup = readJsonFile(resolve(args.file), Backup, MAX_BYTES.records);
  if (existsSync(folder.genesis) || existsSync(folder.keys)) {
    throw new WattmeshError({
      code: 'DATA_FOLDER_IN_USE',
      message: `${folder.root} already holds a node`,
      remedy: 'choose an empty folder with --data-dir',
    });
  }
  mkdirSync(folder.root, { recursive: true, mode: 0o700 });
  createFiles(SAVED.map((name) => ({ path: folder[name], text: backup[name], mode: 0o600 })));
  const { config } = readNodeConfig({ path: folder.config, env: {}, settings: [] });
  const isMiner = config.roles.includes('miner');
  const start = `wattmesh start --data-dir ${folder.root}`;
  printResult(args.json, { path: folder.root, miner: isMiner }, () => [
    `${folder.root} is ready. Two nodes must never run with these keys.`,
    ...(isMiner
      ? [
          'It mined before, and what it signed is not in the backup: let it hear that first.',
          `${start} --set mining.enabled=false`,
          `wattmesh mine start --data-dir ${folder.root}    # when "wattmesh status" says ready`,
        ]
      : [start]),
  ]);
}
