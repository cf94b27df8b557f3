import { createHash } from 'node:crypto';
import { readdir, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { Level } from 'level';
import { describe, expect, it } from 'vitest';
import { isLackOfSpace } from '../../platform/files/no-space.ts';
import { until } from '../../platform/util/testing/until.ts';
import { IMPLAUSIBLE_SLACK_WH } from './counter.ts';
import { createGroupCommit, type Op } from './group-commit.ts';
import { openReadings } from './open-readings.ts';
import type { MessageOutcome } from './reading.ts';
import { readingBytes } from './reading.ts';
import { MAX_REFUSED, openReadingStore } from './reading-store.ts';
import { readingKey } from './records.ts';
import { openRegisters } from './registers.ts';
import { telemetryRoot } from './telemetry-root.ts';
import { ARRIVAL, openStore, readingOf, sequencesOf, silentLog, T0, withFolder } from './testing/helpers.ts';

describe('group commit', () => {
  const op = (n: number): Op => ({ type: 'put', key: Uint8Array.of(n), value: Uint8Array.of(n) });

  it('batches what arrives during a write', async () => {
    const batches: number[][] = [];
    let release = () => {};
    const group = createGroupCommit({
      write: (ops) => {
        batches.push(ops.map(({ key }) => key[0]!));
        return new Promise((resolve) => {
          release = resolve;
        });
      },
      nowMs: () => 0,
    });
    const first = group.commit([op(1)]);
    await Promise.resolve().then(() => null);
    expect(batches).toEqual([[1]]);
    const rest = [group.commit([op(2)]), group.commit([op(3)])];
    expect(group.waiting()).toBe(3);
    release();
    await first;
    await Promise.resolve();
    expect(batches).toEqual([[1], [2, 3]]);
    release();
    await Promise.all(rest);
    await group.idle();
    expect(group.waiting()).toBe(0);
    expect(group.syncMs()).toEqual([0, 0]);
  });

  it('rejects everything after a failed write', async () => {
    let writes = 0;
    const group = createGroupCommit({
      write: () => {
        writes += 1;
        return Promise.reject(new Error('full'));
      },
      nowMs: () => 0,
    });
    await expect(group.commit([op(1)])).rejects.toThrow('full');
    await expect(group.commit([op(2)])).rejects.toThrow('full');
    await group.idle();
    expect(writes).toBe(1);
  });
});

describe('the reading store', () => {
  it('stores each sequence number once, despite duplicates', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      const once = await Promise.all([1, 2, 3].map((n) => store.add(readingOf(n), ARRIVAL)));
      const twice = await Promise.all([3, 2, 1].map((n) => store.add(readingOf(n), ARRIVAL)));
      const flying = await Promise.all([4, 4].map((n) => store.add(readingOf(n), ARRIVAL)));
      expect(once).toEqual(['stored', 'stored', 'stored']);
      expect(twice).toEqual(['duplicate', 'duplicate', 'duplicate']);
      expect(flying).toEqual(['stored', 'duplicate']);
      expect(await sequencesOf(store)).toEqual([1, 2, 3, 4]);
      expect(store.counters()).toMatchObject({ stored: 4, duplicate: 4 });
      await store.close();
    }));

  it('stores the last counter state of a group', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      const state = openRegisters({ importWh: 0, exportWh: 0 });
      const trackingOf = (sequence: number) => ({ format: 0, offsets: '0 0', sequence, state });
      await Promise.all([1, 2, 3].map((sequence) => store.track('m1', trackingOf(sequence))));
      await store.close();
      const reopened = await openStore(dir);
      expect(reopened.tracking('m1')).toEqual(trackingOf(3));
      await reopened.close();
    }));

  it('refuses different values under a known sequence number', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      await store.add(readingOf(1), ARRIVAL);
      await store.add(readingOf(2), ARRIVAL);
      expect(await store.add(readingOf(1, { powerW: 1 }), ARRIVAL)).toBe('conflict');
      const [, flying] = await Promise.all([
        store.add(readingOf(3), ARRIVAL),
        store.add(readingOf(3, { importWh: 7 }), ARRIVAL),
      ]);
      expect(flying).toBe('conflict');
      await store.close();
    }));

  it('fills gaps as long as the registers fit between the neighbours', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      await store.add(readingOf(1), ARRIVAL);
      await store.add(readingOf(9), ARRIVAL);
      expect(await store.add(readingOf(5), ARRIVAL)).toBe('out-of-order');
      expect(await store.add(readingOf(5), ARRIVAL)).toBe('duplicate');
      expect(await store.add(readingOf(6, { importWh: 9 }), ARRIVAL)).toBe('backwards');
      expect(await store.add(readingOf(6, { importWh: 10, exportWh: 5 }), ARRIVAL)).toBe('out-of-order');
      expect(await store.add(readingOf(7, { importWh: 18, exportWh: 9 }), ARRIVAL)).toBe('out-of-order');
      expect(await store.add(readingOf(8, { importWh: 19 }), ARRIVAL)).toBe('backwards');
      // Duplicates are looked up while another write is in progress.
      const copies: Promise<MessageOutcome>[] = [];
      for (let copy = 0; copy < 20; copy++) {
        copies.push(store.add(readingOf(4), ARRIVAL));
        for (let turn = 0; turn < copy % 5; turn++) await new Promise((resolve) => setImmediate(resolve));
      }
      const outcomes = await Promise.all(copies);
      expect(outcomes.filter((outcome) => outcome === 'out-of-order')).toHaveLength(1);
      expect(outcomes.filter((outcome) => outcome === 'duplicate')).toHaveLength(19);
      expect(await sequencesOf(store)).toEqual([1, 4, 5, 6, 7, 9]);
      expect(store.latest('m1')).toMatchObject({ sequence: 9 });
      await store.close();
    }));

  it('never accepts a decreasing register', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      await store.add(readingOf(5), ARRIVAL);
      expect(await store.add(readingOf(6, { importWh: 9, exportWh: 6 }), ARRIVAL)).toBe('backwards');
      expect(await store.add(readingOf(6, { importWh: 12, exportWh: 4 }), ARRIVAL)).toBe('backwards');
      expect(await store.add(readingOf(6, { importWh: 10, exportWh: 5 }), ARRIVAL)).toBe('stored');
      await store.close();
    }));

  it('refuses more energy than the connection carries', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      const arrival = { ...ARRIVAL, maxPowerW: 3600 };
      await store.add(readingOf(0), arrival);
      // 10 s at 3600 W are 10 Wh.
      const most = IMPLAUSIBLE_SLACK_WH + 10;
      const later = { atMs: T0 + 10_000 };
      expect(await store.add(readingOf(1, { ...later, importWh: most + 1 }), arrival)).toBe('implausible');
      expect(await store.add(readingOf(1, { ...later, exportWh: most + 1 }), arrival)).toBe('implausible');
      expect(await store.add(readingOf(1, { ...later, importWh: most, exportWh: most }), arrival)).toBe(
        'stored',
      );
      // The meter's clock is frozen while the gateway's advances.
      const arrived = { ...arrival, receivedMs: T0 + 3_600_000 };
      const jump = { ...later, importWh: most + 3600, exportWh: most };
      expect(await store.add(readingOf(2, jump), arrived)).toBe('stored');
      await store.close();
    }));

  it('keeps its state across a restart', () =>
    withFolder(async (dir) => {
      const first = await openStore(dir);
      for (const n of [1, 2, 5]) await first.add(readingOf(n, { pvW: n === 5 ? -3 : null }), ARRIVAL);
      await first.add(readingOf(1, { meterId: 'm2' }), { ...ARRIVAL, attested: true });
      await first.putAside({ atMs: T0, topic: 't', reason: 'malformed', payload: '00' });
      const before = { latest: first.latest('m1'), counters: first.counters() };
      await first.close();
      const second = await openStore(dir);
      expect(second.latest('m1')).toEqual(before.latest);
      expect(second.latest('m1')).toMatchObject({ sequence: 5, pvW: -3, storedIndex: 2, attested: false });
      expect(second.latest('m2')).toMatchObject({ attested: true, storedIndex: 3 });
      expect(second.counters()).toEqual(before.counters);
      expect(await second.refused()).toEqual([{ atMs: T0, topic: 't', reason: 'malformed', payload: '00' }]);
      expect(await second.add(readingOf(2), ARRIVAL)).toBe('duplicate');
      expect(await second.add(readingOf(3), ARRIVAL)).toBe('out-of-order');
      expect(await second.add(readingOf(6, { importWh: 9 }), ARRIVAL)).toBe('backwards');
      expect(await second.add(readingOf(6), ARRIVAL)).toBe('stored');
      expect(second.latest('m1')).toMatchObject({ storedIndex: 5 });
      await second.close();
    }));

  it('stores the same set from any order and any repetition', () =>
    withFolder(async (dir) => {
      let round = 0;
      const arrivals = fc.array(fc.nat({ max: 12 }), { minLength: 1, maxLength: 40 });
      await fc.assert(
        fc.property(arrivals, fc.nat({ max: 39 }), async (order, restartAfter) => {
          round += 1;
          const folder = join(dir, String(round));
          let store = await openStore(folder);
          const outcomes: MessageOutcome[] = [];
          for (const [index, n] of order.entries()) {
            outcomes.push(await store.add(readingOf(n), ARRIVAL));
            if (index !== restartAfter) continue;
            await store.close();
            store = await openStore(folder);
          }
          const distinct = [...new Set(order)].sort((a, b) => a - b);
          expect(await sequencesOf(store)).toEqual(distinct);
          expect(outcomes.filter((outcome) => outcome === 'duplicate')).toHaveLength(
            order.length - distinct.length,
          );
          expect(store.latest('m1')).toMatchObject({
            sequence: distinct.at(-1),
            importWh: 2 * distinct.at(-1)!,
          });
          await store.close();
        }),
        { numRuns: 15 },
      );
    }));

  it('finds the registers at an instant, also after a clock jumped back', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      expect(await store.readingAt('m1', T0)).toBeNull();
      for (const n of [1, 2, 3]) await store.add(readingOf(n), ARRIVAL);
      const at = async (ms: number) => (await store.readingAt('m1', ms))?.sequence ?? null;
      expect(await at(T0 + 1999)).toBeNull();
      expect(await at(T0 + 2000)).toBe(1);
      expect(await at(T0 + 5999)).toBe(2);
      expect(await at(T0 + 6000)).toBe(3);
      expect(await at(T0 + 9e9)).toBe(3);
      await store.add(readingOf(4, { atMs: T0 + 2500 }), ARRIVAL);
      expect(await at(T0 + 2500)).toBe(4);
      expect(await at(T0 + 2499)).toBe(1);
      await store.close();
    }));

  it('keeps the newest thousand rejected readings', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      const puts = Array.from({ length: MAX_REFUSED + 5 }, (_, atMs) =>
        store.putAside({ atMs, topic: 't', reason: 'malformed', payload: '' }),
      );
      await Promise.all(puts);
      const kept = (await store.refused()).map(({ atMs }) => atMs);
      expect(kept).toHaveLength(MAX_REFUSED);
      expect([kept[0], kept.at(-1)]).toEqual([5, MAX_REFUSED + 4]);
      await store.close();
    }));
});

describe('a failing disk', () => {
  it('gets no reading acknowledged, and stores the resent ones once it recovers', () =>
    withFolder(async (dir) => {
      let isFull = false;
      const store = await openReadingStore({
        dir: join(dir, 'readings'),
        meters: ['m1'],
        log: silentLog,
        nowMs: Date.now,
        monotonicMs: () => performance.now(),
        reopenMs: 5,
        async open(path, given) {
          if (isFull) throw new Error('no space left');
          const db = await openReadings(path, given);
          const batch = db.batch.bind(db) as (...args: unknown[]) => Promise<void>;
          const write = (...args: unknown[]) =>
            isFull ? Promise.reject(new Error('no space left')) : batch(...args);
          return Object.assign(db, { batch: write });
        },
      });
      const heard: number[] = [];
      store.onStored(({ sequence }) => heard.push(sequence));
      await store.add(readingOf(1), ARRIVAL);
      isFull = true;
      const refused = [2, 3].map((n) => store.add(readingOf(n), ARRIVAL));
      for (const add of refused) await expect(add).rejects.toMatchObject({ code: 'METER_STORE_FAILED' });
      const counters = store.counters();
      await expect(store.add(readingOf(4), ARRIVAL)).rejects.toMatchObject({ code: 'METER_STORE_FAILED' });
      expect(store.counters()).toEqual(counters);
      expect(store.latest('m1')).toMatchObject({ sequence: 1 });
      expect(isLackOfSpace(store.failure())).toBe(true);
      // The attempts to reopen it leave the database closed.
      await expect.poll(() => store.refused().catch(({ code }) => code)).toBe('METER_STORE_FAILED');

      isFull = false;
      await until('the reading is stored', () => store.head('m1')?.sequence === 1);
      expect(store.failure()).toBeNull();
      // Resent, because they were never acknowledged.
      expect(await Promise.all([2, 3].map((n) => store.add(readingOf(n), ARRIVAL)))).toEqual([
        'stored',
        'stored',
      ]);
      expect(heard).toEqual([1, 2, 3]);
      expect(store.counters()).toMatchObject({ stored: 3, duplicate: 0 });
      await store.close();
      const again = await openStore(dir);
      expect(await sequencesOf(again)).toEqual([1, 2, 3]);
      await again.close();
    }));
});

describe('a step', () => {
  const STEP = { step: 7, fromMs: T0 + 2000, untilMs: T0 + 8000 };

  it('closes with its registers and the root over its readings', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      expect(await store.closeStep('m1', STEP)).toBeNull();
      for (const n of [1, 2, 3, 4, 5]) await store.add(readingOf(n), { ...ARRIVAL, attested: n === 4 });
      const close = (await store.closeStep('m1', STEP))!;
      expect(close).toMatchObject({ importWh: 8, exportWh: 4, readings: 3, attested: true, sequence: 4 });
      const telemetry = await store.telemetryOf(close);
      expect(telemetry.map(({ sequence }) => sequence)).toEqual([2, 3, 4]);
      expect(close.telemetryRoot).toEqual(telemetryRoot(telemetry));
      const next = await store.closeStep('m1', { step: 8, fromMs: STEP.untilMs, untilMs: T0 + 99_000 });
      expect(next).toMatchObject({ importWh: 10, readings: 1, afterSequence: 4, attested: false });
      await store.close();
    }));

  it('is reported unchanged, whatever arrived since', () =>
    withFolder(async (dir) => {
      let store = await openStore(dir);
      for (const n of [1, 3]) await store.add(readingOf(n), ARRIVAL);
      const close = (await store.closeStep('m1', STEP))!;
      expect(await store.add(readingOf(2), ARRIVAL)).toBe('out-of-order');
      await store.add(readingOf(4), ARRIVAL);
      expect(await store.closeStep('m1', STEP)).toEqual(close);
      await store.close();
      store = await openStore(dir);
      expect(await store.closeStep('m1', STEP)).toEqual(close);
      expect((await store.telemetryOf(close)).map(({ sequence }) => sequence)).toEqual([3]);
      expect(await store.closeStep('m1', { ...STEP, step: 6 })).toBeNull();
      const next = await store.closeStep('m1', { step: 9, fromMs: T0 + 8000, untilMs: T0 + 9e6 });
      expect(next).toMatchObject({ afterSequence: 3, sequence: 4, readings: 1 });
      await store.close();
    }));

  it('without a reading repeats the registers over no telemetry', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      await store.add(readingOf(1), ARRIVAL);
      const [first, second] = await Promise.all([
        store.closeStep('m1', STEP),
        store.closeStep('m1', { step: 8, fromMs: STEP.untilMs, untilMs: STEP.untilMs + 1 }),
      ]);
      expect(first).toMatchObject({ importWh: 2, readings: 0 });
      expect(second).toMatchObject({ importWh: 2, readings: 0, telemetryRoot: new Uint8Array(32) });
      // The clock jumped back: a step never reverts what was reported.
      await store.add(readingOf(2), ARRIVAL);
      await store.closeStep('m1', { step: 9, fromMs: STEP.untilMs, untilMs: T0 + 9e6 });
      expect(await store.closeStep('m1', { step: 10, fromMs: T0, untilMs: T0 + 2000 })).toMatchObject({
        importWh: 4,
        readings: 0,
      });
      await store.close();
    }));

  it('outlives pruned telemetry', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      for (const n of [1, 2, 3, 4, 5]) await store.add(readingOf(n), ARRIVAL);
      expect(await store.prune('m1', T0 + 9e9)).toBe(0);
      const close = (await store.closeStep('m1', STEP))!;
      expect(await store.prune('m1', T0 + 4000)).toBe(1);
      expect(await store.prune('m1', T0 + 9e9)).toBe(2);
      expect(await sequencesOf(store)).toEqual([4, 5]);
      expect(await store.add(readingOf(3), ARRIVAL)).toBe('expired');
      await store.close();
      const again = await openStore(dir);
      expect(await again.add(readingOf(3), ARRIVAL)).toBe('expired');
      expect(await again.closeStep('m1', STEP)).toEqual(close);
      await again.close();
    }));

  it('is deleted with its telemetry, once the chain has settled a later one', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      const steps = [1, 2, 3, 4, 5, 6];
      for (const n of steps) await store.add(readingOf(n), ARRIVAL);
      const closeAndList = async (step: number, keepFromStep: number) => {
        await store.closeStep('m1', { step, fromMs: T0, untilMs: T0 + 2000 * step, keepFromStep });
        const closes = await Promise.all(steps.map((each) => store.closeOf('m1', each)));
        return closes.flatMap((close) => close?.step ?? []);
      };
      for (const step of [1, 2, 3]) await closeAndList(step, step - 1);
      expect(await closeAndList(4, 3)).toEqual([1, 2, 3, 4]);
      await store.prune('m1', T0 + 2000 * 4);
      expect(await closeAndList(5, 2)).toEqual([2, 3, 4, 5]);
      expect(await closeAndList(6, 5)).toEqual([4, 5, 6]);
      await store.close();
    }));
});

describe('the telemetry root', () => {
  it('is the Merkle tree hash of RFC 6962', () => {
    const sha = (...parts: Uint8Array[]) => createHash('sha256').update(Buffer.concat(parts)).digest();
    const readings = [0, 1, 2, 3, 4].map((n) => readingOf(n));
    const [a, b, c, d, e] = readings.map((reading) => sha(Buffer.of(0), readingBytes(reading)));
    const node = (left: Buffer, right: Buffer) => sha(Buffer.of(1), left, right);
    expect(Buffer.from(telemetryRoot(readings))).toEqual(node(node(node(a!, b!), node(c!, d!)), e!));
  });

  it('changes with every reading, their order and their number', () => {
    const readings = [1, 2, 3].map((n) => readingOf(n));
    const roots = [readings, readings.slice(1), [...readings].reverse(), [...readings, readings[2]!], []].map(
      (list) => Buffer.from(telemetryRoot(list)).toString('hex'),
    );
    expect(new Set(roots).size).toBe(roots.length);
  });
});

describe('a damaged folder', () => {
  it('with one bad record keeps the others', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      for (const n of [1, 2, 3]) await store.add(readingOf(n), ARRIVAL);
      await store.close();
      const db = new Level<Uint8Array, Uint8Array>(join(dir, 'readings'), {
        keyEncoding: 'view',
        valueEncoding: 'view',
      });
      const value = (await db.get(readingKey('m1', 3)))!;
      value[20] = value[20]! ^ 1;
      await db.put(readingKey('m1', 3), value);
      await db.close();
      const again = await openStore(dir);
      expect(again.latest('m1')).toMatchObject({ sequence: 2 });
      expect(await again.add(readingOf(3), ARRIVAL)).toBe('stored');
      expect(await sequencesOf(again)).toEqual([1, 2, 3]);
      await again.close();
    }));

  it('that does not open is repaired, or set aside and recreated', () =>
    withFolder(async (dir) => {
      const folder = join(dir, 'readings');
      for (const [round, harm] of [
        () => writeFile(join(folder, 'CURRENT'), 'nonsense'),
        async () => {
          for (const name of await readdir(folder)) {
            if (/\.(log|ldb)$|MANIFEST/.test(name)) await truncate(join(folder, name), 7);
          }
        },
      ].entries()) {
        const store = await openStore(dir);
        for (const n of [1, 2]) await store.add(readingOf(n + 10 * round), ARRIVAL);
        await store.close();
        await harm();
        const again = await openStore(dir);
        expect(await again.add(readingOf(3 + 10 * round), ARRIVAL)).toBe('stored');
        expect(again.latest('m1')).toMatchObject({ sequence: 3 + 10 * round });
        await again.close();
      }
    }));

  it('in use is refused with a named error', () =>
    withFolder(async (dir) => {
      const store = await openStore(dir);
      await expect(openStore(dir)).rejects.toMatchObject({ code: 'METER_STORE_LOCKED' });
      await store.close();
    }));
});
