/**
 * Moves a battery's set-point against the flow at the community's main meter. Every battery's node runs this on the
 * same readings, and none knows what the others do.
 */

import { calendarMs } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { clamp } from '../../../chain/protocol/units.ts';
import type { ChainNews, Following, Home, Leeway } from '../../../home/agent/interface.ts';
import type { BatteryCommand, BatteryGuide } from '../../../home/household/battery.ts';
import type { HomeFigures } from '../../../home/metering/home-link.ts';
import { createLru } from '../../../platform/util/lru.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { type CheckOptions, createMainMeterCheck, type Mode } from './main-meter-check.ts';
import { POWER_WINDOW_MS } from './main-meter-flow.ts';
import { findPulseSign } from './main-meter-response.ts';
import type { MainMeterFault } from './step-log.ts';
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
/** Making up for it asks the shared connection for at most this share of all batteries' power. */
const CATCH_UP_SHARE = 0.25;
const DEADBAND_W = 30;
/** A first move is at most this share of the battery's power, in case the reading is wrong. A further one may grow. */
const MOVE_LIMIT = { firstShare: 0.1, growth: 1.6 };
/** The meter has answered a move if it shows this share of it. Without an answer moves do not grow, and then shrink. */
const ANSWER_SHARE = 0.25;
/** While the register rests, the set-point moves by no more than this, or than two counts a minute. */
const UNANSWERED_W = 300;
/** The error oscillates if it changes sign this often in a row, each time soon, and hardly smaller than before. */
const OSCILLATION = { swings: 3, withinMs: 15 * MINUTE_MS, keptShare: 0.8 };
/** The gain is halved at each such swing, and recovers with every move. */
const DAMPING = { least: 0.125, recovery: 1.03 };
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
  /** Takes the register of the home's own meter. */
  onOwnReading(atMs: number, netWh: number): void;
  onSettled(lines: ChainNews['settled']): void;
  /** Null: the main meter is trusted. */
  findFault(): MainMeterFault | null;
  /** Keeps a set-point of the plan within the battery's share of the shared connection. */
  limitPlan(setPoint: SetPoint): SetPoint;
  /** Null: the battery follows its plan. */
  steer(step: number, moment: Moment): SetPoint | null;
  /** What a past step's set-points, which add up to `askedWh`, hold the battery to; null if none came from here. */
  findSentGuide(step: number, askedWh: number): BatteryGuide | null;
}

export interface ControlOptions extends CheckOptions {
  readonly following: Following;
  readonly home: Pick<Home, 'batteryWh' | 'batteryPowerW' | 'connectionW'>;
  readonly exportLimitW?: number | undefined;
  /** The most that the shared connection may carry in either direction; absent: unknown. */
  readonly sharedConnectionW?: number | undefined;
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

/** Reduces a set-point that would take the shared connection beyond its limit. `lastW` is part of `mainW`. */
function limitToConnection(
  { sharedConnectionW: limitW }: ControlOptions,
  { share, mainW, lastW }: { share: number; mainW: number; lastW: number },
  wantedW: number,
): number {
  if (limitW === undefined) return wantedW;

  const sign = Math.sign(wantedW);
  const roomW = sign * lastW + share * (limitW - sign * mainW);
  // Whatever the meter says, all batteries together ask for no more than the limit.
  return sign * Math.floor(clamp(Math.min(roomW, share * limitW), 0, Math.abs(wantedW))) || 0;
}

/** Follows the error's swings. Returns the factor on the gain. */
function createDamping({ meter }: Pick<ControlOptions, 'meter'>) {
  let swing = { sign: 0, sinceMs: 0, peakW: 0 };
  let peakBeforeW = 0;
  let swings = 0;
  let factor = 1;

  return (atMs: number, errorW: number): number => {
    factor = Math.min(1, factor * DAMPING.recovery);

    // A single count of the register is no swing.
    const countW = (meter.describeRegister().resolutionWh * HOUR_MS) / POWER_WINDOW_MS;
    if (Math.abs(errorW) < 1.5 * countW) return factor;

    if (Math.sign(errorW) !== swing.sign) {
      const isUndamped =
        atMs - swing.sinceMs <= OSCILLATION.withinMs && swing.peakW >= OSCILLATION.keptShare * peakBeforeW;
      swings = isUndamped ? swings + 1 : 0;
      if (swings >= OSCILLATION.swings) factor = Math.max(DAMPING.least, factor / 2);

      peakBeforeW = swing.peakW;
      swing = { sign: Math.sign(errorW), sinceMs: atMs, peakW: 0 };
    }

    swing.peakW = Math.max(swing.peakW, Math.abs(errorW));
    return factor;
  };
}

/** Follows the moves since the error last changed sign. Together they should be no larger than the flow that they cancel. */
function createRun() {
  const NONE = { sign: 0, fromW: 0, movedW: 0, peakW: 0 };
  let run = NONE;

  return {
    end(): void {
      run = NONE;
    },
    record({ gridW }: Move, errorW: number, powerW: number): void {
      if (Math.sign(errorW) !== run.sign) run = { ...NONE, sign: Math.sign(errorW), fromW: gridW };
      run = { ...run, movedW: Math.abs(gridW - run.fromW), peakW: Math.max(run.peakW, Math.abs(powerW)) };
    },
    isRunaway: (): boolean => run.movedW > UNANSWERED_W + run.peakW,
  };
}

interface Correction {
  readonly errorW: number;
  readonly share: number;
  /** The home's flow without a set-point. */
  readonly idleW: number;
  readonly gain: number;
  readonly mostChangeW: number;
}

/** One move against the error. */
function correctPower(last: Move, { errorW, share, idleW, gain, mostChangeW }: Correction): Move {
  if (Math.abs(errorW) < DEADBAND_W) return { ...last, errorW, lastedMoves: 0, boost: 1 };

  const isLasting = errorW / last.errorW > LASTING_SHARE;
  const lastedMoves = isLasting ? last.lastedMoves + 1 : 0;
  const keptBoost = errorW * last.errorW > 0 ? last.boost : 1;
  const growth = errorW * last.gridW > 0 ? GAIN_GROWTH.backingOff : GAIN_GROWTH.helping;
  const boost = last.gridW === 0 ? 1 : Math.min(1 / share, lastedMoves > 1 ? keptBoost * growth : keptBoost);

  const changeW = clamp(-gain * share * boost * errorW, -mostChangeW, mostChangeW);
  const next = { ...last, errorW, lastedMoves, boost };

  if (last.gridW !== 0) {
    const gridW = last.gridW + changeW;
    return gridW * last.gridW > 0 ? { ...next, gridW } : { ...next, gridW: 0, boost: 1 };
  }

  // At a reduced gain, the other batteries take longer to stop.
  if (share < 1 && lastedMoves < (WAITING_MOVES * GAIN) / gain) return next;
  // A set-point has no effect until it exceeds what a full or empty battery lets through anyway.
  return { ...next, lastedMoves: 0, gridW: changeW + (idleW * changeW > 0 ? idleW : 0) };
}

/** The main meter's flow less what no member's meter counts. */
function measureMembers(meter: ControlOptions['meter'], fromMs: number, offsetW: number) {
  const { atMs, powerW, energyWh } = meter.measure(fromMs)!;
  return { powerW: powerW - offsetW, energyWh: energyWh - (offsetW * Math.max(0, atMs - fromMs)) / HOUR_MS };
}

interface Holding {
  /** The test pulse with its sign, or 0. */
  readonly pulseW: number;
  /** Whether the meter is only being tested, so that the energy missed meanwhile can be made up. */
  readonly isTrusted: boolean;
  readonly baseW: number | undefined;
}

/** Chooses the moves of a battery that follows the meter. */
function createMover({ genesis, meter, home }: ControlOptions, findOffsetW: () => number) {
  const toWatts = (wh: number): number => (wh * HOUR_MS) / genesis.params.stepNominalMs;
  const damp = createDamping({ meter });
  const run = createRun();
  /** Before this, the battery followed its plan or the meter may have been wrong, so that energy is not made up. */
  let followedFromMs = 0;
  /** The set-point before the last move, and when the register last changed. */
  let beforeW = 0;
  let answeredW = 0;
  let lastPowerW = 0;
  let unanswered = 0;

  function limitChangeW(last: Move, errorW: number, powerW: number): number {
    const { stillMs, resolutionWh } = meter.describeRegister();
    const lastChangeW = last.gridW - beforeW;
    beforeW = last.gridW;
    if (stillMs < POWER_WINDOW_MS / 2) answeredW = last.gridW;

    // A small move is lost among the loads.
    const firstW = MOVE_LIMIT.firstShare * home.batteryPowerW;
    const isAnswered =
      Math.abs(lastChangeW) < firstW / 3 || (powerW - lastPowerW) / lastChangeW >= ANSWER_SHARE;
    [lastPowerW, unanswered] = [powerW, isAnswered ? 0 : unanswered + 1];

    // A frozen meter, or one without an export register, would let the set-point run away.
    const mostUnansweredW = Math.max(UNANSWERED_W, (2 * resolutionWh * HOUR_MS) / POWER_WINDOW_MS);
    if (Math.sign(errorW) * (answeredW - last.gridW) > mostUnansweredW) return 0;

    // A battery that backs off slowly would make the others start against it.
    if (unanswered > 0 && errorW * last.gridW <= 0) return unanswered > 1 ? firstW / 2 : firstW;
    return Math.max(firstW, -Math.sign(errorW) * lastChangeW * MOVE_LIMIT.growth);
  }

  const start = (step: number, atMs: number, { plannedWh }: Leeway, gridW: number): Move => {
    [beforeW, answeredW] = [gridW, gridW];
    run.end();
    return { step, atMs, plannedWh, gridW, errorW: 0, lastedMoves: 0, boost: 1 };
  };

  return {
    isRunaway: run.isRunaway,
    /** A steady power, by default the plan's mean, plus a test pulse. */
    hold(step: number, atMs: number, leeway: Leeway, { pulseW, baseW, isTrusted }: Holding): Move {
      if (!isTrusted) followedFromMs = Number.POSITIVE_INFINITY;
      return start(step, atMs, leeway, (baseW ?? toWatts(leeway.plannedWh)) + pulseW);
    },
    follow(step: number, atMs: number, leeway: Leeway, last: Move | undefined): Move {
      const { plannedWh, share } = leeway;
      followedFromMs = last === undefined ? atMs : Math.min(followedFromMs, atMs);

      // An idle battery starts from its trades, which can become known late. A running one knows the present flow better.
      if (last?.step !== step || (last.gridW === 0 && last.plannedWh !== plannedWh)) {
        const gridW = last?.gridW && last.gridW * plannedWh >= 0 ? last.gridW : toWatts(plannedWh);
        return start(step, atMs, leeway, gridW);
      }

      // Shared energy is netted over a step, so the aim is a step in which the members' flows add up to nothing.
      const fromMs = Math.max(calendarMs(genesis, step), followedFromMs);
      const { powerW, energyWh } = measureMembers(meter, fromMs, findOffsetW());
      const missedW = (energyWh * HOUR_MS) / Math.max(CATCH_UP_MS, calendarMs(genesis, step + 1) - atMs);
      const mostMissedW = (CATCH_UP_SHARE * home.batteryPowerW) / share;
      const errorW = powerW + clamp(missedW, -mostMissedW, mostMissedW);
      run.record(last, errorW, powerW);

      const gain = GAIN * damp(atMs, errorW);
      const mostChangeW = limitChangeW(last, errorW, powerW);
      const idleW = toWatts(leeway.predictFlowWh(0));
      return { ...correctPower(last, { errorW, share, idleW, gain, mostChangeW }), atMs };
    },
  };
}

/** Whether the newest reading shows most of the effect of the last move. */
function isMoveDue({ meter }: ControlOptions, last: Move, { atMs, mayChange }: Moment, mode: Mode): boolean {
  if (!mayChange || atMs - last.atMs < POWER_WINDOW_MS) return false;
  return mode !== 'follow' || (meter.measure(atMs)?.atMs ?? last.atMs) - last.atMs >= POWER_WINDOW_MS / 2;
}

/** Remembers the narrowest bounds that were sent in each step. */
function createSentBounds() {
  const sent = createLru<number, BatteryGuide>(KEPT_STEPS);

  return {
    record(step: number, { floorWh, capWh }: SetPoint): void {
      const before = sent.get(step) ?? { floorWh, capWh };
      sent.set(step, { floorWh: Math.max(before.floorWh, floorWh), capWh: Math.min(before.capWh, capWh) });
    },
    findGuide(step: number, askedWh: number): BatteryGuide | null {
      const bounds = sent.get(step);
      return bounds ? { ...bounds, gridWh: askedWh } : null;
    },
  };
}

export function createMainMeterControl(options: ControlOptions): MainMeterControl {
  const { genesis, following, meter, home } = options;
  const netLoad = createNetLoad(genesis);
  const check = createMainMeterCheck(options);
  const mover = createMover(options, check.findOffsetW);
  const sentBounds = createSentBounds();
  let held: { move: Move; setPoint: SetPoint } | null = null;
  /** The latest set-point of the plan or from here. */
  let askedW = 0;
  let followedW: number | undefined;
  let known = { step: -1, share: 1 };

  function steer(step: number, moment: Moment): SetPoint | null {
    const { atMs, progress } = moment;
    const verdict = check.update({ atMs, askedW, share: known.share, isRunaway: mover.isRunaway() });
    const mode = meter.isSilent(atMs) ? 'plan' : verdict;

    // The plan would make up for the step's earlier moves with a peak, so it takes over only with the next step.
    const last = held?.move.step === step ? held : null;
    const isSteered = progress !== null && (mode !== 'plan' || last !== null);
    if (isSteered && last && !isMoveDue(options, last.move, moment, mode)) return last.setPoint;

    const needsLeeway = isSteered || known.step !== step;
    const leeway = needsLeeway && following.findLeeway(step, { netLoadWh: netLoad.estimateWh(step) });
    if (leeway) known = { step, share: leeway.share };
    if (!isSteered || !leeway) {
      following.follow(step, null);
      held = null;
      askedW = 0;
      return null;
    }

    const leftMs = calendarMs(genesis, step + 1) - atMs;
    const pulseSign = mode === 'test' || mode === 'nudge' ? findPulseSign(atMs) : 0;
    const holding = {
      pulseW: pulseSign * check.choosePulseW(home.batteryPowerW, leeway.share),
      isTrusted: mode !== 'plan' && check.findFault() === null,
      baseW: mode === 'nudge' ? followedW : undefined,
    };
    const move =
      mode === 'follow'
        ? mover.follow(step, atMs, leeway, held?.move)
        : mover.hold(step, atMs, leeway, holding);
    const measured = mode === 'follow' && meter.measure(atMs);
    const flows = measured ? { mainW: measured.powerW, lastW: askedW } : { mainW: 0, lastW: 0 };
    const paysW = limitPower(options, leeway, { ...progress, leftMs }, move.gridW);
    const gridW = limitToConnection(options, { ...flows, share: leeway.share }, paysW);
    following.follow(step, Math.round(progress.deliveredWh + (gridW * leftMs) / HOUR_MS));

    // At its own limit, a lasting error says nothing about the other batteries.
    const boost = Math.abs(gridW - move.gridW) < 1 ? move.boost : 1;
    const { floorWh = 0, capWh = home.batteryWh } = leeway.guideAt(Math.sign(gridW)) ?? {};
    held = { move: { ...move, gridW, boost }, setPoint: { floorWh, capWh, gridW } };
    askedW = gridW;
    if (mode === 'follow') followedW = gridW;
    sentBounds.record(step, held.setPoint);
    return held.setPoint;
  }

  return {
    steer,
    onHome: netLoad.record,
    onOwnReading: check.onOwnReading,
    onSettled: check.onSettled,
    findFault: check.findFault,
    findSentGuide: sentBounds.findGuide,
    limitPlan(setPoint) {
      askedW = limitToConnection(options, { share: known.share, mainW: 0, lastW: 0 }, setPoint.gridW);
      return { ...setPoint, gridW: askedW };
    },
  };
}
