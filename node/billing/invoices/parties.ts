/** The issuer and recipients of invoices, with their bank details checked. */
import type { MemberSection } from '../../community/file/member-schema.ts';
import type { CommunitySource } from '../../community/file/read.ts';
import { validCreditorId, validIban } from '../bank/identifiers.ts';
import type { Invoice, Issuer, Party } from './invoice.ts';

const addressLines = (address: string | string[] = []): string[] => [address].flat();

/** Throws CONFIG_INVALID for a wrong IBAN or creditor identifier, which every invoice would print. */
export function issuerOf({ file, fail }: CommunitySource): Issuer {
  const { name = file.name, address, vatId, email, bic, ...given } = file.billing?.issuer ?? {};
  const checked = (key: 'iban' | 'creditorId', validate: (text: string) => string | null) => {
    const text = given[key];
    if (text === undefined) return null;
    const valid = validate(text);
    if (valid !== null) return valid;
    throw fail(
      ['billing', 'issuer', key],
      `"${text}" has a wrong length or check digits`,
      'copy it from a bank document',
    );
  };
  return {
    name,
    address: addressLines(address),
    vatId: vatId ?? null,
    email: email ?? null,
    iban: checked('iban', validIban),
    bic: bic ?? null,
    creditorId: checked('creditorId', validCreditorId),
  };
}

export function recipientOf({ name, address, vatId, iban }: MemberSection): Party {
  return {
    name,
    address: addressLines(address),
    vatId: vatId ?? null,
    iban: iban === undefined ? null : validIban(iban),
  };
}

/** How an amount due is settled, and why not by a SEPA file where the member's entry asks for one. */
export function paymentMethod(
  member: MemberSection,
  dueCents: number,
  { issuer, currency, issueDate }: { issuer: Issuer; currency: string; issueDate: string },
): { settledBy: Invoice['settledBy']; problem: string | null } {
  const { iban, mandate } = member;
  const isDebit = dueCents > 0;
  const [ordered, manual] = isDebit ? (['debit', 'transfer'] as const) : (['payout', 'credit'] as const);
  const fallback = dueCents === 0 ? 'nothing' : manual;
  if (iban !== undefined && validIban(iban) === null)
    return { settledBy: fallback, problem: `the IBAN "${iban}" has a wrong length or check digits` };
  if (dueCents === 0 || (isDebit ? mandate : iban) === undefined)
    return { settledBy: fallback, problem: null };
  const problem = [
    currency !== 'EUR' && `SEPA moves only EUR, not ${currency}`,
    iban === undefined && 'there is a mandate but no iban',
    issuer.iban === null && 'billing.issuer.iban is not set',
    isDebit && issuer.creditorId === null && 'billing.issuer.creditorId is not set',
    isDebit && mandate!.signed > issueDate && 'the mandate is dated after the invoice',
  ].find((reason) => reason !== false);
  return problem === undefined ? { settledBy: ordered, problem: null } : { settledBy: fallback, problem };
}
