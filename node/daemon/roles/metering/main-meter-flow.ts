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
/** The register's resolution is read from this many of its changes. */
const KEPT_CHANGES = 16;
/** In units this large, one count looks like 6 kW for a minute. */
const COARSE_WH = 100;
/** A coarse register changes seldom, so fewer changes must do. */
const COARSE_CHANGES = 4;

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
  /** The register at an instant, and the time between the readings around it; null without both. */
  findRegister(atMs: number): { readonly netWh: number; readonly gapMs: number } | null;
  describeRegister(): RegisterHabits;
}

export interface RegisterHabits {
  readonly resolutionWh: number;
  readonly isCoarse: boolean;
  /** For how long the readings have repeated the same value. */
  readonly stillMs: number;
}

/** The largest power of ten, up to a kWh, that divides all the energies. */
export const findUnitWh = (energiesWh: readonly number[]): number =>
  [1000, 100, 10].find((unitWh) => energiesWh.every((wh) => wh % unitWh === 0)) ?? 1;

/** A new message is not a new measurement, so this follows the register's changes. */
function watchRegister() {
  let changes: { wh: number; stillMs: number }[] = [];
  let last: { netWh: number; sinceMs: number } | null = null;
  let habits: RegisterHabits = { resolutionWh: 1, isCoarse: false, stillMs: 0 };

  return {
    describe: () => habits,
    read(atMs: number, netWh: number, isContinued: boolean): void {
      if (isContinued && last?.netWh === netWh) {
        habits = { ...habits, stillMs: atMs - last.sinceMs };
        return;
      }

      if (isContinued && last) {
        changes = [
          ...changes.slice(1 - KEPT_CHANGES),
          { wh: Math.round(netWh - last.netWh), stillMs: habits.stillMs },
        ];
      }
      last = { netWh, sinceMs: atMs };

      if (changes.length < COARSE_CHANGES) {
        habits = { ...habits, stillMs: 0 };
        return;
      }

      // A steady load can also give round changes, but the register does not rest between them.
      const latest = changes.slice(-COARSE_CHANGES);
      const rests = latest.filter(({ stillMs }) => stillMs > POWER_WINDOW_MS).length;
      const unitWh = findUnitWh(latest.map(({ wh }) => wh));
      const isCoarse = unitWh >= COARSE_WH && (habits.isCoarse || rests >= COARSE_CHANGES - 1);
      habits = {
        resolutionWh: isCoarse ? unitWh : findUnitWh(changes.map(({ wh }) => wh)),
        isCoarse,
        stillMs: 0,
      };
    },
  };
}

export function createMainMeterFlow({ stepNominalMs, stepMs }: Genesis['params']): MainMeterFlow {
  const silentMs = Math.max(SILENT_MS, (SILENT_WALL_MS * stepNominalMs) / stepMs);
  let readings: { atMs: number; netWh: number }[] = [];
  const register = watchRegister();

  // A reading far in the future means that the clock was set back.
  const isSilent = (nowMs: number): boolean =>
    Math.abs(nowMs - (readings.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY)) > silentMs;

  function interpolateWh(atMs: number): number {
    const index = readings.findLastIndex((reading) => reading.atMs <= atMs);
    const before = readings[index];
    const after = readings[index + 1];
    if (before === undefined || after === undefined) return (before ?? after!).netWh;

    return before.netWh + ((after.netWh - before.netWh) * (atMs - before.atMs)) / (after.atMs - before.atMs);
  }

  return {
    silentMs,
    isSilent,
    read(atMs, netWh) {
      if (isSilent(atMs)) readings = [];
      else if (atMs < readings.at(-1)!.atMs + MIN_GAP_MS) return;

      register.read(atMs, netWh, readings.length > 0);
      readings.push({ atMs, netWh });
      while (readings[0]!.atMs < atMs - stepNominalMs - silentMs) readings.shift();
    },
    describeRegister: register.describe,
    findRegister(atMs) {
      const index = readings.findLastIndex((reading) => reading.atMs <= atMs);
      const before = readings[index];
      const after = readings[index + 1];
      return before && after ? { netWh: interpolateWh(atMs), gapMs: after.atMs - before.atMs } : null;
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
