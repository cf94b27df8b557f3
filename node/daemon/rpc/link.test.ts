import { expect, it, onTestFinished, vi } from 'vitest';
import { replaceReadKey } from './read-key.ts';
import { http, startTestServer } from './testing/server.ts';

async function startNode(privateReads = 'all') {
  const node = await startTestServer({ privateReads });
  const key = replaceReadKey(node.readKeyPath);

  /** The code or the key that the node answers with, or else the status. */
  const ask = async (wanted, secret, headers = {}) => {
    const { status, text } = await http(`${node.url}/link/${wanted}`, {
      body: JSON.stringify(secret),
      headers,
    });
    return status === 200 ? JSON.parse(text)[wanted] : status;
  };
  return { ...node, key, ask };
}

it('exchanges a code for the key once, under any name of the node', async () => {
  const { url, key, ask } = await startNode();
  const [code, other] = [await ask('code', key), await ask('code', key)];
  expect((await http(`${url}/metrics`, { headers: { 'x-wattmesh-token': code } })).status).toBe(403);
  expect(await ask('code', code)).toBe(403);

  expect(await ask('key', code, { host: 'localhost:8645' })).toBe(key);
  expect([await ask('key', code), await ask('key', other), await ask('key', key)]).toEqual([403, key, key]);
});

it('voids a code after ten minutes, with its key, and after a hundred newer ones', async () => {
  const { key, ask, readKeyPath } = await startNode();
  const now = vi.spyOn(Date, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const codes = [];
  while (codes.length < 101) codes.push(await ask('code', key));

  now.mockReturnValue(599_999);
  expect([await ask('key', codes[0]), await ask('key', codes[1])]).toEqual([403, key]);
  now.mockReturnValue(600_000);
  expect(await ask('key', codes[2])).toBe(403);

  const fresh = await ask('code', key);
  replaceReadKey(readKeyPath);
  expect(await ask('key', fresh)).toBe(403);
});

it.each(['all', 'none'])('gives the key to nobody who lacks it (private reads: %s)', async (privateReads) => {
  const { key, ask } = await startNode(privateReads);
  const fromProxy = { authorization: `Bearer ${key}` };

  for (const wanted of ['code', 'key']) {
    for (const secret of ['', 'f'.repeat(32), null, { key }, [key]])
      expect(await ask(wanted, secret, fromProxy)).toBe(403);
  }
});

it('reads the body as JSON, and refuses what is none', async () => {
  const { url, key } = await startNode();
  const post = async (body) => (await http(`${url}/link/key`, { body })).status;

  expect([await post(` "${key}"\n`), await post(key), await post('"')]).toEqual([200, 403, 403]);
});

it("does not spend a code on another website's request", async () => {
  const { key, ask } = await startNode();
  const code = await ask('code', key);

  expect(await ask('key', code, { origin: 'http://other.example' })).toBe(403);
  expect(await ask('key', code, { host: 'other.example' })).toBe(403);
  expect(await ask('key', code)).toBe(key);
});
