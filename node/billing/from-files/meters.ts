/** Finds each member's meter data: in the files that the community file names, or in a folder of downloads. */
import { basename } from 'node:path';
import { meterKey } from '../../community/file/billing-schema.ts';
import { readerOf, readMeasurements, type Warn } from '../../community/file/measurements.ts';
import type { MemberSection } from '../../community/file/member-schema.ts';
import type { CommunitySource } from '../../community/file/read.ts';
import type { Allocation } from '../../meter-exports/allocation.ts';
import { type FoundMeter, findFolderMeters } from '../../meter-exports/folder.ts';
import type { Channel, Series } from '../../meter-exports/series.ts';
import { WattmeshError } from '../../util/errors.ts';

export interface Flow {
  readonly channel: Channel;
  /** Undefined if the data that the member should have were not found. */
  readonly series: Series | undefined;
  readonly allocation: Allocation | undefined;
  /** The meter's id, or ''. */
  readonly meter: string;
}

interface MemberFlows {
  /** By position in the community file. */
  readonly byMember: Map<number, Flow[]>;
  /** Files that cannot be read. Each could be a member's feed-in. */
  readonly errors: string[];
}

const absent = (channel: Channel, meter = ''): Flow => ({
  channel,
  series: undefined,
  allocation: undefined,
  meter,
});
const idsOf = ({ meter = [] }: MemberSection): string[] => [meter].flat();

/** Studies add synthetic loads, roofs and batteries to the data. None of these may reach an invoice. */
function checkMeasured(source: CommunitySource, index: number, flows: readonly Flow[]): void {
  const { load, pv, battery } = source.file.members[index]!;
  const has = (channel: Channel) => flows.some((flow) => flow.channel === channel);
  if (has('import') || has('export')) return;
  const problem = [
    flows.length === 0 && 'has no meter data',
    !has('load') && load !== null && 'has PV data but no measured load',
    !has('pv') && (pv?.kwp ?? 0) > 0 && 'has a PV system without measured data',
    battery !== undefined && 'has a battery, so its load and PV do not give the flow at its meter',
  ].find((reason) => reason !== false);
  if (problem === undefined) return;
  const remedy =
    "name its grid operator's files as import and export, or use --readings FOLDER; a plant without consumption has load: null";
  throw source.fail(['members', index], `${problem}, and only measured energy is billed`, remedy);
}

/** The meter at the grid connection counts; load and PV are used only without it. */
function billable(flows: readonly Flow[]): Flow[] {
  const grid = flows.filter(({ channel }) => channel === 'import' || channel === 'export');
  return grid.length > 0 ? grid : [...flows];
}

/** `billed` holds positions in the file. Throws CONFIG_INVALID, PROFILE_FILE_*. */
export function namedFlows(source: CommunitySource, billed: readonly number[], warn: Warn): MemberFlows {
  // The files of former and future members need not exist.
  const members = source.file.members.map((member, index) =>
    billed.includes(index) ? member : { name: member.name },
  );
  const measurements = readMeasurements({ ...source, file: { ...source.file, members } }, warn);
  const byMember = new Map(
    billed.map((index) => {
      const flows = billable(measurements.filter(({ member }) => member === index));
      checkMeasured(source, index, flows);
      return [index, flows];
    }),
  );
  return { byMember, errors: [] };
}

/** A download that states no id is known by its file or folder name, or by an id within the file name. */
function isKnownAs({ id, name, flows }: FoundMeter, wanted: string): boolean {
  const key = meterKey(wanted);
  if (id !== '') return meterKey(id) === key;
  const words = flows
    .flatMap(({ source }) => [source.file].flat())
    .flatMap((file) => basename(file).split(/[^\p{L}\d]+/u));
  return meterKey(name) === key || words.some((word) => word.length >= 6 && meterKey(word) === key);
}

function findMeter(
  meters: readonly FoundMeter[],
  member: MemberSection,
  id: string | undefined,
): FoundMeter | undefined {
  const found = meters.filter((meter) =>
    id === undefined ? meter.name === member.name : isKnownAs(meter, id),
  );
  if (found.length <= 1) return found[0];
  const files = found.map(({ flows }) => [flows[0]!.source.file].flat()[0]);
  throw new WattmeshError({
    code: 'BILLING_METER',
    message: `${files.join(' and ')} hold different readings for meter "${id}" of "${member.name}"`,
    remedy: 'keep only the valid download in the folder',
  });
}

/**
 * Like `namedFlows`, from a folder. `hasExported` identifies earlier exporters, so that a forgotten feed-in file is
 * missing data. Throws BILLING_METER, PROFILE_FILE_*.
 */
export function folderFlows(
  source: CommunitySource,
  billed: readonly number[],
  { folder, hasExported }: { folder: string; hasExported(member: MemberSection): boolean },
  warn: Warn,
): MemberFlows {
  const reader = readerOf(source, folder);
  const { meters, notices, leftOut } = findFolderMeters(folder, reader, { isExact: true });
  for (const notice of notices) if (!leftOut.some(({ message }) => notice.includes(message))) warn(notice);
  const unused = new Set(meters);
  const flowsOf = (member: MemberSection, id: string | undefined): Flow[] => {
    const meter = findMeter(meters, member, id);
    if (meter === undefined) return [absent('import', id)];
    unused.delete(meter);
    return meter.flows.map(({ channel, series, allocation, needsKwp, source: file }) => ({
      channel,
      series: needsKwp ? reader.series(file, channel, member.pv?.kwp).series : series,
      allocation,
      meter: id ?? meter.id,
    }));
  };
  const byMember = billed.map((index): [number, Flow[]] => {
    const member = source.file.members[index]!;
    const ids = idsOf(member);
    const flows = billable((ids.length > 0 ? ids : [undefined]).flatMap((id) => flowsOf(member, id)));
    checkMeasured(source, index, flows);
    const lacks = (...channels: Channel[]) =>
      flows.every(({ channel, series }) => series && !channels.includes(channel));
    if ((member.export || member.pv?.file || hasExported(member)) && lacks('export', 'pv'))
      flows.push(absent('export'));
    if ((member.import || member.load) && lacks('import', 'load')) flows.push(absent('import'));
    return [index, flows];
  });
  for (const { id, name } of unused)
    warn(`meter "${id || name}" in ${folder} is not billed: no member of this month has it as "meter"`);
  const errors = leftOut.map(
    ({ message, remedy }) =>
      `${message}; ${remedy}. If it is no member's electricity, move it out of the folder`,
  );
  return { byMember: new Map(byMember), errors };
}
