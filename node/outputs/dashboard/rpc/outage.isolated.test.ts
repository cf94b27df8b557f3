/** The client's time limits, and what its failures say about the node. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { call } from './client.ts';
import { readOutage } from './outage.ts';

/** The methods that get no answer. */
let silent: string[];

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
    const limit = new AbortController();
    setTimeout(() => limit.abort(), ms);
    return limit.signal;
  });

  silent = [];
  vi.stubGlobal('fetch', async (_, { body, signal }) => {
    const { id, method } = JSON.parse(body);
    if (silent.includes(method))
      await new Promise((_done, reject) => signal.addEventListener('abort', reject));
    return Response.json({ id, result: {} });
  });
});
afterEach(() => vi.useRealTimers());

it.each([
  ['chain_getInfo', 20_000],
  ['lab_advance', 200_000],
])(
  'reports an outage when %s has had no answer for %i ms, until the next answer',
  async (method, limitMs) => {
    await call('node_info', {});
    const answeredMs = Date.now();
    silent = [method];
    const failure = call(method, {}).catch(({ code }) => code);

    await vi.advanceTimersByTimeAsync(limitMs - 1);
    expect(readOutage()).toBeNull();
    await vi.advanceTimersByTimeAsync(1);
    expect([await failure, readOutage()]).toEqual(['NODE_UNREACHABLE', { answeredMs }]);

    await call('node_info', {});
    expect(readOutage()).toBeNull();
  },
);

it('reports none for one slow call while others are answered', async () => {
  silent = ['chain_getInfo'];
  const failure = call('chain_getInfo', {}).catch(({ code }) => code);

  await vi.advanceTimersByTimeAsync(10_000);
  await call('node_info', {});
  await vi.advanceTimersByTimeAsync(10_000);
  expect([await failure, readOutage()]).toEqual(['NODE_UNREACHABLE', null]);
});
