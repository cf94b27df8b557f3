import type { Baseline } from './baseline.ts';
import { gridOnly } from './grid-only.ts';
import { optimum } from './optimum.ts';
import { billSharing, midMarketRate, supplyDemandRatio } from './pool.ts';
import { randomBilateral } from './random-bilateral.ts';
import { zeroIntelligence } from './zero-intelligence.ts';

/** Every baseline by its name in reports, in report order. */
export const BASELINES = {
  'grid-only': gridOnly,
  'mid-market-rate': midMarketRate,
  'supply-demand-ratio': supplyDemandRatio,
  'bill-sharing': billSharing,
  'random-bilateral': randomBilateral,
  'zero-intelligence': zeroIntelligence,
  optimum,
} as const satisfies Record<string, Baseline>;

export type BaselineName = keyof typeof BASELINES;
