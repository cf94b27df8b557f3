/** Reads and writes statement and proof files. */
import { existsSync } from 'node:fs';
import { genesisRoot } from '../chain/consensus/genesis.ts';
import { genesisFromJson } from '../chain/protocol/genesis-file.ts';
import { type AtomicWriteOptions, writeFileAtomic } from '../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../platform/files/read-file.ts';
import { fromHex } from '../platform/util/bytes.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { escapeControls } from '../platform/util/terminal-text.ts';
import { usageError } from '../platform/util/usage-error.ts';

/** The text of a file. Throws FILE_NOT_FOUND, FILE_UNREADABLE. */
export function readText(path: string, maxBytes = MAX_BYTES.records): string {
  try {
    return readTextFile(path, maxBytes);
  } catch (cause) {
    rethrowTooLarge(cause, 'FILE_UNREADABLE');
    const isMissing = (cause as NodeJS.ErrnoException).code === 'ENOENT';
    throw new WattmeshError({
      code: isMissing ? 'FILE_NOT_FOUND' : 'FILE_UNREADABLE',
      message: isMissing ? `file not found: ${path}` : `${path} cannot be read: ${(cause as Error).message}`,
      remedy: 'check the path',
      cause,
    });
  }
}

/** Writes text to a file, or to stdout if no path is given. Throws FILE_UNWRITABLE. */
export function writeText(path: string | undefined, text: string, options: AtomicWriteOptions = {}): void {
  if (path === undefined) {
    process.stdout.write(process.stdout.isTTY ? escapeControls(text) : text);
    return;
  }
  try {
    writeFileAtomic(path, text, options);
  } catch (cause) {
    throw new WattmeshError({
      code: 'FILE_UNWRITABLE',
      message: `${path} cannot be written: ${(cause as Error).message}`,
      remedy: 'choose another path',
      cause,
    });
  }
}

/** Reads a genesis root from hex or from a genesis file. Throws USAGE, FILE_NOT_FOUND or GENESIS_FILE. */
export function genesisRootFrom(given: string): Uint8Array {
  if (existsSync(given) || /[/\\]|\.json$/.test(given))
    return genesisRoot(genesisFromJson(readText(given, MAX_BYTES.document)).genesis);
  const root = /^(?:0[xX])?[0-9a-fA-F]{64}$/.test(given) ? fromHex(given.replace(/^0x/i, '')) : null;
  if (root !== null) return root;
  throw usageError(
    `"${given}" is neither a genesis file nor a genesis root`,
    'pass the path to genesis.json, or the parent hash of block 0: wattmesh chain block 0',
  );
}
