import { BPS_ONE } from '../../protocol/units.ts';
import type { Standing } from '../policies/interface.ts';

/** A member's standing before anything was counted. */
export const INITIAL_STANDING: Standing = {
  rewardCount: 0,
  penaltyCount: 0,
  bonusBps: BPS_ONE,
  penaltyBps: BPS_ONE,
  brokenSteps: 0,
  suspendedUntilStep: 0,
};
