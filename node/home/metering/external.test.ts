/** The gateway as the client of a broker that speaks MQTT 3.1.1, while its store fails. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { Aedes } from 'aedes';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../platform/util/testing/until.ts';
import { connectGateway } from './external.ts';
import { openReadings } from './open-readings.ts';
import { writePayload } from './payload.ts';
import { storedTopic } from './reading.ts';
import { openReadingStore } from './reading-store.ts';
import { gatewayOf, readingOf, sequencesOf, silentLog, withFolder } from './testing/helpers.ts';

const AVAILABILITY = 'wattmesh/m1/availability';
/** The CONNACK of MQTT 3.1.1 for an unacceptable protocol version. */
const WRONG_VERSION = Uint8Array.of(0x20, 2, 0, 1);

async function listen(onSocket) {
  const server = createServer(onSocket).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `mqtt://127.0.0.1:${server.address().port}`;
}

async function startBroker() {
  const aedes = await Aedes.createBroker();
  onTestFinished(() => new Promise((resolve) => aedes.close(resolve)));

  const seen = { logins: 0, availability: [], confirmed: [] };
  aedes.on('client', () => seen.logins++);
  aedes.on('publish', ({ topic, payload }) => topic === AVAILABILITY && seen.availability.push(`${payload}`));
  aedes.on('publish', ({ topic, payload }) => {
    if (topic === storedTopic('m1')) seen.confirmed.push(...JSON.parse(payload).sequences);
  });

  const send = (sequence) =>
    new Promise((resolve) => {
      const payload = writePayload(readingOf(sequence, { atMs: readingOf(0).atMs }));
      aedes.publish({ cmd: 'publish', topic: 'energy/meters/m1', payload, qos: 1 }, resolve);
    });
  return { url: await listen(aedes.handle), seen, send };
}

/** Runs a gateway whose store reopens without fail, but cannot write while `disk.isBroken`. */
function withGateway(url, protocolVersion, body) {
  return withFolder(async (dir) => {
    const disk = { isBroken: false, failures: 0 };
    const store = await openReadingStore({
      dir,
      meters: ['m1', 'm2'],
      log: silentLog,
      nowMs: Date.now,
      monotonicMs: () => performance.now(),
      reopenMs: 5,
      async open(path, given) {
        const db = await openReadings(path, given);
        const batch = db.batch.bind(db);
        const fail = () =>
          Promise.reject(Object.assign(new Error(`failure ${++disk.failures}`), { code: 'EIO' }));
        return Object.assign(db, { batch: (...args) => (disk.isBroken ? fail() : batch(...args)) });
      },
    });
    const external = await connectGateway({
      url,
      clientId: 'node',
      protocolVersion,
      gateway: gatewayOf(store),
      availabilityTopic: AVAILABILITY,
      log: silentLog,
      retryMs: 10,
    });

    try {
      await body({ external, store, disk });
    } finally {
      await external.close();
      await store.close();
    }
  });
}

it('stays connected while its store fails, and then gets what it did not acknowledge', async () => {
  const { url, seen, send } = await startBroker();
  await withGateway(url, 4, async ({ store, disk, external }) => {
    await until('the gateway is online', () => seen.availability.length > 0);

    disk.isBroken = true;
    for (const sequence of [1, 2, 3]) await send(sequence);
    await until('a repeated write has failed', () => disk.failures >= 2);
    expect(seen.logins).toBe(1);

    disk.isBroken = false;
    await until('the last reading is stored', () => store.latest('m1')?.sequence === 3);
    expect(await sequencesOf(store)).toEqual([1, 2, 3]);
    expect(seen.logins).toBe(2);
    expect(seen.availability).not.toContain('offline');
    expect(external.lastError()).toBeNull();
    await until('the meter is told of each', () => [1, 2, 3].every((one) => seen.confirmed.includes(one)));
  });
});

it.each([
  ['refuses MQTT 5', () => listen((socket) => socket.once('data', () => socket.end(WRONG_VERSION)))],
  ['hangs up on it', () => listen((socket) => socket.once('data', () => socket.end()))],
])('names the setting for a broker that %s', async (_how, start) =>
  withGateway(await start(), 5, async ({ external }) => {
    await expect.poll(() => external.lastError()?.remedy).toContain('metering.protocolVersion to 4');
  }),
);

it('backs off from a broker that ends each connection at once', async () => {
  const CONNACK = Uint8Array.of(0x20, 2, 0, 0);
  const times = [];
  const url = await listen((socket) => {
    times.push(performance.now());
    socket.on('error', () => {}).once('data', () => socket.end(CONNACK));
  });

  await withGateway(url, 4, async () => {
    await until('six connections', () => times.length >= 6);
    // Jitter halves each delay at most: (10 + 20 + 40 + 80 + 160) / 2.
    expect(times[5] - times[0]).toBeGreaterThan(150);
  });
});
