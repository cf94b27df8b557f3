/** The secret required for writes, stored in an owner-only file. It is new at every start, except after a testnet's save. */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { checkFolder } from '../../platform/files/folder-watch.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { computeProof } from './token-proof.ts';

export interface Token {
  /** Compares a value with the token in constant time. */
  matches(given: string): boolean;
  /** Shows that this is the token, without revealing it. */
  prove(nonce: string): string;
  /** Writes the file atomically with mode 0600. Throws `RPC_TOKEN_FILE`. */
  publish(): Promise<void>;
  /** Removes the file unless another process has replaced it. */
  withdraw(): Promise<void>;
}

const TOKEN_TEXT = /^[0-9a-f]{64}$/;

/** `kept` is the token to go on with; without a well-formed one, a new token is drawn. */
export function createToken(path: string, kept: string | null = null): Token {
  const text = kept !== null && TOKEN_TEXT.test(kept) ? kept : randomBytes(32).toString('hex');

  return {
    matches: (given) => isSameSecret(given, text),
    prove: (nonce) => computeProof(text, nonce),
    publish: async () => writeSecret(path, text),
    async withdraw() {
      // A copy that has replaced the folder holds the same token.
      if (checkFolder(path) !== null) return;

      try {
        if ((await readFile(path, 'utf8')).trim() === text) await rm(path, { force: true });
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      }
    },
  };
}

/** Writes the file atomically with mode 0600. Throws `RPC_TOKEN_FILE`. */
export function writeSecret(path: string, text: string): void {
  try {
    writeFileAtomic(path, `${text}\n`, { mode: 0o600 });
  } catch (cause) {
    throw new WattmeshError({
      code: 'RPC_TOKEN_FILE',
      message: `the file ${path} cannot be written: ${(cause as Error).message}`,
      remedy: "make the data folder writable by the node's user",
      cause,
    });
  }
}

/** Compares in constant time. Only the secret's length shows, which its format tells anyway. */
export function isSameSecret(given: string, secret: string): boolean {
  if (given.length !== secret.length) return false;

  const a = Buffer.from(given);
  const b = Buffer.from(secret);
  return a.length === b.length && timingSafeEqual(a, b);
}
