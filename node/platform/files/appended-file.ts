/** Notices that an open file, to which its writer only appends, was cut short or overwritten in place. */
import { type BigIntStats, fstatSync, readSync } from 'node:fs';
import { crc32 } from 'node:zlib';

/** Bytes before the known end that are compared when the file has grown. */
const TAIL_BYTES = 512;

function readRange(fd: number, from: number, to: number): Buffer {
  const bytes = Buffer.allocUnsafe(to - from);
  return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, from));
}

export class AppendedFile {
  /** The length that is known to be the writer's. */
  size = 0;
  #modifiedNs = -1n;
  #checksum = 0;
  #tail: Buffer = Buffer.alloc(0);
  readonly #fd: number;

  constructor(fd: number) {
    this.#fd = fd;
    this.verify();
  }

  /** Whether these figures show no change since the last `verify` that passed. */
  isUnchanged({ size, mtimeNs }: BigIntStats): boolean {
    return Number(size) === this.size && mtimeNs === this.#modifiedNs;
  }

  /** Returns whether the file still holds what was known, and if so takes in what was appended. */
  verify(): boolean {
    const found = fstatSync(this.#fd, { bigint: true });
    if (this.isUnchanged(found)) return true;

    const size = Number(found.size);
    if (size < this.size) return false;

    // A new time alone proves nothing: `touch` and an identical copy leave the content.
    if (size === this.size && crc32(readRange(this.#fd, 0, size)) !== this.#checksum) return false;

    // The writer keeps its offset, so its next write fills a shortened file with zeros.
    const bytes = readRange(this.#fd, this.size - this.#tail.length, size);
    if (!bytes.subarray(0, this.#tail.length).equals(this.#tail)) return false;

    const appended = bytes.subarray(this.#tail.length);
    if (appended.length > 0) this.#checksum = crc32(appended, this.#checksum);
    this.size += appended.length;
    this.#tail = Buffer.from(bytes.subarray(-TAIL_BYTES));
    this.#modifiedNs = found.mtimeNs;
    return true;
  }
}
