/** Building blocks of every schema: bounded integers, ids, money, lists. */
import * as z from 'zod';
import { BLOCK_TAGS } from '../block-names.ts';

/** Maximum and default number of rows in a list. */
export const MAX_LIMIT = 500;
export const DEFAULT_LIMIT = 100;
/** Maximum size in bytes of an encoded transaction for `tx_submit`. */
export const MAX_TRANSACTION_BYTES = 65_536;

/** 0..2^53 - 1, or up to `max`. */
export function uint(max: number = Number.MAX_SAFE_INTEGER) {
  return z.int().min(0).max(max);
}

export function uint32() {
  return uint(0xffff_ffff);
}

/** Basis points: 10 000 is 1.00; factors reach 65 535. */
export function bps() {
  return uint(0xffff);
}

/** A signed 32-bit quantity: prices in microEUR/kWh, temperatures in centi-degrees. */
export function int32() {
  return z.int().min(-0x8000_0000).max(0x7fff_ffff);
}

/** Milliseconds since 1970, or a duration in ms where the name says so. */
export function ms() {
  return uint();
}

/** nanoEUR as a decimal string: totals exceed 2^53. */
export function nanoEur() {
  return z.string().regex(/^-?(?:0|[1-9][0-9]{0,30})$/);
}

/** 32 bytes as 64 lower-case hex digits. */
export function hash() {
  return z.string().regex(/^[0-9a-f]{64}$/);
}

/** A hash parameter. Accepts `0x` and upper case; handlers get lower case without the prefix. */
export function hashParam() {
  return z
    .string()
    .regex(/^(?:0[xX])?[0-9a-fA-F]{64}$/, 'expected 64 hex digits')
    .overwrite(bareHex);
}

export function bareHex(text: string): string {
  return text.replace(/^0x/i, '').toLowerCase();
}

/** Bytes as lower-case hex. */
export function hexBytes() {
  return z.string().regex(/^(?:[0-9a-f]{2})*$/);
}

/** An unsigned number of up to 256 bits as hex without leading zeros. */
export function hexNumber() {
  return z.string().regex(/^(?:0|[1-9a-f][0-9a-f]{0,63})$/);
}

/** `p-0003`, `aggregator`, `network-operator`, `fund`, `treasury`, or `oracle-0` for observations. */
export function accountName() {
  return z.string().regex(/^[a-z][a-z0-9-]{0,39}$/);
}

/** An account in parameters: its name, or a member's bare number, node name or peer id. */
export function accountParam() {
  return z
    .string()
    .regex(
      /^(?:[a-zA-Z][a-zA-Z0-9-]{0,39}|[0-9]{1,5}|12D3KooW[a-zA-Z0-9]{44})$/,
      'expected a name such as p-0003 or grid',
    );
}

/** A block by height; `latest` is the tip, and `final` the newest irreversible block. */
export function heightParam() {
  return z.union([uint32(), z.enum(BLOCK_TAGS)], { error: 'expected a block height, "latest" or "final"' });
}

export function limitParam(max = MAX_LIMIT, usual = DEFAULT_LIMIT) {
  return z.int().min(1).max(max).default(usual);
}

export function cursorParam() {
  return z.string().min(1).max(200).optional();
}

export function orderParam() {
  return z.enum(['asc', 'desc']).default('desc');
}

/** The tip that a result was read at. */
export function asOf() {
  return z.strictObject({ height: uint32(), hash: hash() });
}

/** Human-readable text. */
export function text(max = 1000) {
  return z.string().max(max);
}
