import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { bundleOptions, DIST, ROOT, writeAtomic } from './build.mjs';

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
  // A concurrent run must never load a partial bundle.
  writeAtomic(outfile, outputFiles[0].text);
  return outfile;
}

/** Imports TypeScript modules, compiled with the same options as the product. */
export async function importSource(name, paths, options) {
  return import(pathToFileURL(await bundleSource(name, paths, options)).href);
}
