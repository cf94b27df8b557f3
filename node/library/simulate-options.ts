import type { StudyProgress } from '../lab/studies/savings/types.ts';
import type { SimulateRunOptions } from './option-types.ts';

/** `AbortSignal`, written so that it compiles without Node or DOM types. */
export type Signal = typeof globalThis extends { AbortSignal: { prototype: infer T } } ? T : never;

/** The options of `wattmesh simulate run` in camel case, except those for its output. */
export interface SimulateOptions extends SimulateRunOptions {
  /** Default: true. False also simulates mining, networking and negotiation, which is far slower. */
  marketOnly?: boolean | undefined;
  /** Directory for the JSON and CSV files. Default: nothing is written. */
  out?: string | undefined;
  signal?: Signal | undefined;
  onProgress?: ((progress: StudyProgress) => void) | undefined;
}
