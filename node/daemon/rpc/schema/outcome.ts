/** The financial outcome of membership over settled steps, for one member or the community. */
import * as z from 'zod';
import { nanoEur, uint, uint32 } from './common.ts';

export function outcome() {
  return z.strictObject({
    savingNanoEur: nanoEur().nullable().describe('the metered saving: stand-alone cost minus cost'),
    standAloneNanoEur: nanoEur()
      .nullable()
      .describe(
        "the same metered flows at the grid's prices; null: this node lacks the tariff of a protocol 5 step",
      ),
    costNanoEur: nanoEur().describe(
      'net payments, without mining income and forfeited deposits; negative: income',
    ),
    sharedWh: uint().describe(
      "per step, min(metered net exports, metered net imports), or a member's part of it",
    ),
    nettedWh: uint().describe('matched between members after metering; 0 under protocol 5'),
    members: uint32().describe('members with a settled step'),
    membersWorseOff: uint32().nullable().describe('members whose total saving is negative'),
    estimatedReadings: uint().describe(
      'substituted or catch-up readings: their stand-alone cost is an estimate, and they share no energy',
    ),
  });
}

export type SharingOutcome = z.infer<ReturnType<typeof outcome>>;

export const SAMPLE_OUTCOME: SharingOutcome = {
  savingNanoEur: '55987500',
  standAloneNanoEur: '165000000',
  costNanoEur: '109012500',
  sharedWh: 750,
  nettedWh: 0,
  members: 1,
  membersWorseOff: 0,
  estimatedReadings: 0,
};
