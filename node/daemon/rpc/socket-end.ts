/** Tells a client that closed its connection from one that reset it. */
import type { Socket } from 'node:net';

/**
 * Whether a destroyed socket's client had ended its stream in order. Writing to a client that has closed fails just
 * as writing to one that has reset, so the order of the events decides.
 */
export function hasClosedCleanly({ errored, readableEnded }: Socket): boolean {
  const code = (errored as NodeJS.ErrnoException | null)?.code;

  // A write can fail before the end is read. Its code then says that the end had arrived.
  if (code === 'EPIPE') return true;
  // On Linux, a reset that arrives together with data is first read as an end.
  if (code === 'ECONNRESET' && process.platform === 'linux') return false;
  return readableEnded;
}
