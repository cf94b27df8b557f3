import { constants } from 'node:os';
import { expect, it } from 'vitest';
import { asPathError } from './path-errors.ts';

const fail = (fields) => Object.assign(new Error('from the system'), fields);

it.each([
  [
    { code: 'EMFILE', syscall: 'open', path: 'a' },
    /^a cannot be opened: .* limit of open files; .*ulimit -n/,
  ],
  [{ code: 'ENFILE', syscall: 'open', path: 'a' }, /the system has reached its limit .*fs.file-max/],
  [{ code: 'EIO', syscall: 'lstat', path: 'a' }, /^a cannot be opened: the disk .*; check the disk/],
  [{ code: 'EIO', syscall: 'fsync' }, /^a file cannot be written: the disk .*; check the disk/],
  [{ code: 'ENOTCONN', syscall: 'stat', path: 'a' }, /is disconnected; mount/],
  [{ code: 'EACCES', syscall: 'mkdir', path: 'a' }, /^a cannot be written: this user may not; name a place/],
  ...(constants.errno.ESTALE
    ? [[{ code: 'Unknown system error', errno: -constants.errno.ESTALE }, /share/]]
    : []),
])('names the cause and the remedy of %j', (fields, text) => {
  const { code, message, remedy } = asPathError(fail(fields));
  expect(code).toBe('FILE_ACCESS');
  expect(`${message}; ${remedy}`).toMatch(text);
});

it.each([{ code: 'ENOTCONN', syscall: 'shutdown' }, { code: 'EBADF', syscall: 'write' }, {}])(
  'leaves %j alone',
  (fields) => {
    const error = fail(fields);
    expect(asPathError(error)).toBe(error);
  },
);
