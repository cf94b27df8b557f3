/** `wattmesh community init`: a community file for a folder of meter exports. */
import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { writeFileAtomic } from '../../../files/atomic-write.ts';
import { type FoundMeter, findFolderMeters } from '../../../profiles/folder.ts';
import { ProfileReader } from '../../../profiles/reader.ts';
import { commonPeriod, FILL_RULE, resample } from '../../../profiles/resample.ts';
import { isoTime, periodOf, periodText, resolutionsOf } from '../../../profiles/series.ts';
import { fieldLines } from '../../../reports/terminal/table.ts';
import { currencySchema, timeZoneSchema } from '../../../tariffs/schema.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { DAY_MS, MINUTE_MS } from '../../../util/time.ts';
import { usageError } from '../../../util/usage-error.ts';
import { printNote, printResult } from '../../output.ts';
import { type ProfileReadOptions, profileFlag, profileReadOptions } from '../../profile-options.ts';
import { communityText, flowText } from './init-template.ts';

interface InitArguments extends ProfileReadOptions {
  readonly from: string;
  readonly timeZone: string;
  readonly currency: string;
  readonly out: string;
  readonly force: boolean;
  readonly json: boolean;
}

const MAX_NOTICES_SHOWN = 20;

function checkArguments({ timeZone, currency, out, force }: InitArguments): void {
  if (!timeZoneSchema.safeParse(timeZone).success) {
    throw usageError(`"${timeZone}" is not a time zone`, 'give a name such as Europe/Rome with --time-zone');
  }
  if (!currencySchema.safeParse(currency).success) {
    throw usageError(
      `"${currency}" is not a currency code`,
      'give a code such as EUR or GBP with --currency',
    );
  }
  if (!force && existsSync(out)) {
    throw usageError(`${out} already exists`, 'choose another file with --out, or replace it with --force');
  }
}

function readFolder(args: InitArguments) {
  const optionName = (key: string) => `${profileFlag(key)} (for all files)`;
  const reader = new ProfileReader({ timeZone: args.timeZone, folder: args.from, optionName });
  try {
    return findFolderMeters(args.from, reader, profileReadOptions(args));
  } catch (error) {
    if (!(error instanceof WattmeshError) || error.code !== 'PROFILE_FILE_INVALID') throw error;
    const { code, message, remedy, details } = error;
    throw new WattmeshError({
      code,
      message,
      details,
      remedy: `${remedy}; or move the file out of the folder`,
    });
  }
}

/** The step is the coarsest resolution, since finer steps would only spread that meter's readings. */
function planSteps(meters: readonly FoundMeter[]) {
  const flows = meters.flatMap(({ name, flows: own }) =>
    own.map((flow) => ({ ...flow, name: `${flow.channel} of "${name}" (${[flow.source.file].flat()[0]})` })),
  );
  const coarsestMs = Math.max(...flows.map(({ series }) => resolutionsOf(series)[0]!.lengthMs));
  const stepMinutes = [15, 30].find((minutes) => minutes * MINUTE_MS >= coarsestMs) ?? 60;
  const grid = commonPeriod(flows, stepMinutes * MINUTE_MS);
  const period = { startMs: grid.startMs, endMs: grid.startMs + grid.steps * grid.stepMs };
  const filled = flows.flatMap(({ name, series }) => {
    const { filledSteps } = resample(series, grid);
    return filledSteps === 0 ? [] : [`${name}: ${filledSteps} of ${grid.steps} steps will be estimated`];
  });
  const isCut = flows
    .map(({ series }) => periodOf(series))
    .some(({ startMs, endMs }) => endMs - startMs >= grid.steps * grid.stepMs + DAY_MS);
  const notices = [
    ...(isCut
      ? ['the meters cover different periods, listed in the community file; a study uses their overlap']
      : []),
    ...flows
      .filter(({ needsKwp }) => needsKwp)
      .map(({ name }) => `${name} is per kWp: replace the placeholder of 1 kWp`),
    ...(flows.some(({ channel }) => channel === 'export' || channel === 'pv')
      ? []
      : ['no meter has export or PV, so there is no energy to share']),
    ...(filled.length > 0 ? [...filled, FILL_RULE] : []),
  ];
  return { stepMinutes, period, notices };
}

const shellWord = (text: string): string =>
  /^[\w./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

/** Reads every export before it writes. Throws USAGE, PROFILE_FILE_MISSING, PROFILE_FILE_INVALID. */
export function initCommunity(args: InitArguments): void {
  checkArguments(args);
  const { from, out, timeZone, currency } = args;
  const { meters, notices: readNotices } = readFolder(args);
  const { stepMinutes, period, notices: stepNotices } = planSteps(meters);
  const pathOf = (file: string) => relative(dirname(out), join(from, file)).replaceAll(sep, '/');
  const name = basename(resolve(from)).slice(0, 60) || 'community';
  mkdirSync(dirname(out), { recursive: true });
  writeFileAtomic(out, communityText({ name, timeZone, currency, stepMinutes, meters, pathOf }), {
    exclusive: !args.force,
  });
  if (!args.json) {
    const more = readNotices.length - MAX_NOTICES_SHOWN;
    const shown = [
      ...readNotices.slice(0, MAX_NOTICES_SHOWN),
      ...(more > 0 ? [`${more} more; --json lists all`] : []),
      ...stepNotices,
    ];
    for (const notice of shown) printNote(`notice: ${notice}`);
  }
  const result = {
    file: resolve(out),
    members: meters.map((meter) => ({ name: meter.name, meter: meter.id, layout: meter.layout })),
    stepMinutes,
    firstStart: isoTime(period.startMs),
    lastEnd: isoTime(period.endMs),
    notices: [...readNotices, ...stepNotices],
  };
  printResult(args.json, result, () => [
    ...fieldLines(meters.map((meter) => [meter.name, meter.flows.map(flowText).join(', ')] as const)),
    '',
    `Wrote ${out}: ${meters.length} ${meters.length === 1 ? 'member' : 'members'}, ${periodText(period)}, ${stepMinutes}-minute steps.`,
    'Its tariff is a placeholder. Enter your prices, then run:',
    `  wattmesh simulate run --community ${shellWord(out)} --market-only --out results`,
  ]);
}
