/** What a run did to the community's feeder. */

import type { Locale } from '../../chain/protocol/locale.ts';
import { countText, shareText } from '../../platform/util/text.ts';
import { kwhText } from './format.ts';

/** The extremes are null where the feeder has no such element, or no step has a solution. */
export interface FeederTotals {
  /** In lines and transformers' windings. */
  lossWh: number;
  /** In transformers' cores. Null: unknown. */
  ironLossWh: number | null;
  lowestVoltagePu: number | null;
  highestVoltagePu: number | null;
  highestLineLoading: number | null;
  transformerLoading: number | null;
  /** Steps with an overloaded element or a voltage beyond 10 %. */
  stepsBeyondLimits: number;
  /** The other figures leave these steps out. */
  stepsWithoutSolution: number;
  firstStepWithoutSolution: number | null;
}

export interface FeederViolation {
  step: number;
  /** Local, such as "2026-01-12 18:00". */
  time: string;
  kind: 'overload' | 'low-voltage' | 'high-voltage';
  element: string;
  /** Loading, or voltage per unit. */
  value: number;
  /** The first step in which the same occurs without planning; null: none, or those flows are unknown. */
  unplannedStep: number | null;
}

export interface FeederReport extends FeederTotals {
  buses: number;
  steps: number;
  /** Steps in which a member's reading was missing, or covered several steps. */
  stepsWithEstimates: number;
  firstViolation: FeederViolation | null;
  /** Batteries follow their own home, and cars charge on arrival. Null: the homes' flows are unknown. */
  unplanned: FeederTotals | null;
}

export const voltageText = (voltagePu: number): string => `${voltagePu.toFixed(3)} pu`;

function describeViolation({ firstViolation, unplanned, stepsBeyondLimits, steps }: FeederReport): string {
  if (firstViolation === null) {
    const solved = 'No element is overloaded, and every voltage is within 10 %';
    const alone = unplanned?.stepsBeyondLimits;
    return alone
      ? `${solved}; without planning, a limit is exceeded in ${countText(alone, 'step')}.`
      : `${solved}.`;
  }

  const { step, time, kind, element, value, unplannedStep } = firstViolation;
  const what =
    kind === 'overload'
      ? `${element} is overloaded, at ${shareText(value)}`
      : `the voltage at ${element} ${kind === 'low-voltage' ? 'falls' : 'rises'} to ${voltageText(value)}`;
  const first = `The first violation is in step ${step} (${time}): ${what}.`;
  const count = `A limit is exceeded in ${stepsBeyondLimits} of ${countText(steps, 'step')}`;
  if (unplanned === null) return `${first} ${count}; the flows without planning are unknown.`;

  const where = unplanned.stepsWithoutSolution > 0 ? ', in the steps that have a solution' : '';
  const cause =
    unplannedStep === null
      ? `This does not occur without planning${where}.`
      : `This also occurs without planning, first in step ${unplannedStep}.`;
  return `${first} ${cause} ${count}, and in ${unplanned.stepsBeyondLimits} without planning.`;
}

function describeUnsolved(report: FeederReport): string[] {
  const { stepsWithoutSolution: count, firstStepWithoutSolution, steps, unplanned } = report;
  const alone = unplanned?.stepsWithoutSolution;
  if (count === 0)
    return alone ? [`Without planning, the power flow has no solution in ${countText(alone, 'step')}.`] : [];

  const compared = alone === undefined ? '' : ` (${alone} without planning)`;
  return [
    `The power flow has no solution in ${count} of ${countText(steps, 'step')}${compared}, first in step ${firstStepWithoutSolution}: the feeder cannot carry that power.${count < steps ? ' What follows covers the other steps.' : ''}`,
  ];
}

function describeExtremes(report: FeederReport): string {
  const { lowestVoltagePu, highestVoltagePu, highestLineLoading, transformerLoading, lossWh } = report;
  const parts = [
    `Voltage: ${lowestVoltagePu!.toFixed(3)} to ${voltageText(highestVoltagePu!)}`,
    ...(highestLineLoading === null ? [] : [`line loading: up to ${shareText(highestLineLoading)}`]),
    ...(transformerLoading === null ? [] : [`transformer: up to ${shareText(transformerLoading)}`]),
    `load losses: ${kwhText(lossWh, { decimals: 1 })} kWh`,
    ...(report.ironLossWh ? [`iron losses: ${kwhText(report.ironLossWh, { decimals: 1 })} kWh`] : []),
  ];
  return `${parts.join('; ')}. Step means and balanced phases understate the extremes.`;
}

/** Whether the feeder kept its limits. */
export function summariseFeeder(report: FeederReport): string[] {
  const hasSolution = report.stepsWithoutSolution < report.steps;
  return [...describeUnsolved(report), ...(hasSolution ? [describeViolation(report)] : [])];
}

export function feederSentences(report: FeederReport): string[] {
  const { stepsWithoutSolution, steps, stepsWithEstimates } = report;
  if (stepsWithoutSolution === steps) return summariseFeeder(report);

  return [
    ...summariseFeeder(report),
    describeExtremes(report),
    ...(stepsWithEstimates > 0
      ? [
          `In ${countText(stepsWithEstimates, 'step')}, a reading was missing or late, so the flow is an estimate.`,
        ]
      : []),
  ];
}

export function feederLines({
  feeder,
  outcome,
}: {
  feeder?: FeederReport | undefined;
  outcome: { locale: Locale } | null;
}): string[] {
  if (feeder === undefined) return [];

  const zone = feeder.firstViolation && outcome ? ` (times in ${outcome.locale.timeZone})` : '';
  return [`Feeder${zone}`, ...feederSentences(feeder).map((line) => `  ${line}`)];
}
