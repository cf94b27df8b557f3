/** Labels the random habits of synthetic homes by what the homes are, so that names and list order change no result. */
import { hasSyntheticLoad } from './added-assets.ts';
import { nameKey } from './fields.ts';
import { describeBuilding } from './homes.ts';
import type { MemberSection } from './member-schema.ts';
import type { CommunityFile } from './schema.ts';

/** Orders homes with the same building: by their equipment, then by their part in each variant. */
function describeMember({ variants = [] }: CommunityFile, member: MemberSection): string {
  const { home, pv, battery, ev, waterHeater, tariff, exportLimitKw, location } = member;
  const isMember = (name: string) => nameKey(name) === nameKey(member.name);
  const parts = variants.map(({ changeMembers = [], removeMembers = [], owners = {} }) => [
    changeMembers.filter(({ name }) => isMember(name)).map(({ name: _name, ...change }) => change),
    removeMembers.some(isMember),
    Object.entries(owners).find(([name]) => isMember(name))?.[1],
  ]);
  return JSON.stringify([home, pv, battery, ev, waterHeater, tariff, exportLimitKw, location, parts]);
}

/**
 * Labels by name, for `members` of today's file or of a variant. Equal homes are numbered, because neighbours do not
 * switch on their kettles together. Today's members keep their labels in every variant.
 */
export function labelHabits(today: CommunityFile, members: readonly MemberSection[]): Map<string, string> {
  const labels = new Map<string, string>();
  const counts = new Map<string, number>();

  for (const group of [today.members, members]) {
    const unlabelled = group
      .filter((member) => hasSyntheticLoad(member) && !labels.has(member.name))
      .map((member) => ({ member, key: describeMember(today, member) }))
      .sort((a, b) => Number(a.key < b.key) - Number(a.key > b.key));

    for (const { member } of unlabelled) {
      const building = Object.values(describeBuilding(member)).join(' ');
      const count = (counts.get(building) ?? 0) + 1;
      counts.set(building, count);
      labels.set(member.name, `home ${building} ${count}`);
    }
  }
  return labels;
}
