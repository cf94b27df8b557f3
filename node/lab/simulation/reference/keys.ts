/** Which keys the reference model admits: docs/protocol.md, section 4. */

const PRIME = 2n ** 255n - 19n;

/** y of the points of small order. */
const SMALL_ORDER_HEX = [
  '00'.repeat(32),
  `01${'00'.repeat(31)}`,
  '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05',
  'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a',
  `ec${'ff'.repeat(30)}7f`,
];

/** A key's y is below the prime and not that of a point of small order. */
export function isAcceptable(key: Uint8Array): boolean {
  if (key.length !== 32) return false;
  const y = Uint8Array.from(key, (byte, i) => (i === 31 ? byte % 128 : byte));
  const littleEndian = BigInt(`0x${Uint8Array.from(y).reverse().toHex()}`);
  return littleEndian < PRIME && !SMALL_ORDER_HEX.includes(y.toHex());
}
