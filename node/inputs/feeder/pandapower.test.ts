import { describe, expect, it } from 'vitest';
import { parsePandapower } from './pandapower.ts';
import { STREET_TABLES as STREET, writePandapower } from './testing/pandapower.ts';

const read = (changes: object) => parsePandapower(writePandapower({ ...STREET, ...changes }), 'net.json');
const tie = { ...STREET.line[0]!, name: 'Tie', from_bus: 4, to_bus: 5 };

describe('a pandapower file', () => {
  it.each([
    ['line 4 "Tie" closes a loop', { line: [...STREET.line, tie] }],
    ['has no line or transformer at its source', { trafo: [] }],
    ['load 0 names the unknown bus 9', { load: [{ bus: 9, p_mw: 0 }] }],
    ['gen 0 "Mill" is an element that', { gen: [{ name: 'Mill', bus: 2, in_service: true }] }],
    ['trafo3w 0 is an element that', { trafo3w: [{ hv_bus: 0, in_service: true }] }],
    ['ext_grid 1 is a second source', { ext_grid: [{ bus: 0 }, { bus: 5 }] }],
    ['has no ext_grid', { ext_grid: [] }],
    ['joins buses of 20000 V and 400 V', { trafo: [], line: [{ ...tie, from_bus: 0 }] }],
    ['line 0 "Tie": max_i_ka is 0', { line: [{ ...tie, from_bus: 1, max_i_ka: 0 }] }],
    ['load 0: p_mw is missing', { load: [{ bus: 2, p_kw: 3 }] }],
    [
      'the limit is 10000',
      {
        bus: [...STREET.bus, ...Array(9995).fill({ vn_kv: 0.4 })],
        switch: Array.from({ length: 9995 }, (_, i) => ({ et: 'b', bus: 1, element: 6 + i })),
      },
    ],
  ])('is refused by name: %s', (message, changes) => {
    expect(() => read(changes)).toThrow(message);
  });

  it('leaves out what is switched off or out of service', () => {
    const opened = { line: [...STREET.line, tie], switch: [{ bus: 4, element: 4, et: 'l', closed: false }] };
    const idle = {
      line: [...STREET.line, { ...tie, in_service: false }],
      gen: [{ bus: 2, in_service: false }],
    };

    for (const changes of [opened, idle]) expect(read(changes).feeder.branches).toHaveLength(5);
  });

  it('says what the model leaves out', () => {
    expect(read({}).notes).toEqual([]);
    expect(read({ trafo: [{ ...STREET.trafo[0], pfe_kw: 0.2 }] }).notes).toEqual([
      'the no-load current of 1 transformer is left out of voltages and loadings',
    ]);
  });

  it("accepts Python's NaN, and refuses other documents", () => {
    const text = writePandapower(STREET).replace('{', '{"f_hz": NaN,');

    expect(parsePandapower(text, 'net.json').loads).toHaveLength(4);
    expect(() => parsePandapower('{"nodes":[]}', 'net.json')).toThrow('is not a pandapower network');
    expect(() => parsePandapower(text.slice(0, 99), 'net.json')).toThrow('is not valid JSON');
  });
});
