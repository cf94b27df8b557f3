/** The liveness rules on connections without sockets, with fake timers. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { sentByMuxer } from '../transport/muxer.ts';
import { watchLiveness } from './liveness.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const pass = (seconds) => vi.advanceTimersByTimeAsync(seconds * 1000);
const TIMEOUT = { code: 'P2P_REQUEST_TIMEOUT' };

/** The peer answers pings at once, until `isAnswering` is switched off. */
function createConnection(peer, direction) {
  const maConn = new EventTarget();
  const counter = { sentBytes: 0 };
  let pong = null;
  const connection = {
    direction,
    direct: true,
    status: 'open',
    remotePeer: { peer, equals: (other) => other.peer === peer },
    maConn,
    isAnswering: true,
    pings: 0,
    send: (bytes) => (counter.sentBytes += bytes),
    receive: () => maConn.dispatchEvent(new MessageEvent('message', { data: new Uint8Array(12) })),
    answerPing() {
      connection.receive();
      pong.resolve(20);
      pong = null;
    },
    abort: ({ message }) => (connection.status = message),
    muxer: {
      ping() {
        if (pong !== null) return pong.promise;
        connection.pings++;
        pong = Promise.withResolvers();
        if (connection.isAnswering) void Promise.resolve().then(connection.answerPing);
        return pong.promise;
      },
    },
  };
  sentByMuxer.set(connection.muxer, counter);
  return connection;
}

function startNode() {
  const node = new EventTarget();
  const changes = [];
  const liveness = watchLiveness(node, (connection) => changes.push(liveness.isSilent(connection)));
  node.dispatchEvent(new Event('start'));

  async function connect(peer, direction = 'outbound') {
    const detail = createConnection(peer, direction);
    node.dispatchEvent(new CustomEvent('connection:open', { detail }));
    await pass(0);
    return detail;
  }
  const timeOut = (connection) =>
    expect(liveness.watchRequest(connection, Promise.reject(TIMEOUT))).rejects.toBe(TIMEOUT);
  return { ...liveness, connect, changes, timeOut };
}

test.each(['outbound', 'inbound'])('a dead line silences all %s links within 15 s', async (direction) => {
  const { connect, isSilent } = startNode();
  const links = [await connect('a', direction), await connect('b', direction), await connect('c', direction)];
  for (const link of links) link.isAnswering = false;

  await pass(12);
  expect(links.filter(isSilent)).toEqual([]);
  await pass(3);
  expect(links.filter(isSilent)).toEqual(links);
  expect(links.map(({ status }) => status)).toEqual(['open', 'open', 'open']);
});

test('a routine ping that is overdue when it becomes a probe also starts the probes of other links', async () => {
  const { connect, isSilent } = startNode();
  const links = [await connect('a'), await connect('b')];
  for (const link of links) link.isAnswering = false;
  // This backlog starts a routine ping, which is due after nine seconds.
  links[0].send(17_000);
  await pass(5);
  links[1].receive();

  await pass(14);
  expect(links.filter(isSilent)).toEqual(links);
});

test('an idle node with one link pings it every ten seconds', async () => {
  const { connect, changes, watchRequest } = startNode();
  const link = await connect('a');
  // A long poll shares the line's probe.
  void watchRequest(link, new Promise(() => {}));

  await pass(240);
  expect([link.pings, changes]).toEqual([1 + 240 / 10, []]);
});

test('a link with an open request is silent after 13 s while others are busy, until a packet arrives', async () => {
  const { connect, changes, watchRequest } = startNode();
  const [dead, busy] = [await connect('a'), await connect('b')];
  setInterval(busy.receive, 1_000);
  dead.isAnswering = false;
  void watchRequest(dead, new Promise(() => {}));

  await pass(12);
  expect(changes).toEqual([]);
  await pass(1);
  expect([changes, busy.pings]).toEqual([[true], 1]);

  dead.receive();
  expect(changes).toEqual([true, false]);
});

test('a link is silent three seconds after its first timeout, unless it answers the ping', async () => {
  const { connect, isSilent, timeOut } = startNode();
  const links = [await connect('dead'), await connect('slow')];
  links[0].isAnswering = false;

  for (const link of links) await timeOut(link);
  await pass(3);
  expect(links.map(isSilent)).toEqual([true, false]);
});

test('a download that moves is kept, although pings and small requests are stuck behind it', async () => {
  const { connect, changes, timeOut, watchRequest } = startNode();
  const link = await connect('a');
  link.isAnswering = false;
  void watchRequest(link, new Promise(() => {}));
  setInterval(link.receive, 2_000);

  for (let i = 0; i < 30; i++) {
    await timeOut(link);
    await pass(5);
  }
  expect([link.status, changes]).toEqual(['open', []]);
});

test('a ping behind 100 kB that the node sent gets 50 s more', async () => {
  const { connect, changes, timeOut } = startNode();
  const link = await connect('a', 'inbound');
  link.isAnswering = false;
  link.send(100_000);
  await timeOut(link);

  await pass(52);
  expect(changes).toEqual([]);
  await pass(1);
  expect(changes).toEqual([true]);
});

test('an upload that has arrived does not delay the detection of a later fault', async () => {
  const { connect, changes } = startNode();
  const link = await connect('a');
  link.send(10_000_000);
  await pass(1);

  link.isAnswering = false;
  await pass(13);
  expect(changes).toEqual([true]);
});

test.each([
  ['stays silent', 'replaced by another connection'],
  ['answers late', 'open'],
])('an earlier connection that %s ends up as "%s"', async (_how, status) => {
  const { connect } = startNode();
  const earlier = await connect('a');
  earlier.isAnswering = false;
  await pass(13);

  await connect('a');
  await pass(1);
  if (status === 'open') earlier.answerPing();
  await pass(1);
  expect(earlier.status).toBe(status);
});

test.each([
  ['only the spare one answers', ['spare'], 'replaced by another connection'],
  ['both answer late', ['spare', 'used'], 'open'],
  ['neither answers', [], 'open'],
])('a silent connection races a spare one to the same peer: %s', async (_how, answering, status) => {
  const { connect, timeOut } = startNode();
  const links = { used: await connect('a'), spare: await connect('a', 'inbound') };
  await connect('another peer');
  for (const link of Object.values(links)) link.isAnswering = false;

  await timeOut(links.used);
  await pass(4);
  for (const name of answering) {
    links[name].answerPing();
    await pass(1);
  }

  await pass(1);
  expect([links.used.status, links.spare.status]).toEqual([status, 'open']);
});

test('a peer that answers pings but no request for a minute is disconnected', async () => {
  const { connect, timeOut, watchRequest } = startNode();
  const [useless, patchy] = [await connect('a'), await connect('b')];

  for (let second = 0; second < 60; second += 20) {
    for (const link of [useless, patchy]) await timeOut(link);
    await pass(20);
  }
  expect(useless.status).toBe('open');

  await watchRequest(patchy, Promise.resolve());
  for (const link of [useless, patchy]) await timeOut(link);
  expect([useless.status, patchy.status]).toEqual(['no answer to requests', 'open']);
});
