/** Asks for the directions and units that meter files do not state, so that no guess becomes an amount. */
import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import {
  type DirectionGuess,
  isSameMeter,
  type MeterDirections,
} from '../../../inputs/community/file/meter-directions.ts';
import { writeChoice } from '../../../inputs/community/file/save-choice.ts';
import { overlaps, periodOf } from '../../../inputs/meter-exports/series.ts';
import { listOf } from '../../../inputs/tables/table.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withKwh } from '../../reports/format.ts';
import type { Books } from '../books/journal.ts';
import { findLatestInvoices } from '../invoices/issue.ts';
import type { Invoice } from '../model/invoice.ts';
import type { MonthMember } from './members.ts';
import { type Flow, isDraw, measureWh } from './meters.ts';

/** A meter and its flows. Those of an undirected meter have a `guess`. */
export interface AskedMeter {
  readonly member: string;
  readonly flows: readonly Flow[];
  /** Whether an invoice shows that its files were read in this way before. */
  readonly isKnown: boolean;
}

const sideOf = (flow: Flow) => (isDraw(flow) ? 'importWh' : 'exportWh');

/** Whether an invoice billed the member's meters, and in the directions in which they are read now. */
function agreesWith(invoice: Invoice, { meters }: MonthMember, flows: readonly Flow[]): boolean {
  const isBilled = (id: string) => invoice.meters.some((other) => isSameMeter(id, other));
  const named = meters ?? (invoice.meters.length === 0 ? [] : flows.filter(({ meter }) => meter !== ''));
  if (!named.every(({ meter }) => isBilled(meter))) return false;
  if (!flows.some(({ guess }) => guess)) return true;

  return (['importWh', 'exportWh'] as const).every((side) => {
    const own = flows.filter((flow) => flow.series !== undefined && sideOf(flow) === side);
    return invoice[side] > 0 ? own.length > 0 : own.every((flow) => !flow.guess || measureWh(flow) === 0);
  });
}

/** `flows` are in the order of `members`. A revision compares with the month's own invoices. */
export function listAskedMeters(
  books: Books,
  month: string,
  members: readonly MonthMember[],
  flows: readonly (readonly Flow[])[],
): AskedMeter[] {
  const invoices = new Map(
    [addMonths(month, -1), month].flatMap((own) => [...findLatestInvoices(books, own)]),
  );

  return members.flatMap((member, i) => {
    const invoice = invoices.get(accountKey(member.entry));
    const isKnown = invoice !== undefined && agreesWith(invoice, member, flows[i]!);
    const byMeter = Map.groupBy(flows[i]!, ({ meter }) => meter);
    return [...byMeter.values()].map((own) => ({ member: member.entry.name, flows: own, isKnown }));
  });
}

const findGuess = ({ flows }: AskedMeter): DirectionGuess | undefined =>
  flows.find(({ guess }) => guess)?.guess;

/** A meter with both directions feeds in, so the answer `import` does not explain it. */
export function lacksDirection(meter: AskedMeter): boolean {
  const guess = findGuess(meter);
  if (guess === undefined || meter.isKnown) return false;
  return guess.answer === undefined || (guess.isPaired && guess.answer === 'import');
}

/** The meters that are read as import only because they were billed so before. */
const listAssumedImports = (meters: readonly AskedMeter[]): DirectionGuess[] =>
  meters
    .filter(({ isKnown, flows }) => isKnown && flows.every((flow) => sideOf(flow) === 'importWh'))
    .flatMap((meter) => findGuess(meter) ?? [])
    .filter(({ answer }) => answer === undefined);

/** An earlier release may have billed a plant as a consumer. */
export function warnOfAssumedImports(meters: readonly AskedMeter[]): string[] {
  const ids = listAssumedImports(meters).map(({ id }) => id);
  if (ids.length === 0) return [];

  return [
    `${listOf(ids)}: no direction is stated, and import is billed as before; name those that feed in with --export-meters, or add --export-meters none`,
  ];
}

/** A list leaves saved answers alone: it may be meant for a new meter only, and a command may be repeated. */
export function warnOfSavedExports(meters: readonly AskedMeter[], exporting: readonly string[]): string[] {
  const remedy = 'if that is wrong, move it from "export" to "import" under "meterDirections"';
  return meters
    .flatMap((meter) => findGuess(meter) ?? [])
    .filter(({ id, answer }) => answer === 'export' && !exporting.some((own) => isSameMeter(own, id)))
    .map(({ id }) => `"${id}" is still billed as feeding in, as was saved; ${remedy}`);
}

const listLayoutsWithoutUnit = ({ byFile = [], span }: Flow): string[] =>
  byFile.flatMap(
    ({ series, origin }) => (overlaps(periodOf(series), span) && origin?.layoutWithoutUnit) || [],
  );

const nameMeter = (id: string, member: string): string => (id === member ? id : `${id} ("${member}")`);

function describeDirection(meter: AskedMeter): string {
  const { id, isPaired } = findGuess(meter)!;
  const flows = meter.flows.filter(({ guess }) => guess);

  const totals = flows
    .map((flow) => `${withKwh(measureWh(flow))} that look like ${flow.channel}`)
    .join(', and ');
  const hint = '; list it if that is right, or else name its columns in "fileChoices"';
  return `  ${nameMeter(id, meter.member)}: ${totals}${isPaired ? hint : ''}`;
}

/** `answerWith` says how the list of the meters that feed in is given. */
export function askDirections(meters: readonly AskedMeter[], answerWith: string): string[] {
  const open = meters.filter(lacksDirection);
  if (open.length === 0) return [];
  return [
    'Which of these meters feed into the grid? Their files state no direction.',
    ...open.map(describeDirection),
    answerWith,
  ];
}

export function askUnits(meters: readonly AskedMeter[]): string[] {
  const open = meters.flatMap(({ member, flows, isKnown }) =>
    (isKnown ? [] : flows).flatMap((flow) =>
      [...new Set(listLayoutsWithoutUnit(flow))].map((layout) => ({
        layout,
        total: `    ${nameMeter(flow.meter || member, member)}: ${withKwh(measureWh(flow))}, if the values are in kWh`,
      })),
    ),
  );
  if (open.length === 0) return [];

  return [
    'In which unit are these layouts? Their files state none.',
    ...[...Map.groupBy(open, ({ layout }) => layout)].flatMap(([layout, own]) => [
      `  ${writeChoice({ layout, unit: 'UNIT' })}`,
      ...own.map(({ total }) => total),
    ]),
    'Compare the totals with the portal. Add each entry to the list "fileChoices" in the community file, with the unit in place of UNIT: kWh, or kW if the values are mean power.',
  ];
}

/**
 * Turns the list of the meters that feed in into an entry of `meterDirections`: the other meters that were asked about
 * only draw. Undefined if that changes nothing. Throws USAGE.
 */
export function answerDirections(
  meters: readonly AskedMeter[],
  exporting: readonly string[],
): MeterDirections | undefined {
  const guesses = meters.flatMap((meter) => findGuess(meter) ?? []);
  const unknown = exporting.find((id) => id !== 'none' && !guesses.some((own) => isSameMeter(own.id, id)));
  if (unknown !== undefined)
    throw usageError(
      `"${unknown}" is no meter whose files lack a direction`,
      guesses.length === 0
        ? 'leave out --export-meters'
        : `choose among ${listOf(guesses.map(({ id }) => id))}, or none`,
    );

  const isListed = ({ id }: DirectionGuess) => exporting.some((other) => isSameMeter(id, other));
  const open = meters.filter(lacksDirection).map((meter) => findGuess(meter)!);
  const asked = open.length > 0 ? open : listAssumedImports(meters);
  const listIds = (some: readonly DirectionGuess[]) => [...new Set(some.map(({ id }) => id))];
  const answer = {
    export: listIds(guesses.filter((own) => isListed(own) && own.answer !== 'export')),
    import: listIds(asked.filter((own) => !isListed(own) && !own.isPaired)),
  };
  return answer.export.length + answer.import.length === 0 ? undefined : answer;
}
