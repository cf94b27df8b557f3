/** Live readings of the node's meters, batched into one render per animation frame. */
import { useSyncExternalStore } from 'react';
import type { TopicData } from '../../../daemon/rpc/schema/rpc.ts';
import { createListeners } from '../listeners.ts';

export type Reading = TopicData<'meter'>;

/** Readings kept per meter for its curve. */
export const KEPT = 240;

let readings: ReadonlyMap<string, readonly Reading[]> = new Map();
let arrived: Reading[] = [];
const listeners = createListeners();

function paint(): void {
  const next = new Map(readings);
  for (const reading of arrived) {
    next.set(reading.meterId, [...(next.get(reading.meterId) ?? []), reading].slice(-KEPT));
  }
  arrived = [];
  readings = next;
  listeners.notify();
}

/** Merges stored and live readings, without duplicates, oldest first. */
export function joined(stored: readonly Reading[], heard: readonly Reading[]): Reading[] {
  const bySequence = new Map([...stored, ...heard].map((reading) => [reading.sequence, reading]));
  return [...bySequence.values()].sort((a, b) => a.sequence - b.sequence).slice(-KEPT);
}

export function takeReading(reading: Reading): void {
  if (arrived.length === 0) requestAnimationFrame(paint);
  arrived.push(reading);
}

const NONE: readonly Reading[] = [];

/** Oldest first; empty until the first one arrives. */
export function useReadings(meterId: string): readonly Reading[] {
  return useSyncExternalStore(listeners.subscribe, () => readings.get(meterId) ?? NONE);
}
