import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Gateway, GatewayOptions } from './gateway.ts';
import { writePayload } from './payload.ts';
import { OUTCOMES, type Reading, readingMessage } from './reading.ts';
import type { ReadingStore } from './reading-store.ts';
import {
  gatewayOf,
  openStore,
  readingOf,
  sequencesOf,
  signerOf,
  sourceOf,
  T0,
  withFolder,
} from './testing/helpers.ts';

const TOPIC = 'energy/meters/m1';
const bytes = (text: string) => new TextEncoder().encode(text);

async function withGateway(
  given: Partial<GatewayOptions>,
  body: (world: { gateway: Gateway; store: ReadingStore; send: Send }) => Promise<void>,
): Promise<void> {
  await withFolder(async (dir) => {
    const store = await openStore(dir);
    const gateway = gatewayOf(store, given);
    const send: Send = async (payload, topic = TOPIC) => {
      const text = typeof payload === 'string' ? payload : writePayload(payload);
      return (await gateway.receive({ topic, payload: bytes(text) })).outcome;
    };
    try {
      await body({ gateway, store, send });
    } finally {
      await store.close();
    }
  });
}
type Send = (payload: string | Reading, topic?: string) => Promise<string>;

describe('the gateway', () => {
  it("stores a meter's own readings, and nothing else", () =>
    withGateway({}, async ({ send, store }) => {
      expect(await send(readingOf(0))).toBe('stored');
      expect(await send(readingOf(1, { meterId: 'm2' }))).toBe('wrong-meter');
      expect(await send(readingOf(1), 'energy/meters/m3')).toBe('unknown-meter');
      expect(await send(readingOf(1), 'energy/meters/m1/more')).toBe('unknown-meter');
      expect(await send('{')).toBe('malformed');
      expect(await sequencesOf(store)).toEqual([0]);
      expect(store.counters()).toMatchObject({
        stored: 1,
        'wrong-meter': 1,
        'unknown-meter': 2,
        malformed: 1,
      });
      const aside = await store.refused();
      expect(aside.map(({ reason }) => reason)).toEqual([
        'wrong-meter',
        'unknown-meter',
        'unknown-meter',
        'malformed',
      ]);
      expect(aside[3]).toEqual({ atMs: T0, topic: TOPIC, reason: 'malformed', payload: '7b' });
    }));

  it('classifies a reading by its measurement time, on both sides of each bound', () =>
    withGateway({ maxAheadMs: 1000, delayedMs: 500 }, async ({ send, store }) => {
      expect(await send(readingOf(1, { atMs: T0 - 501 }))).toBe('delayed');
      expect(await send(readingOf(2, { atMs: T0 - 500 }))).toBe('stored');
      expect(await send(readingOf(3, { atMs: T0 + 1000 }))).toBe('stored');
      expect(store.latest('m1')).toMatchObject({ atMs: T0 + 1000 });
      expect(await send(readingOf(4, { atMs: T0 + 1001 }))).toBe('restamped');
      expect(store.latest('m1')).toMatchObject({ sequence: 4, atMs: T0, importWh: 8 });
      expect(await send(readingOf(4, { atMs: T0 + 1001 }))).toBe('duplicate');
    }));

  it('distinguishes a slow clock from a draining queue', () => {
    let nowMs = T0;
    const given = { maxAheadMs: 1000, delayedMs: 500, nowMs: () => nowMs };
    return withGateway(given, async ({ send, store }) => {
      let sequence = 0;
      const arrive = (afterMs: number, lagMs: number) => {
        nowMs = T0 + afterMs;
        sequence += 1;
        return send(readingOf(sequence, { atMs: nowMs - lagMs }));
      };
      expect([await arrive(0, 9000), await arrive(999, 9250)]).toEqual(['delayed', 'delayed']);
      expect(await arrive(1000, 8750)).toBe('restamped');
      expect(store.latest('m1')).toMatchObject({ atMs: T0 + 1000, importWh: 6 });
      // A different lag may again be caused by a queue.
      expect(await arrive(1100, 8749)).toBe('delayed');
      for (let n = 1; n <= 20; n++) expect(await arrive(1100 + 200 * n, 8749 - 251 * n)).toBe('delayed');
      expect(await arrive(6000, 500)).toBe('stored');
      expect(await arrive(6100, 3000)).toBe('delayed');
    });
  });

  it('loses no energy when either clock jumps in either direction', () => {
    let nowMs = T0;
    return withGateway({ nowMs: () => nowMs }, async ({ send, store }) => {
      expect(await send(readingOf(1, { atMs: T0 }))).toBe('stored');
      nowMs = T0 - 3_600_000;
      expect(await send(readingOf(2, { atMs: T0 + 2000 }))).toBe('restamped');
      nowMs = T0 + 86_400_000;
      expect(await send(readingOf(3, { atMs: T0 + 4000 }))).toBe('delayed');
      expect(await send(readingOf(4, { atMs: T0 + 9e11 }))).toBe('restamped');
      expect(await send(readingOf(5, { atMs: 0 }))).toBe('delayed');
      expect(store.latest('m1')).toMatchObject({ sequence: 5, importWh: 10, exportWh: 5 });
      expect(await sequencesOf(store)).toEqual([1, 2, 3, 4, 5]);
    });
  });

  it('attests readings signed by the meter, and refuses those signed by another key', () => {
    const signer = signerOf(1);
    const meters = [
      sourceOf({ meterKey: signer.publicKey, importOffsetWh: 1000 }),
      sourceOf({ meterId: 'm2' }),
    ];
    return withGateway({ meters }, async ({ send, store }) => {
      const signed = (reading: Reading, by = signer) =>
        writePayload(reading, { signature: by.sign(readingMessage(reading)) });
      expect(await send(signed(readingOf(1, { atMs: T0 })))).toBe('stored');
      expect(store.latest('m1')).toMatchObject({ attested: true, importWh: 1002 });
      expect(await send(readingOf(2, { atMs: T0 }))).toBe('stored');
      expect(store.latest('m1')).toMatchObject({ attested: false });
      expect(await send(signed(readingOf(3, { atMs: T0 }), signerOf(2)))).toBe('bad-signature');
      const forged = signed(readingOf(3, { atMs: T0 })).replace('"importWh":6', '"importWh":7');
      expect(await send(forged)).toBe('bad-signature');
      expect(store.latest('m1')).toMatchObject({ sequence: 2 });
      // Its key is unknown here: the reading is stored, but not attested.
      const other = readingOf(1, { meterId: 'm2', atMs: T0 });
      expect(await send(signed(other), 'energy/meters/m2')).toBe('stored');
      expect(store.latest('m2')).toMatchObject({ attested: false });
    });
  });

  it("adds the previous meter's total", () => {
    const meters = [sourceOf({ importOffsetWh: 5000, exportOffsetWh: 100 })];
    return withGateway({ meters }, async ({ send, store }) => {
      await send(readingOf(1));
      expect(store.latest('m1')).toMatchObject({ importWh: 5002, exportWh: 101 });
      const most = `{"meterId":"m1","sequence":9,"importWh":${Number.MAX_SAFE_INTEGER - 4999}}`;
      expect(await send(most)).toBe('out-of-range');
      expect(store.counters()['out-of-range']).toBe(1);
    });
  });

  it('orders readings without sequence numbers by arrival, and detects duplicates', () => {
    let nowMs = T0;
    const meters = [
      sourceOf({ map: 'dsmr', device: 'dsmr/json' }),
      sourceOf({ meterId: 'm2', map: 'tasmota', device: 'plug' }),
    ];
    return withGateway({ meters, nowMs: () => nowMs }, async ({ send, store }) => {
      const telegram = (atMs: number, kwh: string) =>
        JSON.stringify({ timestamp: new Date(atMs).toISOString(), electricity_delivered_1: kwh });
      expect(await send(telegram(T0, '1.5'), 'dsmr/json')).toBe('stored');
      expect(await send(telegram(T0, '1.5'), 'dsmr/json')).toBe('duplicate');
      expect(await send(telegram(T0, '1.6'), 'dsmr/json')).toBe('stored');
      // Its clock runs a day ahead, then is corrected: no reading is rejected.
      expect(await send(telegram(T0 + 86_400_000, '1.7'), 'dsmr/json')).toBe('restamped');
      expect(await send(telegram(T0 + 1000, '1.8'), 'dsmr/json')).toBe('stored');
      expect(store.latest('m1')).toMatchObject({ importWh: 1800, sequence: T0 + 3 });
      expect(await send(telegram(T0 + 2000, '1.6'), 'dsmr/json')).toBe('backwards');

      const plug = (kwh: number) => JSON.stringify({ ENERGY: { Total: kwh, Power: 7 } });
      expect(await send(plug(3.705), 'tele/plug/SENSOR')).toBe('stored');
      nowMs -= 5000;
      expect(await send(plug(3.706), 'tele/plug/SENSOR')).toBe('stored');
      expect(store.latest('m2')).toMatchObject({ importWh: 3706, powerW: 7, exportWh: 0 });
    });
  });

  it('merges a reading that is split over several messages, also after a restart', () =>
    withFolder(async (dir) => {
      const meters = [sourceOf({ map: 'shelly-gen1', device: 'em' })];
      const run = async (messages: [string, string][]) => {
        const store = await openStore(dir);
        const gateway = gatewayOf(store, { meters });
        const outcomes: string[] = [];
        for (const [name, text] of messages) {
          const message = { topic: `shellies/em/emeter/0/${name}`, payload: bytes(text) };
          outcomes.push((await gateway.receive(message)).outcome);
        }
        const latest = store.latest('m1');
        await store.close();
        return { outcomes, latest };
      };
      const first = await run([
        ['power', '250.4'],
        ['total', '5000.9'],
        ['total_returned', '9000'],
        ['total_returned', '9300'],
      ]);
      expect(first.outcomes).toEqual(['ignored', 'stored', 'duplicate', 'stored']);
      expect(first.latest).toMatchObject({ importWh: 5000, exportWh: 300, powerW: 250 });
      const second = await run([['total', '5001']]);
      expect(second.latest).toMatchObject({ importWh: 5001, exportWh: 300, powerW: 0 });
    }));

  it('handles any bytes on any topic, and counts each message once', () =>
    withGateway({}, async ({ gateway, store }) => {
      let sent = 0;
      const topic = fc.oneof(fc.constantFrom(TOPIC, 'energy/meters/m2'), fc.string());
      const text = fc.oneof(
        fc.json(),
        fc
          .record({ meterId: fc.constantFrom('m1', 'm2'), importWh: fc.nat(), sequence: fc.nat() })
          .map((json) => JSON.stringify(json)),
        fc.string({ unit: 'binary' }),
      );
      await fc.assert(
        fc.property(topic, text, async (given, payload) => {
          sent += 1;
          const { outcome } = await gateway.receive({ topic: given, payload: bytes(payload) });
          expect(OUTCOMES).toContain(outcome);
        }),
      );
      const counted = Object.values(store.counters()).reduce((sum, count) => sum + count, 0);
      expect(counted).toBe(sent);
    }));

  it('notifies its listeners of persisted readings, in order', () =>
    withGateway({}, async ({ gateway, send, store }) => {
      const heard: [number, number | undefined][] = [];
      const stop = gateway.onReading((reading) => {
        heard.push([reading.sequence, store.latest('m1')?.sequence]);
      });
      await Promise.all([1, 2, 3].map((n) => send(readingOf(n))));
      await send(readingOf(3));
      stop();
      await send(readingOf(4));
      expect(heard).toEqual([
        [1, 1],
        [2, 2],
        [3, 3],
      ]);
    }));
});
