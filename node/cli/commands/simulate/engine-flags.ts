/** V8 settings for simulations. They change the CPU time of a run, never its results. */
import { setFlagsFromString } from 'node:v8';

/**
 * A simulation has over a thousand hot functions, and optimising them took a third of a short run's CPU time. Less
 * inlining (default: 920 bytes) halves that, and makes the optimised code up to a tenth slower.
 */
export function reduceInlining(): void {
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=100');
}

/** Lowers a long study's peak memory. Little survives a step, so collecting the old generation early is cheap. */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=30');
}
