/** Timestamps in device messages. */

import { wallClockResolver } from '../../platform/time/time-zone.ts';
import { scaledFloor } from './decimal.ts';

export interface DeviceTime {
  /** UTC ms; null: absent, or a local time in an unknown zone. */
  readonly atMs: number | null;
  /** The device's clock, possibly off by its zone: good only for ordering its own messages. */
  readonly clockMs: number | null;
}

export const NO_TIME: DeviceTime = { atMs: null, clockMs: null };
const ISO_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?(Z|[+-]\d\d:\d\d)?$/;

/** Devices count from 1970 until they reach a time server. */
const isClockSet = (ms: number) => ms >= Date.UTC(2001, 0, 1) && ms < Date.UTC(10_000, 0, 1);
const absolute = (ms: number | null) => (ms !== null && isClockSet(ms) ? { atMs: ms, clockMs: ms } : NO_TIME);

/** Reads Unix seconds or ISO 8601. Around a DST change, the offset that lands nearest to `wallMs` applies. */
export function readDeviceTime(value: unknown, timeZone: string | null, wallMs: number): DeviceTime {
  if (typeof value === 'number') return absolute(scaledFloor(value, 3));

  const match = typeof value === 'string' ? ISO_TIME.exec(value) : null;
  if (match === null) return NO_TIME;
  if (match[1] !== undefined) return absolute(Date.parse(match[0]));

  const localMs = Date.parse(`${match[0]}Z`);
  if (!isClockSet(localMs)) return NO_TIME;
  if (timeZone === null) return { atMs: null, clockMs: localMs };

  const [nearest] = wallClockResolver(timeZone)(localMs).sort(
    (a, b) => Math.abs(a - wallMs) - Math.abs(b - wallMs),
  );
  return absolute(nearest ?? null);
}
