/** Each option of `chain` and `market` reaches the node, and each guard stops its command. */
import { beforeEach, expect, it, vi } from 'vitest';
import * as waiting from '../../daemon/rpc/client-wait.ts';
import * as replay from '../../lab/studies/replay/replay.ts';
import * as runFile from '../../lab/studies/replay/run-file.ts';
import { findUntyped, listOptions } from '../testing/declared-options.ts';
import { ask, failWith } from '../testing/fake-node.ts';
import { enterSandbox, runTyped, writeFiles } from '../testing/sandbox.ts';

beforeEach(enterSandbox);

const ID = 'ab'.repeat(32);
const ORDER = 'market order buy --kwh 1.5 --price 0.2';

const REQUESTS = [
  ['chain show 12', 'chain_search', { query: '12' }],
  ['chain blocks --from 9 --limit 5', 'chain_getBlocks', { from: 9, limit: 5 }],
  ['chain block 9 --full', 'chain_getBlock', { height: 9, transactions: 'full' }],
  ['chain block 9 --balances', 'chain_getBlock', { height: 9, transactions: 'ids', balanceChanges: true }],
  [`chain tx ${ID}`, 'tx_getTimeline', { id: ID }],
  ['chain mempool --member p-3 --limit 5', 'tx_getPending', { account: 'p-3', limit: 5 }],
  ['chain reorgs --limit 5 --min-depth 2 --full', 'chain_getReorgs', { limit: 5, minDepth: 2, blocks: true }],
  ['chain verify --from 2 --to 9', 'chain_verify', { from: 2, to: 9 }],
  [`chain proof ${ID}`, 'chain_getProof', { tradeId: ID }],
  [`chain proof --tx ${ID}`, 'chain_getProof', { transactionId: ID }],
  ['chain checkpoint --height 9', 'chain_getCheckpoint', { height: 9 }],
  ['market step 4', 'market_getStep', { step: 4 }],
  ['market book 4 --depth 3', 'market_getOrderBook', { step: 4, depth: 3 }],
  [
    `${ORDER} --step 4 --request-id r`,
    'market_submitOrder',
    { side: 'buy', energyWh: 1500, limitMicroEurPerKwh: 200_000, step: 4, requestId: 'r' },
  ],
  [
    'market orders --member p-3 --step 4 --limit 5',
    'market_listOrders',
    { member: 'p-3', step: 4, limit: 5 },
  ],
  [`market cancel ${ID} --request-id r`, 'market_cancelOrder', { id: ID, requestId: 'r' }],
  [
    'market trades --step 4 --kind P2P --member p-3 --limit 5 --cursor 7',
    'market_listTrades',
    { step: 4, kind: 'P2P', member: 'p-3', limit: 5, cursor: '7' },
  ],
];
const WAIT = `${ORDER} --wait final --wait-seconds 7`;
const STRICT = 'market replay run.json --strict';

it('has a case for every option', async () => {
  const declared = [...(await listOptions('chain')), ...(await listOptions('market'))];

  // chain/follow.test.ts, the tests in chain/compare/ and market/follow.test.ts have these.
  expect(findUntyped(declared, [...REQUESTS.map(([typed]) => typed), WAIT, STRICT])).toEqual([
    'chain blocks --follow',
    'chain trace --full',
    'chain compare --full',
    'chain compare --depth',
    'market orders --follow',
  ]);
});

it.each(REQUESTS)('%s calls %s', async (typed, method, params) => {
  const { calls } = await ask(`${typed} --json`, { [method]: failWith('RPC_INVALID_PARAMS') });

  expect(calls.at(-1)).toEqual([method, params]);
});

it('waits for an order as it was told', async () => {
  const wait = vi.spyOn(waiting, 'waitForTransaction').mockResolvedValue({ status: 'final', blockHeight: 9 });
  const { out } = await ask(`${WAIT} --json`, { market_submitOrder: { id: ID } });

  expect(wait.mock.lastCall.slice(1)).toEqual([ID, { until: 'final', timeoutMs: 7000 }]);
  expect(JSON.parse(out)).toMatchObject({ status: 'final', blockHeight: 9 });
});

it.each([
  [ORDER, 'market_submitOrder'],
  [`market cancel ${ID}`, 'market_cancelOrder'],
])('%s names the advance on a manual clock, and not in real time', async (typed, method) => {
  const pending = { [method]: { status: 'pending' } };
  const node_info = { pacedClock: { testnet: { dir: 'net', manualClock: true } } };

  expect((await ask(typed, { ...pending, node_info })).out).toContain('wattmesh testnet advance');
  expect((await ask(typed, pending)).out).not.toContain('wattmesh testnet advance');
});

it.each([
  'chain block list',
  'chain proof',
  `chain proof ${ID} --tx ${ID}`,
  'chain blocks --from 1.5',
  'chain verify --from 1.5',
  'chain verify --to 1.5',
  'chain checkpoint --height 1.5',
  'market order buy --kwh 0.0004 --price 0.2',
  'market order buy --kwh 1 --price Infinity',
  `${ORDER} --wait-seconds 7`,
  `${ORDER} --wait --wait-seconds 0`,
])('refuses %s before it sends anything', async (typed) => {
  expect(await ask(typed)).toMatchObject({ code: 2, calls: [], err: expect.stringContaining('USAGE') });
});

it.each([
  ['chain verify', 'CHECK_FAILED', { chain_verify: { ok: false, firstFailure: null } }],
  [`chain proof ${ID}`, 'PROOF_INVALID', { chain_getProof: { blockHash: ID } }],
])('fails %s with %s', async (typed, errorCode, answers) => {
  const { code, err } = await ask(typed, answers);

  expect(code).not.toBe(0);
  expect(err).toContain(errorCode);
});

it('fails a replay with differences only if it is strict, and one without a usable file always', async () => {
  expect((await runTyped(STRICT)).err).toContain('RUN_FILE_NOT_FOUND');

  writeFiles({ 'run.json': {} });
  expect((await runTyped(STRICT)).err).toMatch(/\bRUN_FILE_(?!NOT_FOUND)/);

  vi.spyOn(runFile, 'parseHours').mockReturnValue([]);
  vi.spyOn(replay, 'replayHours').mockReturnValue({ hours: [], differences: [{ hour: 5, what: 'trades' }] });
  expect((await runTyped(STRICT)).code).toBe(7);
  expect((await runTyped('market replay run.json')).code).toBe(0);
});
