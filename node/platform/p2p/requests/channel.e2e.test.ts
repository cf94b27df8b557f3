/** The request channel, with a peer that writes the specification's bytes itself. */
import { Socket } from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';
import { until } from '../../util/testing/until.ts';
import { bytesOf, createTestCluster, type TestOptions } from '../testing/nodes.ts';

const cluster = createTestCluster();
afterEach(() => {
  vi.restoreAllMocks();
  return cluster.stopAll();
});

const LIMITS = { timeoutMs: 60_000, maxResponseBytes: 100_000 };
/** Kind 0 and the name `echo`. */
const ECHO = '00 04 6563686f';
const compact = (hex: string) => hex.replaceAll(' ', '');

async function openChannel(options: TestOptions = {}) {
  // With its one peer the node asks for addresses once, before the channel exists.
  const node = await cluster.node({ targetPeers: 1, ...options });
  const { peer, connection } = await cluster.raw(node);
  await until('asked', () => node.logs.some(({ message }) => message === 'no addresses from peer'));

  const stream = await connection.newStream('/wattmesh/test/channel/2');
  let received = '';
  stream.addEventListener('message', ({ data }) => {
    received += Buffer.from(data.subarray()).toString('hex');
  });

  const write = (hex: string) => stream.send(Buffer.from(compact(hex), 'hex'));
  const read = (hex: string) => until(hex, () => received.includes(compact(hex)));
  write(`00000002 00000107 ${ECHO} cafe`);
  await read('00000002 00000107 01 00 cafe');

  return {
    stream,
    write,
    read,
    ask: (limits = LIMITS) => node.network.request(peer.peerId.toString(), 'echo', bytesOf('x'), limits),
    closed: () => until('reset', () => stream.status !== 'open'),
    offences: () =>
      node.logs.filter(({ message }) => message === 'peer penalised').map(({ fields }) => fields.reason),
  };
}

it.each([
  ['two socket writes', true, 2],
  ['at most ten socket writes without a channel', false, 10],
])('a request takes %s', async (_name, usesChannels, most) => {
  const b = await cluster.node({ usesChannels, targetPeers: 1 });
  const a = await cluster.node({ seeds: [b.address()], targetPeers: 1 });
  await until('meshed', () => a.network.meshPeers('tx').length === 1);

  const write = vi.spyOn(Socket.prototype, 'write');
  const counts: number[] = [];
  for (let i = 0; i < 21; i++) {
    write.mockClear();
    await a.network.request(b.network.peerId, 'echo', bytesOf('x', 180), LIMITS);
    counts.push(write.mock.calls.length);
  }

  // The median leaves out the opening of the channel and unrelated traffic.
  const median = counts.sort((x, y) => x - y)[10];
  expect(median).toBeGreaterThanOrEqual(2);
  expect(median).toBeLessThanOrEqual(most);
});

it('carries requests both ways, and skips a response that comes too late', async () => {
  const { write, read, ask, offences } = await openChannel();
  write('00000001 00000009 00 01 7a ff');
  await read('00000000 00000009 03 00');

  await expect(ask({ ...LIMITS, timeoutMs: 1 })).rejects.toMatchObject({ code: 'P2P_REQUEST_TIMEOUT' });
  const asked = ask();
  await read(`00000001 00000001 ${ECHO} 78`);
  write('00000001 00000000 01 00 aa  00000001 00000001 01 00 bb');

  expect(await asked).toEqual(Uint8Array.of(0xbb));
  expect(offences()).toEqual([]);
});

it.each([
  ['00000000 00000001 04 00', 'malformed channel frame'],
  [`ffffffff 00000001 ${ECHO}`, 'oversized request (echo)'],
  [`00000009 00000001 ${ECHO} aa`, 'truncated channel frame'],
])('closes at %s, and ends its open requests', async (hex, offence) => {
  const { stream, write, read, ask, offences } = await openChannel();
  const failed = expect(ask()).rejects.toThrow(/could not be queried|truncated/);
  await read(`${ECHO} 78`);

  write(hex);
  await stream.close();

  await failed;
  expect(offences()).toEqual([offence]);
});

it('gives a frame 15 s to arrive', async () => {
  const { write, read, closed, offences } = await openChannel();
  const timers = vi.spyOn(globalThis, 'setTimeout');
  write(`00000000 00000001 ${ECHO}  00000009 00000002 ${ECHO} aa`);
  await read('00000000 00000001 01 00');

  const [expire, , ...given] = timers.mock.calls.find(([, delayMs]) => delayMs === 15_000)!;
  expire(...given);

  await closed();
  expect(offences()).toEqual(['unfinished channel frame']);
});

it('stops serving a peer that does not read, and then resets the channel', async () => {
  let served = 0;
  const { stream, write } = await openChannel({
    onRequest: async ({ bytes }) => (served++ === 0 ? bytes : new Uint8Array(100_000)),
  });
  stream.pause();
  const windowBytes = (stream as unknown as { recvWindow: number }).recvWindow;

  await until('reset', () => {
    if (stream.status !== 'open') return true;
    write(`00000000 00000001 ${ECHO}`.repeat(100));
    return false;
  });

  // The first request, the responses that fit the stream's window, and 16 in the queue.
  expect(served).toBeLessThanOrEqual(1 + Math.ceil(windowBytes / 100_000) + 16);
});

it('carries responses of many windows in both directions at once', async () => {
  const options: TestOptions = {
    protocols: [{ name: 'echo', maxRequestBytes: 1, maxResponseBytes: 1_000_000 }],
    onRequest: async ({ bytes }) => new Uint8Array(1_000_000).fill(bytes[0]!),
  };
  const b = await cluster.node(options);
  const a = await cluster.node({ ...options, seeds: [b.address()] });
  await until('meshed', () => [a, b].every(({ network }) => network.meshPeers('tx').length === 1));

  const intact = [1, 2, 3, 4, 5, 6].map(async (n) => {
    const [from, to] = n % 2 === 0 ? [a, b] : [b, a];
    const limits = { ...LIMITS, maxResponseBytes: 1_000_000 };
    return Buffer.alloc(1_000_000, n).equals(
      await from.network.request(to.network.peerId, 'echo', Uint8Array.of(n), limits),
    );
  });
  expect(await Promise.all(intact)).toEqual(Array(6).fill(true));
});
