/** What the JSON-RPC clients of Java, Python and Go send with their defaults. */
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { callBody, http, rpc, startTestServer } from './testing/server.ts';

it.each([
  ['application/json-rpc', 200],
  ['Application/JSON-RPC ; charset=UTF-8', 200],
  ['application/json-rpcx', 415],
  ['text/plain; application/json-rpc', 415],
  ['application/x-www-form-urlencoded', 415],
  ['multipart/form-data; boundary=application/json', 415],
])('answers the content type %s with %d', async (type, status) => {
  const { url } = await startTestServer();
  const body = JSON.stringify(callBody('rpc_methods'));

  expect(await http(url, { body, headers: { 'content-type': type } })).toMatchObject({
    status,
    text: expect.stringContaining(status === 200 ? '"result"' : 'must be application/json'),
  });
});

it('treats null params as absent', async () => {
  const { url } = await startTestServer();
  const call = (method) => rpc(url, { jsonrpc: '2.0', id: 1, method, params: null });

  expect((await call('rpc_methods')).result.methods).toContain('rpc.discover');
  expect(await call('tx_get')).toEqual(await rpc(url, { jsonrpc: '2.0', id: 1, method: 'tx_get' }));
});

const NOTIFICATION = '{"jsonrpc":"2.0","method":"rpc_methods"}';
const formatCall = (id) => `{"jsonrpc":"2.0","method":"rpc_methods","id":${id}}`;

it.each([
  ['7', [formatCall(7), formatCall(8)]],
  ['0', [formatCall(0), formatCall(1)]],
  ['"a"', [NOTIFICATION, 'null', '5', formatCall('null'), formatCall('{}'), formatCall('"a"')]],
  ['18446744073709551615', [NOTIFICATION, formatCall('18446744073709551615'), formatCall(1)]],
  ['null', []],
])(
  'refuses an oversized batch with the id %s over a WebSocket, and without one over HTTP',
  async (id, first) => {
    const { url } = await startTestServer();
    const body = `[${[...first, ...Array(101 - first.length).fill(NOTIFICATION)]}]`;
    const error = { code: -32005, data: { reason: 'RPC_BATCH_LIMIT' } };

    const socket = new WebSocket(url.replace('http', 'ws'));
    onTestFinished(() => socket.terminate());
    await once(socket, 'open');
    socket.send(body);
    const answer = String(await once(socket, 'message').then(([data]) => data));

    expect(answer).toContain(`"id":${id},`);
    expect(JSON.parse(answer)).toMatchObject([{ error }]);
    expect(JSON.parse((await http(url, { body })).text)).toMatchObject({ id: null, error });
  },
);
