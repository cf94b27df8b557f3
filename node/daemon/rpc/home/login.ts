/** The household's password, its sessions and the limit on failed attempts. */
import { createHash, randomBytes, randomInt, timingSafeEqual } from 'node:crypto';
import { existsSync } from 'node:fs';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { createLru } from '../../../platform/util/lru.ts';
import { DAY_MS } from '../../../platform/util/time.ts';

/** 32 characters, without those that look alike. */
const ALPHABET = 'abcdefghijkmnpqrstuvwxyz23456789';
const PASSWORD_LENGTH = 16;
export const SESSION_MS = 30 * DAY_MS;
const MAX_SESSIONS = 32;
const MAX_FAILURES = 5;
const LOCK_MS = 300_000;
const MAX_ADDRESSES = 1024;

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Ignores case, spaces and dashes. The password has 80 random bits, so a slow hash would add nothing. */
const hashOf = (password: string): string => sha256(password.toLowerCase().replace(/[\s\p{Pd}]/gu, ''));

/** Stores the hash of a new password, which ends all sessions, and returns the password. */
export function createPassword(path: string): string {
  const letters = Array.from({ length: PASSWORD_LENGTH }, () => ALPHABET[randomInt(ALPHABET.length)]);
  const password = letters.join('').replace(/(.{4})(?!$)/g, '$1-');
  writeFileAtomic(path, `${hashOf(password)}\n`, { mode: 0o600 });
  return password;
}

/** Null: no password is set. Throws CONFIG_INVALID. */
function readHash(path: string): string | null {
  if (!existsSync(path)) return null;

  const hash = readTextFile(path, MAX_BYTES.settings).trim();
  if (/^[0-9a-f]{64}$/.test(hash)) return hash;

  throw new WattmeshError({
    code: 'CONFIG_INVALID',
    message: `${path} does not hold the hash of a password`,
    remedy: 'create a new password: wattmesh member phone',
  });
}

export type LoginResult = { session: string } | { refused: 'wrong' | 'locked' | 'unset' };

export interface Login {
  logIn(password: string, address: string): LoginResult;
  isValid(session: string): boolean;
  logOut(session: string): void;
}

/** Sessions live in memory. The file is read at every request, so a new password applies at once. */
export function createLogin(path: string, nowMs: () => number): Login {
  const sessions = new Map<string, { hash: string; untilMs: number }>();
  const failures = createLru<string, { hash: string; count: number; untilMs: number }>(MAX_ADDRESSES);

  return {
    logIn(password, address) {
      const hash = readHash(path);
      if (hash === null) return { refused: 'unset' };

      // Guesses at an earlier password say nothing about this one, so a new password ends a lockout.
      const failed = failures.get(address);
      const count = failed?.hash === hash && nowMs() < failed.untilMs ? failed.count : 0;
      if (count >= MAX_FAILURES) return { refused: 'locked' };

      const isRight = timingSafeEqual(Buffer.from(hashOf(password)), Buffer.from(hash));
      failures.set(address, { hash, count: isRight ? 0 : count + 1, untilMs: nowMs() + LOCK_MS });
      if (!isRight) return { refused: 'wrong' };

      const session = randomBytes(32).toString('hex');
      sessions.set(sha256(session), { hash, untilMs: nowMs() + SESSION_MS });
      if (sessions.size > MAX_SESSIONS) sessions.delete(sessions.keys().next().value!);
      return { session };
    },
    isValid(session) {
      const found = sessions.get(sha256(session));
      return found !== undefined && nowMs() < found.untilMs && found.hash === readHash(path);
    },
    logOut: (session) => void sessions.delete(sha256(session)),
  };
}
