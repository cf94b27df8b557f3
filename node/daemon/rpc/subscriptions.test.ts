import { once } from 'node:events';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { SAMPLE_STEP } from './schema/market.ts';
import { callBody, exampleHandlers, startTestServer } from './testing/server.ts';
import { block, client, type Message } from './testing/socket-client.ts';

/** A chain for `chain_getBlocks`, in pages of three. */
function chainHandlers(tip: () => number) {
  return exampleHandlers({
    chain_getBlocks({ from = 0, order }) {
      expect(order).toBe('asc');

      const items = [];
      for (let height = from; height <= tip() && items.length < 3; height++) items.push(block(height));
      const next = from + items.length;
      return {
        items,
        nextFrom: next <= tip() ? next : null,
        asOf: { height: tip(), hash: block(tip()).hash },
      };
    },
  });
}

describe('WebSocket', () => {
  it('answers calls, batches and bad messages on one connection', async () => {
    const { url } = await startTestServer();
    const { socket, messages, call } = await client(url);
    expect((await call('chain_getInfo')).result.height).toBe(42);
    socket.send(JSON.stringify([callBody('chain_getInfo', {}, 'a'), callBody('rpc_methods', {}, 'b')]));
    socket.send('nonsense');
    await expect.poll(() => messages).toHaveLength(3);
    expect(messages[1].map((answer: Message) => answer.id)).toEqual(['a', 'b']);
    expect(messages[2]).toMatchObject({ id: null, error: { code: -32700 } });
  });

  it('needs the token for writes', async () => {
    const { url, token } = await startTestServer();
    expect((await (await client(url)).call('mining_start')).error.code).toBe(-32002);
    const authorised = await client(url, { authorization: `Bearer ${token}` });
    expect((await authorised.call('mining_start')).result).toEqual({ enabled: true });
  });

  it.each([
    [{ host: 'evil.example' }, 403],
    [{ origin: 'http://evil.example' }, 403],
    [{ authorization: 'Bearer 00' }, 401],
  ])('refuses the upgrade with %j', async (headers, status) => {
    const { url } = await startTestServer();
    await expect(client(url, headers)).rejects.toThrow(String(status));
  });

  it('refuses binary messages and messages beyond 1 MiB', async () => {
    const { url } = await startTestServer();
    for (const message of [Buffer.from([1, 2]), 'x'.repeat(1024 * 1024 + 1)]) {
      const { socket } = await client(url);
      const closed = new Promise<number>((resolve) => socket.on('close', resolve));
      socket.send(message);
      expect(await closed).toBe(typeof message === 'string' ? 1009 : 1003);
    }
    const { socket, messages } = await client(url);
    socket.send(JSON.stringify(callBody('rpc_methods')).padEnd(1024 * 1024, ' '));
    await expect.poll(() => messages).toHaveLength(1);
  });

  it('accepts clients up to the limit', async () => {
    const { url, server } = await startTestServer({ limits: { maxWebSocketClients: 2 } });
    const first = await client(url);
    await client(url);
    await expect.poll(() => server.stats().clients).toBe(2);
    await expect(client(url)).rejects.toThrow('503');
    first.socket.close();
    await expect.poll(() => server.stats().clients).toBe(1);
    await client(url);
  });

  it('answers a flood of messages completely and in order', async () => {
    const { url } = await startTestServer();
    const { socket, messages } = await client(url);
    for (let i = 0; i < 500; i++) socket.send(JSON.stringify(callBody('rpc_methods', {}, i)));
    await expect.poll(() => messages).toHaveLength(500);
    expect(messages.map((message) => message.id)).toEqual(Array.from({ length: 500 }, (_, i) => i));
  });

  it('disconnects unresponsive clients', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const heartbeatMs = 3_600_000;
    const { url, server } = await startTestServer({ limits: { heartbeatMs } });
    const silent = await client(url);
    const responsive = await client(url);

    // A paused socket reads no ping and sends no pong.
    silent.socket.pause();
    vi.advanceTimersByTime(heartbeatMs);
    await once(responsive.socket, 'ping');
    // The server reads the pong before this call.
    await responsive.call('node_info');
    vi.advanceTimersByTime(heartbeatMs);

    await expect.poll(() => server.stats().clients).toBe(1);
    expect(await responsive.call('node_info')).toHaveProperty('result');
  });

  it('notifies clients of shutdown', async () => {
    const { url, server } = await startTestServer();
    const { socket } = await client(url);
    const closed = new Promise<number>((resolve) => socket.on('close', resolve));
    await server.stop();
    expect(await closed).toBe(1001);
  });
});

describe('subscriptions', () => {
  it('are refused over HTTP', async () => {
    const { url } = await startTestServer();
    const { rpc } = await import('./testing/server.ts');
    const { error } = await rpc(url, callBody('sub_subscribe', { topic: 'newBlock' }));
    expect(error).toMatchObject({ code: -32006, data: { reason: 'RPC_WEBSOCKET_ONLY' } });
  });

  it('send the events of their topic, numbered, until they end', async () => {
    const { url, server } = await startTestServer();
    const { call, events } = await client(url);
    const blocks = (await call('sub_subscribe', { topic: 'newBlock' })).result;
    const steps = (await call('sub_subscribe', ['newStep'])).result;
    server.emit('newBlock', block(1));
    server.emit('newStep', SAMPLE_STEP);
    server.emit('newBlock', block(2));
    await expect.poll(() => events()).toHaveLength(3);
    expect(events()).toEqual([
      { subscription: blocks, seq: 0, dropped: 0, data: block(1) },
      { subscription: steps, seq: 0, dropped: 0, data: SAMPLE_STEP },
      { subscription: blocks, seq: 1, dropped: 0, data: block(2) },
    ]);
    expect((await call('sub_unsubscribe', { subscription: blocks })).result).toBe(true);
    expect((await call('sub_unsubscribe', { subscription: blocks })).result).toBe(false);
    server.emit('newBlock', block(3));
    server.emit('newStep', SAMPLE_STEP);
    await expect.poll(() => events()).toHaveLength(4);
    expect(events()[3]).toMatchObject({ subscription: steps, seq: 1 });
  });

  it('do not end those of another client', async () => {
    const { url, server } = await startTestServer();
    const owner = await client(url);
    const other = await client(url);
    const subscription = (await owner.call('sub_subscribe', { topic: 'newBlock' })).result;
    expect((await other.call('sub_unsubscribe', { subscription })).result).toBe(false);
    server.emit('newBlock', block(1));
    await expect.poll(() => owner.events()).toHaveLength(1);
    expect(other.events()).toEqual([]);
  });

  it('send past events first, then those that arrived meanwhile, without duplicates', async () => {
    let tip = 7;
    const handlers = chainHandlers(() => tip);
    let pages = 0;
    const { url, server } = await startTestServer({
      handlers: {
        ...handlers,
        async chain_getBlocks(params, context) {
          pages += 1;
          if (pages === 2) {
            tip = 8;
            server.emit('newBlock', block(8));
          }
          return handlers.chain_getBlocks(params, context);
        },
      },
    });
    const { call, events } = await client(url);
    await call('sub_subscribe', { topic: 'newBlock', fromHeight: 2 });
    await expect.poll(() => events()).toHaveLength(7);
    server.emit('newBlock', block(9));
    await expect.poll(() => events()).toHaveLength(8);
    expect(events().map((event) => event.data.height)).toEqual([2, 3, 4, 5, 6, 7, 8, 9]);
    expect(events().map((event) => event.seq)).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  });

  it('replay from genesis, and count the events that overflow their queue meanwhile', async () => {
    const handlers = {
      chain_getBlocks({ from }) {
        for (const height of [1, 2, 3]) server.emit('newBlock', block(height));
        return { items: [block(from)], nextFrom: null };
      },
    };
    const { url, server } = await startTestServer({ handlers, limits: { maxWaitingEvents: 2 } });
    const { call, events } = await client(url);

    await call('sub_subscribe', { topic: 'newBlock', fromHeight: 0 });
    await expect.poll(() => events().map(({ data }) => data.height)).toEqual([0, 1, 2]);
    expect(events()[2]).toMatchObject({ seq: 3, dropped: 1 });
  });

  it('start live when the requested height is not reached yet', async () => {
    const { url, server } = await startTestServer({ handlers: chainHandlers(() => 3) });
    const { call, events } = await client(url);
    await call('sub_subscribe', { topic: 'newBlock', fromHeight: 4 });
    server.emit('newBlock', block(4));
    await expect.poll(() => events()).toHaveLength(1);
  });

  it('end with their client', async () => {
    const { url, server } = await startTestServer();
    const { socket, call } = await client(url);
    await call('sub_subscribe', { topic: 'newBlock' });
    expect(server.stats().subscriptions).toBe(1);
    socket.terminate();
    await expect.poll(() => server.stats()).toMatchObject({ clients: 0, subscriptions: 0 });
    server.emit('newBlock', block(1));
  });
});
