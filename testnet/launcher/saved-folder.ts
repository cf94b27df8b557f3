/** Lets a saved testnet pass through Git, which may leave out its logs, change its line endings and widen its modes. */
import { chmodSync, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { makePrivateFolder } from '../../node/platform/files/private-folder.ts';
import { findCurrentLog } from '../../node/platform/storage/level-manifest.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import type { Testnet } from './state.ts';

/** They outrank the rules of the repository around them. */
export const GIT_FILES: Readonly<Record<string, string>> = {
  '.gitignore':
    "# The *.log files hold the databases' latest records, so no file may be ignored.\n!*\n.DS_Store\n",
  '.gitattributes': '# Converted line endings would damage the databases.\n* -text\n',
};

export function writeGitFiles(dir: string): void {
  for (const [name, text] of Object.entries(GIT_FILES)) writeFileAtomic(join(dir, name), text);
}

/** The path of the write-ahead log of a LevelDB, or of a file that leads to it, if that is missing. */
function findMissingFile(database: string): string | null {
  const current = join(database, 'CURRENT');
  if (!existsSync(current)) return current;

  const manifest = join(database, readFileSync(current, 'utf8').trim());
  if (!existsSync(manifest)) return manifest;

  const log = statSync(manifest).isFile() ? findCurrentLog(readFileSync(manifest)) : null;
  return log === null || existsSync(join(database, log)) ? null : join(database, log);
}

function listDatabases(root: string): string[] {
  const { chain, headers, outbox, readings } = dataFolder(root);
  const stores = [chain, headers, outbox].filter(existsSync).map((store) => join(store, 'data'));
  return existsSync(readings) ? [...stores, readings] : stores;
}

/**
 * Requires that no database of a saved testnet lacks a file. A node would repair such a database, and start without its
 * pending orders or readings. Throws STORE_RECORD_DAMAGED.
 */
export function requireWholeDatabases({ dir, manifest }: Testnet): void {
  const missing = manifest.nodes.flatMap(({ name }) =>
    listDatabases(nodeFolder(dir, name)).flatMap((database) => {
      const path = findMissingFile(database);
      return path === null ? [] : { node: name, path };
    }),
  );
  if (missing.length === 0) return;

  const { node, path } = missing[0]!;
  const others = missing.length > 1 ? `, as are files of ${missing.length - 1} more` : '';
  throw new WattmeshError({
    code: 'STORE_RECORD_DAMAGED',
    message: `${path} is missing from a database of the saved testnet${others}`,
    remedy: 'get the whole folder again; if Git ignored its *.log files, commit it with "git add --force"',
    details: { node, missing: missing.map((each) => each.path) },
  });
}

/** Restricts a copy to its owner, who may also write it. A node refuses keys that others can read. */
export function makeCopyPrivate(dir: string): void {
  makePrivateFolder(dir);

  for (const entry of readdirSync(dir, { withFileTypes: true })) {
    const path = join(dir, entry.name);
    if (entry.isDirectory()) makeCopyPrivate(path);
    else chmodSync(path, 0o600);
  }
}
