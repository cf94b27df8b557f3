/** Checks the options of `simulate network`, fills in their defaults, and lists their combinations. */

import { rulesOfVersion } from '../../../chain/protocol/versions.ts';
import { SETTLING_BLOCKS } from '../../../outputs/reports/chain/consensus.ts';
import { sum, sumBy } from '../../../platform/util/sums.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { NetworkSetting, NetworkSweep, NetworkTopology } from './types.ts';

export const PROTOCOL = 7;

const DEFAULTS = {
  delayMs: [0, 200, 400, 800, 1600],
  blockSeconds: 2,
  miners: 10,
  blocks: 500,
  seeds: 3,
};
const TOPOLOGIES: readonly NetworkTopology[] = ['full', 'ring', 'star', 'random', 'clusters'];

/** Limits the sum over all runs of blocks times miners squared, which the CPU time follows. */
const MAX_COST = 40_000_000;

/** A block of fewer miners is not much cheaper. */
const MIN_COSTED_MINERS = 10;

interface Range {
  min: number;
  max: number;
  isWhole?: boolean;
}

const RANGES = {
  delayMs: { min: 0, max: 10_000 },
  // The protocol's own limits.
  blockSeconds: { min: 2, max: rulesOfVersion(PROTOCOL).maxSpacingMs / 1000 },
  miners: { min: 2, max: 100, isWhole: true },
  // With half of the hash power, the strategy would never publish.
  selfish: { min: 0, max: 0.49 },
  hashShares: { min: 0, max: 1e15 },
  // The simulated disks are in memory.
  blocks: { min: 10, max: 20_000, isWhole: true },
  seeds: { min: 1, max: 1000, isWhole: true },
} satisfies Record<string, Range>;

/** Writes an option's name as its user does: `--delay-ms` or `delayMs`. */
export type SpellOption = (name: keyof NetworkSweep | 'out') => string;

export interface SweepPlan {
  settings: NetworkSetting[];
  /** They add up to 1. */
  hashShares: number[] | null;
  blocks: number;
  seeds: string[];
}

function checkNumbers(name: keyof typeof RANGES, values: readonly number[], spell: SpellOption): void {
  const { min, max, isWhole = false }: Range = RANGES[name];
  const wrong = values.find(
    (value) => !(value >= min && value <= max) || (isWhole && !Number.isInteger(value)),
  );
  if (wrong === undefined && values.length > 0) return;

  const range = name === 'hashShares' ? 'of at least 0' : `from ${min} to ${max}`;
  throw usageError(
    wrong === undefined ? `${spell(name)} has no value` : `invalid ${spell(name)} ${wrong}`,
    `use ${isWhole ? 'an integer' : 'a number'} ${range}`,
  );
}

function checkTopologies(topologies: readonly NetworkTopology[], spell: SpellOption): void {
  if (topologies.length > 0 && topologies.every((name) => TOPOLOGIES.includes(name))) return;
  throw usageError(
    `invalid ${spell('topology')} "${topologies.join()}"`,
    `use any of ${TOPOLOGIES.join(', ')}`,
  );
}

function resolveHashShares(
  { hashShares, miners, selfish }: NetworkSweep,
  spell: SpellOption,
): number[] | null {
  if (hashShares === undefined) return null;
  checkNumbers('hashShares', hashShares, spell);

  const { min, max } = RANGES.miners;
  const { length } = hashShares;
  const total = sum(hashShares);
  if (length < min || length > max || total === 0) {
    throw usageError(
      `invalid ${spell('hashShares')} ${hashShares.join()}`,
      `give the hash power of each of ${min} to ${max} miners, such as 4,1,1,1`,
    );
  }

  if (miners?.some((count) => count !== length)) {
    throw usageError(
      `${spell('hashShares')} lists ${length} miners, but ${spell('miners')} is ${miners.join()}`,
      `list every miner's hash power, and omit ${spell('miners')}`,
    );
  }
  if (selfish?.some((share) => share > 0)) {
    throw usageError(
      `${spell('selfish')} cannot be used with ${spell('hashShares')}`,
      'omit one of them: beside a selfish miner, the others share the rest equally',
    );
  }
  return hashShares.map((share) => share / total);
}

function listSeeds({ seed = 1, seeds = DEFAULTS.seeds }: NetworkSweep, spell: SpellOption): string[] {
  checkNumbers('seeds', [seeds], spell);
  if (!/^\d{1,18}$/.test(String(seed)))
    throw usageError(`invalid ${spell('seed')} "${seed}"`, 'use a non-negative integer');
  return Array.from({ length: seeds }, (_, i) => String(BigInt(seed) + BigInt(i)));
}

/** Throws USAGE. */
export function planSweep(sweep: NetworkSweep, spell: SpellOption): SweepPlan {
  const hashShares = resolveHashShares(sweep, spell);
  const seeds = listSeeds(sweep, spell);
  const { blocks = DEFAULTS.blocks } = sweep;
  checkNumbers('blocks', [blocks], spell);

  const readList = (name: Exclude<keyof NetworkSetting, 'topology'>, defaults: number[]): number[] => {
    const values = [...new Set(sweep[name] ?? defaults)];
    checkNumbers(name, values, spell);
    return values;
  };
  const delays = readList('delayMs', DEFAULTS.delayMs);
  const spacings = readList('blockSeconds', [DEFAULTS.blockSeconds]);
  const counts = readList('miners', [hashShares?.length ?? DEFAULTS.miners]);
  const pools = readList('selfish', [0]);
  const topologies = [...new Set(sweep.topology ?? (['full'] as const))];
  checkTopologies(topologies, spell);

  const runsPerCount = delays.length * spacings.length * pools.length * topologies.length * seeds.length;
  const squares = sumBy(counts, (count) => Math.max(count, MIN_COSTED_MINERS) ** 2);
  const cost = runsPerCount * (SETTLING_BLOCKS + blocks) * squares;
  if (cost > MAX_COST) {
    throw usageError(
      `the sweep is too large: over its ${runsPerCount * counts.length} runs, blocks times miners squared add up to ${Math.ceil(cost / 1e6)} million, and the limit is ${MAX_COST / 1e6} million`,
      `use fewer values of ${spell('delayMs')} (now ${delays.length}) or of another list, or fewer miners, ${spell('blocks')} or ${spell('seeds')}`,
    );
  }

  const settings = topologies.flatMap((topology) =>
    counts.flatMap((miners) =>
      pools.flatMap((selfish) =>
        spacings.flatMap((blockSeconds) =>
          delays.map((delayMs) => ({ delayMs, blockSeconds, miners, topology, selfish })),
        ),
      ),
    ),
  );
  return { settings, hashShares, blocks, seeds };
}
