/**
 * Moves a battery's set-point against the flow at the community's main meter. Every battery's node runs this on the
 * same readings, and none knows what the others do.
 */

import { calendarMs } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { Following, Home, Leeway } from '../../../home/agent/interface.ts';
import type { BatteryCommand, BatteryGuide } from '../../../home/household/battery.ts';
import type { HomeFigures } from '../../../home/metering/home-link.ts';
import { createLru } from '../../../platform/util/lru.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { type MainMeterFlow, POWER_WINDOW_MS } from './main-meter-flow.ts';
import type { Progress } from './trade-progress.ts';

/** The part of the error that all batteries together correct in one move. Readings are late, so more would overshoot. */
const GAIN = 0.5;
/** An error that lasts shows that other batteries are at their limits, so this one's part grows with each move. */
const GAIN_GROWTH = { helping: 1.6, backingOff: 2 };
/** An idle battery starts after this many moves with the same error. By then, batteries that caused it have stopped. */
const WAITING_MOVES = 4;
/** An error counts as lasting while a move leaves this much of it. */
const LASTING_SHARE = 0.85;
/** Energy that the step has missed is made up over this time at least, so that its end brings no peak. */
const CATCH_UP_MS = 3 * MINUTE_MS;
const DEADBAND_W = 30;
/** The home's report on a step arrives within this many steps. */
const KEPT_STEPS = 16;
/** The home's own flow is its mean in the step so far, and over this time at least: its counters can be coarse. */
const HOME_WINDOW_MS = 5 * MINUTE_MS;

type SetPoint = Omit<BatteryCommand, 'untilMs'> & { readonly gridW: number };

interface Moment {
  readonly atMs: number;
  /** Of the home's own meter; null: it is silent. */
  readonly progress: Progress | null;
  /** Whether the inverter may be written to now. */
  readonly mayChange: boolean;
}

export interface MainMeterControl {
  /** Null: the home's sensors are not trusted, so its forecast stands in. */
  onHome(figures: HomeFigures | null): void;
  /** Null: the battery follows its plan. */
  steer(step: number, moment: Moment): SetPoint | null;
  /** What a past step's set-points, which add up to `askedWh`, hold the battery to; null if none came from here. */
  findSentGuide(step: number, askedWh: number): BatteryGuide | null;
}

export interface ControlOptions {
  readonly genesis: Genesis;
  readonly following: Following;
  readonly meter: MainMeterFlow;
  readonly home: Pick<Home, 'batteryWh' | 'batteryPowerW' | 'connectionW'>;
  readonly exportLimitW?: number | undefined;
}

/** The controller after a move. */
interface Move {
  readonly step: number;
  readonly atMs: number;
  readonly plannedWh: number;
  readonly gridW: number;
  readonly errorW: number;
  /** Moves in a row that the error has outlasted. */
  readonly lastedMoves: number;
  /** Factor on the battery's share. */
  readonly boost: number;
}

/** Estimates a step's load less PV from the home's reports; undefined without recent ones. */
function createNetLoad(genesis: Genesis) {
  const { stepNominalMs } = genesis.params;
  let reports: HomeFigures[] = [];

  return {
    record(figures: HomeFigures | null): void {
      const last = reports.at(-1);
      // Counters that were reset, or a PV inverter that wakes or sleeps, break the series.
      const isContinued =
        figures &&
        last &&
        figures.atMs >= last.atMs &&
        figures.loadWh >= last.loadWh &&
        (last.pvWh === undefined ? figures.pvWh === undefined : (figures.pvWh ?? -1) >= last.pvWh);
      if (!isContinued) reports = [];
      if (figures === null) return;

      reports.push(figures);
      while (reports[0]!.atMs < figures.atMs - stepNominalMs) reports.shift();
    },
    estimateWh(step: number): number | undefined {
      const startMs = calendarMs(genesis, step);
      const last = reports.at(-1);
      if (last === undefined || last.atMs <= startMs) return undefined;

      const first = reports.findLast(({ atMs }) => atMs <= Math.min(startMs, last.atMs - HOME_WINDOW_MS));
      if (first === undefined) return undefined;

      const netWh = last.loadWh - first.loadWh - ((last.pvWh ?? 0) - (first.pvWh ?? 0));
      return Math.round((netWh * stepNominalMs) / (last.atMs - first.atMs));
    },
  };
}

/** Keeps a set-point within what is left of the step's leeway, and within the home's hardware. */
function limitPower(
  { genesis, home, exportLimitW = home.connectionW }: ControlOptions,
  { leastWh, mostWh, netLoadWh }: Leeway,
  { deliveredWh, unseenShare, leftMs }: Progress & { leftMs: number },
  wantedW: number,
): number {
  const spread = (wh: number): number => {
    const dueW = ((wh * (1 - unseenShare) - deliveredWh) * HOUR_MS) / leftMs;
    return dueW * wh > 0 ? dueW : 0;
  };
  const paysW = Math.max(spread(leastWh), Math.min(spread(mostWh), wantedW));

  const ownW = Math.max(0, (Math.sign(paysW) * netLoadWh * HOUR_MS) / genesis.params.stepNominalMs);
  const mostW = Math.min(home.connectionW, home.batteryPowerW + ownW);
  return Math.round(Math.max(-mostW, -exportLimitW, Math.min(mostW, paysW))) || 0;
}

/** One move against the error. `idleW` is the home's flow without a set-point. */
function correctPower(last: Move, errorW: number, share: number, idleW: number): Move {
  if (Math.abs(errorW) < DEADBAND_W) return { ...last, errorW, lastedMoves: 0, boost: 1 };

  const isLasting = errorW / last.errorW > LASTING_SHARE;
  const lastedMoves = isLasting ? last.lastedMoves + 1 : 0;
  const keptBoost = errorW * last.errorW > 0 ? last.boost : 1;
  const growth = errorW * last.gridW > 0 ? GAIN_GROWTH.backingOff : GAIN_GROWTH.helping;
  const boost = last.gridW === 0 ? 1 : Math.min(1 / share, lastedMoves > 1 ? keptBoost * growth : keptBoost);

  const changeW = -GAIN * share * boost * errorW;
  const next = { ...last, errorW, lastedMoves, boost };

  if (last.gridW !== 0) {
    const gridW = last.gridW + changeW;
    return gridW * last.gridW > 0 ? { ...next, gridW } : { ...next, gridW: 0, boost: 1 };
  }

  if (share < 1 && lastedMoves < WAITING_MOVES) return next;
  // A set-point has no effect until it exceeds what a full or empty battery lets through anyway.
  return { ...next, lastedMoves: 0, gridW: changeW + (idleW * changeW > 0 ? idleW : 0) };
}

export function createMainMeterControl(options: ControlOptions): MainMeterControl {
  const { genesis, following, meter, home } = options;
  const toWatts = (wh: number): number => (wh * HOUR_MS) / genesis.params.stepNominalMs;
  const netLoad = createNetLoad(genesis);
  let held: { move: Move; setPoint: SetPoint } | null = null;
  /** By step: the narrowest bounds that were sent. */
  const sentBounds = createLru<number, BatteryGuide>(KEPT_STEPS);

  function chooseMove(step: number, atMs: number, leeway: Leeway): Move {
    const { plannedWh, share } = leeway;
    const last = held?.move;

    // An idle battery starts from its trades, which can become known late. A running one knows the present flow better.
    if (last?.step !== step || (last.gridW === 0 && last.plannedWh !== plannedWh)) {
      const gridW = last?.gridW && last.gridW * plannedWh >= 0 ? last.gridW : toWatts(plannedWh);
      return { step, atMs, plannedWh, gridW, errorW: 0, lastedMoves: 0, boost: 1 };
    }

    // Shared energy is netted over a step, so the aim is a step without net energy at the main meter.
    const { powerW, energyWh } = meter.measure(calendarMs(genesis, step))!;
    const errorW =
      powerW + (energyWh * HOUR_MS) / Math.max(CATCH_UP_MS, calendarMs(genesis, step + 1) - atMs);
    return { ...correctPower(last, errorW, share, toWatts(leeway.predictFlowWh(0))), atMs };
  }

  /** Whether the newest reading shows most of the effect of the last move. */
  function isMoveDue(last: Move, { atMs, mayChange }: Moment): boolean {
    if (!mayChange || atMs - last.atMs < POWER_WINDOW_MS) return false;
    return (meter.measure(atMs)?.atMs ?? last.atMs) - last.atMs >= POWER_WINDOW_MS / 2;
  }

  return {
    onHome: netLoad.record,
    findSentGuide(step, askedWh) {
      const bounds = sentBounds.get(step);
      return bounds ? { ...bounds, gridWh: askedWh } : null;
    },
    steer(step, moment) {
      const { atMs, progress } = moment;
      const isMetered = progress !== null && !meter.isSilent(atMs);
      if (isMetered && held?.move.step === step && !isMoveDue(held.move, moment)) return held.setPoint;

      const leeway = isMetered && following.findLeeway(step, { netLoadWh: netLoad.estimateWh(step) });
      if (!leeway) {
        following.follow(step, null);
        held = null;
        return null;
      }

      const leftMs = calendarMs(genesis, step + 1) - atMs;
      const move = chooseMove(step, atMs, leeway);
      const gridW = limitPower(options, leeway, { ...progress, leftMs }, move.gridW);
      following.follow(step, Math.round(progress.deliveredWh + (gridW * leftMs) / HOUR_MS));

      const { floorWh = 0, capWh = home.batteryWh } = leeway.guideAt(Math.sign(gridW)) ?? {};
      const before = sentBounds.get(step) ?? { floorWh, capWh };
      sentBounds.set(step, {
        floorWh: Math.max(before.floorWh, floorWh),
        capWh: Math.min(before.capWh, capWh),
      });

      // At its own limit, a lasting error says nothing about the other batteries.
      const boost = Math.abs(gridW - move.gridW) < 1 ? move.boost : 1;
      held = { move: { ...move, gridW, boost }, setPoint: { floorWh, capWh, gridW } };
      return held.setPoint;
    },
  };
}
