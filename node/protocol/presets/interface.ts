import type { Params, Policy } from '../types.ts';
import type { Neighbourhood } from './neighbourhoods.ts';

/** Ranges from which a community is drawn, by seed, when a manifest is made. */
export interface CommunityRanges {
  prosumers: number;
  miners: number;
  oracles: number;
  /** So many of the pool are drawn; members spread over them. */
  neighbourhoods: number;
  /** A member's neighbourhood is a position in this list. */
  pool: readonly Neighbourhood[];
  panels: { min: number; max: number };
  panelWp: number;
  batteryWh: readonly number[];
  connectionW: number;
  creditLimitNanoEur: bigint;
}

/** How the agents of a community decide, unless a node's configuration says otherwise. */
export interface HouseholdChoices {
  pricing: 'zero-intelligence' | 'truthful' | 'seed';
  battery: 'look-ahead' | 'greedy';
  sizing: 'hedged' | 'point';
  negotiation: 'concession' | 'best-response' | 'zero-intelligence' | 'off';
}

/** What a study of the market alone assumes instead of what nodes do; nothing of it can be had on a node. */
export interface StudyMode {
  /** Named in the study's summary. */
  label: string;
  /** 'perfect': members know their load and PV of the steps to come. */
  forecast: 'own' | 'perfect';
  /** Round-trip efficiency of the batteries, 1..10 000. */
  batteryEfficiencyBps: number;
  /** Without a limit a battery fills and empties within a step. */
  isBatteryPowerLimited: boolean;
}

/** A named community: everything of a genesis that is not a key or a date of its own. */
export interface Preset {
  name: string;
  description: string;
  /** Protocol version of its genesis. */
  protocol: number;
  params: Params;
  policy: Policy;
  community: CommunityRanges;
  /** Left out: as the configuration of a node has it by default. */
  household?: HouseholdChoices;
  /** Left out: studies assume what nodes do. */
  study?: StudyMode;
  grantNanoEur: bigint;
  /**
   * In a testnet the miners stand apart from the households, which are light nodes, so many to a process. Left out: every
   * node holds the whole chain, alone in its process.
   */
  nodesPerProcess?: number;
  /** Stale blocks, of all that were mined, that a run of its testnet may have, bps; left out: not judged. */
  maxStaleBps?: number;
  /** Steps that `testnet run` trades by default. */
  steps: number;
}
