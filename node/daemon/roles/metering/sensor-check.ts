/** Compares a home's load, PV and battery sensors with its meter, and corrects the steps that they get wrong. */

import type { Home, MeteredStep } from '../../../home/agent/interface.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import type { Warning } from '../../rpc/schema/warnings.ts';
import type { OtherFlows } from './load-and-pv.ts';

/**
 * What sound sensors may miss in a day: an inverter's standby use and counters in whole kWh, shares of each flow for
 * inaccuracy and conversion losses, and the delay of a maker's cloud service.
 */
const TOLERANCE = { wh: 2000, loadShare: 0.15, pvShare: 0.05, batteryShare: 0.1, delayMs: HOUR_MS / 2 };
/** A typical battery's efficiency in one direction. */
const EFFICIENCY = 0.95;
/** A sensor is doubted at once if it shows this many times the rated power. */
const IMPLAUSIBLE_FACTOR = 2;

interface Report extends OtherFlows {
  readonly delivered: MeteredStep;
}

interface ComparedStep extends Report {
  /** The estimate from the meter alone, whose load less PV is import less export. */
  readonly metered: MeteredStep;
}

export interface SensorCheck {
  onReported(delivered: MeteredStep, flows: OtherFlows): void;
  onMetered(metered: MeteredStep): void;
  warnings(): Warning[];
}

const netWh = ({ loadWh, pvWh }: MeteredStep): number => loadWh - pvWh;

/** The home's load less its PV before curtailment, according to the meter and the battery's charge. */
function inferNetWh({ metered, storedChangeWh, curtailedWh }: ComparedStep): number {
  const batteryWh = storedChangeWh > 0 ? storedChangeWh / EFFICIENCY : storedChangeWh * EFFICIENCY;
  return netWh(metered) - Math.round(batteryWh) - curtailedWh;
}

const measureGapWh = (step: ComparedStep): number => inferNetWh(step) - netWh(step.delivered);

/**
 * The range of the gaps' running sum, or 0 within the tolerance. Their total would miss a frozen charge sensor, whose
 * errors cancel over a day.
 */
function measureDriftWh(steps: readonly ComparedStep[], stepMs: number): number {
  let sumWh = 0;
  let lowestWh = 0;
  let highestWh = 0;
  let peakWh = 0;
  let allowedWh = TOLERANCE.wh;
  for (const step of steps) {
    sumWh += measureGapWh(step);
    lowestWh = Math.min(lowestWh, sumWh);
    highestWh = Math.max(highestWh, sumWh);
    peakWh = Math.max(peakWh, Math.abs(netWh(step.metered)));
    allowedWh +=
      TOLERANCE.loadShare * step.delivered.loadWh +
      TOLERANCE.pvShare * step.delivered.pvWh +
      TOLERANCE.batteryShare * Math.abs(step.storedChangeWh);
  }

  const driftWh = highestWh - lowestWh;
  return driftWh > allowedWh + (peakWh * TOLERANCE.delayMs) / stepMs ? driftWh : 0;
}

/** A glitch spoils one step, or two if the sensor jumps back, so the drift must remain without the two worst. */
function measureLastingDriftWh(steps: readonly ComparedStep[], stepMs: number): number {
  const worst = steps.toSorted((a, b) => Math.abs(measureGapWh(b)) - Math.abs(measureGapWh(a))).slice(0, 2);
  const others = steps.filter((step) => !worst.includes(step));
  return measureDriftWh(others, stepMs) === 0 ? 0 : measureDriftWh(steps, stepMs);
}

/** Load and PV that agree with the meter. The PV sensor is kept where it is plausible. */
function correctStep(step: ComparedStep, maxPvWh: number): Pick<MeteredStep, 'loadWh' | 'pvWh'> {
  const { delivered, metered } = step;
  const neededWh = inferNetWh(step);
  const pvWh = Math.max(delivered.pvWh > maxPvWh ? metered.pvWh : delivered.pvWh, -neededWh);
  return { loadWh: neededWh + pvWh, pvWh };
}

const describeDrift = (driftWh: number): Warning => ({
  code: 'HOME_SENSORS_DISAGREE',
  message: `the reported load, PV and battery charge differed from the meter by ${(driftWh / 1000).toFixed(1)} kWh within the last day, so the node learns the load from the meter`,
  remedy:
    'check that each sensor still changes, has the right unit and covers everything behind the meter; the warning ends within a day of the repair: docs/guides/home-assistant.md',
});

/** Passes each reported step to `learn`, in order. Only a doubted step waits for the meter. */
export function createSensorCheck(
  { connectionW, pvWp }: Pick<Home, 'connectionW' | 'pvWp'>,
  stepMs: number,
  learn: (delivered: MeteredStep) => void,
): SensorCheck {
  const limitWh = (ratedW: number): number => (IMPLAUSIBLE_FACTOR * ratedW * stepMs) / HOUR_MS;
  const maxLoadWh = limitWh(connectionW + pvWp);
  const maxPvWh = limitWh(pvWp || connectionW);

  const reports = new Map<number, Report>();
  const readings = new Map<number, MeteredStep>();
  let waiting: MeteredStep | null = null;

  function remember<Entry>(source: Map<number, Entry>, newStep: number, entry: Entry): void {
    source.set(newStep, entry);
    for (const step of source.keys()) if (Math.abs(newStep - step) * stepMs >= DAY_MS) source.delete(step);
  }

  /** The steps that both sources cover. */
  function compareDay(): ComparedStep[] {
    return [...reports].flatMap(([step, report]) => {
      const metered = readings.get(step);
      return metered === undefined ? [] : [{ ...report, metered }];
    });
  }

  /** If the meter is slower than the reports, its newest step stands in. */
  function releaseWaiting(): void {
    if (waiting === null) return;

    const newest = compareDay().at(-1);
    // A charge that jumps by more than the home can carry says nothing about the load.
    const isUsable = newest !== undefined && Math.abs(newest.storedChangeWh) <= maxLoadWh;
    learn(isUsable ? { ...waiting, ...correctStep(newest, maxPvWh) } : waiting);
    waiting = null;
  }

  return {
    onReported(delivered, flows) {
      releaseWaiting();
      remember(reports, delivered.step, { ...flows, delivered });

      const hasDrifted = measureLastingDriftWh(compareDay(), stepMs) > 0;
      if (hasDrifted || delivered.loadWh > maxLoadWh || delivered.pvWh > maxPvWh) waiting = delivered;
      else learn(delivered);
      if (readings.has(delivered.step)) releaseWaiting();
    },
    onMetered(metered) {
      remember(readings, metered.step, metered);
      if (waiting !== null && waiting.step <= metered.step) releaseWaiting();
    },
    warnings() {
      const driftWh = measureLastingDriftWh(compareDay(), stepMs);
      return driftWh === 0 ? [] : [describeDrift(driftWh)];
    },
  };
}
