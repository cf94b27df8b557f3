import { expect, it, vi } from 'vitest';
import { homeChain, INVOICED } from '../../../daemon/api/testing/home-chain.ts';
import { readBills } from './bills.ts';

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
