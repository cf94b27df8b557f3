/** Reads a radial network from a pandapower JSON file. */
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../platform/files/read-file.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { countText } from '../../platform/util/text.ts';
import {
  arrangeFeeder,
  type Branch,
  type Bus,
  type Feeder,
  type FeederFail,
  modelTransformer,
} from './network.ts';
import { feederFileError, openTables, type Row, readName, type Tables } from './pandapower-tables.ts';

/** Three-phase power that a bus draws; negative: it feeds in. */
export interface Injection {
  readonly bus: number;
  readonly watts: number;
  readonly vars: number;
}

export interface PandapowerFile {
  readonly feeder: Feeder;
  /** By bus: its index and its name in the file. */
  readonly ids: readonly { readonly index: number; readonly name: string }[];
  readonly loads: readonly Injection[];
  /** Static generators and storage. */
  readonly others: readonly Injection[];
  /** What the model leaves out of the network, and of the file's own loads. */
  readonly notes: readonly string[];
  readonly loadNotes: readonly string[];
}

const MODELLED =
  /^(?:bus|line|trafo|switch|ext_grid|storage|(?:asymmetric_)?(?:load|sgen))$|^(?:res_|_)|^(?:measurement|profiles)$/;

interface Reader {
  readonly tables: Tables;
  readonly fail: FeederFail;
  readonly buses: readonly Bus[];
  /** The bus that a cell names; null if it is out of service. */
  findBus(row: Row, column: string): number | null;
  /** The rows that are in service, with all their buses, and that no open switch cuts off. */
  listActive(table: string, ...busColumns: string[]): Row[];
}

function createReader(tables: Tables, fail: FeederFail): Reader & Pick<PandapowerFile, 'ids'> {
  const all = tables.read('bus');
  const rows = all.filter((row) => row.flag('in_service'));
  const places = new Map<number, number | null>(all.map(({ index }) => [index, null]));
  if (places.size < all.length) throw fail('two buses have the same index', 'give each bus its own');
  for (const [bus, { index }] of rows.entries()) places.set(index, bus);

  const ids = rows.map(({ index, cells }) => ({ index, name: readName(cells) }));
  const hasOwnNames = new Set(['', ...ids.map(({ name }) => name)]).size === ids.length + 1;
  const buses = ids.map(({ index, name }, bus) => ({
    name: hasOwnNames ? name : name === '' ? String(index) : `${name} (${index})`,
    volts: 1000 * rows[bus]!.positive('vn_kv'),
  }));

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
    return tables
      .read(table)
      .filter((row) => row.flag('in_service') && !cutOff.has(row.index))
      .filter((row) => busColumns.every((column) => findBus(row, column) !== null));
  };

  return { tables, fail, buses, ids, findBus, listActive };
}

/** Any other table whose rows attach to a bus holds elements, so those of later releases are refused too. */
function refuseOtherElements({ tables, fail }: Reader): void {
  for (const name of tables.names.filter((table) => !MODELLED.test(table))) {
    const isElement = ({ cells }: Row) =>
      'in_service' in cells && Object.keys(cells).some((column) => /(?:^|_)bus(?:_|$)/.test(column));
    const element = tables.read(name).find((row) => isElement(row) && row.flag('in_service'));
    if (element === undefined) continue;

    throw fail(
      `${element.label} is an element that the feeder model lacks`,
      'take it out of service; the model has lines, two-winding transformers, switches, loads, static generators and storage',
    );
  }
}

function requireSameVoltage({ buses, fail }: Reader, branch: Branch): Branch {
  const [from, to] = [buses[branch.from]!.volts, buses[branch.to]!.volts];
  if (Math.abs(from / to - 1) < 1e-6) return branch;
  throw fail(
    `${branch.label} joins buses of ${from} V and ${to} V`,
    'correct their vn_kv, or use a transformer',
  );
}

function readLine(reader: Reader, row: Row): Branch {
  const [km, parallel] = [row.number('length_km'), row.positive('parallel', 1)];
  if (km < 0 || row.number('r_ohm_per_km') < 0) {
    throw reader.fail(
      `${row.label} has a negative length or resistance`,
      'correct length_km or r_ohm_per_km',
    );
  }

  return requireSameVoltage(reader, {
    kind: 'line',
    label: row.label,
    from: reader.findBus(row, 'from_bus')!,
    to: reader.findBus(row, 'to_bus')!,
    metres: 1000 * km,
    resistanceOhm: (km * row.number('r_ohm_per_km')) / parallel,
    reactanceOhm: (km * row.number('x_ohm_per_km')) / parallel,
    maxAmperes: 1000 * row.positive('max_i_ka') * row.positive('df', 1) * parallel,
    ratio: 1,
  });
}

function readSwitch(reader: Reader, row: Row): Branch[] {
  if (row.cells.et !== 'b' || !row.flag('closed')) return [];

  const [from, to] = [reader.findBus(row, 'bus'), reader.findBus(row, 'element')];
  if (from === null || to === null) return [];
  if (row.number('z_ohm', 0) !== 0) {
    throw reader.fail(
      `${row.label} has an impedance, which the feeder model lacks`,
      'replace it with a line',
    );
  }

  const ideal = {
    metres: 0,
    resistanceOhm: 0,
    reactanceOhm: 0,
    maxAmperes: Number.POSITIVE_INFINITY,
    ratio: 1,
  };
  return [requireSameVoltage(reader, { kind: 'switch', label: row.label, from, to, ...ideal })];
}

/** The factors by which the tap changes the rated voltages. A phase shift has no effect on a radial network. */
function readTap({ fail }: Reader, row: Row): { high: number; low: number } {
  const { cells } = row;
  const countSteps = (tap: string) =>
    row.number(`${tap}_pos`, row.number(`${tap}_neutral`, 0)) - row.number(`${tap}_neutral`, 0);
  const percent = countSteps('tap') * row.number('tap_step_percent', 0);

  const isComplex = percent !== 0 && row.number('tap_step_degree', 0) !== 0;
  const hasTable = cells.tap_dependency_table === true || cells.tap_dependent_impedance === true;
  if (isComplex || hasTable || countSteps('tap2') !== 0 || Math.abs(percent) > 50) {
    throw fail(
      `${row.label} has a tap changer that the feeder model lacks`,
      'use one tap changer of type Ratio',
    );
  }

  // From pandapower 3, a tap changer without a type has no effect.
  const isRatio =
    'tap_changer_type' in cells
      ? ['Ratio', 'Symmetrical'].includes(cells.tap_changer_type as string)
      : cells.tap_phase_shifter !== true;
  const factorOn = (side: string) => (isRatio && cells.tap_side === side ? 1 + percent / 100 : 1);
  return { high: factorOn('hv'), low: factorOn('lv') };
}

function readTransformer(reader: Reader, row: Row): Branch {
  const [vkPercent, vkrPercent] = [row.positive('vk_percent'), row.number('vkr_percent')];
  if (vkrPercent < 0 || vkrPercent > vkPercent) {
    throw reader.fail(`${row.label}: vkr_percent is ${vkrPercent}`, 'set it between 0 and vk_percent');
  }

  const tap = readTap(reader, row);
  const lowVolts = 1000 * row.positive('vn_lv_kv') * tap.low;
  const va = 1e6 * row.positive('sn_mva') * row.positive('parallel', 1);
  const model = modelTransformer(lowVolts, { va, vkPercent, vkrPercent });

  return {
    ...model,
    label: row.label,
    from: reader.findBus(row, 'hv_bus')!,
    to: reader.findBus(row, 'lv_bus')!,
    // The winding that reaches its rated current first sets the limit.
    maxAmperes: model.maxAmperes * row.positive('df', 1) * Math.min(tap.low, tap.high),
    ratio: lowVolts / (1000 * row.positive('vn_hv_kv') * tap.high),
  };
}

function readInjections(reader: Reader, table: string, sign: 1 | -1): Injection[] {
  const phases = table.startsWith('asymmetric') ? ['_a', '_b', '_c'] : [''];

  return reader.listActive(table, 'bus').map((row) => {
    const scale = sign * 1e6 * row.number('scaling', 1);
    return {
      bus: reader.findBus(row, 'bus')!,
      watts: scale * sumBy(phases, (phase) => row.number(`p${phase}_mw`)),
      vars: scale * sumBy(phases, (phase) => row.number(`q${phase}_mvar`, 0)),
    };
  });
}

function listOmissions({ listActive }: Reader, lines: Row[], transformers: Row[]) {
  const note = (rows: Row[], columns: RegExp | null, text: (count: number) => string): string[] => {
    const isSet = ({ cells }: Row) =>
      columns === null || Object.entries(cells).some(([name, value]) => columns.test(name) && value);
    const count = rows.filter(isSet).length;
    return count === 0 ? [] : [text(count)];
  };

  return {
    notes: [
      ...note(
        lines,
        /^c_nf_per_km$/,
        (n) => `the capacitance of ${countText(n, 'line')} is left out, which matters little at low voltage`,
      ),
      ...note(lines, /^g_us_per_km$/, (n) => `the leakage of ${countText(n, 'line')} is left out`),
      ...note(
        transformers,
        /^(?:pfe_kw|i0_percent)$/,
        (n) => `the no-load losses of ${countText(n, 'transformer')} are left out`,
      ),
      ...note(
        listActive('controller'),
        null,
        (n) => `taps stay as saved, without the file's ${countText(n, 'controller')}`,
      ),
    ],
    loadNotes: [
      ...note(
        listActive('load', 'bus'),
        /^const_[zi]_/,
        (n) => `the voltage dependence of ${countText(n, 'load')} is left out`,
      ),
      ...note(
        listActive('asymmetric_load', 'bus'),
        null,
        (n) => `the power of ${countText(n, 'asymmetric load')} is spread over three phases`,
      ),
    ],
  };
}

/** `path` names the file in errors. Throws FEEDER_FILE. */
export function parsePandapower(text: string, path: string): PandapowerFile {
  const fail: FeederFail = (problem, remedy) => feederFileError(path, problem, remedy);
  const reader = createReader(openTables(text, path), fail);
  refuseOtherElements(reader);

  const [grid, second] = reader.listActive('ext_grid', 'bus');
  if (grid === undefined) throw fail('has no ext_grid in service', 'add one at the source of the feeder');
  if (second !== undefined)
    throw fail(`${second.label} is a second source`, 'keep one feeder, with one ext_grid');

  const lines = reader.listActive('line', 'from_bus', 'to_bus');
  const transformers = reader.listActive('trafo', 'hv_bus', 'lv_bus');
  const branches = [
    ...transformers.map((row) => readTransformer(reader, row)),
    ...reader.tables.read('switch').flatMap((row) => readSwitch(reader, row)),
    ...lines.map((row) => readLine(reader, row)),
  ];
  const source = { source: reader.findBus(grid, 'bus')!, sourceVoltagePu: grid.positive('vm_pu', 1) };

  return {
    feeder: arrangeFeeder({ buses: reader.buses, branches, ...source }, fail),
    ids: reader.ids,
    loads: ['load', 'asymmetric_load'].flatMap((table) => readInjections(reader, table, 1)),
    others: [
      ...['sgen', 'asymmetric_sgen'].flatMap((table) => readInjections(reader, table, -1)),
      ...readInjections(reader, 'storage', 1),
    ],
    ...listOmissions(reader, lines, transformers),
  };
}

/** Throws FEEDER_FILE. */
export function readFeederText(path: string): string {
  try {
    return readTextFile(path, MAX_BYTES.document);
  } catch (cause) {
    rethrowTooLarge(cause, 'FEEDER_FILE');
    const problem = `cannot be opened (${(cause as NodeJS.ErrnoException).code})`;
    throw feederFileError(path, problem, 'check the path; one in a community file is relative to that file');
  }
}
