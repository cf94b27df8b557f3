/** The folder of closed months. A month is closed once its subfolder exists; one rename creates it whole. */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { nanoEur } from '../../../daemon/rpc/schema/common.ts';
import { renameWhenFree, syncDirectory, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { centsOf } from '../cents.ts';
import { notFinal, type Period } from '../period.ts';
import type { BilledMonth } from './bills.ts';
import { monthFiles, RECORD_FILE } from './documents.ts';

const ClosedMonth = z.object({
  genesisHash: z.string(),
  month: z.string(),
  bills: z.array(z.looseObject({ member: z.string(), closingNanoEur: nanoEur() })),
});

function readRecord(folder: string) {
  const path = join(folder, RECORD_FILE);
  try {
    return ClosedMonth.parse(JSON.parse(readTextFile(path, MAX_BYTES.records)));
  } catch (cause) {
    throw new WattmeshError({
      code: 'BILLING_FILE',
      message: `${path} is missing or damaged`,
      remedy: `restore it, or move ${folder} away and close that month again: the amounts will be the same`,
      cause,
    });
  }
}

/** Null if the month is open. Throws BILLING_FILE, BILLING_MISMATCH. */
export function readClosed(root: string, { month, genesisHash }: Pick<Period, 'month' | 'genesisHash'>) {
  const folder = join(root, month);
  if (!existsSync(folder)) return null;
  const record = readRecord(folder);
  if (record.genesisHash === genesisHash && record.month === month) return record;
  throw new WattmeshError({
    code: 'BILLING_MISMATCH',
    message: `${folder} holds the statements of another community or month`,
    remedy: 'choose another folder with --out',
  });
}

/** Throws BILLING_NOT_FINAL, or BILLING_ORDER if closing would leave a gap after an earlier closed month. */
export function checkClosable(root: string, period: Period): void {
  if (period.finalUntilStep < period.untilStep) throw notFinal(period);
  const names = existsSync(root) ? readdirSync(root) : [];
  const last = names
    .filter((name) => /^\d{4}-\d\d$/.test(name) && name < period.month)
    .sort()
    .at(-1);
  const next = last === undefined ? period.month : addMonths(last, 1);
  if (next === period.month) return;
  throw new WattmeshError({
    code: 'BILLING_ORDER',
    message: `${next} is not closed yet`,
    remedy: `close it first: wattmesh billing close --month ${next}`,
  });
}

/** Opening balances come from the ledger; they must equal what the previous month closed with. */
function checkOpenings(root: string, { fromStep, month, genesisHash, bills, currency }: BilledMonth): void {
  const previous =
    fromStep === 0 ? [] : readClosed(root, { month: addMonths(month, -1), genesisHash })?.bills;
  if (previous === undefined) return;
  const closings = new Map(previous.map((bill) => [bill.member, bill.closingNanoEur]));
  const openings = new Map(bills.map((bill) => [bill.member, bill.openingNanoEur]));
  for (const member of new Set([...closings.keys(), ...openings.keys()])) {
    const [closing, opening] = [closings.get(member), openings.get(member)];
    // A departed member with a fraction of a cent gets no bill.
    if (closing && opening ? closing === opening : centsOf(closing ?? opening!, currency) === 0) continue;
    throw new WattmeshError({
      code: 'BILLING_MISMATCH',
      message: `${member} opens ${month} with ${opening ?? 0} nanoEUR, but the balance before was ${closing ?? 0}`,
      remedy: `nothing was written; check that the previous ${RECORD_FILE} is unedited, and run: wattmesh chain verify`,
    });
  }
}

function writeFiles(folder: string, files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files))
    writeFileAtomic(join(folder, name), text, { mode: 0o600 });
}

/** False if another process closed the month first. Throws BILLING_MISMATCH. */
export function writeClosed(root: string, billed: BilledMonth): boolean {
  checkOpenings(root, billed);
  mkdirSync(root, { recursive: true });
  const staging = mkdtempSync(join(root, '.closing-'));
  try {
    writeFiles(staging, monthFiles(billed, { isDraft: false }));
    renameWhenFree(staging, join(root, billed.month));
  } catch (error) {
    rmSync(staging, { recursive: true, force: true });
    if (readClosed(root, billed) === null) throw error;
    return false;
  }
  syncDirectory(root);
  return true;
}

/** Returns the folder of the drafts, which is never that of a closed month. */
export function writeDrafts(root: string, billed: BilledMonth): string {
  const folder = join(root, `${billed.month}-preview`);
  mkdirSync(folder, { recursive: true });
  writeFiles(folder, monthFiles(billed, { isDraft: true }));
  return folder;
}
