/** Determines who pays for a variant, and whose bill changes count as its return. */

import { nameKey } from '../../../inputs/community/file/fields.ts';
import type { KeyPath } from '../../../inputs/community/file/issues.ts';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import type { Variant } from '../../../inputs/community/file/variant-schema.ts';
import { isNewInstallation } from '../../../inputs/community/file/variants.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { sum } from '../../../platform/util/sums.ts';
import type { PlanStake } from './types.ts';

export interface Party {
  readonly name: string;
  readonly role: PlanStake['role'];
  /** Share of the investment, running cost and return. Shares sum to 1, or to 0 if there is nothing to own. */
  readonly share: number;
  /** The change of this party's bill goes to the owners. */
  readonly earnsForOwners: boolean;
}

/** Today's members, then the added ones. Throws CONFIG_INVALID for an owner who is not one of them. */
export function partiesOf({ file, fail }: CommunitySource, variant: Variant, at: KeyPath): Party[] {
  const { changeMembers = [], addMembers = [], removeMembers = [], owners } = variant;
  const leaving = new Set(removeMembers.map(nameKey));
  const parties = [
    ...file.members.map(
      ({ name }) => ({ name, role: leaving.has(nameKey(name)) ? 'leaves' : 'member' }) as const,
    ),
    ...addMembers.map(
      (added) => ({ name: added.name, role: isNewInstallation(variant, added) ? 'new' : 'joins' }) as const,
    ),
  ];

  const people = parties.filter(({ role }) => role !== 'new').map(({ name }) => name);
  const changed = changeMembers.map(({ name }) => name);
  const staying = parties.filter(({ role }) => role === 'member' || role === 'joins').map(({ name }) => name);
  const hasStake =
    (variant.investment ?? 0) > 0 ||
    (variant.runningCostPerYear ?? 0) !== 0 ||
    people.length < parties.length;
  const usual =
    changed.length > 0 ? changed : hasStake ? [staying, people].find(({ length }) => length > 0)! : [];

  const weights = new Map<string, number>();
  for (const [name, weight] of owners ? Object.entries(owners) : usual.map((each) => [each, 1] as const)) {
    if (!people.some((each) => nameKey(each) === nameKey(name))) {
      throw fail([...at, 'owners', name], `no member is named "${name}"`, `use one of: ${listOf(people)}`);
    }
    weights.set(nameKey(name), (weights.get(nameKey(name)) ?? 0) + weight);
  }

  const hosts = new Set(
    changeMembers.filter(({ pv, battery }) => owners && (pv || battery)).map(({ name }) => nameKey(name)),
  );
  const whole = sum([...weights.values()]);
  return parties.map(({ name, role }) => ({
    name,
    role,
    share: whole === 0 ? 0 : (weights.get(nameKey(name)) ?? 0) / whole,
    earnsForOwners: role === 'new' || hosts.has(nameKey(name)),
  }));
}

export function ownerNotes(variant: Variant, parties: readonly Party[]): string[] {
  const names = (test: (party: Party) => boolean) =>
    parties
      .filter(test)
      .map(({ name }) => name)
      .join(', ');

  const hosts = names(({ earnsForOwners, role }) => earnsForOwners && role !== 'new');
  const [built, joining, leaving] = (['new', 'joins', 'leaves'] as const).map((role) =>
    names((party) => party.role === role),
  );
  const owners = names(({ share }) => share > 0);
  const hasCosts = (variant.investment ?? 0) > 0 || (variant.runningCostPerYear ?? 0) !== 0;

  return [
    built && `Built by this variant, with its whole result going to the owners: ${built}.`,
    joining &&
      `Joining with the equipment that they have, and counted today with their cost alone: ${joining}.`,
    leaving && `Leaving, and then counted with their cost alone: ${leaving}.`,
    hosts &&
      `The change in the bill of ${hosts} is what the equipment earns, and goes to the owners by their shares.`,
    !variant.owners &&
      (hasCosts || built) &&
      `No owners are given, so equal shares are assumed for: ${owners}.`,
  ].filter((note) => typeof note === 'string' && note !== '') as string[];
}
