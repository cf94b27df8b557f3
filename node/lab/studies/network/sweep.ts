/** Runs every setting of `simulate network` with every seed, and summarises the seeds. */

import { spacingOf } from '../../../chain/consensus/author-spacing.ts';
import { summarise } from '../../../home/analytics/kpi/statistics.ts';
import { SETTLING_BLOCKS } from '../../../outputs/reports/chain/consensus.ts';
import { staleRateAt } from '../../../outputs/reports/chain/stale-rate.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { StudyProgress } from '../savings/types.ts';
import { PATIENCE_BLOCKS } from './cost.ts';
import { listShares, type SweepPlan } from './options.ts';
import { findLargestMiner, measureRun, type RecordedRun, type RunRequest, recordNetwork } from './run.ts';
import { predictSelfishShare } from './selfish-pool.ts';
import type { NetworkEstimate, NetworkReport, NetworkRow, NetworkRun, NetworkSetting } from './types.ts';

/** The formula for stale blocks counts races of one block only. Longer ones matter beyond this d/T. */
const MAX_STALE_RATIO = 0.2;

/** Eyal and Sirer assume that honest miners never fork, which nearly holds up to this d/T. */
const MAX_SELFISH_RATIO = 0.02;

export interface SweepControl {
  signal?: AbortSignal | undefined;
  /** Its steps are the blocks of all runs. */
  onProgress?: ((progress: StudyProgress) => void) | undefined;
}

const takesTurns = ({ authorSpacing, miners }: NetworkSetting): boolean =>
  authorSpacing && spacingOf(miners) > 1;

function estimate(values: readonly number[]): NetworkEstimate {
  const { mean, standardDeviation, count } = summarise(values);
  return {
    mean: mean!,
    standardError: standardDeviation === null ? null : standardDeviation / Math.sqrt(count),
  };
}

/** Leaves out no seed: the mean of those that had finality would be too low. */
function estimateFinality(runs: readonly NetworkRun[]): NetworkRow['timeToFinality'] {
  const times = runs.flatMap(({ timeToFinality }) => timeToFinality ?? []);
  if (times.length < runs.length) return null;
  return {
    medianMs: estimate(times.map(({ medianMs }) => medianMs)),
    p95Ms: estimate(times.map(({ p95Ms }) => p95Ms)),
  };
}

export function summariseRuns(
  setting: NetworkSetting,
  shares: readonly number[],
  runs: NetworkRun[],
): NetworkRow {
  const { delayMs, blockSeconds, topology, selfish } = setting;
  const spacingMs = 1000 * blockSeconds;

  // Both formulas assume that any miner may find the next block.
  const isMeshWithin = (ratio: number): boolean =>
    topology === 'full' && !takesTurns(setting) && delayMs / spacingMs <= ratio;

  // Two blocks have the same miner as often as they would among this many equal miners.
  const effectiveMiners = 1 / sumBy(shares, (share) => share ** 2);
  const largestMiner = {
    hashShare: shares[findLargestMiner(selfish, shares)]!,
    chainShare: estimate(runs.map(({ chainShare }) => chainShare)),
    chainShareFormula: selfish > 0 && isMeshWithin(MAX_SELFISH_RATIO) ? predictSelfishShare(selfish) : null,
  };

  return {
    ...setting,
    staleShare: estimate(runs.map(({ staleShare }) => staleShare)),
    staleShareFormula:
      selfish === 0 && isMeshWithin(MAX_STALE_RATIO)
        ? staleRateAt(delayMs, spacingMs, effectiveMiners)
        : null,
    deepestReorganisation: Math.max(...runs.map(({ deepestReorganisation }) => deepestReorganisation)),
    meanBlockMs: estimate(runs.map(({ meanBlockMs }) => meanBlockMs)),
    timeToFinality: estimateFinality(runs),
    largestMiner: selfish > 0 || new Set(shares).size > 1 ? largestMiner : null,
    minerShares: shares.map((hashShare, miner) => ({
      hashShare,
      chainShare: estimate(runs.map(({ chainShares }) => chainShares[miner]!)),
    })),
    runs,
  };
}

function listNotes(rows: readonly NetworkRow[], { hashShares }: SweepPlan): string[] {
  const spaced = rows.filter(({ authorSpacing }) => authorSpacing);
  const free = rows.filter((row) => !takesTurns(row));
  const depths = [...new Set(rows.map(({ finalityDepth }) => finalityDepth))].join(' or ');
  const notes = [
    `The real consensus code ran in virtual time, with empty blocks${spaced.length === 0 ? ' and without author spacing' : ''}. The links are modelled with a constant delay, and no libp2p runs.`,
    `The first ${SETTLING_BLOCKS} blocks of each run, in which the difficulty settles, are left out.`,
    `The time to finality runs from a block's mining until it is final on its miner's node, at a finality depth of ${depths}.`,
  ];

  if (!spaced.every(takesTurns)) notes.push('Author spacing has no effect below six miners.');
  if (spaced.some(takesTurns)) {
    notes.push(
      'With author spacing, no formula applies, and a selfish miner cannot extend its own block. Colluding miners are not modelled.',
    );
  }
  if (free.some(({ selfish }) => selfish === 0)) {
    const own = hashShares === null ? '1/N' : 'the sum of the squared hash shares';
    notes.push(
      `The formula for stale blocks is 1 - exp(-d (1 - ${own}) / T). It applies to honest miners in a full mesh, up to d/T = ${MAX_STALE_RATIO}.`,
    );
  }
  if (free.some(({ selfish }) => selfish > 0)) {
    notes.push(
      `The formula for the selfish miner's share is equation 8 of Eyal and Sirer with γ = 0. It applies to a full mesh, up to d/T = ${MAX_SELFISH_RATIO}.`,
    );
  }
  if (rows.some(({ timeToFinality }) => timeToFinality === null)) {
    notes.push(
      `"No finality": in at least one run, a counted block was still not final ${PATIENCE_BLOCKS} blocks after the last one. Finality needs recent blocks of more than two thirds of the miners on one branch.`,
    );
  }
  return notes;
}

/** Throws the signal's reason. */
export async function runSweep(
  plan: SweepPlan,
  { signal, onProgress }: SweepControl,
  onRun?: (request: RunRequest, recorded: RecordedRun) => void,
): Promise<NetworkReport> {
  const { settings, hashShares, blocks, seeds } = plan;
  await installHasher();

  const blocksPerRun = SETTLING_BLOCKS + blocks;
  const steps = settings.length * seeds.length * blocksPerRun;
  const rows: NetworkRow[] = [];

  for (const setting of settings) {
    const shares = listShares(setting, hashShares);
    const runs: NetworkRun[] = [];

    for (const seed of seeds) {
      const before = (rows.length * seeds.length + runs.length) * blocksPerRun;
      const onHeight = (height: number): void => onProgress?.({ completedSteps: before + height, steps });
      const request = { ...setting, shares, blocks, seed, signal, onHeight };
      const recorded = await recordNetwork(request);
      runs.push(measureRun(request, recorded));
      onRun?.(request, recorded);
    }
    rows.push(summariseRuns(setting, shares, runs));
  }

  return {
    blocks,
    settlingBlocks: SETTLING_BLOCKS,
    finalityDepth: settings[0]!.finalityDepth,
    seeds,
    hashShares,
    rows,
    notes: listNotes(rows, plan),
  };
}
