/** A policy's effect as a table and sentences. A figure that the run itself contradicts is not shown. */
import { FIGURES as NAMED } from '../../chain/accounting/figures.ts';
import { GENERAL_MEASURES, type Measure } from '../../home/analytics/kpi/measures.ts';
import {
  type EffectVerdict,
  judgeEffect,
  MIN_DAYS_WITHOUT_WARM_UP,
} from '../../home/analytics/kpi/placebo.ts';
import type { CommunityFlows } from '../../home/analytics/kpi/regulation.ts';
import { scaleOfCurrency } from '../../inputs/tariffs/currencies.ts';
import { shareText } from '../../platform/util/text.ts';
import type { Table } from '../charts/spec.ts';
import { formatMoney, kwhText } from './format.ts';

/** Two runs of the same homes, weather, prices and seed. */
export interface PolicyEffect {
  /** `full`: the run itself and a second one, both with negotiation. Absent: market-only studies. */
  baseline?: 'full';
  withPolicy: CommunityFlows;
  withoutPolicy: CommunityFlows;
  /** A loose lower bound on any policy's grid import: it may fill the stores during the warm-up. Absent if not computed. */
  leastGridImportWh?: number;
}

export interface EffectSource {
  /** The name of the objective or of the policy file, followed by any changes of the objective. */
  policy: string;
  /** What the policy aims to change; absent if it does not say. */
  measure?: Measure;
  /** Only for `maximise-p2p`: whether it limited what each member pays. */
  protectMembers?: boolean;
  currency: string;
  /** Null: not measured. */
  effect: PolicyEffect | null;
  /** Present if the run is short and had no warm-up, so that even a placebo can show a large effect. */
  hasColdStart?: boolean;
  /** Present if a policy file failed: in how many of the run's steps, and why at first. */
  failure?: { steps: number; ofSteps: number; first: { step: number; message: string } | null };
  /** The own flows of a run on nodes, for which market-only studies are only an estimate. */
  metered?: Pick<CommunityFlows, 'sharedWh' | 'gridImportWh' | 'localShare'>;
}

/** The estimate's shared energy may differ from the run's by this share. */
const MAX_SHARED_GAP = 0.1;
/** A smaller relative change of grid import cannot show which side of an estimate a run is on. */
const SMALL_EFFECT = 0.05;
/** An export below this share of the import leaves a policy little to store or shift. */
const LITTLE_SURPLUS = 0.1;
/** Grid import is too small for a percentage below this energy, or this share of the shared energy. */
const LEAST_BASE = { wh: 1000, share: 0.02 };

const kwh = (wh: number): string => `${kwhText(wh, { decimals: 1 })} kWh`;

export function signed(value: number, decimals: number): string {
  const text = Math.abs(value).toFixed(decimals);
  return Number(text) === 0 ? text : `${value < 0 ? '-' : '+'}${text}`;
}

function isSmall({ withPolicy, withoutPolicy }: PolicyEffect): boolean {
  const changeWh = Math.abs(withPolicy.gridImportWh - withoutPolicy.gridImportWh);
  return changeWh <= Math.max(SMALL_EFFECT * withoutPolicy.gridImportWh, LEAST_BASE.wh);
}

export const isEstimate = ({ effect, metered }: EffectSource): boolean =>
  metered !== undefined && effect?.baseline !== 'full';

/** Why the estimate does not describe the run; null if it does. */
function findContradiction({ effect, metered }: EffectSource): string | null {
  if (effect === null || metered === undefined) return null;

  const { withPolicy, withoutPolicy } = effect;
  if (Math.abs(withPolicy.sharedWh - metered.sharedWh) > MAX_SHARED_GAP * metered.sharedWh) {
    return `the estimate shares ${kwh(withPolicy.sharedWh)}, more than ${100 * MAX_SHARED_GAP} % from this run's ${kwh(metered.sharedWh)}`;
  }

  // The run's meters do not cover expelled homes.
  const gapWh = ({ gridImportWh, expelledImportWh }: CommunityFlows) =>
    Math.abs(gridImportWh - (expelledImportWh ?? 0) - metered.gridImportWh);
  if (isSmall(effect) || gapWh(withPolicy) <= gapWh(withoutPolicy)) return null;
  return `this run's grid import of ${kwh(metered.gridImportWh)} is closer to the estimate without the policy than with it`;
}

const hasAlwaysFailed = ({ failure }: EffectSource): boolean =>
  !!failure && failure.steps === failure.ofSteps;

/** Empty unless a policy file failed. */
function describeFailure(source: EffectSource): string[] {
  if (source.failure === undefined) return [];

  const { steps, ofSteps, first } = source.failure;
  const result = hasAlwaysFailed(source) ? 'so no effect is stated' : 'which ran without its decisions';
  return [
    `The policy failed in ${steps} of ${ofSteps} steps, ${result}.`,
    ...(first === null ? [] : [`The first error, in step ${first.step}: ${first.message}`]),
  ];
}

/** The effect, unless it was not measured, the run contradicts it, or the policy never worked. */
export function confirmEffect(source: EffectSource | undefined): PolicyEffect | null {
  if (source === undefined || hasAlwaysFailed(source)) return null;
  return findContradiction(source) === null ? source.effect : null;
}

/** In per cent, or in kWh where the base is near zero. */
function energyChangeText(beforeWh: number, afterWh: number, { sharedWh }: CommunityFlows): string {
  const changeWh = afterWh - beforeWh;
  return beforeWh < Math.max(LEAST_BASE.wh, LEAST_BASE.share * sharedWh)
    ? `${signed(changeWh / 1000, 1)} kWh`
    : `${signed((100 * changeWh) / beforeWh, 1)} %`;
}

interface Figure {
  name: string;
  /** Null where the figure does not exist, or is unknown. */
  read(flows: CommunityFlows): number | null;
  format(value: number): string;
  formatChange(before: number, after: number, withoutPolicy: CommunityFlows): string;
}

const ENERGY = { format: kwh, formatChange: energyChangeText };
const SHARE = {
  format: shareText,
  formatChange: (before: number, after: number) => `${signed(100 * (after - before), 1)} points`,
};
const withDecimals = (decimals: number) => ({
  format: (value: number) => value.toFixed(decimals),
  formatChange: (before: number, after: number) => signed(after - before, decimals),
});

const FIGURES: Readonly<Record<Measure, Figure>> = {
  'grid-import': { ...ENERGY, name: NAMED.gridImportWh.name, read: (flows) => flows.gridImportWh },
  'local-share': { ...SHARE, name: NAMED.meteredLocalShare.name, read: (flows) => flows.localShare },
  'traded-energy': { ...ENERGY, name: 'traded between members', read: (flows) => flows.tradedWh },
  'peak-import': { ...ENERGY, name: 'peak import per step', read: (flows) => flows.peakImportWh },
  'self-consumption': {
    ...SHARE,
    name: NAMED.selfConsumptionShare.name,
    read: (flows) => flows.selfConsumptionShare,
  },
  cost: {
    ...withDecimals(2),
    name: 'cost, stores counted',
    read: (flows) => Number(formatMoney(BigInt(flows.costNanoEur), 2)),
  },
  'rush-hours': { ...ENERGY, name: 'grid use in rush hours', read: (flows) => flows.rushHoursWh },
};
const WORSE_OFF: Figure = {
  ...withDecimals(0),
  name: 'members worse off than alone',
  read: (flows) => flows.membersWorseOff,
};

/** A figure without and with the policy, and its change; null if either side lacks it. */
function compareFigure(figure: Figure, { withoutPolicy, withPolicy }: PolicyEffect): string[] | null {
  const before = figure.read(withoutPolicy);
  const after = figure.read(withPolicy);
  if (before === null || after === null) return null;
  return [figure.format(before), figure.format(after), figure.formatChange(before, after, withoutPolicy)];
}

interface OwnChange {
  measure: Measure;
  /** With its sign and unit. */
  change: string;
  verdict: EffectVerdict;
}

/** The change of the policy's own measure, by default of grid import; null without a confirmed effect, or after a failure. */
export function findOwnChange(source: EffectSource): OwnChange | null {
  const { measure = 'grid-import', currency } = source;
  const effect = confirmEffect(source);
  if (effect === null || source.failure) return null;

  const change = compareFigure(FIGURES[measure], effect)?.at(-1);
  const verdict = judgeEffect(source, effect, scaleOfCurrency(currency));
  if (change === undefined || verdict === null) return null;

  return {
    measure,
    change: measure === 'cost' ? `${change} ${currency}` : change,
    verdict: source.hasColdStart || Number.parseFloat(change) === 0 ? 'unclear' : verdict,
  };
}

export const PLAIN_NAMES: Readonly<Record<Measure, string>> = {
  'grid-import': 'grid import',
  'local-share': 'the local share',
  'traded-energy': 'trade between homes',
  'peak-import': 'the peak import',
  'self-consumption': 'self-consumption',
  cost: "the homes' cost",
  'rush-hours': 'grid use in rush hours',
};

const missesRushHours = ({ measure, effect }: EffectSource): boolean =>
  measure === 'rush-hours' && effect?.withPolicy.rushHours === 0;

/** Whether `maximise-p2p` shows nothing on the demo, whose tariff pays far more for a shared kWh than a reward may. */
export function isOutweighedByTariff(source: EffectSource, preset: string | undefined): boolean {
  if (preset !== 'demo' || source.policy !== 'maximise-p2p' || source.hasColdStart) return false;
  return findOwnChange(source)?.verdict === 'unclear';
}

/** One sentence on whether the policy met its objective; none without a policy. */
export function describeVerdict(source: EffectSource, preset?: string): string[] {
  if (source.failure) return describeFailure(source);
  if (missesRushHours(source)) return ['No effect to measure: the run covers no rush hour.'];
  if (findContradiction(source) !== null) return ['No clear effect: the estimate does not match this run.'];

  const own = findOwnChange(source);
  if (own === null) return source.policy === 'none' ? [] : ['Its effect was not measured.'];

  if (source.hasColdStart)
    return [`No clear effect: without a warm-up, run for at least ${MIN_DAYS_WITHOUT_WARM_UP} days.`];

  if (isOutweighedByTariff(source, preset))
    return ['No clear effect on trade: this tariff already rewards sharing.'];

  const { measure, change, verdict } = own;
  if (verdict === 'unclear') {
    return [
      `${isEstimate(source) ? 'An estimate shows' : 'It had'} no clear effect on ${PLAIN_NAMES[measure]}.`,
    ];
  }

  const size = `${isEstimate(source) ? 'an estimated ' : ''}${change.slice(1)}`;
  const deed = `${change.startsWith('-') ? 'cut' : 'raised'} ${PLAIN_NAMES[measure]} by ${size}`;
  return [verdict === 'adverse' ? `Wrong direction: it ${deed}.` : `It ${deed}.`];
}

/** Whether the effect was measured, but this one run does not show that the policy works. */
export function needsMoreSeeds(source: EffectSource): boolean {
  // Both hold for every seed.
  if (source.hasColdStart || missesRushHours(source)) return false;

  return source.effect !== null && !source.failure && findOwnChange(source)?.verdict !== 'intended';
}

/** The policy's own measure comes first. Null without a confirmed effect. */
export function tabulateEffect(source: EffectSource): Table | null {
  const effect = confirmEffect(source);
  if (effect === null) return null;

  const own = source.measure;
  const figures = [...new Set([...(own ? [own] : []), ...GENERAL_MEASURES])].map((measure) => {
    const unit = measure === 'cost' ? ` (${source.currency})` : '';
    const name = `${measure === own ? 'objective: ' : ''}${FIGURES[measure].name}${unit}`;
    return { ...FIGURES[measure], name };
  });

  // Who is worse off is a fact of the run, which a second, estimated figure would contradict.
  if (!isEstimate(source)) figures.push(WORSE_OFF);

  return {
    columns: [isEstimate(source) ? 'market-only estimate' : 'effect', 'without', 'with', 'change'],
    rows: figures.flatMap((figure) => {
      const cells = compareFigure(figure, effect);
      return cells === null ? [] : [[figure.name, ...cells]];
    }),
  };
}

function explainExpulsions(source: EffectSource, { withPolicy, withoutPolicy }: PolicyEffect): string[] {
  const expelled = withoutPolicy.members - withPolicy.members;
  if (expelled <= 0) return [];

  const counted =
    withPolicy.expelledImportWh === null
      ? `Not like for like: the policy's figures omit expelled members (${expelled}) once they have left.`
      : `The table counts expelled homes (${expelled}) as stand-alone; after leaving they import ${kwh(withPolicy.expelledImportWh)}.`;
  return isEstimate(source)
    ? [`The estimate makes sanctions of its own; --baseline full uses those of the run. ${counted}`]
    : [counted];
}

function explainSurplus({ gridExportWh, gridImportWh }: CommunityFlows): string[] {
  if (gridExportWh === null || gridExportWh >= LITTLE_SURPLUS * gridImportWh) return [];

  const amount = kwh(gridExportWh) === kwh(0) ? 'no' : 'little';
  return [
    `There is ${amount} surplus to move: without the policy, the community exports ${kwh(gridExportWh)} and imports ${kwh(gridImportWh)}.`,
  ];
}

/** The run's flows with those of its expelled homes, where the run itself measured them. */
export function includeExpelled<Flows>(
  flows: Flows,
  source: EffectSource | undefined,
): Flows | CommunityFlows {
  return source?.effect?.withPolicy.expelledImportWh && !isEstimate(source)
    ? source.effect.withPolicy
    : flows;
}

/** The sentences that follow the table, or replace it. */
export function explainEffect(source: EffectSource): string[] {
  const { effect, policy } = source;
  if (hasAlwaysFailed(source)) return [];
  if (effect === null)
    return policy === 'none'
      ? []
      : ['To measure the effect, use wattmesh simulate run with --baseline full and without --market-only.'];

  const contradiction = findContradiction(source);
  return contradiction === null
    ? [...explainExpulsions(source, effect), ...explainSurplus(effect.withoutPolicy)]
    : [`No effect is stated: ${contradiction}. Measure it with simulate run --baseline full.`];
}
