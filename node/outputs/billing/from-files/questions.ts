/** Asks for the directions and units that meter files do not state, so that no guess becomes an amount. */
import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import { writeChoice } from '../../../inputs/community/file/save-choice.ts';
import { type DirectionGuess, isSameMeter } from '../../../inputs/community/file/saved-meters.ts';
import { overlaps, periodOf } from '../../../inputs/meter-exports/series.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { withKwh } from '../../reports/format.ts';
import type { Books } from '../books/journal.ts';
import { findLatestInvoices } from '../invoices/issue.ts';
import { NAMELESS_REMEDY, nameLayouts, selectFiles } from '../meter-entries.ts';
import type { Invoice } from '../model/invoice.ts';
import type { Energy } from '../model/totals.ts';
import type { MonthMember } from './members.ts';
import { type Flow, isDraw, measureWh } from './meters.ts';

/** A meter and its flows. Those of an undirected meter have a `guess`. */
export interface AskedMeter {
  readonly member: string;
  readonly flows: readonly Flow[];
  /** Whether an invoice shows that its files were read in this way before. */
  readonly isKnown: boolean;
  /** Whether a revision finds the energy that the member's invoice billed. */
  readonly isBilled: boolean;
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

/** `flows` and `totals` are in the order of `members`. A revision compares with the month's own invoices. */
export function listAskedMeters(
  books: Books,
  month: string,
  members: readonly MonthMember[],
  flows: readonly (readonly Flow[])[],
  totals: readonly Energy[],
): AskedMeter[] {
  const before = findLatestInvoices(books, addMonths(month, -1));
  const closed = findLatestInvoices(books, month);

  return members.flatMap((member, i) => {
    const billed = closed.get(accountKey(member.entry));
    const invoice = billed ?? before.get(accountKey(member.entry));
    const isKnown = invoice !== undefined && agreesWith(invoice, member, flows[i]!);
    const isBilled = billed?.importWh === totals[i]!.importWh && billed.exportWh === totals[i]!.exportWh;
    const byMeter = Map.groupBy(flows[i]!, ({ meter }) => meter);
    return [...byMeter.values()].map((own) => ({ member: member.entry.name, flows: own, isKnown, isBilled }));
  });
}

export const findGuess = ({ flows }: AskedMeter): DirectionGuess | undefined =>
  flows.find(({ guess }) => guess)?.guess;

/** The name by which an entry lists a meter with a guess. */
export const nameAsked = ({ flows }: AskedMeter): string => flows.find(({ guess }) => guess)!.saved!.id;

export const lacksDirection = (meter: AskedMeter): boolean =>
  findGuess(meter)?.isAnswered === false && !meter.isKnown;

/** Warns of the meters that are read as import only because they were billed so. An earlier release may have billed a plant as a consumer. */
export function warnOfAssumedImports(meters: readonly AskedMeter[]): string[] {
  const entries = meters
    .filter((meter) => meter.isKnown && findGuess(meter)?.isAnswered === false && meter.flows.every(isDraw))
    .map((meter) => writeChoice({ meter: nameAsked(meter), direction: 'DIRECTION' }));
  if (entries.length === 0) return [];

  return [
    `no direction is stated, and import is billed as before; append ${entries.join(', ')} to "meterChoices", with import or export in place of DIRECTION`,
  ];
}

const listLayoutsWithoutUnit = ({ byFile = [], span }: Flow): string[] =>
  byFile.flatMap(
    ({ series, origin }) => (overlaps(periodOf(series), span) && origin?.layoutWithoutUnit) || [],
  );

const nameMeter = (id: string, member: string): string => (id === member ? id : `${id} ("${member}")`);

export function describeGuess(meter: AskedMeter): string {
  const totals = meter.flows
    .filter(({ guess }) => guess)
    .map((flow) => `${withKwh(measureWh(flow))} that look like ${flow.channel}`);
  return `${nameMeter(nameAsked(meter), meter.member)}: ${totals.join(', and ')}`;
}

function askDirection(meter: AskedMeter): string[] {
  const flows = meter.flows.filter(({ guess }) => guess);
  if (flows[0]!.saved!.isNameless) return [`  ${describeGuess(meter)}; ${NAMELESS_REMEDY}`];

  // Which of two columns is which holds only for their layout.
  const { isPaired } = findGuess(meter)!;
  const files = flows.flatMap(({ byFile = [], span }) => selectFiles(byFile, span));
  const layout = isPaired ? nameLayouts(files) : undefined;
  const hint = isPaired ? '; for this meter, write both if that is right, or else swapped' : '';
  return [
    `  ${writeChoice({ meter: nameAsked(meter), layout, direction: 'DIRECTION' })}`,
    `    ${describeGuess(meter)}${hint}`,
  ];
}

export function askDirections(meters: readonly AskedMeter[]): string[] {
  const open = meters.filter(lacksDirection);
  if (open.length === 0) return [];

  return [
    'In which direction do these meters measure? Their files state none.',
    ...open.flatMap(askDirection),
    'Append each entry to the list "meterChoices" in the community file, with the direction in place of DIRECTION: import if the meter draws from the grid, or export if it feeds in.',
  ];
}

export function askUnits(meters: readonly AskedMeter[]): string[] {
  const open = meters.flatMap(({ member, flows, isBilled }) =>
    (isBilled ? [] : flows).flatMap((flow) =>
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
    'An entry applies to every meter in its layout, unless "files" limits it. If their units differ, add it to "meterChoices" instead, once for each, with that meter as "meter".',
  ];
}
