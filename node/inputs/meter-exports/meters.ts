/** Decides which columns of a file make up which meter. */

import { isSameButForDates } from '../tables/layout-name.ts';
import { listOf, TableError } from '../tables/table.ts';
import { narrow } from '../tables/time-columns.ts';
import { areParts, type ChannelColumns, channelsOf } from './channels.ts';
import { ChoiceError, type ChoiceKey } from './choices.ts';
import {
  isDraw,
  isPart,
  isUnnamed,
  keep,
  MAX_COMPARED,
  namesOf,
  type ReadContext,
  unknownDirection,
  withoutRepetitions,
} from './directions.ts';
import type { Column, OpenFile, ProfileFile } from './file.ts';
import { namesPlace, namesSubflow, namesTotal } from './headings.ts';
import { isZero, repetitionOf } from './relations.ts';
import { CHANNELS, type Channel, isDrawn } from './series.ts';
import { isPerKwp } from './units.ts';

type Selection = Omit<OpenFile['options'], 'file'>;

/** More numbered columns than a meter has phases. */
const MIN_NUMBERED = 4;

/** Such a column is some meter's, so it is never left out for want of a unit. */
const hasOwnNumber = ({ meter, heading }: Column): boolean => meter === '' && /\d{6}/.test(heading);

export function columnsNamed(file: ProfileFile, wanted: string, option: ChoiceKey): readonly Column[] {
  const plain = (text: string) => text.normalize().trim().toLowerCase();
  const exact = file.columns.filter(({ name, heading }) =>
    [name, heading, `${name} ${heading}`].map(plain).includes(plain(wanted)),
  );

  // A choice for a dated heading was saved with an earlier download's date.
  const redated = exact.length > 0 ? [] : file.columns.filter(({ name }) => isSameButForDates(name, wanted));
  const named = new Set(redated.map(({ name }) => name)).size === 1 ? redated : exact;
  if (named.length > 0)
    return narrow(
      named,
      ({ name }) => name === wanted,
      ({ role }) => role !== 'other',
      ({ unit }) => unit !== undefined,
    );
  throw new ChoiceError(
    file.headerLine,
    `there is no column "${wanted}" with readings`,
    (nameOf) => `choose among ${namesOf(file.columns)} with ${nameOf(option)}`,
  );
}

function noElectricity(file: ProfileFile): TableError {
  const reasons = [...Map.groupBy(file.columns, ({ reason }) => reason)].slice(0, 3);
  return new ChoiceError(
    file.headerLine,
    `no column holds electrical energy (${reasons.map(([reason, columns]) => `${namesOf(columns)}: ${reason}`).join('; ')})`,
    (nameOf) =>
      `download the electricity meter's readings; if a column does hold them, choose it with ${nameOf('column')}`,
  );
}

/** In a file without other readings, a word for money yields to a stated unit, and says nothing without a direction. */
function restoreEnergy({ columns }: ProfileFile, selection: Selection): readonly Column[] {
  if (columns.some(({ energyRole }) => energyRole === undefined)) return columns;

  return columns.map((column) =>
    (column.unit ?? selection.unit) !== undefined || column.energyRole === 'unnamed'
      ? { ...column, role: column.energyRole!, reason: 'the file has no other readings' }
      : column,
  );
}

/** Leaves out the marked columns, unless an option names them or there are no others. */
function withoutMarked(inquiry: ReadContext, columns: readonly Column[], { meter }: Selection): Column[] {
  const { file, isChosen } = inquiry;
  const isIgnored = (column: Column) =>
    column.isMarked && column.statedBy !== 'user' && (meter === undefined || column.owner !== meter);
  const others = columns.filter((column) => !isIgnored(column));

  // A register that repeats an unnamed column still names its direction, and is left out later.
  const namesDirection = (column: Column) =>
    !isChosen &&
    columns.length <= MAX_COMPARED &&
    others.some(
      (other) => isUnnamed(other) && other.meter === column.meter && repetitionOf(file, column, other),
    );

  return keep(
    inquiry,
    columns,
    (own) => others.length > 0 && isIgnored(own) && !namesDirection(own) && 'its heading starts with #',
  );
}

/** The columns that may hold electrical energy, with the roles that the user chose. */
function candidates(inquiry: ReadContext, selection: Selection): readonly Column[] {
  const { file } = inquiry;

  // The chosen columns make up one meter, which may be the one that is selected by its heading.
  const findOwner = ({ owner }: Column) => (owner === selection.meter ? owner : '');
  const chosen = CHANNELS.flatMap((role) =>
    [selection[`${role}Column`] ?? []]
      .flat()
      .flatMap((name) => columnsNamed(file, name, `${role}Column`))
      .map(
        (column): Column => ({
          ...column,
          role,
          reason: 'it was chosen',
          statedBy: 'user',
          owner: findOwner(column),
        }),
      ),
  );
  const twice = chosen.find((column, i) => chosen.findIndex(({ index }) => index === column.index) < i);
  if (twice !== undefined)
    throw new TableError(file.headerLine, `"${twice.name}" is chosen twice`, 'give each column once');
  const selected =
    selection.column === undefined ? undefined : columnsNamed(file, selection.column, 'column');
  const columns = restoreEnergy(file, selection).map(
    (column) => chosen.find(({ index }) => index === column.index) ?? column,
  );
  const all = keep(inquiry, columns, (column) => {
    if (selected !== undefined)
      return !selected.some(({ index }) => index === column.index) && 'another column was chosen';
    if (chosen.includes(column)) return false;
    const isReplaced = chosen.some(({ role }) => role === column.role);
    return isReplaced ? 'another column was chosen' : column.role === 'other' && column.reason;
  });
  if (all.length === 0) throw noElectricity(file);

  const energy = selected === undefined ? withoutMarked(inquiry, all, selection) : all;
  const withUnit = energy.filter(({ unit }) => unit !== undefined);
  const headingsWithUnit = new Set(withUnit.map(({ heading }) => heading));
  const metersWithUnit = new Set(withUnit.map(({ meter }) => meter));
  const hasUnits = ({ meter }: Column) =>
    !file.layout.states && (meter === '' ? metersWithUnit.size > 0 : metersWithUnit.has(meter));
  const lacksUnit = (column: Column) =>
    hasUnits(column) && isUnnamed(column) && !hasOwnNumber(column) && !headingsWithUnit.has(column.heading);
  return keep(inquiry, energy, (column) => lacksUnit(column) && 'it has no unit of energy');
}

const ownersOf = (columns: readonly Column[]): Set<string> => new Set(columns.map(({ owner }) => owner));

/** The owners that name a meter by their form: `house 3`, or one of `b01` to `b17`. */
function identifiedOwners(columns: readonly Column[]): Set<string> {
  const numbered = columns.filter((column) => /\d/.test(column.owner) && !isPart(column));
  const alike = Map.groupBy(numbered, ({ owner }) => owner.replace(/\d+/g, ''));
  const series = [...alike.values()].filter((group) => ownersOf(group).size >= MIN_NUMBERED);
  return ownersOf([...series.flat(), ...columns.filter(({ owner }) => namesPlace(owner))]);
}

const isTotal = ({ owner, name }: Column): boolean => owner === '' && namesTotal(name);

/** Whether directed columns belong to several meters, rather than to one site with tariffs, strings and appliances. */
function areSeveralMeters(inquiry: ReadContext, all: readonly Column[]): boolean {
  const columns = all.filter((column) => !isUnnamed(column) && !namesSubflow(column.name));
  const owned = columns.filter(({ owner }) => owner !== '');
  const byFlow = Map.groupBy(owned, ({ role }) => (role === 'consumption' ? 'load' : role));
  const rivals = [...byFlow.values()]
    .filter((group) => ownersOf(group).size > 1 && !areParts(inquiry, group))
    .flat();
  const hasSiteFlow = columns.some(
    (column) => column.owner === '' && column.role !== 'pv' && !isTotal(column),
  );
  if (hasSiteFlow || rivals.length === 0) return false;
  const shareOwners = [...Map.groupBy(owned, ({ owner }) => owner).values()].some(
    (group) => group.some(isDraw) && !group.every(isDraw),
  );
  const gridFlows = columns.filter(({ role }) => role === 'import' || role === 'export');
  // Next to an import column, an export column with no matching heading belongs to the same connection.
  const isOneConnection =
    (gridFlows.some(({ role }) => role === 'export') &&
      columns.some(isDraw) &&
      rivals.some(({ role }) => role === 'export')) ||
    (gridFlows.length > 0 && !rivals.some((column) => gridFlows.includes(column)));
  return (
    shareOwners || (!isOneConnection && (rivals.some(({ role }) => role !== 'pv') || !columns.some(isDraw)))
  );
}

/** Splits columns by the rest of their headings, if that names meters. */
function byOwner(inquiry: ReadContext, all: readonly Column[]): Map<string, Column[]> | undefined {
  const identified = identifiedOwners(all);
  if (inquiry.file.layout.states || (identified.size < 2 && !areSeveralMeters(inquiry, all)))
    return undefined;

  // "column 3" is our own name for a column without a heading, and no sign of a meter.
  const nameless = all.filter(({ owner }) => /^column \d+$/.test(owner));
  if (nameless.length > 0)
    throw new ChoiceError(
      inquiry.file.headerLine,
      `nothing shows what the columns without headings hold: ${nameless.map(({ name, examples }) => `"${name}" (${examples})`).join(', ')}`,
      (nameOf) =>
        `choose with ${nameOf('importColumn')} and ${nameOf('exportColumn')}, and give the unit with ${nameOf('unit')}`,
    );

  const parts = keep(inquiry, all, (column) => isTotal(column) && 'it is the total of the meters');
  const groups = Map.groupBy(parts, ({ owner }) => owner);
  const unknown = [...groups].flatMap(([owner, group]) =>
    !identified.has(owner) && group.every(isUnnamed) ? group : [],
  );
  const doubtful = unknown.filter(
    (column) => (column.unit !== undefined || hasOwnNumber(column)) && !isZero(column),
  );
  if (doubtful.length > 0 && inquiry.wanted === undefined) throw unknownDirection(inquiry, doubtful);
  for (const { owner } of unknown) groups.delete(owner);
  keep(inquiry, unknown, () => 'nothing shows what it measures');
  return groups;
}

function directed({ direction }: ReadContext, columns: readonly Column[]): readonly Column[] {
  return columns.map((column) => {
    if (isPerKwp(column.unit) && column.statedBy !== 'user') return { ...column, role: 'pv' };
    const isOpen = isUnnamed(column) || column.role === 'other';
    return direction !== undefined && isOpen
      ? { ...column, role: direction, reason: 'its direction was chosen' }
      : column;
  });
}

function selectMeter(
  inquiry: ReadContext,
  columns: readonly Column[],
  wanted: string | undefined,
): readonly Column[] {
  if (wanted === undefined) return columns;
  const idOf = ({ meter, owner }: Column) => meter || owner;
  const key = [idOf, ({ owner }: Column) => owner].find((keyOf) =>
    columns.some((column) => keyOf(column) === wanted),
  );
  if (key !== undefined)
    return keep(inquiry, columns, (column) => key(column) !== wanted && 'another meter was chosen');
  const remedy = `choose among ${listOf([...new Set(columns.map(idOf))])}`;
  throw new TableError(inquiry.file.headerLine, `there is no meter "${wanted}"`, remedy, 'series');
}

/** The selected meters by id, which is '' for an unnamed one, and why the other columns are not used. Throws TableError. */
export function findMeters(file: ProfileFile, selection: Selection, wanted?: Channel) {
  const isChosen = CHANNELS.some((channel) => selection[`${channel}Column`] !== undefined);
  const { direction, defersDirection } = selection;
  const inquiry: ReadContext = { file, direction, defersDirection, wanted, isChosen, leftOut: new Map() };
  const selected = selectMeter(inquiry, candidates(inquiry, selection), selection.meter);
  const meters = new Map<string, ChannelColumns>();
  for (const [stated, all] of Map.groupBy(selected, ({ meter }) => meter)) {
    const columns = directed(inquiry, file.layout.roles || isChosen ? all : withoutRepetitions(inquiry, all));
    const owners = stated === '' && !isChosen ? byOwner(inquiry, columns) : undefined;
    for (const [id, group] of owners ?? [[stated, columns]]) {
      const channels = channelsOf(inquiry, group);
      const [owner, ...others] = ownersOf(Object.values(channels).flat());
      const namesOwner = others.length === 0 && !owners && !file.layout.states && !file.layout.roles;
      meters.set(id || (namesOwner ? owner! : ''), channels);
    }
  }
  return { meters, leftOut: inquiry.leftOut };
}

const COUNTERPARTS = { import: 'load', load: 'import', export: 'pv', pv: 'export' } as const;

/** The one meter that has a channel, or else the file's only meter. Throws TableError. */
export function findMeter(file: ProfileFile, selection: Selection, channel: Channel): ChannelColumns {
  const found = [...findMeters(file, selection, channel).meters];
  const meters = narrow(found, ([, columns]) => columns[channel].length > 0);
  if (meters.length > 1) {
    const remedy = `choose among ${listOf(meters.map(([id]) => id))}`;
    throw new TableError(file.headerLine, `the file holds ${meters.length} meters`, remedy, 'series');
  }
  return meters[0]![1];
}

/** The columns that give a channel of a meter. Throws TableError. */
export function findChannel(
  { file, options: selection }: OpenFile,
  columns: ChannelColumns,
  channel: Channel,
): readonly Column[] {
  if (columns[channel].length > 0) return columns[channel];
  const present = CHANNELS.filter((name) => columns[name].length > 0);
  const all = [...new Set(present.flatMap((name) => columns[name]))];
  const isChosen =
    all.length === 1 && (selection.column !== undefined || isUnnamed(all[0]!) || all[0]!.isInferred);
  // Without generation, load and import are the same; so are PV and export without load.
  if (isChosen || (present.length === 1 && present[0] === COUNTERPARTS[channel])) return all;
  // A member who names a file as its export confirms the title that says so.
  const isOneDraw = present.length === 1 && isDrawn(present[0]!);
  if (channel === 'export' && file.feedInTitle !== undefined && isOneDraw) return all;
  // Load and PV that are measured at the grid are still a pair.
  if (all.every(({ isInferred }) => isInferred)) return columns[COUNTERPARTS[channel]];
  const problem = `there is no column for ${channel}; the file holds ${present.join(' and ')}`;
  const remedy = `use it as ${present.join(' and ')}, or choose among ${namesOf(file.columns)}`;
  throw new TableError(file.headerLine, problem, remedy, 'column');
}
