/** Reads and writes the whole manifest of a testnet. */
import { existsSync, readFileSync } from 'node:fs';
import { genesisFromJson } from '../../chain/protocol/genesis-file.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { dataFolder } from '../config/data-folder.ts';
import { placeOfRule } from '../tariffs/holidays.ts';
import { type CommunityPlan, STORED_HOLIDAYS } from './file/plan.ts';
import { manifestPath, nodeFolder, parseManifestAs, readManifestAs } from './folder.ts';
import { Manifest } from './manifest.ts';

/** Throws MANIFEST_DAMAGED. */
export function parseManifest(text: string, path: string): Manifest {
  return parseManifestAs(Manifest, text, path);
}

/** Null if the data folder has none. */
export function readStoredGenesis(dataDir: string): Genesis | null {
  const path = dataFolder(dataDir).genesis;
  return existsSync(path) ? genesisFromJson(readFileSync(path, 'utf8')).genesis : null;
}

/**
 * Gives a manifest the holidays of the genesis in `dir`, which is a testnet's folder or a node's. A place's holidays
 * come from a library whose later releases correct them, so its rules alone may give another genesis.
 */
export function keepStoredHolidays(manifest: Manifest, dir: string): Manifest {
  const { community, nodes } = manifest;
  if (!community?.file.tariff.holidays?.some((rule) => placeOfRule(rule) !== null)) return manifest;

  const folders = [dir, ...nodes.map(({ name }) => nodeFolder(dir, name))];
  const holder = folders.find((folder) => existsSync(dataFolder(folder).genesis));
  const holidays = holder && readStoredGenesis(holder)!.policy.tariff.local?.calendar.holidays;
  if (!holidays) return manifest;

  const kept: CommunityPlan = { ...community, [STORED_HOLIDAYS]: holidays };
  return { ...manifest, community: kept };
}

/** Null if `dir` holds no testnet. Throws MANIFEST_DAMAGED. */
export function readManifest(dir: string): Manifest | null {
  const manifest = readManifestAs(Manifest, dir);
  return manifest && keepStoredHolidays(manifest, dir);
}

/** Atomically replaces the manifest of the testnet in `dir`. */
export function writeManifest(dir: string, manifest: Manifest): void {
  const path = manifestPath(dir);
  writeFileAtomic(path, `${JSON.stringify(manifest, null, 2)}\n`, { mode: 0o600 });
}
