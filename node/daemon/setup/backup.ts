/** Backs up and restores what peers cannot supply: keys, settings, the register and the billing folder. */

import { existsSync, readFileSync, readSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import * as z from 'zod';
import { awaitsAdmission, type DataFolder } from '../../inputs/config/data-folder.ts';
import { JsonTextError } from '../../inputs/config/json-text.ts';
import { parseLargeJson5 } from '../../inputs/config/large-json.ts';
import { readNodeConfig } from '../../inputs/config/layers.ts';
import { createFiles } from '../../platform/files/atomic-write.ts';
import { openFile } from '../../platform/files/open-file.ts';
import { decodeText, MAX_BYTES, MIB, readTextFile, rethrowTooLarge } from '../../platform/files/read-file.ts';
import { makeFolders } from '../../platform/files/stand-in.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { closedMonths } from '../store/closed-months.ts';
import { createInClosedSubfolders, createOwnerReader, writeAsOwner, writeOutput } from './as-owner.ts';
import { type Digests, digestOf, isInside, listFiles, recordBackup, relativeName } from './backup-record.ts';
import { writeNewJson } from './folder-data.ts';
import { isKeystoreFile } from './keys/keys-file.ts';
import { folderInUse } from './node-folder.ts';

/** Version 2 adds `billing`. A backup without it is written as version 1; every release restores one without `home`. */
const Backup = z
  .strictObject({
    format: z.literal('wattmesh-backup'),
    version: z.literal([1, 2]),
    genesis: z.string().optional(),
    terms: z.string().optional(),
    config: z.string(),
    keys: z.string(),
    upgrade: z.string().optional(),
    checkpoints: z.string().optional(),
    register: z.string().optional(),
    /** The home's model and tariff files that the settings refer to, keyed by path relative to the data folder. */
    home: z.record(z.string(), z.string()).optional(),
    /** Base64 of the gzipped content, by path relative to the billing folder. */
    billing: z.record(z.string(), z.string()).optional(),
  })
  .refine(({ genesis, terms }) => (genesis ?? terms) !== undefined, {
    path: ['genesis'],
    message: 'missing',
  });
const SAVED_IF_PRESENT = ['upgrade', 'checkpoints', 'register'] as const;

export interface BackupContents {
  readonly hasRegister: boolean;
  readonly billingFiles: number;
  /** `YYYY-MM`, in order. */
  readonly closedMonths: readonly string[];
}

interface BackupOptions {
  readonly withBilling: boolean;
  readonly warn: (message: string) => void;
  /** The size above which `restoreBackup` could not read the file. */
  readonly maxBytes?: number;
}

/** Throws DATA_FILE as soon as the result would exceed `maxBytes`. */
function packBilling(
  folder: DataFolder,
  read: (path: string) => Buffer,
  { maxBytes, warn }: { maxBytes: number; warn: BackupOptions['warn'] },
): [name: string, content: string][] {
  const { files, brokenLinks } = listFiles(folder.billing);
  for (const link of brokenLinks)
    warn(`${link} is not in the backup: it is a link to a missing file or drive`);

  let bytes = 0;
  return files.map((path) => {
    const entry: [string, string] = [
      relativeName(folder.billing, path),
      gzipSync(read(path)).toString('base64'),
    ];

    bytes += Buffer.byteLength(JSON.stringify(entry, null, 4));
    if (bytes <= maxBytes) return entry;
    throw new WattmeshError({
      code: 'DATA_FILE',
      message: `${folder.billing} does not fit into a backup, which holds at most ${MAX_BYTES.records / MIB} MiB`,
      remedy: 'back up with --no-billing, and copy that folder separately',
    });
  });
}

/** Invalid settings must not prevent a backup of the keys. */
function homeFilesOf(folder: DataFolder, warn: BackupOptions['warn']): (string | undefined)[] {
  try {
    const { feeds, household } = readNodeConfig({ path: folder.config, env: {}, settings: [] }).config;
    return [feeds.homeModel, household?.tariffFile];
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    warn(`files that the settings name are not in the backup: ${error.message}`);
    return [];
  }
}

/** The node does not start without these files. */
function packHome(folder: DataFolder, read: (path: string) => Buffer, warn: BackupOptions['warn']) {
  const entries = homeFilesOf(folder, warn).flatMap((name) => {
    if (name === undefined) return [];

    const path = resolve(folder.root, name);
    if (isInside(folder.root, path) && existsSync(path))
      return [[relativeName(folder.root, path), decodeText(read(path)).text] as const];

    warn(`${path} is not in the backup: it is missing, or outside the data folder`);
    return [];
  });

  return entries.length === 0 ? {} : { home: Object.fromEntries(entries) };
}

function damagedEntry(backupPath: string, problem: string, cause?: unknown): WattmeshError {
  const remedy = 'restore another copy, or delete that line from the file to restore the rest';
  return new WattmeshError({
    code: 'DATA_FILE',
    message: `${backupPath} is damaged at ${problem}`,
    remedy,
    cause,
  });
}

/** Throws DATA_FILE. */
function unpackHome(folder: DataFolder, backupPath: string, home: Record<string, string> = {}) {
  return Object.entries(home).map(([name, text]) => {
    const path = resolve(folder.root, name);
    if (isInside(folder.root, dirname(path))) return { path, text: Buffer.from(text) };

    throw damagedEntry(backupPath, `${name}: the path is outside the data folder`);
  });
}

/** Throws DATA_FILE. */
export function writeBackup(
  folder: DataFolder,
  path: string,
  { withBilling, warn, maxBytes = MAX_BYTES.records }: BackupOptions,
): BackupContents & { isEncrypted: boolean } {
  if (isInside(folder.billing, path)) {
    throw new WattmeshError({
      code: 'DATA_FILE',
      message: `${path} is in the billing folder, which is backed up and shared without the keys`,
      remedy: 'specify a file on another drive with --out',
    });
  }

  const digests: Digests = {};
  const reader = createOwnerReader(folder.root);
  const read = (file: string): Buffer => {
    const bytes = reader.read(file, MAX_BYTES.document);
    digests[relativeName(folder.root, file)] = digestOf(bytes);
    return bytes;
  };

  const present = SAVED_IF_PRESENT.filter((name) => existsSync(folder[name]));
  const names = [awaitsAdmission(folder) ? 'terms' : 'genesis', 'config', 'keys', ...present] as const;
  const texts = Object.fromEntries(names.map((name) => [name, decodeText(read(folder[name])).text]));
  const head = { format: 'wattmesh-backup', version: 1, ...texts, ...packHome(folder, read, warn) };

  const room = maxBytes - Buffer.byteLength(JSON.stringify({ ...head, billing: { '': '' } }, null, 2));
  const billing = withBilling ? packBilling(folder, read, { maxBytes: room, warn }) : [];
  const isEncrypted = isKeystoreFile(folder.keys);

  const backup = billing.length === 0 ? head : { ...head, version: 2, billing: Object.fromEntries(billing) };
  // A link may lead to any file that root can read, and the folder's owner must not get a copy of it.
  if (reader.denied.length === 0) writeOutput(path, () => writeNewJson(path, backup), folder.root);
  else writeNewJson(path, backup);

  for (const file of reader.denied) {
    const target = realpathSync(file);
    if (!isInside(realpathSync(folder.root), target))
      warn(
        `${file} leads to ${target}, which the data folder's owner ${reader.lack}. It is in the backup: restoring that, or changing its owner, would give it to that user`,
      );
  }

  try {
    recordBackup(folder, path, digests);
  } catch (error) {
    // A read-only data folder can still be backed up.
    warn(`the backup is complete, but "billing close" will not know of it: ${(error as Error).message}`);
  }

  return {
    isEncrypted,
    hasRegister: present.includes('register'),
    billingFiles: billing.length,
    closedMonths: withBilling ? closedMonths(folder.billing) : [],
  };
}

/** Throws DATA_FILE. */
function unpackBilling(folder: DataFolder, backupPath: string, billing: Record<string, string>) {
  return Object.entries(billing).map(([name, content]) => {
    try {
      const path = resolve(folder.billing, name);
      if (!isInside(folder.billing, dirname(path))) throw new Error('the path is outside the billing folder');
      return {
        path,
        text: gunzipSync(Buffer.from(content, 'base64'), { maxOutputLength: MAX_BYTES.document }),
      };
    } catch (cause) {
      throw damagedEntry(backupPath, `${join('billing', name)}: ${(cause as Error).message}`, cause);
    }
  });
}

function readTail(path: string): string {
  const tail = Buffer.alloc(4096);
  using file = openFile(path, 'r');
  readSync(file.fd, tail, { position: statSync(path).size - tail.length });

  // An editor may have saved the file as UTF-16.
  return tail.toString('latin1').replaceAll('\0', '');
}

/** A copy that was cut short has no closing bracket or comment at its end. */
const COMPLETE_END = /\n\}|\}\s*(?:$|\/[/*])|(?:\*\/|\n\s*\/\/.*)\s*$/;

function parseBackup(path: string, refuse: (reason: string) => Error): unknown {
  // Such a copy is refused without loading it. One above the size limit is refused for that, below.
  const { size } = statSync(path);
  if (size > MIB && size <= MAX_BYTES.records && !COMPLETE_END.test(readTail(path)))
    throw refuse('the backup is incomplete: its end is missing');

  try {
    return parseLargeJson5(readTextFile(path, MAX_BYTES.records));
  } catch (cause) {
    rethrowTooLarge(cause, 'CONFIG_INVALID');
    throw cause instanceof JsonTextError ? refuse(`line ${cause.line}: not JSON: ${cause.message}`) : cause;
  }
}

function readBackup(path: string): z.infer<typeof Backup> {
  if (!existsSync(path)) {
    throw new WattmeshError({
      code: 'CONFIG_MISSING',
      message: `file not found: ${path}`,
      remedy: 'specify the file that "data backup" wrote',
    });
  }

  const refuse = (reason: string) =>
    new WattmeshError({
      code: 'CONFIG_INVALID',
      message: `${path}: ${reason}`,
      remedy: 'correct it, copy the backup again, or restore another one',
    });
  const { data, error } = Backup.safeParse(parseBackup(path, refuse));
  if (error) throw refuse(`${error.issues[0]!.path.join('.')}: ${error.issues[0]!.message}`);
  return data;
}

function createPrivateFiles(files: readonly { path: string; text: Buffer }[]): void {
  for (const file of files) makeFolders(dirname(file.path), 0o700);
  createFiles(files.map((file) => ({ ...file, mode: 0o600 })));
}

/** Never replaces a file. Throws DATA_FOLDER_IN_USE, DATA_FILE. */
export function restoreBackup(folder: DataFolder, path: string): BackupContents & { isMiner: boolean } {
  const backup = readBackup(path);
  if (existsSync(folder.genesis) || existsSync(folder.keys))
    throw folderInUse(`${folder.root} already contains a node`);

  const billing = unpackBilling(folder, path, backup.billing ?? {});
  // The genesis comes last, because it marks the folder as a node.
  const own = ([...SAVED_IF_PRESENT, 'config', 'keys', 'terms', 'genesis'] as const).flatMap((name) => {
    const text = backup[name];
    return text === undefined ? [] : [{ path: folder[name], text: Buffer.from(text) }];
  });
  const files = [...billing, ...unpackHome(folder, path, backup.home), ...own];

  // The billing folder may have survived, on another drive or after an interrupted restore.
  const missing = files.filter(({ path: target, text }) => {
    if (!existsSync(target)) return true;
    if (readFileSync(target).equals(text)) return false;
    throw folderInUse(`${target} exists and differs from the backup`);
  });

  const others = createInClosedSubfolders(folder.root, missing, (file) => createPrivateFiles([file]));
  writeAsOwner(folder.root, () => createPrivateFiles(others));

  const digests = files.map((file) => [relativeName(folder.root, file.path), digestOf(file.text)]);
  recordBackup(folder, path, Object.fromEntries(digests));

  const { config } = readNodeConfig({ path: folder.config, env: {}, settings: [] });
  return {
    isMiner: config.roles.includes('miner'),
    hasRegister: backup.register !== undefined,
    billingFiles: billing.length,
    closedMonths: closedMonths(folder.billing),
  };
}
