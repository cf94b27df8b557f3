import { closeSync, openSync } from 'node:fs';

export interface OpenFile extends Disposable {
  readonly fd: number;
}

/** Opens a file for `using`, which Node.js offers only for asynchronous handles. */
export function openFile(path: string, flags: string, mode?: number): OpenFile {
  const fd = openSync(path, flags, mode);
  return { fd, [Symbol.dispose]: () => closeSync(fd) };
}
