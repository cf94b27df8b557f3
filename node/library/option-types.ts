/**
 * The options of the library's functions. In the package these two types are written out by
 * scripts/build/declarations.ts, with each option's description.
 */
import type { RunOptions } from '../inputs/community/run-option-lists.ts';

export type SimulateRunOptions = RunOptions<'simulate'>;
export type TestnetRunOptions = RunOptions<'startTestnet'>;
