/**
 * Process identity on systems without /proc. A process holds a lock on a uniquely named file. The kernel releases the
 * lock when the process exits and keeps it while the process is paused, so a reused pid never holds it.
 */
import { randomUUID } from 'node:crypto';
import { closeSync, constants, openSync, readdirSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { WattmeshError } from '../../node/platform/util/errors.ts';

// Node.js passes these flags to the system but does not export them: <fcntl.h> of macOS and the BSDs, libuv's win.h.
const O_SHLOCK = 0x10;
const O_EXLOCK = 0x20;
const UV_FS_O_EXLOCK = 0x1000_0000;

const LOCK_FILE = /^process-[\da-f-]{36}\.lock$/;

function lockFlags(): { acquire: number; probe: number } {
  if (process.platform === 'win32') return { acquire: UV_FS_O_EXLOCK, probe: 0 };
  return { acquire: O_EXLOCK, probe: O_SHLOCK | constants.O_NONBLOCK };
}

export function isLockHeld(path: string): boolean {
  try {
    closeSync(openSync(path, constants.O_RDONLY | lockFlags().probe));
    return false;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EAGAIN' || code === 'EBUSY') return true;
    if (code === 'ENOENT') return false;
    throw error;
  }
}

/**
 * Creates a locked file in `folder` and removes those of exited processes. The lock lasts until `fd` and every
 * inherited copy of it are closed. Throws TESTNET_LOCK_UNSUPPORTED.
 */
export function acquireLock(folder: string): { path: string; fd: number } {
  for (const name of readdirSync(folder)) {
    const old = resolve(folder, name);
    if (LOCK_FILE.test(name) && !isLockHeld(old)) rmSync(old, { force: true });
  }

  const path = resolve(folder, `process-${randomUUID()}.lock`);
  const fd = openSync(path, constants.O_CREAT | constants.O_RDWR | lockFlags().acquire, 0o600);
  if (isLockHeld(path)) return { path, fd };

  closeSync(fd);
  rmSync(path);
  throw new WattmeshError({
    code: 'TESTNET_LOCK_UNSUPPORTED',
    message: `cannot track processes: this system has no /proc, and files in ${folder} cannot be locked`,
    remedy: 'choose a folder on a local disk with --dir; on Linux, mount /proc',
  });
}
