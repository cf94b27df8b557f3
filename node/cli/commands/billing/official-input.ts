/** Reads the official data that `billing reconcile` and `billing cosign` are given, and settles their months. */

import { resolve } from 'node:path';
import { LATEST_CALCULATION } from '../../../chain/accounting/calculations.ts';
import type { Direction } from '../../../chain/accounting/official-readings.ts';
import { findMeterDates } from '../../../inputs/community/file/billing-schema.ts';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { selectMeterChoices } from '../../../inputs/community/file/saved-meters.ts';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readPriceFile } from '../../../inputs/feeds/wholesale/load.ts';
import { priceSeries } from '../../../inputs/feeds/wholesale/series.ts';
import { bindToFiles, listFileFlows } from '../../../inputs/meter-exports/meter-choices.ts';
import { findingText } from '../../../inputs/meter-exports/plausibility.ts';
import { type Meter, ProfileReader } from '../../../inputs/meter-exports/reader.ts';
import { ReadingLog } from '../../../inputs/meter-exports/reading-log.ts';
import { periodOf } from '../../../inputs/meter-exports/series.ts';
import { listMarkedFolders, locateBookmark } from '../../../outputs/billing/books/bookmark.ts';
import type { Settlement } from '../../../outputs/billing/final/booking.ts';
import { History } from '../../../outputs/billing/final/history.ts';
import { describeTurnedMeters, listKeptDirections } from '../../../outputs/billing/final/kept-directions.ts';
import {
  checkMeters,
  describeVoided,
  listGuessedAmounts,
  listMonths,
} from '../../../outputs/billing/final/official-files.ts';
import { requireRecords } from '../../../outputs/billing/final/other-books.ts';
import {
  type MonthSettlement,
  type SettleOptions,
  settlePeriods,
} from '../../../outputs/billing/final/settlement.ts';
import { clipToDays } from '../../../outputs/billing/from-files/members.ts';
import type { Register } from '../../../outputs/billing/lists.ts';
import {
  assignMeters,
  type ChosenMeter,
  type Official,
  type OfficialSources,
} from '../../../outputs/billing/official-meters.ts';
import { type Period, stepStartMs } from '../../../outputs/billing/period.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printWarning } from '../../output.ts';
import { type PriceReadArguments, priceReadOptions } from '../../price-options.ts';
import { type ProfileReadOptions, profileFlag, profileReadOptions } from '../../profile-options.ts';
import type { Target } from '../../target.ts';
import { listMembers } from '../member/list.ts';
import type { CommandInputs } from '../regulator/repeats.ts';
import { warnOfLayouts } from './confirm-layouts.ts';
import { openChain } from './open-chain.ts';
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
    recalculate: boolean;
  };

export const billingDirOf = (given: string | undefined, { dataDir }: Target): string | null =>
  given === undefined ? dataDir && dataFolder(dataDir).billing : resolve(given);

/** What a repetition with the same request id must share. `own` holds the command's name and its other options. */
export function listOfficialInputs(args: OfficialOptions, own: readonly unknown[]): CommandInputs {
  const { month, member, direction, timeZone, supersede, recalculate } = args;
  const readOptions = [profileReadOptions(args), priceReadOptions(args)];

  return {
    values: [...own, month, member, direction, timeZone, supersede, recalculate, ...readOptions],
    paths: [args.prices, args.community, args.register, ...(args.files ?? [])],
  };
}

/** The register, with the meter ids that the community file gives for its names. */
function addMeterIds(register: Register, file: CommunityFile | null): Register {
  const members = file?.members ?? [];
  const metersOf = (name: string): string[] =>
    members.flatMap((member) => (member.name.normalize() === name.normalize() ? (member.meter ?? []) : []));
  return new Map(
    [...register].map(([id, row]) => [id, { ...row, meters: [...row.meters, ...metersOf(row.name)] }]),
  );
}

interface MeterReading {
  readonly meters: ReadonlyMap<string, Official>;
  readonly sources: OfficialSources;
  readonly voided: readonly string[];
  readonly notices: readonly string[];
  readonly guesses: ReturnType<ReadingLog['listGuesses']>;
}

interface Membership {
  readonly period: Period;
  readonly register: Register;
  readonly file: CommunityFile | null;
  /** By member id, in W. */
  readonly connections: ReadonlyMap<string, number>;
}

const findEntry = (file: CommunityFile | null, register: Register, id: string) =>
  file?.members.find(({ name }) => name.normalize() === register.get(id)?.name.normalize());

/** `args.member` is the member's id. */
function readMeters(
  args: OfficialOptions,
  { period, register, file, connections }: Membership,
): MeterReading {
  if (!args.files?.length)
    return { meters: new Map(), sources: new Map(), voided: [], notices: [], guesses: [] };
  const log = new ReadingLog();
  const reader = new ProfileReader({
    log,
    isBilled: true,
    // An option of this run is no stale choice.
    isStrict:
      file !== null && args.timeZone === undefined && Object.keys(profileReadOptions(args)).length === 0,
    timeZone: period.timeZone,
    isCommunityZone: true,
    choices: file?.fileChoices ?? [],
    optionName: profileFlag,
    knownIds: [...register.values()].flatMap(({ meters }) => meters),
  });
  const options = { timeZone: args.timeZone, ...profileReadOptions(args) };
  const read = reader.meters({ file: args.files, ...options });
  let readNotices = read.notices;

  // A meter without an id goes by its member's id, which is the same for every signer, or as in billing from files.
  const applyChoices = (meter: Meter, owner: string, isListed: boolean): ChosenMeter => {
    const entry = findEntry(file, register, owner);
    const keys = [entry?.meter ?? entry?.name ?? []].flat();
    const ids = isListed ? [meter.id] : [owner, ...(keys.length === 1 ? keys : [])];
    const saved = { id: ids[0]!, choices: selectMeterChoices(file ?? {}, ...ids) };

    const flows = listFileFlows([meter]);
    const choices = bindToFiles(saved.choices, flows);
    if (choices.length === 0) return { ...meter, saved };

    const paths = [...new Set(flows.map(({ path }) => path))];
    const selected = read.meters.length > 1 && meter.id !== '' ? meter.id : undefined;
    const again = reader.meters({ file: paths, ...options, meter: selected, choices });
    readNotices = read.meters.length > 1 ? [...new Set([...readNotices, ...again.notices])] : again.notices;

    const { channels, allocation } = again.meters[0]!;
    return { ...meter, channels, allocation, saved };
  };

  const heldDuring = (id: string, meter: string) => {
    const entry = findEntry(file, register, id);
    const dates = entry && findMeterDates(entry, meter);
    return dates && clipToDays({ startMs: 0, endMs: Number.POSITIVE_INFINITY }, dates, period.timeZone);
  };
  const fromStep = args.month === undefined ? 0 : period.fromStep;
  const { byMember, sources, notices } = assignMeters(read.meters, register, {
    member: args.member,
    direction: args.direction,
    heldDuring,
    applyChoices,
    connections,
    billed: { startMs: stepStartMs(period, fromStep), endMs: stepStartMs(period, period.untilStep) },
  });
  return {
    meters: byMember,
    sources,
    voided: read.voided,
    notices: [...readNotices, ...notices],
    guesses: log.listGuesses(),
  };
}

function readPrices(args: OfficialOptions) {
  if (args.prices === undefined) return { prices: undefined, unitDoubt: undefined, doubts: [] };

  const doubts: string[] = [];
  const warn = (text: string) => doubts.push(`${args.prices}: ${text}`);
  const { prices, unitDoubt } = readPriceFile(args.prices, priceReadOptions(args), warn);
  return { prices: priceSeries(prices), unitDoubt: unitDoubt && `${args.prices}: ${unitDoubt}`, doubts };
}

function checkMonth(
  { register, file, connections }: Membership,
  reading: MeterReading & ReturnType<typeof readPrices>,
  settlement: MonthSettlement,
  isRecalculated: boolean,
): { text: string; isError: boolean }[] {
  const { settled } = settlement;
  const isStated = (id: string) => findEntry(file, register, id)?.connectionKw !== undefined;

  const implausible = checkMeters(reading.meters, settled).map((finding) => ({
    text: findingText(finding),
    isError: finding.severity === 'error',
  }));
  const guessed = listGuessedAmounts(reading, settled, { onChain: connections, isStated });
  const errors = [
    ...guessed,
    ...describeVoided(reading.voided, settlement),
    ...describeTurnedMeters(reading.meters, settlement),
  ];
  const kept = isRecalculated ? listKeptDirections(reading.meters, settlement) : [];
  const findings = [
    ...errors.map((text) => ({ text, isError: true })),
    ...implausible,
    ...kept.map((text) => ({ text, isError: false })),
  ];
  if (settled.basis.calculation === LATEST_CALCULATION) return findings;

  const hint = `. An earlier release settled ${settled.month.period.month}; to leave it as it is, name another month with --month`;
  return findings.map(({ text, isError }) => ({ text: isError ? text + hint : text, isError }));
}

/**
 * Reads the files, and returns a function that settles their months. `untilStep` ends an incomplete month where another
 * regulator's settlement ended it.
 */
export async function readOfficialFiles(
  args: OfficialOptions,
  node: Target,
  untilStep = Number.POSITIVE_INFINITY,
): Promise<(options: SettleOptions) => Promise<Settlement>> {
  const { client } = node;
  if (!args.files?.length && args.prices === undefined && args.month === undefined)
    throw usageError('there are no official data', "name the grid operator's export, or add --prices FILE");
  const file = args.community === undefined ? null : readCommunityFile(args.community).file;
  const register = addMeterIds(findRegister(args.register, node.dataDir), file);
  const billingDir = billingDirOf(args.books, node);
  const getPeriod = async (month: string | undefined): Promise<Period> => {
    const period = await client.call('billing_getPeriod', { month });
    return { ...period, finalUntilStep: Math.min(period.finalUntilStep, untilStep) };
  };

  const asked = await getPeriod(args.month);
  const member =
    args.files?.length && args.member
      ? (await client.call('prosumer_get', { id: args.member })).id
      : undefined;
  const { items } = await listMembers(client);
  const connections = new Map(items.map(({ id, connectionW }) => [id, connectionW]));
  const membership = { period: asked, register, file, connections };
  const reading = { ...readMeters({ ...args, member }, membership), ...readPrices(args) };
  const { meters, notices, guesses, prices, doubts } = reading;
  if (args.community !== undefined) warnOfLayouts('fileChoices', guesses);
  for (const notice of [...notices, ...doubts]) printWarning(notice);

  const spans = [...meters.values()].flatMap(({ rows: _, ...series }) => Object.values(series).map(periodOf));
  const names = listMonths(asked, spans.length === 0 && prices ? [prices] : spans, args.month !== undefined);
  const periods = await Promise.all(names.map(getPeriod));
  const files = { meters, priceOver: prices?.meanOver };
  const history = new History(openChain(node), billingDir);

  const ownDir = billingDirOf(undefined, node);
  const knownBooks = args.community === undefined ? [] : listMarkedFolders(locateBookmark(args.community));
  for (const period of args.recalculate && args.supersede ? [] : periods)
    await requireRecords(history.chain, period, { billingDir, ownDir, knownBooks });

  return async (options) => {
    const { months, overlap } = await settlePeriods(history, periods, files, { ...options, ownDir });
    const findings = months
      .slice(0, periods.length)
      .flatMap((own) => checkMonth(membership, reading, own, args.recalculate));
    const errors = findings.filter(({ isError }) => isError).map(({ text }) => text);

    return {
      months,
      overlap,
      register,
      billingDir,
      errors,
      findings: findings.map(({ text }) => text),
    };
  };
}
