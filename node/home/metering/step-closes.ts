/** Closes a step: the registers that it reports, and the raw telemetry that it commits to. */
import type { Op } from './group-commit.ts';
import type { StoredReading } from './reading.ts';
import {
  decodeReading,
  decodeStep,
  encodeStep,
  MAX_STEP,
  readingKey,
  readingsEnd,
  type StepClose,
  setAsideKey,
  stepKey,
} from './records.ts';
import { findLastClose, findReading, type MeterState, type StoreParts } from './store-parts.ts';
import { telemetryRoot } from './telemetry-root.ts';

/** A market step in the calendar of the readings' times. */
export interface StepInterval {
  readonly step: number;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Closes of earlier steps are deleted once their readings are; default: none is. */
  readonly keepFromStep?: number;
  /** Values reported to the chain; default: the last reading's own registers. */
  readonly report?: Pick<StepClose, 'importWh' | 'exportWh' | 'attested' | 'anchor'>;
}

/** The reading of the highest sequence measured at or before an instant; null: none. */
export async function readingAt(
  parts: StoreParts,
  meterId: string,
  atMs: number,
): Promise<StoredReading | null> {
  const { latest } = parts.stateOf(meterId);
  if (latest === null || latest.atMs <= atMs) return latest;
  const below = { lt: readingKey(meterId, latest.sequence) };
  return findReading(parts, meterId, below, (reading) => reading.atMs <= atMs);
}

/** Readings with after < sequence <= through, ascending; damaged records are left out. */
export async function* readingsBetween(
  parts: StoreParts,
  meterId: string,
  range: { after: number; through?: number },
): AsyncGenerator<StoredReading> {
  const { after, through } = range;
  if (through !== undefined && through <= after) return;
  const lte = through === undefined ? readingsEnd(meterId) : readingKey(meterId, through);
  for await (const [key, bytes] of parts.db.iterator({ gte: readingKey(meterId, after + 1), lte })) {
    const reading = decodeReading(meterId, key, bytes);
    if (reading !== null) yield reading;
  }
}

/** The readings covered by a close's root, in leaf order; excludes those stored after the close. */
export async function telemetryOf(parts: StoreParts, close: StepClose): Promise<StoredReading[]> {
  const found: StoredReading[] = [];
  const range = { after: close.afterSequence, through: close.sequence };
  for await (const reading of readingsBetween(parts, close.meterId, range)) {
    if (reading.storedIndex <= close.throughIndex) found.push(reading);
  }
  return found;
}

/** The step's close, or else the first one that was set aside. */
export async function closeOf(parts: StoreParts, meterId: string, step: number): Promise<StepClose | null> {
  const key = stepKey(meterId, step);
  const close = decodeStep(key, await parts.db.get(key));
  if (close !== null) return close;

  const range = { gte: setAsideKey(meterId, step), lt: setAsideKey(meterId, step + 1), limit: 1 };
  const [entry] = await parts.db.iterator(range).all();
  return entry === undefined ? null : decodeStep(...entry);
}

/** Maximum old closes deleted with each new one; clears a year's backlog within two days. */
const EXPIRED_AT_ONCE = 256;

async function expiredCloses(parts: StoreParts, meterId: string, keepFromStep: number): Promise<Op[]> {
  const { prunedThrough } = parts.stateOf(meterId);
  const ops: Op[] = [];
  for (const keyOf of prunedThrough < 0 ? [stepKey] : [stepKey, setAsideKey]) {
    const range = { gte: keyOf(meterId, 0), lt: keyOf(meterId, keepFromStep), limit: EXPIRED_AT_ONCE };
    for await (const [key, bytes] of parts.db.iterator(range)) {
      if ((decodeStep(key, bytes)?.sequence ?? -1) > prunedThrough) break;
      ops.push({ type: 'del', key });
    }
  }
  return ops;
}

/**
 * Sets aside the closes of a step and of all later ones; their readings count for the next close. They are not deleted,
 * because a clock that was ahead cannot be told from one that is now behind, and the chain may have settled them.
 */
export async function setClosesAside(parts: StoreParts, meterId: string, fromStep: number): Promise<void> {
  const range = { gte: stepKey(meterId, fromStep), lte: stepKey(meterId, MAX_STEP) };
  const entries = await parts.db.iterator(range).all();
  const ops = entries.flatMap(([key, bytes]): Op[] => {
    const close = decodeStep(key, bytes);
    if (close === null) return [];

    const aside = setAsideKey(meterId, close.step, close.throughIndex);
    return [
      { type: 'put', key: aside, value: encodeStep(aside, { ...close, isSetAside: true }) },
      { type: 'del', key },
    ];
  });

  await parts.group.commit(ops);
  parts.stateOf(meterId).lastClose = await findLastClose(parts.db, meterId);
  parts.log.warn(
    { meterId, fromStep, closes: entries.length },
    "set aside closed steps that lie in the future: this machine's clock was ahead, or is behind now",
  );
}

/** Idempotent: closing a step again, for example after a crash, returns the first result. */
export async function closeStep(
  parts: StoreParts,
  meterId: string,
  { step, fromMs, untilMs, report, keepFromStep = 0 }: StepInterval,
): Promise<StepClose | null> {
  const state: MeterState = parts.stateOf(meterId);
  const key = stepKey(meterId, step);
  const known = decodeStep(key, await parts.db.get(key));
  if (known !== null) return known;

  const { lastClose } = state;
  if (lastClose !== null && step < lastClose.step) return null;

  const reading = await readingAt(parts, meterId, untilMs);
  if (reading === null) return null;

  const before = lastClose ?? (await readingAt(parts, meterId, fromMs));
  // A step never reverts energy that an earlier step reported.
  const last = lastClose !== null && reading.sequence < lastClose.sequence ? lastClose : reading;
  const close: StepClose = {
    meterId,
    step,
    importWh: last.importWh,
    exportWh: last.exportWh,
    afterSequence: before?.sequence ?? -1,
    sequence: last.sequence,
    throughIndex: parts.durableIndex,
    readings: 0,
    telemetryRoot: new Uint8Array(32),
    attested: last.attested,
    ...report,
  };

  const telemetry = await telemetryOf(parts, close);
  const whole = { ...close, readings: telemetry.length, telemetryRoot: telemetryRoot(telemetry) };

  const expired = await expiredCloses(parts, meterId, keepFromStep);
  await parts.group.commit([...expired, { type: 'put', key, value: encodeStep(key, whole) }]);
  state.lastClose = whole;
  return whole;
}
