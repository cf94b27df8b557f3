/** Adds readings to the store, deduplicated by sequence. */

import { HOUR_MS } from '../../platform/util/time.ts';
import { elapsedMs, IMPLAUSIBLE_SLACK_WH } from './counter.ts';
import {
  isSameReading,
  type MessageOutcome,
  type Reading,
  type Stored,
  type StoredReading,
} from './reading.ts';
import { decodeReading, encodeReading, readingKey } from './records.ts';
import { findReading, type MeterState, type PendingWrite, type StoreParts } from './store-parts.ts';

/** How a reading reached the gateway. */
export interface Arrival {
  readonly receivedMs: number;
  readonly attested: boolean;
  /** The outcome to record if the reading is accepted in order. */
  readonly as: Stored;
  /** Power limit of the grid connection, W; null: not checked. */
  readonly maxPowerW: number | null;
  /** The registers come from the meter's counters, which have checked them already. */
  readonly isTracked?: boolean;
}

const flightName = (meterId: string, sequence: number) => `${meterId} ${sequence}`;

function isBackwards(before: Reading | null, after: Reading | null): boolean {
  if (before === null || after === null) return false;
  return after.importWh < before.importWh || after.exportWh < before.exportWh;
}

/** Whether a register rose faster than the power limit allows since the last reading arrived or was measured. */
function isImplausible(head: StoredReading, reading: Reading, arrival: Arrival): boolean {
  if (arrival.maxPowerW === null) return false;
  const arrivedMs = elapsedMs({ ...head, clockMs: head.atMs }, { ...arrival, clockMs: reading.atMs });
  const limitWh =
    (arrival.maxPowerW * Math.max(reading.atMs - head.atMs, arrivedMs)) / HOUR_MS + IMPLAUSIBLE_SLACK_WH;
  return reading.importWh - head.importWh > limitWh || reading.exportWh - head.exportWh > limitWh;
}

function countOutcome(parts: StoreParts, outcome: MessageOutcome): MessageOutcome {
  parts.tally.counts[outcome] += 1;
  return outcome;
}

/** Writes an accepted reading, and notifies the listeners once it is on disk. */
function put(
  parts: StoreParts,
  state: MeterState,
  reading: Reading,
  arrival: Arrival,
): Promise<MessageOutcome> {
  const { meterId, sequence, atMs, importWh, exportWh, powerW, lacksPower, pvW } = reading;
  const { receivedMs, attested, as } = arrival;
  // Listed, because adding fields to a spread takes about three times as long.
  const stored: StoredReading = {
    meterId,
    sequence,
    atMs,
    importWh,
    exportWh,
    powerW,
    lacksPower,
    pvW,
    receivedMs,
    attested,
    storedIndex: parts.tally.nextIndex++,
  };

  const key = readingKey(meterId, sequence);
  if (state.head === null || sequence > state.head.sequence) state.head = stored;
  countOutcome(parts, as);

  const id = flightName(meterId, sequence);
  const done = parts.group.commit([{ type: 'put', key, value: encodeReading(key, stored) }]).then(
    () => {
      parts.inFlight.delete(id);
      parts.durableIndex = stored.storedIndex;
      if (state.latest === null || sequence > state.latest.sequence) state.latest = stored;
      for (const listener of parts.listeners) listener(stored, as);
      return as;
    },
    (error) => {
      parts.inFlight.delete(id);
      throw error;
    },
  );

  parts.inFlight.set(id, { reading: stored, done });
  return done;
}

/** Handles a repeated sequence whose first copy is still being written. */
async function handleDuplicateInFlight(
  parts: StoreParts,
  flight: PendingWrite,
  reading: Reading,
): Promise<MessageOutcome> {
  await flight.done;
  return countOutcome(parts, isSameReading(flight.reading, reading) ? 'duplicate' : 'conflict');
}

/**
 * Classifies a sequence at or below the newest as already known or as filling a gap. Resolves once it is classified;
 * `done` resolves once it is on disk.
 */
async function classifyEarlier(
  parts: StoreParts,
  state: MeterState,
  reading: Reading,
  arrival: Arrival,
): Promise<{ done: Promise<MessageOutcome> | MessageOutcome }> {
  const { meterId, sequence } = reading;
  const flight = parts.inFlight.get(flightName(meterId, sequence));
  if (flight !== undefined) return { done: handleDuplicateInFlight(parts, flight, reading) };
  if (sequence <= state.prunedThrough) return { done: countOutcome(parts, 'expired') };

  const key = readingKey(meterId, sequence);
  const bytes = await parts.db.get(key);
  const known = bytes === undefined ? null : decodeReading(meterId, key, bytes);
  if (known !== null) {
    return { done: countOutcome(parts, isSameReading(known, reading) ? 'duplicate' : 'conflict') };
  }

  const before = await findReading(parts, meterId, { lt: key });
  const after = await findReading(parts, meterId, { gt: key });
  if (isBackwards(before, reading) || isBackwards(reading, after ?? state.head)) {
    return { done: countOutcome(parts, 'backwards') };
  }

  return { done: put(parts, state, reading, { ...arrival, as: 'out-of-order' }) };
}

/**
 * Adds a reading; resolves once it is on disk, or immediately if it will not be stored. A duplicate resolves once the
 * first copy is on disk. Rejects with METER_STORE_FAILED if the write fails; nothing may be acknowledged then.
 */
export async function addReading(
  parts: StoreParts,
  reading: Reading,
  arrival: Arrival,
): Promise<MessageOutcome> {
  const state = parts.stateOf(reading.meterId);
  const { head } = state;
  if (head !== null && reading.sequence <= head.sequence) {
    // Serialise the checks: the same reading may arrive again during the disk lookup.
    const classified = state.classifying.then(() => classifyEarlier(parts, state, reading, arrival));
    state.classifying = classified.catch(() => null);
    return (await classified).done;
  }

  if (arrival.isTracked) return put(parts, state, reading, arrival);
  if (head !== null && isBackwards(head, reading)) return countOutcome(parts, 'backwards');
  if (head !== null && isImplausible(head, reading, arrival)) return countOutcome(parts, 'implausible');
  return put(parts, state, reading, arrival);
}
