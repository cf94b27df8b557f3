import { expect, it, onTestFinished, vi } from 'vitest';
import { createLedger } from './ledger.ts';
import { startObserver } from './observer.ts';

const chain = vi.hoisted(() => ({ height: 1000, bodies: [] }));

// A chain of 1,000 blocks, on which n01 never answers, and n02 takes a second for each body.
vi.mock('../../node/daemon/rpc/client-pool.ts', () => ({
  callOf:
    ({ url }) =>
    async (method, { from, limit, hash }) => {
      const block = (height) => ({ height, hash: `a${height}`, parent: `a${height - 1}` });
      if (url === 'n01') return new Promise(() => {});
      if (method === 'chain_getInfo') return { ...block(chain.height), finalHeight: chain.height - 20 };
      if (method === 'chain_getBlocks')
        return { items: Array.from({ length: limit }, (_, i) => block(from - i)) };
      if (method === 'tx_getPending') return { items: [] };

      chain.bodies.push(hash);
      await new Promise((resolve) => setTimeout(resolve, 1000));
      return { transactions: [{ id: hash }] };
    },
}));

it('samples an old chain throughout, and takes no silent node for a loss', async () => {
  vi.useFakeTimers();
  const names = ['n01', 'n02'];
  const ledger = createLedger(12);
  const observer = startObserver(names, () => names.map((name) => ({ name, url: name })), ledger, Date.now);
  onTestFinished(observer.stop);

  for (; chain.height < 1005; chain.height++) {
    await vi.advanceTimersByTimeAsync(2000);
    expect(observer.samples.at(-1).nodes).toMatchObject({ n01: 'silent', n02: { height: chain.height } });
  }

  await vi.advanceTimersByTimeAsync(20_000);
  expect(chain.bodies).toHaveLength(1005 - 950 + 1);
  expect(ledger.account('n01')).toBeNull();
  expect(ledger.account('n02')).toMatchObject({ final: 985 - 950 + 1, finalLost: [] });
});
