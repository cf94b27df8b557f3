/**
 * What a home's devices tell its own node besides the meter, and what the node tells its battery. None of it is billed:
 * a message that is lost costs the agent a lesson, and no energy.
 */
import * as z from 'zod';
import { readingTopic } from './reading.ts';

/** Cumulative counters of a home since its meter was built. */
export interface HomeFigures {
  /** UTC ms of the calendar. */
  readonly atMs: number;
  readonly loadWh: number;
  readonly pvWh: number;
  /** In the battery now. */
  readonly storedWh: number;
  /** Set by `meters simulate`. */
  readonly simulated?: boolean | undefined;
}

/** The message on the battery topic; null: plain self-consumption. */
export type BatteryBounds = NonNullable<z.infer<typeof Bounds>>;

const MAX_BYTES = 512;
const wh = z.int().min(0);
const Figures = z.object({ atMs: wh, loadWh: wh, pvWh: wh, storedWh: wh, simulated: z.boolean().optional() });
const Bounds = z
  .object({ floorWh: wh, capWh: wh, gridW: z.int32().optional(), untilMs: wh.optional() })
  .refine(({ gridW, untilMs }) => (gridW === undefined) === (untilMs === undefined))
  .nullable();

/** Where a home publishes its figures. */
export function homeTopic(meterId: string): string {
  return `${readingTopic(meterId)}/home`;
}

/** Where a node tells the home's battery its bounds; retained. */
export function batteryTopic(meterId: string): string {
  return `${readingTopic(meterId)}/battery`;
}

function parse<T>(schema: z.ZodType<T>, payload: Uint8Array): T | undefined {
  if (payload.length > MAX_BYTES) return undefined;
  try {
    return schema.parse(JSON.parse(Buffer.from(payload).toString('utf8')));
  } catch {
    return undefined;
  }
}

/** Undefined: not what it should be. */
export function readHomeFigures(payload: Uint8Array): HomeFigures | undefined {
  return parse(Figures, payload);
}

/** Undefined: not what it should be; null: no bounds. */
export function readBatteryBounds(payload: Uint8Array): BatteryBounds | null | undefined {
  return parse(Bounds, payload);
}
