/** The power and energy at the community's main meter, from its registers. Both are import minus export. */

import type { Genesis } from '../../../chain/protocol/types.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';

/** Some meters update their registers only once a minute, however often they report. */
export const POWER_WINDOW_MS = MINUTE_MS;
/** Covers meters that report every five minutes. */
const SILENT_MS = 6 * MINUTE_MS;
/** On an accelerated testnet, readings are minutes of the calendar apart. */
const SILENT_WALL_MS = 20_000;
/** Limits the readings kept of a meter that reports very often. */
const MIN_GAP_MS = 1000;

interface MainFlow {
  /** The time of the newest reading. */
  readonly atMs: number;
  readonly powerW: number;
  /** From the start of the step, or from the end of a silence within it. */
  readonly energyWh: number;
}

export interface MainMeterFlow {
  /** A meter is silent after this long without a reading. */
  readonly silentMs: number;
  read(atMs: number, netWh: number): void;
  isSilent(nowMs: number): boolean;
  /** Null until there are two readings. */
  measure(stepStartMs: number): MainFlow | null;
}

export function createMainMeterFlow({ stepNominalMs, stepMs }: Genesis['params']): MainMeterFlow {
  const silentMs = Math.max(SILENT_MS, (SILENT_WALL_MS * stepNominalMs) / stepMs);
  let readings: { atMs: number; netWh: number }[] = [];

  // A reading far in the future means that the clock was set back.
  const isSilent = (nowMs: number): boolean =>
    Math.abs(nowMs - (readings.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY)) > silentMs;

  function interpolateWh(atMs: number): number {
    const index = readings.findLastIndex((reading) => reading.atMs <= atMs);
    const [before, after] = [readings[index], readings[index + 1]];
    if (before === undefined || after === undefined) return (before ?? after!).netWh;

    return before.netWh + ((after.netWh - before.netWh) * (atMs - before.atMs)) / (after.atMs - before.atMs);
  }

  return {
    silentMs,
    isSilent,
    read(atMs, netWh) {
      if (isSilent(atMs)) readings = [];
      else if (atMs < readings.at(-1)!.atMs + MIN_GAP_MS) return;

      readings.push({ atMs, netWh });
      while (readings[0]!.atMs < atMs - stepNominalMs - silentMs) readings.shift();
    },
    measure(stepStartMs) {
      if (readings.length < 2) return null;

      const { atMs, netWh } = readings.at(-1)!;
      const fromMs = Math.max(readings[0]!.atMs, atMs - POWER_WINDOW_MS);
      const powerW = ((netWh - interpolateWh(fromMs)) * HOUR_MS) / (atMs - fromMs);
      return { atMs, powerW, energyWh: netWh - interpolateWh(stepStartMs) };
    },
  };
}
