/** Spreads a battery's trade with the supplier over equally priced steps, so that the flow at its meter is level. */

import { sumBy } from '../../platform/util/sums.ts';
import type { StepForecast } from './price-ladder.ts';

/** Sunshine and the neighbours' flow can be this many times their forecast. */
const FORECAST_MARGIN = 2;

/** For each of the first `count` steps, the last step in a row with the same price, by the supplier's two prices. */
export type TieEnds = Record<'buy' | 'sell', readonly number[]>;

export function findTieEnds(steps: readonly StepForecast[], count: number): TieEnds {
  const findEnds = (price: keyof TieEnds) =>
    steps.slice(0, count).map(({ rates }, t) => {
      let end = t;
      while (steps[end + 1]?.rates[price] === rates[price]) end++;

      // A price that lasts beyond the horizon leaves time for a later plan.
      return end === steps.length - 1 ? t : end;
    });

  return { buy: findEnds('buy'), sell: findEnds('sell') };
}

interface Tie {
  /** From the step being planned to the last one with its price. */
  readonly steps: readonly StepForecast[];
  /** 1 to charge and import, -1 to discharge and export. */
  readonly sign: 1 | -1;
  /** The energy to move through the battery's terminals by the end, and the most in one step. */
  readonly wantedWh: number;
  readonly limitWh: number;
  /** The most that the meter may carry in a step. */
  readonly meterLimitWh: number;
}

/** The first step's import or export if the meter is held at one level throughout; 0 if nothing is to be moved. */
export function levelFlowWh({ steps, sign, wantedWh, limitWh, meterLimitWh }: Tie): number {
  // A later trade with neighbours has a better price, and sunshine is free. Waiting for what they may bring is no tie.
  const betterWh = sumBy(
    steps.slice(1),
    ({ demandWh, pvWh }) => Math.max(0, -sign * demandWh) + Math.max(0, sign * pvWh),
  );
  const tiedWh = wantedWh - FORECAST_MARGIN * betterWh;
  if (tiedWh <= 0) return 0;

  const ownWh = steps.map(({ loadWh, pvWh }) => sign * (loadWh - pvWh));
  const sumMovedWh = (levelWh: number) => sumBy(ownWh, (wh) => Math.max(0, Math.min(limitWh, levelWh - wh)));

  let lowWh = 0;
  let highWh = Math.min(meterLimitWh, ownWh[0]! + limitWh);
  if (sumMovedWh(highWh) <= tiedWh) return Math.max(0, highWh);

  while (highWh - lowWh > 1) {
    const middleWh = Math.floor((lowWh + highWh) / 2);
    if (sumMovedWh(middleWh) <= tiedWh) lowWh = middleWh;
    else highWh = middleWh;
  }
  return lowWh;
}
