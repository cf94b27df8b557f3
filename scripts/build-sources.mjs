/** The files that the build reads, and whether they have changed. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

export const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const WATCH_EVERY_MS = 1000;

const BUILD_SCRIPTS = ['build', 'build-sources', 'bundle-plugins', 'checkout-files', 'licences'].map(
  (name) => `scripts/${name}.mjs`,
);
/** Every bundle depends on these. */
export const BUILD_INPUTS = ['package.json', 'package-lock.json', ...BUILD_SCRIPTS];

/** Paths from the repository root, with forward slashes. */
export function listSources() {
  const files = [...BUILD_INPUTS];
  const folders = ['node', 'testnet'];
  for (const folder of folders) {
    for (const entry of readdirSync(`${ROOT}/${folder}`, { withFileTypes: true })) {
      const { name } = entry;
      if (name === 'testing' || name.includes('.test.')) continue;
      if (entry.isDirectory()) folders.push(`${folder}/${name}`);
      else if (/\.(tsx?|mjs|json|css|html|svg)$/.test(name)) files.push(`${folder}/${name}`);
    }
  }
  return files;
}

export const sha256 = (content) => createHash('sha256').update(content).digest('hex');

/** Cheap: names, sizes and times. Equal to the stamp's: nothing can have changed. */
export function fingerprint(files) {
  const marks = new Float64Array(2 * files.length);
  files.forEach((file, index) => {
    const { size, mtimeMs } = statSync(`${ROOT}/${file}`);
    marks.set([size, mtimeMs], 2 * index);
  });
  return sha256(files.join() + sha256(marks));
}

/** Null if a file vanishes meanwhile, as when an editor saves or git switches branches. */
function tryFingerprint() {
  try {
    return fingerprint(listSources());
  } catch (error) {
    if (error.code === 'ENOENT') return null;
    throw error;
  }
}

/**
 * Runs Node with `argv` now and after each change, in a new process because the build scripts may change too. It polls.
 */
export async function watchSources(argv) {
  for (let built = null; ; await setTimeout(WATCH_EVERY_MS)) {
    const current = tryFingerprint();
    if (current === null || current === built) continue;

    built = current;
    spawnSync(process.execPath, argv, { stdio: 'inherit' });
  }
}
