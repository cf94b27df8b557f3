import { expect, it } from 'vitest';
import { needsPlanner } from './stand-alone.ts';

const home = {
  genesis: { params: { calendarStartMs: Date.UTC(2025, 4, 1), stepNominalMs: 3_600_000 } },
  battery: { capacityWh: 5000, efficiencyBps: 9000 },
  dispatcher: 'look-ahead',
};
const supplied = (terms) => ({
  supplier: {
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.08, ...terms },
    timeZone: 'Europe/Rome',
    currency: 'EUR',
  },
});

it('skips the planner for a battery at constant prices, and for a home without devices', () => {
  expect(needsPlanner(home, supplied({ standingPerMonth: 9 }))).toBe(false);
  expect(needsPlanner({ ...home, battery: { capacityWh: 0 } }, supplied({ wholesale: {} }))).toBe(false);
});

it.each([
  { bands: [{ from: '00:00', until: '06:00', buyPerKwh: 0.1 }] },
  { bands: [{ months: 'feb', buyPerKwh: 0.4 }] },
  { wholesale: { buyFactor: 1 } },
  { peakPerKwMonth: 5 },
  { feedInPerKwh: 0.28 },
])('plans a battery under %j', (terms) => {
  expect(needsPlanner(home, supplied(terms))).toBe(true);
});

it.each([{ exportLimitW: 3000 }, { flexible: [{ kind: 'car' }] }])('plans a home with %j', (more) => {
  expect(needsPlanner({ ...home, ...more }, supplied({}))).toBe(true);
});
