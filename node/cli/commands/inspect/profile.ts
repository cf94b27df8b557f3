/** `wattmesh inspect profile`: what a study reads from a meter export. */
import { ProfileReader } from '../../../profiles/reader.ts';
import { FILL_RULE } from '../../../profiles/resample.ts';
import type { ProfileSource } from '../../../profiles/source.ts';
import { summarizeMeters } from '../../../profiles/summary.ts';
import { isPerKwp } from '../../../profiles/units.ts';
import { kwhText } from '../../../reports/format.ts';
import { fieldLines } from '../../../reports/terminal/table.ts';
import { listOf } from '../../../tables/table.ts';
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

/** Throws PROFILE_FILE_MISSING, PROFILE_FILE_INVALID. */
export function inspectProfile(source: ProfileSource, givenZone: string | undefined, json: boolean): void {
  const profile = new ProfileReader({ timeZone: givenZone, optionName: profileFlag }).meters(source);
  const { layout, format, meters, notices } = profile;
  const summary = summarizeMeters(meters);
  if (meters.some(({ channels }) => channels.import?.isDirected === false)) {
    notices.push('The file names no direction and is read as import.');
  }
  if (summary.gaps.some(({ isTotalKnown }) => !isTotalKnown))
    notices.push(`The totals exclude the gaps. ${FILL_RULE}`);
  const timeZone = profile.timeZone ?? givenZone ?? null;
  printResult(json, { layout, format, timeZone, ...summary, notices }, () =>
    fieldLines([
      ['layout', `${layout} (${format})`],
      ['time zone', profile.timeZone ?? 'UTC offset of each timestamp'],
      ...summaryFields(summary),
      ...notices.map((notice): Field => ['notice', notice]),
    ]),
  );
}
