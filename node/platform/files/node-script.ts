import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { WattmeshError } from '../util/errors.ts';

/** Path of dist/, whether the caller runs bundled or from source. Throws BUILD_MISSING. */
export function findBuild(): string {
  for (let folder = dirname(fileURLToPath(import.meta.url)); ; folder = dirname(folder)) {
    const dist = join(folder, 'dist');
    if (existsSync(join(folder, 'package.json')) && existsSync(join(dist, 'node.mjs'))) return dist;
    if (folder === dirname(folder)) break;
  }
  throw new WattmeshError({
    code: 'BUILD_MISSING',
    message: 'the node bundle is missing',
    remedy: 'build it: npm run build',
  });
}

/** Path of the daemon's script, with the other programs beside it. In a checkout, WATTMESH_SOURCE selects the sources. */
export function nodeScriptPath(): string {
  const dist = findBuild();
  const fromSource = join(dist, 'source', 'node.mjs');
  return process.env.WATTMESH_SOURCE && existsSync(fromSource) ? fromSource : join(dist, 'node.mjs');
}
