import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { reading } from '../../../chain/market/testing/helpers.ts';
import { parseCapture } from '../../../home/metering/capture.ts';
import { writePayload } from '../../../home/metering/payload.ts';
import { readingMessage } from '../../../home/metering/reading.ts';
import { CAPTURES } from '../../../home/metering/testing/captures.ts';
import { ARRIVAL, readingOf, signerOf } from '../../../home/metering/testing/helpers.ts';
import { readingBody } from './step-reader.ts';
import { type MeteredMember, minuteMs, START_MS, withMeteredMember } from './testing/metered-member.ts';

const USED_WH = 4_210_000;
const tasmota = (wh: number) => JSON.stringify({ ENERGY: { Total: wh / 1000 } });
const native = (importWh: number, minute: number) =>
  readingOf(minute, { atMs: minuteMs(minute), importWh, exportWh: 0 });

/** Publishes a load of 20 Wh per minute, 300 Wh per step, from a register of `wh` at minute `from`. */
async function publish(
  member: MeteredMember,
  run: { from: number; to: number; wh: number; every?: number },
  format: (wh: number, minute: number) => string = tasmota,
) {
  for (let minute = run.from; minute <= run.to; minute += run.every ?? 5) {
    await member.send(minute, format(run.wh + 20 * (minute - run.from), minute));
  }
}

/** Stores and reports one raw register per step boundary, without counters or anchors, like version 0.1. */
async function runUnanchored(member: MeteredMember, registers: readonly number[]) {
  const { store, reader } = member.node();
  reader.stop();
  for (const [index, importWh] of registers.entries()) {
    const atMs = minuteMs(15 * index);
    await member.runUntil(15 * index);
    await store.add(readingOf(atMs, { atMs, importWh, exportWh: 0 }), { ...ARRIVAL, receivedMs: atMs });
    if (index === 0) continue;
    const close = await store.closeStep('m1', { step: index - 1, fromMs: atMs - 900_000, untilMs: atMs });
    member.submit(readingBody(0, close!));
  }
  await member.restart();
}

describe('the chain settles', () => {
  it.each(CAPTURES.filter(({ energy }) => !('warnings' in energy)))('$name', ({ path, map, energy }) =>
    withMeteredMember({ map }, async (member) => {
      let minute = 0;
      for (const { atMs, topic, payload } of parseCapture(readFileSync(path, 'utf8'), null)) {
        minute = (atMs - START_MS) / 60_000 + 4;
        await member.send(minute, payload.toString(), topic);
      }
      await member.runUntil(minute + 30);
      expect(member.settled()).toMatchObject(energy);
    }),
  );

  it.each([0, 800, 40_000, USED_WH])('only energy since connection, from a register of %i Wh', (wh) =>
    withMeteredMember({}, async (member) => {
      await publish(member, { from: 30, to: 90, wh });
      expect(member.steps()).toEqual([null, 0, 300, 300, 300]);
    }),
  );

  it.each([0.5, 1, 2, 3, 4])('every step of a 300 s period that starts at minute %d', (from) =>
    withMeteredMember({}, async (member) => {
      await publish(member, { from, to: 80, wh: USED_WH });
      expect(member.steps().slice(1)).toEqual([300, 300, 300]);
      expect(member.errors).toEqual([]);
    }),
  );

  it.each([2, 10, 44])('all energy of an hourly period that starts at minute %d', (from) =>
    withMeteredMember({}, async (member) => {
      await publish(member, { from, to: from + 180, every: 60, wh: USED_WH });
      await member.runUntil(Math.ceil((from + 180) / 15) * 15 + 15);
      expect(member.billedWh()).toBe(3600);
    }),
  );

  it('the same steps wherever a spike and a restart fall', () =>
    fc.assert(
      fc.property(
        fc.integer({ min: 3, max: 12 }),
        fc.constantFrom(500, 3000, 700_000, -700, -USED_WH),
        fc.nat(14),
        (spikeAt, spikeWh, restartAt) =>
          withMeteredMember({}, async (member) => {
            for (let n = 0; n <= 18; n++) {
              await member.send(2 + 5 * n, tasmota(USED_WH + 100 * n + (n === spikeAt ? spikeWh : 0)));
              if (n === restartAt) await member.restart();
            }
            expect(member.steps()).toEqual([260, 300, 300, 300, 300]);
          }),
      ),
      { seed: 21, numRuns: 20 },
    ));

  it.each([
    ['a dead phase', (n: number) => ({ Total: [(9000 + 100 * n) / 1000, n < 4 ? 77 : 0, null] }), 1500, 0],
    [
      'a reset to 100 Wh',
      (n: number) => ({ Total: (n < 5 ? USED_WH + 100 * n : 100 * (n - 4)) / 1000 }),
      1500,
      0,
    ],
    [
      'a total that runs backwards during export',
      (n: number) => ({ Total: (9000 + 100 * Math.abs(n - 9)) / 1000, ExportActive: Math.min(n, 9) / 10 }),
      600,
      900,
    ],
  ])('%s, with a restart after every message', (_, energyAt, importWh, exportWh) =>
    withMeteredMember({}, async (member) => {
      for (let n = 0; n <= 18; n++) {
        await member.send(5 * n, JSON.stringify({ ENERGY: energyAt(n) }));
        await member.restart();
      }
      expect(member.settled()).toMatchObject({ importWh, exportWh });
    }),
  );

  it('all energy of a meter that reports only on change', () =>
    withMeteredMember({}, async (member) => {
      await publish(member, { from: 0, to: 30, wh: USED_WH });
      await publish(member, { from: 125, to: 165, wh: USED_WH + 700 });
      expect(member.billedWh()).toBe(1200);
    }));

  it.each([
    [5, 30],
    [3.5, 31.5],
  ])('no spike in the last of separate messages, every %d minutes with the spike at %d', (every, spikeAt) =>
    withMeteredMember({ map: 'shelly-gen1' }, async (member) => {
      for (let minute = 0; minute <= 63; minute += every) {
        const topic = 'shellies/meter/emeter/0/total';
        await member.send(minute, String(USED_WH + 20 * minute), topic);
        await member.send(minute, minute === spikeAt ? '7900' : '7000', `${topic}_returned`);
      }
      expect(member.settled()).toMatchObject({ nextStep: 3, importWh: 900, exportWh: 0 });
    }),
  );

  it('no spike that falls exactly on the end of a step', () =>
    withMeteredMember({}, async (member) => {
      await publish(member, { from: 0, to: 75, wh: USED_WH }, (wh, minute) =>
        tasmota(wh + (minute === 30 ? 900 : 0)),
      );
      expect(member.steps()).toEqual([300, 300, 300, 300]);
    }));

  it.each([100, 1500, USED_WH])(
    'a meter at %i Wh after a simulated home whose last reading is pending',
    (wh) =>
      withMeteredMember({}, async (member) => {
        member.submit(reading(0, 0, 700));
        member.submit(reading(1, 0, 1200));
        await publish(member, { from: 31, to: 76, wh });
        expect(member.steps()).toEqual([700, 500, 280, 300]);
      }),
  );

  it.each([
    ['a new meter', 0, {}, 200],
    ['a replacement that shows more', 9_000_000, {}, 200],
    ['another device that shows a little more', USED_WH + 1500, { meter: { device: 'other' } }, 200],
    ['a new meter with an offset', 60, { meter: { importOffsetWh: USED_WH + 600 } }, 260],
    ['a lost readings folder', USED_WH + 700, { losesReadings: true }, 200],
  ])('nothing twice after %s', (_, wh, change, expectedWh) =>
    withMeteredMember({}, async (member) => {
      await publish(member, { from: 0, to: 30, wh: USED_WH });
      await member.runUntil(38);
      await member.restart(change);
      await publish(member, { from: 35, to: 75, wh });
      expect(member.steps()).toEqual([300, 300, expectedWh, 300]);
    }),
  );

  it('the register plus its offset, where that continues the chain', () =>
    withMeteredMember({ importOffsetWh: 700 }, async (member) => {
      member.submit(reading(0, 0, 700));
      await publish(member, { from: 20, to: 60, wh: 50 });
      expect(member.steps()).toEqual([700, 250, 300]);
    }));

  it('energy above the connection limit late, and reports why', () =>
    withMeteredMember({}, async (member) => {
      await publish(member, { from: 0, to: 15, wh: USED_WH });
      await publish(member, { from: 20, to: 60, wh: USED_WH + 2400 });
      expect(member.steps()).toEqual([300, null, 2600]);
      expect(member.errors).toMatchObject([{ code: 'METER_OVER_CONNECTION' }]);
    }));
});

describe('a readings folder without anchors', () => {
  it.each([
    ['accepted', [0, 300, 600], 700, 1200],
    ['refused', [USED_WH, USED_WH + 300, USED_WH + 600], USED_WH + 700, 1200],
    ['about to be accepted with the lifetime total', [3000, 3300, 3600], 3700, 1200],
    ['refused after a first message of 0', [0, USED_WH, USED_WH + 300], USED_WH + 400, 900],
    ['stuck on a spike', [0, 300, 700_000], 9000, 800],
  ])('continues when its readings were %s', (_, registers, wh, billedWh) =>
    withMeteredMember({}, async (member) => {
      await runUnanchored(member, registers);
      await publish(member, { from: 35, to: 75, wh });
      expect(member.billedWh()).toBe(billedWh);
    }),
  );

  it.each([35, 60])('does not credit the total of an export register first seen at minute %i', (first) =>
    withMeteredMember({}, async (member) => {
      await runUnanchored(member, [0, 300, 600]);
      await publish(member, { from: 35, to: 90, wh: 700 }, (wh, minute) =>
        JSON.stringify({ ENERGY: { Total: wh / 1000, ...(minute >= first && { ExportActive: 1.2 }) } }),
      );
      expect(member.settled()).toMatchObject({ importWh: 1500, exportWh: 0 });
    }),
  );

  it('does not bill steps again whose substitutes are final', () =>
    withMeteredMember(
      {},
      async (member) => {
        member.submit(reading(0, 0, 500));
        await runUnanchored(
          member,
          [0, 300, 600, 900].map((wh) => USED_WH + wh),
        );
        await publish(member, { from: 50, to: 75, wh: USED_WH + 1000 });
        expect(member.steps()).toEqual([500, null, null, 300]);
      },
      { trueUpMs: 24_000 },
    ));

  it('bills the metered energy of the whole gap under protocol 6, which refunds every substitute', () =>
    withMeteredMember(
      {},
      async (member) => {
        member.submit(reading(0, 0, 500));
        await runUnanchored(
          member,
          [0, 300, 600, 900].map((wh) => USED_WH + wh),
        );
        await publish(member, { from: 50, to: 75, wh: USED_WH + 1000 });
        expect(member.billedWh()).toBe(500 + 3 * 300);
      },
      { trueUpMs: 24_000, version: 6 },
    ));
});

describe('a meter that signs its registers', () => {
  const signer = signerOf(1);
  const meter = { map: 'wattmesh', meterKey: signer.publicKey, hasOwnKey: true } as const;
  const signed = (wh: number, minute: number) =>
    writePayload(native(wh, minute), { signature: signer.sign(readingMessage(native(wh, minute))) });

  it('is reported unchanged, also after the readings are lost', () =>
    withMeteredMember(meter, async (member) => {
      await publish(member, { from: 5, to: 30, wh: 100 }, signed);
      await member.restart({ losesReadings: true });
      await publish(member, { from: 35, to: 60, wh: 700 }, signed);
      expect(member.steps()).toEqual([300, 300, 300]);
      expect(member.node().store.lastClose('m1')).toMatchObject({ attested: true, importWh: 1200 });
    }));

  it('is never billed its lifetime total, and counts once it stops signing', () =>
    withMeteredMember(meter, async (member) => {
      await publish(member, { from: 0, to: 90, wh: 4000 }, signed);
      expect(member.billedWh()).toBe(0);
      expect(member.errors.map(({ code }) => code)).toEqual(Array(6).fill('METER_OPENING_REGISTER'));
      await publish(member, { from: 95, to: 120, wh: 5900 }, (wh, minute) =>
        writePayload(native(wh, minute)),
      );
      expect(member.billedWh()).toBe(2100);
    }));

  it('is not billed the total of a used replacement', () =>
    withMeteredMember(meter, async (member) => {
      await publish(member, { from: 0, to: 15, wh: 0 }, signed);
      await publish(member, { from: 20, to: 150, wh: 7000 }, signed);
      expect(member.settled().importWh).toBe(300);
      expect(member.errors.at(-1)).toMatchObject({ code: 'METER_OPENING_REGISTER' });
    }));
});
