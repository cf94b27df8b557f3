/** The work of a proposal while others wait. */
import { expect, it, vi } from 'vitest';
import { applyTransaction } from '../../../chain/market/transactions.ts';
import { startWritingNode } from '../testing/writing-node.ts';

vi.mock('../../../chain/market/transactions.ts', { spy: true });

const payment = (reference) => ({
  action: { kind: 'post', entries: [{ kind: 'payment', account: 'p-0001', amountNanoEur: '5', reference }] },
});

it('applies only the new payment, also after a refused one, and still sees those that wait', async () => {
  const node = await startWritingNode();
  for (let i = 0; i < 10; i++) await node.call('regulator_propose', payment(`r${i}`));
  expect((await node.fail('regulator_propose', payment('r3'))).data.reason).toBe('POSTING_DUPLICATE');

  vi.mocked(applyTransaction).mockClear();
  expect((await node.call('regulator_propose', payment('r10'))).sequence).toBe(10);
  expect(applyTransaction).toHaveBeenCalledTimes(1);

  await node.mine(1);
  expect((await node.fail('regulator_propose', payment('r10'))).data.reason).toBe('POSTING_DUPLICATE');
  expect((await node.call('regulator_propose', payment('r11'))).sequence).toBe(11);
});
