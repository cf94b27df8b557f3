/** Reads and writes the whole manifest of a testnet. */
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { manifestPath, parseManifestAs, readManifestAs } from './folder.ts';
import { Manifest } from './manifest.ts';

/** Throws MANIFEST_DAMAGED. */
export function parseManifest(text: string, path: string): Manifest {
  return parseManifestAs(Manifest, text, path);
}

/** Null if `dir` holds no testnet. Throws MANIFEST_DAMAGED. */
export function readManifest(dir: string): Manifest | null {
  return readManifestAs(Manifest, dir);
}

/** Atomically replaces the manifest of the testnet in `dir`. */
export function writeManifest(dir: string, manifest: Manifest): void {
  const path = manifestPath(dir);
  writeFileAtomic(path, `${JSON.stringify(manifest, null, 2)}\n`, { mode: 0o600 });
}
