import type { StudyProgress } from '../lab/studies/savings/types.ts';

/** `AbortSignal`, written so that it compiles without Node or DOM types. */
export type Signal = typeof globalThis extends { AbortSignal: { prototype: infer T } } ? T : never;

export interface SimulateOptions {
  /** Path of a community file. */
  community?: string | undefined;
  /** Name of one of its `variants`. Default: the community as it is. */
  variant?: string | undefined;
  /** Default without a community file: turin-100. */
  preset?: string | undefined;
  /** Default: true. False also simulates mining, networking and negotiation, which is far slower. */
  marketOnly?: boolean | undefined;
  /** Default: the whole period of the data, or the preset's. */
  steps?: number | undefined;
  /** Days that a preset's homes run before step 0, up to 7. Default: 1; polito-2025: 0. */
  warmUpDays?: number | undefined;
  /** A preset's first day, YYYY-MM-DD, which sets its sun, weather and weekday. Default: 2025-08-15. */
  date?: string | undefined;
  /** Local hour of a preset's step 0. Default: the preset's. */
  startHour?: number | undefined;
  /** A non-negative integer; default 42. */
  seed?: number | string | undefined;
  /** Limits the levy of `maximise-p2p` to each member's gain. Default: true; turin-100 without a community file: false. */
  protectMembers?: boolean | undefined;
  /** False skips the optimum and capture. */
  optimum?: boolean | undefined;
  /** Directory for the JSON and CSV files. Default: nothing is written. */
  out?: string | undefined;
  signal?: Signal | undefined;
  onProgress?: ((progress: StudyProgress) => void) | undefined;
}
