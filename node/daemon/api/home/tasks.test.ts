import { expect, it } from 'vitest';
import { chooseTasks } from './tasks.ts';

const warn = (code) => ({ code, message: '', remedy: '' });

it.each([
  ['METER_REGISTER', ['meter-count']],
  ['METER_EXPORT_MISSING', ['meter-export']],
  ['METER_INPUTS', ['meter-inputs']],
  ['PRICE_FILE_GAP', []],
])('gives %s the tasks %j', (code, tasks) => {
  expect(chooseTasks([warn(code)])).toEqual(tasks);
});
