import { describe, expect, it } from 'vitest';
import { createBody } from '../../../chain/protocol/codec.ts';
import { writePayload } from '../../../home/metering/payload.ts';
import { readingMessage } from '../../../home/metering/reading.ts';
import { readingOf, signerOf } from '../../../home/metering/testing/helpers.ts';
import { type MeteredMember, minuteMs, withMeteredMember } from './testing/metered-member.ts';

const USED_WH = 4_210_000;
const V6 = { version: 6 };
const tasmota = (wh: number, _minute: number) => JSON.stringify({ ENERGY: { Total: wh / 1000 } });
const imported = (importWh: number) => ({ importWh, exportWh: 0 });

/** The home always draws 20 Wh per minute; the meter showed `wh` at minute `at`. */
function meterOf(member: MeteredMember, wh: number, at: number, format = tasmota) {
  return async (from: number, to: number) => {
    for (let minute = from; minute <= to; minute += 5)
      await member.send(minute, format(wh + 20 * (minute - at), minute));
  };
}

function record(member: MeteredMember, closingWh: number, openingWh: number, baseWh: number) {
  const payload = { closing: imported(closingWh), opening: imported(openingWh), base: imported(baseWh) };
  const step = member.market.state().market().nextToClear + 1;
  member.submit(createBody({ kind: 'meter', step, account: 0, sequence: 0, payload }));
}

function signing(number: number) {
  const signer = signerOf(number);
  const meterId = `m${number}`;
  return {
    source: { meterId, map: 'wattmesh', meterKey: signer.publicKey, hasOwnKey: true } as const,
    format(wh: number, minute: number) {
      const reading = { ...readingOf(minute, { atMs: minuteMs(minute), ...imported(wh) }), meterId };
      return writePayload(reading, { signature: signer.sign(readingMessage(reading)) });
    },
  };
}

describe('an opening register', () => {
  it.each([600, USED_WH])('of %i Wh on a signing meter is recorded and not billed', (wh) =>
    withMeteredMember(
      signing(1).source,
      async (member) => {
        await meterOf(member, wh, 0, signing(1).format)(0, 60);
        expect(member.steps()).toEqual([300, 300, 300]);
        expect(member.settled().record).toMatchObject({ opening: imported(wh), base: imported(0) });
        expect(member.node().store.lastClose('m1')?.attested).toBe(true);
      },
      V6,
    ),
  );

  it('that is entered covers the time before the first message', () =>
    withMeteredMember(
      {},
      async (member) => {
        const publish = meterOf(member, USED_WH, 0);
        await publish(40, 80);
        record(member, 0, USED_WH, 0);
        await publish(85, 150);
        expect(member.billedWh()).toBe(135 * 20);
      },
      V6,
    ));

  it('recovers the energy of lost readings', () =>
    withMeteredMember(
      {},
      async (member) => {
        const publish = meterOf(member, USED_WH, 0);
        await publish(0, 50);
        await member.restart({ losesReadings: true });
        await publish(100, 150);
        expect(member.billedWh()).toBe(135 * 20);
      },
      V6,
    ));

  it('does not bill netted energy again after lost readings', () =>
    withMeteredMember(
      { map: 'shelly-gen2' },
      async (member) => {
        // One phase exports 10 Wh a minute while the others import 30.
        const publish = async (from: number, to: number) => {
          for (let minute = from; minute <= to; minute += 5) {
            const sums = { total_act: USED_WH + 30 * minute, total_act_ret: 9000 + 10 * minute };
            await member.send(minute, JSON.stringify(sums), 'meter/status/emdata:0');
          }
        };
        await publish(0, 50);
        await member.restart({ losesReadings: true });
        await publish(100, 150);
        expect(member.settled()).toMatchObject({ importWh: 135 * 20, exportWh: 0 });
      },
      V6,
    ));
});

describe('a meter that falls silent at minute 40 and is replaced at minute 52', () => {
  const cases = [0, 700, 95_000, USED_WH + 1500, 9_000_000].flatMap(
    (wh) =>
      [
        [wh, 'before'],
        [wh, 'after'],
      ] as const,
  );
  it.each(cases)('by one at %i Wh, recorded %s its first message, is billed exactly', (wh, when) =>
    withMeteredMember(
      {},
      async (member) => {
        await meterOf(member, USED_WH, 0)(0, 40);
        await member.runUntil(55);
        const publish = meterOf(member, wh, 52);
        if (when === 'before') record(member, USED_WH + 1040, wh, 1040);
        await publish(70, 110);
        if (when === 'after') record(member, USED_WH + 1040, wh, 1040);
        await publish(115, 210);
        expect(member.billedWh()).toBe(195 * 20);
      },
      V6,
    ),
  );

  it.each([0, 9_000_000])('by one with another key at %i Wh is billed exactly', (wh) =>
    withMeteredMember(
      signing(1).source,
      async (member) => {
        await meterOf(member, USED_WH, 0, signing(1).format)(0, 40);
        await member.runUntil(55);
        record(member, USED_WH + 1040, wh, 1040);
        await member.restart({ meter: signing(2).source });
        await meterOf(member, wh, 52, signing(2).format)(70, 150);
        expect(member.billedWh()).toBe(135 * 20);
      },
      V6,
    ),
  );

  it('is not billed a mistyped opening register, and exactly once that is corrected', () =>
    withMeteredMember(
      {},
      async (member) => {
        await meterOf(member, USED_WH, 0)(0, 40);
        record(member, USED_WH + 1040, 900_000, 1040);
        const publish = meterOf(member, 9_000_000, 52);
        await publish(70, 150);
        expect(member.billedWh()).toBe((135 - 30) * 20);
        record(member, USED_WH + 1040, 9_000_000, 1040);
        await publish(155, 210);
        expect(member.billedWh()).toBe(195 * 20);
      },
      V6,
    ));
});
