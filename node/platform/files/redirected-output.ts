import { fstatSync, writeFileSync } from 'node:fs';
import type { Writable } from 'node:stream';

/**
 * Node writes to a standard stream that is redirected to a file with one `writeSync`, so `command > file` on a full
 * disk truncates the output and succeeds. After this call the stream emits the error instead.
 */
export function completeShortWrites(stream: Writable & { fd?: number }): void {
  const { fd } = stream;
  if (fd === undefined || !fstatSync(fd).isFile()) return;
  stream._write = (chunk: Uint8Array, _encoding, done) => {
    try {
      writeFileSync(fd, chunk);
    } catch (error) {
      return done(error as Error);
    }
    done();
  };
}
