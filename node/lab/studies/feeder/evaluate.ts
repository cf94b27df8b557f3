/** Solves the feeder for the metered flows of each settled step, and for the same homes without planning. */
import { inferMetering } from '../../../chain/accounting/member-step.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { SettledStep } from '../../../home/analytics/kpi/settled-step.ts';
import type { CommunityFeeder } from '../../../inputs/feeder/network.ts';
import { timeText } from '../../../outputs/charts/text.ts';
import type { FeederReport, FeederViolation } from '../../../outputs/reports/feeder.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { defineCsvTable } from '../csv-table.ts';
import { describeBuses, type FeederDrawing, thinSeries } from './drawing-data.ts';
import { listViolations, rateSeverity, roundFigure, type StepFigures, sumTotals } from './limits.ts';
import { createPowerFlow, type PowerFlow } from './power-flow.ts';

const toWh = (watts: number | null | undefined, hours: number): number | null =>
  watts == null ? null : roundFigure(watts * hours);

/** The row of a step without a solution has only its number. */
const STEPS = defineCsvTable<StepFigures & { hours: number }>({
  step: ({ step }) => step,
  loss_wh: ({ figures, hours }) => toWh(figures?.lossW, hours),
  lowest_voltage_pu: ({ figures }) => figures && roundFigure(figures.lowestVoltagePu),
  highest_voltage_pu: ({ figures }) => figures && roundFigure(figures.highestVoltagePu),
  highest_line_loading: ({ figures }) => figures && roundFigure(figures.highestLineLoading),
  transformer_loading: ({ figures }) => figures && roundFigure(figures.transformerLoading),
  iron_loss_wh: ({ figures, hours }) => toWh(figures?.ironLossW, hours),
});

export interface FeederResults {
  readonly feeder: FeederReport;
  /** Contents by name: feeder.csv, and feeder.json for the report's drawings. */
  readonly files: Record<string, string>;
}

export interface FeederEvaluation {
  add(settled: SettledStep): void;
  /** Call after the last step. */
  finish(): FeederResults;
}

function formatTime(genesis: Genesis, step: number): string {
  return timeText(calendarMs(genesis, step), localeOf(genesis.policy).timeZone);
}

interface Evaluation {
  readonly genesis: Genesis;
  readonly community: CommunityFeeder;
  readonly flow: PowerFlow;
  /** The length of a step. */
  readonly hours: number;
  readonly metered: StepFigures[];
  readonly unplanned: StepFigures[];
  /** By kind and element of a violation: the first step in which it occurs without planning. */
  readonly unplannedSteps: Map<string, number>;
  first: Omit<FeederViolation, 'unplannedStep'> | null;
  worst: { step: number; severity: number; watts: Float64Array } | null;
  stepsWithEstimates: number;
}

function solveMetered(evaluation: Evaluation, step: number, watts: Float64Array): void {
  const { genesis, community, flow, worst } = evaluation;
  const figures = flow.solve(watts);
  evaluation.metered.push({ step, figures });
  if (figures === null) return;

  const severity = rateSeverity(figures);
  if (worst === null || severity > worst.severity) evaluation.worst = { step, severity, watts };
  if (severity <= 1 || evaluation.first !== null) return;

  const violations = listViolations(community.feeder, flow);
  const { kind, element, value } = violations.reduce((a, b) => (b.severity > a.severity ? b : a));
  evaluation.first = { step, time: formatTime(genesis, step), kind, element, value: roundFigure(value)! };
}

function solveUnplanned(evaluation: Evaluation, step: number, watts: Float64Array): void {
  const { community, flow, first, unplannedSteps } = evaluation;
  const figures = flow.solve(watts);
  evaluation.unplanned.push({ step, figures });

  const isFound = first !== null && unplannedSteps.has(first.kind + first.element);
  if (figures === null || isFound || rateSeverity(figures) <= 1) return;

  for (const { kind, element } of listViolations(community.feeder, flow)) {
    if (!unplannedSteps.has(kind + element)) unplannedSteps.set(kind + element, step);
  }
}

function addStep(evaluation: Evaluation, { step, lines, flows }: SettledStep): void {
  const { hours } = evaluation;
  const count = evaluation.community.memberBuses.length;
  // Later accounts are miners without a home.
  const homes = lines.filter(({ member }) => member < count);

  const meteredW = new Float64Array(count);
  const unplannedW = new Float64Array(count);
  for (const { member, importWh, exportWh } of homes) {
    meteredW[member] = (importWh - exportWh) / hours;
    unplannedW[member] = (flows[member]?.standAlone?.uncontrolledWh ?? Number.NaN) / hours;
  }

  if (homes.some((line) => inferMetering(line, []).metering !== 'exact')) evaluation.stepsWithEstimates++;
  solveMetered(evaluation, step, meteredW);
  if (!unplannedW.includes(Number.NaN)) solveUnplanned(evaluation, step, unplannedW);
}

function collectDrawing({ genesis, community, flow, worst, metered, unplanned }: Evaluation): FeederDrawing {
  if (worst !== null) flow.solve(worst.watts);

  return {
    timeZone: localeOf(genesis.policy).timeZone,
    worst: worst && {
      step: worst.step,
      time: formatTime(genesis, worst.step),
      buses: describeBuses(community, flow),
    },
    metered: thinSeries(genesis, metered),
    unplanned: unplanned.length === metered.length ? thinSeries(genesis, unplanned) : [],
  };
}

function summarise(evaluation: Evaluation): FeederReport {
  const { community, metered, unplanned, first, hours, stepsWithEstimates } = evaluation;
  const isCompared = unplanned.length === metered.length;
  const unplannedStep = first && evaluation.unplannedSteps.get(first.kind + first.element);

  return {
    buses: community.feeder.buses.length,
    steps: metered.length,
    ...sumTotals(metered, hours),
    stepsWithEstimates,
    firstViolation: first && { ...first, unplannedStep: unplannedStep ?? null },
    unplanned: isCompared ? sumTotals(unplanned, hours) : null,
  };
}

export function createFeederEvaluation(genesis: Genesis, community: CommunityFeeder): FeederEvaluation {
  const evaluation: Evaluation = {
    genesis,
    community,
    flow: createPowerFlow(community.feeder, community.memberBuses),
    hours: genesis.params.stepNominalMs / HOUR_MS,
    metered: [],
    unplanned: [],
    unplannedSteps: new Map(),
    first: null,
    worst: null,
    stepsWithEstimates: 0,
  };

  return {
    add: (settled) => addStep(evaluation, settled),
    finish: () => ({
      feeder: summarise(evaluation),
      files: {
        'feeder.csv': STEPS.formatFile(
          evaluation.metered.map((step) => ({ ...step, hours: evaluation.hours })),
        ),
        'feeder.json': `${JSON.stringify(collectDrawing(evaluation))}\n`,
      },
    }),
  };
}
