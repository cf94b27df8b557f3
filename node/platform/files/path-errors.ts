/** Reports unusable paths as errors for the user to fix, wherever they occur. */
import { WattmeshError } from '../util/errors.ts';
import { isLackOfSpace, readSystemCode } from './no-space.ts';

/** Readable reasons by system error code. */
const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'this user may not',
  EPERM: 'this user may not',
  EBUSY: 'another program has it open',
  EROFS: 'it is on a file system that is read-only',
  ENOTDIR: 'a part of its path is a file',
  EISDIR: 'it is a folder',
  ENOENT: 'there is no such file or folder',
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is used up',
  EFBIG: 'it would exceed the file size limit',
};

const FREE_SPACE = 'free disk space or raise the limit, then try again';
const REMEDIES: Readonly<Record<string, string>> = {
  ENOSPC: FREE_SPACE,
  EDQUOT: FREE_SPACE,
  EFBIG: FREE_SPACE,
  EBUSY: 'close it there, then try again',
};

/** Converts a known system error with a path, or a lack of space, to FILE_ACCESS; returns any other error unchanged. */
export function asPathError(error: unknown): unknown {
  const failure = (error ?? {}) as NodeJS.ErrnoException;
  const { path, syscall } = failure;
  const code = readSystemCode(failure);
  const reason = code === undefined ? undefined : REASONS[code];
  if (reason === undefined || error instanceof WattmeshError) return error;

  // A write to an open file names no path.
  if (path === undefined && !isLackOfSpace(error)) return error;

  const verb = ['open', 'read', 'scandir', 'stat'].includes(syscall ?? '') ? 'opened' : 'written';
  return new WattmeshError({
    code: 'FILE_ACCESS',
    message: `${path ?? 'a file'} cannot be ${verb}: ${reason}`,
    remedy: REMEDIES[code!] ?? 'name a place that this user may use',
    details: { path },
    cause: error,
  });
}
