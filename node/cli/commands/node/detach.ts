/** Implements `wattmesh start --detach`; loaded on demand. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { isKeystoreFile } from '../../../daemon/setup/keys/keys-file.ts';
import { findPassword } from '../../../daemon/setup/keys/password.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { clearMark, setMark } from '../../../inputs/config/folder-marks.ts';
import { readNodeConfig } from '../../../inputs/config/layers.ts';
import { END_OF_START } from '../../../platform/files/launch-gate.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { EXIT } from '../../exit-codes.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printLine } from '../../output.ts';

/** The password that only this process can read, from its terminal or a descriptor; null if the node needs none. */
async function readOwnPassword(dataDir: string, settings: readonly string[]): Promise<string | null> {
  const folder = dataFolder(dataDir);
  if (!existsSync(folder.keys) || !isKeystoreFile(folder.keys)) return null;

  const file = readNodeConfig({ path: folder.config, env: process.env, settings }).config.keysPasswordFile;
  if (file !== undefined && !/^\/(?:dev|proc)\//.test(file)) return null;
  return (await findPassword(file ?? null, `Password for ${folder.keys}: `)).text;
}

/** Runs the daemon with `words` in the background, and shows its output until its start has ended. */
export async function startDetached(
  dataDir: string,
  words: readonly string[],
  settings: readonly string[],
): Promise<void> {
  const password = await readOwnPassword(dataDir, settings);
  const passwordWords = password === null ? [] : ['--set', 'keysPasswordFile=/dev/fd/0'];

  // The daemon takes a moment to load, in which `stop` and other commands must not find the folder free.
  await setMark(dataDir, 'starting');
  const child = spawn(process.execPath, [...words, ...passwordWords, '--detached'], {
    detached: true,
    windowsHide: true,
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  const exit = once(child, 'exit');
  // A node that fails before it reads its password prints its own error.
  child.stdin.on('error', () => {}).end(password ?? '');

  const hasStarted = await withInterrupt(async (signal) => {
    signal.addEventListener('abort', () => child.kill('SIGTERM'));

    for await (const text of child.stderr.setEncoding('utf8') as AsyncIterable<string>) {
      const [output = '', rest] = text.split(END_OF_START);
      process.stderr.write(output);
      if (rest !== undefined && !signal.aborted) return true;
    }

    await exit;
    signal.throwIfAborted();
    return false;
  }).finally(() => clearMark(dataDir, 'starting'));

  const here = `--data-dir ${shellWord(dataDir)}`;
  if (hasStarted) {
    child.unref();
    return printLine(`The node runs in the background. Stop it with: wattmesh stop ${here}`);
  }

  // With this code, the node has printed its error.
  if (child.exitCode === EXIT.failure) process.exitCode = EXIT.failure;
  else {
    throw new WattmeshError({
      code: 'NODE_FAILED',
      message: `the node was stopped during its start${child.signalCode ? ` by ${child.signalCode}` : ''}`,
      remedy: `read its log: wattmesh logs ${here}`,
    });
  }
}
