import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { createClient } from '../../library/client.ts';
import { createMemberSender } from './member-feed.ts';
import { loadReadKey, replaceReadKey } from './read-key.ts';
import { fakeMemberFeed } from './testing/member-feed.ts';
import { startTestServer } from './testing/server.ts';
import { client } from './testing/socket-client.ts';

it('sends a snapshot and then changes, until the subscriber leaves', async () => {
  const memberFeed = fakeMemberFeed();
  const { url, token } = await startTestServer({ memberFeed });
  const [reader, owner] = [await client(url), await client(url, { authorization: `Bearer ${token}` })];
  const { result: subscription } = await reader.call('sub_subscribe', { topic: 'member' });
  await owner.call('sub_subscribe', { topic: 'member' });
  memberFeed.change();

  await expect.poll(reader.events).toMatchObject([
    { seq: 0, data: { version: 0, snapshot: true, hasToken: false } },
    { seq: 1, dropped: 0, data: { version: 1, snapshot: false } },
  ]);
  expect(owner.events()[0].data.hasToken).toBe(true);

  await reader.call('sub_unsubscribe', { subscription });
  expect(memberFeed.listeners.size).toBe(1);
  owner.socket.terminate();
  await expect.poll(() => memberFeed.listeners.size).toBe(0);
});

it('queues nothing for a subscriber that stops reading, and sends it a snapshot once it reads again', async () => {
  const CHANGES = 100;
  const memberFeed = fakeMemberFeed('x'.repeat(256 * 1024));
  const { url } = await startTestServer({ memberFeed });
  const { socket, call, events } = await client(url);
  await call('sub_subscribe', { topic: 'member' });

  socket.pause();
  for (let i = 0; i < CHANGES; i++) {
    memberFeed.change();
    await setImmediate();
  }
  socket.resume();

  // Only what the kernel's buffers held arrives. They may take more at any moment, so a gap can be anywhere.
  await expect.poll(() => events().at(-1)?.data.version).toBe(CHANGES);
  const received = events().map(({ data }) => data);
  const followsGap = received.map(({ version }, i) => i === 0 || version > received[i - 1].version + 1);
  expect(received.map(({ snapshot }) => snapshot)).toEqual(followsGap);

  const { seq, dropped } = events().at(-1);
  expect([seq, dropped]).toEqual([CHANGES, CHANGES + 1 - received.length]);
  expect(dropped).toBeGreaterThan(CHANGES / 2);
});

it('sends a snapshot after a single missed change', async () => {
  const sent = [];
  const listener = createMemberSender(async (data, missed) => void sent.push([data, missed]));
  const update = (version) => ({
    version,
    changes: `change ${version}`,
    getSnapshot: () => `all ${version}`,
  });

  await Promise.all([0, 1, 2].map((version) => listener(update(version))));
  await listener(update(3));
  expect(sent).toEqual([
    ['all 0', 0],
    ['all 2', 1],
    ['change 3', 0],
  ]);
});

it('sends nothing more once the read key is replaced', async () => {
  const memberFeed = fakeMemberFeed();
  const { url, readKeyPath } = await startTestServer({ memberFeed, privateReads: 'all' });
  replaceReadKey(readKeyPath);
  const { socket, call, events } = await client(url, { authorization: `Bearer ${loadReadKey(readKeyPath)}` });
  await call('sub_subscribe', { topic: 'member' });

  replaceReadKey(readKeyPath);
  memberFeed.change();
  await once(socket, 'close');
  expect(events().map(({ data }) => data.version)).toEqual([0]);
});

it('is refused by a node without a member, also with resume', async () => {
  const memberFeed = { ...fakeMemberFeed(), hasMember: () => false };
  const { url, server } = await startTestServer({ memberFeed });
  const library = createClient(url);

  for (const resume of [false, true])
    await expect(library.subscribe('member', () => {}, { resume })).rejects.toThrow('not a member');

  // An open connection would keep the program from ending.
  library.close();
  await expect.poll(() => server.stats().clients).toBe(0);
});

it('resumes with a snapshot after a restart, as a reader once the given token has ended', async () => {
  const first = await startTestServer({ memberFeed: fakeMemberFeed() });
  const library = createClient({ url: first.url, token: first.token });
  const events = [];
  const subscription = await library.subscribe('member', (event) => events.push(event), { resume: true });
  await expect.poll(() => events).toHaveLength(1);

  await first.server.stop();
  await startTestServer({ memberFeed: fakeMemberFeed(), port: first.port });
  await expect
    .poll(() => events, { timeout: 10_000 })
    .toMatchObject([
      { seq: 0, data: { snapshot: true, hasToken: true } },
      { seq: 1, data: { snapshot: true, hasToken: false } },
    ]);

  library.close();
  await subscription.closed;
  expect(subscription.closeReason).toBe('client-closed');
});
