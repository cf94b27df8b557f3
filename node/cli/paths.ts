/** Local file system paths. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { WattmeshError } from '../platform/util/errors.ts';

/** Data folder of a single node: WATTMESH_DATA_DIR or, if that is not set, by the XDG base directories. */
export function defaultDataDir(env: NodeJS.ProcessEnv = process.env): string {
  const given = env.WATTMESH_DATA_DIR;
  if (given) {
    // In earlier container images, commands without --data-dir used this subfolder.
    const folders = [resolve(given), resolve(given, 'wattmesh')];
    return folders.find((folder) => existsSync(join(folder, 'keys.json'))) ?? resolve(given);
  }

  const home = env.XDG_DATA_HOME;
  const base = home !== undefined && isAbsolute(home) ? home : join(homedir(), '.local', 'share');
  return join(base, 'wattmesh');
}

/** Path of the daemon's bundle, whether the CLI runs bundled or from source. Throws BUILD_MISSING. */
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
