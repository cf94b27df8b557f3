/**
 * Hands mails to an SMTP server over one connection, because providers limit logins. It tells a refusal of one mail
 * from one that would meet all later mails, by the SMTP command and the reply's codes.
 */
import { Readable } from 'node:stream';
import MailComposer, { type MailComposerOptions } from 'nodemailer/lib/mail-composer';
import SMTPConnection, { type SMTPError } from 'nodemailer/lib/smtp-connection';

export interface MailAccount {
  readonly host: string;
  readonly port: number;
  readonly login: { user: string; pass: string } | undefined;
}

/**
 * `failed`: the server refused this mail. `ready`: it takes no mail now, and did not take this one. `unknown`: the
 * connection was lost after the mail had begun to leave. No further mail may follow the last two.
 */
export type Delivery = { status: 'sent' } | { status: 'failed' | 'ready' | 'unknown'; error: string };

/**
 * What a failure is about. Three kinds concern either the mail or a limit of the connection or the account: a lasting
 * refusal without a telling code, and a temporary one of the recipient or of the data.
 */
type Cause = 'mail' | 'server' | 'lost' | 'unclear' | 'recipient-deferred' | 'data-deferred';

/** What a connection has done so far. */
type Use = 'nothing' | 'refused' | 'carried';

/** Many servers state a quota by deferring each recipient, so this many in a row end the run. */
const MAX_DEFERRED = 3;
/** Enhanced status codes (RFC 3463) without their class: an address or a mailbox; congestion or too many recipients. */
const ABOUT_MAILBOX = /^\d{3}[ -]\d\.(?:1\.[0-6]|2\.\d+)\b/;
const ABOUT_LIMIT = /^\d{3}[ -]\d\.(?:4\.5|5\.3)\b/;

function findCause({ command, code, response = '', responseCode = 0 }: SMTPError, hasBegun: boolean): Cause {
  // Only a refusal proves that the server has not taken a mail that began to leave.
  if (responseCode < 400 && hasBegun) return 'lost';
  if (responseCode < 400) return command === 'API' && code === 'EENVELOPE' ? 'mail' : 'server';

  if (responseCode === 421 || responseCode === 503 || ABOUT_LIMIT.test(response)) return 'server';
  if (command !== 'RCPT TO' && command !== 'DATA') return 'server';
  if (ABOUT_MAILBOX.test(response)) return 'mail';

  // 552 is temporary for a recipient (RFC 5321, 4.5.3.1.10), and otherwise means that the mail is too large.
  if (command === 'RCPT TO')
    return responseCode < 500 || responseCode === 552 ? 'recipient-deferred' : 'unclear';
  if (responseCode < 500) return 'data-deferred';
  return responseCode === 552 ? 'mail' : 'unclear';
}

/** Servers limit the mails and the errors of one connection, so a new one may take what a used one refuses. */
function mayBeSpent(use: Use, cause: Cause): boolean {
  if (cause === 'mail' || cause === 'lost') return false;
  return use === 'carried' || (use === 'refused' && cause === 'server');
}

/** Runs one operation of the library, which reports a failure by its callback or by an event. */
function perform(
  connection: SMTPConnection,
  start: (done: (error?: Error | null) => void) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const onEnd = () => setImmediate(done, new Error('the server closed the connection'));
    const done = (error?: Error | null) => {
      connection.off('error', done).off('end', onEnd);
      if (error) reject(error);
      else resolve();
    };

    connection.on('error', done).on('end', onEnd);
    start(done);
  });
}

export class MailServer {
  readonly #account: MailAccount;
  #connection: SMTPConnection | null = null;
  #use: Use = 'nothing';
  #hasSent = false;
  /** Recipients that were deferred in a row. */
  #deferred = 0;

  constructor(account: MailAccount) {
    this.#account = account;
  }

  /** Connects and logs in, unless that is done. Encryption is required, except on this computer. */
  async open(): Promise<SMTPConnection> {
    if (this.#connection !== null) return this.#connection;

    const { host, port, login } = this.#account;
    const isLocal = /^(?:localhost|127(?:\.\d+){3}|::1)$/.test(host);
    const connection = new SMTPConnection({
      host,
      port,
      secure: port === 465,
      requireTLS: !isLocal,
      ignoreTLS: isLocal,
      connectionTimeout: 30_000,
      socketTimeout: 120_000,
    });

    // A connection that ends between two mails is replaced for the next one.
    const forget = () => {
      if (this.#connection === connection) this.#connection = null;
    };
    connection.on('error', forget).on('end', forget);

    try {
      await perform(connection, (done) => connection.connect(done));
      if (login !== undefined && connection.allowsAuth)
        await perform(connection, (done) => connection.login(login, done));
    } catch (error) {
      connection.close();
      throw error;
    }

    this.#connection = connection;
    this.#use = 'nothing';
    return connection;
  }

  async send(message: MailComposerOptions): Promise<Delivery> {
    const mail = new MailComposer(message).compile();
    const envelope = mail.getEnvelope();
    const bytes = await mail.build();

    const use = this.#connection === null ? 'nothing' : this.#use;
    let failure = await this.#transmit(envelope, bytes);
    if (failure !== null && mayBeSpent(use, failure.cause)) {
      this.close();
      failure = await this.#transmit(envelope, bytes);
    }

    this.#deferred = failure?.cause === 'recipient-deferred' ? this.#deferred + 1 : 0;
    if (failure === null) return { status: 'sent' };

    const { cause, error } = failure;
    if (cause === 'lost') return { status: 'unknown', error };

    // A later run begins with the deferred mails, and must get past them.
    const isQuota = this.#hasSent && (cause === 'data-deferred' || this.#deferred === MAX_DEFERRED);
    if (cause === 'server' || isQuota) return { status: 'ready', error };

    await this.#reset();
    return { status: 'failed', error };
  }

  close(): void {
    this.#connection?.quit();
    this.#connection?.close();
    this.#connection = null;
  }

  /** Returns null if the server took the mail. */
  async #transmit(
    envelope: Parameters<SMTPConnection['send']>[0],
    bytes: Buffer,
  ): Promise<{ cause: Cause; error: string } | null> {
    // The library reads the mail only after the server has accepted its sender and recipient.
    let hasBegun = false;
    const stream = new Readable({
      read() {
        hasBegun = true;
        this.push(bytes);
        this.push(null);
      },
    });

    try {
      const connection = await this.open();

      // The library notes a refusal in the envelope, where a second attempt would find it.
      await perform(connection, (done) => connection.send({ ...envelope }, stream, done));
    } catch (error) {
      return { cause: findCause(error as SMTPError, hasBegun), error: (error as Error).message };
    }

    this.#use = 'carried';
    this.#hasSent = true;
    return null;
  }

  /** Ends a refused transaction. If the server does not let it, the next mail gets a new connection. */
  async #reset(): Promise<void> {
    const connection = this.#connection;
    if (this.#use === 'nothing') this.#use = 'refused';
    if (connection !== null)
      await perform(connection, (done) => connection.reset(done)).catch(() => this.close());
  }
}
