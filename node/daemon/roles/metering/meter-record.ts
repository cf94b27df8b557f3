/** Keeps a meter's anchor in sync with its on-chain record of closing and opening registers. */
import { calendarMs, connectionLimitWh, stepsPerDay } from '../../../chain/market/windows.ts';
import type { MeterChange } from '../../../chain/protocol/membership.ts';
import { IMPLAUSIBLE_SLACK_WH } from '../../../home/metering/counter.ts';
import { eachRegister, REGISTERS, type Registers } from '../../../home/metering/reading.ts';
import type { Anchor } from '../../../home/metering/records.ts';
import { displayedRegisters } from '../../../home/metering/registers.ts';
import type { Boundary } from '../../../home/metering/step-boundary.ts';
import { isWithin, newAnchor, type StepContext, signedAnchor } from './meter-anchor.ts';

export const NO_ENERGY: Registers = { importWh: 0, exportWh: 0 };

/** Chain registers minus the physical meter's. */
export const offsetOf = ({ base, opening }: MeterChange): Registers =>
  eachRegister((name) => base[name] - opening[name]);

export const isReplacement = ({ closing }: MeterChange): boolean => !isWithin(NO_ENERGY, closing, 0);

export const followsRecord = (anchor: Anchor | undefined, record: MeterChange): boolean =>
  anchor?.tie !== undefined && isWithin(anchor.tie.offset, offsetOf(record), 0);

/** A member's first record: the meter's values at the registers settled so far. */
export function openingRecord(settled: Registers, offset: Registers): MeterChange {
  const base = eachRegister((name) => Math.max(settled[name], offset[name]));
  return { closing: NO_ENERGY, opening: eachRegister((name) => base[name] - offset[name]), base };
}

/** Stored registers minus the physical meter's; null while a counter's newest value is in doubt. */
function storeOffset({ store, meter }: StepContext, end: Boundary): Registers | null {
  if (end.before.attested) return { importWh: meter.importOffsetWh, exportWh: meter.exportOffsetWh };

  const state = store.tracking(meter.meterId)?.state;
  const displayed = state && displayedRegisters(state);
  if (!displayed) return null;

  const cancelledWh = state.netting?.mark.cancelledWh ?? 0;
  return eachRegister((name) => state[name] - cancelledWh - displayed[name]);
}

/** A device that counts per phase runs ahead of the chain by the energy netted so far, in both registers alike. */
function nettedShift({ store, meter }: StepContext, shift: Registers): Registers {
  if (meter.netPhases === false || store.tracking(meter.meterId)?.state.netting === undefined) return shift;
  const cancelledWh = Math.max(0, Math.min(shift.importWh, shift.exportWh));
  return eachRegister((name) => shift[name] - cancelledWh);
}

/** The anchor without a record: only energy that the gateway has seen flow. */
async function countedAnchor(context: StepContext, current: Anchor | null, end: Boundary): Promise<Anchor> {
  if (!end.before.attested || (current === null && context.meter.hasOwnKey))
    return current ?? newAnchor(context);
  const anchor = await signedAnchor(context, current, end);
  return anchor instanceof Error ? { ...current, ...(await newAnchor(context)) } : anchor;
}

/** The part of the jump from the closing to the opening register that the gateway may have counted as consumption. */
function overcountWh(record: MeterChange, name: keyof Registers, limitWh: number): number {
  if (!isReplacement(record)) return limitWh;
  const closing = record.closing[name];
  const opening = record.opening[name];
  const jumpWh = opening >= closing ? opening - closing : opening;
  return jumpWh <= limitWh ? jumpWh : 0;
}

/**
 * The anchor on a chain with meter records. A record is applied once, and only if the meter's values fit it; the
 * gateway handles later resets of the device.
 */
export async function recordedAnchor(
  context: StepContext,
  current: Anchor | null,
  end: Boundary,
): Promise<Anchor> {
  const { genesis, meter, settled, step } = context;
  const { record } = settled;
  const counted = await countedAnchor(context, current, end);
  const stored = storeOffset(context, end);
  if (stored === null) return counted;

  if (!record) {
    const offset = eachRegister((name) => counted[name] + stored[name]);
    const isSimulated = end.before.attested && !meter.hasOwnKey && isWithin(NO_ENERGY, offset, 0);
    return isSimulated ? counted : { ...counted, tie: { offset, shift: NO_ENERGY } };
  }

  if (followsRecord(counted, record) || end.before.receivedMs < calendarMs(genesis, record.fromStep))
    return counted;

  const offset = offsetOf(record);
  const shift = nettedShift(
    context,
    eachRegister((name) => offset[name] - stored[name] - counted[name]),
  );
  const tied = eachRegister((name) => counted[name] + shift[name]);

  const stepWh = connectionLimitWh(genesis, settled.connectionW);
  // Without a previous anchor the record may describe an earlier device, so allow only for the unmetered steps.
  const slackWh = current === null ? 0 : stepWh * stepsPerDay(genesis);
  const fits = REGISTERS.every((name) => {
    const reversibleWh = overcountWh(record, name, slackWh) + Math.max(0, counted.tie?.shift[name] ?? 0);
    return (
      shift[name] >= -reversibleWh - IMPLAUSIBLE_SLACK_WH &&
      shift[name] <= slackWh + stepWh * (step + 1 - settled.nextStep)
    );
  });
  if (fits) return { ...counted, ...tied, tie: { offset, shift } };

  const isOutdated = current === null && record.fromStep < settled.nextStep;
  return isOutdated ? { ...counted, tie: { offset, shift: NO_ENERGY } } : counted;
}
