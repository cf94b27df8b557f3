/** For tests only: an in-memory store of one meter's readings, for a step reader. */
import type { MeterSource } from '../../../../home/metering/meter-source.ts';
import type { StoredReading } from '../../../../home/metering/reading.ts';
import type { ReadingStore } from '../../../../home/metering/reading-store.ts';
import type { StepClose } from '../../../../home/metering/records.ts';
import { gatewayOf, sourceOf } from '../../../../home/metering/testing/helpers.ts';
import type { StepReaderOptions } from '../step-reader.ts';

export interface TestReadings {
  readonly metering: StepReaderOptions['metering'];
  /** Stores a reading and notifies the listeners. */
  add(reading: Omit<StoredReading, 'sequence' | 'storedIndex'>): void;
}

export function createTestReadings(meter: Partial<MeterSource> = {}): TestReadings {
  const readings: StoredReading[] = [];
  const listeners = new Set<Parameters<ReadingStore['onStored']>[0]>();
  const closes: StepClose[] = [];
  const store: Partial<ReadingStore> = {
    lastClose: (_) => closes.at(-1) ?? null,
    closeOf: async (_, step) => closes.find((close) => close.step === step) ?? null,
    async *readings(_, { after }) {
      yield* readings.slice(after + 1);
    },
    latest: (_) => readings.at(-1) ?? null,
    readingAt: async (_, atMs) => readings.findLast((reading) => reading.atMs <= atMs) ?? null,
    async closeStep(meterId, { step, untilMs, report }) {
      const { importWh, exportWh, sequence } = readings.findLast(({ atMs }) => atMs <= untilMs)!;
      const rest = { afterSequence: -1, throughIndex: 0, readings: 1, attested: false };
      closes.push({
        meterId,
        step,
        importWh,
        exportWh,
        sequence,
        telemetryRoot: new Uint8Array(32),
        ...rest,
        ...report,
      });
      return closes.at(-1)!;
    },
    onStored(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
  const whole = store as ReadingStore;
  return {
    metering: {
      store: whole,
      gateway: gatewayOf(whole, { meters: [sourceOf(meter)] }),
      stepProblems: new Map(),
    },
    add(reading) {
      const stored = { ...reading, sequence: readings.length, storedIndex: 0 };
      readings.push(stored);
      for (const listener of listeners) listener(stored, 'stored');
    },
  };
}
