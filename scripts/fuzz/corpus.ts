/** The corpus: one small text file per input, in one folder per target. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromHex } from '../../node/platform/util/bytes.ts';

export interface StoredInput {
  /** File name without the extension. */
  name: string;
  path: string;
  bytes: Uint8Array;
}

const HEX_LINE = 100;
/** Text that editors and version control leave unchanged: printable ASCII and newlines. */
const PLAIN = /^[\n\x20-\x7e]*$/;

/** Reads a stored input: `.txt` holds it verbatim, `.hex` as lines of hex digits. Throws on other files. */
export function readInput(path: string): Uint8Array {
  const text = readFileSync(path, 'utf8');
  if (path.endsWith('.txt')) return new TextEncoder().encode(text);
  const bytes = fromHex(text.replace(/\s+/g, ''));
  if (bytes === null) throw new Error(`${path} is not hex`);
  return bytes;
}

/** A target's stored inputs, sorted by name. */
export function readCorpus(root: string, target: string): StoredInput[] {
  const folder = join(root, target);
  if (!existsSync(folder)) return [];
  const files = readdirSync(folder).filter((file) => /\.(txt|hex)$/.test(file));
  return files.sort().map((file) => {
    const path = join(folder, file);
    return { name: file.replace(/\.(txt|hex)$/, ''), path, bytes: readInput(path) };
  });
}

/** Stores an input and returns its path. */
export function storeInput(root: string, target: string, input: { name: string; bytes: Uint8Array }): string {
  const folder = join(root, target);
  mkdirSync(folder, { recursive: true });
  const text = Buffer.from(input.bytes).toString('latin1');
  const isPlain = PLAIN.test(text) && text !== '';
  const path = join(folder, `${input.name}.${isPlain ? 'txt' : 'hex'}`);
  const lines = input.bytes.toHex().match(new RegExp(`.{1,${HEX_LINE}}`, 'g')) ?? [];
  writeFileSync(path, isPlain ? text : `${lines.join('\n')}\n`);
  return path;
}

/** A content-derived file name for a failing input. */
export function foundName(bytes: Uint8Array): string {
  return `found-${createHash('sha256').update(bytes).digest('hex').slice(0, 10)}`;
}
