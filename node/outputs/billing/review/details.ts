/** What is new in a member's entry: its membership, bank account, meters and own terms. */
import { bareMeterKey } from '../../../inputs/community/file/billing-schema.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { centsText } from '../cents.ts';
import { grossCents, type Invoice, isCancellation } from '../model/invoice.ts';
import { type Change, type Comparison, labelChanges, labelDoubts } from './comparison.ts';

const listNames = (some: readonly Comparison[]): string => listOf(some.map(({ member }) => member.name));

export function reviewMembership({ invoice, last, history }: Comparison): Change[] {
  const { from, to, isFinal, corrects, recipient, openingCents } = invoice;
  if (isCancellation(invoice)) return labelChanges('membership', ['is no longer billed for this month']);

  const formerName = history.at(-1)?.recipient.name ?? recipient.name;
  return labelChanges('membership', [
    last === undefined && `is new from ${from}`,
    corrects === null
      ? isFinal && `leaves on ${to}`
      : last && (last.from !== from || last.to !== to) && `is now billed from ${from} to ${to}`,
    formerName !== recipient.name && `was called "${formerName}"`,
    openingCents !== undefined && `has an opening balance of ${centsText(openingCents)}`,
  ]);
}

/** One person may pay for several members, as their `accountHolder`. */
export function reviewAccount(
  { member, invoice, history }: Comparison,
  others: readonly Comparison[],
): Change[] {
  const holder = ({ accountHolder, name }: MemberSection) => accountHolder ?? name;
  const strangers = others.filter((other) => holder(other.member) !== holder(member));

  const { iban } = invoice.recipient;
  const former = history.at(-1)?.recipient;
  const isNewIban = iban !== former?.iban;
  const owners = strangers.filter((other) =>
    [other.invoice, other.history.at(-1)].some((own) => iban !== null && own?.recipient.iban === iban),
  );

  // Only a direct debit states its mandate.
  const mandate = invoice.mandate?.id;
  const formerMandate = history.findLast((own) => own.mandate)?.mandate?.id;
  const isNewMandate = mandate !== undefined && mandate !== formerMandate;
  const signers = strangers.filter((other) => other.member.mandate?.id === mandate);
  const lastDebt = history.findLast(({ settledBy }) => settledBy === 'debit' || settledBy === 'transfer');

  const changes = labelChanges('account', [
    isNewIban && former && `its IBAN changes from ${former.iban ?? 'none'} to ${iban ?? 'none'}`,
    isNewMandate && lastDebt && `is debited under the new mandate ${mandate}`,
    invoice.settledBy === 'transfer' &&
      lastDebt?.settledBy === 'debit' &&
      !member.mandate &&
      'no longer has a mandate',
  ]);
  const doubts = labelDoubts('account', [
    isNewIban && owners.length > 0 && `has the IBAN of ${listNames(owners)}`,
    isNewMandate && signers.length > 0 && `has the mandate of ${listNames(signers)}`,
  ]);
  return [...changes, ...doubts];
}

const isSameMeter = (a: string, b: string): boolean => bareMeterKey(a) === bareMeterKey(b);

const hasMeter = (invoice: Invoice | undefined, meter: string): boolean =>
  invoice?.meters.some((own) => isSameMeter(own, meter)) ?? false;

export function reviewMeters({ member, invoice, last }: Comparison, others: readonly Comparison[]): Change[] {
  const gained = invoice.meters
    .filter((meter) => !hasMeter(last, meter))
    .flatMap((meter) => {
      const owners = others.filter((other) => hasMeter(other.last, meter));
      if (owners.length === 0) return labelChanges('meters', [last && `has the new meter ${meter}`]);

      // A move has a date. Without one, two entries may have been mixed up.
      const isDated =
        member.meterDates?.some((own) => isSameMeter(own.meter, meter)) ||
        (last === undefined && member.joined !== undefined) ||
        owners.every((owner) => owner.member.left !== undefined);
      return labelChanges('meters', [`takes meter ${meter} from ${listNames(owners)}`], !isDated);
    });

  // A meter that ended within the month before is no news.
  const hadEnded = (meter: string) =>
    last!.meterDates?.some(
      (own) => isSameMeter(own.meter, meter) && own.to !== undefined && own.to < invoice.from,
    );
  const lost = (last?.meters ?? [])
    .filter((meter) => !hasMeter(invoice, meter) && !hadEnded(meter))
    .map((meter) => `no longer has meter ${meter}`);
  return [...gained, ...labelChanges('meters', lost)];
}

const describeCharges = (invoice: Invoice | undefined): string[] =>
  (invoice?.lines ?? [])
    .filter(({ kind }) => kind === 'charge')
    .map((line) => `has a one-off amount of ${centsText(grossCents([line]))} ("${line.text}")`);

export const reviewCharges = ({ invoice, last }: Comparison): Change[] =>
  labelChanges(
    'amount',
    describeCharges(invoice).filter((text) => !describeCharges(last).includes(text)),
  );
