/** Reads a radial network from a pandapower JSON file. */
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../platform/files/read-file.ts';
import { sumBy } from '../../platform/util/sums.ts';
import { countText } from '../../platform/util/text.ts';
import { listOf } from '../tables/table.ts';
import type { Branch, Feeder, FeederFail } from './network.ts';
import { createReader, type Reader } from './pandapower-reader.ts';
import { feederFileError, openTables, type Row } from './pandapower-tables.ts';
import { lacksNeutral, readIronLosses, readTransformer } from './pandapower-transformers.ts';
import { arrangeFeeder } from './tree.ts';

/** Three-phase power that a bus draws; negative: it feeds in. */
export interface Injection {
  readonly bus: number;
  readonly watts: number;
  readonly vars: number;
}

export interface PandapowerFile extends Pick<Reader, 'ids' | 'unsupplied'> {
  readonly feeder: Feeder;
  readonly loads: readonly Injection[];
  /** Static generators and storage. */
  readonly others: readonly Injection[];
  /** What the model leaves out of the network, and of the file's own loads. */
  readonly notes: readonly string[];
  readonly loadNotes: readonly string[];
}

const LOAD_TABLES = ['load', 'asymmetric_load'];

function requireSameVoltage({ buses, fail }: Reader, branch: Branch): Branch {
  const from = buses[branch.from]!.volts;
  const to = buses[branch.to]!.volts;
  if (Math.abs(from / to - 1) < 1e-6) return branch;
  throw fail(
    `${branch.label} joins buses of ${from} V and ${to} V`,
    'correct their vn_kv, or use a transformer',
  );
}

function readLine(reader: Reader, row: Row): Branch {
  const km = row.number('length_km');
  const parallel = row.positive('parallel', 1);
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

function readSwitch(reader: Reader, row: Row): Branch {
  const from = reader.findBus(row, 'bus')!;
  const to = reader.findBus(row, 'element')!;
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
  return requireSameVoltage(reader, { kind: 'switch', label: row.label, from, to, ...ideal });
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

function describeUnsupplied({ unsupplied, listActive }: Reader): string[] {
  if (unsupplied.length === 0) return [];

  const indices = new Set<unknown>(unsupplied.map(({ index }) => index));
  const loads = LOAD_TABLES.flatMap((table) => listActive(table)).filter(({ cells }) =>
    indices.has(cells.bus),
  );
  const buses =
    unsupplied.length === 1 ? '1 bus without supply is' : `${unsupplied.length} buses without supply are`;
  const names = listOf(unsupplied.map(({ index, name }) => name || String(index)));

  return [`${buses} left out, with ${countText(loads.length, 'load')}: ${names}`];
}

function listOmissions(reader: Reader, lines: Row[], transformers: Row[]) {
  const { listActive } = reader;
  const withValue = (rows: Row[], columns: RegExp) =>
    rows.filter(({ cells }) => Object.entries(cells).some(([name, value]) => columns.test(name) && value));
  const note = (rows: Row[], noun: string, text: (counted: string) => string): string[] =>
    rows.length === 0 ? [] : [text(countText(rows.length, noun))];

  const untapped = transformers.filter(lacksNeutral);
  const charged = withValue(lines, /^c_nf_per_km$/);
  const leaking = withValue(lines, /^g_us_per_km$/);
  const magnetised = withValue(transformers, /^(?:pfe_kw|i0_percent)$/);
  const notes = [
    describeUnsupplied(reader),
    note(
      untapped,
      'transformer',
      (n) => `the tap_pos of ${n} has no effect without tap_neutral, as in pandapower`,
    ),
    note(charged, 'line', (n) => `the capacitance of ${n} is left out, which matters little at low voltage`),
    note(leaking, 'line', (n) => `the leakage of ${n} is left out`),
    note(
      magnetised,
      'transformer',
      (n) => `the no-load current of ${n} is left out of voltages and loadings`,
    ),
    note(listActive('controller'), 'controller', (n) => `taps stay as saved, without the file's ${n}`),
  ];

  const dependent = withValue(listActive('load', 'bus'), /^const_[zi]_/);
  const asymmetric = listActive('asymmetric_load', 'bus');
  const loadNotes = [
    note(dependent, 'load', (n) => `the voltage dependence of ${n} is left out`),
    note(asymmetric, 'asymmetric load', (n) => `the power of ${n} is spread over three phases`),
  ];
  return { notes: notes.flat(), loadNotes: loadNotes.flat() };
}

/** `path` names the file in errors. Throws FEEDER_FILE. */
export function parsePandapower(text: string, path: string): PandapowerFile {
  const fail: FeederFail = (problem, remedy) => feederFileError(path, problem, remedy);
  const reader = createReader(openTables(text, path), fail);
  const { buses, grid } = reader;

  const lines = reader.listActive('line', 'from_bus', 'to_bus');
  const transformers = reader.listActive('trafo', 'hv_bus', 'lv_bus');
  const branches = [
    ...transformers.map((row) => readTransformer(reader, row)),
    ...reader.listActive('switch', 'bus', 'element').map((row) => readSwitch(reader, row)),
    ...lines.map((row) => readLine(reader, row)),
  ];
  const source = { source: reader.findBus(grid, 'bus')!, sourceVoltagePu: grid.positive('vm_pu', 1) };

  return {
    feeder: arrangeFeeder({ buses, branches, ironLosses: readIronLosses(reader), ...source }, fail),
    ids: reader.ids,
    unsupplied: reader.unsupplied,
    loads: LOAD_TABLES.flatMap((table) => readInjections(reader, table, 1)),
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
