/** CLI entry point: parses the arguments, runs one command and maps the outcome to an exit code. */
import { installHasher } from '../platform/crypto/hasher.ts';
import { isLackOfSpace } from '../platform/files/no-space.ts';
import { asPathError } from '../platform/files/path-errors.ts';
import { completeShortWrites } from '../platform/files/redirected-output.ts';
import { reportError } from './error-hints.ts';
import { EXIT, exitCodeOf } from './exit-codes.ts';
import { interrupt } from './interrupt.ts';
import { endWithNpm } from './npm-parent.ts';
import { printError } from './output.ts';
import { runCommandLine } from './parser.ts';
import { warnOfRootFiles } from './root-warning.ts';

/** Once its reader is gone, a long command is interrupted. Any other finishes unheard, so that its exit code is true. */
function onOutputClosed(): void {
  interrupt('closed output');
}

/** Notes are dispensable, so a full disk does not interrupt the command that prints them. */
function onNoteError(error: Error): void {
  if (!isLackOfSpace(error)) onOutputClosed();
}

function onOutputError(error: NodeJS.ErrnoException): void {
  const hasHungUp = error.code === 'EIO' && process.stdout.isTTY;
  if (error.code === 'EPIPE' || hasHungUp) {
    onOutputClosed();
    return;
  }

  printError(asPathError(Object.assign(error, { path: 'standard output' })));
  process.exit(EXIT.failure);
}

/** Runs `wattmesh` with the arguments after the program's name; sets the process's exit code and never throws. */
export async function main(argv: readonly string[]): Promise<void> {
  process.stdout.off('error', onOutputError).on('error', onOutputError);
  process.stderr.off('error', onNoteError).on('error', onNoteError);
  const startMs = Date.now();
  try {
    endWithNpm();
    completeShortWrites(process.stdout);
    await installHasher();
    await runCommandLine(argv);
  } catch (thrown) {
    const error = asPathError(thrown);
    await reportError(error, argv);
    if (process.env.WATTMESH_DEBUG) console.error(error);
    process.exitCode = exitCodeOf(error);
  }

  // `start` has warned already.
  if (process.geteuid?.() === 0 && argv[0] !== 'start') warnOfRootFiles(argv, startMs);
}
