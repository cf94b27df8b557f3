/** Finds the member that an option or a list of payments names. One text can fit several members. */
import { accountKey, readMemberNumber } from '../../../inputs/community/file/billing-schema.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { balanceCents } from './account.ts';
import { assignMemberIds } from './identity.ts';
import type { Community as BookedCommunity } from './journal.ts';
import { buildLedger, type Ledger, nameAccount } from './ledger.ts';

interface Community extends BookedCommunity {
  /** Default: that of `books`. */
  readonly ledger?: Ledger;
}

/** What a text is to a member. */
type Role = 'name' | 'shared name' | 'former name' | 'number' | 'account' | 'id';

interface Fit {
  readonly key: string;
  readonly role: Role;
}

interface Lookup {
  warn?: ((warning: string) => void) | undefined;
  /** The roles that win over the usual order. */
  readonly preferred?: readonly Role[];
}

const clean = (text: string): string => text.normalize().trim();

const addLedger = ({ source, books, ledger = buildLedger(books) }: Community) => ({ source, books, ledger });

const findListed = ({ source }: Community, key: string): MemberSection | undefined =>
  source.file.members.find((member) => accountKey(member) === key);

function listIdFits(community: Required<Community>, id: string): Fit[] {
  if (!id.startsWith('p-')) return [];

  const invoiced = [...community.ledger.documents.values()].findLast(({ invoice }) => invoice.member === id);
  const key = invoiced?.invoice.account ?? [...assignMemberIds(community)].find(([, own]) => own === id)?.[0];
  return key === undefined ? [] : [{ key, role: 'id' }];
}

/** Scripts rely on this order. */
function listFits(community: Required<Community>, text: string): Fit[] {
  const { source, ledger } = community;
  const match = (role: Role, read: (member: MemberSection) => string | undefined): Fit[] =>
    source.file.members
      .filter((member) => read(member)?.normalize().trim() === text)
      .map((member) => ({ key: accountKey(member), role }));

  const booked = [...ledger.accounts].flatMap(([key, { documents }]): Fit[] => {
    if (key === text) return [{ key, role: 'account' }];

    // Naming an account searches all the others, so the cheap test comes first.
    const mayFit = text.startsWith(documents.at(-1)?.invoice.recipient.name ?? key);
    return mayFit && nameAccount(ledger, key) === text ? [{ key, role: 'former name' }] : [];
  });

  return [
    ...match('name', ({ name }) => name),
    ...match('shared name', ({ name }) => source.namesakes?.get(name)),
    ...match('former name', ({ account }) => account),
    ...match('number', readMemberNumber),
    ...booked,
    ...listIdFits(community, text.toLowerCase()),
    ...match('account', accountKey),
  ];
}

export const namesMember = (community: Community, text: string): boolean =>
  listFits(addLedger(community), clean(text)).length > 0;

/** A text that names this member and no other, for a command that a message suggests. `usual` is tried first. */
export function chooseReference(given: Community, key: string, usual?: string): string {
  const community = addLedger(given);
  const isClear = (text: string | undefined): text is string => {
    const fits = text === undefined ? [] : listFits(community, clean(text));
    return fits.length > 0 && fits.every((fit) => fit.key === key);
  };

  const member = findListed(community, key);
  const named = [usual, member?.name].find(isClear);
  if (named !== undefined) return named;

  // Unlike a name that looks like an id, the id also fits in capitals.
  const id = assignMemberIds(community).get(key) ?? key;
  return [id, member && readMemberNumber(member), key].find(isClear) ?? id.toUpperCase();
}

export const formatUpdateOption = (community: Community, member: MemberSection): string =>
  `--update ${shellWord(chooseReference(community, accountKey(member)))}`;

const nameMember = (community: Required<Community>, key: string): string =>
  findListed(community, key)?.name ?? nameAccount(community.ledger, key);

function offerReferences(community: Required<Community>, fits: readonly Fit[]): string {
  const offers = [...new Set(fits.map(({ key }) => key))].map((key) => {
    const reference = chooseReference(community, key);
    const name = nameMember(community, key);
    return reference === name ? `"${name}"` : `"${reference}" for "${name}"`;
  });
  return `give ${offers.join(', or ')}`;
}

const describeFit = (community: Required<Community>, { key, role }: Fit): string =>
  `the ${role} of "${nameMember(community, key)}"`;

/** Scripts pass on both the `account` and the `name` of a result, so neither can win. */
function refuseClash(community: Required<Community>, text: string, fits: readonly Fit[]): void {
  const owner = fits.find(({ role }) => role === 'account');
  const named = fits.find(({ key, role }) => key !== owner?.key && ['name', 'shared name'].includes(role));
  if (owner === undefined || named === undefined) return;

  const isGone =
    findListed(community, owner.key) === undefined &&
    balanceCents(community.ledger.accounts.get(owner.key)!) === 0;
  if (isGone) return;

  throw usageError(
    `"${text}" is ${describeFit(community, owner)}, and the name of another member`,
    offerReferences(community, [owner, named]),
  );
}

/** The key of the member with this name, number, key or invoice id. Throws USAGE. */
export function resolveReference(given: Community, text: string, { warn, preferred = [] }: Lookup): string {
  const community = addLedger(given);
  const { source } = community;
  const fits = listFits(community, clean(text));

  const [chosen] = [...preferred.flatMap((role) => fits.filter((fit) => fit.role === role)), ...fits];
  if (chosen === undefined)
    throw usageError(
      `${source.membersPath ?? source.path} has no member "${text}"`,
      'give its name, or the number or id on its invoice, such as p-0003',
    );

  if (chosen.role === 'shared name' && !preferred.includes(chosen.role))
    throw usageError(`several members are named "${text}"`, offerReferences(community, fits));
  if (chosen.role !== 'shared name') refuseClash(community, text, fits);

  const rival = fits.find(({ key }) => key !== chosen.key);
  if (rival !== undefined)
    warn?.(
      `"${text}" is taken as ${describeFit(community, chosen)}, but is also ${describeFit(community, rival)}; to be sure, ${offerReferences(community, [chosen, ...fits])}`,
    );
  return chosen.key;
}
