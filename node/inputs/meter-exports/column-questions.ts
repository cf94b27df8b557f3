/** Words the questions about which of several columns hold a flow. */
import { listOf } from '../tables/table.ts';
import { ChoiceError, nameWithFolder, patternFor } from './choices.ts';
import type { Divisions } from './divisions.ts';
import type { Column, ProfileFile } from './file.ts';
import { type Channel, type Period, periodText } from './series.ts';

const listNames = (columns: readonly Column[]): string[] => [...new Set(columns.map(({ name }) => name))];

/** `flow` is such as "import", or "import of meter 123". */
export const describeRivals = (flow: string, names: readonly string[]): string =>
  `several columns could hold the ${flow}: ${listOf(names)}`;

export const askForColumns = (file: ProfileFile, rivals: readonly Column[], channel: Channel): ChoiceError =>
  new ChoiceError(
    file.headerLine,
    describeRivals(channel, listNames(rivals)),
    (nameOf) => `choose one, or several to be added, with ${nameOf(`${channel}Column`)}`,
  );

/** The meter is not known yet, so the entries name its files. Another meter in that layout may have only the phases. */
function offerDivisions(
  { path, layoutName: layout }: ProfileFile,
  options: Partial<Record<Channel, Divisions>>,
  hasOutage: boolean,
): string {
  const format = (files: string, division: keyof Divisions) => {
    const keys = Object.entries(options).map(([flow, own]) => [`${flow}Column`, listNames(own[division])]);
    return JSON.stringify({ files, layout, ...Object.fromEntries(keys), allParts: true });
  };
  const list = 'to "fileChoices" in the community file';
  const file = nameWithFolder(path);

  // An outage says nothing about later downloads.
  if (hasOutage)
    return `if the tariffs lack that energy, append ${format(file, 'phases')} ${list}; if their zeros are right, append ${format(file, 'tariffs')}`;
  return `if the tariffs are right, as when the meter nets its phases, append ${format(patternFor(file), 'tariffs')} ${list}; if the phases are, append ${format(patternFor(file), 'phases')}`;
}

/** Asks whether the tariffs or the phases count. `options` are the columns of both, for each flow that has them. */
export function askForDivision(
  file: ProfileFile,
  rivals: readonly Column[],
  channel: Channel,
  options: Partial<Record<Channel, Divisions>>,
  outage: Period | undefined,
): ChoiceError {
  const detail = outage === undefined ? '' : `, and only the phases have energy from ${periodText(outage)}`;
  const problem = `${describeRivals(channel, listNames(rivals))}. The tariffs and the phases of one flow would count it twice${detail}`;

  // The option that chose these columns may outrank a new entry.
  const isChosen = rivals.some(({ statedBy }) => statedBy === 'user');
  return new ChoiceError(file.headerLine, problem, (nameOf) => {
    const option = `with ${nameOf(`${channel}Column`)}`;
    const how = isChosen ? ` ${option}` : `: ${offerDivisions(file, options, outage !== undefined)}`;
    return `for each flow, name either the tariffs or the phases${how}. If the phases measure another flow, head them without the phase, as in "Garage 1 (kWh)", and name them beside the tariffs${isChosen ? '' : ` ${option}`}`;
  });
}
