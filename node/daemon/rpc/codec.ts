/** JSON encoding of bytes and of integers beyond JavaScript's safe range. */
import { toHex } from '../../platform/util/hex.ts';

/** nanoEUR as a decimal string. */
export function moneyToJson(nanoEur: bigint): string {
  return nanoEur.toString();
}

/** Work and other unsigned numbers: lower-case hex without leading zeros. */
export function numberToHex(value: bigint): string {
  return value.toString(16);
}

/** A target: 64 hex digits. */
export function targetToHex(target: bigint): string {
  return target.toString(16).padStart(64, '0');
}

export type JsonValue = string | number | boolean | null | JsonValue[] | { [key: string]: JsonValue };

/** Converts a plain value to JSON: bytes as hex, bigint as a decimal string. Throws TypeError if unsupported. */
export function jsonOf(value: unknown): JsonValue {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  if (typeof value === 'bigint') return value.toString();
  if (value instanceof Uint8Array) return toHex(value);
  if (Array.isArray(value)) return value.map(jsonOf);
  if (typeof value === 'object') {
    const fields: Record<string, JsonValue> = {};
    for (const key of Object.keys(value)) {
      const entry = (value as Record<string, unknown>)[key];
      if (entry !== undefined) fields[key] = jsonOf(entry);
    }
    return fields;
  }

  throw new TypeError(`cannot serialise ${typeof value} as JSON`);
}

type MoneyAsText<T> = T extends bigint ? string : { -readonly [K in keyof T]: MoneyAsText<T[K]> };

/** Like `jsonOf`, but keeps the type of a value that holds amounts and no bytes. */
export const amountsToJson = <T>(value: T): MoneyAsText<T> => jsonOf(value) as MoneyAsText<T>;
