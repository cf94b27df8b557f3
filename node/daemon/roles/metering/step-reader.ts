/** Reports the registers of a member's own meter to the chain, once for every step that has been delivered. */

import type { Core } from '../../../chain/core/node.ts';
import {
  calendarMs,
  calendarStepAt,
  connectionLimitWh,
  openSteps,
  readingWindow,
  stepAt,
  stepsPerDay,
} from '../../../chain/market/windows.ts';
import { createBody } from '../../../chain/protocol/codec.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import type { Genesis, TransactionBody } from '../../../chain/protocol/types.ts';
import { isPower, type MeterFormat, mappingOf } from '../../../home/metering/mappings.ts';
import { eachRegister, type StoredReading } from '../../../home/metering/reading.ts';
import type { Anchor, StepClose, Tracking } from '../../../home/metering/records.ts';
import type { Boundary } from '../../../home/metering/step-boundary.ts';
import { calendarText } from '../../../platform/time/local-time.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import {
  currentAnchor,
  isWithin,
  newAnchor,
  type SettledMeter,
  type StepContext,
  signedAnchor,
  startOfStep,
  toleranceMs,
} from './meter-anchor.ts';
import { openingRecord, recordedAnchor } from './meter-record.ts';
import type { Metering } from './metering.ts';

export interface StepReader {
  /** Call when the tip changes, since a step may have ended. */
  onTip(): void;
  /** Resolves when no step is being closed. */
  idle(): Promise<void>;
  /** Stops the reader without cancelling a close in progress. */
  stop(): void;
}

export interface StepReaderOptions {
  readonly genesis: Genesis;
  readonly account: number;
  readonly meterId: string;
  readonly metering: Pick<Metering, 'store' | 'gateway' | 'stepProblems'>;
  /** The settled registers as of the tip. */
  readonly settled: () => SettledMeter;
  readonly core: Pick<Core, 'clockMs'>;
  /** A member that joined later is metered from this step on. */
  readonly firstStep: number;
  /** Takes the body of the reading, to be signed by the meter's certified key. */
  readonly submitReading: (body: TransactionBody, close: StepClose) => void;
  /** Takes the body of the first meter record, to be signed by the account key. */
  readonly record?: (body: TransactionBody) => void;
  /** Receives store failures, and the reason when a step gets no reading although the meter publishes. */
  readonly onError: (error: unknown) => void;
}

function missingReadingError(
  { genesis, meter: { meterId }, step }: StepContext,
  latest: StoredReading | null,
): WattmeshError {
  const formatTime = (ms: number) => calendarText(ms, localeOf(genesis.policy).timeZone);
  const cause =
    latest === null
      ? 'none has been stored yet'
      : `the newest was measured at ${formatTime(latest.atMs)} and arrived at ${formatTime(latest.receivedMs)}`;

  return new WattmeshError({
    code: 'METER_STEP_UNREPORTED',
    message: `meter ${meterId} has no reading for the end of step ${step}: ${cause}`,
    remedy: "check the meter's connection and clock, and let it publish at least twice per step",
    details: { meterId, step, ...(latest && { atMs: latest.atMs, receivedMs: latest.receivedMs }) },
  });
}

function overConnectionError({ meter: { meterId }, settled, step }: StepContext): WattmeshError {
  return new WattmeshError({
    code: 'METER_OVER_CONNECTION',
    message: `by step ${step}, meter ${meterId} counted more energy than the registered connection of ${settled.connectionW} W carries; it is reported once enough steps have passed`,
    remedy: "check the unit in the meter's mapping, and that it measures this connection only",
    details: { meterId, step, connectionW: settled.connectionW },
  });
}

/** Whether a reading can close the step. A stale one must lie within it, or at its start after a run of substitutes. */
function isUsable({ genesis, store, meter, step }: StepContext, end: Boundary): boolean {
  if (end.basis !== 'stale') return true;
  const isUpToDate = store.lastClose(meter.meterId)?.step === step - 1;
  return end.before.atMs > calendarMs(genesis, step) + (isUpToDate ? toleranceMs(genesis) : 0);
}

/** The registers for the chain, which never fall; METER_OVER_CONNECTION if the chain would refuse them. */
function buildReport(context: StepContext, end: Boundary, anchor: Anchor, wasAnchored: boolean) {
  const { genesis, store, meter, settled, step } = context;
  const lastClose = store.lastClose(meter.meterId);
  const isPending = wasAnchored && lastClose !== null && lastClose.step >= settled.nextStep;
  const last = isPending ? { ...lastClose, nextStep: lastClose.step + 1 } : settled;
  const registers = eachRegister((name) => Math.max(last[name], end[name] + anchor[name]));

  const limitWh = connectionLimitWh(genesis, settled.connectionW) * (step + 1 - last.nextStep);
  if (!isWithin(last, registers, limitWh)) return overConnectionError(context);

  // A meter record publishes the offset, so the meter's signature still vouches for the shifted registers.
  const isPublished = anchor.tie !== undefined && isWithin(anchor.tie.offset, anchor, 0);
  const signed = eachRegister((name) => end.before[name] + (isPublished ? anchor[name] : 0));
  return { ...registers, anchor, attested: end.before.attested && isWithin(signed, registers, 0) };
}

/** The number of messages in one report: some devices send each counter on a topic of its own. */
function messagesPerReport(meter: MeterFormat, tracking: Tracking | null): number {
  const topics = new Set(mappingOf(meter).fields.flatMap((field) => (isPower(field) ? [] : [field.topic])));
  return Math.max(1, Math.min(topics.size, Object.keys(tracking?.state.counters ?? {}).length));
}

function selectAnchor(context: StepContext, current: Anchor | null, end: Boundary) {
  if (context.settled.record !== undefined) return recordedAnchor(context, current, end);
  return end.before.attested ? signedAnchor(context, current, end) : (current ?? newAnchor(context));
}

/** Submits the meter's opening registers, at every step until the chain has recorded them. */
function recordOpening(options: StepReaderOptions, { anchor }: StepClose): void {
  const { genesis, account, core } = options;
  const settled = options.settled();
  if (settled.record !== null || anchor?.tie === undefined) return;

  const step = openSteps(genesis, core.clockMs()).end - 1;
  const payload = openingRecord(settled, anchor.tie.offset);
  options.record?.(createBody({ kind: 'meter', step, account, sequence: 0, payload }));
}

/** Closes a step, or returns why it cannot. `wait`: try again later; null: nothing to report. */
async function tryClose(
  options: StepReaderOptions,
  step: number,
): Promise<StepClose | WattmeshError | 'wait' | null> {
  const { genesis, meterId } = options;
  const { store, gateway } = options.metering;
  const clockMs = options.core.clockMs();
  const settled = options.settled();
  const meter = gateway.meters.find((source) => source.meterId === meterId)!;
  const context = { genesis, store, meter, settled, step, limits: gateway.limitsOf(meter) };

  if (step < settled.nextStep) return null;
  if (step <= (store.lastClose(meterId)?.step ?? -1)) {
    const known = await store.closeOf(meterId, step);
    // A close without an anchor may hold a lifetime total.
    return known?.anchor === undefined || known.isSetAside ? null : known;
  }

  const { fromMs } = readingWindow(genesis, step);
  const { readingWindowMs } = genesis.params;
  const end = await startOfStep(context, step + 1);
  if (end === null || !isUsable(context, end)) return missingReadingError(context, store.latest(meterId));

  const canWait = clockMs < fromMs + readingWindowMs / 2;
  // Only the next whole report shows whether a device's newest value is a small spike.
  const needsReport = meter.map !== 'wattmesh' || end.basis === 'interpolated';
  if (needsReport && canWait && end.followers < messagesPerReport(meter, store.tracking(meterId)))
    return 'wait';

  const current = await currentAnchor(context, end.before.attested);
  // Until the previous step is settled, a reading from the member's former meter may still move the registers.
  const mayMove = settled.nextStep < step && clockMs < readingWindow(genesis, step - 1).untilMs;
  if (current === null && mayMove && canWait) return 'wait';

  const anchor = await selectAnchor(context, current, end);
  if (anchor instanceof WattmeshError) return anchor;
  const report = buildReport(context, end, anchor, current !== null);
  if (report instanceof WattmeshError) return report;

  const interval = { step, fromMs: calendarMs(genesis, step), untilMs: calendarMs(genesis, step + 1) };
  // The anchor is checked against the close that the chain settled last.
  return store.closeStep(meterId, { ...interval, report, keepFromStep: Math.max(0, settled.nextStep - 1) });
}

/** The READING transaction of a closed step; `attested`: the meter itself signed the registers. */
export function readingBody(account: number, close: StepClose): TransactionBody {
  const { step, telemetryRoot, attested } = close;
  const payload = {
    importRegisterWh: close.importWh,
    exportRegisterWh: close.exportWh,
    telemetryRoot,
    attested,
  };
  return createBody({ kind: 'reading', step, account, sequence: 0, payload });
}

/** The first step whose reading peers would not keep yet, with a step of margin for a reorganisation. */
function findFirstFutureStep({ genesis, core }: StepReaderOptions): number {
  return Math.max(0, stepAt(genesis, core.clockMs() + genesis.params.orderWindowMs) + 1);
}

/**
 * A node that mines alone with its clock ahead closes steps that have not happened, and these would block the real
 * ones. Returns the first step to set aside; null: none. The market clock alone proves nothing, as it also lags in a sync.
 * A close whose reading peers may still hold is kept, because the chain could settle that reading.
 */
function findMisdatedStep(options: StepReaderOptions): number | null {
  const { genesis, meterId, metering } = options;
  const close = metering.store.lastClose(meterId);
  const latest = metering.store.latest(meterId);
  if (close === null || latest === null) return null;

  const receivedStep = calendarStepAt(genesis, latest.receivedMs);

  // Clocks that are this far apart are not both right: the chain is syncing, or the node started with an old date.
  if (Math.abs(receivedStep - stepAt(genesis, options.core.clockMs())) > stepsPerDay(genesis)) return null;

  const isMisdated = close.step >= findFirstFutureStep(options) && close.step > receivedStep;
  return isMisdated ? Math.max(0, receivedStep, findFirstFutureStep(options) - 1) : null;
}

/**
 * Closes each step of a meter and reports its registers.
 *
 * A step is closed as soon as a reading from its end or later is on disk, at the latest in the middle of its reading
 * window. This is usually before the window opens, because the market clock lags by some blocks: the reading then waits
 * in every miner's mempool, and one block in the window is enough. Without a usable reading nothing is reported: the
 * chain substitutes an estimate and corrects it from a later reading. After an outage only the newest step is reported:
 * its registers include the energy of the earlier ones.
 */
export function createStepReader(options: StepReaderOptions): StepReader {
  const { genesis, account, meterId, core, firstStep } = options;
  const { store, stepProblems } = options.metering;
  const { orderWindowMs, readingWindowMs } = genesis.params;

  let reported = firstStep - 1;
  let closing: Promise<void> | null = null;
  let isStopped = false;

  async function close(step: number): Promise<void> {
    const result = await tryClose(options, step);
    if (result === 'wait' || isStopped) return;

    reported = Math.max(reported, step);
    if (result instanceof WattmeshError) {
      stepProblems.set(meterId, result);
      if ((store.latest(meterId)?.receivedMs ?? -1) >= calendarMs(genesis, step)) options.onError(result);
    } else if (result !== null) {
      stepProblems.delete(meterId);
      options.submitReading(readingBody(account, result), result);
      recordOpening(options, result);
    }
  }

  /** The step to close now; null: none yet. */
  function findDueStep(): number | null {
    const clockMs = core.clockMs();
    const latest = store.latest(meterId);
    const isCovered = (step: number) => latest !== null && latest.atMs >= calendarMs(genesis, step + 1);

    // In a rehearsal several reading windows are open at once; moving on early would abandon a step that is waiting.
    const oldestOpen = Math.max(reported + 1, stepAt(genesis, clockMs - readingWindowMs));
    const delivered = Math.min(oldestOpen, stepAt(genesis, clockMs) - 1);
    const { fromMs, untilMs } = readingWindow(genesis, delivered);
    if (delivered > reported && clockMs < untilMs) {
      return isCovered(delivered) || clockMs >= fromMs + readingWindowMs / 2 ? delivered : null;
    }

    const next = Math.max(delivered, reported) + 1;
    const isTaken = readingWindow(genesis, next).fromMs - clockMs <= orderWindowMs;
    return isTaken && isCovered(next) ? next : null;
  }

  function startDueTask(): Promise<void> | null {
    const misdated = findMisdatedStep(options);
    if (misdated !== null || reported >= findFirstFutureStep(options)) {
      reported = Math.min(reported, options.settled().nextStep - 1);
    }
    if (misdated !== null) return store.setClosesAside(meterId, misdated);

    const step = findDueStep();
    return step === null ? null : close(step);
  }

  function closeDueStep(): void {
    if (closing !== null || isStopped) return;
    const task = startDueTask();
    if (task === null) return;

    closing = task
      .catch((error: unknown) => {
        // Stopping may close the store while a read is in progress.
        if (!isStopped) options.onError(error);
      })
      .finally(() => {
        closing = null;
      });
  }

  const end = store.onStored((reading) => {
    if (reading.meterId === meterId) closeDueStep();
  });

  return {
    onTip: closeDueStep,
    idle: () => closing ?? Promise.resolve(),
    stop() {
      isStopped = true;
      end();
    },
  };
}
