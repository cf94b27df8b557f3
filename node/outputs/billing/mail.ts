/** Mails invoices and reminders. A file in `DIR/sent/` is created before each mail leaves, so a crash never leads to a second one. */
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { domainToASCII } from 'node:url';
import * as z from 'zod';
import { accountKey } from '../../inputs/community/file/billing-schema.ts';
import type { CommunitySource } from '../../inputs/community/file/read.ts';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { type IssuedDocument, orderState } from './books/account.ts';
import { type Books, listInvoices, listIssues } from './books/journal.ts';
import { buildLedger } from './books/ledger.ts';
import { billingError } from './errors.ts';
import { issueFolder } from './invoices/documents.ts';
import { MailServer } from './mail-server.ts';
import { type InvoiceView, viewOf } from './print/view.ts';

export interface Mail {
  readonly view: InvoiceView;
  /** The path of its PDF. */
  readonly attachment: string;
  /** Its file in `DIR/sent/`. */
  readonly marker: string;
  /** Takes the place of the request for payment. */
  readonly note?: string | undefined;
  /** From the community file as it is now. */
  readonly to: string | null;
  /** `unknown`: a run ended before the server's answer. */
  readonly status:
    | 'ready'
    | 'sent'
    | 'already-sent'
    | 'unknown'
    | 'no-address'
    | 'bad-address'
    | 'failed'
    | 'replaced';
  readonly error?: string;
}

export interface InvoiceMail extends Mail, IssuedDocument {
  /** The later document that corrects it or replaces its request for payment. */
  readonly replacedBy: string | null;
}

/** A domain with letters such as ü counts in its ASCII form, in which it is sent. */
function isAddress(text: string): boolean {
  const ascii = text.replace(/(?<=@)[\p{L}\p{M}\d.-]+$/u, (domain) => domainToASCII(domain) || domain);
  return z.email({ pattern: z.regexes.html5Email }).safeParse(ascii).success;
}

export function statusOf(marker: string, to: string | null, isRepeat: boolean): Mail['status'] {
  if (existsSync(marker) && !isRepeat)
    return readFileSync(marker, 'utf8').startsWith('sent') ? 'already-sent' : 'unknown';
  if (to === null) return 'no-address';
  return isAddress(to) ? 'ready' : 'bad-address';
}

/** Every document of a month, corrections included; with `again`, only that number, whether or not it was sent. */
export function mailsOf(
  { file }: CommunitySource,
  books: Books,
  month: string,
  again?: string,
): InvoiceMail[] {
  const addresses = new Map(file.members.map((member) => [accountKey(member), member.email?.trim()]));
  const documents = listInvoices(books);
  const { orders } = buildLedger(books);

  return listIssues(books, month).flatMap((issue) =>
    issue.invoices
      .filter(({ number }) => (again ?? number) === number)
      .map((invoice): InvoiceMail => {
        const { account, number } = invoice;
        const to = addresses.get(account) ?? null;
        const marker = join(books.dir, 'sent', `${number}.txt`);

        // Only the original gives notice of an order that stands.
        const order = orders.get(number);
        const isWithdrawn = order !== undefined && orderState(order) === 'not-executed';
        const correction =
          order && !isWithdrawn ? undefined : documents.find(({ corrects }) => corrects === number);
        const later = correction ?? documents.findLast(({ replaces }) => replaces?.includes(number));
        const isSkipped = correction !== undefined && again === undefined && !existsSync(marker);
        const status = isSkipped ? 'replaced' : statusOf(marker, to, again !== undefined);

        const view = viewOf(issue, invoice);
        const { say } = view.speaker;
        const withdrawal = isWithdrawn ? say('mailWithdrawn') : undefined;
        const note = later ? say('mailReplaced', { number: later.number }) : withdrawal;
        const attachment = join(issueFolder(books.dir, issue), `${number}.pdf`);
        const replacedBy = later?.number ?? null;
        return { issue, invoice, view, attachment, marker, note, to, status, replacedBy };
      }),
  );
}

function messageOf({ view, attachment, note, to }: Mail, sender: string) {
  const { title, period, due, notices, speaker } = view;
  const issuer = view.issuer[0]!;
  const name = view.recipient[0]!;
  const details = [due.headline, due.text, ...due.fields.map((field) => `${field.name}: ${field.value}`)]
    .filter(Boolean)
    .join('\n');

  return {
    from: { name: issuer, address: sender },
    to: { name, address: to! },
    subject: speaker.say('mailSubject', { title, issuer }),
    text: speaker.say('mailBody', { name, period, due: [...notices, note ?? details].join('\n\n'), issuer }),
    attachments: [{ filename: basename(attachment), content: readFileSync(attachment) }],
  };
}

/** Throws CONFIG_INVALID. */
export function mailSettings({ file, fail }: CommunitySource) {
  const { smtp, issuer: { email } = {} } = file.billing ?? {};
  if (smtp === undefined)
    throw fail(['billing', 'smtp'], 'is missing', 'add smtp: {host: "smtp.example.org", user: "..."}');
  if (email === undefined || !isAddress(email))
    throw fail(
      ['billing', 'issuer', 'email'],
      'is missing or not a mail address',
      "set the community's address",
    );
  return { ...smtp, port: smtp.port ?? 587, sender: email };
}

function adviseOnServer({ code, responseCode = 0 }: { code?: string; responseCode?: number }): string {
  if (responseCode >= 400 && responseCode < 500) return 'repeat the command later';

  const check = 'check billing.smtp and WATTMESH_SMTP_PASSWORD';
  return code === 'EAUTH'
    ? `${check}; some providers refuse the usual password, and need an app password or an administrator's permission`
    : check;
}

/** Throws BILLING_MAIL. */
async function connect(
  { host, port, user }: ReturnType<typeof mailSettings>,
  password: string | undefined,
): Promise<MailServer> {
  const failure = (message: string, remedy: string, cause?: unknown) =>
    billingError('BILLING_MAIL', `${message}; nothing was sent`, remedy, cause);
  if (user !== undefined && !password)
    throw failure(`there is no password for ${user}`, 'set WATTMESH_SMTP_PASSWORD');

  const login = user === undefined ? undefined : { user, pass: password! };
  const server = new MailServer({ host, port, login });
  try {
    await server.open();
  } catch (cause) {
    const message = `cannot use the mail server ${host}:${port}: ${(cause as Error).message}`;
    throw failure(message, adviseOnServer(cause as object), cause);
  }
  return server;
}

/** False if another run holds the marker. */
function claim(marker: string, isRepeat: boolean): boolean {
  mkdirSync(dirname(marker), { recursive: true });
  try {
    writeFileAtomic(marker, 'pending\n', { mode: 0o600, exclusive: !isRepeat });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

async function sendMail<T extends Mail>(
  server: MailServer,
  mail: T,
  sender: string,
  isRepeat: boolean,
): Promise<T> {
  const marker = mail.marker;
  const message = messageOf(mail, sender);
  const before = isRepeat && existsSync(marker) ? readFileSync(marker) : null;
  if (!claim(marker, isRepeat)) return { ...mail, status: statusOf(marker, mail.to, false) };

  const delivery = await server.send(message);
  if (delivery.status === 'sent') writeFileAtomic(marker, `sent ${new Date().toISOString()} to ${mail.to}\n`);
  else if (delivery.status !== 'unknown' && before !== null) writeFileAtomic(marker, before);
  else if (delivery.status !== 'unknown') rmSync(marker);

  return { ...mail, ...delivery };
}

/** Whether the run ended at this mail, because the server took no more or did not answer. */
export const endsRun = ({ status, error }: Mail): boolean => error !== undefined && status !== 'failed';

/** Sends the mails that are ready, and returns all with their new status. Throws CONFIG_INVALID, BILLING_MAIL. */
export async function sendMails<T extends Mail>(
  source: CommunitySource,
  mails: readonly T[],
  { password, isRepeat }: { password: string | undefined; isRepeat: boolean },
): Promise<T[]> {
  const settings = mailSettings(source);
  const server = await connect(settings, password);

  const results = [...mails];
  try {
    for (const [index, mail] of mails.entries()) {
      if (mail.status !== 'ready') continue;

      results[index] = await sendMail(server, mail, settings.sender, isRepeat);
      if (endsRun(results[index])) break;
    }
  } finally {
    server.close();
  }
  return results;
}
