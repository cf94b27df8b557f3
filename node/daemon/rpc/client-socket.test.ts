/** What a subscriber learns when the node, or a proxy, refuses it. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { createRpcClient } from './client.ts';
import { isOutage } from './client-errors.ts';
import { replaceReadKey } from './read-key.ts';
import { startTestServer } from './testing/server.ts';

function openClient(url, token = undefined) {
  const client = createRpcClient({ url, token });
  onTestFinished(client.close);
  return { subscribe: () => client.subscribe('newBlock', () => {}) };
}

it('says that the key was replaced, on the open connection and on a new one', async () => {
  const { url, readKeyPath } = await startTestServer({ privateReads: 'all' });
  const client = openClient(url, replaceReadKey(readKeyPath));
  const subscription = await client.subscribe();

  replaceReadKey(readKeyPath);
  await expect(client.subscribe()).rejects.toMatchObject({ code: 'RPC_UNAUTHORISED' });
  await subscription.closed;
  expect(subscription.closeReason).toBe('key-replaced');

  await expect(client.subscribe()).rejects.toMatchObject({
    code: 'RPC_UNAUTHORISED',
    message: 'invalid token or read key',
  });
});

it('takes a node with too many clients for an outage', async () => {
  const { url } = await startTestServer({ limits: { maxWebSocketClients: 1 } });
  await openClient(url).subscribe();

  const error = await openClient(url)
    .subscribe()
    .catch((thrown) => thrown);
  expect([error.code, isOutage(error)]).toEqual(['RPC_CLIENT_LIMIT', true]);
});

it.each([
  [401, '<h1>Log in</h1>', 'RPC_BAD_RESPONSE', false],
  [404, 'no such service', 'NODE_UNREACHABLE', true],
  [502, '{"error":{"message":"no upstream"}}', 'NODE_UNREACHABLE', true],
])("reads a proxy's status %i", async (status, body, code, mayPass) => {
  const proxy = createServer((_, response) => response.writeHead(status).end(body)).listen(0, '127.0.0.1');
  onTestFinished(() => void proxy.close());
  await once(proxy, 'listening');

  const error = await openClient(`http://127.0.0.1:${proxy.address().port}`)
    .subscribe()
    .catch((thrown) => thrown);
  expect([error.code, isOutage(error)]).toEqual([code, mayPass]);
  expect(error.message).toContain(`HTTP status ${status}`);
});
