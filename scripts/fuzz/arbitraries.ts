/** fast-check arbitraries for any SSZ type, derived from the type's shape. */
import * as fc from 'fast-check';
import type { ValueProperty } from './interface.ts';
import { kindOf, type Shape } from './plain-ssz.ts';

/** Maximum list length: long lists are slow and add no coverage. */
const MAX_ELEMENTS = 3;

/** Maximum characters printed of a counterexample; its seed reproduces it in full. */
const MAX_WORDS = 2000;

const exactly = (length: number): fc.Arbitrary<Uint8Array> =>
  fc.uint8Array({ minLength: length, maxLength: length });

/** Any value of the type within its ranges. */
export function arbitraryOf(shape: Shape): fc.Arbitrary<unknown> {
  const kind = kindOf(shape);
  switch (kind.kind) {
    case 'container':
      return fc.record(Object.fromEntries(kind.fields.map(([name, field]) => [name, arbitraryOf(field)])), {
        noNullPrototype: true,
      });
    case 'extensible':
      return fc.oneof(arbitraryOf(kind.base), arbitraryOf(kind.extended));
    case 'list':
      return fc.array(arbitraryOf(kind.element), { maxLength: Math.min(kind.limit, MAX_ELEMENTS) });
    case 'vector':
      return fc.array(arbitraryOf(kind.element), { minLength: kind.length, maxLength: kind.length });
    case 'union':
      return fc.oneof(
        ...kind.options.map((option, selector) => arbitraryOf(option).map((value) => ({ selector, value }))),
      );
    case 'bytes':
      return exactly(kind.length);
    case 'byteList':
      return fc.uint8Array({ maxLength: kind.limit });
    case 'boolean':
      return fc.boolean();
    case 'uint': {
      if (kind.numeric === 'offset') return fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 });
      if (kind.numeric === 'bigint') return fc.bigInt({ min: 0n, max: 2n ** BigInt(8 * kind.bytes) - 1n });
      return kind.bytes === 8 ? fc.maxSafeNat() : fc.nat({ max: 2 ** (8 * kind.bytes) - 1 });
    }
  }
}

/** A property over values; `check` throws if a value violates it. */
export function propertyOf<T>(arbitrary: fc.Arbitrary<T>, check: (value: T) => void): ValueProperty {
  const property = fc.property(arbitrary, check);
  return {
    check: (seed, numRuns) =>
      fc.assert(property, { seed, numRuns }).then(
        () => null,
        ({ cause, message }: Error) => `${(cause as Error | undefined)?.message}
${message.slice(0, MAX_WORDS)}`,
      ),
  };
}
