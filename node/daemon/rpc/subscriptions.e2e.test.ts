import { describe, expect, it } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { startTestServer } from './testing/server.ts';
import { block, client } from './testing/socket-client.ts';

describe('subscriptions', () => {
  it('drop and count events for a client that does not read, and resume when it does', async () => {
    const { url, server } = await startTestServer({ limits: { maxBufferedBytes: 100_000 } });
    const slow = await client(url);
    const quick = await client(url);
    await slow.call('sub_subscribe', { topic: 'newBlock' });
    await quick.call('sub_subscribe', { topic: 'newBlock' });
    slow.socket.pause();
    let sent = 0;
    // The kernel's buffers fill first, and their size varies.
    while (server.stats().droppedEvents < 10 && sent < 200_000) {
      for (let i = 0; i < 100; i++) server.emit('newBlock', block(sent++));
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(server.stats().droppedEvents).toBeGreaterThanOrEqual(10);
    slow.socket.resume();
    await until('an event reports the dropped ones', () => {
      server.emit('newBlock', block(sent++));
      return slow.events().at(-1)?.dropped > 0;
    });
    const received = slow.events();
    expect(received).toHaveLength(received.at(-1).seq + 1 - received.at(-1).dropped);
    for (const event of received) expect(event.data.height).toBe(event.seq);
  });
});
