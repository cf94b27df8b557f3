/** Decoder of the raw Snappy format, in which LevelDB's repair compresses table blocks. */
import { readVarint } from './varint.ts';

const LITERAL = 0;
const SHORT_COPY = 1;
/** The densest element is a copy of 64 bytes written in 3. */
const MAX_EXPANSION = 22;

/** The original bytes; null for malformed input. */
export function decompressSnappy(input: Uint8Array): Uint8Array | null {
  const size = readVarint(input, 0);
  if (size === null || size.value > input.length * MAX_EXPANSION) return null;
  const output = new Uint8Array(size.value);
  let at = size.next;
  let written = 0;

  /** Little-endian. Reading past the end leaves `at` there, which the final check rejects. */
  function readUint(bytes: number): number {
    let value = 0;
    for (let i = 0; i < bytes; i++) value += (input[at++] ?? 0) * 256 ** i;
    return value;
  }

  while (at < input.length) {
    const tag = readUint(1);
    const kind = tag & 3;
    const field = tag >> 2;
    if (kind === LITERAL) {
      const length = 1 + (field < 60 ? field : readUint(field - 59));
      if (written + length > output.length) return null;
      output.set(input.subarray(at, at + length), written);
      at += length;
      written += length;
      continue;
    }
    const length = kind === SHORT_COPY ? 4 + (field & 7) : 1 + field;
    const distance = kind === SHORT_COPY ? (field >> 3) * 256 + readUint(1) : readUint(2 * (kind - 1));
    if (distance === 0 || distance > written || written + length > output.length) return null;
    // Byte by byte, because a copy may overlap its own output.
    for (let i = 0; i < length; i++, written++) output[written] = output[written - distance]!;
  }
  return at === input.length && written === output.length ? output : null;
}
