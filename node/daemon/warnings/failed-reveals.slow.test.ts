/** The outbox lacks the reveal, as after a restart if the reveal was sent while the disk was full. */
import { expect, it, vi } from 'vitest';
import { WattmeshError } from '../../platform/util/errors.ts';
import { genesisOf, tipState } from '../access/node-access.ts';
import { startWritingNode } from '../api/testing/writing-node.ts';
import { createSealedOrders } from '../roles/member/sealed-orders.ts';
import { checkWrites } from './dropped-writes.ts';

const DEPOSIT = 100_000_000n;

async function passStep({ isRevealed }) {
  const params = { sealedOrders: true, revealWindowMs: 6000, depositNanoEur: DEPOSIT };
  const { access, call, mine } = await startWritingNode({ params });
  const file = { load: () => [], save() {} };
  access.sealed = createSealedOrders({ genesis: genesisOf(access), file, salt: (n) => new Uint8Array(n) });
  await call('market_submitOrder', { side: 'buy', step: 0, energyWh: 1000, limitMicroEurPerKwh: 1000 });
  await mine(1);
  for (let block = 0; block < 20; block++)
    await mine(1, isRevealed ? access.sealed.reveals(access.core, 3) : []);

  expect(tipState(access).account(3).debitNanoEur).toBe(isRevealed ? 0n : DEPOSIT);
  return access;
}

const readWarning = (access) =>
  checkWrites(access)
    .flatMap(({ message, remedy }) => `${message}; ${remedy}`)
    .join();

it('reports no lost deposit if the chain has the reveal', async () => {
  expect(checkWrites(await passStep({ isRevealed: true }))).toEqual([]);
});

it.each([
  [true, /^$/],
  [false, /was not revealed .* and lost its deposit of 0.10 EUR/],
])('reads the blocks that have left the memory, once; revealed: %s', async (isRevealed, warning) => {
  const access = await passStep({ isRevealed });
  vi.spyOn(access.core.chain, 'block').mockReturnValue(undefined);
  const read = vi.spyOn(access.store, 'block');

  expect(readWarning(access)).toBe('');
  await Promise.all(read.mock.results.map(({ value }) => value));
  await new Promise(setImmediate);

  expect(read).toHaveBeenCalled();
  read.mockClear();
  expect(readWarning(access)).toMatch(warning);
  expect(read).not.toHaveBeenCalled();
});

it('says that the outcome is unknown if the blocks are pruned', async () => {
  const access = await passStep({ isRevealed: true });
  vi.spyOn(access.core.chain, 'baseHeight').mockReturnValue(20);

  expect(readWarning(access)).toMatch(
    /may not be on the chain: .* has an unknown outcome: .* full node with those blocks/,
  );
});

it.each(['HISTORY_NOT_KEPT', 'STORE_RECORD_DAMAGED'])(
  'says that the outcome is unknown if an archived header fails with %s',
  async (code) => {
    const access = await passStep({ isRevealed: true });
    vi.spyOn(access.core.chain, 'mainChainAt').mockImplementation(() => {
      throw new WattmeshError({ code, message: 'cannot read the header', remedy: 'none' });
    });

    expect(readWarning(access)).toMatch(/has an unknown outcome/);
  },
);
