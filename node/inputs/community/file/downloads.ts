/** Finds members' meters in a folder of downloads. */
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { foldName } from '../../meter-exports/file-names.ts';
import { type FoundMeter, findFolderMeters } from '../../meter-exports/folder.ts';
import type { MeterChoice } from '../../meter-exports/meter-choices.ts';
import { CHANNELS } from '../../meter-exports/series.ts';
import { dropLeadingZeros } from '../../tables/shown-numbers.ts';
import { meterKey, metersIn } from './billing-schema.ts';
import { readAt, readerOf, type Warn } from './measurements.ts';
import type { MemberSection } from './member-schema.ts';
import type { CommunitySource } from './read.ts';
import { findSavedMeter, listAnswers, nameNamedMeter } from './saved-meters.ts';

export type KeyedMeter = FoundMeter & { readonly keys: ReadonlySet<string>; readonly isClaimed: boolean };

/** Later than any meter's end, so that a member holds only its meters without an end date in it. */
const FAR_FUTURE_MONTH = '9999-12';

/** A download that states no id is known by its file or folder name, or by an id within the file name. */
function listKeys({ id, name, member, flows }: FoundMeter): Set<string> {
  if (id !== '') return new Set([meterKey(id)]);
  const words = flows
    .flatMap(({ source }) => [source.file].flat())
    .flatMap((file) => basename(file).split(/[^\p{L}\d]+/u));
  return new Set([name, member ?? name, ...words.filter((word) => word.length >= 6)].map(meterKey));
}

/** `listed` are the ids and names by which members look for their meters. */
export function keyMeters(meters: readonly FoundMeter[], listed: readonly string[]): KeyedMeter[] {
  const claimed = new Set(listed.map(meterKey));
  return meters.map((meter) => {
    const keys = listKeys(meter);
    return { ...meter, keys, isClaimed: [...keys].some((key) => claimed.has(key)) };
  });
}

/** The downloads of a meter or, without an id, of a member's name. Several contradict each other. */
export function matchMeters(
  meters: readonly KeyedMeter[],
  member: string,
  id: string | undefined,
): KeyedMeter[] {
  const key = id && meterKey(id);
  const exact = meters.filter((meter) =>
    key === undefined ? [meter.name, meter.member].includes(member) : meter.keys.has(key),
  );

  // "flat-2026-11.csv" is a download of "flat" too, unless its full name is that of a member's meter.
  const stem = `/${id ?? member}`.toLowerCase();
  const dated = meters.filter((meter) => meter.id === '' && !meter.isClaimed && meter.fileKey.endsWith(stem));
  if (exact.length + dated.length > 0) return [...new Set([...exact, ...dated])];
  if (key === undefined) return meters.filter(({ name }) => foldName(name) === foldName(member));

  // A spreadsheet may show 0017 for a meter that its download calls 17, or the reverse.
  const bare = dropLeadingZeros(key);
  return meters.filter(
    ({ id: own, isClaimed, keys, fileKey }) =>
      !isClaimed &&
      ([...keys].some((other) => dropLeadingZeros(other) === bare) ||
        (own === '' && fileKey.endsWith(`/${bare}`))),
  );
}

/** A study has no moves, so a home would count once for each of its tenants. */
function dropPredecessors(source: CommunitySource, warn: Warn): CommunitySource {
  const all = source.file.members;
  const listIds = ({ meter = [] }: MemberSection) => [meter].flat().map(meterKey);
  const members = all.filter((member) => {
    const { name, left } = member;
    const next =
      left &&
      all.find(
        (other) => left < (other.joined ?? '') && listIds(other).some((id) => listIds(member).includes(id)),
      );
    if (next) warn(`"${name}" is left out, because "${next.name}" has taken over its meter`);
    return !next;
  });

  // An error must point at the member's place in the file, not in the shortened list.
  const fail: CommunitySource['fail'] = (keyPath, ...text) => {
    const [section, index, ...rest] = keyPath;
    const isOfMember = section === 'members' && typeof index === 'number';
    return source.fail(isOfMember ? [section, all.indexOf(members[index]!), ...rest] : keyPath, ...text);
  };
  return { ...source, file: { ...source.file, members }, fail };
}

/** The entries with which a member reads a download in the same way once it names the files. */
function listNamedChoices(
  entry: MemberSection,
  { id }: FoundMeter,
  flows: FoundMeter['flows'],
  folder: string,
): MeterChoice[] {
  const meter = nameNamedMeter(entry, [id]) ?? entry.name;
  const paths = new Set(
    flows.flatMap(({ source }) => source.file).map((file) => resolve(folder, file).replaceAll(sep, '/')),
  );
  return (flows[0]?.source.choices ?? []).flatMap((choice) =>
    (choice.files === undefined ? [...paths] : [choice.files]).map((files) => ({ ...choice, meter, files })),
  );
}

/** For studies: members that name no files get those of their meters in `readings`. Throws PROFILE_FILE_*. */
export function attachDownloads(given: CommunitySource, warn: Warn): CommunitySource {
  const folder = given.readings;
  if (folder === undefined) return given;

  const source = dropPredecessors(given, warn);
  const listed = source.file.members.flatMap(({ meter, name }) => meter ?? name);
  const found = readAt(source, ['readings'], () =>
    findFolderMeters(folder, readerOf(source, folder), { listed }),
  );
  for (const { message, remedy } of found.leftOut) warn(`left out: ${message}; ${remedy}`);
  const meters = keyMeters(found.meters, listed);

  const meterChoices = [...(source.file.meterChoices ?? [])];
  const members = source.file.members.map((entry) => {
    const { name, meter, home } = entry;
    if (CHANNELS.some((channel) => entry[channel]?.file !== undefined)) return entry;

    // A study has no meter changes, so it takes the meters that the member keeps. Without an id, the name is matched.
    const isNamed = meter === undefined;
    const ids = isNamed ? [undefined] : metersIn(entry, FAR_FUTURE_MONTH);
    const flows = ids.flatMap((id) => {
      const own = matchMeters(meters, name, id);
      if (own.length === 0 && (id !== undefined || home === undefined))
        warn(`${folder} has no download of "${id ?? name}"; without any, "${name}" is a synthetic home`);
      const answers = listAnswers(findSavedMeter(source.file, id ?? name));
      return own.flatMap((download) => {
        const { flows: read } = download.apply(answers);
        meterChoices.push(...listNamedChoices(entry, download, read, folder));
        return read;
      });
    });

    const member = { ...entry };
    const isAtGrid = (channel: string) => channel === 'import' || channel === 'export';
    for (const { channel, source: found } of flows) {
      const { choices: _, ...data } = found;
      const file = [data.file].flat().map((own) => relative(dirname(source.path), join(folder, own)));
      if (member[channel]?.file || (channel === 'load' && flows.some((flow) => isAtGrid(flow.channel))))
        warn(
          `${file[0]} is left out: a study takes one meter per direction of "${name}"; list the other as a member`,
        );
      else member[channel] = { ...entry[channel], ...data, file };
    }
    return member;
  });
  return { ...source, file: { ...source.file, members, ...(meterChoices.length > 0 && { meterChoices }) } };
}
