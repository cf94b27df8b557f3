import { expect, it } from 'vitest';
import { trackLongPause } from './long-pause.ts';

/** The hours at which the answer changes. */
function follow(hours, isPausedAt) {
  const pause = trackLongPause(900_000, undefined);
  const changes = [];

  for (let hour = 0; hour <= hours; hour += 0.25) {
    const wasLong = pause.isLong();
    pause.note(hour * 3_600_000, isPausedAt(hour));
    if (pause.isLong() !== wasLong) changes.push(hour);
  }
  return changes;
}

it.each([
  ['12 hours of each day', (hour) => hour % 24 >= 12, []],
  ['all the time', () => true, [12.25]],
  ['13 hours of each day', (hour) => hour % 24 >= 11, [23]],
  ['13 and 8 hours by turns', (hour) => hour % 24 >= (hour % 48 < 24 ? 11 : 16), [23]],
  ['until a repair after 20 hours', (hour) => hour <= 20, [12.25, 22]],
  ['for 14 hours, by a meter that traded before', (hour) => hour > 10 && hour <= 24, [22.25, 42]],
])('judges a pause %s', (_, isPausedAt, changes) => {
  expect(follow(120, isPausedAt)).toEqual(changes);
});

it("does not count the node's own downtime", () => {
  const pause = trackLongPause(900_000, undefined);
  for (const atMs of [0, 900_000, 20 * 3_600_000]) pause.note(atMs, true);
  expect(pause.isLong()).toBe(false);
});
