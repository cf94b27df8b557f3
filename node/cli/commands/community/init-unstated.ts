/** What `community init` asks about files that state no direction or unit. */
import { directFlows, type MeterDirections } from '../../../inputs/community/file/meter-directions.ts';
import type { FoundMeter, ReadFile } from '../../../inputs/meter-exports/folder.ts';
import { type AskedMeter, askDirections, askUnits } from '../../../outputs/billing/from-files/questions.ts';
import { nameMeter } from './init-sheet.ts';

const ALWAYS = { startMs: 0, endMs: Number.POSITIVE_INFINITY };

/** The meters in the directions that the user has given, and what remains to ask about each. */
export function applyDirections(found: readonly FoundMeter[], entries: readonly MeterDirections[]) {
  const read = found.map((meter) => {
    const id = nameMeter(meter, found);
    const flows = directFlows(meter, id, ALWAYS, entries).map((flow) => ({ ...flow, meter: id }));
    const asked: AskedMeter = { member: meter.holder ?? id, flows, isKnown: false };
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
    .filter((_, i) => asked[i]!.flows.some(({ guess }) => guess?.answer && !guess.isPaired))
    .flatMap(({ flows }) =>
      flows.filter(
        ({ channel, source }) => source.direction === channel && [source.file].flat().includes(file),
      ),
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

export function listOpenQuestions(asked: readonly AskedMeter[]): string[] {
  const answer =
    'Name those that do with --export-meters METER..., or add --export-meters none, and repeat with --force.';
  const questions = [...askDirections(asked, answer), ...askUnits(asked)];
  return questions.length === 0
    ? []
    : ['A study uses the guesses above, but invoices need answers.', ...questions];
}
