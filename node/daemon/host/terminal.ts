/** What the daemon does when its terminal or its output goes away. */
import { basename } from 'node:path';

const HANG_UP =
  'stopping after a hang-up (SIGHUP); to keep a node running after logging out, see docs/guides/deployment.md';

/** A node's record is its log, so it outlives a closed pipe or a full disk on its standard streams. */
export function ignoreOutputErrors(): void {
  // The command line's own listeners would end the process.
  for (const stream of [process.stdout, process.stderr])
    stream.removeAllListeners('error').on('error', () => {});
}

/** Node.js undoes what `nohup` does to the signal, but bash and zsh name the command that they ran in `_`. */
function isUnderNohup(): boolean {
  return basename(process.env._ ?? '') === 'nohup';
}

export function handleHangUp(note: (message: string) => void, stop: () => void): void {
  process.on('SIGHUP', () => {
    if (isUnderNohup()) return note('ignoring a hang-up (SIGHUP): the node runs under nohup');

    note(HANG_UP);
    stop();
  });
}
