/**
 * Delivery progress of a step's trade: metered up to the registers' last change, and since then taken from the meter's
 * power, or else assumed as requested.
 */
import { calendarMs, calendarStepAt } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import {
  createDelayEstimate,
  createPowerCheck,
  createRegisterChanges,
  type MeterMessage,
  type RegisterChange,
} from './measurements.ts';

/** Covers meters that report hourly. */
const MAX_READING_AGE_MS = HOUR_MS + 5 * MINUTE_MS;
/** Time constant of the mean error. */
const ERROR_MEMORY_MS = 15 * MINUTE_MS;
/** A sample of power stands for at most this long. */
const MAX_POWER_GAP_MS = 90_000;
/** A difference that arose over a longer time, and partly in an earlier step, is not made up in this one. */
const MAX_SPREAD_MS = 10 * MINUTE_MS;
/** Without a set-point the flow is unknown. Beyond this share of such time, it explains any difference. */
const MAX_IDLE_SHARE = 0.25;

/** Energies and powers are import minus export. */
export interface Progress {
  readonly deliveredWh: number;
  /** The part of the step, 0..1, that passed before the node started to follow the meter. */
  readonly unseenShare: number;
  /** How far the meter recently ran above the set-point, as when a load exceeds the battery's power. */
  readonly errorW: number;
  /** Whether the registers are late, or may be. */
  readonly seemsLate: boolean;
}

/** The recent set-points; each holds until the next. */
function createRequests(keptMs: number) {
  let requests: { fromMs: number; gridW: number }[] = [];

  const integrate = (fromMs: number, untilMs: number, weigh: (gridW: number) => number): number =>
    requests.reduce((sum, request, i) => {
      const endMs = Math.min(untilMs, requests[i + 1]?.fromMs ?? untilMs);
      return sum + weigh(request.gridW) * Math.max(0, endMs - Math.max(request.fromMs, fromMs));
    }, 0);

  return {
    add(fromMs: number, gridW: number): void {
      const isRecent = (i: number) => (requests[i + 1]?.fromMs ?? fromMs) >= fromMs - keptMs;
      requests = [...requests.filter((_, i) => isRecent(i)), { fromMs, gridW }];
    },
    latestW: (): number => requests.at(-1)?.gridW ?? 0,
    sumWh: (fromMs: number, untilMs: number): number => integrate(fromMs, untilMs, (w) => w) / HOUR_MS,
    sumSteeredMs: (fromMs: number, untilMs: number): number =>
      integrate(fromMs, untilMs, (gridW) => (gridW === 0 ? 0 : 1)),
  };
}

type Requests = ReturnType<typeof createRequests>;

/** What was assumed since the registers last changed. */
const openSpan = (fromMs: number) => ({ fromMs, askedWh: 0, assumedWh: 0, steeredMs: 0, hasPower: false });

/** The energy of the newest message's step, up to that message. */
class StepEnergy {
  atMs: number;
  deliveredWh = 0;
  errorW = 0;
  readonly #requests: Requests;
  readonly #registers: ReturnType<typeof createRegisterChanges>;
  readonly #checkPower = createPowerCheck();
  #span: ReturnType<typeof openSpan>;
  /** What the newest value of power has added to the requested energy, in this step and in the span. */
  #unconfirmed = { stepWh: 0, spanWh: 0 };

  constructor(first: MeterMessage, requests: Requests) {
    this.atMs = first.atMs;
    this.#requests = requests;
    this.#registers = createRegisterChanges(first);
    this.#span = openSpan(first.atMs);
  }

  read(message: MeterMessage, stepStartMs: number): void {
    if (this.atMs < stepStartMs) {
      this.deliveredWh = 0;
      this.#unconfirmed.stepWh = 0;
    }

    const change = this.#registers.read(message);
    const powerW = this.#choosePower(message);
    // Registers that change with every message are better than samples of power.
    const isMetered = change !== null && !this.#span.hasPower;
    this.#assume(message.atMs, stepStartMs, isMetered ? null : powerW);

    if (change !== null) this.#correct(change, stepStartMs);
  }

  /** Null: the message has no usable power. */
  #choosePower({ atMs, powerW }: MeterMessage): number | null {
    if (powerW === undefined) return null;

    const verdict = this.#checkPower(atMs, powerW, this.#requests.latestW());
    if (verdict === 'frozen') {
      this.deliveredWh -= this.#unconfirmed.stepWh;
      this.#span.assumedWh -= this.#unconfirmed.spanWh;
    }
    if (verdict !== 'repeated') this.#unconfirmed = { stepWh: 0, spanWh: 0 };

    const isUsable = (verdict === 'new' || verdict === 'repeated') && atMs - this.atMs <= MAX_POWER_GAP_MS;
    return isUsable ? powerW : null;
  }

  #learnError(ms: number, latestW: number): void {
    this.errorW += (latestW - this.errorW) * Math.min(1, ms / ERROR_MEMORY_MS);
  }

  /** Advances to `untilMs` at the given power, or else at the requested one with its usual error. */
  #assume(untilMs: number, stepStartMs: number, powerW: number | null): void {
    const fromMs = this.atMs;
    const span = this.#span;
    const requests = this.#requests;
    const ms = untilMs - fromMs;
    if (ms === 0) return;

    const askedWh = requests.sumWh(fromMs, untilMs);
    const usualW = askedWh === 0 ? 0 : this.errorW;
    const excessW = powerW === null ? usualW : powerW - (askedWh * HOUR_MS) / ms;
    const inStepFromMs = Math.max(fromMs, stepStartMs);
    const excessWh = (excessW * ms) / HOUR_MS;
    const stepExcessWh = (excessW * (untilMs - inStepFromMs)) / HOUR_MS;

    this.atMs = untilMs;
    this.deliveredWh += requests.sumWh(inStepFromMs, untilMs) + stepExcessWh;
    span.askedWh += askedWh;
    span.assumedWh += askedWh + excessWh;
    span.steeredMs += requests.sumSteeredMs(fromMs, untilMs);

    if (powerW !== null) {
      span.hasPower = true;
      this.#unconfirmed.stepWh += stepExcessWh;
      this.#unconfirmed.spanWh += excessWh;
      this.#learnError(ms, askedWh === 0 ? 0 : excessW);
    } else if (fromMs > span.fromMs && this.#registers.isOverdue(span.assumedWh)) {
      // Nothing confirms the error any more.
      this.#learnError(ms, 0);
    }
  }

  /** Spreads the difference between the registers and the assumption over the time since their last change. */
  #correct({ netWh, toleranceWh }: RegisterChange, stepStartMs: number): void {
    const { fromMs, askedWh, assumedWh, steeredMs, hasPower } = this.#span;
    const ms = this.atMs - fromMs;
    this.#span = openSpan(this.atMs);
    this.#unconfirmed = { stepWh: 0, spanWh: 0 };

    const differenceWh = netWh - assumedWh;
    const provenWh = Math.sign(differenceWh) * Math.max(0, Math.abs(differenceWh) - toleranceWh);
    const isAcrossSteps = fromMs < stepStartMs;
    const wasIdle = isAcrossSteps && ms > MINUTE_MS && steeredMs < (1 - MAX_IDLE_SHARE) * ms;
    if (!isAcrossSteps) this.deliveredWh += provenWh;
    else if (!wasIdle && ms <= MAX_SPREAD_MS) this.deliveredWh += (provenWh * (this.atMs - stepStartMs)) / ms;

    if (ms === 0 || hasPower) return;
    const isUnknown = askedWh === 0 || wasIdle;
    this.#learnError(ms, isUnknown ? 0 : ((assumedWh + provenWh - askedWh) * HOUR_MS) / ms);
  }
}

export function createTradeProgress(genesis: Genesis) {
  const { stepNominalMs } = genesis.params;
  const stepOf = (atMs: number) => calendarStepAt(genesis, atMs);
  const requests = createRequests(MAX_READING_AGE_MS + stepNominalMs);
  let meter: StepEnergy | null = null;
  let delay: ReturnType<typeof createDelayEstimate>;
  let firstMs = 0;
  let newestMs = 0;
  let delayMs = 0;

  return {
    stepOf,
    requestedWh: requests.sumWh,
    request: requests.add,
    read(message: MeterMessage): void {
      if (meter === null) {
        firstMs = message.atMs;
        newestMs = message.atMs;
        meter = new StepEnergy(message, requests);
        delay = createDelayEstimate(message, requests.sumWh);
        return;
      }
      if (message.atMs < newestMs) return;

      newestMs = message.atMs;
      const before = delayMs;
      delayMs = delay.learnMs(message);
      const measured = { ...message, atMs: message.atMs - delayMs };
      const stepStartMs = calendarMs(genesis, stepOf(measured.atMs));

      if (delayMs === before) meter.read(measured, stepStartMs);
      else {
        // What was counted with the wrong delay is replaced by what was requested.
        meter = new StepEnergy(measured, requests);
        meter.deliveredWh = requests.sumWh(stepStartMs, measured.atMs);
      }
    },
    /** Null: the meter is silent. */
    at(step: number, nowMs: number): Progress | null {
      if (meter === null || nowMs - newestMs > MAX_READING_AGE_MS) return null;

      const { errorW } = meter;
      const meteredWh = stepOf(meter.atMs) === step ? meter.deliveredWh : 0;
      const sinceMs = Math.max(meter.atMs, calendarMs(genesis, step));
      const askedWh = requests.sumWh(sinceMs, nowMs);
      const errorWh = askedWh === 0 ? 0 : (errorW * (nowMs - sinceMs)) / HOUR_MS;

      const unseenShare = Math.max(0, firstMs - calendarMs(genesis, step)) / stepNominalMs;
      return {
        deliveredWh: meteredWh + askedWh + errorWh,
        unseenShare,
        errorW,
        seemsLate: delay.seemsLate(),
      };
    },
  };
}
