/** What two real nodes say of a peer that leaves or falls silent. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../util/testing/until.ts';
import { createTestCluster } from '../testing/nodes.ts';

const cluster = createTestCluster();
afterEach(async () => {
  await cluster.stopAll();
  vi.useRealTimers();
});

/** Connects a home to a hub, over a line whose sockets the test holds. */
async function connectPair() {
  const hub = await cluster.node();
  const sockets = [];
  const line = createServer((inside) => {
    const outside = connect(Number(hub.address().split('/')[4]), '127.0.0.1');
    sockets.push(inside, outside);
    for (const socket of [inside, outside]) socket.on('error', () => socket.destroy());
    inside.pipe(outside).pipe(inside);
    // A hub that stops with unread bytes resets its end.
    outside.on('error', () => inside.resume().end());
  }).listen(0, '127.0.0.1');
  await once(line, 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
  });

  const seeds = [`/ip4/127.0.0.1/tcp/${line.address().port}`];
  const home = await cluster.node({ listen: null, seeds });
  await until(
    'linked',
    () => typeof home.network.peers()[0]?.rttMs === 'number' && hub.upPeers().length === 1,
  );
  line.close();
  return { hub, home, hubId: hub.network.peerId, sockets };
}

async function readDeparture({ logs }) {
  const find = () => logs.find(({ message }) => message === 'peer down');
  await until('the departure is logged', () => find() !== undefined);
  return find();
}

it.each([
  ['dropped by the owner', ({ home, hubId }) => home.network.controls.drop(hubId)],
  ['banned by the owner', ({ home, hubId }) => home.network.controls.ban(hubId, null)],
  ['banned: bad block', ({ home, hubId }) => home.network.penalise(hubId, 1000, 'bad block')],
  ['closed by the peer', ({ hub }) => hub.network.stop()],
  ['reset by the peer or the network', ({ sockets: [inside] }) => inside.resetAndDestroy()],
])('logs a departure as "%s"', async (reason, act) => {
  const pair = await connectPair();
  await act(pair);

  expect(await readDeparture(pair.home)).toMatchObject({
    level: 'info',
    fields: { peerId: pair.hubId, reason },
  });
});

it('lists a frozen peer as silent, and then says why it was dropped', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const { home, sockets } = await connectPair();
  const listSilence = () => home.network.peers().map(({ isSilent }) => isSilent);
  expect(listSilence()).toEqual([false]);

  for (const socket of sockets) socket.unpipe().pause();
  vi.advanceTimersByTime(45_000);
  expect(listSilence()).toEqual([true]);

  vi.advanceTimersByTime(30_000);
  expect((await readDeparture(home)).fields.reason).toBe('no answer to a ping');
});
