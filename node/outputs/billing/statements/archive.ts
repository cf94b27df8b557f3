/** The folder of closed months. A month is closed once its subfolder exists; one rename creates it whole. */

import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { nanoEur } from '../../../daemon/rpc/schema/common.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { centsOf } from '../cents.ts';
import { billingError } from '../errors.ts';
import { notFinal, type Period } from '../period.ts';
import { createFolder, listFiles, readStoredJson, writePrivateFile } from '../stored-files.ts';
import type { BilledMonth } from './bills.ts';
import { monthFiles, RECORD_FILE } from './documents.ts';

const ClosedMonth = z.object({
  genesisHash: z.string(),
  month: z.string(),
  bills: z.array(z.looseObject({ member: z.string(), closingNanoEur: nanoEur() })),
});

/** Null if the month is open. Throws BILLING_FILE, BILLING_MISMATCH. */
export function readClosed(root: string, { month, genesisHash }: Pick<Period, 'month' | 'genesisHash'>) {
  const folder = join(root, month);
  if (!existsSync(folder)) return null;

  const remedy = `restore it, or move ${folder} away and close that month again: the amounts will be the same`;
  const record = readStoredJson(join(folder, RECORD_FILE), 'missing or damaged', remedy, ClosedMonth.parse);
  if (record.genesisHash === genesisHash && record.month === month) return record;
  throw billingError(
    'BILLING_MISMATCH',
    `${folder} holds the statements of another community or month`,
    'choose another folder with --out',
  );
}

/** Throws BILLING_NOT_FINAL, or BILLING_ORDER if closing would leave a gap after an earlier closed month. */
export function checkClosable(root: string, period: Period): void {
  if (period.finalUntilStep < period.untilStep) throw notFinal(period);
  const last = listFiles(root, /^\d{4}-\d\d$/).findLast((name) => name < period.month);
  const next = last === undefined ? period.month : addMonths(last, 1);
  if (next === period.month) return;
  throw billingError(
    'BILLING_ORDER',
    `${next} is not closed yet`,
    `close it first: wattmesh billing close --month ${next}`,
  );
}

/** Opening balances come from the ledger; they must equal what the previous month closed with. */
function checkOpenings(root: string, { fromStep, month, genesisHash, bills, currency }: BilledMonth): void {
  const previous =
    fromStep === 0 ? [] : readClosed(root, { month: addMonths(month, -1), genesisHash })?.bills;
  if (previous === undefined) return;
  const closings = new Map(previous.map((bill) => [bill.member, bill.closingNanoEur]));
  const openings = new Map(bills.map((bill) => [bill.member, bill.openingNanoEur]));
  for (const member of new Set([...closings.keys(), ...openings.keys()])) {
    const closing = closings.get(member);
    const opening = openings.get(member);
    // A departed member with a fraction of a cent gets no bill.
    if (closing && opening ? closing === opening : centsOf(closing ?? opening!, currency) === 0) continue;
    throw billingError(
      'BILLING_MISMATCH',
      `${member} opens ${month} with ${opening ?? 0} nanoEUR, but the balance before was ${closing ?? 0}`,
      `nothing was written; check that the previous ${RECORD_FILE} is unedited, and run: wattmesh chain verify`,
    );
  }
}

function writeFiles(folder: string, files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) writePrivateFile(join(folder, name), text);
}

/** False if another process closed the month first. Throws BILLING_MISMATCH. */
export async function writeClosed(root: string, billed: BilledMonth): Promise<boolean> {
  checkOpenings(root, billed);
  const files = monthFiles(billed, { isDraft: false });
  const isNew = await createFolder(join(root, billed.month), (staging) => writeFiles(staging, files));

  // Reading refuses a folder that another community's close has created.
  if (!isNew) readClosed(root, billed);
  return isNew;
}

/** Returns the folder of the drafts, which is never that of a closed month. */
export function writeDrafts(root: string, billed: BilledMonth): string {
  const folder = join(root, `${billed.month}-preview`);
  mkdirSync(folder, { recursive: true });
  writeFiles(folder, monthFiles(billed, { isDraft: true }));
  return folder;
}
