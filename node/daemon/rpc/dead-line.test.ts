/** A subscription notices a dead connection, and says why it ended. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createClient } from '../../library/client.ts';
import { startLine } from './testing/line.ts';
import { exampleHandlers, startTestServer } from './testing/server.ts';
import { block } from './testing/socket-client.ts';

/** The server's own pings are off, so that only the client's can keep the subscription. */
async function subscribe({ resume = false } = {}) {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());

  const chain = [block(0)];
  const handlers = exampleHandlers({
    chain_getBlocks: ({ from = 0 }) => ({ items: chain.slice(from), nextFrom: null }),
  });
  const node = await startTestServer({ handlers, checkResults: false, limits: { heartbeatMs: 1e9 } });
  const line = await startLine(node.port);
  const client = createClient(line.url);
  onTestFinished(client.close);

  const heights = [];
  const subscription = await client.subscribe('newBlock', ({ data }) => heights.push(data.height), {
    resume,
  });
  return { ...node, chain, line, client, heights, subscription };
}

async function passSeconds(seconds) {
  for (let passed = 0; passed < seconds; passed += 10) {
    vi.advanceTimersByTime(10_000);
    for (let turn = 0; turn < 10; turn++) await nextTurn();
  }
}

it('ends after 70 to 80 s of silence', async () => {
  const { line, subscription } = await subscribe();
  line.silence();

  await passSeconds(70);
  expect(subscription.closeReason).toBeUndefined();
  await passSeconds(10);
  await subscription.closed;
  expect(subscription.closeReason).toBe('no-answer');
});

it("closes on a dead connection without the node's confirmation", async () => {
  const { line, client, subscription } = await subscribe();
  line.silence();
  vi.useRealTimers().useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });

  client.close();
  await vi.advanceTimersByTimeAsync(1000);
  await passSeconds(10);
  expect(subscription.closeReason).toBe('client-closed');
});

it('stays open on a quiet chain, because the node answers its pings', async () => {
  const { server, heights, subscription } = await subscribe();
  await passSeconds(600);

  server.emit('newBlock', block(1));
  await expect.poll(() => heights).toEqual([1]);
  expect(subscription.closeReason).toBeUndefined();
});

it('can be made again on the same client', async () => {
  const { server, line, client, subscription } = await subscribe();
  line.silence();
  await passSeconds(80);
  await subscription.closed;

  const onEvent = vi.fn();
  await client.subscribe('newBlock', onEvent);
  server.emit('newBlock', block(1));
  await expect.poll(() => onEvent).toHaveBeenCalledOnce();
});

it('resumes if it was asked to, with the blocks that it missed', async () => {
  const { server, chain, line, heights, subscription } = await subscribe({ resume: true });
  await expect.poll(() => server.stats()).toMatchObject({ subscriptions: 1, requests: 4 });
  await passSeconds(10);
  line.silence();
  chain.push({ ...block(1), parent: block(0).hash });
  await passSeconds(80);

  await expect.poll(() => heights).toEqual([1]);
  await subscription.unsubscribe();
  await subscription.closed;
  expect(subscription.closeReason).toBe('client-closed');
});

it.each([
  ['client-closed', ({ client }) => client.close()],
  ['node-stopped', ({ server }) => server.stop()],
  ['connection-lost', ({ line }) => line.breakOff()],
])('gives the reason %s', async (reason, end) => {
  const parts = await subscribe();
  await end(parts);
  await parts.subscription.closed;
  expect(parts.subscription.closeReason).toBe(reason);
});
