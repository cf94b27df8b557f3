import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { PAYLOAD_MAPS } from '../../platform/util/payload-maps.ts';
import type { PayloadMap } from './devices.ts';
import { mappingOf, readMessage } from './mappings.ts';

const topicsOf = (map: PayloadMap, meterId: string, device: string | null) =>
  mappingOf({ map, meterId, device });
const PREFIXES: Partial<Record<PayloadMap, string>> = {
  'shelly-gen1': 'shellies/m1/emeter/0/',
  'shelly-gen2': 'm1/',
};

/** The samples of a message, added up by quantity. */
function read(map: PayloadMap, rest: string, json: unknown) {
  const topic = (PREFIXES[map] ?? topicsOf(map, 'm1', null).filters[0]) + rest;
  const payload = Buffer.from(typeof json === 'string' ? json : JSON.stringify(json));
  const telemetry = readMessage({ map, meterId: 'm1', device: null }, { topic, payload }, 0);
  if (typeof telemetry === 'string') return { refused: telemetry };
  const sum = (signs: Record<string, number>) =>
    telemetry.samples
      .filter(({ quantity }) => quantity in signs)
      .reduce<number | null>((total, { quantity, value }) => (total ?? 0) + signs[quantity]! * value, null);
  return {
    figures: {
      importWh: sum({ import: 1, gross: 1 }),
      exportWh: sum({ export: 1 }),
      powerW: sum({ power: 1, 'export-power': -1 }),
      atMs: telemetry.figures.atMs,
    },
  };
}
const figures = (map: PayloadMap, rest: string, json: unknown) => {
  const parsed = read(map, rest, json);
  if (parsed.figures === undefined) throw new Error(parsed.refused);
  return parsed.figures;
};
const NOTHING = { importWh: null, exportWh: null, powerW: null, atMs: null };

const TASMOTA = {
  Time: '2022-01-11T21:57:38',
  ENERGY: {
    TotalStartTime: '2020-10-21T22:15:00',
    Total: 3.705,
    Yesterday: 0.028,
    Today: 0.026,
    Period: 1,
    Power: 5,
    Factor: 1.0,
    Voltage: 233,
    Current: 0.021,
  },
};
const TELEGRAM = {
  id: 5,
  timestamp: '2026-03-01T12:00:05+01:00',
  electricity_delivered_1: '1049.869',
  electricity_returned_1: '0.018',
  electricity_delivered_2: '1124.123',
  electricity_returned_2: '7.002',
  electricity_currently_delivered: '0.000',
  electricity_currently_returned: '1.204',
};

describe('Tasmota', () => {
  it('counts kWh and has no time zone', () => {
    expect(figures('tasmota', '', TASMOTA)).toEqual({ ...NOTHING, importWh: 3705, powerW: 5 });
    const twoWay = { ...TASMOTA, ENERGY: { ...TASMOTA.ENERGY, ExportActive: 12.3456, Power: -480 } };
    expect(figures('tasmota', '', twoWay)).toEqual({
      ...NOTHING,
      importWh: 3705,
      exportWh: 12_345,
      powerW: -480,
    });
  });

  it('may report other sensors only', () => {
    expect(figures('tasmota', '', { Time: '2022-01-11T21:57:38', AM2301: { Temperature: 20 } })).toEqual(
      NOTHING,
    );
  });

  it.each([
    [{ ENERGY: { Total: [1, [2]] } }, 'malformed'],
    [{ ENERGY: { Total: 'much' } }, 'malformed'],
    [{ ENERGY: { Total: 'nan' } }, 'not-finite'],
    ['{"ENERGY":{"Total":1e999}}', 'not-finite'],
    [{ ENERGY: { Total: -0.001 } }, 'negative'],
    [{ ENERGY: { Total: 1e15 } }, 'out-of-range'],
    [{ ENERGY: { Total: 1, Power: 3e9 } }, 'out-of-range'],
    [[], 'malformed'],
    ['3.705', 'malformed'],
  ])('%j is refused: %s', (json, refused) => {
    expect(read('tasmota', '', json)).toEqual({ refused });
  });
});

describe('Shelly', () => {
  it('of the first generation sends plain numbers, one topic each', () => {
    expect(figures('shelly-gen1', 'total', '12345.67')).toEqual({ ...NOTHING, importWh: 12_345 });
    expect(figures('shelly-gen1', 'total_returned', '8.0')).toEqual({ ...NOTHING, exportWh: 8 });
    expect(figures('shelly-gen1', 'power', '-20.5')).toEqual({ ...NOTHING, powerW: -21 });
    expect(figures('shelly-gen1', 'voltage', '233.1')).toEqual(NOTHING);
    expect(read('shelly-gen1', 'power', 'nan')).toEqual({ refused: 'not-finite' });
    expect(read('shelly-gen1', 'total', '{}')).toEqual({ refused: 'malformed' });
  });

  it('of the later generations notifies of the components that changed', () => {
    const notice = (params: object) => ({ src: 'shellypro3em-x', method: 'NotifyStatus', params });
    const params = {
      ts: 1_767_225_600.25,
      'em:0': { id: 0, a_act_power: 300.1, total_act_power: -512.4 },
      'emdata:0': { id: 0, total_act: 2_776_175.11, total_act_ret: 571_584.87 },
    };
    expect(figures('shelly-gen2', 'events/rpc', notice(params))).toEqual({
      importWh: 2_776_175,
      exportWh: 571_584,
      powerW: -512,
      atMs: 1_767_225_600_250,
    });
    expect(figures('shelly-gen2', 'events/rpc', notice({ ts: 0, 'em:0': params['em:0'] }))).toEqual({
      ...NOTHING,
      powerW: -512,
    });
    expect(
      figures('shelly-gen2', 'events/rpc', { method: 'NotifyEvent', params: { ts: 1, events: [] } }),
    ).toEqual(NOTHING);
  });

  it('publishes the status of a component under its name', () => {
    const status = { id: 0, apower: 8.9, aenergy: { total: 11.679, by_minute: [0, 0, 0] } };
    for (const name of ['switch:0', 'pm1:0']) {
      expect(figures('shelly-gen2', `status/${name}`, status)).toEqual({
        ...NOTHING,
        importWh: 11,
        powerW: 9,
      });
    }
    const one = { total_act_energy: 100.9, total_act_ret_energy: 4 };
    expect(figures('shelly-gen2', 'status/em1data:0', one)).toEqual({
      ...NOTHING,
      importWh: 100,
      exportWh: 4,
    });
    expect(figures('shelly-gen2', 'status/em1:0', { act_power: 501.8 })).toEqual({ ...NOTHING, powerW: 502 });
    expect(figures('shelly-gen2', 'status/wifi', { rssi: -60 })).toEqual(NOTHING);
  });
});

describe('DSMR', () => {
  it('adds its two tariffs and nets its two powers', () => {
    expect(figures('dsmr', '', TELEGRAM)).toEqual({
      importWh: 2_173_992,
      exportWh: 7020,
      powerW: -1204,
      atMs: Date.UTC(2026, 2, 1, 11, 0, 5),
    });
  });

  it('has a time only when it includes the time zone', () => {
    for (const timestamp of ['2026-03-01T12:00:05', 'soon', 5, undefined]) {
      expect(figures('dsmr', '', { ...TELEGRAM, timestamp }).atMs).toBeNull();
    }
  });

  it('is refused with a register below zero', () => {
    expect(read('dsmr', '', { ...TELEGRAM, electricity_delivered_1: '-2000' })).toEqual({
      refused: 'negative',
    });
  });
});

describe('topics', () => {
  it('use the device name, or else the meter id', () => {
    expect(topicsOf('wattmesh', 'm1', null).filters).toEqual(['energy/meters/m1']);
    expect(topicsOf('tasmota', 'm1', 'plug').filters).toEqual(['tele/plug/SENSOR']);
    expect(topicsOf('tasmota', 'm1', null).filters).toEqual(['tele/m1/SENSOR']);
    expect(topicsOf('shelly-gen1', 'm1', 'shellyem-1').filters).toContain(
      'shellies/shellyem-1/emeter/0/total',
    );
    expect(topicsOf('shelly-gen2', 'm1', 'pro3em').filters).toEqual(['pro3em/events/rpc', 'pro3em/status/+']);
    expect(topicsOf('dsmr', 'm1', null).filters).toEqual(['dsmr/json']);
    expect(topicsOf('dsmr', 'm1', 'p1/json').filters).toEqual(['p1/json']);
  });
});

describe('any message', () => {
  it('yields values within bounds or an error reason', async () => {
    const rests = ['', 'total', 'events/rpc', 'status/em:0', 'status/emdata:0'];
    const value = fc.oneof(fc.double(), fc.string(), fc.constantFrom('1e400', '-5', 1e300, null, {}));
    const message = fc.oneof(
      fc.jsonValue(),
      fc.record({ ENERGY: fc.record({ Total: value, Power: value, ExportActive: value }) }),
      fc.record({ electricity_delivered_1: value, electricity_delivered_2: value }),
      fc.record({ total_act: value, total_act_ret: value, total_act_power: value }),
    );
    await fc.assert(
      fc.property(fc.constantFrom(...PAYLOAD_MAPS), fc.constantFrom(...rests), message, (map, rest, json) => {
        const parsed = read(map, rest, JSON.stringify(json) ?? 'null');
        if (parsed.figures === undefined) return;
        for (const register of [parsed.figures.importWh, parsed.figures.exportWh]) {
          if (register !== null) expect(Number.isSafeInteger(register) && register >= 0).toBe(true);
        }
      }),
    );
  });
});
