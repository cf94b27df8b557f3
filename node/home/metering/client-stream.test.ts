import { once } from 'node:events';
import { connect } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { generate } from 'mqtt-packet';
import { describe, expect, it } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { brokerPassword } from './credentials.ts';
import { writePayload } from './payload.ts';
import { readingOf, sequencesOf } from './testing/helpers.ts';
import { SECRET, withBroker } from './testing/with-broker.ts';

const DISCONNECT = generate({ cmd: 'disconnect' });

const login = (password = brokerPassword(SECRET, 'm1')) =>
  generate({ cmd: 'connect', clientId: 'script', username: 'm1', password: Buffer.from(password) });

const publish = (payload, qos = 0, messageId = 1) =>
  generate({ cmd: 'publish', topic: 'energy/meters/m1', payload, qos, messageId, dup: false, retain: false });

const reading = (sequence, qos = 0) =>
  publish(writePayload(readingOf(sequence, { meterId: 'm1', atMs: readingOf(0).atMs })), qos, sequence);

/** A client that reads no answer. The broker may reset it. */
async function open(broker) {
  const socket = connect({ port: broker.port, host: '127.0.0.1', noDelay: true });
  await once(socket, 'connect');
  await until('the broker to accept the client', () => broker.stats().connected > 0);
  return socket.on('error', () => socket.destroy());
}

const untilGone = (broker) => until('the connections to end', () => broker.stats().connected === 0);

/** Runs `body` on a broker, and returns the sequence numbers that reached its gateway, in their order. */
async function collect(body) {
  const received = [];
  await withBroker(
    ({ broker }) => body(broker),
    async ({ payload }) => void received.push(JSON.parse(String(payload)).sequence),
  );
  return received;
}

describe('a client that does not wait for the answer to its login', () => {
  it.each([
    ['half-closes', 0, (socket) => socket.end()],
    ['closes', 0, (socket) => socket.destroy()],
    ['closes', 1, (socket) => socket.destroy()],
  ])('loses nothing if it %s at any moment of the login (QoS %d)', async (_name, qos, leave) => {
    const received = await collect(async (broker) => {
      for (let turns = 0; turns < 5; turns++) {
        const socket = await open(broker);
        socket.write(Buffer.concat([login(), reading(2 * turns + 1, qos)]));
        for (let turn = 0; turn < turns; turn++) await nextTurn();

        socket.write(Buffer.concat([reading(2 * turns + 2, qos), DISCONNECT]));
        leave(socket);
        await untilGone(broker);
      }
    });

    expect(received).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  });

  // A close with an unread answer is a reset.
  it('loses nothing that was read before its reset', async () => {
    const received = await collect(async (broker) => {
      for (let turns = 1; turns <= 4; turns++) {
        const socket = await open(broker);
        socket.write(Buffer.concat([login(), reading(turns), DISCONNECT]));
        for (let turn = 0; turn < turns; turn++) await nextTurn();

        socket.resetAndDestroy();
        await untilGone(broker);
      }
    });

    expect(received).toEqual([1, 2, 3, 4]);
  });

  it('loses nothing if its next runs, with the same id, arrive in the same moment', async () => {
    await withBroker(async ({ broker, store, warnings }) => {
      const sockets = [await open(broker), await open(broker), await open(broker)];
      await until('three clients', () => broker.stats().connected === 3);

      for (const [index, socket] of sockets.entries()) {
        socket.write(Buffer.concat([login(), reading(index + 1), DISCONNECT]));
        socket.destroy();
      }
      await untilGone(broker);

      await expect.poll(() => sequencesOf(store)).toEqual([1, 2, 3]);
      expect(warnings).toEqual([]);
    });
  });

  it('stores nothing of a refused login, and is told of the refusal', async () => {
    const received = await collect(async (broker) => {
      const socket = await open(broker);
      socket.end(Buffer.concat([login('not the right password'), reading(1), DISCONNECT]));

      expect(Buffer.concat(await socket.toArray())).toEqual(Buffer.from([0x20, 2, 0, 4]));
      await untilGone(broker);
      expect(broker.stats()).toMatchObject({ refusedLogins: 1, forbidden: 0 });
    });

    expect(received).toEqual([]);
  });

  it('is disconnected beyond 1,024 held packets, and may come again', async () => {
    const send = async (broker, count, sequence) => {
      const packets = Array.from({ length: count }, () => publish(`{"sequence":${sequence}}`));
      (await open(broker)).end(Buffer.concat([login(), ...packets])).resume();
      await untilGone(broker);
    };

    const received = await collect(async (broker) => {
      await send(broker, 1025, 1);
      await send(broker, 1024, 2);
    });

    expect(received).toEqual(Array(1024).fill(2));
  });
});
