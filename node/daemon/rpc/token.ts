/** The secret required for writes: regenerated at every start and stored in an owner-only file. */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

export interface Token {
  /** Compares a value with the token in constant time. */
  matches(given: string): boolean;
  /** Writes the file atomically with mode 0600. Throws `RPC_TOKEN_FILE`. */
  publish(): Promise<void>;
  /** Removes the file unless another process has replaced it. */
  withdraw(): Promise<void>;
}

export function createToken(path: string): Token {
  const text = randomBytes(32).toString('hex');
  const digest = sha256(text);

  return {
    matches: (given) => timingSafeEqual(sha256(given), digest),
    async publish() {
      try {
        writeFileAtomic(path, `${text}\n`, { mode: 0o600 });
      } catch (cause) {
        throw new WattmeshError({
          code: 'RPC_TOKEN_FILE',
          message: `the token file ${path} cannot be written: ${(cause as Error).message}`,
          remedy: "make the data folder writable by the node's user",
          cause,
        });
      }
    },
    async withdraw() {
      try {
        if ((await readFile(path, 'utf8')).trim() === text) await rm(path, { force: true });
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      }
    },
  };
}

function sha256(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
