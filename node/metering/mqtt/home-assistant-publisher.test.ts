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
