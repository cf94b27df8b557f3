/** The paired differences between the policies of a comparison, under each rule. */
import type { Measure } from '../../../home/analytics/kpi/measures.ts';
import {
  type EffectVerdict,
  findAim,
  judgeEffect,
  judgeInterval,
  readMeasure,
} from '../../../home/analytics/kpi/placebo.ts';
import {
  countWorseOffWithStores,
  type SchemeResult,
  sumSavingsWithStores,
} from '../../../home/analytics/kpi/schemes.ts';
import { summarise, summarisePairs } from '../../../home/analytics/kpi/statistics.ts';
import { scaleOfCurrency } from '../../../inputs/tariffs/currencies.ts';
import {
  type PairedBlock,
  type PairedFigure,
  type PairedRow,
  VERDICT_TEXTS,
} from '../../../outputs/reports/paired.ts';
import { type CompareChoice, type Comparison, nameScheme } from './run.ts';

export interface PolicyDifference {
  scheme: string;
  /** The same rule without a policy, or else under the first one listed. */
  against: string;
  measure: Measure;
  /** The side of zero on which the whole interval of that measure lies. */
  verdict: EffectVerdict;
  /** Seeds that gain more than a placebo does; null after a cold start, when that is unknown. */
  seedsWithClearGain: number | null;
  /** The policy's own measure comes first. */
  rows: PairedRow[];
}

const SIDE_EFFECTS = ['traded-energy', 'grid-import', 'peak-import', 'saving', 'losers'] as const;

function readFigure(figure: PairedFigure, result: SchemeResult): number | null {
  if (figure === 'saving') return sumSavingsWithStores(result);
  return figure === 'losers'
    ? countWorseOffWithStores(result)
    : readMeasure(figure, result.regulation!.flows);
}

/** By seed; a seed that lacks either value is left out. */
export function pairValues(
  before: readonly SchemeResult[],
  after: readonly SchemeResult[],
  read: (result: SchemeResult) => number | null,
): { a: number; b: number }[] {
  return after.flatMap((result, seed) => {
    const a = before[seed] ? read(before[seed]) : null;
    const b = read(result);
    return a === null || b === null ? [] : [{ a, b }];
  });
}

function pairFigure(figure: PairedFigure, before: SchemeResult[], after: SchemeResult[]): PairedRow {
  const pairs = pairValues(before, after, (result) => readFigure(figure, result));
  return { figure, before: summarise(pairs.map(({ a }) => a)).mean, difference: summarisePairs(pairs) };
}

/** Empty unless there are several policies. */
export function pairPolicies(
  { rules, policies }: Pick<CompareChoice, 'rules' | 'policies'>,
  { schemes, hasColdStart }: Comparison,
  currency: string,
): PolicyDifference[] {
  const base = policies.includes('none') ? 'none' : policies[0]!;
  const findResults = (name: string) => schemes.find(({ scheme }) => scheme.name === name)!.results;

  const pair = (rule: string, policy: string): PolicyDifference => {
    const scheme = nameScheme(rule, policy);
    const against = nameScheme(rule, base);
    const before = findResults(against);
    const after = findResults(scheme);
    const { measure } = after[0]!.regulation!;
    const rows = [...new Set([measure, ...SIDE_EFFECTS])].map((figure) => pairFigure(figure, before, after));

    const gains = after.filter(({ regulation }, seed) => {
      const effect = { withPolicy: regulation!.flows, withoutPolicy: before[seed]!.regulation!.flows };
      return judgeEffect({ policy, measure }, effect, scaleOfCurrency(currency)) === 'intended';
    });

    const verdict = judgeInterval(rows[0]!.difference, findAim(policy, measure));
    return {
      scheme,
      against,
      measure,
      verdict,
      seedsWithClearGain: hasColdStart ? null : gains.length,
      rows,
    };
  };

  return rules.flatMap((rule) =>
    policies.filter((policy) => policy !== base).map((policy) => pair(rule, policy)),
  );
}

function describeVerdict({ verdict, seedsWithClearGain, rows }: PolicyDifference): string {
  const seeds = rows[0]!.difference.count;
  if (seeds < 2) return 'a verdict needs at least two seeds';
  if (verdict !== 'intended') return VERDICT_TEXTS[verdict];

  // A placebo has a small bias, so with enough seeds its interval leaves zero too.
  if (seedsWithClearGain === null) return `${VERDICT_TEXTS.unclear} without a warm-up`;
  if (seedsWithClearGain === 0) return `${VERDICT_TEXTS.unclear} beyond a placebo's`;
  return `${VERDICT_TEXTS.intended}, clearly in ${seedsWithClearGain} of ${seeds} seeds`;
}

export function describeDifference(difference: PolicyDifference): PairedBlock {
  const { scheme, against, rows } = difference;
  return { title: `${scheme} against ${against}: ${describeVerdict(difference)}`, rows };
}
