import { afterEach, expect, it, vi } from 'vitest';
import { startHomeAssistant } from './home-assistant-publisher.ts';

afterEach(() => vi.useRealTimers());

it('announces the set-point, releases the battery when its step ends, and lets a stale plan expire', () => {
  vi.useFakeTimers({ now: 0 });
  const publish = vi.fn();
  const sensors = startHomeAssistant({
    member: 'p-0003',
    prefix: 'ha',
    version: '1',
    nowMs: Date.now,
    publish,
  });
  sensors.guideBattery({ floorWh: 2000, capWh: 9000, gridW: -800, untilMs: 60_000 });
  const [topic, config] = publish.mock.calls[0]!;
  expect(topic).toBe('ha/sensor/wattmesh_p-0003/grid_setpoint/config');
  expect(JSON.parse(config)).toMatchObject({
    state_topic: 'wattmesh/p-0003/battery',
    value_template: '{{ value_json.grid_setpoint }}',
    expire_after: 30,
  });
  const message = (watts: number) => [
    'wattmesh/p-0003/battery',
    `{"grid_setpoint":${watts},"battery_floor":2000,"battery_cap":9000}`,
    { retain: false },
  ];
  publish.mockClear();
  vi.advanceTimersByTime(60_000);
  expect(publish.mock.calls).toEqual([
    ...Array(5).fill(message(-800)),
    [message(0)[0], '{"grid_setpoint":0,"battery_floor":null,"battery_cap":null}', { retain: false }],
  ]);

  vi.advanceTimersByTime(3_600_000);
  expect(publish).toHaveBeenCalledTimes(60);
  sensors.guideBattery(null);
  expect(publish.mock.lastCall![1]).toBe('{"grid_setpoint":0,"battery_floor":null,"battery_cap":null}');
  sensors.stop();
  expect(vi.getTimerCount()).toBe(0);
});

it("publishes the member's prices when they change", () => {
  const publish = vi.fn();
  const sensors = startHomeAssistant({
    member: 'p-0003',
    prefix: 'ha',
    version: '1',
    nowMs: Date.now,
    publish,
  });
  const figures = {
    powerW: 0,
    importWh: 0,
    exportWh: 0,
    priceMicroEurPerKwh: 0,
    balanceNanoEur: 0n,
    currency: 'SEK',
  };
  const forecast = [
    { start: '2027-03-01T10:00:00Z', end: '2027-03-01T10:15:00Z', import: 2.5, export: -0.1 },
  ];
  for (const given of [undefined, forecast, forecast, []]) sensors.show({ ...figures, forecast: given });
  sensors.stop();
  const sentTo = (topic: string) =>
    publish.mock.calls.flatMap(([to, text]) => (to === topic ? [JSON.parse(text)] : []));
  expect(sentTo('wattmesh/p-0003/prices')).toEqual([
    { import_price: 2.5, export_price: -0.1, forecast },
    { import_price: null, export_price: null, forecast: [] },
  ]);
  expect(sentTo('ha/sensor/wattmesh_p-0003/export_price/config')[0]).toMatchObject({
    state_topic: 'wattmesh/p-0003/prices',
    value_template: '{{ value_json.export_price }}',
    unit_of_measurement: 'SEK/kWh',
  });
});
