/** The shipped communities. Dates: 15 August 2025, a summer day in Turin (UTC+2). */

import { HOUR_MS } from '../../../platform/util/time.ts';
import type { Params, Tariff } from '../types.ts';
import type { Preset } from './interface.ts';
import { NEIGHBOURHOODS } from './neighbourhoods.ts';
import { HOURLY_PREDICTION, QUARTER_HOURLY_PREDICTION } from './prediction.ts';
import { DEFAULT_SHARING, SEED_POLICY } from './seed-policy.ts';

/** 2025-08-15T00:00 in Turin. */
const SUMMER_MIDNIGHT_MS = 1_755_208_800_000;
const EUR = 1_000_000_000n;

/** Hashes per second of hash power 1.0: 45 000 per second of spacing, rounded up. */
function hashUnit(spacingMs: number): number {
  return Math.ceil(45_000_000 / spacingMs);
}

export const BASE_PARAMS: Params = {
  spacingMs: 5000,
  finalityDepth: 36,
  confirmationDepth: 12,
  authorSpacing: 0,
  hashUnit: hashUnit(5000),
  stepMs: 30_000,
  stepNominalMs: HOUR_MS,
  calendarStartMs: SUMMER_MIDNIGHT_MS,
  firstStepDelayMs: 60_000,
  orderWindowMs: 60_000,
  readingWindowMs: 30_000,
  trueUpMs: 600_000,
  orderQuota: 4,
  clearingRule: 0,
  contractQuota: 16,
  thinMarketMembers: 0,
  sealedOrders: false,
  revealWindowMs: 0,
  depositNanoEur: 0n,
  timeLockSteps: 2,
  feederToleranceBps: 500,
  maxBlockBytes: 262_144,
  maxBlockTransactions: 1000,
  defaultWholesaleMicroEurPerKwh: 115_000,
  defaultTemperatureCentiC: 2400,
  observationMaxAgeSteps: 24,
  referencePrice: 0,
  prediction: HOURLY_PREDICTION,
};

/** Light nodes per testnet process: fewer would cost memory, more would make them block each other. */
const NODES_PER_PROCESS = 20;

const TURIN_COMMUNITY = {
  prosumers: 100,
  miners: 10,
  oracles: 3,
  neighbourhoods: 5,
  pool: NEIGHBOURHOODS,
  panels: { min: 0, max: 20 },
  panelWp: 250,
  batteryWh: [0, 10_000, 15_000],
  connectionW: 6000,
  creditLimitNanoEur: 200n * EUR,
} as const;

const WORKDAYS = 0b001_1111;
const SATURDAY = 0b010_0000;
const SUNDAY = 0b100_0000;
const hour = (of: number): number => of * 60;

/**
 * An Italian-style household tariff with three bands. The figures are illustrative, rounded and of the order of 2025
 * prices; they are not a real price list. Bands F1, F2, F3 follow ARERA (resolution 181/06), except that public
 * holidays count as their ordinary weekday. Structure and magnitudes follow ARERA's quarterly terms for vulnerable
 * customers (energy; network charge; levies: system charges ASOS and ARIM, and excise), the household VAT of 10 %,
 * GSE's dedicated withdrawal for feed-in, and the decree on energy communities of 7 December 2023 for the incentive on
 * shared energy.
 */
const PILOT_TARIFF: Tariff = {
  bands: [
    // F1
    { weekdays: WORKDAYS, fromMinute: hour(8), untilMinute: hour(19), energyMicroEurPerKwh: 150_000 },
    // F2
    { weekdays: WORKDAYS, fromMinute: hour(7), untilMinute: hour(8), energyMicroEurPerKwh: 140_000 },
    { weekdays: WORKDAYS, fromMinute: hour(19), untilMinute: hour(23), energyMicroEurPerKwh: 140_000 },
    { weekdays: SATURDAY, fromMinute: hour(7), untilMinute: hour(23), energyMicroEurPerKwh: 140_000 },
    // F3
    {
      weekdays: WORKDAYS | SATURDAY | SUNDAY,
      fromMinute: 0,
      untilMinute: hour(24),
      energyMicroEurPerKwh: 115_000,
    },
  ],
  networkMicroEurPerKwh: 12_000,
  leviesMicroEurPerKwh: 52_000,
  vatBps: 1000,
  feedInMicroEurPerKwh: 60_000,
  sharedMicroEurPerKwh: 110_000,
};

/** Running chains rebuild their genesis from these, so `params`, `policy`, `community` and the grant never change. */
const VERSION_5_PRESETS: readonly Preset[] = [
  {
    name: 'demo',
    description:
      '12 prosumers, ten of them mining; a step of one hour lasts 12 s, from 09:00 of a summer day',
    protocol: 5,
    params: {
      ...BASE_PARAMS,
      spacingMs: 2000,
      finalityDepth: 12,
      hashUnit: hashUnit(2000),
      stepMs: 12_000,
      calendarStartMs: SUMMER_MIDNIGHT_MS + 9 * HOUR_MS,
      firstStepDelayMs: 24_000,
      orderWindowMs: 24_000,
      readingWindowMs: 12_000,
      trueUpMs: 240_000,
    },
    policy: SEED_POLICY,
    community: { ...TURIN_COMMUNITY, prosumers: 12, neighbourhoods: 3 },
    // A demo must show trades in its first minutes, before households have learnt their forecast errors.
    household: {
      pricing: 'zero-intelligence',
      battery: 'look-ahead',
      sizing: 'point',
      negotiation: 'concession',
    },
    grantNanoEur: EUR,
    steps: 24,
  },
  {
    name: 'turin-100',
    description:
      '100 prosumers in 5 of 10 neighbourhoods of Turin, ten mining; a step of one hour lasts 30 s',
    protocol: 5,
    params: BASE_PARAMS,
    policy: SEED_POLICY,
    community: TURIN_COMMUNITY,
    grantNanoEur: 5n * EUR,
    nodesPerProcess: NODES_PER_PROCESS,
    maxStaleBps: 800,
    steps: 24,
  },
  {
    name: 'polito-2025',
    description:
      'turin-100 with the rules of the Prosumers project: pairwise-midpoint, its prices (the forecast is the reference), battery rule and fees',
    protocol: 5,
    params: { ...BASE_PARAMS, clearingRule: 1, referencePrice: 1 },
    // 2 % of the price on each side; the policy counts both legs together.
    policy: { ...SEED_POLICY, networkFeeBps: 400 },
    // That project samples with numpy.random.randint(0, 20), which excludes 20.
    community: { ...TURIN_COMMUNITY, panels: { min: 0, max: 19 } },
    household: { pricing: 'seed', battery: 'greedy', sizing: 'point', negotiation: 'off' },
    // That project assumes perfect forecasts and lossless batteries.
    study: {
      label: 'seed parity',
      forecast: 'perfect',
      batteryEfficiencyBps: 10_000,
      isBatteryPowerLimited: false,
    },
    grantNanoEur: 5n * EUR,
    nodesPerProcess: NODES_PER_PROCESS,
    steps: 24,
  },
  {
    name: 'pilot-15min',
    description:
      'template for a real community: 15-minute steps in real time, sealed orders, a posted rate when a side has fewer than three members',
    protocol: 5,
    params: {
      ...BASE_PARAMS,
      stepMs: HOUR_MS / 4,
      stepNominalMs: HOUR_MS / 4,
      firstStepDelayMs: HOUR_MS,
      orderWindowMs: HOUR_MS,
      readingWindowMs: HOUR_MS / 4,
      trueUpMs: 14 * 24 * HOUR_MS,
      thinMarketMembers: 3,
      sealedOrders: true,
      revealWindowMs: HOUR_MS / 4,
      depositNanoEur: EUR / 10n,
      prediction: QUARTER_HOURLY_PREDICTION,
    },
    policy: { ...SEED_POLICY, objective: 0, tariff: PILOT_TARIFF },
    community: { ...TURIN_COMMUNITY, prosumers: 20 },
    // An advance: the fund pays the incentive on shared energy, which the state reimburses in arrears.
    grantNanoEur: 200n * EUR,
    steps: 96,
  },
];

const { networkMicroEurPerKwh, leviesMicroEurPerKwh, vatBps } = PILOT_TARIFF;

/** Overrides from version 6 on. `polito-2025` stays at version 5, which has the rules of the Prosumers project. */
const VERSION_6_CHANGES: Readonly<Record<string, Partial<Preset>>> = {
  // A household tariff without subsidy; shared energy pays the network charge but no levies.
  demo: {
    policy: {
      ...SEED_POLICY,
      tariff: {
        ...PILOT_TARIFF,
        sharedMicroEurPerKwh: 0,
        sharing: { ...DEFAULT_SHARING, networkMicroEurPerKwh, vatBps },
      },
    },
    grantNanoEur: 0n,
  },
  'turin-100': { grantNanoEur: 0n },
  // As in Italy, shared energy pays all charges and earns the incentive.
  'pilot-15min': {
    policy: {
      ...SEED_POLICY,
      objective: 0,
      tariff: {
        ...PILOT_TARIFF,
        sharing: {
          ...DEFAULT_SHARING,
          networkMicroEurPerKwh,
          leviesMicroEurPerKwh,
          vatBps,
          fundReserveNanoEur: 200n * EUR,
        },
      },
    },
  },
};

const presetsAt = (protocol: number): Preset[] =>
  VERSION_5_PRESETS.map((preset) => {
    const changes = VERSION_6_CHANGES[preset.name];
    return changes === undefined ? preset : { ...preset, ...changes, protocol };
  });

/** The presets of new chains. */
export const PRESETS: readonly Preset[] = presetsAt(7);
const ALL_PRESETS = [...PRESETS, ...presetsAt(6), ...VERSION_5_PRESETS];

/** A preset at a protocol version; by default at the newest that it has. */
export function findPreset(name: string, protocol?: number): Preset | null {
  const named = ALL_PRESETS.filter((preset) => preset.name === name);
  return named.find((preset) => protocol === undefined || preset.protocol === protocol) ?? null;
}
