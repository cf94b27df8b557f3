/** Tells a policy's effect from the changes that a placebo causes too (docs/market-figures.md#placebos). */

import { stepsPerDay } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { HomeModel } from '../../household/model.ts';
import type { Measure } from './measures.ts';
import type { CommunityFlows } from './regulation.ts';
import { RUSH_HOURS_PER_DAY } from './rush-hours.ts';
import { usesSeedLabels } from './seed-labels.ts';
import type { Summary } from './statistics.ts';

/** Two runs of the same homes, weather, prices and seed. */
interface Comparison {
  readonly withPolicy: CommunityFlows;
  readonly withoutPolicy: CommunityFlows;
}

export type EffectVerdict = 'unclear' | 'intended' | 'adverse';

interface Scale {
  /** Null where the figure does not exist, or is unknown. */
  read(flows: CommunityFlows): number | null;
  /** What a change is divided by. */
  base(withoutPolicy: CommunityFlows): number;
  /** The sign of an improvement. */
  readonly better: 1 | -1;
}

/** Grid import and cost can be near zero in summer, so their changes are related to this instead. */
const sumNetImportsWh = ({ sharedWh, gridImportWh }: CommunityFlows): number => sharedWh + gridImportWh;

/** The flow in rush hours can be near zero too, so its change is in Wh per home and day. */
const countHomeDays = ({ members, rushHours }: CommunityFlows): number =>
  members * Math.max(1, (rushHours ?? 0) / RUSH_HOURS_PER_DAY);

const SCALES: Readonly<Record<Measure, Scale>> = {
  'traded-energy': { read: (flows) => flows.tradedWh, base: ({ tradedWh }) => tradedWh!, better: 1 },
  'grid-import': { read: (flows) => flows.gridImportWh, base: sumNetImportsWh, better: -1 },
  'local-share': { read: (flows) => flows.localShare, base: () => 1, better: 1 },
  'self-consumption': { read: (flows) => flows.selfConsumptionShare, base: () => 1, better: 1 },
  'peak-import': {
    read: (flows) => flows.peakImportWh,
    base: ({ peakImportWh, peakExportWh }) => Math.max(peakImportWh!, peakExportWh ?? 0),
    better: -1,
  },
  // The change is in EUR per kWh.
  cost: { read: (flows) => flows.costNanoEur, base: (flows) => 1e6 * sumNetImportsWh(flows), better: -1 },
  'rush-hours': { read: (flows) => flows.rushHoursWh, base: countHomeDays, better: -1 },
};

const SMALL_HOMES = 12;
const LARGE_HOMES = 100;

/** The largest change that a placebo caused in a day, rounded up, for 12 and for 100 homes. */
const THRESHOLDS: Readonly<Record<Measure, readonly [small: number, large: number]>> = {
  'traded-energy': [0.07, 0.045],
  'grid-import': [0.025, 0.015],
  'local-share': [0.02, 0.015],
  'self-consumption': [0.015, 0.01],
  'peak-import': [0.23, 0.03],
  cost: [0.004, 0.0003],
  'rush-hours': [100, 100],
};

/** In a run of this length, the first day no longer decides the effect. */
export const MIN_DAYS_WITHOUT_WARM_UP = 7;

export const COLD_START_WARNING = `the batteries had no warm-up, which distorts a policy's effect: run for at least ${MIN_DAYS_WITHOUT_WARM_UP} days, or give a preset --warm-up-days 1`;

/** Whether untrained batteries dominate a run. A placebo can then quadruple trade, so the thresholds do not hold. */
export function hasColdStart(genesis: Genesis, models: readonly HomeModel[], steps: number): boolean {
  // The Prosumers project's batteries follow a fixed rule, and learn nothing.
  if (usesSeedLabels(genesis.name)) return false;
  if (steps >= MIN_DAYS_WITHOUT_WARM_UP * stepsPerDay(genesis)) return false;

  return genesis.members.some(({ batteryWh }, member) => batteryWh > 0 && !models[member]?.start);
}

/** In Wh, nanoEUR or a share of 1; null if the run lacks the measure. */
export const readMeasure = (measure: Measure, flows: CommunityFlows): number | null =>
  SCALES[measure].read(flows);

/** The sign of the change that a policy intends. */
export const findAim = (policy: string, measure: Measure): number =>
  SCALES[measure].better * (policy === 'maximum-chaos' ? -1 : 1);

/** Judges a difference over several seeds by the side of zero on which its whole interval lies. */
export function judgeInterval({ ci95Low, ci95High }: Summary, aim: number): EffectVerdict {
  if (ci95Low === null || ci95High === null || (ci95Low <= 0 && ci95High >= 0)) return 'unclear';
  return Math.sign(ci95Low) === aim ? 'intended' : 'adverse';
}

/** A measure's change on the scale of its threshold; null if either run lacks the measure. */
export function computeChange(measure: Measure, { withPolicy, withoutPolicy }: Comparison): number | null {
  const { read, base } = SCALES[measure];
  const before = read(withoutPolicy);
  const after = read(withPolicy);
  if (before === null || after === null) return null;

  return after === before ? 0 : (after - before) / base(withoutPolicy);
}

/** Follows the power law through both measured sizes. It does not fall beyond the larger, as homes react alike. */
export function findPlaceboThreshold(measure: Measure, homes: number): number {
  const [small, large] = THRESHOLDS[measure];
  const position = Math.log(Math.min(homes, LARGE_HOMES) / SMALL_HOMES) / Math.log(LARGE_HOMES / SMALL_HOMES);
  return small * (large / small) ** position;
}

/**
 * Judges a policy by its own measure, by default grid import; null if either run lacks that measure. `currencyScale` is
 * roughly the units of the run's currency per EUR.
 */
export function judgeEffect(
  { policy, measure = 'grid-import' }: { readonly policy: string; readonly measure?: Measure | undefined },
  effect: Comparison,
  currencyScale = 1,
): EffectVerdict | null {
  const change = computeChange(measure, effect);
  if (change === null) return null;

  const { members } = effect.withoutPolicy;
  const threshold = findPlaceboThreshold(measure, members) * (measure === 'cost' ? currencyScale : 1);
  if (Math.abs(change) <= threshold) return 'unclear';

  return Math.sign(change) === findAim(policy, measure) ? 'intended' : 'adverse';
}
