import { nodeScriptPath } from '../../node/platform/files/node-script.ts';
import type { StartOptions } from './launcher.ts';

const START_LIMIT_MS = 90_000;
const READY_LIMIT_MS = 180_000;

/** Options common to every node start. Throws BUILD_MISSING. */
export function startBase(signal: AbortSignal): Omit<StartOptions, 'bound' | 'onProgress'> {
  return {
    nodeScript: nodeScriptPath(),
    signal,
    startLimitMs: START_LIMIT_MS,
    readyLimitMs: READY_LIMIT_MS,
  };
}
