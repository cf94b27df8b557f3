/**
 * Learning from the time before the first order: step by step, what would have been expected of the home when it was time
 * to order, and what came. So a new member knows its home and its own mistakes on the first day.
 */
import { type Battery, greedyBattery } from '../household/battery.ts';
import type { ExpectedStep } from './forecast-errors.ts';
import type { HomeEnergy, HomeForecast } from './home-forecast.ts';

/** A step that was metered before the agent came; its number may be below 0. */
export interface PastStep extends HomeEnergy {
  readonly step: number;
}

export interface WarmUpOptions {
  readonly battery: Pick<Battery, 'capacityWh' | 'powerW' | 'efficiencyBps'>;
  readonly durationMs: number;
  readonly forecast: HomeForecast;
  /** Local hour at which a step begins. */
  readonly hourOf: (step: number) => number;
  readonly learn: (expected: ExpectedStep, realisedWh: number) => void;
}

/** Lives through past steps, which follow each other, with a battery that begins empty and runs by the seed's rule. */
export function warmUp(options: WarmUpOptions, past: readonly PastStep[]): void {
  const { battery, durationMs, forecast, hourOf, learn } = options;
  const balance = ({ loadWh, pvWh }: HomeEnergy, storedWh: number) =>
    greedyBattery({ netLoadWh: loadWh - pvWh, storedWh, durationMs, ...battery });
  let storedWh = 0;
  let expected: ExpectedStep | null = null;
  for (const { step, ...delivered } of past) {
    // Orders for the next step are due while this one is still being delivered.
    const beforeWh = balance(forecast.forecast(step), storedWh).storedWh;
    const coming = forecast.forecast(step + 1);
    const { gridImportWh, gridExportWh } = balance(coming, beforeWh);
    const realised = balance(delivered, storedWh);
    if (expected !== null) learn(expected, realised.gridImportWh - realised.gridExportWh);
    expected = {
      hour: hourOf(step + 1),
      imbalanceWh: gridImportWh - gridExportWh,
      turnoverWh: coming.loadWh + coming.pvWh,
    };
    storedWh = realised.storedWh;
    forecast.learn(step, delivered);
  }
}
