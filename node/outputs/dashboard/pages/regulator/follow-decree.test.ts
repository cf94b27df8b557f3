import { expect, it } from 'vitest';
import { followDecree } from './follow-decree.ts';

const row = (kind, more = {}) => ({
  kind,
  member: 'p-0003',
  fromStep: 12,
  untilStep: 0,
  action: kind,
  ...more,
});
const expel = row('expel', { transaction: 'id' });
const suspend = row('suspend', { transaction: 'id', untilStep: 15 });

it.each([
  ['waiting', [expel], [row('expel')], 10, { state: 'scheduled', fromStep: 12 }],
  ['appealed', [expel], [row('expel', { fromStep: 14 })], 13, { state: 'scheduled', fromStep: 14 }],
  ['cancelled', [row('lift'), expel], [], 11, { state: 'over' }],
  ['expelled', [row('expelled', { action: 'expel', fromStep: 14 }), expel], [], 20, { fromStep: 14 }],
  ['before its step', [suspend], [], 12, { state: 'scheduled' }],
  ['in its last step', [suspend], [], 15, { state: 'in force', fromStep: 12 }],
  ['served', [suspend], [], 16, { state: 'over' }],
  ['lifted', [row('lift'), suspend], [], 13, { state: 'over' }],
  ["beside another's lift", [row('lift', { member: 'p-0004' }), suspend], [], 13, { state: 'in force' }],
])('follows a sanction that is %s', (_name, items, pending, nextStep, fate) => {
  expect(followDecree({ id: 'id' }, { items, pending }, nextStep)).toMatchObject(fate);
});

it('finds a cosigned action by its body, and does not take another for it', () => {
  const log = { items: [row('expelled', { action: 'expel', fromStep: 14 }), expel], pending: [] };

  expect(followDecree({ id: null, action: 'expel' }, log, 20)).toEqual({
    state: 'in force',
    entry: expel,
    fromStep: 14,
  });
  expect(followDecree({ id: null, action: 'rival' }, log, 20)).toBeNull();
  expect(followDecree({ id: 'unmined', action: 'expel' }, log, 20)).toBeNull();
});
