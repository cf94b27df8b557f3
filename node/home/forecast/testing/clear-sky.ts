import { HOUR_MS } from '../../../platform/util/time.ts';
import { clearSkyWatts, type PvSystem } from '../solar.ts';

const INTEGRATION_STEP_MS = 300_000;

/** Energy of a roof under a cloudless sky over `[startMs, startMs + durationMs)`: integer Wh, midpoint rule in steps of at most 5 minutes. */
export function clearSkyPvWh(
  system: PvSystem & { readonly startMs: number; readonly durationMs: number },
): number {
  const steps = Math.max(1, Math.ceil(system.durationMs / INTEGRATION_STEP_MS));
  const stepMs = system.durationMs / steps;
  let sumW = 0;
  for (let i = 0; i < steps; i++) sumW += clearSkyWatts(system.startMs + (i + 0.5) * stepMs, system);
  return Math.round((sumW * stepMs) / HOUR_MS);
}
