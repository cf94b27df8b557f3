/** Determines which readings an expelled member still sends. */

import { STATUS } from '../../../chain/protocol/membership.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import { rulesOfStep } from '../../../chain/protocol/versions.ts';

export interface ExpulsionTracker {
  isExpelled(): boolean;
  acceptsReading(step: number): boolean;
}

/**
 * An expulsion applies from the step whose clearing enacts it. A light node does not store that step, so this uses the
 * last cleared step when the expulsion is first seen: exact if called at every tip, and never too early after a
 * restart.
 */
export function trackExpulsion(tipState: () => StateStore, account: number): ExpulsionTracker {
  let fromStep: number | null = null;
  const update = (): number | null => {
    const state = tipState();
    if (state.member(account).status === STATUS.active) fromStep = null;
    else fromStep ??= state.market().nextToClear - 1;
    return fromStep;
  };

  return {
    isExpelled: () => update() !== null,
    acceptsReading(step) {
      const expelledFrom = update();
      return expelledFrom === null || (step < expelledFrom && !rulesOfStep(tipState(), step).billsExpelled);
    },
  };
}
