/** Signs that a meter's files do not hold its energy. Only the files and readings of the billed time are judged. */
import { describeRivals } from '../../inputs/meter-exports/column-questions.ts';
import { namesAppliance } from '../../inputs/meter-exports/headings.ts';
import { findPowerMismatch } from '../../inputs/meter-exports/power-check.ts';
import type { FilledSeries } from '../../inputs/meter-exports/register-gaps.ts';
import {
  type FileSeries,
  isDrawn,
  measure,
  mergeSeries,
  missingIn,
  overlaps,
  type Period,
} from '../../inputs/meter-exports/series.ts';
import { findMismatch } from '../../inputs/meter-exports/sum-check.ts';
import { listOf } from '../../inputs/tables/table.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { withKwh } from '../reports/format.ts';
import { minuteText } from '../reports/statement/rows.ts';
import {
  type DirectedFlow,
  describeContradiction,
  describeMeterlessExport,
  describeOmittedColumns,
  describeSolarDraw,
  describeTitleConflict,
} from './direction-faults.ts';
import { type Fault, formatEntry, NAMELESS_REMEDY, selectFiles } from './meter-entries.ts';
import { intersect } from './spans.ts';

type BilledFlow = FilledSeries & DirectedFlow;

/** The placeholder has no quotes, because a number takes its place. */
const formatFactor = (saved: BilledFlow['saved'], file: FileSeries): string =>
  formatEntry(saved, file, { registerFactor: 0 }).replace(/0\}$/, 'FACTOR}');

function describeSums(
  { name, series, byFile, register, span, saved }: BilledFlow,
  timeZone: string,
): Fault | undefined {
  const found = register && findMismatch(series, register, span);
  if (found === undefined) return undefined;

  const [from, to] = [found.startMs, found.endMs].map((ms) => minuteText(ms, timeZone));
  const files = selectFiles(byFile, found);
  const file = selectFiles(files, span).at(-1) ?? files.at(-1) ?? byFile[0]!;
  const { path, layout } = file.origin!;
  const format = (keys: object) => formatEntry(saved, file, keys);

  const answers = [
    `${format({ layout, unit: 'UNIT' })} if the values have another unit, such as kW`,
    `${formatFactor(saved, file)} only if the meter has a current transformer`,
    `${format({ layout, checkTotals: false })} only if the register is wrong or counts something else`,
    `or ${format({ replacedOn: 'YYYY-MM-DD' })} only if the meter was replaced on that day`,
  ];
  return {
    problem: `the ${name} adds up to ${withKwh(found.valuesWh)} from ${from} to ${to}, but its register counted ${withKwh(found.riseWh)}; download ${path} again`,
    remedy: `if the difference stays, append one entry to "meterChoices": ${answers.join('; ')}`,
  };
}

function describePower({ name, series, byFile, span, saved }: BilledFlow): Fault | undefined {
  const found = findPowerMismatch(series, byFile, span);
  if (found === undefined) return undefined;

  const { file, registerWh, powerWh } = found;
  const { layout, channel } = file.origin!;
  const format = (keys: object) => formatEntry(saved, file, keys);
  const power = format({ layout, [`${channel}Column`]: file.power!.columns });
  const factor = formatFactor(saved, file);
  return {
    problem: `the register for the ${name} counted ${withKwh(registerWh)}, but the power beside it adds up to ${withKwh(powerWh)}`,
    remedy: `append one entry to "meterChoices": ${factor} if the meter has a current transformer; ${power} if only the power is right; or ${format({ layout, checkTotals: false })} if the register is right`,
  };
}

/** Whether the zeros of a file are billed. Empty cells are a gap, and another download may have replaced them. */
function billsZeros({ series, byFile, span }: BilledFlow, file: FileSeries, outage: Period): boolean {
  if (!overlaps(outage, span)) return false;

  const billed = intersect(outage, span);
  if (measure(file.series, billed.startMs, billed.endMs).coveredMs === 0) return false;
  if (measure(series, billed.startMs, billed.endMs).wh === 0) return true;

  const others = byFile.filter((own) => own !== file).map((own) => own.series);
  return others.length > 0 && missingIn(mergeSeries(others).series, billed).length > 0;
}

function describeZeros(flow: BilledFlow, timeZone: string): Fault | undefined {
  const found = flow.byFile
    .flatMap((file) => (file.zeroOutages ?? []).map((outage) => ({ ...outage, file })))
    .find((outage) => billsZeros(flow, outage.file, outage));
  if (found === undefined) return undefined;

  const { file, columns } = found;
  const [from, to] = [found.startMs, found.endMs].map((ms) => minuteText(ms, timeZone));
  const { path, layout } = file.origin!;

  // A choice of the other columns is not offered, because it could reach the sound files of other months.
  const keepZeros = formatEntry(flow.saved, file, { layout, checkTotals: false });
  return {
    problem: `the ${flow.name} is zero from ${from} to ${to}, although there is energy in ${listOf(columns)}; download ${path} again`,
    remedy: `if the zeros stay, correct those cells, or empty them to leave a gap; if they are right, as when the meter nets its phases, append ${keepZeros} to "meterChoices"`,
  };
}

function describeRemainder({ name, channel, byFile, span, saved }: BilledFlow): Fault | undefined {
  const file = selectFiles(byFile, span).find(({ origin }) => origin?.isRemainder);
  if (file === undefined) return undefined;

  const { path, columns, layout } = file.origin!;
  const key = `${channel}Column`;
  const whole = isDrawn(channel) ? 'consumption' : 'feed-in';
  return {
    problem: `"${columns}" in ${path} is only the ${name} that is left after sharing; replace the file by a download of the meter's whole ${whole}`,
    remedy: isDrawn(channel)
      ? `if other columns add up to the whole, name them all as "${key}" in "fileChoices"`
      : `if that column is all that the meter fed in, append ${formatEntry(saved, file, { layout, [key]: columns })} to "meterChoices"`,
  };
}

function askForAppliances(
  { name, saved }: BilledFlow,
  file: FileSeries,
  parts: readonly string[],
  reason: string,
): Fault {
  const { layout, channel, columns } = file.origin!;
  const all = [columns, parts].flat();
  const format = (names: typeof columns, checkTotals?: false) =>
    formatEntry(saved, file, { layout, [`${channel}Column`]: names, checkTotals });

  // A register beside the consumption does not count the appliance, and would contradict their sum.
  const added = format(all, file.register?.kind === 'beside' ? false : undefined);
  return {
    problem: `${describeRivals(name, all)}. ${reason}`,
    remedy: `if both are drawn from the grid, append ${added} to "meterChoices"; if only the consumption is, append ${format(columns)}`,
  };
}

/** An appliance that often exceeds the consumption has a meter of its own, unless the member's generation covers it. */
function describeLargerParts(flow: BilledFlow): Fault | undefined {
  const file = selectFiles(flow.byFile, flow.span).find(({ largerParts }) => largerParts?.length);
  if (file === undefined) return undefined;

  const parts = file.largerParts!;
  const reason = `In ${file.origin!.path}, the consumption is often less than ${listOf(parts)}, so it cannot include that`;
  return askForAppliances(flow, file, parts, reason);
}

/** An entry that counts an appliance ends with its layout, which changes when a home gets solar panels. */
function describeDroppedAppliance(flow: BilledFlow): Fault | undefined {
  const file = selectFiles(flow.byFile, flow.span).find(({ appliances }) => appliances?.length);
  const answer = flow.saved.choices.findLast((choice) => choice.importColumn ?? choice.loadColumn);
  const counted = [answer?.importColumn ?? answer?.loadColumn ?? []].flat();
  const added = counted.filter(namesAppliance);
  if (file === undefined || added.length === 0 || added.length === counted.length) return undefined;

  const reason = `An entry adds ${listOf(added)}, but ${file.origin!.path} has other headings`;
  return askForAppliances(flow, file, file.appliances!, reason);
}

const formatFault = ({ problem, remedy }: Fault, { saved }: Pick<BilledFlow, 'saved'>): string =>
  `${problem}; ${saved.isNameless ? NAMELESS_REMEDY : remedy}`;

interface FaultContext {
  readonly timeZone: string;
  /** Whether any of the member's meters feeds in, at any time. */
  readonly feedsIn: boolean;
  /** Whether a question covers the meter's two guessed directions. */
  readonly isPaired?: boolean | undefined;
}

export function describeFileFault(
  flow: BilledFlow,
  { timeZone, feedsIn, isPaired }: FaultContext,
): string | undefined {
  const fault =
    describeOmittedColumns(flow) ??
    describeTitleConflict(flow) ??
    describeRemainder(flow) ??
    describeSums(flow, timeZone) ??
    describePower(flow) ??
    describeZeros(flow, timeZone) ??
    describeSolarDraw(flow, timeZone) ??
    describeMeterlessExport(flow) ??
    (isPaired ? undefined : describeContradiction(flow)) ??
    describeDroppedAppliance(flow) ??
    (feedsIn ? undefined : describeLargerParts(flow));
  return fault && formatFault(fault, flow);
}

/**
 * Asks what a register without a direction counts. `flows` are those of one meter. A meter that `isKnown` from earlier
 * months is asked about only if the register agrees with neither direction.
 */
export function askForRegisterDirection(
  flows: readonly (Partial<Pick<BilledFlow, 'byFile' | 'register' | 'saved'>> & Pick<BilledFlow, 'span'>)[],
  isKnown: boolean,
): string[] {
  // A single reading shows nothing until another file continues it.
  const open = flows
    .filter(({ byFile = [] }) => sumBy(byFile, ({ register }) => register?.readings.length ?? 0) > 1)
    .flatMap(({ byFile, register, span, saved }) =>
      selectFiles(byFile!, span).flatMap((file) =>
        file.register?.kind === 'undirected' ? { file, saved: saved!, agrees: register !== undefined } : [],
      ),
    );
  if (open.length === 0 || (isKnown && open.some(({ agrees }) => agrees))) return [];

  const { file, saved } = open[0]!;
  const { path, layout } = file.origin!;
  const format = (keys: object) => formatEntry(saved, file, { layout, ...keys });
  const fault = {
    problem: `${path} has a register without a direction beside import and export; if both are zero on days when the meter ran, download it again`,
    remedy: `otherwise append ${format({ registerDirection: 'import' })} to "meterChoices", or the same with "export"; if the register counts something else, append ${format({ checkTotals: false })}`,
  };
  return [formatFault(fault, { saved })];
}
