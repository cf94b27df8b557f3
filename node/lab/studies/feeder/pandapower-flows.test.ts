/** Expected figures are from pandapower 3.5.4, unless a test says otherwise. */
import { describe, expect, it } from 'vitest';
import { parsePandapower } from '../../../inputs/feeder/pandapower.ts';
import { writePandapower } from '../../../inputs/feeder/testing/pandapower.ts';
import { createPowerFlow } from './power-flow.ts';

const CABLE = { length_km: 0.2, r_ohm_per_km: 0.3, x_ohm_per_km: 0.08, max_i_ka: 0.2 };
const RATING = { sn_mva: 0.25, vn_hv_kv: 20, vn_lv_kv: 0.4, vk_percent: 4, vkr_percent: 1.2 };
const TAP = { tap_changer_type: 'Ratio', tap_side: 'hv', tap_step_percent: 2.5, tap_neutral: 0, tap_pos: 2 };
const LARGER = { sn_mva: 0.4, vk_percent: 6 };
const THIN = { r_ohm_per_km: 0.6, x_ohm_per_km: 0.3, max_i_ka: 0.05 };

const line = (from_bus, to_bus, more = {}) => ({ from_bus, to_bus, ...CABLE, ...more });
const trafo = (more = {}) => ({ hv_bus: 0, lv_bus: 1, ...RATING, ...more });
const coupler = (bus, element) => ({ bus, element, et: 'b', closed: true });

const BUSES = [20, 0.4, 0.4, 0.4].map((vn_kv) => ({ vn_kv }));
const LINES = [line(1, 2), line(2, 3)];
const SPARE_BUS = { bus: [...BUSES, { vn_kv: 0.4 }] };
const OPEN_SWITCH = { switch: [{ bus: 2, element: 1, et: 'l', closed: false }] };

function solve(changes) {
  const street = { bus: BUSES, ext_grid: [{ bus: 0 }], trafo: [trafo()], line: LINES };
  const text = writePandapower({ ...street, load: [{ bus: 2, p_mw: 0.01 }], ...changes });
  const { feeder, loads, notes } = parsePandapower(text, 'net.json');

  const [buses, watts] = ['bus', 'watts'].map((key) => loads.map((load) => load[key]));
  return { ...createPowerFlow(feeder, buses).solve(watts), feeder, notes };
}

describe('the power flow of a pandapower file', () => {
  const PLAIN = [42.661958, 0.995749, 0.072477, 0.040171];
  const TWO_TRANSFORMERS = [39.742268, 0.99604, 0.072456, 0.019458];

  it.each([
    ['a street', {}, PLAIN],
    ['a tap without a neutral position', { trafo: [trafo({ ...TAP, tap_neutral: null })] }, PLAIN],
    ['a generator behind an open switch', { ...OPEN_SWITCH, gen: [{ bus: 3, in_service: true }] }, PLAIN],
    ['a second cable', { line: [...LINES, line(1, 2)] }, [23.661675, 0.997637, 0.03617, 0.040095]],
    ['a thinner one', { line: [...LINES, line(2, 1, THIN)] }, [30.238927, 0.996982, 0.092023, 0.040121]],
    ['a second transformer', { trafo: [trafo(), trafo(LARGER)] }, TWO_TRANSFORMERS],
    [
      'one on a coupled busbar',
      { ...SPARE_BUS, trafo: [trafo(), trafo({ ...LARGER, lv_bus: 4 })], switch: [coupler(1, 4)] },
      TWO_TRANSFORMERS,
    ],
    [
      'switches beside a cable',
      { switch: [coupler(1, 2), coupler(2, 1)] },
      [4.804625, 0.999519, 0, 0.040019],
    ],
  ])('agrees with pandapower on %s', (_, changes, [lossW, voltage, lineLoading, transformerLoading]) => {
    expect(solve(changes)).toMatchObject({
      lossW: expect.closeTo(lossW, 4),
      lowestVoltagePu: expect.closeTo(voltage, 5),
      highestLineLoading: expect.closeTo(lineLoading, 5),
      transformerLoading: expect.closeTo(transformerLoading, 5),
    });
  });

  it('names the parallel cable that reaches its limit first', () => {
    const { feeder } = solve({ line: [...LINES, line(2, 1, THIN)] });
    expect(feeder.tree.map(({ branch }) => branch.label)).toEqual(['trafo 0', 'line 2', 'line 1']);
  });

  // This voltage is from pandapower 3.3.2.
  it.each([
    ['nothing else', {}, { tap_pos: 0 }, []],
    ['a tap without a neutral position', {}, { tap_neutral: null }, ['without tap_neutral']],
    ['a spare bus', SPARE_BUS, { tap_pos: 0 }, ['1 bus without supply']],
  ])('gives the lowest voltage of a loaded street with %s', (_, changes, tap, expectedNotes) => {
    const { lowestVoltagePu, notes } = solve({
      trafo: [trafo({ vk_percent: 6, vkr_percent: 1.4, ...TAP, ...tap })],
      line: LINES.map((row) => ({ ...row, r_ohm_per_km: 0.4 })),
      load: [2, 3].map((bus) => ({ bus, p_mw: 0.03 })),
      ...changes,
    });

    expect(lowestVoltagePu).toBeCloseTo(0.949076, 6);
    expect(notes).toEqual(expectedNotes.map((note) => expect.stringContaining(note)));
  });

  it.each([
    ['one transformer', { trafo: [trafo({ pfe_kw: 0.6, i0_percent: 0.24 })] }, 642.65],
    ['two with a tap', { trafo: [trafo({ pfe_kw: 0.6, parallel: 2, ...TAP })] }, 1132.8],
    ['a tap on the low side', { trafo: [trafo({ pfe_kw: 0.6, ...TAP, tap_side: 'lv' })] }, 639.11],
    [
      'one that is open on its low side',
      { trafo: [trafo(), trafo({ pfe_kw: 0.5 })], switch: [{ bus: 1, element: 1, et: 't', closed: false }] },
      542.66,
    ],
  ])('adds up to the total losses with the iron of %s', (_, changes, totalW) => {
    const { lossW, ironLossW } = solve(changes);
    expect(lossW + ironLossW).toBeCloseTo(totalW, 0);
  });

  it('keeps iron losses out of the load losses', () => {
    expect(solve({ trafo: [trafo({ pfe_kw: 0.6 })] }).lossW).toBeCloseTo(PLAIN[0], 4);
  });
});

describe('a remedy, followed literally', () => {
  it.each([
    ['set tap_step_degree to 0', { tap_step_degree: 30 }, { tap_step_degree: 0 }],
    ['set tap_dependency_table to false', { tap_dependency_table: true }, { tap_dependency_table: false }],
    ['set tap2_pos to tap2_neutral', { tap2_pos: 1, tap2_neutral: 3 }, { tap2_pos: 3 }],
    ['at most 50 %', { tap_pos: 21 }, { tap_pos: 20, tap_step_percent: 0.25 }],
    ['the same rated voltages, tap settings', { tap_pos: 1 }, { tap_pos: 2 }],
    ['and shift_degree', { shift_degree: 150 }, { shift_degree: 0 }],
    ['take one out of service', { tap_pos: 1 }, { in_service: false }],
  ])('lets a second transformer be read: %s', (remedy, fault, correction) => {
    const solveWith = (cells) => solve({ trafo: [trafo(TAP), trafo({ ...TAP, ...cells })] });

    expect(() => solveWith(fault)).toThrow(
      expect.objectContaining({ remedy: expect.stringContaining(remedy) }),
    );
    expect(solveWith({ ...fault, ...correction }).lowestVoltagePu).toBeCloseTo(0.948, 3);
  });

  it("leaves out a second source's part, with its loop and its load", () => {
    const solveWith = (in_service) =>
      solve({
        bus: [...BUSES, ...BUSES.slice(1)],
        line: [...LINES, line(4, 5), line(5, 6), line(6, 4)],
        load: [5, 2].map((bus) => ({ bus, p_mw: 0.01 })),
        ext_grid: [{ bus: 4, in_service }, { bus: 0 }],
      });

    const remedy = expect.stringContaining('set in_service to false');
    expect(() => solveWith(true)).toThrow(expect.objectContaining({ remedy }));
    expect(solveWith(false)).toMatchObject({
      lossW: expect.closeTo(42.661958, 4),
      notes: [expect.stringMatching(/^3 buses .* 1 load: "4", "5", "6"/)],
    });
  });
});
