/** Local file system paths. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';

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

/** The absolute path of `--data-dir`, or of the default folder. */
export const resolveDataDir = (given: string | undefined): string => resolve(given ?? defaultDataDir());
