/** Reads the official data that `billing reconcile` and `billing cosign` are given, and settles their months. */

import { resolve } from 'node:path';
import type { Direction } from '../../../accounting/official-readings.ts';
import { readChainMonth } from '../../../billing/final/chain-month.ts';
import type { OfficialFiles } from '../../../billing/final/official-steps.ts';
import { readRecords, type SettlementRecord } from '../../../billing/final/records.ts';
import { type SettledMonth, settleMonth } from '../../../billing/final/settle-month.ts';
import type { Register } from '../../../billing/lists.ts';
import { assignMeters, type Official } from '../../../billing/official-meters.ts';
import { finalSteps, type Period, spanText, stepStartMs } from '../../../billing/period.ts';
import { readCommunityFile } from '../../../community/file/read.ts';
import { dataFolder } from '../../../config/data-folder.ts';
import { readPriceFile } from '../../../feeds/wholesale/load.ts';
import { priceSeries } from '../../../feeds/wholesale/series.ts';
import { checkPlausibility, findingText } from '../../../meter-exports/plausibility.ts';
import { ProfileReader } from '../../../meter-exports/reader.ts';
import { type Period as Interval, periodOf } from '../../../meter-exports/series.ts';
import { localDateAt } from '../../../time/local-time.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { addMonths } from '../../../util/time.ts';
import { usageError } from '../../../util/usage-error.ts';
import { printNote } from '../../output.ts';
import { type PriceReadArguments, priceReadOptions } from '../../price-options.ts';
import { type ProfileReadOptions, profileFlag, profileReadOptions } from '../../profile-options.ts';
import type { Target } from '../../target.ts';
import { findRegister } from './register.ts';

export type OfficialOptions = ProfileReadOptions &
  PriceReadArguments &
  Record<
    'month' | 'member' | 'register' | 'community' | 'timeZone' | 'prices' | 'books',
    string | undefined
  > & {
    files: string[] | undefined;
    direction: Direction | undefined;
    supersede: boolean;
  };

export interface Settlement {
  readonly months: { settled: SettledMonth; records: SettlementRecord[] }[];
  readonly register: Register;
  /** Null if there is no directory for records. */
  readonly billingDir: string | null;
  /** Findings that make the data unfit for booking. */
  readonly errors: string[];
}

export const billingDirOf = (given: string | undefined, { dataDir }: Target): string | null =>
  given === undefined ? dataDir && dataFolder(dataDir).billing : resolve(given);

/** The register, with the meter ids that the community file gives for its names. */
function registerOf(args: OfficialOptions, { dataDir }: Target): Register {
  const register = findRegister(args.register, dataDir);
  if (args.community === undefined) return register;
  const { members } = readCommunityFile(args.community).file;
  const metersOf = (name: string): string[] =>
    members.flatMap((member) => (member.name.normalize() === name.normalize() ? (member.meter ?? []) : []));
  return new Map(
    [...register].map(([id, row]) => [id, { ...row, meters: [...row.meters, ...metersOf(row.name)] }]),
  );
}

async function readMeters(
  args: OfficialOptions,
  { client }: Target,
  period: Period,
  register: Register,
): Promise<Map<string, Official>> {
  if (!args.files?.length) return new Map();
  const member = args.member && (await client.call('prosumer_get', { id: args.member })).id;
  const choices = args.community === undefined ? [] : readCommunityFile(args.community).file.fileChoices;
  const reader = new ProfileReader({
    timeZone: period.timeZone,
    isCommunityZone: true,
    choices,
    optionName: profileFlag,
  });
  const read = reader.meters({ file: args.files, timeZone: args.timeZone, ...profileReadOptions(args) });
  const { byMember, notices } = assignMeters(read.meters, register, { member, direction: args.direction });
  for (const notice of [...read.notices, ...notices]) printNote(`warning: ${notice}`);
  return byMember;
}

/** The months with final steps that the data overlap; only `period` if it was requested explicitly. */
function monthsOf(period: Period, spans: readonly Interval[], isAsked: boolean): string[] {
  if (spans.length === 0) return [period.month];
  const stepAt = (ms: number): number => (ms - period.calendarStartMs) / period.stepMs;
  const given = {
    fromStep: Math.floor(stepAt(Math.min(...spans.map(({ startMs }) => startMs)))),
    untilStep: Math.ceil(stepAt(Math.max(...spans.map(({ endMs }) => endMs)))),
  };
  const billed = finalSteps(isAsked ? period : { ...period, fromStep: 0 });
  const [fromStep, untilStep] = [
    Math.max(given.fromStep, billed.fromStep),
    Math.min(given.untilStep, billed.untilStep),
  ];
  if (fromStep >= untilStep) {
    throw usageError(
      `the export covers ${spanText(period, given)}, but the billed period is ${spanText(period, billed)}`,
      'use an export of that period',
    );
  }
  const monthOf = (step: number): string =>
    localDateAt(stepStartMs(period, step), period.timeZone).slice(0, 7);
  const months = [monthOf(fromStep)];
  while (months.at(-1)! < monthOf(untilStep - 1)) months.push(addMonths(months.at(-1)!, 1));
  return months;
}

/** Prints warnings, and returns the errors. A meter that changed hands is checked once. */
function checkMeters(meters: ReadonlyMap<string, Official>, { month }: SettledMonth): string[] {
  const seen = new Set<unknown>();
  const members = [...meters].flatMap(([name, official]) => {
    const series = official.import ?? official.export;
    if (seen.has(series)) return [];
    seen.add(series);
    return [{ name, hasBattery: true, flows: { import: official.import, export: official.export } }];
  });
  const [startMs, endMs] = [
    stepStartMs(month.period, month.fromStep),
    stepStartMs(month.period, month.untilStep),
  ];
  const findings = checkPlausibility(members, month.period.timeZone, { startMs, endMs });
  for (const finding of findings) printNote(`warning: ${findingText(finding)}`);
  return findings.filter(({ severity }) => severity === 'error').map(findingText);
}

/** `untilStep` ends an incomplete month where another regulator's settlement ended it. */
export async function settleFromFiles(
  args: OfficialOptions,
  node: Target,
  untilStep = Number.POSITIVE_INFINITY,
): Promise<Settlement> {
  const { client } = node;
  if (!args.files?.length && args.prices === undefined && args.month === undefined)
    throw usageError('there are no official data', "name the grid operator's export, or add --prices FILE");
  const [register, billingDir] = [registerOf(args, node), billingDirOf(args.books, node)];
  const getPeriod = async (month: string | undefined): Promise<Period> => {
    const period = await client.call('billing_getPeriod', { month });
    return { ...period, finalUntilStep: Math.min(period.finalUntilStep, untilStep) };
  };
  const asked = await getPeriod(args.month);
  const meters = await readMeters(args, node, asked, register);
  const prices =
    args.prices === undefined
      ? undefined
      : priceSeries(readPriceFile(args.prices, priceReadOptions(args)).prices);
  const files: OfficialFiles = { meters, priceOver: prices?.meanOver };
  const spans = [...meters.values()].flatMap((official) => Object.values(official).map(periodOf));
  const result: Settlement = { months: [], register, billingDir, errors: [] };
  for (const name of monthsOf(
    asked,
    spans.length === 0 && prices ? [prices] : spans,
    args.month !== undefined,
  )) {
    const month = await readChainMonth(client, await getPeriod(name));
    const unknownMember = [...meters.keys()].find((id) => !month.accounts.has(id));
    if (unknownMember !== undefined)
      throw usageError(
        `${unknownMember} is not a member of this community`,
        'correct the register or the export',
      );
    const records = readRecords(billingDir, month.period);
    const settled = settleMonth(month, files, records);
    result.months.push({ settled, records });
    result.errors.push(...checkMeters(meters, settled));
  }
  return result;
}

export const unknownBookingText = ({ month }: SettledMonth): string =>
  `${month.period.month} was settled before, from official data that this node has no record of`;

/** Whether official data cover every step for which a member has its own reading. */
const isComplete = ({ members }: SettledMonth): boolean =>
  members.every(({ own, official }) =>
    own.every((reading, i) => !reading || (official.import?.[i] ?? official.export?.[i] ?? null) !== null),
  );

/** Throws BILLING_METER, BILLING_MISMATCH. */
export function requireBookable({ months, errors }: Settlement, { supersede }: OfficialOptions): void {
  if (errors.length > 0)
    throw new WattmeshError({
      code: 'BILLING_METER',
      message: errors[0]!,
      remedy: 'nothing was booked; correct the files or the register',
    });
  const unknown = months.find(({ settled }) => settled.hasUnknownBooking && !isComplete(settled));
  if (unknown === undefined || supersede) return;
  throw new WattmeshError({
    code: 'BILLING_MISMATCH',
    message: `${unknownBookingText(unknown.settled)}; booking only these files would undo it`,
    remedy:
      'copy billing/final from the regulator who booked it, or give those files too and add --supersede',
  });
}
