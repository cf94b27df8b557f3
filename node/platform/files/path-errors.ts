/** Reports unusable paths and the system's failures as errors for the user to fix, wherever they occur. */
import { WattmeshError } from '../util/errors.ts';
import { readSystemCode } from './no-space.ts';

type Explanations = Readonly<Record<string, readonly [reason: string, remedy: string]>>;

const OTHER_PLACE = 'name a place that this user may use';

/** By system error code. These are the user's to fix only if they concern a path. */
const PATH_FAULTS: Explanations = {
  EACCES: ['this user may not', OTHER_PLACE],
  EPERM: ['this user may not', OTHER_PLACE],
  EBUSY: ['another program has it open', 'close it there, then try again'],
  ENOTDIR: ['a part of its path is a file', OTHER_PLACE],
  EISDIR: ['it is a folder', OTHER_PLACE],
  ENOENT: ['there is no such file or folder', OTHER_PLACE],
  ELOOP: ['its links form a loop', OTHER_PLACE],
  ENAMETOOLONG: ['its name is too long', OTHER_PLACE],
  // Sockets fail with these too.
  ENOTCONN: ['its file system is disconnected', 'mount the drive or network share again, then try again'],
  ETIMEDOUT: ['its file system does not respond', 'check the network share, then try again'],
  EHOSTDOWN: ['the server of its file system is down', 'check the network share, then try again'],
};

const FREE_SPACE = 'free disk space or raise the limit, then try again';
const CHECK_DISK = 'check the disk, its cable and its power supply, and the system log (dmesg)';

/** These are never a bug, also where a call on an open file names no path. */
const SYSTEM_FAULTS: Explanations = {
  ENOSPC: ['the disk is full', FREE_SPACE],
  EDQUOT: ['the disk quota is used up', FREE_SPACE],
  EFBIG: ['it would exceed the file size limit', FREE_SPACE],
  EROFS: [
    'it is on a file system that is read-only',
    `${OTHER_PLACE}; if the disk should be writable, check the system log (dmesg)`,
  ],
  EMFILE: [
    'this process has reached its limit of open files',
    'raise the limit with "ulimit -n", or with LimitNOFILE under systemd',
  ],
  ENFILE: ['the system has reached its limit of open files', 'close other programs, or raise fs.file-max'],
  ENOMEM: ['the system is out of memory', 'close other programs, or add memory'],
  EIO: ['the disk reports an input/output error', CHECK_DISK],
  ENXIO: ['its disk or device is not available', CHECK_DISK],
  ENODEV: ['its disk or device is not available', CHECK_DISK],
  ESTALE: ['its network share has lost the file', 'mount the network share again, then try again'],
};

const WRITING_CALLS =
  /^(write|f?sync|fdatasync|ftruncate|close|rename|mkdir|mkdtemp|rm|unlink|copy|link|symlink|f?ch|f?utime)/;

/** Converts a known error of the system to FILE_ACCESS; returns any other error unchanged. */
export function asPathError(error: unknown): unknown {
  if (error instanceof WattmeshError) return error;

  const failure = (error ?? {}) as NodeJS.ErrnoException;
  const { path, syscall } = failure;
  const code = readSystemCode(failure) ?? '';
  const known = SYSTEM_FAULTS[code] ?? (path === undefined ? undefined : PATH_FAULTS[code]);
  if (known === undefined) return error;

  const [reason, remedy] = known;
  const verb = syscall === undefined || WRITING_CALLS.test(syscall) ? 'written' : 'opened';
  return new WattmeshError({
    code: 'FILE_ACCESS',
    message: `${path ?? 'a file'} cannot be ${verb}: ${reason}`,
    remedy,
    details: { path },
    cause: error,
  });
}
