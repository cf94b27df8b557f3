/** Selects the part of a pandapower network that its source supplies. */
import type { Bus, FeederFail } from './network.ts';
import { type Row, readName, type Tables } from './pandapower-tables.ts';
import { createBusGroups } from './tree.ts';

/** A bus's index and name in the file. */
interface BusId {
  readonly index: number;
  readonly name: string;
}

export interface Reader {
  readonly tables: Tables;
  readonly fail: FeederFail;
  /** The one ext_grid in service. */
  readonly grid: Row;
  /** These two list the buses that have supply. */
  readonly buses: readonly Bus[];
  readonly ids: readonly BusId[];
  /** The buses that are in service, but have no path to the source. */
  readonly unsupplied: readonly BusId[];
  /** The bus that a cell names; null if it is out of service or has no supply. */
  findBus(row: Row, column: string): number | null;
  /** The rows that are in service, with all their buses, and that no open switch cuts off. */
  listActive(table: string, ...busColumns: string[]): Row[];
}

type Selection = Pick<Reader, 'findBus' | 'listActive'>;

const MODELLED =
  /^(?:bus|line|trafo|switch|ext_grid|storage|(?:asymmetric_)?(?:load|sgen))$|^(?:res_|_)|^(?:measurement|profiles)$/;

const BRANCH_ENDS = [
  ['line', 'from_bus', 'to_bus'],
  ['trafo', 'hv_bus', 'lv_bus'],
  ['switch', 'bus', 'element'],
] as const;

/** Numbers the buses in `kept`, and hides the elements at any other. */
function selectBuses(tables: Tables, all: Row[], kept: Row[], fail: FeederFail): Selection {
  const places = new Map<number, number | null>(all.map(({ index }) => [index, null]));
  if (places.size < all.length) throw fail('two buses have the same index', 'give each bus its own');
  for (const [bus, { index }] of kept.entries()) places.set(index, bus);

  const findBus: Reader['findBus'] = (row, column) => {
    const bus = places.get(row.number(column));
    if (bus !== undefined) return bus;
    throw fail(`${row.label} names the unknown bus ${row.number(column)}`, `correct its ${column}`);
  };

  const open = tables.read('switch').filter((row) => !row.flag('closed'));
  const listActive: Reader['listActive'] = (table, ...busColumns) => {
    const type = { line: 'l', trafo: 't' }[table];
    const cutOff = new Set(
      open.filter(({ cells }) => type && cells.et === type).map((row) => row.number('element')),
    );
    // Only a switch between two buses is a branch of its own.
    const isOn = (row: Row) =>
      table === 'switch' ? row.cells.et === 'b' && row.flag('closed') : row.flag('in_service');

    return tables
      .read(table)
      .filter((row) => isOn(row) && !cutOff.has(row.index))
      .filter((row) => busColumns.every((column) => findBus(row, column) !== null));
  };

  return { findBus, listActive };
}

function findGrid({ listActive }: Selection, fail: FeederFail): Row {
  const [grid, second] = listActive('ext_grid', 'bus');
  if (grid === undefined) {
    throw fail(
      'has no ext_grid in service',
      'add one at the source of the feeder, on a bus that is in service',
    );
  }
  if (second === undefined) return grid;

  throw fail(
    `${second.label} is a second source`,
    'set in_service to false for every ext_grid but one; the buses that lose their supply are then left out',
  );
}

/** Returns a test of whether a bus of the selection has a path to the source. */
function traceSupply({ findBus, listActive }: Selection, grid: Row): (bus: number) => boolean {
  const groups = createBusGroups();
  for (const [table, from, to] of BRANCH_ENDS) {
    for (const row of listActive(table, from, to)) groups.join(findBus(row, from)!, findBus(row, to)!);
  }

  const source = groups.find(findBus(grid, 'bus')!);
  return (bus) => groups.find(bus) === source;
}

/** Any other table whose rows attach to a bus holds elements, so those of later releases are refused too. */
function refuseOtherElements(tables: Tables, supplied: Row[], fail: FeederFail): void {
  const indices = new Set<unknown>(supplied.map(({ index }) => index));
  // A generator with `slack` is a source itself.
  const isLive = ({ cells }: Row) =>
    cells.slack === true ||
    Object.entries(cells).some(([column, bus]) => /(?:^|_)bus(?:_|$)/.test(column) && indices.has(bus));

  for (const name of tables.names.filter((table) => !MODELLED.test(table))) {
    const element = tables
      .read(name)
      .find((row) => 'in_service' in row.cells && isLive(row) && row.flag('in_service'));
    if (element === undefined) continue;

    throw fail(
      `${element.label} is an element that the feeder model lacks`,
      'take it out of service; the model has lines, two-winding transformers, switches, loads, static generators and storage',
    );
  }
}

const readId = ({ index, cells }: Row): BusId => ({ index, name: readName(cells) });

/** Throws FEEDER_FILE. */
export function createReader(tables: Tables, fail: FeederFail): Reader {
  const all = tables.read('bus');
  const inService = all.filter((row) => row.flag('in_service'));
  const whole = selectBuses(tables, all, inService, fail);

  const grid = findGrid(whole, fail);
  const hasSupply = traceSupply(whole, grid);
  const rows = inService.filter((_, bus) => hasSupply(bus));
  const unsupplied = inService.filter((_, bus) => !hasSupply(bus)).map(readId);
  refuseOtherElements(tables, rows, fail);

  const ids = rows.map(readId);
  const hasOwnNames = new Set(['', ...ids.map(({ name }) => name)]).size === ids.length + 1;
  const buses = ids.map(({ index, name }, bus) => ({
    name: hasOwnNames ? name : name === '' ? String(index) : `${name} (${index})`,
    volts: 1000 * rows[bus]!.positive('vn_kv'),
  }));

  return { tables, fail, grid, buses, ids, unsupplied, ...selectBuses(tables, all, rows, fail) };
}
