import { expect, it, vi } from 'vitest';
import { homeChain, INVOICED } from '../../../daemon/api/testing/home-chain.ts';
import { explainPartialSum, readBills } from './bills.ts';

async function readInvoiced(postings, month = '2027-10') {
  const chain = homeChain(postings);
  vi.spyOn(chain.access.core.chain, 'finalOnDisk').mockReturnValue(chain.access.core.chain.tip());
  return (await readBills(chain, await chain.call('billing_getPeriod', { month }))).invoicedCents;
}

it("gives a month's invoiced total, and none while a revision awaits its invoice", async () => {
  const revised = [...INVOICED, ['correction-debit', 25.25, 'settle/root/p-0000/1']];

  expect(await readInvoiced([])).toEqual({});
  expect(await readInvoiced(INVOICED)).toEqual({ 'p-0000': 80 });
  expect(await readInvoiced(revised)).toEqual({ 'p-0000': null });
  expect(await readInvoiced([...revised, ['correction-credit', 0.25, 'clear/p-0000/0/2']])).toEqual({
    'p-0000': 105,
  });
});

it('says when a sum leaves out a member whose total is revised or not on the chain', () => {
  const billed = { bills: ['p-0000', 'p-0001', 'p-0002'].map((member) => ({ member })) };
  const explain = (invoicedCents) => explainPartialSum({ billed, invoicedCents });

  expect(explain({ 'p-0000': 80, 'p-0001': 0, 'p-0002': -5 })).toBe('');
  expect(explain({ 'p-0000': 80, 'p-0001': null })).toBe('without 2 members');
});
