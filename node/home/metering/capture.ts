/** Reads captured MQTT messages: one JSON object per line. */
import * as z from 'zod';
import { WattmeshError } from '../../platform/util/errors.ts';
import { readDeviceTime } from './device-time.ts';
import type { Message } from './gateway.ts';

export interface CapturedMessage extends Message {
  readonly line: number;
  /** Arrival, UTC ms. */
  readonly atMs: number;
}

const time = z.union([z.string(), z.number()]).optional();
const Line = z.object({
  at: time,
  /** The name that `mosquitto_sub -F %j` uses. */
  tst: time,
  topic: z.string(),
  payload: z.unknown().refine((payload) => payload !== undefined, 'missing'),
  retain: z.union([z.boolean(), z.literal([0, 1])]).nullish(),
});

export function captureError(problem: string): WattmeshError {
  return new WattmeshError({
    code: 'TELEMETRY_FILE',
    message: problem,
    remedy:
      'give a file with one message per line, such as {"at": "2026-05-12T09:00:00Z", "topic": "…", "payload": "…"}',
  });
}

/** Accepts a space for the T, and mosquitto's offsets: `+0200`, or `Z+0200` after a local time. */
function toIso(at: string): string {
  return at
    .trim()
    .replace(' ', 'T')
    .replace(/Z?([+-]\d\d)(\d\d)$/, '$1:$2');
}

function readLine(
  text: string,
): Omit<CapturedMessage, 'line' | 'atMs'> & { at: string | number | undefined } {
  const parsed = Line.safeParse(JSON.parse(text));
  if (!parsed.success) {
    const { path, message } = parsed.error.issues[0]!;
    throw new Error([...path, message].join(': '));
  }
  const { at, tst, topic, payload, retain } = parsed.data;
  const bytes = Buffer.from(typeof payload === 'string' ? payload : JSON.stringify(payload));
  return { at: at ?? tst, topic, payload: bytes, retain: Boolean(retain) };
}

/** The messages in order of arrival. `timeZone` applies to times without an offset. Throws TELEMETRY_FILE. */
export function parseCapture(text: string, timeZone: string | null): CapturedMessage[] {
  const messages: CapturedMessage[] = [];
  for (const [index, row] of text.split(/\r\n|\r|\n/).entries()) {
    if (row.trim() === '') continue;

    const line = index + 1;
    let read: ReturnType<typeof readLine>;
    try {
      read = readLine(row.trim());
    } catch (cause) {
      throw captureError(`line ${line} is not an MQTT message: ${(cause as Error).message}`);
    }

    const { at, ...message } = read;
    const { atMs } = readDeviceTime(
      typeof at === 'string' ? toIso(at) : at,
      timeZone,
      messages.at(-1)?.atMs ?? 0,
    );
    if (atMs === null) {
      throw captureError(
        `line ${line}: "at" must be Unix seconds, or an ISO 8601 time with an offset or --time-zone`,
      );
    }

    messages.push({ ...message, line, atMs });
  }

  if (messages.length === 0) throw captureError('the file has no messages');
  return messages.sort((a, b) => a.atMs - b.atMs);
}
