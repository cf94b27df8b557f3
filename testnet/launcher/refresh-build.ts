import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { WattmeshError } from '../../node/platform/util/errors.ts';

/**
 * Rebuilds the programs of the checkout in `root` whose sources have changed, as its command line does. An installed
 * package needs no build. Rejects with BUILD_MISSING.
 */
export async function refreshBuild(root: string): Promise<void> {
  const script = join(root, 'scripts/build.mjs');
  if (!existsSync(script)) return;

  // A test runner's or debugger's options are not meant for the build.
  const env = { ...process.env, NODE_OPTIONS: undefined };
  const failure = await new Promise<string | null>((resolve) => {
    execFile(process.execPath, [script], { env }, (error, _, stderr) =>
      resolve(error === null ? null : stderr.trim().replace(/^error: /, '') || error.message),
    );
  });

  if (failure === null) return;
  throw new WattmeshError({
    code: 'BUILD_MISSING',
    message: `the sources in ${root} cannot be built: ${failure}`,
    remedy: 'correct that, then run in that folder: npm run build',
  });
}
