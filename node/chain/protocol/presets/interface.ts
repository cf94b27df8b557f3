import type { Params, Policy } from '../types.ts';
import type { Neighbourhood } from './neighbourhoods.ts';

/** Ranges from which a community is sampled, by seed, when a manifest is created. */
export interface CommunityRanges {
  prosumers: number;
  miners: number;
  oracles: number;
  /** Number of neighbourhoods sampled from `pool`; members are spread over them. */
  neighbourhoods: number;
  /** A member's neighbourhood is a position in this list. */
  pool: readonly Neighbourhood[];
  panels: { min: number; max: number };
  panelWp: number;
  batteryWh: readonly number[];
  connectionW: number;
  creditLimitNanoEur: bigint;
}

/** Default strategies of a community's agents; a node's configuration can override them. */
export interface HouseholdChoices {
  pricing: 'zero-intelligence' | 'truthful' | 'seed';
  battery: 'look-ahead' | 'greedy';
  sizing: 'hedged' | 'point';
  negotiation: 'concession' | 'best-response' | 'zero-intelligence' | 'off';
}

/** Idealised assumptions for a market-only study; not available on real nodes. */
export interface StudyMode {
  /** Named in the study's summary. */
  label: string;
  /** 'perfect': members know their future load and PV. */
  forecast: 'own' | 'perfect';
  /** Round-trip efficiency of the batteries, 1..10 000. */
  batteryEfficiencyBps: number;
  /** Without a limit a battery fills and empties within a step. */
  isBatteryPowerLimited: boolean;
}

/** A named community: all genesis settings except its keys and creation time. */
export interface Preset {
  name: string;
  description: string;
  /** Protocol version of its genesis. */
  protocol: number;
  params: Params;
  policy: Policy;
  community: CommunityRanges;
  /** Absent: the node configuration's defaults. */
  household?: HouseholdChoices;
  /** Absent: studies use the behaviour of real nodes. */
  study?: StudyMode;
  grantNanoEur: bigint;
  /**
   * Light nodes per process in a testnet whose miners are separate from the households. Absent: every node is a full
   * node in its own process.
   */
  nodesPerProcess?: number;
  /** Maximum share of stale blocks among those mined in a testnet run, in bps; absent: what their delay explains. */
  maxStaleBps?: number;
  /** Miners keep only hashes with this many leading hex zeros; absent: any that meets the target. */
  minHashZeros?: number;
  /** Steps that `testnet run` trades by default. */
  steps: number;
}
