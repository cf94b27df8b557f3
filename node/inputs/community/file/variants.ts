/** Applies a variant to a community file. The result is an ordinary community over the same period. */

import { isDeepStrictEqual } from 'node:util';
import { usageError } from '../../../platform/util/usage-error.ts';
import { listOf } from '../../tables/table.ts';
import { loadFeeder } from './feeder.ts';
import { nameKey } from './fields.ts';
import { statedLocation } from './homes.ts';
import { explainIssue, type KeyPath } from './issues.ts';
import { type OpenCommunity, openCommunity, type RunOptions } from './load.ts';
import type { MemberSection } from './member-schema.ts';
import type { LoadedCommunity } from './plan.ts';
import type { CommunitySource } from './read.ts';
import { CommunityFile } from './schema.ts';
import { type MemberChange, TODAY, type Variant } from './variant-schema.ts';

type Fail = CommunitySource['fail'];
type Pv = NonNullable<MemberSection['pv']>;

/** A member of the variant, and the place in the file to which errors in each of its keys point. */
interface Entry {
  readonly member: MemberSection;
  pathOf(key: PropertyKey | undefined): KeyPath;
}

/** A plant or battery that does not exist without the variant. */
export const isNewInstallation = (
  variant: Variant,
  added: NonNullable<Variant['addMembers']>[number],
): boolean => added.isNew ?? (added.load === null && (variant.investment ?? 0) > 0);

/** Whether `pv.kwp` sets the member's PV output, which is then synthetic or measured per kWp. */
const followsKwp = (member: MemberSection, isScaled: boolean): boolean =>
  member.pv?.kwp !== undefined && (member.pv.file === undefined ? member.export === undefined : isScaled);

/** Measured output cannot be resized, so a larger plant becomes an addition. */
function changedPv(member: MemberSection, change: Pv, isScaled: boolean, fail: Fail): Pv {
  const { kwp, addKwp = 0, ...rest } = change;
  const today = member.pv ?? {};
  const hasPlant = member.pv !== undefined || member.export !== undefined;
  if (change.kwp !== undefined && change.addKwp !== undefined) {
    throw fail(['addKwp'], 'cannot be combined with kwp', 'give either the new size or the addition');
  }
  if (rest.file !== undefined) {
    if (!hasPlant && change.addKwp === undefined) return change;
    throw hasPlant
      ? fail(['file'], "would replace the member's own PV", 'remove it, or add the plant as a new member')
      : fail(['addKwp'], 'does not scale the data of a new plant', 'write kwp');
  }
  if (kwp === undefined && change.addKwp === undefined) return { ...today, ...rest };
  const { addKwp: addedToday = 0, ...installed } = today;
  if (followsKwp(member, isScaled))
    return { ...installed, ...rest, kwp: kwp ?? today.kwp! + addedToday + addKwp };
  if (kwp === undefined) return { ...today, ...rest, addKwp: addedToday + addKwp };
  const isUnsized = today.kwp === undefined && (today.file ?? member.export) !== undefined;
  if (isUnsized) {
    const remedy = "write addKwp, or give today's size as pv.kwp of the member";
    throw fail(['kwp'], 'the size of the measured plant is unknown', remedy);
  }
  const extraKwp = kwp - (today.kwp ?? 0);
  if (extraKwp < 0) {
    throw fail(
      ['kwp'],
      `is below the measured plant's ${today.kwp} kWp`,
      'measured output can only be added to',
    );
  }
  return extraKwp === addedToday ? { ...today, ...rest } : { ...today, ...rest, addKwp: extraKwp };
}

function changedMember(
  member: MemberSection,
  change: MemberChange,
  isScaled: boolean,
  fail: Fail,
): MemberSection {
  const { name: _name, ...changes } = change;
  if (Object.keys(changes).length === 0) throw fail([], 'changes nothing', 'add a key such as pv or battery');
  const result: Record<string, unknown> = { ...member };
  for (const [key, value] of Object.entries(changes)) {
    const today = result[key];
    if (value === null) delete result[key];
    else if (key === 'pv') {
      result.pv = changedPv(member, change.pv!, isScaled, (at, ...text) => fail(['pv', ...at], ...text));
    } else if (key === 'tariff' || typeof value !== 'object') result[key] = value;
    else result[key] = { ...(today as object | undefined), ...value };
    if (isDeepStrictEqual(result[key], today)) {
      throw fail([key], `has no effect, because "${member.name}" is like that today`, 'change or remove it');
    }
  }
  return result as MemberSection;
}

function entriesOf({ source, isScaled }: OpenCommunity, variant: Variant, at: KeyPath): Entry[] {
  const { members } = source.file;
  const { changeMembers = [], addMembers = [], removeMembers = [] } = variant;
  const fail: Fail = (path, ...text) => source.fail([...at, ...path], ...text);
  const named = new Set<number>();
  const indexOf = (name: string, path: KeyPath): number => {
    const index = members.findIndex((member) => nameKey(member.name) === nameKey(name));
    if (index < 0)
      throw fail(path, `no member is named "${name}"`, `use one of: ${listOf(members.map((m) => m.name))}`);
    if (named.has(index)) throw fail(path, `"${name}" is changed or removed twice`, 'merge the two entries');
    named.add(index);
    return index;
  };
  const entries: (Entry | null)[] = members.map((member, i) => ({ member, pathOf: () => ['members', i] }));
  for (const [i, name] of removeMembers.entries()) entries[indexOf(name, ['removeMembers', i])] = null;
  for (const [i, change] of changeMembers.entries()) {
    const index = indexOf(change.name, ['changeMembers', i, 'name']);
    const failAt: Fail = (path, ...text) => fail(['changeMembers', i, ...path], ...text);
    entries[index] = {
      member: changedMember(members[index]!, change, isScaled(index), failAt),
      pathOf: (key) =>
        key === undefined || key in change ? [...at, 'changeMembers', i] : ['members', index],
    };
  }
  const added = addMembers.map(({ isNew: _isNew, ...member }, i): Entry => {
    if (members.some(({ name }) => nameKey(name) === nameKey(member.name))) {
      throw fail(
        ['addMembers', i, 'name'],
        `"${member.name}" is a member already`,
        'use changeMembers, or rename it',
      );
    }
    return { member, pathOf: () => [...at, 'addMembers', i] };
  });
  const remaining = [...entries.filter((entry) => entry !== null), ...added];
  if (remaining.length === 0) throw fail(['removeMembers'], 'leaves no member', 'keep at least one');
  return remaining;
}

/** `at` is the variant's place in the file. Errors point to the lines that the user wrote. Throws CONFIG_INVALID. */
function variantSource(open: OpenCommunity, variant: Variant, at: KeyPath): CommunitySource {
  const { source } = open;
  const { variants: _variants, ...today } = source.file;
  if (isDeepStrictEqual(variant.tariff, today.tariff)) {
    throw source.fail([...at, 'tariff'], "has no effect, because it is today's", 'change or remove it');
  }
  const entries = entriesOf(open, variant, at);
  const fail: Fail = (path, ...text) => {
    const [section, index, ...rest] = path;
    if (section === 'members' && typeof index === 'number') {
      return source.fail([...entries[index]!.pathOf(rest[0]), ...rest], ...text);
    }
    return source.fail(section === 'tariff' && variant.tariff ? [...at, ...path] : path, ...text);
  };
  const location = statedLocation(source.file);
  const file = {
    ...today,
    ...(location && { location }),
    name: `${today.name}: ${variant.name}`.slice(0, 200),
    tariff: variant.tariff ?? today.tariff,
    members: entries.map(({ member }) => member),
  };
  const result = CommunityFile.safeParse(file, { reportInput: true });
  if (!result.success) throw fail(...explainIssue(CommunityFile, result.error.issues[0]!));
  return { path: source.path, file: result.data, fail, assumedCity: source.assumedCity };
}

/** Matches the loader's warning that measured data may already include a device, which a variant adds on purpose. */
const ALREADY_INCLUDED = /; remove it if the (meter )?data already include/;

/** Its warnings are those that today's community does not have. Throws as `loadCommunity`. */
export function resolveVariant(open: OpenCommunity, variant: Variant, at: KeyPath): LoadedCommunity {
  const community = open.resolve(variantSource(open, variant, at));
  const isNew = (warning: string) =>
    !open.today.warnings.includes(warning) && !ALREADY_INCLUDED.test(warning);
  const todayNames = open.source.file.members.map(({ name }) => name);
  return { ...community, todayNames, warnings: community.warnings.filter(isNew) };
}

function withFeeder(community: LoadedCommunity, source: CommunitySource): LoadedCommunity {
  const feeder = loadFeeder(source);
  if (feeder === undefined) return community;

  const notes = feeder.notes.map((note) => `feeder: ${note}`);
  return { ...community, feeder, warnings: [...community.warnings, ...notes] };
}

/** With its feeder. Throws USAGE for an unknown name, FEEDER_FILE, and as `loadCommunity`. */
export function loadVariant(given: string | object, name = TODAY, run: RunOptions = {}): LoadedCommunity {
  const open = openCommunity(given, run);
  if (name === TODAY) return withFeeder(open.today, open.source);
  const { variants = [] } = open.source.file;
  const index = variants.findIndex((variant) => nameKey(variant.name) === nameKey(name));
  if (index < 0) {
    const names = [TODAY, ...variants.map((variant) => variant.name)].map((each) => `"${each}"`);
    throw usageError(`${given} has no variant "${name}"`, `use one of: ${names.join(', ')}`);
  }
  const variant = resolveVariant(open, variants[index]!, ['variants', index]);
  const warnings = [...open.today.warnings, ...variant.warnings];
  return withFeeder({ ...variant, warnings }, variantSource(open, variants[index]!, ['variants', index]));
}
