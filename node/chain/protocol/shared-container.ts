/** An SSZ container for values that many nodes of one process receive, such as a header or a block's receipts. */
import { type ByteViews, ContainerType, type Type, type ValueOf } from '@chainsafe/ssz';
import { equalBytes } from '../../platform/util/bytes.ts';
import { createLru, type Lru } from '../../platform/util/lru.ts';
import { computeRoot } from './batched-roots.ts';

type Fields = Record<string, Type<unknown>>;
type Value<F extends Fields> = ValueOf<ContainerType<F>>;

const SAMPLED_BYTES = 128;
const MAX_ADDED_BYTES = 8_000_000;

/** A cache key from evenly spaced bytes. A collision only costs a decoding, because every hit is compared in full. */
function sampleBytes(bytes: Uint8Array): number {
  const stride = Math.ceil(bytes.length / SAMPLED_BYTES);
  let key = bytes.length;
  for (let at = 0; at < bytes.length; at += stride) key = (Math.imul(key, 31) + bytes[at]!) | 0;
  return key;
}

/**
 * Encodes and hashes each value once, and decodes equal bytes to the same value. Bytes and roots are those of a plain
 * container. A value must not be changed once it has been encoded, decoded or hashed.
 */
export class SharedContainerType<F extends Fields> extends ContainerType<F> {
  private readonly kept: number;
  private recent: Lru<number, Value<F>>;
  private addedBytes = 0;
  private readonly encodings = new WeakMap<object, Uint8Array>();
  private readonly roots = new WeakMap<object, Uint8Array>();

  /** `kept`: how many decoded values are remembered. */
  constructor(fields: F, { typeName, kept }: { typeName: string; kept: number }) {
    super(fields, { typeName });
    this.kept = kept;
    this.recent = createLru(kept);
  }

  override value_serializedSize(value: Value<F>): number {
    return this.encodeOnce(value).length;
  }

  override value_serializeToBytes(output: ByteViews, offset: number, value: Value<F>): number {
    const bytes = this.encodeOnce(value);
    output.uint8Array.set(bytes, offset);
    return offset + bytes.length;
  }

  override value_deserializeFromBytes(data: ByteViews, start: number, end: number): Value<F> {
    const bytes = data.uint8Array.subarray(start, end);
    const key = sampleBytes(bytes);

    // The comparison is with the value's own encoding, so bytes that are not canonical never match.
    const known = this.recent.get(key);
    if (known !== undefined && equalBytes(this.encodeOnce(known), bytes)) return known;

    const value = super.value_deserializeFromBytes(data, start, end);
    this.remember(key, value, bytes.length);
    return value;
  }

  override hashTreeRoot(value: Value<F>): Uint8Array {
    const root = this.roots.get(value) ?? computeRoot(this, value);
    this.roots.set(value, root);
    return root;
  }

  private remember(key: number, value: Value<F>, size: number): void {
    // Values are remembered before anybody has verified them, so a peer could otherwise fill the memory.
    this.addedBytes += size;
    if (this.addedBytes > MAX_ADDED_BYTES) {
      this.recent = createLru(this.kept);
      this.addedBytes = size;
    }

    this.recent.set(key, value);
  }

  private encodeOnce(value: Value<F>): Uint8Array {
    const known = this.encodings.get(value);
    if (known !== undefined) return known;

    const bytes = new Uint8Array(super.value_serializedSize(value));
    super.value_serializeToBytes({ uint8Array: bytes, dataView: new DataView(bytes.buffer) }, 0, value);
    this.encodings.set(value, bytes);
    return bytes;
  }
}
