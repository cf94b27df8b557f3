/**
 * Lets a node run from another checkout or installed package. The choice names code to run, so it ends with the
 * testnet's processes, and no copy of the folder has it.
 */
import { existsSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as z from 'zod';
import { readJsonFile } from '../../node/inputs/config/json-file.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { VERSION } from '../../node/platform/util/version.ts';
import { refreshBuild } from './refresh-build.ts';

/** A build that takes longer is announced. */
const QUIET_MS = 2000;

const Package = z.object({ name: z.string().optional(), version: z.string().default('') });

export interface Build {
  /** The real path of the folder with its `package.json`. */
  root: string;
  version: string;
}

export const locateNodeScript = (root: string): string => join(root, 'dist', 'node.mjs');

/** Reads the checkout or installed package in `path`. Throws BUILD_MISSING. */
export function readBuild(path: string): Build {
  const file = resolve(path, 'package.json');
  const found = path !== '' && existsSync(file) ? readJsonFile(file, Package) : null;
  const canRun = existsSync(locateNodeScript(path)) || existsSync(join(path, 'scripts/build.mjs'));
  if (found?.name === 'wattmesh' && canRun) return { root: realpathSync(path), version: found.version };

  throw new WattmeshError({
    code: 'BUILD_MISSING',
    message: `there is no build of Wattmesh in ${path === '' ? 'an empty path' : resolve(path)}`,
    remedy: "name the root folder of a checkout, or an installed package's node_modules/wattmesh",
  });
}

/** Refuses a build that cannot run in such a testnet. Throws USAGE. */
export function requireFit(
  { root, version }: Build,
  { isPaced, isSingleProcess }: { isPaced: boolean; isSingleProcess: boolean },
): void {
  if (isSingleProcess) {
    throw usageError(
      'all nodes of this testnet share one process, so none can run another build',
      "create the testnet without --single-process, or the kit's singleProcess",
    );
  }

  // The messages that pace a clock may change between releases.
  if (isPaced && version !== VERSION) {
    throw usageError(
      `${root} holds release ${version}, which cannot follow a simulated clock of ${VERSION}`,
      "use a testnet in real time: omit --paced and --manual-clock, or set the kit's realTime",
    );
  }
}

/** The builds under way, so that nodes which start together share one. */
const building = new Map<string, Promise<void>>();

/** Rebuilds a checkout whose sources have changed. Rejects with BUILD_MISSING. */
export function prepareBuild({ root }: Build, onNote?: (text: string) => void): Promise<void> {
  return building.getOrInsertComputed(root, async () => {
    using _note = setTimeout(() => onNote?.(`building ${root} ...`), QUIET_MS);
    await refreshBuild(root).finally(() => building.delete(root));
  });
}
