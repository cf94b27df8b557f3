import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { setDiskFull } from '../../platform/files/testing/full-disk.ts';
import { freePort } from '../../platform/util/testing/port.ts';
import { openSpool } from './spool.ts';
import { figuresOf, sequencesOf, withFolder } from './testing/helpers.ts';
import { publisherOf, startNode } from './testing/publishing.ts';

describe('the publisher of a meter', () => {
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

it('brings the spool up to date after a full disk', () =>
  withFolder(async (dir) => {
    const file = join(dir, 'm1.spool');
    const entry = (sequence) => ({ sequence, payload: 'x' });
    const codes = [];
    const spool = openSpool(file, ({ code }) => codes.push(code));
    spool.append(entry(1));

    setDiskFull(true);
    try {
      spool.remove(1);
      spool.append(entry(2));
    } finally {
      setDiskFull(false);
    }

    spool.close();
    expect(codes).toEqual(['EFBIG']);
    expect(openSpool(file)).toMatchObject({ left: [entry(2)], lastSequence: 2 });
  }));
