/** The box of a document that says what to pay, and how. */

import { groupedIban } from '../bank/identifiers.ts';
import { sumCents } from '../cents.ts';
import { type Issuer, requestedCents } from '../model/invoice.ts';
import { type Context, type Field, present } from './context.ts';
import { type Drawing, paymentCode } from './drawings.ts';
import type { InvoiceTranslator } from './language.ts';

export interface DueBox {
  readonly headline: string;
  readonly text: string;
  readonly fields: readonly Field[];
  readonly code: Drawing | null;
}

/** Explains how the amount due relates to earlier requests for payment. */
function earlierDemandText({ invoice, speaker: { say, money } }: Context): string {
  const { replaces = [], repeats, corrects, totalCents } = invoice;
  return present([
    replaces.length > 0 &&
      corrects !== null &&
      totalCents !== 0 &&
      say(totalCents > 0 ? 'correctionAdds' : 'correctionCredits', { amount: money(Math.abs(totalCents)) }),
    replaces.length > 0 && say('replaces', { numbers: replaces.join(', ') }),
    repeats !== undefined &&
      say('repeats', { amount: money(repeats.cents), numbers: repeats.numbers.join(', ') }),
  ]).join(' ');
}

export function transferFields(
  { name, iban, bic }: Issuer,
  number: string,
  { say }: InvoiceTranslator,
): Field[] {
  if (iban === null) return [];
  return present<Field>([
    { name: say('payee'), value: name },
    { name: 'IBAN', value: groupedIban(iban) },
    bic && { name: 'BIC', value: bic },
    { name: say('reference'), value: number },
  ]);
}

/** Email is not private, so the middle of a member's account number is masked. */
const maskedIban = (iban: string): string => `${iban.slice(0, 4)} … ${iban.slice(-4)}`;

function bankFields({ issue: { issuer }, invoice, speaker }: Context): Field[] {
  const { say } = speaker;
  const { settledBy, recipient, mandate, number } = invoice;
  if (settledBy === 'transfer') return transferFields(issuer, number, speaker);
  if (settledBy !== 'debit' && settledBy !== 'payout') return [];
  return present<Field>([
    { name: say('yourAccount'), value: maskedIban(recipient.iban!) },
    mandate && { name: say('mandate'), value: mandate.id },
    mandate && { name: say('creditorId'), value: issuer.creditorId! },
  ]);
}

function methodSentences({ issue, invoice, speaker }: Context): string[] {
  const { say, money } = speaker;
  const { settledBy, carried, returnedOrder, isFinal, number, dueCents } = invoice;
  const date = speaker.date(issue.dueDate);
  if (carried === undefined)
    return present<string>([
      say(settledBy === 'credit' && (isFinal || returnedOrder) ? 'finalCredit' : settledBy, { date, number }),
      returnedOrder !== undefined && say('returnedOrder', { number: returnedOrder }),
    ]);

  if (carried.reason === 'minimum') return [say(settledBy)];
  if (carried.reason === 'payout')
    return present<string>([
      settledBy !== 'deferred' && say(settledBy, { date, number }),
      say('awaitsPayout', { amount: money(carried.cents) }),
    ]);

  return present<string>([
    settledBy === 'payout' && say('partPayout', { amount: money(carried.cents - dueCents), date }),
    say(carried.reason === 'debit' ? 'awaitsDebit' : 'awaitsIncentive', { amount: money(-carried.cents) }),
  ]);
}

/** The headline of a debt states only what this document adds to the standing requests. */
function headlineOf({ invoice, speaker: { say, money } }: Context): string {
  const { dueCents, carried } = invoice;
  if (dueCents < 0) return say('toReceive', { amount: money(-dueCents) });

  const cents = carried?.reason === 'minimum' ? dueCents : requestedCents(invoice);
  return cents === 0 ? say('nothing') : say('toPay', { amount: money(cents) });
}

export function dueOf(context: Context): DueBox {
  const { issue, invoice, speaker, isDraft } = context;
  const { say } = speaker;
  const { settledBy, previousCents, payments, repeats } = invoice;
  if (settledBy === 'nothing')
    return { headline: say('nothing'), text: earlierDemandText(context), fields: [], code: null };
  const isTransfer = settledBy === 'transfer';
  const sentences = present<string>([
    ...methodSentences(context),
    isTransfer && !repeats && previousCents > sumCents(payments) && say('deduct'),
    earlierDemandText(context),
  ]);
  const hasCode = isTransfer && !isDraft && issue.issuer.iban !== null && issue.terms.currency === 'EUR';
  return {
    headline: headlineOf(context),
    text: sentences.join(' '),
    fields: bankFields(context),
    code: hasCode ? paymentCode(issue.issuer, invoice, say('scan')) : null,
  };
}
