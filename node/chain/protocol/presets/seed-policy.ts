import type { Policy, SharingTerms, Tariff } from '../types.ts';

/** The aggregator follows the reference price. */
export const NO_TARIFF: Tariff = {
  bands: [],
  networkMicroEurPerKwh: 0,
  leviesMicroEurPerKwh: 0,
  vatBps: 0,
  feedInMicroEurPerKwh: 0,
  sharedMicroEurPerKwh: 0,
};

/** The dynamic key without charges. Consensus: these terms apply where a tariff names none. */
export const DEFAULT_SHARING: SharingTerms = {
  key: 0,
  sharesBps: [],
  networkMicroEurPerKwh: 0,
  leviesMicroEurPerKwh: 0,
  vatBps: 0,
  lossProtection: true,
  fundReserveNanoEur: 0n,
};

/** The regulator of the Prosumers project: bonus 1.02/1.05/1.10 at 1/5/10, penalty 1.05/1.10 at 5/10, its fees. */
export const SEED_POLICY: Policy = {
  objective: 1,
  aggregatorFeeBps: 500,
  networkFeeBps: 200,
  minerFeeShareBps: 5000,
  bonusTiers: [
    { threshold: 1, factorBps: 10_200 },
    { threshold: 5, factorBps: 10_500 },
    { threshold: 10, factorBps: 11_000 },
  ],
  penaltyTiers: [
    { threshold: 5, factorBps: 10_500 },
    { threshold: 10, factorBps: 11_000 },
  ],
  zoneFeeMicroEurPerKwh: [],
  tariff: NO_TARIFF,
};
