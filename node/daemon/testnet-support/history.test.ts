import { expect, it } from 'vitest';
import { createTestChain, signTransaction } from '../../chain/consensus/testing/helpers.ts';
import { ask } from '../../chain/market/testing/helpers.ts';
import { METHODS } from '../rpc/schema/methods.ts';
import { WRITE_METHODS } from './acknowledged-writes.ts';
import { listRollbacks } from './final-heights.ts';
import { watchHistory } from './history.ts';

const { rules } = createTestChain({ members: 4, miners: 3 });
const order = signTransaction(rules, ask({ step: 2, account: 3, sequence: 1, energyWh: 100, limit: 90_000 }));

/** One life of a node, whose outbox holds only the transaction `kept`. */
function startNode(entries, finalHeight, isCorrupted = false) {
  const journal = { startedMs: 0, note: (entry) => entries.push(entry) };
  const core = {
    chain: { rules, finalOnDisk: () => ({ height: finalHeight }) },
    outbox: { get: (id) => (id === 'kept' ? { transaction: order } : undefined) },
  };
  const echo = (answer) => answer;
  const handlers = { chain_getInfo: echo, tx_submit: echo, regulator_propose: echo };
  return watchHistory(journal, core, { isCorrupted }).recordAnswers(handlers);
}

it('knows every method that answers with the id of a new transaction', () => {
  const writes = Object.entries(METHODS).filter(
    ([, { access, result }]) => access !== 'read' && result().shape?.id,
  );
  expect(writes.map(([name]) => name).sort()).toEqual([...WRITE_METHODS].sort());
});

it('records an acknowledgement, and whether the outbox held the transaction', async () => {
  const entries = [];
  const node = startNode(entries, 0);
  await node.tx_submit({ id: 'kept', status: 'pending' });
  await node.tx_submit({ id: 'dropped', status: 'pending' });
  await node.tx_submit({ id: 'mined', status: 'final' });
  await node.regulator_propose({ id: null, status: 'partly-signed' });

  expect(entries.flatMap(({ write }) => write ?? [])).toMatchObject([
    { id: 'kept', method: 'tx_submit', step: 2, held: { kind: 'order', account: 'p-0003', sequence: 1 } },
    { id: 'dropped', held: null },
  ]);
});

it('finds a final height below one that was reported, and no later corruption excuses it', async () => {
  const entries = [];
  await startNode(entries, 0).chain_getInfo({ finalHeight: 54 });
  startNode(entries, 54);
  await startNode(entries, 53).chain_getInfo({ finalHeight: 60 });
  startNode(entries, 0, true);

  expect(listRollbacks(entries).rollbacks).toMatchObject([
    { fromHeight: 54, toHeight: 53, isCorrupted: false },
    { fromHeight: 60, toHeight: 0, isCorrupted: true },
  ]);
});
