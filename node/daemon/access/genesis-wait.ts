/** What a node says before the genesis time, when no block can exist yet. */
import { genesisOf, type NodeAccess } from './node-access.ts';

/** Null once the genesis time has come. */
export function describeGenesisWait(access: NodeAccess): string | null {
  const { timeMs } = genesisOf(access);
  const seconds = Math.ceil((timeMs - access.nowMs()) / 1000);
  return seconds > 0
    ? `waiting for the chain to start at ${new Date(timeMs).toISOString()}, in ${seconds} s`
    : null;
}
