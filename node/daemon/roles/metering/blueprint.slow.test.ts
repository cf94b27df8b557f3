/** Evaluates the Home Assistant blueprint's templates with Jinja2. */
import { execFileSync, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { BLUEPRINT_INPUTS, FOLLOW_AUTOMATION, loadBlueprint } from './testing/guide.ts';

const RUNNER = fileURLToPath(new URL('./testing/run_automation.py', import.meta.url));
const PYTHON = ['python3', '/usr/bin/python3'].find(
  (python) => spawnSync(python, ['-c', 'import jinja2']).status === 0,
);

const percent = { unit_of_measurement: '%', min: 0, max: 100, step: 1 };
const kilowatts = { unit_of_measurement: 'kW', min: -6, max: 6, step: 0.001 };
/** By input. The node asks an idle inverter with 10 kWh to export 437 W. */
const USUAL = {
  setpoint_sensor: { state: -437, unit_of_measurement: 'W' },
  floor_sensor: { state: 'unknown', unit_of_measurement: 'Wh' },
  cap_sensor: { state: 'unknown', unit_of_measurement: 'Wh' },
  grid_entity: { state: 0, unit_of_measurement: 'W', min: -6000, max: 6000, step: 1 },
  minimum_entity: { ...percent, state: 10 },
  maximum_entity: { ...percent, state: 100 },
};
const STEERED = { grid_entity: { state: -437 }, minimum_entity: { state: 40 } };
const RELEASED = { grid_entity: 0, minimum_entity: 10 };

/** What differs from the usual, and everything that is then written or notified. */
const CASES = [
  ['writes watts', {}, { grid_entity: -437 }],
  ['converts to kW', { grid_entity: kilowatts }, { grid_entity: -0.437 }],
  ['rounds to 10 W', { grid_entity: { step: 10 } }, { grid_entity: -440 }],
  ['does not repeat a rounded value', { grid_entity: { step: 10, state: -440 } }, {}],
  ['ignores floating-point noise', { grid_entity: { ...kilowatts, step: 0.1, state: -0.4000001 } }, {}],
  ['follows a change of one step', { grid_entity: { step: 10, state: -430 } }, { grid_entity: -440 }],
  ['keeps to the range', { grid_entity: { min: -300 } }, { grid_entity: -300 }],
  ['writes an entity without a value', { grid_entity: { state: 'unknown' } }, { grid_entity: -437 }],
  ['skips an unavailable entity', { grid_entity: { state: 'unavailable' } }, {}],
  ['reads a sensor in kW', { setpoint_sensor: { ...kilowatts, state: 1.5 } }, { grid_entity: 1500 }],
  [
    'converts the charge limits',
    {
      floor_sensor: { state: 3460 },
      cap_sensor: { state: 8240 },
      maximum_entity: { unit_of_measurement: 'kWh', state: 10, max: 10, step: 0.1 },
    },
    { grid_entity: -437, minimum_entity: 35, maximum_entity: 8.2 },
  ],
  [
    'rounds the reserve up',
    { inputs: { reserve: 12 }, minimum_entity: { step: 5 } },
    { grid_entity: -437, minimum_entity: 15 },
  ],
  [
    'repeats values on request',
    { inputs: { rewrite: true }, grid_entity: { state: -437 } },
    { grid_entity: -437, minimum_entity: 10, maximum_entity: 100 },
  ],
  ['releases the battery at shutdown', { ...STEERED, trigger: { id: 'shutdown' } }, RELEASED],
  ['releases it without the node', { ...STEERED, setpoint_sensor: { state: 'unavailable' } }, RELEASED],
  [
    'refuses a set-point in percent',
    { grid_entity: { ...percent, state: 50 } },
    { message: expect.stringContaining('number.inverter_grid_setpoint needs the unit W or kW, but has %.') },
  ],
  [
    'releases the battery if a limit has no unit',
    { ...STEERED, maximum_entity: { unit_of_measurement: null } },
    { ...RELEASED, message: expect.stringContaining('but has none') },
  ],
];

it('declares the inputs that it uses', () => {
  expect(Object.keys(FOLLOW_AUTOMATION.blueprint.input)).toEqual(Object.keys(BLUEPRINT_INPUTS));
});

describe.skipIf(PYTHON === undefined)('the blueprint (needs Jinja2)', () => {
  let calls = [];
  beforeAll(() => {
    const scenarios = CASES.map(([, given]) => ({
      actions: loadBlueprint(given.inputs).actions,
      trigger: given.trigger ?? {},
      entities: Object.fromEntries(
        Object.entries(USUAL).map(([input, usual]) => [
          BLUEPRINT_INPUTS[input],
          { ...usual, ...given[input] },
        ]),
      ),
    }));
    calls = JSON.parse(
      execFileSync(PYTHON, [RUNNER], { input: JSON.stringify(scenarios), encoding: 'utf8' }),
    );
  });

  it.each(CASES.map(([name, , expected], index) => [name, expected, index]))('%s', (_, expected, index) => {
    const findInput = (entity) => Object.keys(USUAL).find((input) => BLUEPRINT_INPUTS[input] === entity);
    const done = calls[index].map(({ target, data }) =>
      target ? [findInput(target.entity_id), data.value] : ['message', data.message],
    );
    expect(Object.fromEntries(done)).toEqual(expected);
  });
});
