/** Checks what a controller returns. Fractions are rounded; anything else that is wrong throws. */
import type { ControllerOrder } from './interface.ts';

/** An order's limit is a 32-bit integer. */
const MAX_LIMIT_MICRO_EUR_PER_KWH = 2 ** 31 - 1;

function describe(value: unknown): string {
  if (typeof value === 'string') return `"${value.slice(0, 40)}"`;
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
}

function readFields(result: unknown, expected: string): Record<string, unknown> {
  if (typeof result !== 'object' || result === null)
    throw new Error(`it returned ${describe(result)}, not ${expected}`);
  return result as Record<string, unknown>;
}

function readInteger(fields: Record<string, unknown>, key: string): number {
  const value = fields[key];
  if (typeof value !== 'number' || !Number.isFinite(value))
    throw new Error(`${key} is ${describe(value)}, not a finite number`);
  return Math.round(value) || 0;
}

export const readChargeWh = (result: unknown): number =>
  readInteger(readFields(result, '{ chargeWh }'), 'chargeWh');

export function readOrder(result: unknown): ControllerOrder | null {
  if (result === null) return null;

  const fields = readFields(result, 'an order or null');
  const { side } = fields;
  if (side !== 'bid' && side !== 'ask') throw new Error(`side is ${describe(side)}, not "bid" or "ask"`);

  const energyWh = readInteger(fields, 'energyWh');
  if (energyWh < 0)
    throw new Error(`energyWh is ${energyWh}; it is never negative, and side gives the direction`);

  const limitMicroEurPerKwh = readInteger(fields, 'limitMicroEurPerKwh');
  if (Math.abs(limitMicroEurPerKwh) > MAX_LIMIT_MICRO_EUR_PER_KWH) {
    throw new Error(
      `limitMicroEurPerKwh is ${limitMicroEurPerKwh}, which no order can hold; its unit is microEUR/kWh`,
    );
  }

  return { side, energyWh, limitMicroEurPerKwh };
}
