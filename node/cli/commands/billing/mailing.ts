/** The steps that `billing send` and `billing remind` share: a dry run, a confirmation, and the result. */

import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import { type Books, markBooks } from '../../../outputs/billing/books/journal.ts';
import { endsRun, type Mail, mailSettings, sendMails } from '../../../outputs/billing/mail.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { askYesNo, canAsk } from '../../ask.ts';
import { printLine, printResult } from '../../output.ts';
import type { BooksOptions } from './books.ts';

const STATUS: Record<Mail['status'], string> = {
  ready: 'to send',
  sent: 'sent',
  'already-sent': 'sent earlier',
  unknown: 'may have been sent: ask the member, or use --again',
  'no-address': 'no email: print it',
  'bad-address': 'not a mail address: correct the community file',
  failed: 'refused',
  replaced: 'skipped: a correction replaces it',
};

export const statusText = ({ status, error }: Mail): string =>
  error === undefined ? STATUS[status] : `${STATUS[status]} (${error})`;

interface Mailing<T extends Mail> {
  readonly source: CommunitySource;
  readonly books: Books;
  readonly mails: readonly T[];
  readonly isRepeat: boolean;
  readonly table: (mails: readonly T[]) => string[];
  /** A mail in `--json`. */
  readonly describe: (mail: T) => object;
  /** The subcommands and options that send these mails and no other, such as `['send', '--month', '2027-01']`. */
  readonly listResumptions: (left: readonly T[]) => string[][];
  /** Runs before the first mail leaves. */
  readonly prepare?: () => Promise<unknown>;
}

const count = (mails: readonly Mail[], ...statuses: Mail['status'][]): number =>
  mails.filter(({ status }) => statuses.includes(status)).length;

function formatCommand({ community, out, books = out }: BooksOptions, words: readonly string[]): string {
  const folder = books === undefined ? [] : ['--books', books];
  return ['wattmesh', 'billing', ...words, '--community', community, ...folder, '--confirm']
    .map(shellWord)
    .join(' ');
}

/** Throws CONFIG_INVALID, BILLING_MAIL. */
export async function runMailing<T extends Mail>(
  args: BooksOptions & { confirm: boolean },
  { source, books, mails, isRepeat, table, describe, listResumptions, prepare }: Mailing<T>,
): Promise<void> {
  const { json, confirm } = args;
  const print = (dryRun: boolean, shown: readonly T[], verdict: string) =>
    printResult(json, { dryRun, mails: shown.map(describe) }, () => [...table(shown), verdict]);

  const ready = count(mails, 'ready');
  if (ready === 0) return print(!confirm, mails, 'There is nothing to send.');

  const { host } = mailSettings(source);
  const isAsked = !confirm && canAsk(json);
  if (isAsked) table(mails).forEach(printLine);
  if (!(isAsked ? await askYesNo(`Send ${ready} mail(s)?`) : confirm))
    return print(
      true,
      mails,
      `Dry run: nothing was sent. To send ${ready} mail(s) through ${host}, add --confirm.`,
    );

  await prepare?.();
  const results = await sendMails(source, mails, { password: process.env.WATTMESH_SMTP_PASSWORD, isRepeat });
  // A month that was mailed is no trial.
  markBooks(books);
  print(false, results, `Sent ${count(results, 'sent')} mail(s).`);

  const last = results.find(endsRun);
  if (last !== undefined && count(results, 'ready') > 0) {
    const unsent = results.filter(({ status }) => status === 'ready' || status === 'failed');
    const commands = listResumptions(unsent).map((words) => formatCommand(args, words));
    const doubt = last.status === 'unknown' ? `, and the mail to ${last.to} ${STATUS.unknown}` : '';
    throw new WattmeshError({
      code: 'BILLING_MAIL',
      message: `the mail server takes no more for now (${last.error})${doubt}; ${unsent.length} mail(s) are left`,
      remedy: `go on later, and nobody gets a mail twice: ${commands.join('; ')}`,
    });
  }

  const left = count(results, 'failed', 'unknown', 'bad-address');
  if (left === 0) return;
  throw new WattmeshError({
    code: 'BILLING_MAIL',
    message: `${left} document(s) were not sent, or not confirmed by the server`,
    remedy: 'remove the causes listed above and repeat the command; nobody gets a mail twice',
  });
}
