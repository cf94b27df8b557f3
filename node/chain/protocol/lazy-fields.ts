/** Decodes the fields of a stored container on first use, because most queries read only one of a block's lists. */
import type { ContainerType, Type, ValueOf } from '@chainsafe/ssz';

const OFFSET_BYTES = 4;

/**
 * Decodes a container whose fields all vary in size. Returns null if its offsets are invalid. A field that is invalid
 * throws when it is read, so the bytes must be this node's own, with a verified checksum.
 */
export function decodeLazily<F extends Record<string, Type<unknown>>>(
  type: ContainerType<F>,
  stored: Uint8Array,
): ValueOf<ContainerType<F>> | null {
  const fields = Object.entries(type.fields);
  const fixedEnd = OFFSET_BYTES * fields.length;
  if (stored.length < fixedEnd) return null;

  // No value may hold a Buffer, whose `slice` shares memory.
  const uint8Array = new Uint8Array(stored.buffer, stored.byteOffset, stored.length);
  const dataView = new DataView(stored.buffer, stored.byteOffset, stored.length);
  const offsets = [...fields.map((_, i) => dataView.getUint32(OFFSET_BYTES * i, true)), stored.length];
  if (offsets[0] !== fixedEnd || offsets.some((offset, i) => i > 0 && offset < offsets[i - 1]!)) return null;

  const container: Record<string, unknown> = {};
  for (const [i, [name, field]] of fields.entries()) {
    const decode = () =>
      field.value_deserializeFromBytes({ uint8Array, dataView }, offsets[i]!, offsets[i + 1]!);
    if (offsets[i] === offsets[i + 1]) {
      container[name] = decode();
      continue;
    }

    let value: unknown;
    Object.defineProperty(container, name, { enumerable: true, get: () => (value ??= decode()) });
  }
  return container as ValueOf<ContainerType<F>>;
}
