/** Finds the entries of `meterChoices` that a member has lost, because it was renamed or has got a `meter`. */
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import { isSameMeter, selectMeterChoices } from '../../../inputs/community/file/saved-meters.ts';
import type { BilledMember } from './checks.ts';

const listIds = ({ flows }: BilledMember): string[] => [
  ...new Set(flows.flatMap(({ saved }) => saved?.id ?? [])),
];

/** Without its factor, a register is billed at a fraction of its energy, and no other check need notice. */
export function describeLostEntries(
  { file, namesakes }: CommunitySource,
  members: readonly BilledMember[],
): string[] {
  const known = [...file.members.flatMap(({ meter, name }) => meter ?? name), ...members.flatMap(listIds)];
  const unused = (file.meterChoices ?? []).filter(({ meter }) => !known.some((id) => isSameMeter(id, meter)));
  if (unused.length === 0) return [];

  return members.flatMap((member) => {
    const { name, account } = member.entry;
    const names = [name, account ?? [], namesakes?.get(name) ?? []].flat();
    const ids = listIds(member);

    // An entry that the user has written again for the present id is not lost.
    const answered = new Set(selectMeterChoices(file, ...ids).flatMap(Object.keys));
    const lost = selectMeterChoices({ meterChoices: unused }, ...names).find((choice) =>
      Object.keys(choice).some((key) => !answered.has(key)),
    );
    if (lost === undefined || ids.length === 0) return [];

    const present = ids.map((id) => `"${id}"`).join(' or ');
    return `"${name}": the entries of "meterChoices" for "${lost.meter}" reach no meter; write ${present} as their "meter", or delete them if they no longer hold`;
  });
}
