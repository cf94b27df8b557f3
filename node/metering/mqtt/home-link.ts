/**
 * Non-meter figures that a home's devices send to its node, and the node's commands to the battery. None of it is
 * billed: a lost message costs the agent a sample to learn from, but no energy.
 */
import * as z from 'zod';
import { readingTopic } from './reading.ts';

/** Cumulative counters of a home since its meter was built. */
export interface HomeFigures {
  /** UTC ms of the calendar. */
  readonly atMs: number;
  readonly loadWh: number;
  readonly pvWh: number;
  /** Energy currently in the battery. */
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

/** Topic on which a node publishes the battery's bounds; retained. */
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

/** Undefined if the payload is invalid. */
export function readHomeFigures(payload: Uint8Array): HomeFigures | undefined {
  return parse(Figures, payload);
}

/** Undefined if the payload is invalid; null for no bounds. */
export function readBatteryBounds(payload: Uint8Array): BatteryBounds | null | undefined {
  return parse(Bounds, payload);
}
