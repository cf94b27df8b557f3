import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { blockchainCsv } from './blockchain-csv.ts';
import { createEmptyData } from './collect.ts';
import { askSeats } from './seats.ts';

it('lists as competitors of a block the miners that had a seat then', async () => {
  // Block 10 gives the seat of p-0001 to p-0002, and block 20 removes p-0002.
  const payloads = { 10: { oldKey: 'key-p-0001', newKey: 'other' }, 20: { oldKey: 'other', newKey: '00' } };
  const answers = {
    regulator_listActions: () => ({
      items: [20, 10].map((blockHeight) => ({ member: 'p-0002', blockHeight, transaction: 'aa' })),
    }),
    prosumer_get: ({ id }) => ({ key: `key-${id}` }),
    chain_getBlock: ({ height }) => ({ transactions: [{ id: 'aa', payload: payloads[height] }] }),
  };
  const powers = ['p-0000', 'p-0001', 'p-0002'].map((member) => ({ member, hashPower: null }));
  const miners = await askSeats(async (method, params) => answers[method](params), powers);

  const blocks = [10, 11, 21].map((height, step) => ({
    height,
    step,
    author: 'p-0000',
    timestampMs: 0,
    transactions: 0,
  }));
  const text = blockchainCsv(
    { ...createEmptyData(), blocks, settlements: blocks },
    { startMs: 0, stepMs: 1 },
    miners,
  );
  expect(parse(text, { columns: true }).map((row) => JSON.parse(row.all_competitors))).toEqual([
    ['p-0000', 'p-0001'],
    ['p-0000', 'p-0002'],
    ['p-0000'],
  ]);
});
