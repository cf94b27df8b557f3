import { ByteListType, ContainerType, ListCompositeType } from '@chainsafe/ssz';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { decode, encode } from './codec.ts';
import { SharedContainerType } from './shared-container.ts';
import { Uint32 } from './ssz-basic.ts';

const fields = { number: Uint32, text: new ByteListType(1000) };
const plain = new ContainerType(fields);
const createShared = () => new SharedContainerType(fields, { typeName: 'Shared', kept: 4 });
const values = fc.record({ number: fc.nat(3), text: fc.uint8Array({ maxLength: 2, max: 1 }) });

it('has the bytes, values and roots of a plain container, also in a list', async () => {
  const shared = createShared();
  const [sharedList, plainList] = [shared, plain].map((type) => new ListCompositeType(type, 16));

  await fc.assert(
    fc.property(fc.array(values, { maxLength: 16 }), (list) => {
      const bytes = encode(plainList, list);
      const decoded = decode(sharedList, bytes);

      expect(encode(sharedList, list)).toEqual(bytes);
      expect(decoded).toEqual(list);
      expect(sharedList.hashTreeRoot(decoded)).toEqual(plainList.hashTreeRoot(list));
      for (const value of decoded) expect(shared.hashTreeRoot(value)).toEqual(plain.hashTreeRoot(value));
    }),
  );
});

it('gives one value for equal bytes, and another if any single byte differs', () => {
  const shared = createShared();
  const bytes = encode(plain, { number: 7, text: new Uint8Array(600) });
  expect(decode(shared, bytes)).toBe(decode(shared, bytes.slice()));

  for (let at = 0; at < bytes.length; at++) {
    const changed = bytes.with(at, bytes[at] ^ 1);
    shared.deserialize(bytes);
    expect(decode(shared, changed)).toEqual(decode(plain, changed));
  }
});

it('keeps no part of the buffer that it decoded', () => {
  const shared = createShared();
  const bytes = encode(plain, { number: 7, text: Uint8Array.of(1, 2) });
  const value = decode(shared, bytes);

  bytes.fill(0);
  expect(value).toEqual({ number: 7, text: Uint8Array.of(1, 2) });
});

it('forgets its values once they add up to many megabytes', () => {
  const shared = new SharedContainerType(
    { text: new ByteListType(1_000_000) },
    { typeName: 'Large', kept: 100 },
  );
  const bytesOf = (fill) => encode(shared, { text: new Uint8Array(1_000_000).fill(fill) });
  const first = decode(shared, bytesOf(0));

  for (let fill = 1; fill < 10; fill++) decode(shared, bytesOf(fill));
  expect(decode(shared, bytesOf(0)) === first).toBe(false);
});
