/** Signs that a meter's files do not hold its energy. Only the files and readings of the billed time are judged. */
import { basename, dirname } from 'node:path';
import { patternFor } from '../../inputs/meter-exports/choices.ts';
import { followsSun } from '../../inputs/meter-exports/daylight.ts';
import { findPowerMismatch } from '../../inputs/meter-exports/power-check.ts';
import type { FilledSeries } from '../../inputs/meter-exports/register-gaps.ts';
import {
  type Channel,
  type FileSeries,
  type Period,
  sliceSeries,
} from '../../inputs/meter-exports/series.ts';
import { findMismatch } from '../../inputs/meter-exports/sum-check.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { withKwh } from '../reports/format.ts';
import { minuteText } from '../reports/statement/rows.ts';

interface BilledFlow extends FilledSeries {
  /** Such as "import of meter 123". */
  readonly name: string;
  readonly channel: Channel;
  readonly byFile: readonly FileSeries[];
  readonly span: Period;
}

const selectFiles = (files: readonly FileSeries[], period: Period): FileSeries[] =>
  files.filter(({ series }) => sliceSeries(series, period));

/** An entry of `fileChoices` for a file and its later downloads. Other members' folders may have files of the same name. */
function formatChoice({ origin }: FileSeries, choice: object): string {
  const { path } = origin!;
  return JSON.stringify({ files: patternFor(`${basename(dirname(path))}/${basename(path)}`), ...choice });
}

function describeSums({ name, series, byFile, register, span }: BilledFlow, timeZone: string) {
  const found = register && findMismatch(series, register, span);
  if (found === undefined) return undefined;

  const [from, to] = [found.startMs, found.endMs].map((ms) => minuteText(ms, timeZone));
  const file = selectFiles(byFile, found).at(-1) ?? byFile[0]!;
  const { path, layout } = file.origin!;
  return `the ${name} adds up to ${withKwh(found.valuesWh)} from ${from} to ${to}, but its register counted ${withKwh(found.riseWh)}; download ${path} again. If the difference stays, add ${formatChoice(file, { layout })} to "fileChoices", with one more key: "unit" if the values have another, such as "kW"; "registerFactor" only if the meter has a current transformer; or "checkTotals": false only if the register is wrong, counts something else or was replaced`;
}

function describePower({ name, channel, series, byFile, span }: BilledFlow) {
  const found = findPowerMismatch(series, byFile, span);
  if (found === undefined) return undefined;

  const { file, registerWh, powerWh } = found;
  const choice = formatChoice(file, { [`${channel}Column`]: file.power!.columns });
  return `the register for the ${name} counted ${withKwh(registerWh)}, but the power beside it adds up to ${withKwh(powerWh)}; if the power is right, add ${choice} to "fileChoices", with "registerFactor" if the meter has a current transformer. If the register is right, add ${formatChoice(file, { checkTotals: false })}`;
}

function describeRemainder({ name, channel, byFile, span }: BilledFlow) {
  const file = selectFiles(byFile, span).find(({ origin }) => origin?.isRemainder);
  if (file === undefined) return undefined;

  const { path, columns } = file.origin!;
  const key = `${channel}Column`;
  const problem = `"${columns}" in ${path} is only the ${name} that is left after sharing; replace the file by a download of the meter's whole`;
  return channel === 'import' || channel === 'load'
    ? `${problem} consumption. If other columns add up to the whole, name them all as "${key}" in "fileChoices"`
    : `${problem} feed-in. If that column is all that the meter fed in, add ${formatChoice(file, { [key]: columns })} to "fileChoices"`;
}

/** A roof that is billed as consumption owes what it should earn. Only the user can tell it from a pool's pump. */
function describeSolarDraw({ name, channel, series, byFile, span }: BilledFlow, timeZone: string) {
  const file = selectFiles(byFile, span).find(({ origin }) => origin?.isChosen === false);
  if (file === undefined || (channel !== 'import' && channel !== 'load')) return undefined;

  const billed = sliceSeries(series, span)!;
  const hasWholeDay = billed.endMs.at(-1)! - billed.startMs[0]! >= DAY_MS - HOUR_MS;
  if (!hasWholeDay || !followsSun({ ...billed, values: billed.wh }, timeZone)) return undefined;

  const choose = (own: Channel) => formatChoice(file, { [`${own}Column`]: file.origin!.columns });
  return `the ${name} is zero at night and peaks around noon, like solar generation; if it is fed in, add ${choose('export')} to "fileChoices". If the member uses energy only by day, add ${choose(channel)}`;
}

export const describeFileFault = (flow: BilledFlow, timeZone: string): string | undefined =>
  describeRemainder(flow) ??
  describeSums(flow, timeZone) ??
  describePower(flow) ??
  describeSolarDraw(flow, timeZone);

/**
 * Asks what a register without a direction counts. `flows` are those of one meter. A meter that `isKnown` from earlier
 * months is asked about only if the register agrees with neither direction.
 */
export function askForRegisterDirection(
  flows: readonly (Partial<Pick<BilledFlow, 'byFile' | 'register'>> & { span: Period })[],
  isKnown: boolean,
): string[] {
  const open = flows.flatMap(({ byFile = [], register, span }) =>
    selectFiles(byFile, span).flatMap((file) =>
      file.register?.kind === 'undirected' ? { file, agrees: register !== undefined } : [],
    ),
  );
  if (open.length === 0 || (isKnown && open.some(({ agrees }) => agrees))) return [];

  const { file } = open[0]!;
  return [
    `${file.origin!.path} has a register without a direction beside import and export; if both are zero on days when the meter ran, download it again. Otherwise add ${formatChoice(file, { registerDirection: 'import' })} to "fileChoices", or the same with "export"; if the register counts something else, add ${formatChoice(file, { checkTotals: false })}`,
  ];
}
