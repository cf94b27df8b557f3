/** What a node knows of a warning beyond its code. Code branches on it, so that messages may be reworded. */
import type { Warning } from './schema/warnings.ts';

export interface CausedWarning extends Warning {
  /**
   * `too-few-oracles`: the chain has too few in all, whichever can be reached. `reading-late`: the meter reports, but no
   * block included its reading in time.
   */
  cause?: 'too-few-oracles' | 'reading-late' | undefined;
}

/** Keeps the fields that clients get. */
export function stripWarning({ code, message, remedy, members, isWidespread }: Warning): Warning {
  return { code, message, remedy, ...(members && { members }), ...(isWidespread && { isWidespread }) };
}
