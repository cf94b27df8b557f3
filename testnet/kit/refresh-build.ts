import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findBuild } from '../../node/platform/files/node-script.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';

/** Rebuilds a checkout's programs whose sources have changed, as the command line does. Rejects with BUILD_MISSING. */
export async function refreshBuild(): Promise<void> {
  const script = join(findBuild(), '../scripts/build.mjs');
  if (!existsSync(script)) return;

  // A test runner's or debugger's options are not meant for the build.
  const env = { ...process.env, NODE_OPTIONS: undefined };
  const failure = await new Promise<string | null>((resolve) => {
    execFile(process.execPath, [script], { env }, (error, _, stderr) =>
      resolve(error === null ? null : stderr.trim() || error.message),
    );
  });

  if (failure === null) return;
  throw new WattmeshError({
    code: 'BUILD_MISSING',
    message: `the sources have changed and cannot be built:\n${failure}`,
    remedy: 'correct them, then run: npm run build',
  });
}
