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
function closeLostTerminalAtExit(terminals: readonly number[]): void {
  process.on('exit', () => {
    for (const fd of terminals) if (!isatty(fd)) closeSync(fd);
  });
}

/** Says why a hang-up is no request to stop; null if it is one. */
function findReasonToGoOn(hasTerminal: boolean): string | null {
  // There it means that the console was closed, and the process is killed soon after.
  if (process.platform === 'win32') return null;

  // Some versions of nohup leave the input on the terminal.
  if (isUnderNohup()) return 'the node runs under nohup';

  // A service gets the signal from log rotation or a reload, and nothing would start it again.
  return hasTerminal ? null : 'the node has no terminal, and needs no signal after a log rotation';
}

/** Stops the node when its terminal is closed. Call it at the start, because a closed terminal is not recognised as one. */
export function handleHangUp(note: (message: string) => void, stop: () => void): void {
  const terminals = [0, 1, 2].filter((fd) => isatty(fd));
  closeLostTerminalAtExit(terminals);

  process.on('SIGHUP', () => {
    const reason = findReasonToGoOn(terminals.length > 0);
    if (reason !== null) return note(`ignoring a hang-up (SIGHUP): ${reason}`);

    note(HANG_UP);
    stop();
  });
}
