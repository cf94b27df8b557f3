/** A member's records for pruned steps on disk: deflated JSON, with tagged bigints. */

import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Store, StoreOp } from '../../../platform/storage/interface.ts';
import { keptStepKey } from '../../../platform/storage/layout.ts';
import { recordDamagedError } from '../../../platform/storage/store-errors.ts';

/** A step that concerns the bills of earlier periods is stored twice, so that they need not read all later steps. */
export function putKeptRecord(member: number, record: { step: number }, concernsBilling: boolean): StoreOp[] {
  const text = JSON.stringify(record, (_, value) =>
    typeof value === 'bigint' ? { bigint: String(value) } : value,
  );
  const value = deflateRawSync(text);

  const keys = [keptStepKey('statement', member, record.step)];
  if (concernsBilling) keys.push(keptStepKey('billing', member, record.step));
  return keys.map((key) => ({ type: 'put', key, value }));
}

function decodeRecord<T>(bytes: Uint8Array): T {
  const text = inflateRawSync(bytes).toString();
  return JSON.parse(text, (_, value) => (value?.bigint === undefined ? value : BigInt(value.bigint)));
}

/** Null if absent. Throws STORE_RECORD_DAMAGED. */
export async function readKeptRecord<T>(store: Store, member: number, step: number): Promise<T | null> {
  const bytes = await store.get(keptStepKey('statement', member, step));
  return bytes && decodeRecord<T>(bytes);
}

/** The records in [fromStep, untilStep) that concern earlier bills. Throws STORE_RECORD_DAMAGED. */
export async function* readBillingRecords<T>(
  store: Store,
  member: number,
  fromStep: number,
  untilStep: number,
): AsyncGenerator<T> {
  const from = keptStepKey('billing', member, fromStep);
  const to = keptStepKey('billing', member, untilStep);
  for await (const entry of store.range(from, to)) {
    if ('damaged' in entry) throw recordDamagedError(entry.key);
    yield decodeRecord<T>(entry.value);
  }
}

/** The first step with a record; `untilStep` if no earlier one has any. */
export async function findFirstKeptStep(store: Store, member: number, untilStep: number): Promise<number> {
  const from = keptStepKey('statement', member, 0);
  const to = keptStepKey('statement', member, untilStep);
  for await (const { key } of store.range(from, to, 1)) return Buffer.from(key).readUInt32BE(key.length - 4);
  return untilStep;
}
