import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import writeFileAtomic from 'write-file-atomic';
import { bundleOptions, DIST, ROOT } from './build.mjs';

/** Bundles TypeScript modules (paths from the repository root) into dist/NAME.js and returns its path. */
export async function bundleSource(name, paths, options = {}) {
  const contents = paths.map((path) => `export * from './${path}';`).join('\n');
  const { outputFiles } = await build({
    ...bundleOptions,
    external: [...bundleOptions.external, 'playwright-core', 'axe-core', 'vitest'],
    stdin: { contents, resolveDir: ROOT },
    write: false,
    ...options,
  });
  // The package ships dist/*.mjs, so this extension keeps development tools out of it.
  const outfile = join(DIST, `${name}.js`);
  mkdirSync(DIST, { recursive: true });
  // A concurrent run must never load a partial bundle.
  writeFileAtomic.sync(outfile, outputFiles[0].text);
  return outfile;
}

/** Imports TypeScript modules, compiled with the same options as the product. */
export async function importSource(name, paths, options) {
  return import(pathToFileURL(await bundleSource(name, paths, options)).href);
}
