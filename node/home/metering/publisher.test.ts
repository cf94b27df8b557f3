import { appendFile, readFile, stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { freePort } from '../../platform/util/testing/port.ts';
import { type Broker, startBroker } from './broker.ts';
import { brokerPassword } from './credentials.ts';
import { createMeterPublisher, type PublisherOptions } from './publisher.ts';
import type { ReadingStore } from './reading-store.ts';
import { openSpool } from './spool.ts';
import {
  figuresOf,
  gatewayOf,
  openStore,
  sequencesOf,
  signerOf,
  silentLog,
  sourceOf,
  until,
  withFolder,
} from './testing/helpers.ts';

const SECRET = new Uint8Array(32).fill(3);

async function startNode(dir: string, port: number): Promise<{ broker: Broker; store: ReadingStore }> {
  const store = await openStore(dir);
  const gateway = gatewayOf(store, { meters: [sourceOf({ meterKey: signerOf(1).publicKey })] });
  const { meters, meterOf, receive } = gateway;
  const broker = await startBroker({
    host: '127.0.0.1',
    port,
    meters,
    meterOf,
    receive,
    secret: SECRET,
    log: silentLog,
  });
  return { broker, store };
}

const publisherOf = (port: number, given: Partial<PublisherOptions> = {}) =>
  createMeterPublisher({
    url: `mqtt://127.0.0.1:${port}`,
    meterId: 'm1',
    password: brokerPassword(SECRET, 'm1'),
    confirm: 'puback',
    nowMs: Date.now,
    log: silentLog,
    retryMs: 20,
    ...given,
  });

describe('the publisher of a meter', () => {
  it('queues its readings while the node is down, and delivers them in order', () =>
    withFolder(async (dir) => {
      const port = await freePort();
      const meter = await publisherOf(port, { signer: signerOf(1) });
      for (let n = 1; n <= 50; n++) meter.publish(figuresOf(n));
      expect(meter.stats()).toMatchObject({ isUp: false, waiting: 50, confirmed: 0 });
      expect(await meter.settled(0)).toBe(false);
      const { broker, store } = await startNode(dir, port);
      expect(await meter.settled(60_000)).toBe(true);
      expect(await sequencesOf(store)).toHaveLength(50);
      expect(store.counters()['out-of-order']).toBe(0);
      expect(store.latest('m1')).toMatchObject({ importWh: 100, attested: true });
      await meter.close();
      await broker.close();
      await store.close();
    }));

  it('drops the oldest of a full queue, but loses no energy', () =>
    withFolder(async (dir) => {
      const port = await freePort();
      const meter = await publisherOf(port, { queueLimit: 10, spoolFile: join(dir, 'spool') });
      for (let n = 1; n <= 25; n++) meter.publish({ ...figuresOf(n), sequence: n });
      expect(meter.stats()).toMatchObject({ waiting: 10, dropped: 15 });
      const { broker, store } = await startNode(dir, port);
      expect(await meter.settled(60_000)).toBe(true);
      expect(await sequencesOf(store)).toEqual([16, 17, 18, 19, 20, 21, 22, 23, 24, 25]);
      expect(store.latest('m1')).toMatchObject({ importWh: 50, exportWh: 25 });
      await meter.close();
      await broker.close();
      await store.close();
    }));

  it('delivers its queue after a restart, and continues the sequence', () =>
    withFolder(async (dir) => {
      const port = await freePort();
      const spoolFile = join(dir, 'meters', 'spool');
      const first = await publisherOf(port, { spoolFile });
      for (let n = 1; n <= 5; n++) first.publish({ ...figuresOf(n), sequence: n });
      await first.close();
      const { broker, store } = await startNode(dir, port);
      const second = await publisherOf(port, { spoolFile });
      expect(second.publish(figuresOf(6))).toBe(6);
      expect(await second.settled(60_000)).toBe(true);
      expect(await sequencesOf(store)).toEqual([1, 2, 3, 4, 5, 6]);
      await second.close();
      expect(openSpool(spoolFile)).toMatchObject({ left: [], lastSequence: 6 });
      await broker.close();
      await store.close();
    }));

  it('closes although its broker hangs', () =>
    withFolder(async (dir) => {
      const server = createServer((socket) => {
        // Accepts the connection and answers nothing else.
        socket.once('data', () => socket.write(Buffer.from([0x20, 2, 0, 0])));
        socket.on('error', () => {});
      });
      const port = await freePort();
      await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
      const spoolFile = join(dir, 'spool');
      const meter = await publisherOf(port, { spoolFile });
      meter.publish({ ...figuresOf(1), sequence: 1 });
      await until(() => meter.stats().isUp);
      await meter.close();
      expect(openSpool(spoolFile).left.map(({ sequence }) => sequence)).toEqual([1]);
      server.close();
    }));

  it('starts above the sequence numbers of all earlier processes when it has no spool', async () => {
    const port = await freePort();
    const sequences: number[] = [];
    for (const nowMs of [1000, 1001]) {
      const meter = await publisherOf(port, { nowMs: () => nowMs });
      for (let n = 0; n < 3; n++) sequences.push(meter.publish(figuresOf(n)));
      sequences.push(meter.publish({ ...figuresOf(4), sequence: 5 }));
      await meter.close();
    }
    expect(sequences).toEqual([...sequences].sort((a, b) => a - b));
    expect(new Set(sequences).size).toBe(8);
  });

  it('survives restarts of the node under load: each reading once', () =>
    withFolder(async (dir) => {
      const port = await freePort();
      const meter = await publisherOf(port, { windowSize: 20 });
      let sequence = 0;
      for (let round = 0; round < 4; round++) {
        const { broker, store } = await startNode(dir, port);
        const before = meter.stats().confirmed;
        while (meter.stats().confirmed < before + 40) {
          sequence += 1;
          meter.publish({ ...figuresOf(sequence), sequence });
          do await new Promise((resolve) => setImmediate(resolve));
          while (meter.stats().waiting > 100);
        }
        await broker.close();
        await store.close();
      }
      const { broker, store } = await startNode(dir, port);
      expect(await meter.settled(60_000)).toBe(true);
      const found = await sequencesOf(store);
      expect(found).toEqual(Array.from({ length: sequence }, (_, n) => n + 1));
      expect(meter.stats()).toMatchObject({ confirmed: sequence, dropped: 0 });
      await meter.close();
      await broker.close();
      await store.close();
    }));
});

describe('the spool', () => {
  const entry = (sequence: number) => ({ sequence, payload: `{"n":${sequence}}` });

  it('holds what was appended and not removed', () =>
    withFolder(async (dir) => {
      const file = join(dir, 'spool');
      const spool = openSpool(file);
      expect(spool).toMatchObject({ left: [], lastSequence: null });
      for (const n of [3, 4, 5]) spool.append(entry(n));
      spool.remove(4);
      spool.remove(99);
      spool.close();
      expect(openSpool(file)).toMatchObject({ left: [entry(3), entry(5)], lastSequence: 5 });
    }));

  it('ignores a truncated or invalid line', () =>
    withFolder(async (dir) => {
      const file = join(dir, 'spool');
      const spool = openSpool(file);
      spool.append(entry(1));
      spool.close();
      await appendFile(file, 'nonsense\n+ x y\n+ 2 {"n"');
      const again = openSpool(file);
      expect(again).toMatchObject({ left: [entry(1)], lastSequence: 1 });
      again.append(entry(2));
      again.close();
      expect(openSpool(file)).toMatchObject({ left: [entry(1), entry(2)] });
    }));

  it('does not grow with removed entries', () =>
    withFolder(async (dir) => {
      const file = join(dir, 'spool');
      const spool = openSpool(file);
      spool.append(entry(1));
      for (let n = 2; n < 25_000; n++) {
        spool.append(entry(n));
        spool.remove(n);
      }
      expect((await stat(file)).size).toBeLessThan(600_000);
      spool.close();
      expect(openSpool(file)).toMatchObject({ left: [entry(1)], lastSequence: 24_999 });
      expect(await readFile(file, 'utf8')).toBe(`= 24999\n+ 1 {"n":1}\n`);
    }));
});
