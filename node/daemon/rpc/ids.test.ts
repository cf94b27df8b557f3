import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseBody, responseId } from './body.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { http, startTestServer } from './testing/server.ts';

const idsOf = (text: string) => parseBody(text, DEFAULT_LIMITS).entries.map(responseId);

it.each([
  '9007199254740993',
  '-18446744073709551615',
  '1e400',
  '0.10000000000000000001',
  '"9007199254740993"',
])('returns the id %s unchanged in results and errors', async (id) => {
  const { url } = await startTestServer({ limits: { maxResponseBytes: 2000 } });
  for (const method of ['"node_info"', '"unknown"', '"mining_stop"', '"rpc.discover"', '5']) {
    const { text } = await http(url, { body: `{"jsonrpc":"2.0","method":${method},"id":${id}}` });
    expect(text).toContain(`{"jsonrpc":"2.0","id":${id},`);
  }
});

it('finds each id of a batch, whatever the parameters contain', async () => {
  await fc.assert(
    fc.property(fc.bigInt(), fc.json(), fc.double(), (id, text, number) => {
      const call = `"jsonrpc":"2.0","method":"m","params":${JSON.stringify({ text, id: number })}`;
      const batch = `[{${call},"id":${id}},[1,2],{${call}},{"\\u0069d" : ${id + 1n},${call}}]`;
      expect(idsOf(batch)).toEqual([`${id}`, 'null', undefined, `${id + 1n}`]);
    }),
    { seed: 19 },
  );
});

it('finds the id after a megabyte of escapes', () => {
  expect(idsOf(`{"method":"${'\\"'.repeat(520_000)}","id":9007199254740993}`)).toEqual(['9007199254740993']);
});
