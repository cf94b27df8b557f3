/** Maps a meter's registers to the chain's, so that only energy since the meter was connected is billed. */

import { calendarMs, connectionLimitWh, readingWindow, trueUpEndMs } from '../../../chain/market/windows.ts';
import type { MeterRecord } from '../../../chain/protocol/membership.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { rulesOfState, rulesOfStep } from '../../../chain/protocol/versions.ts';
import {
  IMPLAUSIBLE_SLACK_WH,
  isRunning,
  type Limits,
  observe,
  openCounter,
} from '../../../home/metering/counter.ts';
import type { MeterSource } from '../../../home/metering/meter-source.ts';
import {
  eachRegister,
  REGISTERS,
  type Registers,
  type StoredReading,
} from '../../../home/metering/reading.ts';
import type { ReadingStore } from '../../../home/metering/reading-store.ts';
import type { Anchor } from '../../../home/metering/records.ts';
import { type Boundary, boundaryAt, type ReadingHistory } from '../../../home/metering/step-boundary.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

/** The registers that the chain settled last. */
export interface SettledMeter extends Registers {
  /** The first step that they do not cover. */
  readonly nextStep: number;
  /** Energy billed by substitution since then. */
  readonly substitutedWh: number;
  /** Connection limit; the chain rejects readings that imply more power. */
  readonly connectionW: number;
  /** Null: none yet. Absent: the chain keeps no record of this meter. */
  readonly record?: MeterRecord | null;
  /** Whether a reading of `step` refunds substitutes only within the true-up period. */
  trueUpExpires(step: number): boolean;
}

export function settledMeter(state: StateStore, account: number): SettledMeter {
  const { importRegisterWh, exportRegisterWh, nextMeteredStep, substitutedWh } = state.account(account);
  return {
    importWh: importRegisterWh,
    exportWh: exportRegisterWh,
    nextStep: nextMeteredStep,
    substitutedWh,
    connectionW: state.member(account).connectionW,
    ...(rulesOfState(state).hasMembership && {
      record: state.meterRecords().find(({ member }) => member === account) ?? null,
    }),
    trueUpExpires: (step) => rulesOfStep(state, step).trueUpExpires,
  };
}

export interface StepContext {
  readonly genesis: Genesis;
  readonly store: ReadingHistory & Pick<ReadingStore, 'lastClose' | 'closeOf' | 'tracking'>;
  readonly meter: MeterSource;
  readonly limits: Limits;
  readonly settled: SettledMeter;
  /** The step being closed. */
  readonly step: number;
}

/** A reading in the last tenth of a step counts as the reading at its end. */
export const toleranceMs = (genesis: Pick<Genesis, 'params'>): number => genesis.params.stepNominalMs / 10;

export function startOfStep(
  { genesis, store, meter, limits }: StepContext,
  step: number,
): Promise<Boundary | null> {
  return boundaryAt(store, {
    meterId: meter.meterId,
    atMs: calendarMs(genesis, step),
    toleranceMs: toleranceMs(genesis),
    // On an accelerated calendar, a second of wall time can span several reports.
    burstMs: Math.min(limits.burstMs, toleranceMs(genesis) / 10),
  });
}

/** Whether neither register falls, nor rises by more than `limitWh`. */
export function isWithin(from: Registers, to: Registers, limitWh: number): boolean {
  return REGISTERS.every((name) => to[name] >= from[name] && to[name] - from[name] <= limitWh);
}

async function firstReading({ store, meter }: StepContext): Promise<StoredReading | null> {
  for await (const reading of store.readings(meter.meterId, { after: -1 })) return reading;
  return null;
}

/** The sum of impossible jumps after a reading. Signed readings and those of earlier versions were stored unfiltered. */
async function sumJumpsSince(
  { store, meter, limits }: StepContext,
  start: StoredReading,
): Promise<Registers> {
  const point = (reading: StoredReading, name: keyof Registers) => ({
    valueWh: reading[name],
    // A stored reading's own time has been checked, so it counts however long the reading was queued.
    receivedMs: Math.min(reading.receivedMs, reading.atMs),
    clockMs: reading.atMs,
  });

  let counters = eachRegister((name) => openCounter(point(start, name)));
  let last = start;
  for await (const reading of store.readings(meter.meterId, { after: start.sequence })) {
    const trustsZero = reading.attested || Object.values(counters).some(isRunning);
    counters = eachRegister(
      (name) => observe(counters[name], point(reading, name), { ...limits, trustsZero }).counter,
    );
    last = reading;
  }

  return eachRegister((name) => Math.max(0, last[name] - start[name] - counters[name].series.totalWh));
}

/** Whether the member's connection could have carried the difference between the chain and a reading. */
function couldFollow({ genesis, settled }: StepContext, reading: StoredReading): boolean {
  const steps = Math.ceil(
    (reading.atMs - calendarMs(genesis, settled.nextStep)) / genesis.params.stepNominalMs,
  );
  return isWithin(settled, reading, connectionLimitWh(genesis, settled.connectionW) * Math.max(1, steps));
}

/** Whether the chain's registers are those that this store reported. */
async function isSettledFromHere({ store, meter, settled }: StepContext): Promise<boolean> {
  const close = settled.nextStep === 0 ? null : await store.closeOf(meter.meterId, settled.nextStep - 1);
  return close !== null && !close.isSetAside && isWithin(close, settled, 0);
}

/**
 * The anchor of the last close; null if there is none, or if another source has changed the chain's registers since.
 */
export async function currentAnchor(context: StepContext, isSigned: boolean): Promise<Anchor | null> {
  const { anchor, attested } = context.store.lastClose(context.meter.meterId) ?? {};
  // Signed readings since that close may hold a jump, which only a new anchor leaves out.
  if (anchor === undefined || (attested && !isSigned)) return null;
  return context.settled.nextStep <= anchor.fromStep || (await isSettledFromHere(context)) ? anchor : null;
}

/**
 * Anchors unsigned readings: the chain's registers correspond to the meter's at the start of the first unmetered step,
 * or at its first reading if that is later. Needs at least one stored reading.
 */
export async function newAnchor(context: StepContext): Promise<Anchor> {
  const { genesis, meter, settled, step } = context;

  // Substitutes past the true-up period are never refunded, so their steps must not be billed again.
  const isBilled =
    settled.substitutedWh > 0 &&
    settled.trueUpExpires(step) &&
    readingWindow(genesis, step).untilMs >= trueUpEndMs(genesis, settled.nextStep);
  const boundary = await startOfStep(context, isBilled ? step : settled.nextStep);
  const start = boundary?.before ?? (await firstReading(context))!;

  // Configured offsets declare that the meter continues the chain's registers.
  const isAligned = meter.importOffsetWh > 0 || meter.exportOffsetWh > 0 || meter.isFeeder === true;
  const jumps = await sumJumpsSince(context, start);
  // An interpolated boundary could include part of a jump.
  const own = boundary === null || jumps.importWh + jumps.exportWh > 0 ? start : boundary;

  const base = isAligned && !isBilled && couldFollow(context, start) ? settled : own;
  return { ...eachRegister((name) => settled[name] - base[name] - jumps[name]), fromStep: settled.nextStep };
}

/** Whether signed registers, which go to the chain unchanged, are free of energy from before the connection. */
async function continuesChain(context: StepContext, isAnchored: boolean): Promise<boolean> {
  const { store, meter, settled, step } = context;
  const lastClose = store.lastClose(meter.meterId);
  if (isAnchored && lastClose?.step === step - 1) return true;

  const isKnown = isAnchored || (await isSettledFromHere(context));
  const boundary = await startOfStep(context, settled.nextStep);
  const start = boundary?.before ?? (await firstReading(context))!;
  const jumps = await sumJumpsSince(context, start);
  if (jumps.importWh > 0 || jumps.exportWh > 0) return false;
  if (isKnown) return true;

  const isUnmetered = settled.importWh === 0 && settled.exportWh === 0;
  if (isUnmetered && meter.hasOwnKey)
    return isWithin(settled, (await firstReading(context))!, IMPLAUSIBLE_SLACK_WH);

  // Only the excess matters here: a store restored from a backup starts below the chain.
  const opening = isUnmetered ? (await firstReading(context))! : start;
  return couldFollow(context, {
    ...opening,
    ...eachRegister((name) => Math.max(opening[name], settled[name])),
  });
}

/** The anchor for a signed reading, or METER_OPENING_REGISTER. */
export async function signedAnchor(
  context: StepContext,
  current: Anchor | null,
  shown: Registers,
): Promise<Anchor | WattmeshError> {
  const { settled, step } = context;
  const { meterId } = context.meter;

  const anchor = current ?? { importWh: 0, exportWh: 0, fromStep: settled.nextStep };
  const isBelow = REGISTERS.some((name) => shown[name] + anchor[name] < settled[name]);
  if (!isBelow && (await continuesChain(context, current !== null))) return anchor;

  return new WattmeshError({
    code: 'METER_OPENING_REGISTER',
    message: `meter ${meterId} signs registers (import ${shown.importWh} Wh, export ${shown.exportWh} Wh) that do not continue the chain's (${settled.importWh} Wh, ${settled.exportWh} Wh), so its readings are not reported`,
    remedy:
      'upgrade the chain to protocol 6, or let the meter publish without a signature, so that the node counts from the connection; if it shows less than the chain, set importOffsetWh and exportOffsetWh',
    details: { meterId, step },
  });
}
