import { createTestGenesis } from '../market/testing/helpers.ts';
import type { FactorTables, PredictionParams } from '../protocol/prediction-params.ts';
import { HOURLY_PREDICTION } from '../protocol/presets/prediction.ts';
import { NO_TARIFF } from '../protocol/presets/seed-policy.ts';
import type { Genesis, Params, Tariff } from '../protocol/types.ts';
import { checkGenesis } from './genesis.ts';
import { describeRules, type RuleRow } from './testing/helpers.ts';

// ── Genesis ─────────────────────────────────────────────────────────────────────────────────────────────────────────

type GenesisCase = Genesis | { genesis: Genesis; development: boolean };
function genesisRow(code: string, accepted: GenesisCase[], rejected: GenesisCase[]): RuleRow {
  const judge = (given: GenesisCase) =>
    'genesis' in given ? checkGenesis(given.genesis, given) : checkGenesis(given, { development: false });
  return { code, accepts: () => accepted.map(judge), rejects: () => rejected.map(judge) };
}

const genesisOf = createTestGenesis;
const params = (change: Partial<Genesis['params']>) => genesisOf({ params: change });
const SHARES = [
  'dayDecayBps',
  'otherKindBps',
  'priorBps',
  'levelDecayBps',
  'lastDecayBps',
  'shareDecayBps',
  'demandBps',
  'ownBps',
  'errorBps',
  'startErrorBps',
] as const;

const factorBand = (from: number) => ({ from, factorBps: 10_000 });
const prediction = (change: Partial<PredictionParams>, others: Partial<Params> = {}) =>
  params({ ...others, prediction: { ...HOURLY_PREDICTION, ...change } });
const factors = (change: Partial<FactorTables>) =>
  prediction({ factors: { ...HOURLY_PREDICTION.factors, ...change } });
const policy = (change: Partial<Genesis['policy']>) => genesisOf({ policy: change });
const BAND = { weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh: 100_000 };
const tariff = (change: Partial<Tariff>) =>
  policy({ tariff: { ...NO_TARIFF, bands: [BAND], vatBps: 1000, ...change } });
const band = (change: Partial<typeof BAND>) => tariff({ bands: [{ ...BAND, ...change }] });
const nine = genesisOf({ miners: 9 });
const none = genesisOf({ miners: 0 });
const plain = genesisOf();
const first = plain.miners[0]!;
/** The plain genesis with the first member copied, optionally with distinct keys. */
const crowd = (members: number, change: Partial<Genesis['params']>): Genesis => {
  const key = (tag: number, i: number) => {
    // Any y below 2^255 - 19 that is not of small order is an acceptable key.
    const bytes = new Uint8Array(32).fill(tag);
    new DataView(bytes.buffer).setUint32(0, i);
    return bytes;
  };
  const more = Array.from({ length: members - plain.members.length }, (_, i) => ({
    ...plain.members[0]!,
    key: key(1, i),
    meterKey: key(2, i),
  }));
  return {
    ...plain,
    params: { ...plain.params, ...change },
    members: [...plain.members, ...more],
  };
};
/** Sealed orders with the shortest windows: 12 s to commit, 12 s to reveal. */
const sealedOf = (change: Partial<Genesis['params']>) =>
  params({ sealedOrders: true, revealWindowMs: 12_000, ...change });
const wide = { stepMs: 12_000, spacingMs: 2000, firstStepDelayMs: 800_000 };

const GENESIS_ROWS: RuleRow[] = [
  genesisRow(
    'GENESIS_MINERS',
    [plain, { genesis: nine, development: true }],
    [
      nine,
      { genesis: none, development: true },
      { ...plain, miners: [...plain.miners, first] },
      { ...plain, miners: [...plain.miners, { ...first, member: 12 }] },
      { ...plain, miners: [...plain.miners, { ...first, member: 11 }] },
    ],
  ),
  genesisRow(
    'GENESIS_SPACING',
    [
      params({ spacingMs: 2000 }),
      params({
        spacingMs: 10_000,
        orderWindowMs: 120_000,
        readingWindowMs: 60_000,
        firstStepDelayMs: 120_000,
      }),
    ],
    [params({ spacingMs: 1999 }), params({ spacingMs: 10_001 })],
  ),
  genesisRow(
    'GENESIS_WINDOWS',
    [
      params({ orderWindowMs: 24_000, readingWindowMs: 12_000 }),
      params({ ...wide, orderWindowMs: 732_000, readingWindowMs: 12_000 }),
      params({ stepNominalMs: 900_000 }),
      params({ stepMs: 2000 }),
      crowd(819, { stepMs: 2000, orderQuota: 1, contractQuota: 1 }),
      crowd(1024, { stepMs: 2000, orderQuota: 0, contractQuota: 0 }),
      crowd(820, { stepMs: 8000, orderQuota: 1, contractQuota: 1 }),
      crowd(2730, { stepMs: 8000, orderQuota: 2, contractQuota: 0 }),
      sealedOf({}),
      sealedOf({ orderWindowMs: 36_000, firstStepDelayMs: 36_000, revealWindowMs: 24_000 }),
      params({ revealWindowMs: 1 }),
    ],
    [
      params({ stepMs: 1999 }),
      crowd(819, { stepMs: 1999, orderQuota: 1, contractQuota: 1 }),
      crowd(820, { stepMs: 7999, orderQuota: 1, contractQuota: 1 }),
      crowd(1025, { stepMs: 7999, orderQuota: 0, contractQuota: 0 }),
      crowd(2730, { stepMs: 7999, orderQuota: 2, contractQuota: 0 }),
      sealedOf({ revealWindowMs: 11_999 }),
      sealedOf({ revealWindowMs: 12_001 }),
      sealedOf({ revealWindowMs: 0 }),
      // The reveal window may not outlast delivery and readings: 12 s and 12 s.
      sealedOf({ orderWindowMs: 36_001, firstStepDelayMs: 36_001, revealWindowMs: 24_001 }),
      params({ orderWindowMs: 23_999 }),
      params({ readingWindowMs: 11_999 }),
      params({ ...wide, orderWindowMs: 732_001, readingWindowMs: 12_000 }),
      params({ stepMs: 0 }),
      params({ firstStepDelayMs: 23_999 }),
      params({ stepNominalMs: 0 }),
      params({ stepNominalMs: 3_600_001 }),
    ],
  ),
  genesisRow(
    'GENESIS_KEY',
    [plain],
    [
      { ...plain, oracles: [new Uint8Array(32)] },
      { ...plain, oracles: [plain.oracles[0]!, plain.oracles[0]!] },
      { ...plain, regulators: [plain.regulators[0]!, plain.regulators[0]!] },
      { ...plain, members: [...plain.members, plain.members[0]!] },
      { ...plain, regulators: [new Uint8Array(32)] },
      genesisOf({ member: { key: new Uint8Array(32) } }),
      genesisOf({ member: { meterKey: new Uint8Array(32).fill(0xff) } }),
    ],
  ),
  genesisRow(
    'GENESIS_RULE',
    [0, 1, 2, 3].map((clearingRule) => params({ clearingRule })),
    [params({ clearingRule: 4 }), params({ clearingRule: 255 })],
  ),
  genesisRow(
    'GENESIS_PREDICTION',
    [
      params({ referencePrice: 1 }),
      prediction({ windowDays: 1 }),
      prediction({ windowDays: 28 }),
      // 2016 of 2048 rows.
      prediction({ windowDays: 20 }, { stepNominalMs: 900_000 }),
      prediction({ levelSteps: 1 }),
      prediction({ levelSteps: 96 }),
      prediction({ priorBps: 1 }),
      prediction({ priorBps: 10_000, dayDecayBps: 10_000, otherKindBps: 0, startErrorBps: 10_000 }),
      factors({ region: [1000, 40_000] }),
      factors({ areaM2: [factorBand(1), factorBand(2)] }),
    ],
    [
      params({ referencePrice: 2 }),
      prediction({ windowDays: 0 }),
      prediction({ windowDays: 29 }),
      prediction({ windowDays: 21 }, { stepNominalMs: 900_000 }),
      prediction({ levelSteps: 0 }),
      prediction({ levelSteps: 97 }),
      prediction({ priorBps: 0 }),
      ...SHARES.map((name) => prediction({ [name]: 10_001 })),
      factors({ region: [999] }),
      factors({ hour: [40_001] }),
      factors({ areaM2: [factorBand(2), factorBand(2)] }),
    ],
  ),
  genesisRow(
    'GENESIS_REGULATORS',
    [
      plain,
      genesisOf({ regulators: 3, threshold: 3 }),
      genesisOf({ regulators: 16, threshold: 4 }),
      genesisOf({ regulators: 16, threshold: 1 }),
    ],
    [
      genesisOf({ threshold: 0 }),
      genesisOf({ threshold: 2 }),
      genesisOf({ regulators: 3, threshold: 4 }),
      genesisOf({ regulators: 16, threshold: 5 }),
      genesisOf({ regulators: 0, threshold: 0 }),
    ],
  ),
  genesisRow(
    'GENESIS_SIZE',
    [
      genesisOf({ members: 16, params: { orderQuota: 512, contractQuota: 0 } }),
      genesisOf({ members: 16, params: { orderQuota: 0, contractQuota: 511 } }),
      genesisOf({ members: 16, params: { orderQuota: 256, contractQuota: 256 } }),
      crowd(2730, { orderQuota: 3, contractQuota: 0 }),
      crowd(2730, { orderQuota: 2, contractQuota: 1 }),
      // Settlement needs room for three trades of every member.
      crowd(2730, { orderQuota: 0, contractQuota: 0 }),
      params({ maxBlockTransactions: 2048 }),
      genesisOf({ member: { neighbourhood: 31 } }),
    ],
    [
      genesisOf({ members: 16, params: { orderQuota: 513, contractQuota: 0 } }),
      genesisOf({ members: 16, params: { orderQuota: 0, contractQuota: 512 } }),
      genesisOf({ members: 16, params: { orderQuota: 256, contractQuota: 257 } }),
      crowd(2731, { orderQuota: 3, contractQuota: 0 }),
      crowd(2731, { orderQuota: 1, contractQuota: 0 }),
      crowd(2731, { orderQuota: 0, contractQuota: 0 }),
      params({ maxBlockTransactions: 2049 }),
      genesisOf({ member: { neighbourhood: 32 } }),
    ],
  ),
  genesisRow(
    'GENESIS_RANGE',
    [
      params({ defaultWholesaleMicroEurPerKwh: 10_000_000, defaultTemperatureCentiC: 10_000 }),
      params({ defaultWholesaleMicroEurPerKwh: -10_000_000, defaultTemperatureCentiC: -10_000 }),
      genesisOf({ member: { connectionW: 1_000_000_000 } }),
      genesisOf({ params: { stepNominalMs: 86_400_000 }, member: { connectionW: 41_666_666 } }),
      genesisOf({ members: 100, member: { connectionW: 500_000_000 } }),
      genesisOf({ member: { creditLimitNanoEur: 10n ** 18n }, grantNanoEur: 10n ** 18n }),
    ],
    [
      params({ defaultWholesaleMicroEurPerKwh: 10_000_001 }),
      params({ defaultWholesaleMicroEurPerKwh: -10_000_001 }),
      params({ defaultWholesaleMicroEurPerKwh: 2_045_222_521 }),
      params({ defaultWholesaleMicroEurPerKwh: -(2 ** 31) }),
      params({ defaultTemperatureCentiC: 10_001 }),
      params({ defaultTemperatureCentiC: -10_001 }),
      genesisOf({ member: { connectionW: 1_000_000_001 } }),
      genesisOf({ params: { stepNominalMs: 86_400_000 }, member: { connectionW: 41_666_667 } }),
      genesisOf({ members: 100, member: { connectionW: 500_000_001 } }),
      genesisOf({ member: { creditLimitNanoEur: 10n ** 18n + 1n } }),
      genesisOf({ grantNanoEur: 10n ** 18n + 1n }),
    ],
  ),
  genesisRow(
    'POLICY_RANGE',
    [
      policy({ objective: 1, aggregatorFeeBps: 10_000, networkFeeBps: 10_000, minerFeeShareBps: 10_000 }),
      policy({ bonusTiers: [{ threshold: 0, factorBps: 10_000 }], zoneFeeMicroEurPerKwh: [10_000_000] }),
      ...[0, 2, 3, 4].map((objective) => policy({ objective })),
      tariff({}),
      tariff({ networkMicroEurPerKwh: 10_000_000, leviesMicroEurPerKwh: 10_000_000, vatBps: 10_000 }),
      tariff({ sharedMicroEurPerKwh: 10_000_000 }),
      tariff({ feedInMicroEurPerKwh: 110_000 }),
      tariff({ feedInMicroEurPerKwh: 10_000_000, bands: [] }),
      band({ energyMicroEurPerKwh: 10_000_000 }),
      band({ weekdays: 1, fromMinute: 1439, untilMinute: 1440 }),
    ],
    [
      policy({ objective: 5 }),
      policy({ aggregatorFeeBps: 10_001 }),
      policy({ networkFeeBps: 10_001 }),
      policy({ minerFeeShareBps: 10_001 }),
      policy({ bonusTiers: [{ threshold: 0, factorBps: 9999 }] }),
      policy({ penaltyTiers: [{ threshold: 0, factorBps: 9999 }] }),
      policy({ zoneFeeMicroEurPerKwh: [0, 10_000_001] }),
      tariff({ networkMicroEurPerKwh: 10_000_001 }),
      tariff({ leviesMicroEurPerKwh: 10_000_001 }),
      tariff({ sharedMicroEurPerKwh: 10_000_001 }),
      tariff({ feedInMicroEurPerKwh: 10_000_001, bands: [] }),
      tariff({ vatBps: 10_001 }),
      // 100 000 and 10 % VAT: buying at 110 000 to sell at 110 001 would pay.
      tariff({ feedInMicroEurPerKwh: 110_001 }),
      tariff({ feedInMicroEurPerKwh: 110_000, bands: [BAND, { ...BAND, energyMicroEurPerKwh: 99_999 }] }),
      band({ energyMicroEurPerKwh: 10_000_001 }),
      band({ weekdays: 0 }),
      band({ weekdays: 128 }),
      band({ fromMinute: 600, untilMinute: 600 }),
      band({ untilMinute: 1441 }),
    ],
  ),
];

describeRules('genesis', GENESIS_ROWS);
