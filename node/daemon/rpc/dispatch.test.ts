import { expect, it } from 'vitest';
import { createDispatcher } from './dispatch.ts';
import { minJsonBytes } from './json-size.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { findMethod } from './schema/methods.ts';
import { callBody, exampleHandlers } from './testing/server.ts';

const MIB = 1024 * 1024;

/** Answers a batch with one call per result. */
async function batchOf(results: unknown[], maxResponseBytes = DEFAULT_LIMITS.maxResponseBytes) {
  let calls = 0;
  const dispatcher = createDispatcher({
    handlers: exampleHandlers({ web3_clientVersion: () => results[calls++] }),
    limits: { ...DEFAULT_LIMITS, maxResponseBytes },
    log() {},
    checkResults: false,
  });
  const body = JSON.stringify(results.map((_, id) => callBody('web3_clientVersion', undefined, id)));
  const text = await dispatcher.handle(body, { access: 'read', subscriptions: null });
  const answers = JSON.parse(text);
  const outcomes = answers.map(({ error }) => error?.data.reason ?? 'ok');
  return { bytes: Buffer.byteLength(text), answers, outcomes, calls };
}

it('keeps a batch within 8 MiB, and reports which calls it did not execute', async () => {
  const { bytes, answers, outcomes, calls } = await batchOf(Array(3).fill('x'.repeat(8_000_000)));
  expect(bytes).toBeLessThanOrEqual(8 * MIB);
  expect(outcomes).toEqual(['ok', 'RPC_RESPONSE_TOO_LARGE', 'RPC_RESPONSE_TOO_LARGE']);
  expect(calls).toBe(2);
  expect(answers.slice(1).map(({ id, error }) => [id, error.data.executed])).toEqual([
    [1, true],
    [2, false],
  ]);
});

it.each(['x', '€', '\n'])('counts the bytes of %j, of the punctuation and of the errors', async (char) => {
  const full = [];
  for (let length = 0; length < 700; length += 7) {
    const { bytes, outcomes } = await batchOf(Array(4).fill(char.repeat(length)), 2000);
    expect(bytes).toBeLessThanOrEqual(2000);
    full.push(outcomes.every((outcome) => outcome === 'ok'));
  }
  expect([full[0], full.at(-1)]).toEqual([true, false]);
});

it('sends a response of exactly the limit, and no byte more', async () => {
  const length = 2000 - '[{"jsonrpc":"2.0","id":0,"result":""}]'.length;
  expect(await batchOf(['x'.repeat(length)], 2000)).toMatchObject({ bytes: 2000, outcomes: ['ok'] });
  expect((await batchOf(['x'.repeat(length + 1)], 2000)).outcomes).toEqual(['RPC_RESPONSE_TOO_LARGE']);
});

it('stops reading a result that is too large by itself, and answers the other calls', async () => {
  let reads = 0;
  const row = {
    get text() {
      reads++;
      return 'x'.repeat(1000);
    },
  };
  const { outcomes } = await batchOf([{ items: Array(1000).fill(row) }, 'small'], 5000);
  expect(outcomes).toEqual(['RPC_RESPONSE_TOO_LARGE', 'ok']);
  expect(reads).toBeLessThanOrEqual(5);
});

it('measures plain values exactly', () => {
  const value = { a: [1, -2.5, true, false, null, [], {}], b: undefined, c: { d: 'text' } };
  expect(minJsonBytes(value, 1000)).toBe(JSON.stringify(value).length);
});

it('measures numbers on both sides of every power of ten', () => {
  const edges = Array.from({ length: 23 }, (_, power) => [10 ** power - 1, 10 ** power]).flat();
  const sizes = [...edges, Number.MAX_SAFE_INTEGER, 2 ** 53, 0.5, 1e-7, Number.NaN, Number.POSITIVE_INFINITY];

  for (const value of sizes.flatMap((size) => [size, -size]))
    expect(minJsonBytes(value, 1000), String(value)).toBe(JSON.stringify(value).length);
});

it.each(['7', 'null', '"€€€"', '"\\n"', '12345678901234567890123'])(
  'reserves exactly the bytes of the refusal of a later call with the id %s',
  async (id) => {
    const answerWithin = (maxResponseBytes) => {
      const dispatcher = createDispatcher({
        handlers: exampleHandlers({ web3_clientVersion: () => 'x'.repeat(1000) }),
        limits: { ...DEFAULT_LIMITS, maxResponseBytes },
        log() {},
        checkResults: false,
      });
      const calls = ['0', id].map((each) => `{"jsonrpc":"2.0","id":${each},"method":"web3_clientVersion"}`);
      return dispatcher.handle(`[${calls}]`, { access: 'read', subscriptions: null });
    };
    const listAnswered = (text) => JSON.parse(text).map((answer) => 'result' in answer);

    // One result and one refusal. The reserve is for `"executed":false`, a byte longer than the `true` sent here.
    const neededBytes = Buffer.byteLength(await answerWithin(2000)) + 1;

    expect(listAnswered(await answerWithin(neededBytes))).toEqual([true, false]);
    expect(listAnswered(await answerWithin(neededBytes - 1))).toEqual([false, false]);
  },
);

it("starts a batch's consecutive submissions together, and the next call after them", async () => {
  const events: string[] = [];
  const handlers = exampleHandlers({
    async tx_submit({ transaction }) {
      events.push(`start ${transaction}`);
      await new Promise(setImmediate);
      events.push(`end ${transaction}`);
    },
    web3_clientVersion: () => events.push('other'),
  });
  const dispatcher = createDispatcher({ handlers, limits: DEFAULT_LIMITS, log() {}, checkResults: false });

  const submissions = ['01', '02'].map((transaction, id) => callBody('tx_submit', { transaction }, id));
  const body = JSON.stringify([...submissions, callBody('web3_clientVersion', undefined, 2)]);
  await dispatcher.handle(body, { access: 'member', subscriptions: null });
  expect(events).toEqual(['start 01', 'start 02', 'end 01', 'end 02', 'other']);
});

it.each([
  ['market_listTrades', { cursor: null, limit: null, step: 0 }, { limit: 100, order: 'desc', step: 0 }],
  ['market_listTrades', { cursr: null }, 'RPC_INVALID_PARAMS'],
  ['tx_get', { id: null }, 'RPC_INVALID_PARAMS'],
])('takes null as absent only in an optional parameter: %s %j', async (method, params, expected) => {
  const handlers = exampleHandlers({ [method]: (checked) => checked });
  const dispatcher = createDispatcher({ handlers, limits: DEFAULT_LIMITS, log() {}, checkResults: false });

  const body = JSON.stringify(callBody(method, params, 1));
  const { result, error } = JSON.parse(
    await dispatcher.handle(body, { access: 'read', subscriptions: null }),
  );

  expect(result ?? error.data.reason).toEqual(expected);
});

it.each([
  [1, 30_000, true],
  [1, 40_000, false],
  [20, 1000, true],
  [40, 1000, false],
])('keeps only short responses on the heap: %i results of %i characters', async (count, length, isText) => {
  const handlers = { web3_clientVersion: () => 'é'.repeat(length) };
  const dispatcher = createDispatcher({ handlers, limits: DEFAULT_LIMITS, log() {}, checkResults: false });
  const body = JSON.stringify(Array(count).fill(callBody('web3_clientVersion')));

  const answer = await dispatcher.handle(body, { access: 'read', subscriptions: null });
  expect(typeof answer === 'string').toBe(isText);
  expect(JSON.parse(answer).map(({ result }) => result)).toEqual(Array(count).fill('é'.repeat(length)));
});

it('runs only the calls that write for a client that has left, whatever their names', async () => {
  const names = ['chain_getInfo', 'dev_getLinks', 'dev_draftContract', 'mining_stop', 'market_submitOrder'];
  const ran = [];
  const handlers = Object.fromEntries(names.map((name) => [name, () => ran.push(name)]));
  const dispatcher = createDispatcher({ handlers, limits: DEFAULT_LIMITS, log() {}, checkResults: false });
  const body = JSON.stringify(names.map((name, id) => callBody(name, findMethod(name).example().params, id)));

  await dispatcher.handle(body, { access: 'admin', subscriptions: null, canAnswer: () => false });
  expect(ran).toEqual(['mining_stop', 'market_submitOrder']);
});
