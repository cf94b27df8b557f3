/** What `community init` asks about files that state no direction or unit. */
import {
  directFlows,
  findSavedMeter,
  isSameMeter,
  listAnswers,
  type MeterAnswers,
} from '../../../inputs/community/file/saved-meters.ts';
import type { FoundMeter, ReadFile } from '../../../inputs/meter-exports/folder.ts';
import { findUsualChoice, type MeterChoice } from '../../../inputs/meter-exports/meter-choices.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { isDraw } from '../../../outputs/billing/from-files/meters.ts';
import {
  type AskedMeter,
  askUnits,
  describeGuess,
  findGuess,
  lacksDirection,
  nameAsked,
} from '../../../outputs/billing/from-files/questions.ts';
import { formatEntry, nameLayouts } from '../../../outputs/billing/meter-entries.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { nameMeter } from './init-sheet.ts';

const ALWAYS = { startMs: 0, endMs: Number.POSITIVE_INFINITY };

/** The meters in the directions that the user has given, and what remains to ask about each. */
export function applyDirections(found: readonly FoundMeter[], answers: MeterAnswers) {
  const read = found.map((meter) => {
    const id = nameMeter(meter, found);
    const flows = directFlows(meter, findSavedMeter(answers, id), ALWAYS).flows.map((flow) => ({
      ...flow,
      meter: id,
    }));
    const asked: AskedMeter = { member: meter.holder ?? id, flows, isKnown: false, isBilled: false };
    return { meter: { ...meter, flows }, asked };
  });
  return { meters: read.map(({ meter }) => meter), asked: read.map(({ asked }) => asked) };
}

/** Shows a file's columns in the direction that the user has given its meter. */
export function withAnswers(
  { file, columns, stamp }: ReadFile,
  asked: readonly AskedMeter[],
  meters: readonly FoundMeter[],
): ReadFile {
  const answered = meters
    .filter((_, i) => asked[i]!.flows.every(({ guess }) => !guess?.isPaired))
    .flatMap(({ flows }) =>
      flows.filter(({ channel, source }) => {
        const isChosen = source.direction === channel || (source.choices !== undefined && flows.length === 1);
        return isChosen && [source.file].flat().includes(file);
      }),
    );

  const shown = columns.map((column) => {
    const flow = answered.find(({ source: { meter = column.meter } }) => meter === column.meter);
    const isRedirected = flow !== undefined && column.channels.length === 1;
    return isRedirected
      ? { ...column, channels: [flow.channel], reason: 'its direction was chosen' }
      : column;
  });
  return { file, stamp, columns: shown };
}

/** `answerWith` says how the list of the meters that feed in is given. */
export function askWhichExport(asked: readonly AskedMeter[], answerWith: string): string[] {
  const open = asked.filter(lacksDirection);
  if (open.length === 0) return [];

  const hint = '; list it if that is right, or else name its columns with --choose';
  return [
    'Which of these meters feed into the grid? Their files state no direction.',
    ...open.map((meter) => `  ${describeGuess(meter)}${findGuess(meter)!.isPaired ? hint : ''}`),
    answerWith,
  ];
}

export function listOpenQuestions(asked: readonly AskedMeter[]): string[] {
  const answer =
    'Name those that do with --export-meters METER..., or add --export-meters none, and repeat with --force.';
  const questions = [...askWhichExport(asked, answer), ...askUnits(asked)];
  return questions.length === 0
    ? []
    : ['A study uses the guesses above, but invoices need answers.', ...questions];
}

/** Throws USAGE unless the meter is asked about, or feeds in already. */
function checkListed(asked: readonly AskedMeter[], id: string): void {
  const meter = asked.find(({ flows }) => isSameMeter(flows[0]!.saved!.id, id));
  if (meter === undefined) {
    const open = asked.filter(lacksDirection).map(nameAsked);
    const remedy = open.length === 0 ? 'leave out --export-meters' : `choose among ${listOf(open)}, or none`;
    throw usageError(`"${id}" is no meter whose files lack a direction`, remedy);
  }
  if (lacksDirection(meter) || !meter.flows.every(isDraw)) return;

  const { saved, byFile = [] } = meter.flows[0]!;
  const isSaved = findUsualChoice(listAnswers(saved!)) !== undefined;
  const entry = formatEntry(saved!, undefined, { layout: nameLayouts(byFile), direction: 'export' });
  throw usageError(
    isSaved
      ? `"${id}" is saved as import, and --export-meters changes no saved answer`
      : `the files of "${id}" say that it draws from the grid`,
    `leave it out of --export-meters. If it feeds in, then append ${entry} to the list "meterChoices" in the community file, and repeat with --force`,
  );
}

/** Turns the list of the meters that feed in into entries: the others that are asked about only draw. Throws USAGE. */
export function answerDirections(asked: readonly AskedMeter[], exporting: readonly string[]): MeterChoice[] {
  for (const id of exporting) if (id !== 'none') checkListed(asked, id);

  return asked.filter(lacksDirection).flatMap((own): MeterChoice[] => {
    const meter = nameAsked(own);
    const isListed = exporting.some((id) => isSameMeter(id, meter));
    if (findGuess(own)!.isPaired) return isListed ? [{ meter, direction: 'both' }] : [];
    return [{ meter, direction: isListed ? 'export' : 'import' }];
  });
}
