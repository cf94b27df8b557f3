/** Gives a command the time that it needs on a manual clock, and says what that has changed. */
import type { Testnet } from '../../../../testnet/launcher/state.ts';
import {
  catchUp,
  createTimeSource,
  type TimeSource,
} from '../../../../testnet/network/clock/manual-clock.ts';
import { listNames } from '../../../platform/util/list-names.ts';
import { describeStepChange } from '../../../platform/util/step-text.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printNote } from '../../output.ts';

export function withTime<T>(
  testnet: Testnet,
  work: (time: TimeSource, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  return withInterrupt(async (signal) => {
    const time = createTimeSource(testnet, signal);
    try {
      return await work(time, signal);
    } finally {
      for (const line of describeStepChange(time.readSteps())) printNote(line);
    }
  });
}

/** For nodes that have returned. On any other clock they catch up by themselves. */
export async function awaitCatchUp(
  testnet: Testnet,
  names: readonly string[],
  spacings?: number,
): Promise<void> {
  const lagging = await withTime(testnet, (time, signal) =>
    catchUp(testnet, names, { time, signal, spacings }),
  );
  if (lagging.length === 0) return;

  printNote(`Not in sync yet: ${listNames(lagging)}. To let it catch up: wattmesh testnet advance`);
}
