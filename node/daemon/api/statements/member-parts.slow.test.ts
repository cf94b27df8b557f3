import { expect, it, vi } from 'vitest';
import { signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import { ask, bid } from '../../../chain/market/testing/helpers.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import { callersOf } from '../testing/access.ts';
import { plannedChain } from '../testing/planned-chain.ts';

it('a statement of more blocks than the cache of receipts holds reads only the new ones again', async () => {
  const steps = Array.from({ length: 140 }, (_, step) => ({
    flowsWh: [100 + step, -100],
    bodies: [bid, ask].map((place, account) => place({ step, account, energyWh: 80, limit: 200_000 })),
  }));
  const { access, call } = plannedChain(steps);
  const { chain } = access.core;
  const read = (id, calls = { call }) => calls.call('prosumer_getStatement', { id });
  const readAfresh = (id) => read(id, callersOf({ ...access }));

  const first = await read('p-0000');
  expect(await read('p-0001')).toEqual(await readAfresh('p-0001'));

  const reads = [vi.spyOn(access.store, 'receipts'), vi.spyOn(access.store.index, 'heights')];
  expect(await read('p-0000')).toEqual(first);
  for (const spy of reads) expect(spy.mock.calls.length).toBeLessThan(10);

  // Each of these orders adds a block.
  for (let block = 0; block < 12; block++) {
    const step = openSteps(chain.rules.genesis, access.core.clockMs()).end - 1;
    const account = block % 2;
    const order = [bid, ask][account]({
      step,
      account,
      sequence: (block >> 1) % 3,
      energyWh: 9,
      limit: 200_000,
    });
    await access.submit(signTransaction(chain.rules, order));
  }

  const later = await read('p-0000');
  expect(later.lines.length).toBeGreaterThan(first.lines.length);
  expect(later).toEqual(await readAfresh('p-0000'));
});
