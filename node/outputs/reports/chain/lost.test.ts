import { describe, expect, it } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { orderWindow, readingWindow, sendWindow } from '../../../chain/market/windows.ts';
import type { BlockSeen } from './collect.ts';
import { type Expired, findMissing, lostCheck } from './lost.ts';

const genesis = createTestGenesis();
const { fromMs, untilMs } = readingWindow(genesis, 3);
const reading: Expired = { id: 'r', kind: 'reading', step: 3 };

/** Builds blocks from their gaps to the previous block and their market clocks. */
function chain(...blocks: [gapMs: number, marketClockMs: number][]): BlockSeen[] {
  let timestampMs = genesis.timeMs;
  return blocks.map(([gapMs, marketClockMs], index) => {
    timestampMs += gapMs;
    return { height: index + 1, timestampMs, marketClockMs, transactions: 1 } as BlockSeen;
  });
}
const isFine = (blocks: BlockSeen[], ...expired: Expired[]) => lostCheck(genesis, blocks, expired).ok;

describe('a transaction included in no block', () => {
  it('counts as lost if miners had time to include it', () => {
    expect(isFine(chain([60_000, fromMs - 1], [2000, fromMs], [5000, untilMs]), reading)).toBe(false);
    expect(isFine(chain([60_000, fromMs - 1], [1000, fromMs], [1000, untilMs - 1]), reading)).toBe(false);
  });

  it('does not count as lost if a block gap spanned its window', () => {
    expect(isFine(chain([60_000, fromMs - 1], [60_000, untilMs]), reading)).toBe(true);
    // A block that follows immediately leaves no time to send anything.
    expect(isFine(chain([60_000, fromMs - 1], [1999, fromMs], [60_000, untilMs]), reading)).toBe(true);
  });

  it('does not count as lost if a long gap made it late, but does if its sender alone was late', () => {
    const { spacingMs } = genesis.params;
    const judge = (gapMs: number, leftMs: number) => {
      const blocks = chain([fromMs - genesis.timeMs - 1, 0], [gapMs, 0], [3000, fromMs]);
      return isFine(blocks, { ...reading, receivedMs: blocks[2].timestampMs - leftMs });
    };
    expect(judge(3 * spacingMs, 1999)).toBe(true);
    expect(judge(3 * spacingMs, 2000)).toBe(false);
    expect(judge(3 * spacingMs - 1, 1999)).toBe(false);
  });

  it('is checked against the window of its kind', () => {
    const orders = sendWindow(genesis, 3);
    const blocks = chain([60_000, orders.fromMs], [60_000, untilMs]);
    expect(isFine(blocks, reading)).toBe(true);
    expect(isFine(blocks, { ...reading, kind: 'order' })).toBe(false);
    expect(isFine(blocks, { ...reading, kind: 'register' })).toBe(false);
  });

  it('counts as lost if it is a contract, however quickly the blocks of its window came', () => {
    const open = orderWindow(genesis, 3).fromMs;
    const blocks = chain([60_000, open], [100, open], [100, open], [100, open]);
    expect(isFine(blocks, { id: 'c', kind: 'contract', step: 3 })).toBe(false);
  });

  it('is unknown without a chain', () => {
    expect(lostCheck(genesis, [], [reading]).status).toBe('inconclusive');
    expect(lostCheck(genesis, [], []).status).toBe('inconclusive');
  });
});

it("does not miss what a sanction barred, but does miss a suspended member's reading", async () => {
  const sanctions = [
    { member: 'p-0001', fromStep: 3, untilStep: 4 },
    { member: 'p-0002', fromStep: 3, untilStep: null },
  ];
  const expired = [
    ['suspended', 'order', 3, ['p-0001']],
    ['suspended buyer', 'contract', 3, ['p-0005', 'p-0001']],
    ['expelled', 'reading', 9, ['p-0002']],
    ['reading', 'reading', 3, ['p-0001']],
    ['before', 'order', 2, ['p-0001']],
    ['after', 'order', 4, ['p-0001']],
    ['other', 'order', 3, ['p-0005']],
  ].map(([id, kind, step, parties]) => ({ id, kind, step, parties }));

  const missing = await findMissing(async () => ({ blockHash: null }), expired, {
    hasPolicyFile: true,
    sanctions,
  });

  expect(missing.map(({ id }) => id)).toEqual(['reading', 'before', 'after', 'other']);
});
