import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { reading } from '../../../../chain/market/testing/helpers.ts';
import { violation } from '../../../../chain/market/violation.ts';
import { encode, transactionIdHex } from '../../../../chain/protocol/codec.ts';
import { Transaction } from '../../../../chain/protocol/types.ts';
import { scratchFile } from '../../../../platform/files/testing/scratch.ts';
import { startWritingNode } from '../../../api/testing/writing-node.ts';
import { reportAbandoned } from './report.ts';

it('writes transactions.csv and readings.csv of an abandoned branch', async () => {
  const params = { calendarStartMs: Date.parse('2027-02-01T00:00Z'), stepNominalMs: 900_000 };
  const [left, main] = [await startWritingNode({ params }), await startWritingNode({ params })];
  const [first, second] = [reading(0, 2, 1000, 50), reading(1, 2, 1400, 75)];
  await left.mine(23);
  await left.mine(1, [first]);

  const { dir } = scratchFile();
  const refuse = async () => ({ violation: violation('TX_WINDOW_CLOSED', 'too late') });
  await reportAbandoned(
    { chain: main.access.core.chain, store: left.access.store, dir, submit: refuse, onDropped() {} },
    {
      forkHeight: 0,
      tipHeight: 24,
      tipId: left.access.core.chain.tip().id,
      atMs: 0,
      pending: [left.sign(second)],
    },
  );

  const readRows = (name) => parse(readFileSync(join(dir, readdirSync(dir)[0], name)), { columns: true });
  expect(readRows('transactions.csv')[0]).toEqual({
    ...{
      height: '24',
      id: transactionIdHex(left.sign(first)),
      kind: 'reading',
      account: 'p-0002',
      step: '0',
    },
    ...{ outcome: 'dropped', reason: 'TX_WINDOW_CLOSED' },
    transaction: encode(Transaction, left.sign(first)).toHex(),
  });
  expect(readRows('readings.csv')).toEqual([
    {
      ...{ meter: 'p-0002', start: '2027-02-01T00:15:00.000Z', end: '2027-02-01T00:30:00.000Z' },
      ...{ import_wh: '400', export_wh: '25' },
    },
  ]);
});
