/** Finds each member's meter data: in the files that the community file names, or in a folder of downloads. */

import { bareMeterKey, type MeterDates, meterKey } from '../../../inputs/community/file/billing-schema.ts';
import { type KeyedMeter, keyMeters, matchMeters } from '../../../inputs/community/file/downloads.ts';
import { readerOf, readMeasurements, type Warn } from '../../../inputs/community/file/measurements.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import {
  type DirectionGuess,
  directFlows,
  findSavedMeter,
  type SavedMeter,
} from '../../../inputs/community/file/saved-meters.ts';
import type { Allocation } from '../../../inputs/meter-exports/allocation.ts';
import { type FoundMeter, findFolderMeters } from '../../../inputs/meter-exports/folder.ts';
import { isDirectionNotice } from '../../../inputs/meter-exports/guessed-directions.ts';
import type { BillingRules, ProfileReader } from '../../../inputs/meter-exports/reader.ts';
import type { MeterRegister } from '../../../inputs/meter-exports/register-steps.ts';
import {
  type Channel,
  type FileSeries,
  isDrawn,
  overlaps,
  type Period,
  periodOf,
  type Series,
} from '../../../inputs/meter-exports/series.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { withKwh } from '../../reports/format.ts';
import { billingError } from '../errors.ts';
import { isEmpty, measureIn } from '../spans.ts';
import { clipToDays, type MonthMember } from './members.ts';

export interface Flow {
  readonly channel: Channel;
  /** Undefined if the data that the member should have were not found. */
  readonly series: Series | undefined;
  /** What each file gave for `series`. */
  readonly byFile?: readonly FileSeries[];
  /** Its register, and the gaps whose total that gave to `series`. */
  readonly register?: MeterRegister | undefined;
  readonly counted?: readonly Period[] | undefined;
  readonly allocation: Allocation | undefined;
  /** The meter's id, or ''. */
  readonly meter: string;
  /** When the member held the meter within the month. */
  readonly span: Period;
  /** What the community file says about the meter. Absent without `series`. */
  readonly saved?: SavedMeter;
  /** Set if a download of that time states no direction. */
  readonly guess?: DirectionGuess | undefined;
  /** Set if the meter seems to have begun to feed in: the local day and the time of its first energy. */
  readonly exportStart?: { readonly day: string; readonly untilMs: number } | undefined;
}

interface MemberFlows {
  /** In the order of the given members. */
  readonly byMember: Flow[][];
  /** Files that cannot be read. Each could be a member's feed-in. */
  readonly errors: string[];
  /** The downloads of meters that belong to no member. */
  readonly unbilled: Omit<Flow, 'span'>[];
}

/** One month's reading of the files. */
interface MonthReading extends Pick<BillingRules, 'log' | 'noticeLog'> {
  readonly month: string;
  readonly period: Period;
  readonly warn: Warn;
}

/** Such as "import of meter 123". */
export const nameFlow = ({ channel, meter }: Flow): string =>
  meter === '' ? channel : `${channel} of meter ${meter}`;

export const isDraw = ({ channel }: Flow): boolean => isDrawn(channel);

/** The flows of the same meter in the other direction. */
export const listOpposite = (flow: Flow, all: readonly Flow[]): Flow[] =>
  all.filter((other) => other.series && other.saved?.id === flow.saved?.id && isDraw(other) !== isDraw(flow));

export const measureWh = ({ series, span }: Flow): number => measureIn(series, span).wh;

const absent = (channel: Channel, span: Period, meter = ''): Flow => ({
  channel,
  series: undefined,
  allocation: undefined,
  meter,
  span,
});

const readRules = ({ log, noticeLog }: MonthReading, billed: readonly MonthMember[]) => ({
  log,
  noticeLog,
  isStrict: true,
  isQuiet: true,
  knownIds: billed.flatMap(({ kept, entry }) => kept?.meters ?? entry.meter ?? []),
});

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

/** The days of the meter behind a named file; null if the member did not hold it in the month. Throws CONFIG_INVALID. */
function namedDates(
  source: CommunitySource,
  { index, entry, meters }: MonthMember,
  stated: string,
): Omit<MeterDates, 'meter'> | null {
  const ids = [entry.meter ?? []].flat();
  const toKey = new Set(ids.map(bareMeterKey)).size < ids.length ? meterKey : bareMeterKey;
  const isStated = (id: string) => toKey(id) === toKey(stated);
  const held = meters?.find(({ meter }) => isStated(meter));
  if (held !== undefined || meters === null) return held ?? {};
  if (ids.length > 1 && ids.some(isStated)) return null;
  if (ids.length <= 1 || entry.meterDates === undefined) return meters[0] ?? null;

  throw source.fail(
    ['members', index, 'meterDates'],
    "cannot be applied, because the member's files do not state their meters",
    'use --readings FOLDER, with each id in its file name',
  );
}

/** Whether a member's named files are no longer those of the meters that a closed month billed. */
function hasOtherMeters({ kept, entry }: MonthMember, flows: readonly Flow[]): boolean {
  if (kept === undefined || kept.meters.length === 0) return false;
  const billed = kept.meters.map(bareMeterKey);
  const listed = [entry.meter ?? flows.map(({ meter }) => meter)].flat().filter(Boolean).map(bareMeterKey);
  const isAdded = entry.meterDates === undefined && listed.some((id) => !billed.includes(id));
  return flows.length === 0 || isAdded || billed.some((id) => !listed.includes(id));
}

/** Throws CONFIG_INVALID, PROFILE_FILE_*. */
export function namedFlows(
  source: CommunitySource,
  billed: readonly MonthMember[],
  reading: MonthReading,
): MemberFlows {
  const { warn } = reading;

  // The files of former and future members need not exist.
  const members = source.file.members.map((member) =>
    billed.some(({ entry }) => entry === member) ? member : { name: member.name },
  );
  const rules = readRules(reading, billed);
  const measurements = readMeasurements({ ...source, file: { ...source.file, members } }, warn, rules);

  const byMember = billed.map((member) => {
    const { index, entry, span, kept, meters } = member;
    const named = billable(
      measurements.filter((read) => read.member === index).map((read) => ({ ...read, span })),
    );
    checkMeasured(source, index, named);

    const kwpWarning = source.rowNotes?.[index]?.quantities?.['pv.kwp'];
    if (kwpWarning && named.some(({ channel }) => channel === 'pv')) warn(kwpWarning);

    const flows = named.flatMap((flow) => {
      const dates = namedDates(source, member, flow.meter);
      return dates === null ? [] : { ...flow, span: clipToDays(span, dates, source.file.timeZone) };
    });
    if (hasOtherMeters(member, flows))
      throw source.fail(
        ['members', index],
        `names other meters than ${kept!.number} billed (${kept!.meters.join(', ')})`,
        `give their downloads with --readings FOLDER, or accept the change with ${member.formatUpdate()}`,
      );

    // One pair of files cannot hold both a former and a new meter.
    const isDated = entry.meterDates !== undefined && [entry.meter].flat().length > 1;
    const unread = (isDated ? (meters ?? []) : [])
      .filter(({ meter }) => !flows.some((flow) => meterKey(flow.meter) === meterKey(meter)))
      .map((dates) => absent('import', clipToDays(span, dates, source.file.timeZone), dates.meter));
    return [...flows, ...unread].filter((flow) => !isEmpty(flow.span));
  });
  return { byMember, errors: [], unbilled: [] };
}

/** The files of one meter's versions that cover the same times. */
function listRivalFiles(reader: ProfileReader, versions: readonly FoundMeter[]): string[] {
  const files = versions.flatMap(({ flows }, version) =>
    flows.flatMap(({ source, channel }) =>
      [source.file].flat().map((file) => {
        const { series } = reader.series({ ...source, file }, channel, 1);
        return { file, version, ...periodOf(series) };
      }),
    ),
  );
  const rivals = files.filter((one) =>
    files.some((other) => other.version !== one.version && overlaps(other, one)),
  );
  return [...new Set((rivals.length > 0 ? rivals : files).map(({ file }) => file))];
}

function findMeter(
  reader: ProfileReader,
  meters: readonly KeyedMeter[],
  member: MemberSection,
  id: string | undefined,
): KeyedMeter | undefined {
  const found = matchMeters(meters, member.name, id);
  if (found.length <= 1) return found[0];
  throw billingError(
    'BILLING_METER',
    `${listRivalFiles(reader, found).join(' and ')} hold different readings for meter "${id ?? member.name}" of "${member.name}"`,
    'keep only the valid download in the folder',
  );
}

/** Data per kWp are scaled by the plant in their own row of a spreadsheet, not by the member's total. */
function findKwp({ file, rowNotes }: CommunitySource, member: MemberSection, id = ''): number | undefined {
  return rowNotes?.[file.members.indexOf(member)]?.kwpByMeter?.get(meterKey(id)) ?? member.pv?.kwp;
}

/** A browser numbers downloads of one name in the order in which they come. */
const isNameless = (meter: FoundMeter, all: readonly FoundMeter[]): boolean =>
  meter.id === '' &&
  meter.fileKey !== '' &&
  all.some((other) => other !== meter && other.fileKey === meter.fileKey);

/** Warns of a meter that no member has, if it has energy in the month. The folder keeps former members' downloads. */
function warnOfUnbilled(
  { id, name, flows }: FoundMeter,
  folder: string,
  { month, period, warn }: MonthReading,
): void {
  const amounts = flows.flatMap(({ channel, series }) => {
    const { wh } = measureIn(series, period);
    return wh > 0 ? `${withKwh(wh)} of ${channel}` : [];
  });
  if (amounts.length === 0) return;

  warn(
    `meter "${id || name}" in ${folder} is not billed: it has ${amounts.join(' and ')} in ${month}, but no member of this month has it as "meter"`,
  );
}

/** Like `namedFlows`, from a folder. Throws BILLING_METER, PROFILE_FILE_*. */
export function folderFlows(
  source: CommunitySource,
  billed: readonly MonthMember[],
  folder: string,
  reading: MonthReading,
): MemberFlows {
  const { warn } = reading;
  const listed = [
    ...source.file.members.flatMap(({ meter, name }) => meter ?? name),
    ...billed.flatMap(({ kept }) => kept?.meters ?? []),
  ];
  const reader = readerOf(source, folder, readRules(reading, billed));
  const { meters: inFolder, notices, leftOut } = findFolderMeters(folder, reader, { isExact: true, listed });

  const meters = keyMeters(inFolder, listed);
  const unused = new Set<KeyedMeter>(meters);
  const chosenNotices = new Set<string>();
  const flowsOf = (member: MemberSection, id: string | undefined, span: Period): Flow[] => {
    const meter = findMeter(reader, meters, member, id);
    if (meter === undefined) return [absent('import', span, id)];
    unused.delete(meter);

    const saved = {
      ...findSavedMeter(source.file, id ?? member.name),
      isNameless: isNameless(meter, meters),
    };
    const directed = directFlows(meter, saved, span);
    for (const notice of directed.notices) chosenNotices.add(notice);

    return directed.flows.map((flow) => {
      const { channel, allocation, guess, needsKwp, source: file } = flow;
      const { series, byFile } = needsKwp ? reader.series(file, channel, findKwp(source, member, id)) : flow;
      return { channel, series, byFile, allocation, meter: id ?? meter.id, span, saved, guess };
    });
  };

  // A member whose import goes by its name loses that download once it lists a feed-in meter.
  const hasUnlistedDraw = ({ name }: MemberSection, span: Period) =>
    matchMeters(meters, name, undefined).some(
      (meter) =>
        unused.has(meter) &&
        !meter.isClaimed &&
        meter.flows.some(({ channel, series }) => isDrawn(channel) && measureIn(series, span).wh > 0),
    );

  const byMember = billed.map(({ index, entry, span, meters: held, kept, expects }) => {
    const spans = held?.map((dates) => ({
      id: dates.meter,
      ...clipToDays(span, dates, source.file.timeZone),
    }));
    const wanted = (spans ?? [{ id: undefined, ...span }]).filter((own) => !isEmpty(own));
    if (wanted.length === 0) return [];

    const flows = billable(wanted.flatMap(({ id, ...own }) => flowsOf(entry, id, own)));
    checkMeasured(source, index, flows);

    // If all the billed energy is there, a direction was corrected, and no download is missing.
    if (kept && sumBy(flows, measureWh) === kept.importWh + kept.exportWh) return flows;

    const lacks = (...channels: Channel[]) =>
      flows.every(({ channel, series }) => series && !channels.includes(channel));
    if (expects.export && lacks('export', 'pv')) flows.push(absent('export', span));
    const expectsImport = expects.import || (held !== null && hasUnlistedDraw(entry, span));
    if (expectsImport && lacks('import', 'load')) flows.push(absent('import', span));
    return flows;
  });

  // A meter's entries may settle a notice. A file that is left out is an error, and a guessed direction a question.
  const replaced = new Set(meters.flatMap((meter) => (unused.has(meter) ? [] : meter.notices)));
  for (const notice of new Set(notices).difference(replaced).union(chosenNotices)) {
    if (!isDirectionNotice(notice) && !leftOut.some(({ message }) => notice.includes(message))) warn(notice);
  }

  const dated = source.file.members.flatMap(({ meterDates = [] }) => meterDates);
  for (const found of unused) {
    if (!dated.some(({ meter }) => found.keys.has(meterKey(meter)))) warnOfUnbilled(found, folder, reading);
  }
  const errors = leftOut.map(
    ({ message, remedy }) =>
      `${message}; ${remedy}. If it is no member's electricity, move it out of the folder`,
  );
  const unbilled = [...unused].flatMap(({ id, flows }) => flows.map((flow) => ({ ...flow, meter: id })));
  return { byMember, errors, unbilled };
}
