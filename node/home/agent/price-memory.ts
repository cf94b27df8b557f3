/**
 * Predicts a step's price from public clearing prices. Tracks where the zone cleared within the aggregator's spread,
 * per hour of the day and in the latest step.
 */
import type { AggregatorPrices } from '../../chain/market/tariff.ts';
import { BPS_ONE } from '../../chain/protocol/units.ts';

export interface PriceMemory {
  /** Records a zone's clearing price and the step's local hour. Steps arrive in order. */
  learn(cleared: { step: number; hour: number; priceMicroEurPerKwh: number }, prices: AggregatorPrices): void;
  /** Takes back the latest clearings, from this step on, after a reorganisation. */
  forget(fromStep: number): void;
  /**
   * Expected price in microEUR/kWh, within the tariff, rounded to nearest; the midpoint before any clearing. If the
   * tariff's prices cross, returns the feed-in price.
   */
  expected(coming: { step: number; hour: number }, prices: AggregatorPrices): number;
}

const MIDDLE_BPS = BPS_ONE / 2;
/** Weight of the newest price of an hour. */
const LATEST_BPS = 4000;
/** The latest price informs other hours for at most this many steps. */
const NEAR_STEPS = 4;
/** The latest clearings that can be taken back. */
export const REVERSIBLE_STEPS = 8;

type Position = { step: number; positionBps: number };

export function createPriceMemory(): PriceMemory {
  const byHour = new Map<number, number>();
  let last: Position | null = null;
  /** What each of the latest clearings has replaced. */
  const replaced: { step: number; hour: number; hourBps: number | undefined; last: Position | null }[] = [];

  return {
    learn({ step, hour, priceMicroEurPerKwh }, { buyMicroEurPerKwh, sellMicroEurPerKwh }) {
      const width = buyMicroEurPerKwh - sellMicroEurPerKwh;
      if (width <= 0) return;

      const above = Math.max(0, Math.min(width, priceMicroEurPerKwh - sellMicroEurPerKwh));
      const positionBps = Math.round((above * BPS_ONE) / width);

      replaced.push({ step, hour, hourBps: byHour.get(hour), last });
      if (replaced.length > REVERSIBLE_STEPS) replaced.shift();

      const known = byHour.get(hour) ?? positionBps;
      byHour.set(hour, known + Math.round(((positionBps - known) * LATEST_BPS) / BPS_ONE));
      last = { step, positionBps };
    },
    forget(fromStep) {
      while ((replaced.at(-1)?.step ?? -1) >= fromStep) {
        const before = replaced.pop()!;
        if (before.hourBps === undefined) byHour.delete(before.hour);
        else byHour.set(before.hour, before.hourBps);
        last = before.last;
      }
    },
    expected({ step, hour }, { buyMicroEurPerKwh, sellMicroEurPerKwh }) {
      const width = Math.max(0, buyMicroEurPerKwh - sellMicroEurPerKwh);
      const sameHour = byHour.get(hour);
      const near = last !== null && step - last.step <= NEAR_STEPS ? last.positionBps : undefined;
      const positionBps =
        sameHour !== undefined && near !== undefined
          ? Math.round((sameHour + near) / 2)
          : (sameHour ?? near ?? MIDDLE_BPS);
      return sellMicroEurPerKwh + Math.round((width * positionBps) / BPS_ONE);
    },
  };
}
