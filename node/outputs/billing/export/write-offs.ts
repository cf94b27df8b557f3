/** The VAT that write-offs contain. Whether it can be reclaimed depends on the country, so it is only shown. */
import type { Account, WriteOff } from '../books/account.ts';
import { sumCents } from '../cents.ts';
import type { Invoice } from '../model/invoice.ts';
import { sumVat } from '../model/vat.ts';

/** What a write-off clears of one document at one VAT rate. An opening balance or overpayment has neither. */
interface Part {
  readonly number: string | null;
  readonly vatBps: number | null;
  /** With VAT. */
  readonly cents: number;
  readonly vatCents: number;
}

/** Scales the parts so that they add up to exactly `cents`. */
function scaleParts(parts: readonly Part[], cents: number): Part[] {
  const scaleFirst = (count: number) =>
    Math.round((sumCents(parts.slice(0, count)) * cents) / sumCents(parts));

  return parts.map((part, i) => {
    const scaled = scaleFirst(i + 1) - scaleFirst(i);
    return { ...part, cents: scaled, vatCents: Math.round((part.vatCents * scaled) / part.cents) };
  });
}

/** Lines of the other sign were set off against these, which is as good as a payment. */
function divideByRate({ lines }: Invoice, number: string, cents: number): Part[] {
  const rates = sumVat(lines)
    .map(({ vatBps, netCents, vatCents }) => ({ number, vatBps, cents: netCents + vatCents, vatCents }))
    .filter((rate) => rate.cents * cents > 0);
  return scaleParts(rates, cents);
}

function divideWriteOff({ documents, writtenOffItems }: Account, writeOff: WriteOff): Part[] {
  const [, ...items] = writtenOffItems.get(writeOff.id)!;
  const issued = documents.slice(0, items.length);

  const parts = issued.flatMap(({ issue, invoice }, i) => {
    // The month's latest document states the VAT that was owed in the end.
    const latest = issued.findLast((other) => other.issue.month === issue.month)!;
    return divideByRate(latest.invoice, invoice.number, items[i]!.cents);
  });

  const rest = { number: null, vatBps: null, cents: writeOff.cents - sumCents(parts), vatCents: 0 };
  return [...parts, rest].filter(({ cents }) => cents !== 0);
}

/** A reversal takes back the same share of every part, so a write-off that is fully reversed leaves no VAT. */
export function listWriteOffParts(account: Account, booking: WriteOff): Part[] {
  if (booking.reverses === undefined) return divideWriteOff(account, booking);

  const { writeOffs } = account;
  const earlier = writeOffs
    .slice(0, writeOffs.indexOf(booking))
    .filter(({ id, reverses }) => (reverses ?? id) === booking.reverses);
  const parts = divideWriteOff(account, earlier[0]!);
  const before = scaleParts(parts, sumCents(earlier));

  return scaleParts(parts, sumCents(earlier) + booking.cents).map((part, i) => ({
    ...part,
    cents: part.cents - before[i]!.cents,
    vatCents: part.vatCents - before[i]!.vatCents,
  }));
}
