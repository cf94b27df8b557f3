/** Checks the options of `simulate network`, fills in their defaults, and lists their combinations. */

import { rulesOfVersion } from '../../../chain/protocol/versions.ts';
import { sum } from '../../../platform/util/sums.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { estimateCost, MAX_COST } from './cost.ts';
import type { NetworkSetting, NetworkSweep, NetworkTopology } from './types.ts';

export const PROTOCOL = 7;

export const DEFAULTS = {
  delayMs: [0, 200, 400, 800, 1600],
  blockSeconds: 2,
  miners: 10,
  finalityDepth: 12,
  blocks: 500,
  seeds: 3,
};
const TOPOLOGIES: readonly NetworkTopology[] = ['full', 'ring', 'star', 'selfish-hub', 'random', 'clusters'];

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
  // Far below the blocks that a run waits for finality.
  finalityDepth: { min: 1, max: 200, isWhole: true },
  hashShares: { min: 0, max: 1e15 },
  // The simulated disks are in memory.
  blocks: { min: 10, max: 20_000, isWhole: true },
  seeds: { min: 1, max: 1000, isWhole: true },
} satisfies Record<string, Range>;

/** Writes an option's name as its user does: `--delay-ms` or `delayMs`. */
export type SpellOption = (name: keyof NetworkSweep | 'out' | 'perBlock') => string;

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

/** Each miner's share of the hash power. The selfish miner is the first. */
export function listShares({ miners, selfish }: NetworkSetting, hashShares: number[] | null): number[] {
  if (selfish === 0) return hashShares ?? new Array<number>(miners).fill(1 / miners);
  return [selfish, ...new Array<number>(miners - 1).fill((1 - selfish) / (miners - 1))];
}

type SettingLists = { [Name in keyof NetworkSetting]: NetworkSetting[Name][] };

/** The last list varies fastest. */
function readLists(sweep: NetworkSweep, defaultMiners: number, spell: SpellOption): SettingLists {
  const readList = (name: keyof NetworkSetting & keyof typeof RANGES, defaults: number[]): number[] => {
    const values = [...new Set(sweep[name] ?? defaults)];
    checkNumbers(name, values, spell);
    return values;
  };

  const topology = [...new Set(sweep.topology ?? (['full'] as const))];
  checkTopologies(topology, spell);
  const authorSpacing = [...new Set(sweep.authorSpacing ?? [false])];
  if (authorSpacing.length === 0) throw usageError(`${spell('authorSpacing')} has no value`, 'omit it');

  return {
    topology,
    miners: readList('miners', [defaultMiners]),
    selfish: readList('selfish', [0]),
    authorSpacing,
    finalityDepth: readList('finalityDepth', [DEFAULTS.finalityDepth]),
    blockSeconds: readList('blockSeconds', [DEFAULTS.blockSeconds]),
    delayMs: readList('delayMs', DEFAULTS.delayMs),
  };
}

function* combineLists(lists: [string, unknown[]][], chosen: object = {}): Generator<NetworkSetting> {
  if (lists.length === 0) return yield chosen as NetworkSetting;

  const [name, values] = lists[0]!;
  for (const value of values) yield* combineLists(lists.slice(1), { [name]: value, ...chosen });
}

/** Throws USAGE. */
export function planSweep(sweep: NetworkSweep, spell: SpellOption): SweepPlan {
  const hashShares = resolveHashShares(sweep, spell);
  const seeds = listSeeds(sweep, spell);
  const { blocks = DEFAULTS.blocks } = sweep;
  checkNumbers('blocks', [blocks], spell);
  const lists = readLists(sweep, hashShares?.length ?? DEFAULTS.miners, spell);

  // The combinations of long lists would not fit into memory, so the count ends at the limit.
  const settings: NetworkSetting[] = [];
  let cost = 0;
  for (const setting of combineLists(Object.entries(lists))) {
    settings.push(setting);
    cost += seeds.length * estimateCost(setting, listShares(setting, hashShares), blocks);
    if (cost <= MAX_COST) continue;

    throw usageError(
      `the sweep is too large: it would take over ${MAX_COST / 60} minutes of CPU time, by an estimate that grows with the miners, the stale blocks and the wait for finality`,
      `use fewer or smaller values of ${spell('delayMs')} (now ${lists.delayMs.length}) or of another list, or fewer miners, ${spell('blocks')} or ${spell('seeds')}`,
    );
  }
  return { settings, hashShares, blocks, seeds };
}
