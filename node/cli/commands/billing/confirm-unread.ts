/** Names the columns and sheets of a file that `billing pay` does not read, before it books the rest. */
import { usageError } from '../../../platform/util/usage-error.ts';
import { askYesNo, canAsk } from '../../ask.ts';
import { printWarning } from '../../output.ts';

interface UnreadOptions {
  json: boolean;
  confirmLayout?: boolean | undefined;
  dryRun?: boolean | undefined;
}

const WAYS_BACK = {
  books: 'take it back with --undo ID',
  chain: 'reverse it with an opposite payment or payout',
};

/** A terminal asks, and a script goes on. The answer is not saved. Throws USAGE if the user says no. */
export async function confirmUnread(
  { json, confirmLayout, dryRun }: UnreadOptions,
  path: string,
  unread: readonly string[],
  target: keyof typeof WAYS_BACK,
): Promise<void> {
  if (unread.length === 0) return;

  const wayBack = `. If a booking is wrong without it, ${WAYS_BACK[target]}`;
  for (const [i, text] of unread.entries())
    printWarning(`${path}: ${text}${i === unread.length - 1 ? wayBack : ''}`);

  if (dryRun || confirmLayout || !canAsk(json)) return;
  if (await askYesNo('Book the file without what is not read?')) return;
  throw usageError(`${path} was not confirmed; nothing was booked`, 'change the file as the warning says');
}
