/** What the order form keeps of an order while the node's disk is stalled. */
import { afterEach, expect, it, vi } from 'vitest';
import { listUnanswered, sendOrder } from './submission.ts';

const order = { terms: { side: 'buy', energyWh: 500, limitMicroEurPerKwh: 150_000 }, target: { step: 7 } };

/** Answers each call with the next error, and then with a result. Returns the calls' request ids. */
function answerWith(...reasons) {
  const ids = [];
  vi.stubGlobal('fetch', async (_, { body }) => {
    const { id, params } = JSON.parse(body);
    const reason = reasons[ids.push(params.requestId) - 1];
    const error = { message: 'the disk is stalled', data: { reason, hint: 'run a command' } };
    return Response.json(reason === undefined ? { id, result: {} } : { id, error });
  });
  return ids;
}
afterEach(() => vi.unstubAllGlobals());

it('keeps the step and the request id of an order whose outcome is open', async () => {
  const ids = answerWith('WRITE_PENDING');

  await expect(sendOrder(order)).rejects.toMatchObject({
    code: 'WRITE_PENDING',
    message: expect.stringContaining('may still take effect'),
    remedy: expect.stringContaining('without reloading this page'),
  });
  expect(listUnanswered()).toEqual([order]);

  await sendOrder(order);
  expect(ids).toEqual([expect.any(String), ids[0]]);
  expect(listUnanswered()).toEqual([]);
});

it('keeps no order that the node refused to sign', async () => {
  answerWith('STORE_STALLED');

  await expect(sendOrder(order)).rejects.toMatchObject({ code: 'STORE_STALLED' });
  expect(listUnanswered()).toEqual([]);
});
