import { expect, it } from 'vitest';
import { chooseTasks } from './tasks.ts';

const warn = (code, more = {}) => ({ code, message: '', remedy: '', ...more });

function choose(warnings, longPause = null, household = {}) {
  const readMeterCondition = () => ({ longPause });
  return chooseTasks(warnings, { config: { household }, metering: { meterId: 'own' }, readMeterCondition });
}

it.each([
  ['METER_REGISTER', ['meter-count']],
  ['METER_EXPORT_MISSING', ['meter-export']],
  ['METER_INPUTS', ['meter-inputs']],
  ['PRICE_FILE_GAP', []],
])('gives %s the tasks %j', (code, tasks) => {
  expect(choose([warn(code)])).toEqual(tasks);
});

it('sets no task for a meter that is not billed', () => {
  expect(choose([warn('METER_REGISTER', { meterId: 'feeder' })])).toEqual([]);
  expect(choose([warn('METER_REGISTER', { meterId: 'own' })])).toEqual(['meter-count']);
});

it.each([
  ['meter', [warn('READING_SUBSTITUTED'), warn('BATTERY_NOT_STEERED', { cause: 'no-readings' })]],
  ['meter-count', [warn('METER_REGISTER'), warn('HOME_SENSORS_DISAGREE')]],
  ['disk', [warn('STORE_NO_SPACE'), warn('READING_SUBSTITUTED', { cause: 'reading-refused' })]],
])('sets only the task %s for one cause with two warnings', (task, warnings) => {
  expect(choose(warnings)).toEqual([task]);
});

it('sets a task for a long pause, unless a warning explains it or the home trades on', () => {
  expect([choose([], 'rare'), choose([], 'silent')]).toEqual([['meter-rare'], ['meter']]);
  expect(choose([warn('METER_REGISTER')], 'rare')).toEqual(['meter-count']);
  expect(choose([], 'rare', { tradeWithoutReadings: true })).toEqual([]);
});

it('sets no task for a pause in a home whose agent does not trade', () => {
  expect([choose([], 'rare', { trading: false }), choose([], 'silent', null)]).toEqual([[], []]);
});

it('does not take a device that is refused for a silent one after a long pause', () => {
  const refused = warn('READING_SUBSTITUTED', { cause: 'reading-refused' });
  expect(choose([warn('METER_LOGIN_REFUSED'), refused], 'silent')).toEqual(['readings-refused']);
});
