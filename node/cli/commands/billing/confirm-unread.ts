/** Names the columns and sheets of a file that `billing pay` does not read, before it books the rest. */
import { usageError } from '../../../platform/util/usage-error.ts';
import { askYesNo, canAsk } from '../../ask.ts';
import { printWarning } from '../../output.ts';
import type { ConfirmOptions } from './confirm-layouts.ts';

const WAYS_BACK = {
  books: 'take it back with --undo ID',
  chain: 'reverse it with an opposite payment or payout',
};

interface UnreadParts {
  /** The columns of a list. */
  readonly unread?: readonly string[];
  readonly unreadSheets?: readonly string[];
}

/** A terminal asks, and the answer is not saved. A script stops at a column, and goes on past a sheet. Throws USAGE. */
export async function confirmUnread(
  { json, confirmLayout, dryRun }: Pick<ConfirmOptions, 'json' | 'confirmLayout' | 'dryRun'>,
  path: string,
  { unread: columns = [], unreadSheets = [] }: UnreadParts,
  target: keyof typeof WAYS_BACK,
): Promise<void> {
  const unread = [...unreadSheets, ...columns];
  if (unread.length === 0) return;

  // Such a column may say that a row is a refund, or has not been paid.
  const isAsked = !dryRun && !confirmLayout && canAsk(json);
  if (columns.length > 0 && !confirmLayout && !isAsked)
    throw usageError(
      `${path}: ${unread.join('\n')}`,
      'nothing was booked; change the heading, or add --confirm-layout to book every row without that column',
    );

  const wayBack = `. If a booking is wrong without it, ${WAYS_BACK[target]}`;
  for (const [i, text] of unread.entries())
    printWarning(`${path}: ${text}${i === unread.length - 1 ? wayBack : ''}`);

  if (!isAsked || (await askYesNo('Book the file without what is not read?'))) return;
  throw usageError(`${path} was not confirmed; nothing was booked`, 'change the file as the warning says');
}
