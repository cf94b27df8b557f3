import { expect, it } from 'vitest';
import { DAY_MS, HOUR_MS } from '../../util/time.ts';
import { createLiveTable } from './live-table.ts';

it('keeps the hourly prices of closed days, and their periods only until the next close', () => {
  const live = createLiveTable((utcMs) => ({ day: Math.floor(utcMs / DAY_MS), msOfDay: utcMs % DAY_MS }));
  for (let hour = 0; hour < 72; hour++) {
    live.put({ startUtcMs: hour * HOUR_MS, lengthMs: HOUR_MS, eurPerMwh: hour });
  }
  const held = () => live.table.periods.slice(0, 3).map(({ length }) => length);
  live.finish(2);
  expect(held()).toEqual([24, 24, 24]);
  live.finish(2);
  expect(held()).toEqual([0, 0, 24]);
  expect([...live.table.hourly.subarray(0, 48)]).toEqual(Array.from({ length: 48 }, (_, hour) => hour));
});
