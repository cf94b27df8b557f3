import { appendFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { freePort } from '../../platform/util/testing/port.ts';
import { until } from '../../platform/util/testing/until.ts';
import { openSpool } from './spool.ts';
import { figuresOf, sequencesOf, signerOf, withFolder } from './testing/helpers.ts';
import { publisherOf, startNode } from './testing/publishing.ts';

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
      await until('the connection is up', () => meter.stats().isUp);

      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
      onTestFinished(() => void vi.useRealTimers());
      await Promise.all([meter.close(), vi.advanceTimersByTimeAsync(1000)]);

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
});
