/** Makes a message hostile while it stays well-formed: changed bytes would rarely pass its decoder. */
import { type AnyType, decode, encode } from '../../node/chain/protocol/codec.ts';
import type { Reader } from './reader.ts';

const NUMBERS = [
  0,
  1,
  -1,
  255,
  2048,
  65_535,
  65_536,
  2 ** 31 - 1,
  -(2 ** 31),
  2 ** 32 - 2,
  2 ** 32 - 1,
  2 ** 53 - 1,
];
const BIGINTS = [0n, 1n, -(2n ** 63n), 2n ** 63n - 1n, 2n ** 64n - 1n, 2n ** 256n - 1n];
/** The limits of the protocol's lists. */
const LENGTHS = [2, 8, 64, 256, 2048];
const ATTEMPTS = 4;

function distortList(reader: Reader, list: readonly unknown[]): unknown[] {
  if (list.length === 0) return [];

  const at = reader.below(list.length);
  switch (reader.below(10)) {
    case 6:
      return list.slice(0, at);
    case 7:
      return list.toSpliced(at, 1);
    case 8:
      return list.toReversed();
    case 9:
      return Array.from({ length: reader.pick(LENGTHS) }, () => list[at]);
    default:
      return list.with(at, distortValue(reader, list[at]));
  }
}

/** Returns a copy with one number, byte string or list changed. */
function distortValue(reader: Reader, value: unknown): unknown {
  if (typeof value === 'number') return reader.pick([...NUMBERS, value + 1, value - 1]);
  if (typeof value === 'bigint') return reader.pick(BIGINTS);
  if (typeof value !== 'object' || value === null) return !value;
  if (Array.isArray(value)) return distortList(reader, value);
  if (value instanceof Uint8Array) {
    return new Uint8Array(reader.oneIn(4) ? reader.below(65) : value.length).fill(reader.pick([0, 1, 255]));
  }

  const [name, field] = reader.pick(Object.entries(value));
  return { ...value, [name]: distortValue(reader, field) };
}

/** Returns the value unchanged if no attempt fits its type. */
export function distort<V>(reader: Reader, type: AnyType<V>, value: V): V {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const changed = distortValue(reader, value) as V;
    try {
      const decoded = decode(type, encode(type, changed));
      if (decoded !== null) return decoded;
    } catch {
      // The change does not fit its field, so no peer can send it.
    }
  }
  return value;
}

/** Leaves half of the messages honest, so that the node gets far enough to meet the others. */
export function distortSometimes<V>(reader: Reader, type: AnyType<V>, value: V): V {
  return reader.bool() ? distort(reader, type, value) : value;
}
