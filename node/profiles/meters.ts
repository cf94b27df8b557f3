/** Decides which columns of a file make up which meter and channel. */
import { listOf, TableError } from '../tables/table.ts';
import { narrow } from '../tables/time-columns.ts';
import { getOrInsert } from '../util/maps.ts';
import { isCumulative } from './convert.ts';
import { namesPart, type Role } from './headings.ts';
import type { Column, ProfileFile } from './parse.ts';
import { CHANNELS, type Channel } from './series.ts';
import type { ProfileSource } from './source.ts';
import { isPerKwp, isPower } from './units.ts';

/** The columns that add up to each channel; none if the meter lacks it. */
type ChannelColumns = Record<Channel, readonly Column[]>;
type Selection = Pick<ProfileSource, 'column' | 'meter'>;

const namesOf = (columns: readonly Column[]): string => listOf([...new Set(columns.map(({ name }) => name))]);

function candidates(file: ProfileFile, wanted: string | undefined): readonly Column[] {
  const choose = `choose among ${namesOf(file.columns)}`;
  if (wanted !== undefined) {
    const plain = (text: string) => text.normalize().trim().toLowerCase();
    const named = file.columns.filter(({ name, heading }) =>
      [name, heading].map(plain).includes(plain(wanted)),
    );
    if (named.length > 0)
      return narrow(
        named,
        ({ name }) => name === wanted,
        ({ role }) => role !== 'other',
      );
    throw new TableError(file.headerLine, `there is no column "${wanted}" with readings`, choose, 'column');
  }
  const energy = file.columns.filter(({ role }) => role !== 'other');
  if (energy.length === 0)
    throw new TableError(
      file.headerLine,
      'no column has electrical energy or power in a known unit',
      choose,
      'column',
    );
  if (energy.every(({ unit }) => unit === undefined)) return energy;
  return energy.filter(({ unit, role }) => unit !== undefined || role !== 'unnamed' || file.layout.states);
}

/** Of several columns for one channel: the parts to add, or the best one. */
function summands(file: ProfileFile, columns: readonly Column[]): readonly Column[] {
  if (file.layout.summed || columns.length < 2) return columns;
  const best = narrow(
    columns,
    ({ unit }) => !isPower(unit),
    (column) => !isCumulative(file, column),
    ({ name }) => !namesPart(name),
  );
  if (best.length === 1 || best.every(({ name }) => namesPart(name))) return best;
  throw new TableError(
    file.headerLine,
    `several columns could hold the same flow: ${namesOf(best)}`,
    'remove or rename the others, or choose one',
    'column',
  );
}

function channelsOf(file: ProfileFile, columns: readonly Column[]): ChannelColumns {
  const roleOf = ({ role, unit }: Column): Role => (isPerKwp(unit) ? 'pv' : role);
  const has = (role: Role) => columns.some((column) => roleOf(column) === role);
  const first = (...roles: Role[]) =>
    summands(
      file,
      columns.filter((column) => roleOf(column) === roles.find(has)),
    );
  const consumptionIsLoad = has('import') || (has('pv') && !has('export'));
  const load = consumptionIsLoad ? first('load', 'consumption') : first('load');
  const imports = load.length > 0 ? first('import') : first('import', 'consumption', 'unnamed', 'other');
  return {
    import: imports,
    export: has('export') ? first('export') : imports.filter(({ isSigned }) => isSigned),
    load,
    pv: first('pv'),
  };
}

function byMeter(columns: readonly Column[]): Map<string, Column[]> {
  const owners = new Set(columns.map(({ owner }) => owner));
  // Headings that differ in wording, each with its own direction, describe one meter.
  const isOneMeter =
    owners.size > 1 &&
    new Set(columns.map(({ role }) => role)).size === columns.length &&
    columns.every(({ role, owner }) => role !== 'unnamed' && !/\d/.test(owner));
  const isTotal = ({ owner, name }: Column) =>
    owners.size > 2 && owner === '' && /total|sum\b|sum_|summe|gesamt/i.test(name);
  const meters = new Map<string, Column[]>();
  for (const column of columns.filter((candidate) => !isTotal(candidate))) {
    getOrInsert(meters, column.meter || (isOneMeter ? '' : column.owner), () => []).push(column);
  }
  return meters;
}

/** The selected meters by id, which is '' for an unnamed one. Throws TableError. */
export function findMeters(file: ProfileFile, { column, meter }: Selection): Map<string, ChannelColumns> {
  const meters = byMeter(candidates(file, column));
  const selected = [...meters].filter(([id]) => meter === undefined || id === meter);
  if (selected.length > 0) return new Map(selected.map(([id, columns]) => [id, channelsOf(file, columns)]));
  throw new TableError(
    file.headerLine,
    `there is no meter "${meter}"`,
    `choose among ${listOf([...meters.keys()])}`,
    'series',
  );
}

const COUNTERPARTS = { import: 'load', load: 'import', export: 'pv', pv: 'export' } as const;

/** The columns of one channel of one meter. Throws TableError. */
export function findChannel(file: ProfileFile, selection: Selection, channel: Channel): readonly Column[] {
  const meters = narrow([...findMeters(file, selection)], ([, columns]) => columns[channel].length > 0);
  if (meters.length > 1) {
    throw new TableError(
      file.headerLine,
      `the file holds ${meters.length} meters`,
      `choose among ${listOf(meters.map(([id]) => id))}`,
      'series',
    );
  }
  const columns = meters[0]![1];
  if (columns[channel].length > 0) return columns[channel];
  const present = CHANNELS.filter((name) => columns[name].length > 0);
  const all = [...new Set(present.flatMap((name) => columns[name]))];
  const isChosen = all.length === 1 && (selection.column !== undefined || all[0]!.role === 'unnamed');
  // Without generation, load and import are the same; so are PV and export without load.
  if (isChosen || (present.length === 1 && present[0] === COUNTERPARTS[channel])) return all;
  const problem = `there is no column for ${channel}; the file holds ${present.join(' and ')}`;
  throw new TableError(
    file.headerLine,
    problem,
    `use it as ${present.join(' and ')}, or choose among ${namesOf(file.columns)}`,
    'column',
  );
}
