/** The `difficulty` of a Prosumers configuration. It is the miners' own choice: consensus keeps its floor. */

import type { Preset } from '../../chain/protocol/presets/interface.ts';
import type { Params } from '../../chain/protocol/types.ts';
import { FLOOR_HEX_ZEROS, MAX_HEX_ZEROS } from '../config/seed-config-keys.ts';

export const clampDifficulty = (zeros: number): number =>
  Math.max(FLOOR_HEX_ZEROS, Math.min(MAX_HEX_ZEROS, zeros));

/** Headroom for the least gap between blocks, and for miners whose hash powers are drawn low. */
const HASH_RATE_MARGIN = 1.5;

/** The hash rate of all miners that finds a hash with `zeros` leading hex zeros within a block spacing. */
export function hashesPerSecondFor(zeros: number, { spacingMs }: Params): number {
  return Math.ceil((HASH_RATE_MARGIN * 16 ** zeros * 1000) / spacingMs);
}

/** Hash powers are drawn from 0.1 to 1. */
const MEAN_HASH_POWER = 0.55;

/** Above the protocol's floor, miners discard easier hashes, and get the hash rate that keeps the block spacing. */
export function applyDifficulty(preset: Preset, difficulty: number): Preset {
  const minHashZeros = clampDifficulty(difficulty);
  if (minHashZeros === FLOOR_HEX_ZEROS) return preset;

  const { params, community } = preset;
  const needed = Math.ceil(hashesPerSecondFor(minHashZeros, params) / (MEAN_HASH_POWER * community.miners));
  return { ...preset, minHashZeros, params: { ...params, hashUnit: Math.max(params.hashUnit, needed) } };
}
