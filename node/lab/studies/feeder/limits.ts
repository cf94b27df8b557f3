/** Compares power flows with the feeder's limits: rated currents, and the 10 % of EN 50160 for voltages. */
import type { Feeder } from '../../../inputs/feeder/network.ts';
import type { FeederTotals, FeederViolation } from '../../../outputs/reports/feeder.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { FlowFigures, PowerFlow } from './power-flow.ts';

export const VOLTAGE_BAND_PU = 0.1;

export interface StepFigures {
  readonly step: number;
  /** Null: no solution. */
  readonly figures: FlowFigures | null;
}

export const roundFigure = (value: number | null): number | null =>
  value === null ? null : Math.round(value * 1e6) / 1e6;

/** The used share of the voltage band. */
export const rateVoltage = (voltagePu: number): number => Math.abs(voltagePu - 1) / VOLTAGE_BAND_PU;

/** The used share of the nearest limit; above 1, it is exceeded. */
export function rateSeverity(figures: FlowFigures): number {
  const { lowestVoltagePu, highestVoltagePu, highestLineLoading, transformerLoading } = figures;
  return Math.max(
    rateVoltage(lowestVoltagePu),
    rateVoltage(highestVoltagePu),
    highestLineLoading ?? 0,
    transformerLoading ?? 0,
  );
}

type Violation = Pick<FeederViolation, 'kind' | 'element' | 'value'> & { severity: number };

/** Of the flow's last solution. */
export function listViolations({ buses, tree }: Feeder, { voltagesPu, loadings }: PowerFlow): Violation[] {
  const violations: Violation[] = [];

  for (const { bus, branch } of tree) {
    const value = loadings[bus]!;
    if (value > 1) violations.push({ kind: 'overload', element: branch.label, value, severity: value });
  }

  for (const [bus, value] of voltagesPu.entries()) {
    const severity = rateVoltage(value);
    const kind = value < 1 ? 'low-voltage' : 'high-voltage';
    if (severity > 1) violations.push({ kind, element: `bus "${buses[bus]!.name}"`, value, severity });
  }

  return violations;
}

/** The extremes of the steps that have a solution. */
export function findExtremes(steps: readonly StepFigures[]) {
  const find = (key: keyof FlowFigures, pick: (a: number, b: number) => number) => {
    const values = steps.flatMap(({ figures }) => figures?.[key] ?? []);
    return values.length === 0 ? null : roundFigure(values.reduce((a, b) => pick(a, b)));
  };

  return {
    lowestVoltagePu: find('lowestVoltagePu', Math.min),
    highestVoltagePu: find('highestVoltagePu', Math.max),
    highestLineLoading: find('highestLineLoading', Math.max),
    transformerLoading: find('transformerLoading', Math.max),
  };
}

/** `hours` is the length of a step. */
export function sumTotals(steps: readonly StepFigures[], hours: number): FeederTotals {
  const unsolved = steps.filter(({ figures }) => figures === null);
  const ironLossesW = steps.flatMap(({ figures }) => figures?.ironLossW ?? []);

  return {
    lossWh: Math.round(hours * sumBy(steps, ({ figures }) => figures?.lossW ?? 0)),
    ironLossWh: ironLossesW.length === 0 ? null : Math.round(hours * sumBy(ironLossesW, (watts) => watts)),
    ...findExtremes(steps),
    stepsBeyondLimits: steps.filter(({ figures }) => figures !== null && rateSeverity(figures) > 1).length,
    stepsWithoutSolution: unsolved.length,
    firstStepWithoutSolution: unsolved[0]?.step ?? null,
  };
}
