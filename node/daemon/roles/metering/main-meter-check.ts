/**
 * Decides whether the main meter may be followed. Two settled steps that disagree prove a fault. A wrong response to the
 * battery's moves is only a suspicion, because the moves answer the loads; a test with pulses around the plan decides it.
 */

import { calendarMs, calendarStepAt } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { clamp } from '../../../chain/protocol/units.ts';
import type { ChainNews } from '../../../home/agent/interface.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import {
  type Balance,
  createMembersSum,
  createOffsetEstimate,
  explainMismatch,
  isBalanced,
  isMadeUp,
  readStepStart,
} from './main-meter-balance.ts';
import type { MainMeterFlow } from './main-meter-flow.ts';
import { createResponseWatch } from './main-meter-response.ts';
import type { MainMeterFault, MainMeterStep, StepLog } from './step-log.ts';

/** How much evidence starts a test during a runaway or otherwise, fails a test, confirms its finding, and clears the meter. */
const EVIDENCE = { runaway: 1, suspect: 5, faulty: 10, confirmed: 8, sound: -6 };
/** The response is watched over this time. */
const WATCH_MS = 12 * MINUTE_MS;
/** A test waits for the last moves to show, and ends early once it is decided. */
const TEST = { settleMs: 2 * MINUTE_MS, leastMs: 8 * MINUTE_MS, mostMs: 26 * MINUTE_MS };
/** A register that rests this long is tested. In units of 10 Wh, it may rest for an hour. */
const STILL_MS = 15 * MINUTE_MS;
/** The pause before a resting or faulty meter is tested again. It grows with the age of the fault. */
const TEST_PAUSE = { leastMs: 40 * MINUTE_MS, mostMs: 6 * HOUR_MS, ageShare: 0.125 };
/** A fault that returns must stay away for two hours, then three times as long each time, up to a day. */
const RELAPSE = { firstMs: 2 * HOUR_MS, factor: 3, forgottenMs: 3 * DAY_MS };
/** The size of a test pulse: a share of the battery's power, and a minimum. */
const PULSE = { leastShare: 0.025, mostShare: 0.15, leastW: 200 };
/** After a warning, all pulses add at most this share to the plan's peak. A battery's smaller pulse would not show. */
const PULSE_LIMIT = { peakShare: 0.18, leastW: 60 };
/** A late meter can show the battery's earlier moves for this long. */
const ECHO_MS = 22 * MINUTE_MS;
/** A step is settled within this many steps. */
const KEPT_STEPS = 8;

export interface CheckOptions {
  readonly genesis: Genesis;
  readonly meter: MainMeterFlow;
  /** The most that a member can draw or feed in, W; absent: unknown. */
  readonly findConnectionW?: ((member: number) => number) | undefined;
  /** Keeps the check's state over a restart; absent: it starts afresh. */
  readonly memory?: { readonly meterId: string; readonly log: StepLog<MainMeterStep> } | undefined;
}

/** What the battery does: follow the meter, pulse around its plan or its last set-point, or keep to its plan. */
export type Mode = 'follow' | 'test' | 'nudge' | 'plan';

interface Steering {
  readonly atMs: number;
  /** The set-point since the last update. */
  readonly askedW: number;
  /** The battery's part of the community's storage. */
  readonly share: number;
  /** Whether the set-point has moved further than the meter's flow explains. */
  readonly isRunaway: boolean;
}

interface Check extends CheckOptions, Pick<MainMeterStep, 'mismatch' | 'fault' | 'pastCauses' | 'resumedMs'> {
  readonly response: ReturnType<typeof createResponseWatch>;
  readonly starts: Map<number, MainMeterStep['start']>;
  nowMs: number;
  /** The start of the running test; null: none. */
  testMs: number | null;
  testMode: 'test' | 'nudge';
  /** How much the meter's power changed from minute to minute before the running test. */
  noiseW: number;
  /** If the running test repeats a failed one, what that found. */
  suspected: string | null;
  /** The end of the latest test. */
  testedMs: number;
  /** When the present fault was first observed, or else the start. */
  distrustedMs: number;
  /** The largest power, in either direction, that the meter has shown under the plan during the present fault. */
  planPeakW: number;
  /** Since the fault was last observed: the settled steps that agreed, and whether the meter has proven itself. */
  agreedSteps: number;
  isProven: boolean;
}

function save({ genesis, memory, starts, nowMs, mismatch, fault, pastCauses, resumedMs }: Check): void {
  const step = calendarStepAt(genesis, nowMs);
  const start = starts.get(step) ?? null;
  memory?.log.append(
    { step, meterId: memory.meterId, start, mismatch, fault, pastCauses, resumedMs },
    KEPT_STEPS,
  );
}

function restore(check: Check): void {
  const { genesis, memory, nowMs } = check;
  check.distrustedMs = nowMs;
  for (const entry of memory?.log.read(calendarStepAt(genesis, nowMs) + 1) ?? []) {
    const { step, meterId, start, ...state } = entry;
    if (meterId !== memory?.meterId) continue;

    if (start !== null) check.starts.set(step, start);
    Object.assign(check, state);
  }
}

/** Faults of one `kind` count as relapses. */
function distrust(check: Check, fault: Omit<MainMeterFault, 'atMs'>, kind = fault.cause): void {
  if (check.fault === null) {
    const isRecent = check.nowMs - check.resumedMs < RELAPSE.forgottenMs;
    check.pastCauses = [...(isRecent ? check.pastCauses.slice(-15) : []), kind];
    check.distrustedMs = check.nowMs;
  }

  if (check.fault === null || fault.cause === 'ratio' || fault.cause === 'coarse') check.planPeakW = 0;
  check.testMs = null;
  check.fault = { ...fault, atMs: check.nowMs };
  check.agreedSteps = 0;
  check.isProven = false;
  save(check);
}

/** Whether a settled step has disagreed, and none has agreed since. */
const isUnbalanced = ({ mismatch, agreedSteps }: Check): boolean => mismatch !== null && agreedSteps === 0;

function resumeIfCleared(check: Check): void {
  const { genesis, fault, pastCauses, agreedSteps } = check;
  if (fault === null || isUnbalanced(check) || check.meter.describeRegister().isCoarse) return;

  // Some faults show only at times, such as a missing PV plant or a missing export register.
  const relapses = pastCauses.filter((cause) => cause === pastCauses.at(-1)).length - 1;
  const neededMs = relapses === 0 ? 0 : Math.min(DAY_MS, RELAPSE.firstMs * RELAPSE.factor ** (relapses - 1));
  const agreedMs = agreedSteps * genesis.params.stepNominalMs;
  const isWaiting = check.mismatch === null ? check.nowMs - fault.atMs < neededMs : agreedMs < neededMs;
  if (isWaiting || !(check.isProven || agreedMs >= DAY_MS)) return;

  Object.assign(check, { fault: null, mismatch: null, resumedMs: check.nowMs });
  save(check);
}

/** A resting register may only mean a perfect balance, which a nudge keeps. */
function startTest(check: Check, mode: Check['testMode'] = 'test'): void {
  check.testMode = mode;
  if (check.testMs !== null) return;

  check.testMs = check.nowMs;
  check.suspected = null;
  check.noiseW = check.response.measureNoiseW(check.nowMs - WATCH_MS);
}

function noteAgreement(check: Check, { step, membersWh, toleranceWh }: Balance): void {
  const { genesis, fault } = check;
  // A test can have seen the fault after this step began.
  if (fault === null || (check.mismatch === null && calendarMs(genesis, step) < fault.atMs)) return;

  // Near zero, a reversed or frozen meter agrees too. A late one agrees at any flow, and so can one that seldom counts.
  const isCounting = check.meter.describeRegister().stillMs <= TEST.settleMs;
  check.isProven ||= Math.abs(membersWh) > 3 * toleranceWh && fault.cause !== 'delay' && isCounting;
  check.agreedSteps++;
  resumeIfCleared(check);
}

function noteMismatch(check: Check, balance: Balance): void {
  const { genesis, meter, fault, mismatch } = check;
  const startMs = calendarMs(genesis, balance.step);
  // The meter has been cleared since.
  if (startMs < check.resumedMs - TEST.mostMs) return;

  const before = mismatch && startMs - calendarMs(genesis, mismatch.step) <= DAY_MS ? mismatch : null;
  const explained = explainMismatch(before ?? balance, balance, {
    isStill: meter.describeRegister().stillMs >= STILL_MS,
    wasLate: fault?.cause === 'delay',
  });
  check.mismatch = balance;

  // Missing members explain any mismatch, so they do not replace a more exact cause.
  if (fault !== null) {
    const isVaguer = explained.cause === 'members' && !['members', 'frozen'].includes(fault.cause);
    distrust(check, isVaguer || fault.cause === 'coarse' ? fault : explained);
    return;
  }

  // One step can be a member's own fault, such as a new meter's first reading, or one that is a few minutes late.
  const isSlight = Math.abs(balance.mainWh - balance.membersWh) < 3 * balance.toleranceWh;
  const isExcused = before !== null && isSlight && isMadeUp(before, balance);
  const isRelapse = check.pastCauses.at(-1) === 'members' && startMs - check.resumedMs <= DAY_MS;
  if (isRelapse || (before !== null && !isExcused)) {
    distrust(check, explained, 'members');
    return;
  }

  if (isExcused) check.mismatch = null;
  startTest(check);
  save(check);
}

const findMostPulseW = ({ fault, planPeakW }: Check, share: number): number =>
  fault === null ? Number.POSITIVE_INFINITY : PULSE_LIMIT.peakShare * planPeakW * share;

function choosePulseW(check: Check, batteryPowerW: number, share: number): number {
  const leastW = Math.max(PULSE.leastW, PULSE.leastShare * batteryPowerW);
  if (check.fault !== null) return Math.min(leastW, findMostPulseW(check, share));

  // If the neighbours' loads drown the pulses, one of the many delays fits by chance, and a sound meter seems late.
  // The battery has made up to half of the noise itself.
  const loadsW = Math.max(0.5, 1 - share) * check.noiseW;
  return Math.max(leastW, Math.min(loadsW, PULSE.mostShare * batteryPowerW));
}

function continueTest(check: Check, testMs: number, share: number): void {
  const elapsedMs = check.nowMs - testMs;
  if (elapsedMs < TEST.leastMs) return;

  const response = check.response.judge('test', testMs + TEST.settleMs, share);
  const evidence = response?.faultEvidence ?? 0;
  const isFailed =
    evidence >= (response?.fault.evidence === check.suspected ? EVIDENCE.confirmed : EVIDENCE.faulty);
  if (!isFailed && evidence > EVIDENCE.sound && elapsedMs < TEST.mostMs) return;

  check.testMs = null;
  check.testedMs = check.nowMs;
  if (evidence <= EVIDENCE.sound) check.isProven = true;
  if (!response || !isFailed) return;

  // Among restless loads, a sound meter can fail by chance, but hardly twice with the same finding, such as one delay.
  // The battery stays near its plan during the repeat.
  if (check.fault === null && response.fault.evidence !== check.suspected) {
    startTest(check);
    check.suspected = response.fault.evidence;
    return;
  }

  // Among restless loads, late pulses can pass for reversed ones. A reversed meter shows in the settled steps.
  const isStillLate = check.fault?.cause === 'delay' && response.fault.cause === 'sign';
  distrust(check, isStillLate ? check.fault! : response.fault);
}

function watchResponse(check: Check, { share, isRunaway }: Steering): void {
  const { meter, nowMs, fault, testMs, testedMs } = check;
  const { isCoarse, resolutionWh, stillMs } = meter.describeRegister();
  const ageMs = fault === null ? 0 : nowMs - check.distrustedMs;
  const isTestDue =
    nowMs - testedMs >= clamp(TEST_PAUSE.ageShare * ageMs, TEST_PAUSE.leastMs, TEST_PAUSE.mostMs);

  if (isCoarse) {
    check.testMs = null;
    if (fault?.cause !== 'coarse')
      distrust(check, { cause: 'coarse', evidence: `its registers change by ${resolutionWh} Wh at a time` });
    check.agreedSteps = 0;
    check.isProven = false;
  } else if (testMs !== null) continueTest(check, testMs, share);
  else if (fault !== null) {
    if (nowMs - Math.max(testedMs, check.distrustedMs) >= ECHO_MS)
      check.planPeakW = Math.max(check.planPeakW, Math.abs(meter.measure(nowMs)?.powerW ?? 0));

    // Where the plan leaves no flow, following the meter would gain nothing, so the test can wait.
    const hasRoom = findMostPulseW(check, share) >= PULSE_LIMIT.leastW;
    if (isTestDue && hasRoom && !check.isProven && !isUnbalanced(check)) startTest(check);
  } else {
    const response = check.response.judge('watch', Math.max(testedMs, nowMs - WATCH_MS), share);
    const isSuspect = (response?.faultEvidence ?? 0) >= (isRunaway ? EVIDENCE.runaway : EVIDENCE.suspect);
    if (isSuspect) startTest(check);
    else if (stillMs >= (resolutionWh > 1 ? HOUR_MS : STILL_MS) && isTestDue) startTest(check, 'nudge');
  }

  resumeIfCleared(check);
}

function recordStepStart(check: Check): void {
  const { genesis, meter, starts } = check;
  const step = calendarStepAt(genesis, check.nowMs);
  const start = starts.has(step) ? null : readStepStart(genesis, meter, step);
  if (start === null) return;

  starts.set(step, start);
  for (const old of starts.keys()) if (old < step - KEPT_STEPS) starts.delete(old);
  save(check);
}

/** What was learnt under a clock that was ahead does not count. */
function forgetFuture(check: Check): void {
  const { genesis, nowMs, fault, mismatch, starts } = check;
  const step = calendarStepAt(genesis, nowMs);
  for (const later of starts.keys()) if (later > step) starts.delete(later);
  if (mismatch && mismatch.step > step) check.mismatch = null;
  if (fault) check.fault = { ...fault, atMs: Math.min(fault.atMs, nowMs) };

  check.testMs = null;
  check.testedMs = Math.min(check.testedMs, nowMs);
  check.resumedMs = Math.min(check.resumedMs, nowMs);
}

export function createMainMeterCheck(options: CheckOptions) {
  const { genesis, meter, findConnectionW = () => Number.POSITIVE_INFINITY } = options;
  const sumMembers = createMembersSum(genesis, findConnectionW);
  const offset = createOffsetEstimate(genesis);
  const check: Check = {
    ...options,
    response: createResponseWatch(genesis, meter),
    starts: new Map(),
    ...{ mismatch: null, fault: null, pastCauses: [], resumedMs: 0, agreedSteps: 0, isProven: false },
    ...{
      nowMs: Number.NaN,
      distrustedMs: 0,
      planPeakW: 0,
      noiseW: 0,
      suspected: null,
      testMs: null,
      testMode: 'test' as const,
      testedMs: Number.NEGATIVE_INFINITY,
    },
  };
  let settledStep = -1;

  return {
    onOwnReading: check.response.onOwnReading,
    choosePulseW: (batteryPowerW: number, share: number): number => choosePulseW(check, batteryPowerW, share),
    findOffsetW: offset.findW,
    findFault: (): MainMeterFault | null => check.fault,
    update(steering: Steering): Mode {
      const { atMs, askedW } = steering;
      const lastMs = check.nowMs;
      check.nowMs = atMs;
      if (Number.isNaN(lastMs)) restore(check);
      else if (atMs < lastMs - MINUTE_MS) forgetFuture(check);

      recordStepStart(check);
      if (check.response.update(atMs, askedW)) watchResponse(check, steering);

      if (check.testMs !== null) return check.fault === null ? check.testMode : 'test';
      return check.fault === null ? 'follow' : 'plan';
    },
    onSettled(lines: ChainNews['settled']): void {
      for (const step of new Set(lines.map((line) => line.step))) {
        // A reorganisation settles a step again.
        if (step <= settledStep) continue;
        settledStep = step;

        const members = sumMembers(lines.filter((line) => line.step === step));
        const start = check.starts.get(step);
        const end = check.starts.get(step + 1);
        if (!start || !end || step === check.mismatch?.step) continue;

        const toleranceWh = members.toleranceWh + start.slackWh + end.slackWh;
        const balance = { step, mainWh: end.netWh - start.netWh, membersWh: members.membersWh, toleranceWh };

        // An incomplete sum can contradict the meter, but is too loose to clear it.
        if (!isBalanced(balance)) noteMismatch(check, balance);
        else if (members.isComplete) {
          offset.learn(balance);
          noteAgreement(check, balance);
        }
      }
    },
  };
}
