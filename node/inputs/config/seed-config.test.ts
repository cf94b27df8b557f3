import { describe, expect, it } from 'vitest';
import { NEIGHBOURHOODS } from '../../chain/protocol/presets/neighbourhoods.ts';
import { SEED_POLICY } from '../../chain/protocol/presets/seed-policy.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { parseSeedConfig, type SeedConfig } from './seed-config.ts';
import { SEED_CONFIG_KEYS } from './seed-config-keys.ts';

/** A file with one value at a dotted key. */
const fileWith = (key: string, value: unknown) =>
  JSON.stringify(
    key.split('.').reduceRight<unknown>((inner, name) => ({ [name]: inner }), value),
    null,
    1,
  );

const withKey = (key: string, value: unknown): SeedConfig => parseSeedConfig(fileWith(key, value));

function errorOf(text: string): WattmeshError {
  try {
    parseSeedConfig(text);
  } catch (error) {
    if (error instanceof WattmeshError) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}

const problemOf = (key: string, value: unknown) => {
  const error = errorOf(fileWith(key, value));
  expect(error.code).toBe('CONFIG_INVALID');
  expect(error.message).toContain(`${key}: `);
  return error.message;
};

const SMALL_POOL = { North: [45.1, 45.2, 7.5, 7.6], South: [-45.000001, 45.0, -7.5, 7.5] };

describe('parseSeedConfig', () => {
  it("has the seed's configuration as its defaults, whether or not it is written out", () => {
    const expected: SeedConfig = {
      steps: 24,
      stepNominalMs: 3_600_000,
      date: '2025-08-15',
      calendarStartMs: Date.UTC(2025, 7, 14, 22),
      community: {
        prosumers: 100,
        miners: 10,
        neighbourhoods: 5,
        panels: { min: 0, max: 19 },
        panelWp: 250,
        batteryWh: [0, 10_000, 15_000],
      },
      neighbourhoodPool: NEIGHBOURHOODS,
      pvLossBps: 1400,
      policy: {
        // 2 % on each side.
        networkFeeBps: 400,
        aggregatorFeeBps: SEED_POLICY.aggregatorFeeBps,
        bonusTiers: SEED_POLICY.bonusTiers,
        penaltyTiers: SEED_POLICY.penaltyTiers,
      },
      priceLookbackHours: 24,
      price: 'pun',
      startHour: 0,
      difficulty: 3,
    };
    expect(parseSeedConfig('{}')).toEqual(expected);
    const root: Record<string, unknown> = {};
    for (const { key, default: value } of SEED_CONFIG_KEYS) {
      const [section, name] = key.split('.') as [string, string?];
      if (name === undefined) root[section] = value;
      else root[section] = { ...(root[section] as object), [name]: value };
    }
    expect(parseSeedConfig(JSON.stringify(root))).toEqual(expected);
  });

  it('documents every key', () => {
    expect(SEED_CONFIG_KEYS).toHaveLength(19);
    for (const { key, meaning, unit, effect } of SEED_CONFIG_KEYS) {
      expect([key, meaning, unit, effect].filter((text) => text === '')).toEqual([]);
    }
  });

  it('skips // comments, but not inside strings', () => {
    const config = parseSeedConfig(`\uFEFF{ // first
      // "hours": 99,
      "hours": 5, // "five"
      "community": { "num_neighbourhoods": 1, "neighbourhoods_pool": { "Via A.-B": [45, 46, 7, 8] } } //
    } // last`);
    expect(config.steps).toBe(5);
    expect(config.neighbourhoodPool[0]!.name).toBe('Via A.-B');
    const name = errorOf('{"community": {"neighbourhoods_pool": {\n"a//b": [45, 46, 7, 8]}}}').message;
    expect(name).toMatch(/^line 2, community\.neighbourhoods_pool\.a\/\/b: a name must have /);
    expect(errorOf('{"price_forecaster": {"price_type": "\\"//"}}').message).toContain('found "\\"//"');
  });

  it.each([
    ['', /^(file|line 1): not JSON/],
    ['{"hours": 24,}', /not JSON/],
    ['// only a comment', /not JSON/],
    ['{"date": "2025', /not JSON/],
    ['[]', /^file: expected an object of keys$/],
    ['7', /^file: expected an object of keys$/],
    ['{"grid":\n 5}', /^line 1, grid: expected an object of keys$/],
    ['{"hours": 1,\n"hours": 2}', /^line 2, hours: given twice, first in line 1$/],
    [
      '{"grid": {"network_fee": 0,\n"network_fee": 1}}',
      /^line 2, grid\.network_fee: given twice, first in line 1$/,
    ],
    ['{"grid.network_fee": 0.5}', /^line 1, grid\.network_fee: the key must be nested in its section$/],
  ])('rejects %s', (text, message) => {
    const error = errorOf(text);
    expect(error.code).toBe('CONFIG_INVALID');
    expect(error.message).toMatch(message);
  });

  it('reports the position of a JSON syntax error', () => {
    expect(errorOf('{\n// comment\n"hours": 24\n"date": 1}').message).toMatch(/^line 4: not JSON/);
  });
});

describe('an unknown key', () => {
  it.each([
    ['{\n\n"hour": 24}', 'line 3: unknown key "hour"', 'hours'],
    [
      '{"community": {\n"num_prosumer": 5}}',
      'line 2: unknown key "community.num_prosumer"',
      'community.num_prosumers',
    ],
    ['{"network_fees": 0.1}', 'line 1: unknown key "network_fees"', 'grid.network_fee'],
    [
      '{"regulator": {"aggregator_fee": 0.1}}',
      'unknown key "regulator.aggregator_fee"',
      'grid.aggregator_fee',
    ],
    ['{"comunity": {}}', 'line 1: unknown key "comunity"', 'community'],
    ['{"blockchain": {"Difficulty": 3}}', 'unknown key "blockchain.Difficulty"', 'blockchain.difficulty'],
    ['{"stepMinutes": 5}', 'unknown key "stepMinutes"', 'step_minutes'],
  ])('in %s is reported with its path and the closest known key', (text, place, nearest) => {
    const error = errorOf(text);
    expect(error.code).toBe('CONFIG_KEY_UNKNOWN');
    expect(error.message).toContain(place);
    expect(error.message).toContain(`did you mean "${nearest}"`);
    expect(error.details.nearest).toBe(nearest);
  });
});

it.each([
  '{ "name": "Street", "members": [] }',
  "// A street.\n{\n  name: 'Street',\n  members: 'members.xlsx',\n}",
])('points to --community for the community file %s', (text) =>
  expect(errorOf(text).remedy).toBe('give it with --community instead of --config'),
);

describe('time', () => {
  it.each([
    [24, 60, 24, 3_600_000],
    [24, 15, 96, 900_000],
    [2, 5, 24, 300_000],
    [0.25, 15, 1, 900_000],
    [100.5, 5, 1206, 300_000],
    [1_000_000, 60, 1_000_000, 3_600_000],
  ])('%s hours of %s min make %s steps', (hours, minutes, steps, stepNominalMs) => {
    const config = parseSeedConfig(JSON.stringify({ hours, step_minutes: minutes }));
    expect(config).toMatchObject({ steps, stepNominalMs });
  });

  it.each([[0], [-1], [0.5], [1_000_001], ['24'], [null]])('rejects %s hours', (hours) => {
    expect(problemOf('hours', hours)).toMatch(
      /^line 2, hours: expected a whole number from 1 to 1000000, found/,
    );
  });

  it('requires whole steps and supports three lengths', () => {
    expect(errorOf('{"hours": 0.3, "step_minutes": 15}').message).toContain('expected a multiple of 0.25');
    for (const minutes of [0, 1, 10, 30, 61, '15']) {
      expect(problemOf('step_minutes', minutes)).toContain('expected 5, 15 or 60');
    }
  });

  it.each([
    ['2025-08-15', Date.UTC(2025, 7, 14, 22)],
    ['2025-01-15', Date.UTC(2025, 0, 14, 23)],
    // Days on which the clocks change (after midnight), and the following days.
    ['2025-03-30', Date.UTC(2025, 2, 29, 23)],
    ['2025-03-31', Date.UTC(2025, 2, 30, 22)],
    ['2025-10-26', Date.UTC(2025, 9, 25, 22)],
    ['2025-10-27', Date.UTC(2025, 9, 26, 23)],
    ['2024-02-29', Date.UTC(2024, 1, 28, 23)],
    ['1996-01-01', Date.UTC(1995, 11, 31, 23)],
  ])('%s begins at its local midnight', (date, utcMs) => {
    expect(withKey('date', date)).toMatchObject({ date, calendarStartMs: utcMs });
  });

  it.each([
    ['2025-02-29'],
    ['2025-13-01'],
    ['2025-8-15'],
    ['15.08.2025'],
    ['1995-12-31'],
    [20250815],
    [['2025-08-15']],
  ])('rejects the date %s', (date) => {
    expect(problemOf('date', date)).toContain('expected a calendar date YYYY-MM-DD from 1996 on');
  });
});

describe('community', () => {
  it('counts prosumers and miners, and requires ten miners among them', () => {
    expect(withKey('community.num_prosumers', 65_536).community.prosumers).toBe(65_536);
    expect(problemOf('community.num_prosumers', 65_537)).toContain('from 1 to 65536');
    expect(problemOf('community.num_prosumers', 1.5)).toContain('whole number');
    expect(withKey('blockchain.number_of_miners', 10).community.miners).toBe(10);
    expect(problemOf('blockchain.number_of_miners', 9)).toContain('from 10 to 1024');
    expect(withKey('blockchain.number_of_miners', 100).community.miners).toBe(100);
    expect(problemOf('blockchain.number_of_miners', 101)).toContain('number of members, 100');
    expect(withKey('community.num_prosumers', 10).community.prosumers).toBe(10);
    expect(errorOf(fileWith('community.num_prosumers', 9)).message).toBe(
      'blockchain.number_of_miners: cannot exceed the number of members, 9',
    );
  });

  it('excludes the upper bound of the panel range', () => {
    const panels = (range: unknown) => withKey('community.pv_number_range', range).community.panels;
    expect(panels([3, 4])).toEqual({ min: 3, max: 3 });
    for (const range of [[4, 4], [5, 4], [-1, 4], [0, 1.5], [0], [0, 1, 2], 20, null]) {
      expect(problemOf('community.pv_number_range', range)).toContain('0 <= min < end');
    }
    expect(panels([0, 17_179_870]).max).toBe(17_179_869);
    expect(problemOf('community.pv_number_range', [0, 17_179_871])).toContain('W on a roof');
  });

  it('reads W and Wh exactly', () => {
    expect(withKey('community.pv_capacity', 0.001).community.panelWp).toBe(1);
    expect(withKey('community.pv_capacity', 0.435).community.panelWp).toBe(435);
    for (const kW of [0, -0.25, 0.0005, '0.25']) {
      expect(problemOf('community.pv_capacity', kW)).toContain('expected a multiple of 0.001 from 0.001');
    }
    expect(withKey('community.battery_capacity_range', [5.12]).community.batteryWh).toEqual([5120]);
    for (const sizes of [[], [1, -1], [0.0001], ['10'], 10, null]) {
      expect(problemOf('community.battery_capacity_range', sizes)).toContain(
        'expected a list of sizes in kWh',
      );
    }
    expect(withKey('community.pv_losses', 100).pvLossBps).toBe(10_000);
    expect(withKey('community.pv_losses', 14.25).pvLossBps).toBe(1425);
    expect(problemOf('community.pv_losses', 100.01)).toContain('from 0 to 100');
    expect(problemOf('community.pv_losses', 14.255)).toContain('a multiple of 0.01');
  });

  it('reads boxes in micro-degrees and draws no more than exist', () => {
    const file = (count: number) =>
      JSON.stringify({ community: { num_neighbourhoods: count, neighbourhoods_pool: SMALL_POOL } });
    expect(parseSeedConfig(file(2)).neighbourhoodPool).toEqual([
      { name: 'North', latitude: [45_100_000, 45_200_000], longitude: [7_500_000, 7_600_000] },
      { name: 'South', latitude: [-45_000_001, 45_000_000], longitude: [-7_500_000, 7_500_000] },
    ]);
    expect(errorOf(file(3)).message).toContain('community.num_neighbourhoods: the pool has only 2, found 3');
    expect(problemOf('community.num_neighbourhoods', 0)).toContain('from 1 to 32');
    expect(problemOf('community.num_neighbourhoods', 11)).toContain('the pool has only 10');
  });

  it.each([
    [[45, 46, 7]],
    [[45, 46, 7, 8, 9]],
    [[45, 46, 7, '8']],
    [[45, 46, 7, 180.1]],
    [[45, 90.1, 7, 8]],
    [[45.0000001, 46, 7, 8]],
    [null],
  ])('rejects the box %j', (box) => {
    expect(errorOf(fileWith('community.neighbourhoods_pool', { A: box })).message).toBe(
      'line 4, community.neighbourhoods_pool.A: expected [south, north, west, east] in degrees with at most six decimals',
    );
  });

  it('requires 1 to 32 named boxes with a positive area', () => {
    for (const box of [
      [45, 45, 7, 8],
      [46, 45, 7, 8],
      [45, 46, 8, 8],
      [45, 46, 8, 7],
    ]) {
      expect(errorOf(fileWith('community.neighbourhoods_pool', { A: box })).message).toContain(
        'expected south < north',
      );
    }
    expect(errorOf(fileWith('community.neighbourhoods_pool', { '': [45, 46, 7, 8] })).message).toContain(
      'a name',
    );
    expect(problemOf('community.neighbourhoods_pool', {})).toContain('expected 1 to 32 boxes');
    expect(problemOf('community.neighbourhoods_pool', [])).toContain('expected an object of names');
    const many = (count: number) =>
      Object.fromEntries(Array.from({ length: count }, (_, i) => [`N${i}`, [45, 46, 7, 8]]));
    expect(withKey('community.neighbourhoods_pool', many(32)).neighbourhoodPool).toHaveLength(32);
    expect(problemOf('community.neighbourhoods_pool', many(33))).toContain('expected 1 to 32 boxes');
  });
});

describe('rules', () => {
  it("reads the aggregator's fee as a share", () => {
    const bps = (fee: unknown) => withKey('grid.aggregator_fee', fee).policy.aggregatorFeeBps;
    expect([0, 0.0001, 0.035, 1].map(bps)).toEqual([0, 1, 350, 10_000]);
    for (const fee of [-0.0001, 1.0001, 0.00005, '0.05', null]) {
      expect(problemOf('grid.aggregator_fee', fee)).toContain('expected a multiple of 0.0001 from 0 to 1');
    }
  });

  it('counts the network fee of both sides, which together are at most the price', () => {
    const bps = (fee: unknown) => withKey('grid.network_fee', fee).policy.networkFeeBps;
    expect([0, 0.00005, 0.0001, 0.02, 0.5].map(bps)).toEqual([0, 1, 2, 400, 10_000]);
    for (const fee of [-0.00005, 0.50005, 0.00001, '0.05', null]) {
      expect(problemOf('grid.network_fee', fee)).toContain('expected a multiple of 0.00005 from 0 to 0.5');
    }
  });

  it.each(['regulator.p2p_bonus_policy', 'regulator.grid_penalty_policy'])('reads %s as tiers', (key) => {
    const tiers = (value: unknown) => {
      const { bonusTiers, penaltyTiers } = withKey(key, value).policy;
      return key === 'regulator.p2p_bonus_policy' ? bonusTiers : penaltyTiers;
    };
    expect(tiers({})).toEqual([]);
    expect(tiers({ 7: 1.0001, 3: 1, 4294967295: 6.5535 })).toEqual([
      { threshold: 3, factorBps: 10_000 },
      { threshold: 7, factorBps: 10_001 },
      { threshold: 4_294_967_295, factorBps: 65_535 },
    ]);
    for (const threshold of ['0', '-1', '1.5', '05', 'five', '4294967296', '']) {
      expect(problemOf(key, { [threshold]: 1.1 })).toContain(`threshold "${threshold}" is not`);
    }
    for (const factor of [0.9999, 6.5536, 1.00001, '1.1', null]) {
      expect(problemOf(key, { 5: factor })).toContain('the factor at threshold 5 must be');
    }
    const many = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, i) => [i + 1, 1.1]));
    expect(tiers(many(8))).toHaveLength(8);
    expect(problemOf(key, many(9))).toContain('at most 8 thresholds');
    expect(problemOf(key, [1.02])).toContain('expected an object of thresholds');
  });

  it('takes another difficulty', () => {
    expect(parseSeedConfig('{"blockchain": {"difficulty": 4}}').difficulty).toBe(4);
  });

  it('accepts the prices that price files have', () => {
    expect(withKey('price_forecaster.price_type', 'NORD').price).toBe('nord');
    expect(withKey('price_forecaster.price_type', 'PUN').price).toBe('pun');
    expect(problemOf('price_forecaster.price_type', 'SARD')).toContain('PUN and NORD only, found "SARD"');
    expect(withKey('price_forecaster.lookback_hours', 8760).priceLookbackHours).toBe(8760);
    expect(problemOf('price_forecaster.lookback_hours', 0)).toContain('from 1 to 8760');
    expect(problemOf('price_forecaster.lookback_hours', 8761)).toContain('from 1 to 8760');
  });

  it('truncates long values in messages', () => {
    expect(problemOf('date', 'x'.repeat(300)).length).toBeLessThan(160);
  });
});

it('refuses brackets that are nested too deep, before it parses them', () => {
  expect(errorOf(`{"a":${'['.repeat(64)}`).message).toContain('nested more than 64 deep');
});
