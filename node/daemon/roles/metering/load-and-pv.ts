/** Derives each step's load and PV for the agent, from the home's reports or else from its meter. */

import { calendarMs, calendarStepAt } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { MeteredStep } from '../../../home/agent/interface.ts';
import { USUAL_CLEARNESS } from '../../../home/forecast/pv/clearness.ts';
import { clearSkyPvW, type PvSystem } from '../../../home/forecast/solar.ts';
import type { HomeFigures } from '../../../home/metering/home-link.ts';
import { eachRegister, type Reading } from '../../../home/metering/reading.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';

/** Maximum delay after a step's end at which figures still count for it, in percent of the step. */
const MOST_LATE_PERCENT = 10;
/** Covers meters that report hourly; a longer gap is an outage and says nothing about single steps. */
export const MAX_INTERPOLATED_MS = HOUR_MS + 300_000;

/** Calls back with the figures at the start and the end of every step that has both. */
function createSteps<Figures extends { readonly atMs: number }>(
  genesis: Pick<Genesis, 'params'>,
  onStep: (step: number, before: Figures, after: Figures) => void,
): (figures: Figures) => void {
  const { stepNominalMs } = genesis.params;
  /** The first figures at or after a step's start, for at most the last two steps. */
  const marks = new Map<number, Figures>();

  return (figures) => {
    const step = calendarStepAt(genesis, figures.atMs);
    const lateMs = figures.atMs - calendarMs(genesis, step);
    if (step < 0 || marks.has(step) || lateMs * 100 > stepNominalMs * MOST_LATE_PERCENT) return;

    const before = marks.get(step - 1);
    marks.clear();
    if (before !== undefined) marks.set(step - 1, before);
    marks.set(step, figures);
    if (before !== undefined) onStep(step - 1, before, figures);
  };
}

const between = (from: number, to: number, share: number): number => from + Math.round((to - from) * share);

/**
 * The step boundaries between two reports and each one's fraction of the gap, except those that the later report is
 * close enough to represent.
 */
function* missedBoundaries(
  genesis: Pick<Genesis, 'params'>,
  beforeMs: number,
  afterMs: number,
): Generator<{ atMs: number; share: number }> {
  const { stepNominalMs } = genesis.params;
  const gapMs = afterMs - beforeMs;
  if (gapMs > MAX_INTERPOLATED_MS) return;

  const firstMs = calendarMs(genesis, calendarStepAt(genesis, beforeMs) + 1);
  const untilMs = afterMs - (stepNominalMs * MOST_LATE_PERCENT) / 100;
  for (let atMs = firstMs; atMs < untilMs; atMs += stepNominalMs)
    yield { atMs, share: (atMs - beforeMs) / gapMs };
}

/** Undefined unless both reports list all devices and no counter was reset. */
function devicesBetween({ flexible: before }: HomeFigures, { flexible: after }: HomeFigures, count: number) {
  if (before?.length !== count || after?.length !== count) return undefined;

  const devices = after.map(({ chargedWh, owedWh }, i) => ({
    chargedWh: chargedWh - before[i]!.chargedWh,
    owedWh,
  }));
  return devices.every(({ chargedWh }) => chargedWh >= 0) ? devices : undefined;
}

/** A report whose `pvWh` is the output since the first report, before curtailment. */
type CountedFigures = HomeFigures & { readonly pvWh: number; readonly curtailedWh: number };

/** What else lies between a step's load and PV and the meter. */
export interface OtherFlows {
  readonly storedChangeWh: number;
  readonly curtailedWh: number;
}

/** Converts cumulative figures into each step's load, PV before curtailment, stored energy and charge of devices. */
export function createStepDeltas(
  genesis: Pick<Genesis, 'params'>,
  onDelivered: (delivered: MeteredStep, other: OtherFlows) => void,
  deviceCount = 0,
): (figures: HomeFigures) => void {
  const take = createSteps(genesis, (step, before: CountedFigures, after) => {
    const loadWh = after.loadWh - before.loadWh;
    const pvWh = after.pvWh - before.pvWh;
    const flexible = devicesBetween(before, after, deviceCount);
    // Skip the step if a counter was reset.
    if (loadWh < 0 || pvWh < 0) return;

    onDelivered(
      { step, loadWh, pvWh, storedWh: after.storedWh, ...(flexible && { flexible }) },
      {
        storedChangeWh: after.storedWh - before.storedWh,
        curtailedWh: Math.max(0, after.curtailedWh - before.curtailedWh),
      },
    );
  });

  let last: CountedFigures | null = null;
  let lastPvWh: number | undefined;
  return (report) => {
    // A rise of the PV counter while it was not reported belongs to no known step.
    const pvWh = report.pvWh === undefined ? undefined : report.pvWh + (report.curtailedWh ?? 0);
    const madeWh = pvWh === undefined || lastPvWh === undefined ? 0 : pvWh - lastPvWh;
    lastPvWh = pvWh;

    const curtailedWh = report.curtailedWh ?? last?.curtailedWh ?? 0;
    const figures = { ...report, curtailedWh, pvWh: (last?.pvWh ?? 0) + madeWh };

    const before = last;
    last = figures;
    if (before !== null && figures.loadWh >= before.loadWh && figures.pvWh >= before.pvWh) {
      for (const { atMs, share } of missedBoundaries(genesis, before.atMs, figures.atMs)) {
        const at = (name: 'loadWh' | 'pvWh' | 'storedWh' | 'curtailedWh') =>
          between(before[name], figures[name], share);
        take({
          atMs,
          loadWh: at('loadWh'),
          pvWh: at('pvWh'),
          storedWh: at('storedWh'),
          curtailedWh: at('curtailedWh'),
        });
      }
    }

    take(figures);
  };
}

/**
 * Estimates each step's load and PV generation from meter readings alone. If the meter does not measure PV, typical
 * output is assumed.
 */
export function createLoadAndPvEstimator(
  genesis: Pick<Genesis, 'params'>,
  roof: PvSystem,
  onDelivered: (delivered: MeteredStep) => void,
): (reading: Reading) => void {
  let last: Reading | null = null;
  let madeWattMs = 0;

  const take = createSteps(genesis, (step, before: Reading & { madeWattMs: number }, after) => {
    const usedWh = after.importWh - before.importWh - (after.exportWh - before.exportWh);
    // Export beyond the PV estimate must also have been generated.
    const pvWh = Math.max(0, -usedWh, Math.round((after.madeWattMs - before.madeWattMs) / HOUR_MS));
    onDelivered({ step, loadWh: usedWh + pvWh, pvWh, storedWh: null });
  });

  return (reading) => {
    const { atMs, sequence } = reading;
    if (last !== null && (atMs <= last.atMs || sequence <= last.sequence)) return;

    const pvW = reading.pvW ?? USUAL_CLEARNESS * clearSkyPvW({ ...roof, utcMs: atMs });
    if (last !== null) {
      const before = last;
      for (const { atMs: boundaryMs, share } of missedBoundaries(genesis, before.atMs, atMs)) {
        const registers = eachRegister((name) => between(before[name], reading[name], share));
        const made = madeWattMs + pvW * (boundaryMs - before.atMs);
        take({ ...reading, ...registers, atMs: boundaryMs, madeWattMs: made });
      }
      madeWattMs += pvW * (atMs - last.atMs);
    }

    last = reading;
    take({ ...reading, madeWattMs });
  };
}
