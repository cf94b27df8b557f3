import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bundleOptions, DIST, ROOT } from './build.mjs';
import { importSource } from './import-source.mjs';

mkdirSync(DIST, { recursive: true });
const { main, readOptions } = await importSource('mutants', ['scripts/mutants/main.ts'], { minify: false });
const options = readOptions();

// Its own folder: two runs at once do not read each other's bundles.
const outdir = mkdtempSync(join(DIST, 'mutants-'));
try {
  process.exitCode = await main({ ...options, root: ROOT, bundleOptions, outdir });
} finally {
  rmSync(outdir, { recursive: true, force: true });
}
