/** The open Billing page notices what changes a month, and reads the month only then. */
import { QueryClientProvider } from '@tanstack/react-query';
import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { beforeEach, expect, it, vi } from 'vitest';
import { Router } from 'wouter';
import { METHODS } from '../../../../daemon/rpc/schema/methods.ts';
import { readBills } from '../../../billing/statements/bills.ts';
import { queryClient } from '../../rpc/queries.ts';
import BillingPage from './billing-page.tsx';

const chain = { finalUntilStep: 0, postings: [] };

vi.mock('../../../billing/statements/bills.ts', async (original) => ({
  ...(await original()),
  readBills: vi.fn(),
}));
vi.mock('../../rpc/client.ts', () => ({
  async call(method, { fromStep }) {
    const { finalUntilStep, postings } = chain;
    if (method !== 'billing_getActivity') return { ...METHODS[method].example().result, finalUntilStep };
    return { items: [{ postings: postings.filter(({ step }) => step >= fromStep) }], nextCursor: null };
  },
}));

function render() {
  const page = createElement(QueryClientProvider, { client: queryClient }, createElement(BillingPage));
  return renderToStaticMarkup(createElement(Router, { ssrPath: '/' }, page));
}

/** Without a browser nothing observes the queries, so this refetches those that a block makes stale. */
async function addBlock() {
  const stale = queryClient.getQueryCache().findAll({ queryKey: ['block'] });
  await Promise.all(stale.map((query) => query.fetch()));
  return render();
}

/** The month ends with step 408. */
beforeEach(async () => {
  queryClient.clear();
  Object.assign(chain, { finalUntilStep: 410, postings: [] });
  vi.mocked(readBills).mockImplementation(async (_, period) => ({
    billed: { ...period, isComplete: true, bills: [{ member: 'p-0001', number: '1', closingCents: -64 }] },
    paidSinceCents: { 'p-0001': 0 },
    invoicedCents: chain.postings.length > 0 ? { 'p-0001': 54 } : {},
  }));

  render();
  await addBlock();
  expect(await addBlock()).toMatch(/0\.64 EUR.*To close the month/);
  vi.mocked(readBills).mockClear();
});

it('shows the invoiced amounts with the block that holds the clearing, and no longer once that is undone', async () => {
  chain.postings = [{ step: 412, blockHash: 'aa' }];
  const closed = await addBlock();
  expect(closed).toMatch(/Invoiced to members.*0\.54 EUR/);
  expect(closed).not.toContain('To close the month');

  chain.postings = [];
  expect(await addBlock()).toContain('To close the month');
});

it('finds a clearing that became final while the page was not connected', async () => {
  Object.assign(chain, { finalUntilStep: 420, postings: [{ step: 412, blockHash: 'aa' }] });
  expect(await addBlock()).toContain('Invoiced to members');
});

it('does not read the month again for a block that changes nothing', async () => {
  await addBlock();
  expect(readBills).not.toHaveBeenCalled();
});
