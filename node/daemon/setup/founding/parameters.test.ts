import { expect, it } from 'vitest';
import { checkAdmissions } from '../../warnings/admissions.ts';
import { foundedPreset, planMemberRoom } from './parameters.ts';

const terms = { name: 'x', timeZone: 'Europe/Vienna', stepMinutes: 15, tariff: { buyPerKwh: 0.3 } };
const PLAN = {
  timeMs: Date.UTC(2026, 11, 30),
  calendarStartMs: Date.UTC(2027, 0, 1),
  rehearsal: null,
  protocol: 7,
};

function found(founders, room = planMemberRoom(founders)) {
  const requests = Array.from({ length: founders }, (_, i) => ({ name: `Home ${i}`, terms }));
  return foundedPreset(requests, { ...PLAN, ...room });
}

it.each([30, 200, 400, 512])(
  '%i founders can replace a tenth of their homes a year for twenty years',
  (founders) => {
    const { orderQuota, contractQuota } = found(founders).params;

    expect(3 * founders * (orderQuota + contractQuota)).toBeLessThanOrEqual(8192);
  },
);

it('derives the released quotas from a founding file that plans no room', () => {
  expect(found(400, {}).params).toMatchObject({ orderQuota: 4, contractQuota: 16 });
  expect(planMemberRoom(136)).toEqual({});
});

it('warns once nine tenths of the member numbers are used', () => {
  expect(checkAdmissions(found(30), 368)).toEqual([]);
  expect(checkAdmissions(found(30), 369)[0].message).toContain('admit 40 more members: 369 of its 409');
});
