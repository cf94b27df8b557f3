/** `wattmesh inspect profile`: shows how a study parses a meter export. */
import { basename } from 'node:path';
import { patternFor } from '../../../inputs/meter-exports/choices.ts';
import { columnLines, stampText } from '../../../inputs/meter-exports/column-uses.ts';
import { checkPlausibility, findingText } from '../../../inputs/meter-exports/plausibility.ts';
import { ProfileReader } from '../../../inputs/meter-exports/reader.ts';
import { FILL_RULE } from '../../../inputs/meter-exports/resample.ts';
import type { ProfileSource } from '../../../inputs/meter-exports/source.ts';
import { summarizeMeters } from '../../../inputs/meter-exports/summary.ts';
import { isPerKwp } from '../../../inputs/meter-exports/units.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { kwhText } from '../../../outputs/reports/format.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { printResult } from '../../output.ts';
import { profileFlag } from '../../profile-options.ts';

const MAX_GAPS_SHOWN = 10;

type Field = readonly [string, string];

function summaryFields(summary: ReturnType<typeof summarizeMeters>): Field[] {
  const { gaps, resolutions, series } = summary;
  const more = gaps.length > MAX_GAPS_SHOWN ? ' (--json lists all)' : '';
  return [
    ['period', `${summary.firstStart} to ${summary.lastEnd}`],
    [
      'intervals',
      resolutions.map(({ count, minutes }) => `${count} x ${Number(minutes.toFixed(2))} min`).join(', '),
    ],
    ['import', `${kwhText(summary.importWh)} kWh`],
    ['export', `${kwhText(summary.exportWh)} kWh`],
    ...series.map(
      ({ meter, channel, wh, unit, columns }, i): Field => [
        i === 0 ? 'series' : '',
        `${meter} ${channel}: ${kwhText(wh)} kWh${isPerKwp(unit) ? '/kWp' : ''} from ${listOf(columns)} in ${unit}`.trim(),
      ],
    ),
    ...summary.allocations.map(
      ({ meter, flow, wh, count }, i): Field => [
        i === 0 ? 'allocation' : '',
        `${meter} ${flow}: ${kwhText(wh)} kWh in ${count} intervals`.trim(),
      ],
    ),
    ['gaps', gaps.length === 0 ? 'none' : `${gaps.length}${more}`],
    ...gaps
      .slice(0, MAX_GAPS_SHOWN)
      .map(
        ({ meter, channel, start, end, isTotalKnown }): Field => [
          '',
          `${meter} ${channel}: ${start} to ${end}${isTotalKnown ? " (the register's increase is spread evenly)" : ''}`.trim(),
        ],
      ),
  ];
}

interface InspectOptions {
  readonly timeZone?: string | undefined;
  readonly community?: string | undefined;
  readonly json: boolean;
}

/**
 * The options of this run as an entry of a community file's `fileChoices`. Files of one layout can differ in their
 * direction, meter or sheet, so with these the entry also names the file.
 */
function savedChoice(
  { file, ...options }: ProfileSource,
  layout: string,
  timeZone: string | undefined,
): Field[] {
  if (Object.values(options).every((value) => value === undefined)) return [];

  const isOwn = (options.direction ?? options.meter ?? options.sheet) !== undefined;
  const files = isOwn ? patternFor(basename(String(file))) : undefined;
  const entries = Object.entries({ files, layout, ...options, timeZone })
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
  return [['to keep', `add to the community file: fileChoices: [{ ${entries.join(', ')} }]`]];
}

/** Throws CONFIG_INVALID, PROFILE_FILE_MISSING, PROFILE_FILE_INVALID. */
export async function inspectProfile(source: ProfileSource, options: InspectOptions): Promise<void> {
  const community =
    options.community === undefined
      ? undefined
      : (await import('../../../inputs/community/file/read.ts')).readCommunityFile(options.community).file;
  const givenZone = options.timeZone ?? community?.timeZone;
  const reader = new ProfileReader({
    timeZone: givenZone,
    isCommunityZone: options.timeZone === undefined,
    choices: community?.fileChoices,
    optionName: profileFlag,
  });
  const profile = reader.meters(source);
  const { layout, format, meters, stamp, columns, notices } = profile;
  const summary = summarizeMeters(meters);
  if (meters.some(({ channels }) => channels.import?.isDirected === false)) {
    notices.push('The file names no direction and is read as import; --direction changes that.');
  }
  if (summary.gaps.some(({ isTotalKnown }) => !isTotalKnown))
    notices.push(`The totals exclude the gaps. ${FILL_RULE}`);
  const members = meters.map(({ id, channels }) => ({
    name: id || basename(String(source.file)),
    flows: Object.fromEntries(Object.entries(channels).map(([channel, { series }]) => [channel, series])),
  }));
  const findings = checkPlausibility(members, profile.localZone);
  const timeZone = profile.timeZone ?? givenZone ?? null;
  printResult(options.json, { layout, format, timeZone, ...summary, stamp, columns, findings, notices }, () =>
    fieldLines([
      ['layout', `${layout} (${format})`],
      ['time zone', profile.timeZone ?? 'UTC offset of each timestamp'],
      ['timestamps', stampText(stamp)],
      ...summaryFields(summary),
      ...columnLines(columns).map((line, i): Field => [i === 0 ? 'columns' : '', line]),
      ...notices.map((notice): Field => ['notice', notice]),
      ...findings.map((finding): Field => ['warning', findingText(finding)]),
      ...savedChoice(
        source,
        profile.layoutName,
        profile.timeZone === options.timeZone ? options.timeZone : undefined,
      ),
    ]),
  );
}
