/** The issuer and recipients of invoices, with their bank details checked. */
import type { BookedMember } from '../../../inputs/community/file/billing-schema.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import { validCreditorId, validIban } from '../bank/identifiers.ts';
import type { Issuer, Party } from '../model/invoice.ts';

const addressLines = (address: string | string[] = []): string[] => [address].flat();

/** Throws CONFIG_INVALID for a wrong IBAN or creditor identifier, which every invoice would print. */
export function readIssuer({ file, fail }: CommunitySource): Issuer {
  const { name = file.name, address, vatId, email, bic, ...given } = file.billing?.issuer ?? {};

  const readIdentifier = (key: 'iban' | 'creditorId', validate: (text: string) => string | null) => {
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
    iban: readIdentifier('iban', validIban),
    bic: bic ?? null,
    creditorId: readIdentifier('creditorId', validCreditorId),
  };
}

export function readRecipient(member: MemberSection & BookedMember): Party {
  const { name, ownName = name, company, address, vatId, iban } = member;
  const addsCompany = company !== undefined && ![ownName, ...addressLines(address)].includes(company);

  return {
    name: ownName,
    ...(addsCompany && { company }),
    address: addressLines(address),
    vatId: vatId ?? null,
    iban: iban === undefined ? null : validIban(iban),
  };
}
