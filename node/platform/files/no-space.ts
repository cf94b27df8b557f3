/** Measures a disk's free space, and recognises a full disk, whichever layer reports it. */
import { statfsSync } from 'node:fs';
import { constants } from 'node:os';
import { WattmeshError } from '../util/errors.ts';

const CODES: readonly unknown[] = ['STORE_NO_SPACE', 'ENOSPC', 'EDQUOT', 'EFBIG'];

/** A database needs about 10 MB to reopen, and a node has up to three. */
export const NO_SPACE_REMEDY =
  "free at least 30 MB on the data folder's disk, or raise its quota; a running node then resumes by itself";

/** The code of a system error. Node has no name for a used-up quota or a stale handle, and gives only its number. */
export function readSystemCode({ code, errno }: NodeJS.ErrnoException): string | undefined {
  return (['EDQUOT', 'ESTALE'] as const).find((name) => errno === -constants.errno[name]) ?? code;
}

/** Whether an error or one of its causes is a full disk, a used-up quota or a file size limit. */
export function isLackOfSpace(error: unknown): boolean {
  for (let link = error; link instanceof Error; link = link.cause) {
    if (CODES.includes(readSystemCode(link))) return true;
  }
  return false;
}

/** Converts a lack of space to STORE_NO_SPACE; returns any other error unchanged. */
export function asNoSpaceError(error: unknown, remedy: string): unknown {
  if (!isLackOfSpace(error)) return error;

  const { path, message } = error as NodeJS.ErrnoException;
  return new WattmeshError({
    code: 'STORE_NO_SPACE',
    message: path === undefined ? message : `${path} cannot be written (${message})`,
    remedy,
    cause: error,
  });
}

export interface DiskSpace {
  /** What this user may still write. Quotas are not visible. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/** The space on a folder's disk; null if the system does not say. */
export function measureDiskSpace(dir: string): DiskSpace | null {
  try {
    // The counts are in units of `frsize`, where Node.js gives it. In Docker Desktop, `bsize` is far larger.
    const { blocks, bfree, bavail, bsize, frsize = bsize } = statfsSync(dir);
    // Some virtual file systems report no size at all.
    if (blocks === 0) return null;

    // Root may use the reserved blocks.
    const free = process.getuid?.() === 0 ? bfree : bavail;
    return { freeBytes: free * frsize, totalBytes: blocks * frsize };
  } catch {
    // Where the system does not say, the next failed write does.
    return null;
  }
}

/** Whether a folder's disk has no block left for this user. Writes can still succeed, into a file's last block. */
export function isDiskFull(dir: string): boolean {
  return measureDiskSpace(dir)?.freeBytes === 0;
}
