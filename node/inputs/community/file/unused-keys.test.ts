import { describe, expect, it } from 'vitest';
import { studyCommunity } from '../../../lab/studies/market/community.ts';
import { energyAt } from '../../../lab/studies/market/exogenous-series.ts';
import { loadCommunity } from './load.ts';
import { readChainCommunityFile, readCommunityFile } from './read.ts';
import { meterCsv, writeCommunity } from './testing/files.ts';
import { unusedKeyWarnings } from './unused-keys.ts';

const A = { file: 'a.csv', column: 'energy_kwh' };
const FILES = { 'a.csv': meterCsv(new Array(24).fill(1), 60, '2024-01-10') };
const write = (member: object, terms = {}) => writeCommunity([{ name: 'a', ...member }], FILES, terms);

function dayOf(member: object, terms = {}) {
  const community = loadCommunity(write(member, terms));
  const { exogenous } = studyCommunity({ preset: 'demo', config: null, seed: '1', steps: 24, community });
  const hours = Array.from({ length: 24 }, (_, step) => energyAt(exogenous, 0, step));
  const sum = (key: 'loadWh' | 'pvWh') => hours.reduce((total, hour) => total + hour[key], 0);
  return { loadWh: sum('loadWh'), pvWh: sum('pvWh'), pvWp: community.plan.homes[0]!.pvWp };
}

describe('added assets', () => {
  it('scale measured PV', () => {
    const day = dayOf({ load: A, pv: { ...A, kwp: 4, addKwp: 6 } });
    expect(day).toEqual({ loadWh: 24_000, pvWh: 60_000, pvWp: 10_000 });
  });

  it('give a net-metered member the yield of a new plant', () => {
    const { pvWh } = dayOf({ load: A, pv: { kwp: 20 } });
    const day = dayOf({ import: A, export: A, pv: { addKwp: 20 } });
    expect(pvWh).toBeGreaterThan(5000);
    expect(Math.abs(day.pvWh - 24_000 - pvWh)).toBeLessThan(24);
  });

  it('add a heat pump to a measured load', () => {
    const spokane = { location: { latitude: 47.66, longitude: -117.43 } };
    const { loadWh } = dayOf({ load: A, home: { heating: 'heat_pump', addHeating: true } }, spokane);
    expect(loadWh - 24_000).toBeGreaterThan(5000);
    expect(loadWh - 24_000).toBeLessThan(60_000);
    expect(() => dayOf({ load: A, home: { addHeating: true } })).toThrow('needs heating that uses');
  });
});

describe('a key without effect', () => {
  const covered = { buyPerKwh: 0.3, bands: [{ buyPerKwh: 0.2 }] };
  it.each([
    ['set pv.addKwp', { import: A, export: A, pv: { kwp: 20 } }, {}],
    ['set pv.addKwp', { load: A, pv: { ...A, kwp: 20 } }, {}],
    ['pv.tilt and pv.azimuth have no effect', { load: A, pv: { ...A, tilt: 10 } }, {}],
    ['addHeating: true', { load: A, home: { heating: 'heat_pump' } }, {}],
    ['exportLimitKw of "a" has no effect', { load: A, exportLimitKw: 0 }, {}],
    ['joined of "a" has no effect', { load: A, joined: '2024-01-01' }, {}],
    ['members[0].tariff.buyPerKwh has no effect', { load: A, tariff: covered }, {}],
    ['tariff.holidays has no effect', { load: A }, { tariff: { buyPerKwh: 0.3, holidays: ['12-25'] } }],
    ['prices has no effect', { load: A }, { prices: { file: 'p.csv' } }],
    ['billing.feePerMonth has no effect', { load: A }, { billing: { feePerMonth: 2 } }],
    ['fileChoices[0] ("b.csv") has no effect', { load: A }, { fileChoices: [{ files: 'b.csv' }] }],
  ])('warns a study: %s', (warning, member, terms) => {
    expect(loadCommunity(write(member, terms)).warnings.join()).toContain(warning);
  });

  it('is not reported where the key works', () => {
    const member = {
      load: A,
      pv: { ...A, unit: 'kW/kWp', kwp: 2 },
      exportLimitKw: 1,
      tariff: { buyPerKwh: 1 },
    };
    expect(loadCommunity(write(member)).warnings.join()).not.toMatch(/no effect|addKwp/);
  });

  it('is named by each other command', () => {
    const { file } = readCommunityFile(write({ pv: { addKwp: 1 }, tariff: { buyPerKwh: 1 } }, { grant: 5 }));
    expect(unusedKeyWarnings(file, 'plan').join()).toContain('grant has no effect');
    expect(unusedKeyWarnings(file, 'testnet').join()).toContain('tariff of "a" has no effect');
    expect(unusedKeyWarnings(file, 'billing').join()).toContain('pv.addKwp of "a" has no effect');
    expect(unusedKeyWarnings(file, 'founding').join()).toContain('tariff of "a" have no effect');
  });

  it('stops a founding where it would change the bills', () => {
    const path = write({}, { tariff: { buyPerKwh: 0.3, bands: [{ months: 'jul', buyPerKwh: 0.2 }] } });
    expect(() => readChainCommunityFile(path)).toThrow('months: a chain holds one season');
  });
});
