/** Refuses to settle a month without its records. A close into other books leaves only check files in the node's folder. */
import { FIRST_BASIS } from '../../../chain/accounting/calculations.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { billingError } from '../errors.ts';
import type { Period } from '../period.ts';
import type { ChainSource } from './chain-month.ts';
import { NO_FILES } from './official-steps.ts';
import { hasRecords, readCheckedRoot, readRecordsPlace } from './records.ts';
import { settleMonth } from './settle-month.ts';

interface BillingFolders {
  /** Where this command keeps its records. */
  readonly billingDir: string | null;
  /** The node's own billing folder. */
  readonly ownDir: string | null;
  /** The books that the community file was used with. */
  readonly knownBooks: readonly string[];
}

/** Throws BILLING_MISMATCH. */
export async function requireRecords(
  chain: ChainSource,
  period: Period,
  { billingDir, ownDir, knownBooks }: BillingFolders,
): Promise<void> {
  const name = period.month;
  if (ownDir === null || [billingDir, ownDir].some((dir) => dir !== null && hasRecords(dir, name))) return;

  const root = readCheckedRoot(ownDir, period);
  if (root === null) return;

  // Calculation 1 closed a month without a record if it had no official data.
  const books = readRecordsPlace(ownDir, name) ?? knownBooks.find((dir) => hasRecords(dir, name));
  if (
    books === undefined &&
    root === settleMonth(await chain.readMonth(period), NO_FILES, [], FIRST_BASIS).root
  )
    return;

  const option = books === undefined ? 'name those books with --books' : `add --books ${shellWord(books)}`;
  throw billingError(
    'BILLING_MISMATCH',
    `${name} was closed into other books, and ${billingDir} has no record of its settlement`,
    `${option}. Only if that record is lost, give all of the month's files again with --recalculate --supersede`,
  );
}
