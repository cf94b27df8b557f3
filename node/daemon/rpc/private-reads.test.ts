import { once } from 'node:events';
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { replaceReadKey, watchReadKey } from './read-key.ts';
import { METHOD_NAMES } from './schema/methods.ts';
import { callBody, exampleHandlers, http, rpc, startTestServer, temporaryFolder } from './testing/server.ts';
import { block, client } from './testing/socket-client.ts';

const bearer = (secret) => ({ authorization: `Bearer ${secret}` });

async function startPrivate(options = {}) {
  const node = await startTestServer({ privateReads: 'all', ...options });
  return { ...node, key: replaceReadKey(node.readKeyPath) };
}

async function offer(url, protocols, headers = {}) {
  const socket = new WebSocket(url.replace('http', 'ws'), protocols, { headers });
  onTestFinished(() => socket.terminate());
  await once(socket, 'open');

  socket.send(JSON.stringify(callBody('chain_getInfo')));
  return JSON.parse(String((await once(socket, 'message'))[0]));
}

it('withholds only the meter methods and their topic where the chain is open', async () => {
  const { url, key } = await startPrivate({ privateReads: 'readings' });
  const [anonymous, reader] = [await client(url), await client(url, bearer(key))];

  const withheld = [];
  for (const name of METHOD_NAMES) {
    const { error } = await rpc(url, callBody(name, ['no', 'method', 'takes', ...Array(30).fill(0)]));
    if (error.data.access === 'read') withheld.push(name);
  }
  expect(withheld).toEqual(['meters_list', 'meters_latest', 'meters_readings']);

  expect((await anonymous.call('sub_subscribe', ['meter'])).error.data.reason).toBe('RPC_UNAUTHORISED');
  expect(await anonymous.call('sub_subscribe', ['newBlock'])).toHaveProperty('result');
  expect(await reader.call('sub_subscribe', ['meter'])).toHaveProperty('result');
  expect((await http(`${url}/metrics`)).status).toBe(200);
});

it("shows the home's own use of its solar output only with the key", async () => {
  const document = async () => ({ figures: { energy: { fromGridWh: 5, sunWh: 800 } } });
  const { url, key } = await startPrivate({
    privateReads: 'readings',
    home: { hasMember: () => true, document },
  });
  const read = async (headers) =>
    JSON.parse((await http(`${url}/home.json`, { headers })).text).figures.energy;

  expect(await read({})).toEqual({ fromGridWh: 5, sunWh: 'private' });
  expect(await read(bearer(key))).toEqual({ fromGridWh: 5, sunWh: 800 });
});

it.each(['/metrics', '/metrics?x=/healthz', '/%6detrics'])('refuses GET and HEAD of %s', async (path) => {
  const { url, key } = await startPrivate();

  for (const method of ['GET', 'HEAD']) expect((await http(url + path, { method })).status).toBe(401);
  expect((await http(url + path, { headers: bearer(key) })).text).toBe('up 1\n');
});

it('takes the key as a subprotocol, also beside the login of a proxy, but not in the query', async () => {
  const { url, key, token } = await startPrivate();
  const login = { authorization: `Basic ${btoa('member:secret')}` };

  expect(await offer(url, [`wattmesh-key.${key}`])).toHaveProperty('result');
  expect(await offer(url, ['json-rpc', `wattmesh-key.${token}`], login)).toHaveProperty('result');
  expect(await offer(url, [], login)).toHaveProperty('error');
  expect(await offer(`${url}/?key=${key}&token=${token}`, [])).toHaveProperty('error');
  await expect(offer(url, ['wattmesh-key.wrong'])).rejects.toThrow('403');
});

it.each([
  [{}, 401, 'Bearer'],
  [{ 'x-wattmesh-token': 'stale' }, 403, undefined],
  [{ authorization: `Basic ${btoa('member:secret')}` }, 403, undefined],
])("challenges, but spares a proxy's login: %j gets %i", async (headers, status, challenge) => {
  const { url } = await startPrivate({ evccRates: () => [], hasPrivateRates: true });

  for (const path of ['/metrics', '/evcc/grid']) {
    const answer = await http(url + path, { headers });
    expect([answer.status, answer.headers['www-authenticate']]).toEqual([status, challenge]);
    expect(JSON.parse(answer.text).error.data.reason).toBe('RPC_UNAUTHORISED');
  }
});

it("lets the token outrank a proxy's read key", async () => {
  const handlers = exampleHandlers({ web3_clientVersion: (_, { access }) => access });
  const { url, key, token } = await startPrivate({ handlers });
  const ask = async (headers) => (await rpc(url, callBody('web3_clientVersion'), headers)).result;

  expect(await ask(bearer(key))).toBe('read');
  expect(await ask({ ...bearer(key), 'x-wattmesh-token': token })).toBe('admin');
});

it('limits the rate of a reader, whose budget a refused caller cannot use up', async () => {
  const { url, key } = await startPrivate({ callsPerMinute: { chain_getInfo: 1 } });
  const ask = async (headers) => (await rpc(url, callBody('chain_getInfo'), headers)).error?.data.reason;

  expect([await ask({}), await ask(bearer(key)), await ask(bearer(key))]).toEqual([
    'RPC_UNAUTHORISED',
    undefined,
    'RPC_RATE_LIMIT',
  ]);
});

it('refuses a replaced key at once, and ends its subscriptions before their next event', async () => {
  const { server, url, key, readKeyPath } = await startPrivate();
  const [listener, caller] = [await client(url, bearer(key)), await client(url, bearer(key))];
  await listener.call('sub_subscribe', ['newBlock']);

  const next = replaceReadKey(readKeyPath);
  const closes = [listener, caller].map(({ socket }) => once(socket, 'close'));
  server.emit('newBlock', block(1));
  caller.socket.send(JSON.stringify(callBody('chain_getInfo')));

  expect((await Promise.all(closes)).map(([code]) => code)).toEqual([1008, 1008]);
  expect([listener.events(), caller.messages]).toEqual([[], []]);
  expect((await http(`${url}/metrics`, { headers: bearer(key) })).status).toBe(401);
  expect((await http(`${url}/metrics`, { headers: bearer(next) })).status).toBe(200);
  expect(statSync(readKeyPath).mode & 0o777).toBe(0o600);
});

it('follows every change of the key file at once, also one by hand', async () => {
  const path = join(await temporaryFolder(), 'read-key');
  const isReadKey = watchReadKey(path);
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());

  const first = replaceReadKey(path);
  expect(isReadKey(first)).toBe(true);
  const second = replaceReadKey(path);
  expect([isReadKey(first), isReadKey(second)]).toEqual([false, true]);

  const own = 'k'.repeat(40);
  writeFileSync(path, own);
  expect([isReadKey(second), isReadKey(own)]).toEqual([false, true]);

  rmSync(path);
  expect(isReadKey(own)).toBe(false);
});

it('accepts a key as an editor saves it, and nothing for an empty, short or missing one', async () => {
  const { url, key, readKeyPath } = await startPrivate();
  const ask = async (given) =>
    (await http(`${url}/metrics`, { headers: { 'x-wattmesh-token': given } })).status;

  writeFileSync(readKeyPath, `\ufeff${key}\r\n`);
  expect(await ask(key)).toBe(200);

  for (const text of ['', 'short']) {
    writeFileSync(readKeyPath, text);
    expect(await ask(text)).toBe(403);
  }
  rmSync(readKeyPath);
  expect([await ask(''), await ask('null'), await ask(key)]).toEqual([403, 403, 403]);
});
