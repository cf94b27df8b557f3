/** The table of protocol versions, and a chain's schedule of them (docs/protocol.md, section 16). */
import { assert } from '../../platform/util/errors.ts';
import type { VersionSchedule } from './state.ts';
import type { Genesis } from './types.ts';

/** The version of a genesis or state that names none. */
export const BASE_VERSION = 5;

/** Everything that differs between versions. Rules read these fields and never compare version numbers. */
export interface VersionRules {
  /** Codec: `State.extension` is present and `Tariff.sharing` is allowed. */
  readonly hasExtensions: boolean;
  /** The longest block spacing of a genesis. */
  readonly maxSpacingMs: number;
  /** An upgrade is a gossiped decree that waits in the state; otherwise miners take it from a signed file. */
  readonly schedulesUpgrades: boolean;
  /** Steps settle under the terms recorded at clearing, with netting and rewards on delivery (`SettlementLine.sharing`). */
  readonly settlesOnDelivery: boolean;
  /** A reading no longer corrects substitutions after `trueUpMs`. */
  readonly trueUpExpires: boolean;
  /**
   * Without an exact reading, agreed and metered energy settle separately, substitutions are refunded at cost, and a
   * gap's price range starts at the last reading.
   */
  readonly settlesGapsSeparately: boolean;
  /** Expelled members keep their contracts and are still settled. */
  readonly billsExpelled: boolean;
  /** The transactions of docs/protocol/membership.md are valid. */
  readonly hasMembership: boolean;
  /** A decree is valid this many steps before its order window opens, which gives co-signers time. */
  readonly decreeLeadSteps: number;
  /** The regulator changes miners, oracles and its own keys, and headers signal miner changes. */
  readonly changesAuthorities: boolean;
  /** The regulator announces levies and rewards (docs/protocol/incentives.md). Codec: `StateExtension.incentives`. */
  readonly announcesIncentives: boolean;
  /** Of several pending policies for one step, only the last comes into force. */
  readonly skipsSupersededPolicies: boolean;
  /** Codec: `LocalTerms.pricing` is allowed. */
  readonly hasPricingTerms: boolean;
  /** Two reports that agree set a step's price, and without them the previous day's price applies. */
  readonly toleratesMissingOracle: boolean;
  /** Loss relief excludes agreements that could profit from non-delivery, and losses from an agreed price. */
  readonly guardsRelief: boolean;
  /** The price prediction uses the order book, the registered homes and scheduled tariffs (`PredictionInputs.book`). */
  readonly predictsFromMarket: boolean;
  /** `maximise-community-profit` never suspends: a suspended battery cannot serve its neighbours, which costs money. */
  readonly sparesBreaches: boolean;
  /** A system account's credit and debit are offset against each other before they can reach their limits. */
  readonly offsetsSystemTotals: boolean;
  /** A batch of postings is refused if it could bring either side's totals near their limits. */
  readonly boundsPostedTotals: boolean;
}

const VERSION_5: VersionRules = {
  hasExtensions: false,
  maxSpacingMs: 10_000,
  schedulesUpgrades: false,
  settlesOnDelivery: false,
  trueUpExpires: true,
  settlesGapsSeparately: false,
  billsExpelled: true,
  hasMembership: false,
  decreeLeadSteps: 0,
  changesAuthorities: false,
  announcesIncentives: false,
  skipsSupersededPolicies: false,
  hasPricingTerms: false,
  toleratesMissingOracle: false,
  guardsRelief: false,
  predictsFromMarket: false,
  sparesBreaches: false,
  offsetsSystemTotals: false,
  boundsPostedTotals: false,
};

const VERSION_6: VersionRules = {
  hasExtensions: true,
  maxSpacingMs: 60_000,
  schedulesUpgrades: true,
  settlesOnDelivery: true,
  trueUpExpires: false,
  settlesGapsSeparately: true,
  billsExpelled: false,
  hasMembership: true,
  decreeLeadSteps: 672,
  changesAuthorities: true,
  announcesIncentives: false,
  skipsSupersededPolicies: false,
  hasPricingTerms: false,
  toleratesMissingOracle: false,
  guardsRelief: false,
  predictsFromMarket: false,
  sparesBreaches: false,
  offsetsSystemTotals: false,
  boundsPostedTotals: false,
};

const VERSION_7: VersionRules = {
  ...VERSION_6,
  announcesIncentives: true,
  skipsSupersededPolicies: true,
  hasPricingTerms: true,
  toleratesMissingOracle: true,
  guardsRelief: true,
  predictsFromMarket: true,
  sparesBreaches: true,
  offsetsSystemTotals: true,
  boundsPostedTotals: true,
};

const VERSIONS: Readonly<Record<number, VersionRules>> = { 5: VERSION_5, 6: VERSION_6, 7: VERSION_7 };

export function isKnownVersion(version: number): boolean {
  return version in VERSIONS;
}

/** Throws for an unknown version. */
export function rulesOfVersion(version: number): VersionRules {
  const rules = VERSIONS[version];
  assert(rules !== undefined, `protocol version ${version} is unknown`);
  return rules;
}

/** The version that a chain starts with. */
export function genesisVersion(genesis: Pick<Genesis, 'version'>): number {
  return genesis.version ?? BASE_VERSION;
}

/** The `version` field of a genesis, which the base version does not have. */
export function versionField(version: number): Pick<Genesis, 'version'> {
  return version === BASE_VERSION ? {} : { version };
}

interface Scheduled {
  schedule(): Readonly<VersionSchedule>;
}

/** The version of a state, and of the header that commits to it. */
export function stateVersion(state: Scheduled): number {
  return state.schedule().activated.at(-1)?.version ?? BASE_VERSION;
}

/** The version under which a step clears and settles. */
export function stepVersion(state: Scheduled, step: number): number {
  let version = BASE_VERSION;
  for (const upgrade of state.schedule().activated) if (upgrade.fromStep <= step) version = upgrade.version;
  return version;
}

export const rulesOfState = (state: Scheduled): VersionRules => rulesOfVersion(stateVersion(state));

export const rulesOfStep = (state: Scheduled, step: number): VersionRules =>
  rulesOfVersion(stepVersion(state, step));
