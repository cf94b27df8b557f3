import { WattmeshError } from '../../util/errors.ts';
import type { Store } from '../interface.ts';

/** The result of verifying stored records. */
export type VerifyReport = {
  /** Number of records that had a valid checksum and were passed to `check`. */
  checked: number;
  damaged: { key: Uint8Array; reason: string }[];
};

/**
 * Reads every record in [from, to) and passes each intact one to `check`, which returns `null` or the problem. Missing
 * records are not detected: compare with the commit record for that. If some keys are unreadable, all readable records
 * are still checked and one extra finding is reported under the key `from`.
 */
export async function verifyRecords(
  store: Store,
  from: Uint8Array,
  to: Uint8Array,
  check: (key: Uint8Array, value: Uint8Array) => string | null,
): Promise<VerifyReport> {
  const report: VerifyReport = { checked: 0, damaged: [] };
  try {
    for await (const entry of store.range(from, to)) {
      const reason = 'damaged' in entry ? 'checksum mismatch' : check(entry.key, entry.value);
      if (!('damaged' in entry)) report.checked += 1;
      if (reason !== null) report.damaged.push({ key: entry.key, reason });
    }
  } catch (error) {
    if (!(error instanceof WattmeshError) || error.code !== 'STORE_DAMAGED') throw error;
    report.damaged.push({ key: Uint8Array.from(from), reason: `unreadable key range: ${error.message}` });
  }
  return report;
}
