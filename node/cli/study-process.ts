/** Runs a study in a process with a larger young generation, whose size V8 fixes at the start. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { SEMI_SPACE_MB } from '../platform/util/runtime-settings.ts';

const FLAGS = [
  `--min-semi-space-size=${SEMI_SPACE_MB.study}`,
  `--max-semi-space-size=${SEMI_SPACE_MB.study}`,
];
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Whoever sizes the heap, debugs or profiles means this process. */
const OWN_PROCESS = /space[-_]size|--inspect|prof\b/;

function prepareChild(): void {
  // Workers read the flags too, and need no more than their defaults.
  setFlagsFromString('--min-semi-space-size=0');
  setFlagsFromString('--max-semi-space-size=0');

  // A parent that is killed outright forwards no signal.
  const stop = () => process.kill(process.pid, 'SIGTERM');
  if (!process.connected) stop();
  process.once('disconnect', stop);
  process.channel?.unref();
}

/** Ends like the study's process. False: the caller runs the study itself. */
export async function delegateStudy(argv: readonly string[]): Promise<boolean> {
  const { execPath, execArgv, env } = process;
  if (process.send !== undefined && FLAGS.every((flag) => execArgv.includes(flag))) prepareChild();
  if (OWN_PROCESS.test([...execArgv, env.NODE_OPTIONS].join(' '))) return false;
  // A shell's `<(...)` names a descriptor that the child would not have.
  if (argv.some((word) => /\/(dev|proc\/self)\/fd\//.test(word))) return false;

  const script = fileURLToPath(new URL('./cli.mjs', import.meta.url));
  const child = spawn(execPath, [...execArgv, ...FLAGS, script, ...argv], {
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
  });

  // On Windows the console tells both processes, and a forwarded signal would kill the study at once.
  const forward = (signal: NodeJS.Signals) => process.platform !== 'win32' && child.kill(signal);
  for (const name of SIGNALS) process.on(name, forward);
  const [code, signal] = await once(child, 'exit');
  for (const name of SIGNALS) process.off(name, forward);

  process.exitCode = code ?? 1;
  if (signal !== null) process.kill(process.pid, signal);
  return true;
}
