import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkGenesis } from '../../chain/consensus/genesis.ts';
import { calendarMs } from '../../chain/market/windows.ts';
import { PRESETS } from '../../chain/protocol/presets/presets.ts';
import { centralEuropeanTime } from '../../platform/util/calendar.ts';
import { CONFIGURED_PRESET, configWarnings, presetOf, readConfig, requirePreset } from './configured.ts';
import { buildGenesis } from './genesis.ts';
import { createManifest } from './manifest.ts';
import { parseManifest } from './manifest-file.ts';

const OTHER = `{
  "hours": 30,              // beyond midnight
  "step_minutes": 15,
  "date": "2024-03-30",
  "community": {
    "num_prosumers": 40,
    "num_neighbourhoods": 2,
    "pv_number_range": [3, 6],
    "pv_capacity": 0.4,
    "battery_capacity_range": [5],
    "neighbourhoods_pool": {
      "North": [46.0, 46.01, 8.0, 8.01],
      "Middle": [45.0, 45.01, 8.0, 8.01],
      "South": [44.0, 44.01, 8.0, 8.01]
    }
  },
  "grid": { "network_fee": 0.03, "aggregator_fee": 0.1 },
  "regulator": { "p2p_bonus_policy": { "2": 1.5 }, "grid_penalty_policy": { "3": 1.25 } },
  "blockchain": { "difficulty": 3, "number_of_miners": 12 }
}`;
const OPTIONS = { preset: CONFIGURED_PRESET, seed: '42', timeMs: 1_760_000_000_000, portBase: 20_000 };
const FEW = '{"community": {"num_prosumers": 10}}';

const configured = (config: string, preset: string = CONFIGURED_PRESET) => presetOf({ preset, config });
const withMembers = (count: number, more = '') =>
  configured(`{"community": {"num_prosumers": ${count}${more}}}`);

describe('a preset under a configuration', () => {
  it('warns about neighbourhoods far from Turin', () => {
    expect(configWarnings('{}')).toEqual([]);
    expect(configWarnings(OTHER.replace('46.0, 46.01', '34.0, 34.01')).join()).toContain('"North" is far');
  });

  it('is unchanged without one', () => {
    expect(presetOf({ preset: 'demo', config: null })).toBe(requirePreset('demo'));
  });

  it("equals polito-2025 when the file has the seed's own values, however they are given", () => {
    expect(configured('{}')).toEqual(requirePreset('polito-2025'));
    expect(configured('{"hours": 24, "grid": {"network_fee": 0.02}}')).toEqual(requirePreset('polito-2025'));
  });

  it('has every setting of the file', () => {
    const { params, policy, community, steps } = configured(OTHER);
    expect(steps).toBe(120);
    expect(params.stepNominalMs).toBe(900_000);
    // Midnight in Turin, an hour ahead of UTC in March.
    expect(new Date(params.calendarStartMs).toISOString()).toBe('2024-03-29T23:00:00.000Z');
    expect(community).toMatchObject({ prosumers: 40, miners: 12, neighbourhoods: 2 });
    expect(community).toMatchObject({ panels: { min: 3, max: 5 }, panelWp: 400, batteryWh: [5000] });
    expect(community.pool.map(({ name }) => name)).toEqual(['North', 'Middle', 'South']);
    expect(policy).toMatchObject({ networkFeeBps: 600, aggregatorFeeBps: 1000 });
    expect(policy.bonusTiers).toEqual([{ threshold: 2, factorBps: 15_000 }]);
    expect(policy.penaltyTiers).toEqual([{ threshold: 3, factorBps: 12_500 }]);
  });

  it('keeps the settings that the file omits', () => {
    for (const preset of PRESETS.map(({ name }) => requirePreset(name, 5))) {
      const { params, policy, household, grantNanoEur } = configured(OTHER, preset.name);
      const { clearingRule, orderWindowMs, sealedOrders, orderQuota, contractQuota } = preset.params;
      expect(params).toMatchObject({ clearingRule, orderWindowMs, sealedOrders, orderQuota, contractQuota });
      expect(policy).toMatchObject({ objective: preset.policy.objective, tariff: preset.policy.tariff });
      expect([household, grantNanoEur]).toEqual([preset.household, preset.grantNanoEur]);
    }
  });

  it('changes the time that a step takes on the chain in real time only', () => {
    const stepMs = (preset: string, minutes: number) =>
      configured(`{"step_minutes": ${minutes}}`, preset).params.stepMs;
    expect([5, 15, 60].map((minutes) => stepMs('pilot-15min', minutes))).toEqual([
      300_000, 900_000, 3_600_000,
    ]);
    expect([5, 15, 60].map((minutes) => stepMs('polito-2025', minutes))).toEqual([30_000, 30_000, 30_000]);
  });

  it('has smaller quotas where so many members would not fit a step', () => {
    const quotas = (count: number) => {
      const { orderQuota, contractQuota } = withMembers(count).params;
      return [orderQuota, contractQuota];
    };
    // A step has 8192 entries: 20 for each of 409 members, 19 for 410, 2 for 4096.
    expect([409, 410, 1000, 4096].map(quotas)).toEqual([
      [4, 16],
      [4, 15],
      [4, 4],
      [1, 1],
    ]);
  });

  it('has connections as large as the largest PV system', () => {
    const connectionW = (panels: number) => {
      const { community } = withMembers(100, `, "pv_number_range": [0, ${panels + 1}]`);
      return community.connectionW;
    };
    expect([24, 25].map(connectionW)).toEqual([6000, 6250]);
  });

  it('is refused with the error of the file or of the preset', () => {
    const failing = (code: string) => expect.objectContaining({ code });
    expect(() => configured('{"hour": 1}')).toThrowError(failing('CONFIG_KEY_UNKNOWN'));
    expect(() => configured('{"hours": 0}')).toThrowError(failing('CONFIG_INVALID'));
    expect(() => configured('{}', 'nowhere')).toThrowError(failing('PRESET_UNKNOWN'));
  });
});

describe('a configuration file', () => {
  it('is read verbatim, and refused if unreadable', () => {
    const dir = mkdtempSync(join(tmpdir(), 'wattmesh-configured-'));
    try {
      const path = join(dir, 'config.json');
      writeFileSync(path, OTHER);
      expect([readConfig(path), readConfig(undefined)]).toEqual([OTHER, null]);
      for (const wrong of [join(dir, 'none.json'), dir]) {
        expect(() => readConfig(wrong)).toThrowError(expect.objectContaining({ code: 'CONFIG_INVALID' }));
      }
    } finally {
      rmSync(dir, { recursive: true, force: true });
    }
  });
});

describe('a testnet under a configuration', () => {
  it('draws its homes from the pool and the ranges of the file', () => {
    const manifest = createManifest({ ...OPTIONS, config: OTHER });
    const { pool } = configured(OTHER).community;
    expect(manifest.nodes).toHaveLength(40);
    expect(manifest.nodes.filter(({ roles }) => roles.includes('miner'))).toHaveLength(12);
    const homes = manifest.nodes.map(({ home }) => home!);
    expect(new Set(homes.map((home) => home.neighbourhood)).size).toBe(2);
    for (const home of homes) {
      const { latitude, longitude } = pool[home.neighbourhood]!;
      expect(home.latitudeMicroDeg).toBeGreaterThanOrEqual(latitude[0]);
      expect(home.latitudeMicroDeg).toBeLessThanOrEqual(latitude[1]);
      expect(home.longitudeMicroDeg).toBeGreaterThanOrEqual(longitude[0]);
      expect(home.longitudeMicroDeg).toBeLessThanOrEqual(longitude[1]);
      expect([1200, 1600, 2000]).toContain(home.pvWp);
      expect(home.batteryWh).toBe(5000);
    }
    expect(new Set(homes.map((home) => home.pvWp)).size).toBe(3);
  });

  it('stores the configuration, which is null in an older manifest', () => {
    const manifest = createManifest({ ...OPTIONS, config: OTHER });
    expect(parseManifest(JSON.stringify(manifest), 'm')).toEqual(manifest);
    expect(manifest.config).toBe(OTHER);
    const { config: _, ...before } = createManifest(OPTIONS);
    expect(parseManifest(JSON.stringify(before), 'm').config).toBe(null);
  });

  it('continues into the next days, across a clock change', () => {
    const genesis = buildGenesis(createManifest({ ...OPTIONS, config: OTHER }));
    const hourOf = (step: number) => centralEuropeanTime(calendarMs(genesis, step)).hour;
    // From 30 March 2024; the next day has 23 hours. Quarter-hours 96 to 103 are hours 0 and 1; hour 3 follows.
    expect([0, 95, 96, 103, 104].map(hourOf)).toEqual([0, 23, 0, 1, 3]);
    expect(new Date(calendarMs(genesis, 96)).toISOString()).toBe('2024-03-30T23:00:00.000Z');
  });

  it.each(PRESETS.map((preset) => preset.name))(
    'starts a chain over %s with steps of every length',
    (preset) => {
      for (const minutes of [5, 15, 60]) {
        const config = `{"step_minutes": ${minutes}, ${FEW.slice(1)}`;
        const genesis = buildGenesis(createManifest({ ...OPTIONS, preset, config }));
        expect(checkGenesis(genesis, { development: false })).toBe(null);
        expect(genesis.members).toHaveLength(10);
      }
    },
  );
});
