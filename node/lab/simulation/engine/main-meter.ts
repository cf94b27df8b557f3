/** The main meter of simulated nodes, whose homes deliver whole steps. */

import type { SimulatedMainMeter } from '../../../daemon/roles/metering/household-meter.ts';
import { followMainMeter, type HomePreview } from '../../../home/agent/main-meter-model.ts';

export function createSimulatedMainMeter(): SimulatedMainMeter {
  const previews = new Map<number, (step: number) => HomePreview>();
  let followedStep = -1;

  return {
    connect: (account, preview) => void previews.set(account, preview),
    follow(step) {
      // The first home to end a step does this for all, since none has delivered it yet.
      if (step <= followedStep) return;
      followedStep = step;
      followMainMeter(
        step,
        [...previews.values()].map((preview) => preview(step)),
      );
    },
  };
}
