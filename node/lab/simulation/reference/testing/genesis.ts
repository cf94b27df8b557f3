/** Random communities for the comparison of the reference model with the node. */
import { createTestGenesis, EUR, testSigner } from '../../../../chain/market/testing/helpers.ts';
import type { FactorTables, PredictionParams } from '../../../../chain/protocol/prediction-params.ts';
import { MEASURED_FACTORS } from '../../../../chain/protocol/presets/prediction.ts';
import { NO_TARIFF } from '../../../../chain/protocol/presets/seed-policy.ts';
import type { Genesis, Params, Policy, Tariff } from '../../../../chain/protocol/types.ts';
import type { Rng } from '../../../../platform/util/rng.ts';

export function pick<V>(rng: Rng, values: readonly V[]): V {
  return values[rng.below(values.length)]!;
}

export const chance = (rng: Rng, percent: number): boolean => rng.below(100) < percent;

export const feederSigner = testSigner('feeder');
export const regulatorSigners = [0, 1, 2].map((i) => testSigner(`regulator ${i}`));

function randomParams(rng: Rng): Partial<Params> {
  const orderWindowMs = pick(rng, [24_000, 36_000]);
  const sealedOrders = chance(rng, 35);
  const params = {
    stepMs: pick(rng, [2000, 6000, 12_000, 12_000, 30_000]),
    stepNominalMs: pick(rng, [900_000, 900_000, 3_600_000, 7_200_000, 21_600_000, 86_400_000]),
    calendarStartMs: 1_755_208_800_000 + pick(rng, [0, 1_800_000, 5_000_000]),
    orderWindowMs,
    readingWindowMs: pick(rng, [12_000, 25_000]),
    firstStepDelayMs: orderWindowMs + pick(rng, [0, 5000]),
    trueUpMs: pick(rng, [0, 30_000, 240_000]),
    orderQuota: pick(rng, [2, 4, 9]),
    contractQuota: pick(rng, [0, 2, 4, 4]),
    clearingRule: rng.below(4),
    thinMarketMembers: pick(rng, [0, 0, 0, 0, 2, 3]),
    sealedOrders,
    revealWindowMs:
      sealedOrders || chance(rng, 20) ? 12_000 + pick(rng, [0, (orderWindowMs - 24_000) / 4]) : 0,
    depositNanoEur: pick(rng, [0n, 1000n, EUR / 10n]),
    timeLockSteps: pick(rng, [0, 2, 5]),
    feederToleranceBps: pick(rng, [0, 500, 10_000]),
    maxBlockBytes: pick(rng, [262_144, 262_144, 4000]),
    maxBlockTransactions: pick(rng, [1000, 1000, 20]),
    defaultWholesaleMicroEurPerKwh: pick(rng, [115_000, 115_001, 0, -40_001]),
    observationMaxAgeSteps: pick(rng, [0, 2, 24]),
    referencePrice: pick(rng, [0, 0, 1]),
    prediction: randomPrediction(rng),
  };

  // Sealed orders must be revealed before their step can be settled.
  if (sealedOrders)
    params.revealWindowMs = Math.min(params.revealWindowMs, params.readingWindowMs + params.stepMs);
  return params;
}

function randomFactors(rng: Rng): FactorTables {
  const factorBps = () => 1000 + rng.below(3) * 13_001;
  const bands = (froms: readonly number[]) =>
    froms.slice(rng.below(froms.length + 1)).map((from) => ({ from, factorBps: factorBps() }));
  const list = (most: number) => Array.from({ length: rng.below(most + 1) }, factorBps);
  return {
    region: list(4),
    residents: bands([0, 3, 4]),
    areaM2: bands([-5, 90, 91]),
    heating: list(3),
    yearBuilt: bands([1900, 1990, 1991]),
    consumptionWhPerHour: bands([0, 300, 3001]),
    season: list(12),
    hour: list(24),
    temperatureCentiC: bands([-200, 1500, 2000, 2400]),
  };
}

function randomPrediction(rng: Rng): PredictionParams {
  const share = () => pick(rng, [0, 1, 500, 9876, 10_000]);
  return {
    windowDays: pick(rng, [1, 2, 7]),
    dayDecayBps: share(),
    otherKindBps: share(),
    priorBps: pick(rng, [1, 500, 10_000]),
    levelSteps: pick(rng, [1, 3, 24]),
    levelDecayBps: share(),
    lastDecayBps: share(),
    shareDecayBps: share(),
    demandBps: share(),
    ownBps: share(),
    errorBps: share(),
    startErrorBps: share(),
    factors: chance(rng, 30) ? MEASURED_FACTORS : randomFactors(rng),
  };
}

export function randomTariff(rng: Rng): Tariff {
  const levels = [0, 90_000, 131_313, 260_000];
  const tariff = {
    networkMicroEurPerKwh: pick(rng, [0, 31_001]),
    leviesMicroEurPerKwh: pick(rng, [0, 22_333]),
    vatBps: pick(rng, [0, 1000, 2200]),
    sharedMicroEurPerKwh: pick(rng, [0, 0, 7001]),
  };
  const bands = Array.from({ length: rng.below(4) }, () => {
    const fromMinute = rng.below(23) * 60;
    const untilMinute = fromMinute + 1 + rng.below(1440 - fromMinute);
    return { weekdays: 1 + rng.below(127), fromMinute, untilMinute, energyMicroEurPerKwh: pick(rng, levels) };
  });
  const cheapest = Math.min(...bands.map((band) => band.energyMicroEurPerKwh));
  const most = bands.length === 0 ? 50_000 : cheapest + tariff.networkMicroEurPerKwh;
  return { ...tariff, bands, feedInMicroEurPerKwh: rng.below(most + 1) };
}

export function randomPolicy(rng: Rng, zones: number): Policy {
  const tiers = () =>
    Array.from({ length: rng.below(5) }, () => ({
      threshold: rng.below(8),
      factorBps: 10_000 + rng.below(2000),
    }));
  return {
    objective: pick(rng, [0, 1, 1, 2, 2, 3, 3, 4]),
    aggregatorFeeBps: pick(rng, [0, 333, 500, 10_000]),
    networkFeeBps: pick(rng, [0, 200, 999]),
    minerFeeShareBps: pick(rng, [0, 3333, 5000, 10_000]),
    bonusTiers: tiers(),
    penaltyTiers: tiers(),
    zoneFeeMicroEurPerKwh: Array.from({ length: rng.below(zones + 1) }, () => rng.below(4) * 500),
    tariff: chance(rng, 60) ? randomTariff(rng) : NO_TARIFF,
  };
}

/** With a feeder and three regulators, of whom two must sign. */
export function withAuthorities(genesis: Genesis): Genesis {
  return {
    ...genesis,
    regulatorThreshold: 2,
    regulators: regulatorSigners.map(({ publicKey }) => publicKey),
    feederKey: feederSigner.publicKey,
  };
}

/** A community of 1 to 14 members in up to 5 zones, some of them suspended, expelled, poor or weakly connected. */
export function randomGenesis(rng: Rng): Genesis {
  const members = pick(rng, [1, 5, 9, 12, 12, 14]);
  const zones = pick(rng, [1, 2, 3, 5]);
  const stride = pick(rng, [1, 1, 6]);
  const genesis = createTestGenesis({
    members,
    miners: Math.min(members, 3),
    oracles: pick(rng, [0, 3, 3, 4, 5]),
    params: randomParams(rng),
    policy: randomPolicy(rng, zones),
    grantNanoEur: pick(rng, [0n, 1000n, 3_000_000n, EUR]),
  });
  return {
    ...withAuthorities(genesis),
    feederKey: chance(rng, 60) ? feederSigner.publicKey : new Uint8Array(32),
    members: genesis.members.map((member) => ({
      ...member,
      neighbourhood: rng.below(zones) * stride,
      connectionW: pick(rng, [6000, 6000, 3001, 100]),
      status: chance(rng, 4) ? 1 : 0,
      suspendedUntilStep: chance(rng, 15) ? rng.below(30) : 0,
      creditLimitNanoEur: pick(rng, [100_000n * EUR, 100_000n * EUR, 100_000n * EUR, EUR, 0n]),
    })),
  };
}

/**
 * Timestamps of blocks, the genesis's first: mostly about 2 s apart, with pauses of up to 100 steps. In every second
 * community they are whole seconds, so that clocks meet the edges of windows exactly.
 */
export function randomTimestamps(rng: Rng, genesis: Genesis, blocks: number): number[] {
  const { stepMs } = genesis.params;
  const timestamps = [genesis.timeMs];
  const gridMs = pick(rng, [1, 1000]);
  for (let i = 0; i < blocks; i++) {
    const gapMs = chance(rng, 2) ? stepMs * rng.below(100) : 200 + rng.below(chance(rng, 5) ? 20_000 : 3600);
    timestamps.push(timestamps.at(-1)! + Math.ceil((200 + gapMs) / gridMs) * gridMs);
  }
  return timestamps;
}
