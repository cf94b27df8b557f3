/** Decides which of a device's values measure the home's grid connection. Pure. */
import type { Sample } from './mappings.ts';

export interface InputChoice {
  /** The setting; absent: the default of `isCounted`. */
  readonly inputs?: readonly number[] | undefined;
  /** The device has sent a value of input 2. */
  readonly isThreePhase: boolean;
}

export const hasThirdInput = (samples: readonly Sample[]): boolean =>
  samples.some(({ input }) => input === 2);

/** By default input 0 counts. Inputs 1 and 2 join it on a device with three, unless they are separate circuits. */
export function isCounted({ input, wiring }: Sample, { inputs, isThreePhase }: InputChoice): boolean {
  if (inputs !== undefined) return inputs.includes(input);
  return input === 0 || (isThreePhase && wiring !== 'circuit');
}

/** Whether the counted registers add up phases that each count their own import and export. */
export function sumsPhases(samples: readonly Sample[], { inputs, isThreePhase }: InputChoice): boolean {
  if (samples.some(({ wiring }) => wiring === 'phases')) return true;
  if (inputs !== undefined) return inputs.length > 1;
  return isThreePhase && samples.every(({ wiring }) => wiring !== 'circuit');
}

/** Leaves out values that a total includes. `isKnown` tells whether an earlier message had a channel. */
export function withoutParts(
  samples: readonly Sample[],
  isKnown: (channel: string) => boolean,
): readonly Sample[] {
  const isSent = (total: string) => isKnown(total) || samples.some(({ channel }) => channel === total);
  return samples.filter(({ partOf }) => !partOf?.some(isSent));
}
