import { expect, it } from 'vitest';
import { toChainTariff } from '../../inputs/tariffs/convert.ts';
import { localRow } from '../../inputs/tariffs/local-row.ts';
import { policyChangeLines, policyTextFields, scheduleLines } from './policy-text.ts';
import { SAMPLE_POLICY } from './schema/samples.ts';

const WEEK = [0, 1, 2, 3, 4, 5, 6];
const band = (fromMinute, untilMinute, energyMicroEurPerKwh) => ({
  weekdays: WEEK,
  fromMinute,
  untilMinute,
  energyMicroEurPerKwh,
});
const charges = { networkMicroEurPerKwh: 95_000, leviesMicroEurPerKwh: 0, vatBps: 2000 };
const withTariff = (tariff) => ({
  ...SAMPLE_POLICY,
  tariff: { ...SAMPLE_POLICY.tariff, ...charges, ...tariff },
});

it('lists changed bands one per line, with what a buyer pays', () => {
  const flat = withTariff({ bands: [band(0, 1440, 160_000)] });
  const dayAndNight = withTariff({ bands: [band(360, 1320, 200_000), band(0, 1440, 100_000)] });
  expect(policyChangeLines(flat, dayAndNight)).toEqual([
    'old tariff: 0.1600 EUR/kWh (0.3060 EUR/kWh with charges and VAT)',
    'new tariff: Mon Tue Wed Thu Fri Sat Sun 06:00-22:00 0.2000 EUR/kWh (0.3540 EUR/kWh with charges and VAT)',
    'new tariff: all other times 0.1000 EUR/kWh (0.2340 EUR/kWh with charges and VAT)',
  ]);
});

it('shows a holiday that is swapped for another', () => {
  const context = { timeZone: 'UTC', currency: 'EUR', startMs: Date.parse('2027-04-01') };
  const local = localRow(toChainTariff({ buyPerKwh: 0.16 }, context).local);
  const [before, after] = ['2027-12-25', '2027-12-26'].map((date) =>
    withTariff({ local: { ...local, holidays: [date] } }),
  );
  expect(policyChangeLines(before, after)).toEqual([
    'holidays added: 2027-12-26',
    'holidays removed: 2027-12-25',
  ]);
});

it('gives each fee, tier and share in its unit', () => {
  const sharing = {
    ...charges,
    key: 'static',
    sharesBps: [0, 2550],
    lossProtection: false,
    fundReserveNanoEur: '12345600000',
  };
  const policy = {
    ...withTariff({ bands: [], sharing }),
    zoneFeeMicroEurPerKwh: [0, 15_000],
    penaltyTiers: [{ threshold: 7, factorBps: 11_025 }],
  };

  expect(Object.fromEntries(policyTextFields(policy))).toMatchObject({
    'grid margin': '10.00 %',
    'fee of neighbourhood 1': '0.0150 EUR/kWh',
    'miner fee share': '5.00 %',
    bonus: '1.05 from 5',
    penalty: '1.1025 from 7',
    'share of p-0001': '25.50 %',
    'loss protection': 'off',
    'fund reserve': '12.3456 EUR',
  });
});

it('a schedule shows a minor setting only if it varies', () => {
  const periods = [100, 200].map((minerFeeShareBps) => ({
    heading: 'period',
    policy: { ...SAMPLE_POLICY, minerFeeShareBps },
  }));
  const minor = scheduleLines(periods).filter((line) => /miner|bonus/.test(line));

  expect(minor).toEqual(['  miner fee share: 1.00 %', '  miner fee share: 2.00 %']);
});
