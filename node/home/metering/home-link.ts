/**
 * Non-meter figures that a home's devices send to its node, and the node's commands to them. None of it is
 * billed: a lost message costs the agent a sample to learn from, but no energy.
 */
import * as z from 'zod';
import { readingTopic } from './reading.ts';

/** Cumulative counters of a home since its meter was built. */
export type HomeFigures = Readonly<z.infer<typeof Figures>>;

/** The message on the battery topic; null: plain self-consumption. */
export type BatteryBounds = NonNullable<z.infer<typeof Bounds>>;

/** The message on the charging topic: the energy that each car and water heater should charge in each step. */
export type ChargingPlan = z.infer<typeof Plan>;

const MAX_BYTES = 512;
const wh = z.int().min(0);
const Figures = z.object({
  /** UTC ms of the calendar. */
  atMs: wh,
  loadWh: wh,
  /** Absent while the PV inverter sleeps. */
  pvWh: wh.optional(),
  /** Energy currently in the battery. */
  storedWh: wh,
  /** PV that the export limit prevented; not part of `pvWh`. */
  curtailedWh: wh.optional(),
  /** By device of the home's model: its part of `loadWh`, and the energy that it still needs. */
  flexible: z
    .array(z.object({ chargedWh: wh, owedWh: wh }))
    .readonly()
    .optional(),
  /** Set by `meters simulate`. */
  simulated: z.boolean().optional(),
});
const Bounds = z
  .object({ floorWh: wh, capWh: wh, gridW: z.int32().optional(), untilMs: wh.optional() })
  .refine(({ gridW, untilMs }) => (gridW === undefined) === (untilMs === undefined))
  .nullable();
const Plan = z.array(z.object({ fromMs: wh, untilMs: wh, chargeWh: z.array(wh).readonly() })).readonly();

export function homeTopic(meterId: string): string {
  return `${readingTopic(meterId)}/home`;
}

/** Topic on which a node publishes the battery's bounds; retained. */
export function batteryTopic(meterId: string): string {
  return `${readingTopic(meterId)}/battery`;
}

/** Topic on which a node publishes the plan for cars and water heaters; retained. */
export function chargingTopic(meterId: string): string {
  return `${readingTopic(meterId)}/charging`;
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

/** Undefined if the payload is invalid. */
export function readChargingPlan(payload: Uint8Array): ChargingPlan | undefined {
  return parse(Plan, payload);
}
