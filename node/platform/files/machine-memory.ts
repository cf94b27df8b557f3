/** How much memory this process may use. */
import { totalmem } from 'node:os';

/** The machine's memory, or the container's if it has less. Free memory would mislead: macOS counts its cache as used. */
export function measureMemoryBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}
