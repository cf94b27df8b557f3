import { connect as connectTcp } from 'node:net';
import mqtt from 'mqtt';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { startBroker } from './broker.ts';
import { brokerPassword, brokerSecret, isPassword, READER } from './credentials.ts';
import { writePayload } from './payload.ts';
import { readingOf, sequencesOf, silentLog, sourceOf } from './testing/helpers.ts';
import { SECRET, withBroker } from './testing/with-broker.ts';

const payloadOf = (sequence: number, meterId = 'm1') =>
  writePayload(readingOf(sequence, { meterId, atMs: readingOf(0).atMs }));

/** Sends a CONNECT that a client library would refuse to write, and returns the first answer in hex. */
function sendLogin(port, flags, ...fields) {
  const encode = (text) => [0, text.length, ...Buffer.from(text)];
  const body = [...encode('MQTT'), 4, flags, 0, 60, ...fields.flatMap(encode)];
  const socket = connectTcp(port, '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  socket.write(Uint8Array.of(0x10, body.length, ...body));

  return new Promise((resolve, reject) => {
    socket.once('data', (data) => resolve(data.toString('hex'))).once('close', () => resolve(''));
    socket.once('error', reject);
  });
}

describe('the embedded broker', () => {
  it.each(['', 'tele/#'])('admits a meter whose will has the invalid topic "%s"', (topic) =>
    withBroker(async ({ broker }) => {
      const login = ['device', topic, 'Offline', 'm1', brokerPassword(SECRET, 'm1')];
      expect(await sendLogin(broker.port, 0b1100_0110, ...login)).toBe('20020000');
    }),
  );

  it('reports a password without a user name, until a login succeeds', () =>
    withBroker(async ({ broker, join }) => {
      await sendLogin(broker.port, 0b0100_0010, 'device', brokerPassword(SECRET, 'm1'));
      expect(broker.refusedLogins()).toMatchObject([{ user: null, cause: 'unknown-user' }]);

      await join('m1');
      expect(broker.refusedLogins()).toEqual([]);
    }));

  it("reports a refused meter without a client id until its own login, not another meter's", () =>
    withBroker(async ({ broker, join }) => {
      const options = { protocolVersion: 5, clientId: '', username: 'm1', reconnectPeriod: 0 };
      await expect(mqtt.connectAsync(broker.url, options, false)).rejects.toThrow();

      await join('m2');
      expect(broker.refusedLogins()).toMatchObject([{ user: 'm1', clientId: '', cause: 'mqtt-5' }]);
      await join('m1');
      expect(broker.refusedLogins()).toEqual([]);
    }));

  it('acknowledges a reading when it is on disk, not before', async () => {
    const order: string[] = [];
    await withBroker(
      async ({ join, store }) => {
        const client = await join('m1');
        await client.publishAsync('energy/meters/m1', payloadOf(1), { qos: 1 });
        order.push('acknowledged');
        expect(order).toEqual(['stored', 'acknowledged']);
        expect(await sequencesOf(store)).toEqual([1]);
      },
      async (message, gateway) => {
        await gateway.receive(message);
        order.push('stored');
      },
    );
  });

  it("names the closest topic that a meter uses in vain, but not a working meter's status", async () => {
    await withBroker(async ({ join, broker }) => {
      const client = await join('m1');
      for (const topic of ['m1/online', 'energy/meter/m1', 'm1/status'])
        await client.publishAsync(topic, '1', { qos: 1 });
      expect(['m1', 'm2'].map(broker.findUnusedTopic)).toEqual(['energy/meter/m1', null]);

      await client.publishAsync('energy/meters/m1', payloadOf(1), { qos: 1 });
      await client.publishAsync('m1/status', '1', { qos: 1 });
      expect(broker.findUnusedTopic('m1')).toBe(null);
    });
  });

  it('acknowledges nothing after a failed write, and closes the connection', async () => {
    await withBroker(
      async ({ join }) => {
        const client = await join('m1');
        let acknowledged = false;
        client.publish('energy/meters/m1', payloadOf(1), { qos: 1 }, (error) => {
          acknowledged = error === undefined || error === null;
        });
        await new Promise<void>((resolve) => client.once('close', () => resolve()));
        expect(acknowledged).toBe(false);
      },
      () => Promise.reject(new Error('no space')),
    );
  });

  it('acknowledges a rejected reading, since resending would change nothing', async () => {
    await withBroker(async ({ join, store }) => {
      const client = await join('m1');
      await client.publishAsync('energy/meters/m1', 'rubbish', { qos: 1 });
      await client.publishAsync('energy/meters/m1', payloadOf(1, 'm2'), { qos: 1 });
      await client.publishAsync('energy/meters/m1', 'x'.repeat(5000), { qos: 2 });
      await client.publishAsync('energy/meters/m1', payloadOf(1), { qos: 2 });
      expect(store.counters()).toMatchObject({ malformed: 1, 'wrong-meter': 1, oversized: 1, stored: 1 });
      expect((await store.refused()).map(({ reason }) => reason)).toEqual([
        'malformed',
        'wrong-meter',
        'oversized',
      ]);
    });
  });

  it('lets a meter publish to its own topic only', async () => {
    await withBroker(async ({ join, broker, store }) => {
      for (const topic of ['energy/meters/m2', 'energy/meters/m1/stored', 'energy/meters/x', '$SYS/x', 'a']) {
        const client = await join('m1');
        const closed = new Promise<void>((resolve) => client.once('close', () => resolve()));
        client.publish(topic, payloadOf(1), { qos: 1 });
        await closed;
      }
      expect(broker.stats().forbidden).toBe(5);
      const reader = await join('reader');
      const closed = new Promise<void>((resolve) => reader.once('close', () => resolve()));
      reader.publish('energy/meters/m1', payloadOf(1), { qos: 1 });
      await closed;
      expect(store.latest('m1')).toBeNull();
      expect(store.latest('m2')).toBeNull();
    });
  });

  it.each([
    ['reader', 'homeassistant/status'],
    ['reader', 'wattmesh/m1/availability'],
    ['m1', 'energy/meters/m1/status'],
    ['m1', 'energy/meters/m2/battery'],
    ['m1', 'esphome/discover/m1'],
  ])('discards a status message of %s on %s and keeps the connection', async (user, topic) => {
    await withBroker(async ({ join, broker }) => {
      const listener = await join('reader');
      const first = new Promise((resolve) => listener.once('message', resolve));
      await listener.subscribeAsync('#');
      const client = await join(user);
      await client.publishAsync(topic, 'online', { qos: 1, retain: true });
      broker.publish('marker', '');
      expect(await first).toBe('marker');
      expect(client.connected).toBe(true);
      expect(broker.stats().forbidden).toBe(0);
    });
  });

  it('grants every subscription, but delivers to a meter only its own topics and to a reader all', async () => {
    await withBroker(async ({ join, broker }) => {
      broker.publish('wattmesh/p-0001/figures', '{"power":5}', { retain: true });
      const meter = await join('m1');
      const delivered: string[] = [];
      meter.on('message', (topic) => delivered.push(topic));
      for (const topic of ['#', 'energy/meters/m2', 'energy/meters/+', 'energy/meters/m11/stored']) {
        expect(await meter.subscribeAsync(topic, { qos: 1 })).toMatchObject([{ qos: 1 }]);
      }
      await (await join('m2')).publishAsync('energy/meters/m2', payloadOf(1, 'm2'), { qos: 1 });
      broker.publish('energy/meters/m11/stored', '{}');
      broker.publish('energy/meters/m1/stored', '{}');
      await until('a message is delivered', () => delivered.length > 0);
      expect(delivered).toEqual(['energy/meters/m1/stored']);
      const reader = await join('reader');
      const heard = new Promise((resolve) => reader.once('message', (topic) => resolve(topic)));
      await reader.subscribeAsync('#');
      expect(await heard).toBe('wattmesh/p-0001/figures');
    });
  });

  it('refuses unknown users and wrong passwords', async () => {
    await withBroker(async ({ join, broker }) => {
      const own = brokerPassword(SECRET, 'm1');
      await expect(join('m1', brokerPassword(SECRET, 'm2'))).rejects.toThrow(/username or password/i);
      await expect(join('m1', '')).rejects.toThrow();
      await expect(join('m3')).rejects.toThrow(/username or password/i);
      await expect(join('constructor')).rejects.toThrow();
      expect(broker.stats().refusedLogins).toBe(4);
      await join('m1', own);
    });
  });

  it('closes a connection whose packet never ends', async () => {
    await withBroker(async ({ broker }) => {
      const socket = connectTcp(broker.port, '127.0.0.1');
      const gone = new Promise((resolve) => socket.once('close', resolve));
      socket.on('error', () => {});
      // CONNECT of 256 MB.
      socket.write(Buffer.from([0x10, 0xff, 0xff, 0xff, 0x7f]));
      const timer = setInterval(() => socket.write(Buffer.alloc(8192)), 5);
      await gone;
      clearInterval(timer);
      expect(broker.stats().oversized).toBe(1);
    });
  });

  it('at its limit, closes the longest-silent connection of the user that has the most', async () => {
    await withBroker(async ({ broker, join, warnings }) => {
      const subscriber = await join('reader');
      const [live, dead, newer] = [await join('m1'), await join('m1'), await join('m1')];
      await live.subscribeAsync('any');

      const stranger = connectTcp(broker.port, '127.0.0.1');
      await expect(join('m2', 'not the password of m2')).rejects.toThrow();
      expect(warnings).toMatchObject([{ cause: 'wrong-password' }]);
      stranger.destroy();

      const other = await join('m2');
      await until('the dead connection to close', () => !dead.connected);
      expect(warnings.slice(1)).toMatchObject([{ client: 'client-2', username: 'm1' }]);
      for (const client of [subscriber, live, newer, other]) await client.subscribeAsync('any');
    });
  });

  it('logs a login that takes over the id of a connected client, and no other', async () => {
    await withBroker(async ({ join, warnings, broker }) => {
      await (await join('m1', undefined, 'plug')).endAsync();
      await until('the client has left', () => broker.stats().connected === 0);
      await join('m1', undefined, 'plug');
      expect(warnings).toEqual([]);

      await join('m2', undefined, 'plug');
      expect(warnings).toMatchObject([{ client: 'plug', username: 'm2', previousUsername: 'm1' }]);
    });
  });

  it('drops a subscriber that has read nothing for five seconds, and keeps the others', async () => {
    await withBroker(async ({ broker, join }) => {
      const [stalled, reader] = [await join(READER), await join(READER)];
      await stalled.subscribeAsync('#');
      await reader.subscribeAsync('small');
      stalled.stream.unpipe();
      stalled.stream.pause();

      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
      onTestFinished(() => vi.useRealTimers());

      // More than the system's socket buffers hold.
      broker.publish('large', 'x'.repeat(16_000_000));
      await until('the broker waits for the subscriber', () => vi.getTimerCount() === 1);
      const waits = [4999, 1].map((ms) => vi.advanceTimersByTime(ms).getTimerCount());
      vi.useRealTimers();
      expect(waits).toEqual([1, 0]);

      await until('the subscriber is dropped', () => broker.stats().connected === 1);
      const topic = new Promise((resolve) => reader.once('message', resolve));
      broker.publish('small', 'x');
      expect(await topic).toBe('small');
    });
  });

  it('reports that its port is in use', async () => {
    await withBroker(async ({ broker, gateway }) => {
      const again = startBroker({
        host: '127.0.0.1',
        port: broker.port,
        meters: [],
        meterOf: gateway.meterOf,
        secret: SECRET,
        receive: gateway.receive,
        log: silentLog,
      });
      await expect(again).rejects.toMatchObject({ code: 'METER_BROKER_PORT' });
    });
  });
});

describe('a device with topics of its own', () => {
  const tasmota = sourceOf({ map: 'tasmota', device: 'plug' });

  it('cannot publish for another meter', async () => {
    await withBroker(
      async ({ broker, join, store }) => {
        const device = await join('m1');
        const closed = new Promise<void>((resolve) => device.once('close', () => resolve()));
        device.publish('energy/meters/m2', payloadOf(1, 'm2'), { qos: 1 });
        await closed;
        expect(broker.stats().forbidden).toBe(1);
        expect(store.latest('m2')).toBeNull();
      },
      undefined,
      [tasmota, sourceOf({ meterId: 'm2' })],
    );
  });
});

describe('passwords', () => {
  it('are derived from the secret and the user, and are independent of each other', () => {
    const other = brokerSecret(new Uint8Array(32).fill(8));
    const passwords = [SECRET, other].flatMap((secret) => ['m1', 'm2'].map((u) => brokerPassword(secret, u)));
    expect(new Set(passwords).size).toBe(4);
    expect(passwords.every((password) => /^[0-9a-f]{64}$/.test(password))).toBe(true);
    expect(isPassword(new TextEncoder().encode(passwords[0]), passwords[0]!)).toBe(true);
    expect(isPassword(new TextEncoder().encode(passwords[1]), passwords[0]!)).toBe(false);
    expect(isPassword(new Uint8Array(0), passwords[0]!)).toBe(false);
  });
});
