import { expect, it, onTestFinished, vi } from 'vitest';
import { parseBlockName } from './block-names.ts';
import { answerOf, connectionError, isOutage } from './client-errors.ts';
import { clientOf } from './client-pool.ts';
import { waitForTransaction } from './client-wait.ts';
import { mapPool } from './concurrency.ts';
import { startTestServer } from './testing/server.ts';

it('the pool keeps clients with different tokens or timeouts apart', async () => {
  const { url, token } = await startTestServer();
  const [reader, owner] = [clientOf({ url }), clientOf({ url, token: `${token}\n` })];
  for (const { close } of [reader, owner]) onTestFinished(close);

  await expect(reader.call('mining_start')).rejects.toMatchObject({ code: 'RPC_UNAUTHORISED' });
  expect(await owner.call('mining_start')).toEqual({ enabled: true });
  expect(clientOf({ url, token: null })).toBe(reader);
  expect(clientOf({ url, timeoutMs: 1 })).not.toBe(reader);
});

it.each([
  [{ reason: 'RPC_TIMEOUT' }, true],
  [{ reason: 'RPC_BUSY' }, true],
  [{ reason: 'RPC_RATE_LIMIT' }, true],
  [{ reason: 'RPC_UNAUTHORISED' }, false],
  [{ reason: 'RPC_BAD_RESPONSE', status: 500 }, true],
  [{ reason: 'RPC_BAD_RESPONSE', status: 499 }, false],
])('an error with %j is worth a retry: %s', (data, expected) => {
  expect(isOutage(answerOf({ error: { data } }, '').error)).toBe(expected);
});

it.each([null, { result: 1 }, { jsonrpc: '2.0' }])('%j is no answer of a node', (answer) => {
  expect(answerOf(answer, '').error.code).toBe('RPC_BAD_RESPONSE');
});

it('a wait outlasts an outage of less than 30 s since the last answer', async () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const times = [60_000, 89_999, 90_000];
  const call = async () => {
    now.mockReturnValue(times.shift());
    if (times.length === 2) return { status: 'pending' };
    throw connectionError('ECONNREFUSED', '');
  };

  await expect(waitForTransaction({ call }, 'id', { until: 'mined' })).rejects.toMatchObject({
    code: 'NODE_UNREACHABLE',
  });
  expect(performance.now()).toBe(90_000);
});

it('mapPool keeps the order of its items, and its width', async () => {
  const finish = [];
  const results = mapPool(
    ['a', 'b', 'c'],
    2,
    (item, index) => new Promise((resolve) => finish.push(() => resolve(item + index))),
  );
  expect(finish).toHaveLength(2);

  finish[1]();
  await expect.poll(() => finish).toHaveLength(3);
  finish[2]();
  finish[0]();
  expect(await results).toEqual(['a0', 'b1', 'c2']);
});

it.each([
  ['0', { height: 0 }],
  ['4294967295', { height: 4_294_967_295 }],
  ['Final', { height: 'final' }],
  ['1'.repeat(64), { hash: '1'.repeat(64) }],
])('the block name %s means %j', (text, params) => {
  expect(parseBlockName(text)).toEqual(params);
});
