/** Paths of a testnet folder. Callers pass the manifest's schema, since the whole one is slow to load. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { ZodType } from 'zod';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../platform/files/read-file.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

export function manifestPath(dir: string): string {
  return join(dir, 'manifest.json');
}

/** The data folder of one node of the testnet in `dir`. */
export function nodeFolder(dir: string, name: string): string {
  return join(dir, 'nodes', name);
}

/** The folder of the local testnet that holds the node in `dataDir`; null for any other node. */
export function findOwningTestnet(dataDir: string): string | null {
  const root = resolve(dataDir);
  const dir = resolve(dataDir, '..', '..');
  return nodeFolder(dir, basename(root)) === root && existsSync(manifestPath(dir)) ? dir : null;
}

/** The file that marks a testnet of `testnet up --paced`. */
export function pacedMarkPath(dir: string): string {
  return join(dir, 'paced.json');
}

/** Lists the nodes' folders as they are now; none if the testnet was deleted. */
export function listNodeFolders(dir: string): string[] {
  const parent = join(dir, 'nodes');
  return existsSync(parent) ? readdirSync(parent).map((name) => join(parent, name)) : [];
}

/** Throws MANIFEST_DAMAGED. */
export function parseManifestAs<T>(schema: ZodType<T>, text: string, path: string): T {
  try {
    return schema.parse(JSON.parse(text));
  } catch (cause) {
    throw new WattmeshError({
      code: 'MANIFEST_DAMAGED',
      message: `invalid testnet manifest ${path}`,
      remedy: 'remove the folder, or choose another one with --dir',
      details: { path },
      cause,
    });
  }
}

/** Reads the manifest of the testnet in `dir`; null if there is none. Throws MANIFEST_DAMAGED. */
export function readManifestAs<T>(schema: ZodType<T>, dir: string): T | null {
  const path = manifestPath(dir);
  let text: string;
  try {
    text = readTextFile(path, MAX_BYTES.document);
  } catch (cause) {
    rethrowTooLarge(cause, 'MANIFEST_DAMAGED');
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw cause;
  }
  return parseManifestAs(schema, text, path);
}

/** Name of the simulated meters' process, used in place of a node name. */
export const METERS = 'meters';
/** File that the simulated meters create in their folder once all of them are connected to their brokers. */
export const METERS_CONNECTED_FILE = 'connected';
/** Folder of a node, or of the simulated meters. */
export function processFolder(dir: string, name: string): string {
  return name === METERS ? join(dir, METERS) : nodeFolder(dir, name);
}
