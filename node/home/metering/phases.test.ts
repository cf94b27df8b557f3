import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseCapture } from './capture.ts';
import { openReadings } from './open-readings.ts';
import { netMessage, nettedRegisters, openNetting } from './phase-netting.ts';
import { gatewayOf, openStore, silentLog, sourceOf, T0, withFolder } from './testing/helpers.ts';

const fixture = (name) => readFileSync(new URL(`testing/fixtures/${name}`, import.meta.url), 'utf8');
const captured = (name) => parseCapture(fixture(`${name}.jsonl`), null);
/** One JSON message a minute. */
const minutely = (topic, payloads) =>
  payloads.map((json, n) => ({ atMs: T0 + n * 60_000, topic, payload: Buffer.from(JSON.stringify(json)) }));

/** Runs a node on a folder; the energy is counted from the newest reading before, or else from the first. */
async function run(dir, settings, messages) {
  const store = await openStore(dir, ['m1']);
  const meter = sourceOf({ device: 'meter', ...settings });
  const readings = store.latest('m1') ? [store.latest('m1')] : [];
  let nowMs = 0;
  const gateway = gatewayOf(store, { meters: [meter], nowMs: () => nowMs });
  gateway.onReading((reading) => readings.push(reading));
  await Promise.all(
    messages.map((message) => {
      nowMs = message.atMs;
      return gateway.receive(message);
    }),
  );
  const warnings = gateway.findProblems(meter).map(({ code }) => code);
  await store.close();
  const rises = readings
    .slice(1)
    .flatMap((now, i) => ['importWh', 'exportWh'].map((r) => now[r] - readings[i][r]));
  const [first, last] = [readings[0], readings.at(-1)];
  const energy = [last.importWh - first.importWh, last.exportWh - first.exportWh];
  return { energy, warnings, powerW: last.powerW, least: Math.min(...rises), most: Math.max(...rises) };
}

async function once(settings, messages) {
  let result: Awaited<ReturnType<typeof run>> | undefined;
  await withFolder(async (dir) => {
    result = await run(dir, settings, messages);
  });
  return result;
}

// Per minute, the 3EM exports 30 Wh on one phase and imports 21 Wh on the others.
const PV = 'shelly-3em-pv-on-one-phase';
// Grid, PV and an appliance: 180 / 260, 0 / 800 and 220 / 0 Wh.
const CIRCUITS = 'shelly-pro3em-separate-circuits';

describe('settings', () => {
  it.each([
    [PV, { map: 'shelly-gen1', netPhases: false }, [420, 600], []],
    [PV, { map: 'shelly-gen1', inputs: [0] }, [0, 600], []],
    [CIRCUITS, { map: 'shelly-gen2' }, [180, 260], ['METER_INPUTS']],
    [CIRCUITS, { map: 'shelly-gen2', inputs: [0] }, [180, 260], []],
    [CIRCUITS, { map: 'shelly-gen2', inputs: [2] }, [220, 0], []],
    [CIRCUITS, { map: 'shelly-gen2', inputs: [0, 1, 2], netPhases: false }, [400, 1060], []],
    [CIRCUITS, { map: 'shelly-gen2', inputs: [0, 1, 2] }, [0, 660], []],
  ])('read %s with %j', async (name, settings, energy, warnings) => {
    expect(await once(settings, captured(name))).toMatchObject({ energy, warnings, least: 0 });
  });

  it('can switch netting off and on without a jump', () =>
    withFolder(async (dir) => {
      const part = (from, netPhases) =>
        run(dir, { map: 'shelly-gen1', netPhases }, captured(PV).slice(from, from + 42));
      expect((await part(0, true)).energy).toEqual([0, 6 * 9]);
      expect((await part(42, false)).energy).toEqual([7 * 21, 7 * 30]);
      expect((await part(84, true)).energy).toEqual([0, 7 * 9]);
    }));
});

describe('a store written by release 8637beb after five minutes of a capture', () => {
  const stores = JSON.parse(fixture('released-stores.json'));

  it.each([
    [PV, 'shelly-gen1', [0, 15 * 9], 9],
    [CIRCUITS, 'shelly-gen2', [180 - 5 * 18, 260], 26],
    ['tasmota-phase-arrays', 'tasmota', [160 - 5 * 20, 144], 20],
  ])('continues %s without a jump', (name, map, energy, most) =>
    withFolder(async (dir) => {
      const { messages, records } = stores[name];
      const db = await openReadings(join(dir, 'readings'), { log: silentLog, nowMs: Date.now });
      for (const [key, value] of Object.entries(records)) {
        await db.put(Buffer.from(key, 'base64'), Buffer.from(value, 'base64'));
      }
      await db.close();
      expect(await run(dir, { map }, captured(name).slice(messages))).toMatchObject({
        energy,
        least: 0,
        most,
      });
    }),
  );
});

describe('Zigbee meters', () => {
  const zigbee = (payloads) => once({ map: 'zigbee2mqtt' }, minutely('zigbee2mqtt/meter', payloads));
  const phases = (a, b) => ({ energy_phase_a: a, energy_phase_c: a, produced_energy_phase_b: b });

  it.each([
    [{ energy: 5, reverse_energy: 7 }, { energy: 5.01, reverse_energy: 7.04 }, [10, 40]],
    [
      { current_summ_delivered: 5, current_summ_received: 7 },
      { current_summ_delivered: 5.01, current_summ_received: 7.04 },
      [10, 40],
    ],
    [phases(5, 7), phases(5.03, 7.04), [20, 0]],
    [
      { energy: 10, produced_energy: 7, ...phases(5, 7) },
      { energy: 10.06, produced_energy: 7.04, ...phases(5.03, 7.04) },
      [20, 0],
    ],
  ])('count from %j', async (before, after, energy) => {
    expect((await zigbee([before, after])).energy).toEqual(energy);
  });

  it('do not count a clamp beside the total, also in partial messages', async () => {
    const parts = [{ energy: 9 }, { energy_a: 5 }, { energy_a: 5.1 }, { energy: 9.1 }];
    expect((await zigbee(parts)).energy).toEqual([100, 0]);
  });

  it("take a clamp's direction from its flow", async () => {
    expect(await once({ map: 'zigbee2mqtt' }, captured('zigbee2mqtt-two-clamps'))).toMatchObject({
      powerW: -1800,
      warnings: [],
    });
  });

  it.each([
    [[-2400, -2400, 300], {}, ['METER_EXPORT_MISSING']],
    [[-2400, -2400, 300], { produced_energy: 1 }, []],
    [[-3, -3, -3], {}, []],
  ])('at %j W, ending with %j, warn of %j', async (powers, last, warnings) => {
    const payloads = [...powers.map((power) => ({ energy: 5, power })), { energy: 5, ...last }];
    expect((await zigbee(payloads)).warnings).toEqual(warnings);
  });
});

describe('Tasmota', () => {
  const tasmota = (rows, settings = {}) =>
    once(
      { map: 'tasmota', ...settings },
      minutely(
        'tele/meter/SENSOR',
        rows.map(([Total, ExportActive]) => ({ ENERGY: { Total, ExportActive } })),
      ),
    );

  it('follows a net total across zero', async () => {
    const rows = [
      [0.05, 9],
      [0.01, 9.04],
      [-0.03, 9.08],
      [-0.01, 9.08],
      [0.01, 9.08],
    ];
    expect((await tasmota(rows)).energy).toEqual([40, 80]);
  });

  it('does not mistake one negative value for a net total', async () => {
    const rows = [
      [50, 9],
      [50.02, 9],
      [-1, 9],
      [50.04, 9],
      [50.04, 9.1],
      [50.04, 9.2],
    ];
    expect((await tasmota(rows)).energy).toEqual([40, 200]);
  });

  it('adds two channels only when asked', async () => {
    const rows = [[[5, 7]], [[5.01, 7.02]]];
    expect(await tasmota(rows)).toMatchObject({ energy: [10, 0], warnings: ['METER_INPUTS'] });
    expect(await tasmota(rows, { inputs: [0, 1] })).toMatchObject({ energy: [30, 0], warnings: [] });
  });
});

describe('netting', () => {
  const limits = { maxPowerW: 45_000, burstMs: 1000 };
  const start = { importWh: 0, exportWh: 0, receivedMs: 0, clockMs: null };
  /** Reports of [minutes later, import, export]; the netted registers after each. */
  function net(reports) {
    let netting = openNetting(start, []);
    const sum = { ...start, channels: ['all'] };
    return reports.map(([minutes, importWh, exportWh]) => {
      sum.receivedMs += minutes * 60_000;
      sum.importWh += importWh;
      sum.exportWh += exportWh;
      netting = netMessage(netting, sum, limits);
      return Object.values(nettedRegisters(netting));
    });
  }
  // A night of 6 kWh in, and a day of 4 kWh in beside 12 kWh out: the utility's meter shows 6 and 8.
  const day = [
    ...Array(48).fill([15, 125, 0]),
    ...Array(40).fill([15, 100, 300]),
    ...Array(8).fill([15, 0, 0]),
  ];

  it("cancels the usual share of a silent day, not the day's export against the night's import", () => {
    expect(net([...day, [1440, 10_000, 12_000]]).at(-1)).toEqual([12_000, 16_000]);
  });

  it('does the same when a queue that dropped a day drains at once', () => {
    expect(net([...day, [0, 10_000, 12_000]]).at(-1)).toEqual([12_000, 16_000]);
  });

  it("cancels 16 minutes' worth of a gap without history", () => {
    expect(net([[160, 1000, 2000]])).toEqual([[900, 1900]]);
  });

  it('reverts a spike', () => {
    expect(
      net([
        [1, 521, 30],
        [1, -479, 30],
      ]).at(-1),
    ).toEqual([0, 18]);
  });

  it('keeps import minus export exact, and both registers rising', async () => {
    const report = fc.tuple(fc.nat(2000), fc.nat(3000), fc.nat(3000));
    await fc.assert(
      fc.property(fc.array(report, { minLength: 1 }), (reports) => {
        let [before, balanceWh] = [[0, 0], 0];
        for (const [i, now] of net(reports).entries()) {
          balanceWh += reports[i][1] - reports[i][2];
          expect(now[0] - now[1]).toBe(balanceWh);
          expect(Math.min(now[0] - before[0], now[1] - before[1])).toBeGreaterThanOrEqual(0);
          before = now;
        }
      }),
    );
  });

  it('continues when a phase stops reporting', async () => {
    const silent = captured(PV).filter(({ topic }, i) => i < 30 || !topic.includes('/2/'));
    // Phase 2 imports 9 Wh a minute; the last report still waits for it.
    expect(await once({ map: 'shelly-gen1' }, silent)).toMatchObject({
      energy: [0, 4 * 9 + 15 * 18],
      least: 0,
    });
  });
});
