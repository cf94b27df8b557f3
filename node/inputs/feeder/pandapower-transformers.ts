/** Reads pandapower's two-winding transformers. */
import { type Branch, type IronLoss, modelTransformer } from './network.ts';
import type { Reader } from './pandapower-reader.ts';
import type { Row } from './pandapower-tables.ts';

const MAX_TAP_PERCENT = 50;
const SIDES = ['hv', 'lv'] as const;

/** As in pandapower, a tap has no effect unless it has both a position and a neutral position. */
function countSteps(row: Row, tap: 'tap' | 'tap2'): number {
  const position = `${tap}_pos`;
  const neutral = `${tap}_neutral`;
  if (row.cells[position] == null || row.cells[neutral] == null) return 0;
  return row.number(position) - row.number(neutral);
}

export const lacksNeutral = ({ cells }: Row): boolean => Boolean(cells.tap_pos) && cells.tap_neutral == null;

/** The factors by which the tap changes the rated voltages, and the phase shift that it adds. */
function readTap({ fail }: Reader, row: Row): { hv: number; lv: number; shiftDegrees: number } {
  const { cells } = row;
  const refuse = (what: string, remedy: string) =>
    fail(`${row.label} has ${what}, which the feeder model lacks`, remedy);

  const table = ['tap_dependency_table', 'tap_dependent_impedance'].find((column) => cells[column] === true);
  if (table !== undefined) throw refuse('a table of tap positions', `set ${table} to false`);
  if (countSteps(row, 'tap2') !== 0) throw refuse('a second tap changer', 'set tap2_pos to tap2_neutral');

  const neutral = { hv: 1, lv: 1, shiftDegrees: 0 };
  const side = SIDES.find((name) => name === cells.tap_side);
  const steps = countSteps(row, 'tap');
  if (side === undefined || steps === 0) return neutral;

  const percent = steps * row.number('tap_step_percent', 0);
  const degrees = steps * row.number('tap_step_degree', 0);
  // From pandapower 3, a tap changer without a type has no effect.
  const earlierType = cells.tap_phase_shifter === true ? 'Ideal' : 'Ratio';
  const type = 'tap_changer_type' in cells ? cells.tap_changer_type : earlierType;

  if (type === 'Ideal') {
    const shift = degrees || (360 / Math.PI) * Math.asin(percent / 200);
    return { ...neutral, shiftDegrees: side === 'hv' ? shift : -shift };
  }
  if (type !== 'Ratio' && type !== 'Symmetrical') return neutral;

  if (percent !== 0 && degrees !== 0)
    throw refuse('a tap that also shifts the phase', 'set tap_step_degree to 0');
  if (Math.abs(percent) > MAX_TAP_PERCENT) {
    throw refuse(
      `a tap of ${percent} %`,
      `set tap_pos and tap_step_percent to give at most ${MAX_TAP_PERCENT} %`,
    );
  }
  return { ...neutral, [side]: 1 + percent / 100 };
}

export function readTransformer(reader: Reader, row: Row): Branch {
  const vkPercent = row.positive('vk_percent');
  const vkrPercent = row.number('vkr_percent');
  if (vkrPercent < 0 || vkrPercent > vkPercent) {
    throw reader.fail(`${row.label}: vkr_percent is ${vkrPercent}`, 'set it between 0 and vk_percent');
  }

  const tap = readTap(reader, row);
  const lowVolts = 1000 * row.positive('vn_lv_kv') * tap.lv;
  const va = 1e6 * row.positive('sn_mva') * row.positive('parallel', 1);
  const model = modelTransformer(lowVolts, { va, vkPercent, vkrPercent });

  return {
    ...model,
    label: row.label,
    from: reader.findBus(row, 'hv_bus')!,
    to: reader.findBus(row, 'lv_bus')!,
    // The winding that reaches its rated current first sets the limit.
    maxAmperes: model.maxAmperes * row.positive('df', 1) * Math.min(tap.lv, tap.hv),
    ratio: lowVolts / (1000 * row.positive('vn_hv_kv') * tap.hv),
    shiftDegrees: row.number('shift_degree', 0) + tap.shiftDegrees,
  };
}

/** A core lies between the windings, so each connected side takes an equal part. One side is enough to magnetise it. */
export function readIronLosses(reader: Reader): IronLoss[] {
  const { tables, buses, ids, findBus } = reader;
  const open = tables.read('switch').filter((row) => row.cells.et === 't' && !row.flag('closed'));
  const openEnds = new Set(open.map(({ cells }) => `${cells.element} ${cells.bus}`));
  const supplied = new Set<unknown>(ids.map(({ index }) => index));

  return tables.read('trafo').flatMap((row) => {
    const sides = SIDES.filter((side) => !openEnds.has(`${row.index} ${row.cells[`${side}_bus`]}`));
    const isOn = row.flag('in_service') && sides.every((side) => supplied.has(row.cells[`${side}_bus`]));
    if (!isOn || !row.cells.pfe_kw) return [];

    return sides.map((side) => {
      const bus = findBus(row, `${side}_bus`)!;
      // A transformer that carries nothing is not refused for its tap.
      const tap = sides.length === 2 ? readTap(reader, row)[side] : 1;
      const ratedVolts = 1000 * row.positive(`vn_${side}_kv`) * tap;
      const ratedWatts = (1000 * row.number('pfe_kw') * row.positive('parallel', 1)) / sides.length;

      return { bus, watts: ratedWatts * (buses[bus]!.volts / ratedVolts) ** 2 };
    });
  });
}
