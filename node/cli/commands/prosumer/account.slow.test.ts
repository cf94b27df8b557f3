/** Balances and transactions on the command line, against a chain that is worked out by hand. */
import { afterAll, beforeEach, expect, it, vi } from 'vitest';
import { callersOf } from '../../../daemon/api/testing/access.ts';
import { BODIES, createNode, identify } from '../../../daemon/api/testing/small-market.ts';
import { readExample, runWithNodes } from '../../testing/fake-node.ts';
import { enterSandbox, runTyped } from '../../testing/sandbox.ts';
import { serve } from '../../testing/served-chain.ts';

const server = await serve(callersOf(createNode().access));
afterAll(() => server.close());
beforeEach(() => {
  enterSandbox();
  vi.stubEnv('WATTMESH_RPC', server.url);
});

const read = async (typed) => (await runTyped(typed)).lines;

// Block 15 clears step 0, in which member 1 buys 1 kWh at 15 ct.
it.each([
  [14, '0.0000'],
  [15, '-0.1500'],
])('shows the balance after block %i', async (height, amount) => {
  expect(await read(`prosumer balance --member 1 --height ${height}`)).toEqual([
    'member p-0001',
    `balance ${amount} EUR`,
    `after block ${height}, final`,
  ]);
});

it("shows a block's balance changes, and the grant in block 0", async () => {
  expect((await read('chain block 15')).slice(-3)).toEqual([
    'ACCOUNT CHANGE EUR STEP STATEMENT LINE kWh EUR',
    'p-0000 0.1500 0 sold by negotiation 1.000 0.1500',
    'p-0001 -0.1500 0 bought by negotiation 1.000 -0.1500',
  ]);
  expect((await read('chain show 0')).slice(-2)).toEqual(['fund 1.0000', 'treasury -1.0000']);
  expect(await read('chain block 0 --no-balances')).not.toContain('fund 1.0000');
  expect(JSON.parse((await runTyped('chain block 0 --json --balances')).out).balanceChanges).toHaveLength(2);
});

it('leads from a member to its transactions, and tells a negotiated trade from its side', async () => {
  const [, typed] = /Its transactions: wattmesh (.*)/.exec((await runTyped('chain show p-0001')).out);
  const row = `${identify(BODIES.contract)} 1 0 negotiated`;

  expect(await read(typed)).toContain(`${row} purchase of 1.000 kWh at 0.1500 EUR/kWh from p-0000`);
  expect(await read('prosumer transactions --member 0 --kind contract')).toEqual([
    'TRANSACTION BLOCK STEP CONTENT',
    `${row} sale of 1.000 kWh at 0.1500 EUR/kWh to p-0001`,
  ]);
});

it('continues at the cursor that it prints', async () => {
  const all = await read('prosumer transactions --member 1');
  const first = await read('prosumer transactions --member 1 --limit 2');
  const rest = await read(`prosumer transactions --member 1 ${first.at(-1)}`);

  expect([...first.slice(0, 3), ...rest.slice(1)]).toEqual(all);
});

it('reads on through empty pages, but not for ever', async () => {
  vi.stubEnv('WATTMESH_RPC', undefined);
  const { items } = readExample('prosumer_listTransactions');
  const answerWith = (findItems) => ({
    prosumer_listTransactions: ({ cursor = '0' }) => ({
      items: findItems(Number(cursor)),
      nextCursor: String(Number(cursor) + 1),
      nextHeight: 7,
    }),
  });
  const typed = 'prosumer transactions --member 3 --limit 2 --rpc http://node.invalid';

  const sparse = await runWithNodes(
    typed,
    answerWith((page) => (page % 3 === 2 ? items : [])),
  );
  expect(sparse.lines.slice(3)).toEqual(['more, from block 7 down:', '--cursor 6']);

  const empty = await runWithNodes(
    typed,
    answerWith(() => []),
  );
  expect(empty.lines).toEqual(['no transactions found', 'more, from block 7 down:', '--cursor 20']);
});
