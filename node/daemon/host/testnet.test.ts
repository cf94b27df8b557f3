import { expect, it } from 'vitest';
import { listAncestors } from './testnet.ts';

/** Blocks from `from` on, whose parent's hash is the byte of its height. */
const connect = (from, count) =>
  Array.from({ length: count }, (_, i) => ({
    node: {
      height: from + i,
      idHex: `a${from + i}`,
      signed: { header: { body: { parent: Uint8Array.of(from + i - 1) } } },
    },
  }));

const list = (connected, tip = connected.at(-1).node) =>
  listAncestors({ chain: { tip: () => tip } }, { connected });

it('lists the parents of the new blocks, without the older ones that a light node repeats', () => {
  expect(list([...connect(2, 1), ...connect(5, 3)])).toEqual(['06', '05', '04']);
});

it('links no tip to the blocks of a rival that the same event connected first', () => {
  expect(list(connect(5, 3), { height: 7, idHex: 'b7' })).toEqual([]);
});

it('keeps the entry of a long catch-up within the 2 MiB that a reader takes at once', () => {
  expect(list(connect(1, 40_000)).length * `"${'0'.repeat(64)}",`.length).toBeLessThan(2 * 1024 * 1024);
});
