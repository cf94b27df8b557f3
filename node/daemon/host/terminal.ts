/** What the daemon does when its terminal or its output goes away. */
import { closeSync } from 'node:fs';
import { basename } from 'node:path';
import { isatty } from 'node:tty';

const HANG_UP =
  'stopping after a hang-up (SIGHUP); to keep a node running after logging out, see docs/guides/deployment.md';

/**
 * Ignores errors of the standard streams, such as a closed pipe or a full disk. A node's record is its log, so it
 * outlives them.
 */
export function ignoreOutputErrors(): void {
  // The command line's own listeners would end the process.
  for (const stream of [process.stdout, process.stderr])
    stream.removeAllListeners('error').on('error', () => {});
}

/**
 * Whether `nohup` started this process. Node.js undoes what `nohup` does to the signal, but bash names the command that
 * it ran in `_`.
 */
function isUnderNohup(): boolean {
  return basename(process.env._ ?? '') === 'nohup';
}

/**
 * Closes a terminal that has hung up when the process exits. Node.js would otherwise abort while it restores that
 * terminal's settings.
 */
function closeLostTerminalAtExit(): void {
  const terminals = [0, 1, 2].filter((fd) => isatty(fd));
  process.on('exit', () => {
    for (const fd of terminals) if (!isatty(fd)) closeSync(fd);
  });
}

export function handleHangUp(note: (message: string) => void, stop: () => void): void {
  closeLostTerminalAtExit();

  process.on('SIGHUP', () => {
    if (isUnderNohup()) return note('ignoring a hang-up (SIGHUP): the node runs under nohup');

    note(HANG_UP);
    stop();
  });
}
