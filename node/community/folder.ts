/** Paths and manifest of a testnet folder. */
import { join } from 'node:path';
import { writeFileAtomic } from '../files/atomic-write.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../files/read-file.ts';
import { type Manifest, parseManifest } from './manifest.ts';

export function manifestPath(dir: string): string {
  return join(dir, 'manifest.json');
}

/** The data folder of one node of the testnet in `dir`. */
export function nodeFolder(dir: string, name: string): string {
  return join(dir, 'nodes', name);
}

/** Reads the manifest of the testnet in `dir`; null if there is none. Throws MANIFEST_DAMAGED. */
export function readManifest(dir: string): Manifest | null {
  const path = manifestPath(dir);
  let text: string;
  try {
    text = readTextFile(path, MAX_BYTES.document);
  } catch (cause) {
    rethrowTooLarge(cause, 'MANIFEST_DAMAGED');
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw cause;
  }
  return parseManifest(text, path);
}

/** Atomically replaces the manifest of the testnet in `dir`. */
export function writeManifest(dir: string, manifest: Manifest): void {
  const path = manifestPath(dir);
  writeFileAtomic(path, `${JSON.stringify(manifest, null, 2)}\n`);
}

/** Name of the simulated meters' process, used in place of a node name. */
export const METERS = 'meters';
/** File that the simulated meters create in their folder once all of them are connected to their brokers. */
export const METERS_CONNECTED_FILE = 'connected';
/** Folder of a node, or of the simulated meters. */
export function processFolder(dir: string, name: string): string {
  return name === METERS ? join(dir, METERS) : nodeFolder(dir, name);
}
