import { expect, it } from 'vitest';
import { createPublicationClock } from './publication.ts';

it.each([
  ['Europe/Rome', {}, '2025-01-15T12:59+01:00', '2025-01-16T00:00+01:00'],
  ['Europe/Rome', {}, '2025-01-15T13:00+01:00', '2025-01-17T00:00+01:00'],
  ['Europe/Rome', {}, '2025-03-29T13:00+01:00', '2025-03-31T00:00+02:00'],
  ['Europe/Rome', {}, '2025-10-26T12:30+01:00', '2025-10-27T00:00+01:00'],
  ['Europe/Helsinki', {}, '2025-01-15T13:30+02:00', '2025-01-16T01:00+02:00'],
  ['Asia/Tokyo', {}, '2025-01-15T13:00+09:00', '2025-01-17T00:00+09:00'],
  ['Europe/London', { hour: 16, timeZone: 'UTC' }, '2025-01-15T15:59Z', '2025-01-16T00:00Z'],
])('in %s with %j, prices at %s are known until %s', (zone, publication, now, until) => {
  expect(createPublicationClock(zone, publication)(Date.parse(now))).toBe(Date.parse(until));
});
