import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { WattmeshError } from '../util/errors.ts';

/** Path of the daemon's bundle, whether the caller runs bundled or from source. Throws BUILD_MISSING. */
export function nodeScriptPath(): string {
  for (let folder = dirname(fileURLToPath(import.meta.url)); ; folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) {
      const script = join(folder, 'dist', 'node.mjs');
      if (existsSync(script)) return script;
    }
    if (folder === dirname(folder)) break;
  }
  throw new WattmeshError({
    code: 'BUILD_MISSING',
    message: 'the node bundle is missing',
    remedy: 'build it: npm run build',
  });
}
