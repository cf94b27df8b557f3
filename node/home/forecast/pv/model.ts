/** Code shared by the hour-ahead and day-ahead PV models. */
import { DAY_HOURS, type PvHistory } from './history.ts';
import { createHourlyRidge, type HourlyRidgeOptions } from './ridge.ts';

/** Model inputs for one hour of one roof. */
export interface HourView {
  /** Inputs of the ridge, the first is 1; valid until the next call. */
  readonly inputs: Float64Array;
  /** Clearness that the ridge corrects. */
  readonly base: number;
}

/** Provides an hour's inputs without look-ahead. */
export interface HourInputs {
  readonly size: number;
  /** `hour` counts from the history's start. */
  at(roof: number, hour: number): HourView;
}

/** A model that trains by the day and forecasts by the hour; all values are kW per kW peak. */
export interface PvModel {
  /** Adds a day's values; call once per day, in order. */
  learnDay(day: number): void;
  /** Recomputes the coefficients from all days added. */
  refit(): void;
  /** Whether the roof had any output on the days added; if not, it is assumed to have no panels. */
  hasPanels(roof: number): boolean;
  /** Expected output of an hour: 0 at night and without panels, never negative, at most a fifth above the cloudless curve. */
  forecast(roof: number, hour: number): number;
}

/** Cloud-edge enhancement can exceed clear-sky output; no higher hourly mean has been observed. */
const MOST_CLEARNESS = 1.2;

export interface PvModelOptions {
  readonly history: PvHistory;
  readonly clear: readonly Float64Array[];
  readonly inputs: HourInputs;
  readonly ridge: Omit<HourlyRidgeOptions, 'inputs'>;
}

export function createPvModel({ history, clear, inputs, ridge }: PvModelOptions): PvModel {
  const moments = createHourlyRidge({ inputs: inputs.size, ...ridge });
  const seen = clear.map(() => false);
  let coefficients: readonly (Float64Array | null)[] = [];

  return {
    learnDay(day) {
      for (let roof = 0; roof < clear.length; roof++) {
        for (let hour = 0; hour < DAY_HOURS; hour++) {
          const index = day * DAY_HOURS + hour;
          const sky = clear[roof]![index]!;
          const value = history.roofs[roof]![index]!;
          if (value > 0) seen[roof] = true;
          if (sky <= 0 || Number.isNaN(value)) continue;

          const view = inputs.at(roof, index);
          moments.add({ hour, inputs: view.inputs, clear: sky, excess: value - sky * view.base });
        }
      }
    },
    refit() {
      coefficients = moments.fit();
    },
    hasPanels: (roof) => seen[roof]!,
    forecast(roof, index) {
      const sky = clear[roof]![index]!;
      if (sky <= 0 || !seen[roof]!) return 0;

      const view = inputs.at(roof, index);
      const weights = coefficients[index % DAY_HOURS] ?? null;
      let clearness = view.base;
      if (weights !== null) {
        for (let k = 0; k < weights.length; k++) clearness += weights[k]! * view.inputs[k]!;
      }
      return sky * Math.min(MOST_CLEARNESS, Math.max(0, clearness));
    },
  };
}
