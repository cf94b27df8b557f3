/** The conditions for booking a settlement, and the files that a signer keeps. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Posting } from '../../../chain/accounting/corrections.ts';
import type { FinalSaving } from '../../../daemon/rpc/schema/billing.ts';
import { MAX_LIMIT } from '../../../daemon/rpc/schema/common.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { NANO_PER_CENT } from '../cents.ts';
import { billingError } from '../errors.ts';
import type { Register } from '../lists.ts';
import type { Invoice } from '../model/invoice.ts';
import type { Client } from './chain-month.ts';
import { savingOf } from './member-check.ts';
import { finalFolder, writeRecord } from './records.ts';
import { bookedRecord, postingsOf, type SettledMonth, toRecord } from './settle-month.ts';
import type { MonthSettlement, Obstacle } from './settlement.ts';

export interface Settlement {
  readonly months: readonly MonthSettlement[];
  readonly register: Register;
  /** Null if there is no directory for records. */
  readonly billingDir: string | null;
  /** Implausible values in the files. */
  readonly findings: readonly string[];
  /** Findings that make the data unfit for booking. */
  readonly errors: readonly string[];
  readonly overlap: Obstacle | null;
}

export const unknownBookingText = ({ month }: SettledMonth): string =>
  `${month.period.month} was settled before, from official data that this node has no record of`;

/** Whether official data cover every step for which a member has its own reading. */
const isComplete = ({ members }: SettledMonth): boolean =>
  members.every(({ own, official }) =>
    own.every((reading, i) => !reading || (official.import?.[i] ?? official.export?.[i] ?? null) !== null),
  );

/** Throws BILLING_METER, BILLING_MISMATCH. */
export function requireBookable(
  { months, errors, overlap }: Settlement,
  { supersede, recalculate, isProposing }: Record<'supersede' | 'recalculate' | 'isProposing', boolean>,
): void {
  if (errors.length > 0)
    throw billingError('BILLING_METER', errors[0]!, 'nothing was booked; correct the files or the register');

  // Another --month would give a co-signer other postings than the proposed ones.
  const found = months.find((entry) => entry.change)?.change;
  const change = found && !isProposing ? { ...found, remedy: 'if you agree, add --recalculate' } : found;
  const obstacle = change ?? overlap ?? (supersede ? null : months.find((entry) => entry.obstacle)?.obstacle);
  if (obstacle)
    throw billingError('BILLING_MISMATCH', obstacle.message, `nothing was booked; ${obstacle.remedy}`);

  // Without a record, nothing shows whether an earlier release read the same files otherwise. A co-signer follows the proposer.
  const isDoubtful = (settled: SettledMonth) =>
    !isComplete(settled) || (isProposing && !recalculate && postingsOf(settled).length > 0);
  const unknown = months.find(({ settled }) => settled.hasUnknownBooking && isDoubtful(settled));
  if (unknown === undefined || supersede) return;
  throw billingError(
    'BILLING_MISMATCH',
    `${unknownBookingText(unknown.settled)}; booking only these files may undo it`,
    'copy billing/final from the regulator who booked it, or give those files too and add --supersede',
  );
}

/** Rejects pending postings, because a settlement does not deduct those still in the mempool. */
export async function requireNoPendingPostings(client: Client): Promise<void> {
  const { items } = await client.call('tx_getPending', { limit: MAX_LIMIT });
  const postings = items.filter(({ kind, invalid }) => kind === 'post' && invalid === undefined);
  if (postings.length === 0) return;

  // These count too: a new booking would fill the gap, and both would take effect.
  if (postings.some(({ behindGap }) => behindGap)) {
    throw billingError(
      'BILLING_PENDING',
      "earlier postings wait behind a gap in the regulator's numbers; nothing was booked",
      'finish a partly signed action with "wattmesh regulator cosign FILE", or fill the gap with any action: "wattmesh regulator lift MEMBER" changes nothing for a member who faces no suspension or expulsion. Repeat the command after the next block',
    );
  }

  throw billingError(
    'BILLING_PENDING',
    'earlier postings are waiting for a block; nothing was booked',
    'repeat the command after the next block; "wattmesh status" warns if they are held up',
  );
}

export const entriesOf = ({ months }: Pick<Settlement, 'months'>): Posting[] =>
  months.flatMap(({ settled }) => postingsOf(settled));

/** Writes each member's check file, and returns the final savings by member id. */
export function writeCheckFiles(
  billingDir: string,
  settled: SettledMonth,
  invoices: readonly Invoice[],
): Record<string, FinalSaving> {
  const { month } = settled.month.period;
  const folder = finalFolder(billingDir, month);
  mkdirSync(folder, { recursive: true });
  const savings = settled.members.map(({ id }, index) => {
    const check = settled.checkOf(index);
    const saving = invoices.find(({ member }) => member === id)?.saving;
    if (saving) check.invoicedSavingNanoEur = String(BigInt(saving.cents) * NANO_PER_CENT);
    writeFileAtomic(join(folder, `${id}.json`), `${JSON.stringify(check)}\n`, { mode: 0o600 });
    return [id, savingOf(check)];
  });
  return Object.fromEntries(savings);
}

/** Stores a settlement unless the latest record is the same. Returns whether it did. */
export function keepRecord(billingDir: string, { settled, records }: MonthSettlement): boolean {
  const record = toRecord(settled);
  const booked = bookedRecord(settled.month, records);
  const isSame = booked?.root === record.root && isDeepStrictEqual(booked.basis, record.basis);
  if (isSame && record.references.length === 0 && booked === records.at(-1)) return false;

  writeRecord(billingDir, settled.month.period, record);
  return true;
}
