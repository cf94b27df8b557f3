import { describe, expect, it } from 'vitest';
import { NO_TRANSACTION } from '../../../chain/market/actions.ts';
import { ACTION_KINDS, type ActionKind } from '../../../chain/protocol/action-kinds.ts';
import type { RegulatorAction } from '../../../chain/protocol/receipts.ts';
import { createRoster } from './roster.ts';

const action = (kind: ActionKind, member: number, fromStep: number): RegulatorAction => ({
  kind: ACTION_KINDS.indexOf(kind),
  member,
  fromStep,
  untilStep: 0,
  transaction: NO_TRANSACTION,
});

describe('the roster of a study', () => {
  it('ends a membership at the announced step, unless that is cancelled', () => {
    const roster = createRoster(2);
    roster.observe([action('leave', 1, 10)]);
    expect([9, 10].map((step) => roster.isMember(1, step))).toEqual([true, false]);
    roster.observe([action('leave-cancelled', 1, 5)]);
    expect(roster.isMember(1, 10)).toBe(true);
  });

  it('gives each joiner the home that has been vacant longest', () => {
    const roster = createRoster(3);
    roster.observe([action('left', 2, 10), action('left', 0, 11), action('admit', 3, 20)]);
    roster.observe([action('left', 3, 30), action('admit', 4, 40), action('admit', 5, 40)]);
    expect([3, 4, 5].map(roster.homeOf)).toEqual([2, 0, 2]);
    expect([39, 40].map((step) => roster.isMember(4, step))).toEqual([false, true]);
  });

  it('throws if a joiner finds no vacant home', () => {
    expect(() => createRoster(1).observe([action('admit', 1, 5)])).toThrow('no vacant home');
  });
});
