/** A launcher can die between starting a background process and recording its pid. Nobody could then stop that process. */
import { text } from 'node:stream/consumers';

/** Set for a process whose launcher writes to its stdin once the pid is recorded. */
export const GATE_VARIABLE = 'WATTMESH_GATED';

/** Waits until the launcher has recorded this process, and exits if the launcher died first. */
export async function waitUntilRecorded(): Promise<void> {
  if (process.env[GATE_VARIABLE] === undefined) return;

  delete process.env[GATE_VARIABLE];
  if ((await text(process.stdin)) === '') process.exit(1);
}

/** A detached node writes this to stderr once its start has ended. No message contains it. */
export const END_OF_START = '\0';
