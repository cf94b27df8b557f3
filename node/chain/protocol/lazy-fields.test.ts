import { ContainerType, ListBasicType } from '@chainsafe/ssz';
import { expect, it, onTestFinished, vi } from 'vitest';
import { decodeLazily } from './lazy-fields.ts';
import { Uint16, Uint32 } from './ssz-basic.ts';

const Lists = new ContainerType({
  short: new ListBasicType(Uint16, 4),
  none: new ListBasicType(Uint16, 4),
  long: new ListBasicType(Uint32, 4),
});
const value = { short: [1, 2], none: [], long: [70_000] };

it('decodes what the library encoded, also from the middle of a buffer', () => {
  const framed = Uint8Array.of(9, ...Lists.serialize(value), 9);
  expect(decodeLazily(Lists, framed.subarray(1, -1))).toEqual(value);
});

it('decodes a field once, when it is first read', () => {
  const decode = vi.spyOn(Lists.fields.long, 'value_deserializeFromBytes');
  onTestFinished(() => decode.mockRestore());

  const lazy = decodeLazily(Lists, Lists.serialize(value));
  expect(lazy.short).toEqual([1, 2]);
  expect(decode).not.toHaveBeenCalled();
  expect(lazy.long).toBe(lazy.long);
  expect(decode).toHaveBeenCalledOnce();
});

it('refuses offsets that are missing, out of order or beyond the end', () => {
  const bytes = Lists.serialize(value);
  for (const wrong of [bytes.subarray(0, 11), bytes.with(0, 14), bytes.with(4, 18), bytes.with(8, 21)])
    expect(decodeLazily(Lists, wrong)).toBeNull();
});
