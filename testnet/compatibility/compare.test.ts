import { expect, it } from 'vitest';
import { changedValues, coversEntry, missingNames, newlyRequired, withoutProse } from './testing/compare.ts';

const released = withoutProse({ note: 'all is well', lines: [{ amount: '12' }] });

it('accepts added fields and reworded prose', () => {
  expect(changedValues(released, { note: 'OK', lines: [{ amount: '12', unit: 'Wh' }] })).toEqual([]);
});

it('reports removed fields, changed values and lost rows', () => {
  expect(changedValues(released, { lines: [{ amount: 12 }] })).toEqual([
    '.note: "<prose>", now undefined',
    '.lines[0].amount: "12", now 12',
  ]);
  expect(changedValues(released, { note: 'OK', lines: [] })).toEqual(['.lines: 1 items, now 0']);
});

it('reports removed names and newly required inputs', () => {
  const before = { start: ['--set'], stop: [] };
  const after = { start: ['--port'], inspect: ['--file'] };
  expect(missingNames(before, after)).toEqual(['start: --set', 'stop']);
  expect(newlyRequired(before, after)).toEqual(['start: --port']);
});

it('lets inputs widen, but not narrow', () => {
  expect(coversEntry('--zone:string', '--zone=nord')).toBe(true);
  expect(coversEntry('--zone=nord', '--zone:string')).toBe(false);
  expect(coversEntry('result.kind:string', 'result.kind=P2P')).toBe(false);
});
