/** The options and results of `simulate network`. They are public, so this file imports nothing. */

/**
 * The hub of `star` is the last miner, and that of `selfish-hub` the first, which is the selfish one. `random` is a ring
 * with chords, and `clusters` has chords only within each half.
 */
export type NetworkTopology = 'full' | 'ring' | 'star' | 'selfish-hub' | 'random' | 'clusters';

/** Every combination of the lists is run once for each seed. */
export interface NetworkSweep {
  /** One-way delay of every link, from 0 to 10,000 ms. Default: 0, 200, 400, 800 and 1600. */
  delayMs?: readonly number[] | undefined;
  /** Target time between blocks, from 2 to 60 s. Default: 2. */
  blockSeconds?: readonly number[] | undefined;
  /** From 2 to 100. Default: 10, or one for each of `hashShares`. */
  miners?: readonly number[] | undefined;
  /** Default: `full`. */
  topology?: readonly NetworkTopology[] | undefined;
  /** The share of the hash power, below 0.5, of one miner that mines selfishly. Default: 0, so none does. */
  selfish?: readonly number[] | undefined;
  /** Whether miners must take turns, as in a founded community. It has no effect below six miners. Default: false. */
  authorSpacing?: readonly boolean[] | undefined;
  /** How deep a block must be to become final, from 1 to 200. Default: 12. */
  finalityDepth?: readonly number[] | undefined;
  /** Each miner's hash power, in any unit. Default: equal. */
  hashShares?: readonly number[] | undefined;
  /** Counted blocks of each run, up to 20,000. Default: 500. */
  blocks?: number | undefined;
  /** Number of seeds. Default: 3. */
  seeds?: number | undefined;
  /** The first seed. Default: 1. */
  seed?: number | string | undefined;
}

/** One combination of the options. */
export interface NetworkSetting {
  delayMs: number;
  blockSeconds: number;
  miners: number;
  topology: NetworkTopology;
  selfish: number;
  authorSpacing: boolean;
  finalityDepth: number;
}

/** The figures of one seed. Shares run from 0 to 1. */
export interface NetworkRun {
  seed: string;
  /** Of the blocks mined at the counted heights, the share that is not on the chain. */
  staleShare: number;
  /** The most blocks that an honest node dropped at once. */
  deepestReorganisation: number;
  meanBlockMs: number;
  /** From a block's mining until it is final on its miner's node. Null if a counted block did not become final. */
  timeToFinality: { medianMs: number; p95Ms: number } | null;
  /** The share of the counted blocks that the selfish miner, or else the largest one, has mined. */
  chainShare: number;
  /** That of each miner. */
  chainShares: number[];
}

/** A mean over the seeds. */
export interface NetworkEstimate {
  mean: number;
  /** Null with one seed. */
  standardError: number | null;
}

export interface NetworkRow extends NetworkSetting {
  staleShare: NetworkEstimate;
  /** `1 - exp(-d (1 - 1/N) / T)`. Null with a selfish miner, author spacing, no full mesh, or d/T above 0.2. */
  staleShareFormula: number | null;
  /** The deepest of any seed. */
  deepestReorganisation: number;
  meanBlockMs: NetworkEstimate;
  /** Null if any seed had no finality. */
  timeToFinality: { medianMs: NetworkEstimate; p95Ms: NetworkEstimate } | null;
  /** The selfish miner, or else the largest one. Null among equal, honest miners. */
  largestMiner: {
    hashShare: number;
    chainShare: NetworkEstimate;
    /** Equation 8 of Eyal and Sirer with γ = 0. Null if it is honest, with author spacing, no full mesh, or d/T above 0.02. */
    chainShareFormula: number | null;
  } | null;
  /** Each miner's share of the hash power, and of the counted blocks. */
  minerShares: { hashShare: number; chainShare: NetworkEstimate }[];
  runs: NetworkRun[];
}

export interface NetworkReport {
  /** Counted blocks of each run. */
  blocks: number;
  /** The blocks before those, in which the difficulty settles. */
  settlingBlocks: number;
  /** That of the first row. */
  finalityDepth: number;
  seeds: string[];
  /** They add up to 1. Null: not given. */
  hashShares: number[] | null;
  rows: NetworkRow[];
  /** What was modelled and left out, in sentences. */
  notes: string[];
}
