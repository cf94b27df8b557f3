/** Members' savings by a month's final settlement. A chain holds only the differences, so they are kept in a file. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { createFolder } from '../../../platform/files/folder-watch.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { type FinalSaving, finalSaving } from '../../rpc/schema/billing.ts';

const pathOf = (billingDir: string, month: string): string =>
  join(billingDir, 'final', month, 'savings.json');

/** By member id; empty if the month has none. Throws BILLING_FILE. */
export function readFinalSavings(billingDir: string, month: string): Record<string, FinalSaving> {
  const path = pathOf(billingDir, month);
  if (!existsSync(path)) return {};

  try {
    return z.record(z.string(), finalSaving()).parse(JSON.parse(readTextFile(path, MAX_BYTES.settings)));
  } catch (cause) {
    throw new WattmeshError({
      code: 'BILLING_FILE',
      message: `${path} is damaged`,
      remedy: 'delete it; "billing verify" writes a member\'s saving again',
      cause,
    });
  }
}

/** Keeps the other members' entries. */
export function writeFinalSavings(
  billingDir: string,
  month: string,
  savings: Record<string, FinalSaving>,
): void {
  const path = pathOf(billingDir, month);
  const text = JSON.stringify({ ...readFinalSavings(billingDir, month), ...savings });
  createFolder(dirname(path));
  writeFileAtomic(path, `${text}\n`, { mode: 0o600 });
}
