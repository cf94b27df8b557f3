/**
 * One whole row of each CSV file of a plan, calculated by hand for one day at 0.30 and 0.08, with a pool price of 0.19.
 *
 * Both homes draw 1 kWh an hour. For four hours the farm produces 3 kWh, and the flat takes 1 of them. The variant
 * doubles the panels and adds a battery that holds 2 kWh. A day then costs:
 *
 *                 alone            netted
 *             Farm    Flat      Farm    Flat    together
 *   today     5.36    7.20      4.92    6.76    11.68
 *   variant   3.96    7.20      3.52    6.76    10.28     12 kWh more at 0.08, and 2 kWh stored for 0.22
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { meterCsv, writeCommunity } from '../../../inputs/community/file/testing/files.ts';
import { runPlan } from './files.ts';

const day = (of) => meterCsv(Array.from({ length: 24 }, (_, hour) => of(hour)));
const FILES = { 'load.csv': day(() => 1), 'pv.csv': day((hour) => (hour >= 10 && hour < 14 ? 3 : 0)) };
const load = { file: 'load.csv', stamp: 'start' };
const MEMBERS = [
  { name: 'Farm', load, pv: { file: 'pv.csv', stamp: 'start', kwp: 3 } },
  { name: 'Flat', load },
];
const VARIANT = {
  name: 'larger',
  changeMembers: [{ name: 'Farm', pv: { kwp: 6 }, battery: { kwh: 2, roundTripEfficiency: 1 } }],
  ...{ investment: 4000, lifetimeYears: 20, runningCostPerYear: 11, owners: { Farm: 25, Flat: 75 } },
};

/** No case of this community gains from coordination. */
const inBothCases = (columns) =>
  Object.fromEntries(
    Object.entries(columns).flatMap(([name, value]) => [
      [`${name}_netted`, value],
      [`${name}_optimum`, value],
    ]),
  );

it('writes variants.csv, members.csv and sweep.csv', async () => {
  const community = writeCommunity(MEMBERS, FILES, { variants: [VARIANT], planning: { discountPercent: 5 } });
  const out = join(dirname(community), 'plan');
  const sweep = 'member=Farm,pv=3,pvCost=1000,pvYears=20,pvUpkeep=16.8';
  await runPlan({ community, out, sweep }, new AbortController().signal);
  const readRows = (name) => parse(readFileSync(join(out, name)), { columns: true, cast: true });

  // 1.40 a day, less the running cost, is 500 a year. At 5 %, 1 a year for 20 years is worth 12.46221.
  expect(readRows('variants.csv')[1]).toEqual({
    variant: 'larger',
    best_alone_cost: 11.16,
    controlled_alone_cost: 11.16,
    uncontrolled_cost: 11.16,
    netted_cost: 10.28,
    optimum_cost: 10.28,
    incentive: '',
    optimum_less_incentive: '',
    investment: 4000,
    lifetime_years: 20,
    running_cost_per_year: 11,
    ...inBothCases({
      saving: 0.88,
      // 10 of 48 kWh.
      self_sufficiency: 0.2083,
      yearly_gain: 500,
      payback_years: 8,
      net_present_value: 2231.11,
      // 12 kWh a day at 0.21 kg.
      co2_avoided_kg_per_year: 919.8,
      owners_yearly_gain: 500,
      owners_payback_years: 8,
    }),
    // With 90 % of the yield at 80 % of the prices, a day costs 8.38 instead of 9.42.
    owners_payback_years_pessimistic: expect.closeTo(4000 / (365 * 1.04 - 11), 4),
  });

  expect(readRows('members.csv')[2]).toEqual({
    variant: 'larger',
    member: 'Farm',
    role: 'member',
    best_alone_cost: 3.96,
    uncontrolled_cost: 3.96,
    netted_cost: 3.52,
    incentive: '',
    saving_netted: 0.44,
    owner_percent: 25,
    investment: 1000,
    ...inBothCases({ yearly_gain: 125, net_present_value: 557.78 }),
    load_kwh: 24,
    pv_kwh: 24,
  });

  // The panels alone earn 0.96 a day. Less their upkeep of 50.40, that is 300 a year.
  expect(readRows('sweep.csv').at(-1)).toEqual({
    pv_kwp: 3,
    battery_kwh: 0,
    investment: 3000,
    ...inBothCases({
      yearly_gain: 300,
      self_sufficiency: 0.1667,
      payback_years: 10,
      net_present_value: 738.66,
      owners_yearly_gain: 300,
      owners_payback_years: 10,
      owners_net_present_value: 738.66,
    }),
  });
});
