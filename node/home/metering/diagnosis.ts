/** Watches a gateway's meters for energy that is not counted. */
import type { Limits } from './counter.ts';
import type { Telemetry } from './mappings.ts';
import type { MeterSource } from './meter-source.ts';
import type { Mismatch } from './power-check.ts';
import type { ReadingStore } from './reading-store.ts';
import { RegisterWatch } from './register-watch.ts';
import { type SetupProblem, setupProblems } from './setup-problems.ts';

/** Keeps the mismatches across a restart, by meter id. */
export interface MismatchMemory {
  load(): Record<string, Mismatch>;
  save(mismatches: Record<string, Mismatch>): void;
}

export interface DiagnosisOptions {
  readonly store: ReadingStore;
  readonly meters: readonly MeterSource[];
  /** The calendar that readings are measured in, UTC ms. */
  readonly nowMs: () => number;
  readonly wallMs: () => number;
  readonly limitsOf: (meter: MeterSource) => Limits;
  readonly readPowerW: (meterId: string) => number | null;
  /** Absent: a restart forgets them. */
  readonly mismatches?: MismatchMemory;
}

export interface Diagnosis {
  /** Takes a message after it was counted. */
  observe(meter: MeterSource, telemetry: Telemetry): void;
  /** Signs that a meter's energy is not counted in full. */
  findProblems(meter: MeterSource): SetupProblem[];
  /** The evidence that a meter's registers count nothing, or far less than its power shows; null: there is none. */
  findShortfall(meterId: string): Mismatch | null;
  /** The value at which a meter's power was found frozen; null: it was not, or is live again. */
  findFrozenW(meterId: string): number | null;
}

export function createDiagnosis(options: DiagnosisOptions): Diagnosis {
  const { store, meters, nowMs, wallMs, mismatches } = options;
  const known = new Map(Object.entries(mismatches?.load() ?? {}));

  // Real devices are watched, and the billed meter whatever its payload.
  const watched = meters.filter(
    ({ map, isFeeder }, index) => map !== 'wattmesh' || (index === 0 && !isFeeder),
  );
  const watches = new Map(
    watched.map((meter) => [meter.meterId, new RegisterWatch(meter, known.get(meter.meterId) ?? null)]),
  );

  function saveMismatches(): void {
    const found = [...watches].flatMap(([id, { mismatch }]) => (mismatch ? [[id, mismatch] as const] : []));
    mismatches?.save(Object.fromEntries(found));
  }

  function findShortfall(meterId: string): Mismatch | null {
    const mismatch = watches.get(meterId)?.mismatch;
    return mismatch?.isShort ? mismatch : null;
  }

  return {
    findShortfall,
    findFrozenW(meterId) {
      const mismatch = watches.get(meterId)?.mismatch;
      return mismatch?.frozen === undefined ? null : mismatch.steadyW!;
    },
    observe(meter, telemetry) {
      const { meterId } = meter;
      const watch = watches.get(meterId);
      if (watch === undefined) return;

      const before = watch.mismatch;
      watch.observe(telemetry, {
        head: store.head(meterId),
        tracking: store.tracking(meterId),
        powerW: options.readPowerW(meterId),
        maxPowerW: options.limitsOf(meter).maxPowerW,
        atMs: wallMs(),
      });
      if (watch.mismatch !== before) saveMismatches();
    },
    findProblems(meter) {
      // A wrong setting can also make the registers look wrong, and is the better explanation. It stops none.
      const problems = setupProblems(meter, store.tracking(meter.meterId), nowMs());
      if (problems.length > 0 && findShortfall(meter.meterId) === null) return problems;
      return [...problems, ...(watches.get(meter.meterId)?.findProblems() ?? [])];
    },
  };
}
