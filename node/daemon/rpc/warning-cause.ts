/** What a node knows of a warning beyond its code. Code branches on it, so that messages may be reworded. */
import type { Warning } from './schema/warnings.ts';

export interface CausedWarning extends Warning {
  cause?: // The chain has too few oracles in all, whichever can be reached.
    | 'too-few-oracles'
    // The meter reports, but no block included its reading in time.
    | 'reading-late'
    // The device talks, but the node or the chain cannot use what it sends.
    | 'reading-refused'
    // The device talks, but sends its register too rarely.
    | 'register-rare'
    // The device's registers count, but its power is frozen.
    | 'power-frozen'
    // The device has only just begun to report, so nobody knows yet whether it is gone or slow.
    | 'meter-new'
    // The battery is not steered because the meter gives no readings.
    | 'no-readings'
    | undefined;
  /** The meter that it is about, which need not be the member's own. */
  meterId?: string;
}

/** Whether a warning is about the feeder's meter, a main meter or another one that is not billed. */
export function isAboutOtherMeter({ meterId }: CausedWarning, ownId: string | undefined): boolean {
  return meterId !== undefined && meterId !== ownId;
}

/** Keeps the fields that clients get. */
export function stripWarning({ code, message, remedy, members, isWidespread }: Warning): Warning {
  return { code, message, remedy, ...(members && { members }), ...(isWidespread && { isWidespread }) };
}
