/** How a stopped testnet ended. `testnet open` gives this to the node that shows it. */
import * as z from 'zod';
import { accountName, nanoEur, uint32 } from './common.ts';
import { reorganisation } from './shared.ts';

function saving() {
  return z.strictObject({
    savingNanoEur: nanoEur(),
    membersWorseOff: uint32(),
    leastSavingNanoEur: nanoEur(),
    members: z.array(z.strictObject({ member: accountName(), savingNanoEur: nanoEur() })),
  });
}

export function homeSaving() {
  return z.strictObject({
    member: accountName(),
    savingNanoEur: nanoEur().describe('sharing - levies + rewards + refunds'),
    sharingNanoEur: nanoEur().describe("the saving without the fund's payments"),
    leviesNanoEur: nanoEur().describe('with penalties'),
    rewardsNanoEur: nanoEur().describe('with bonuses'),
    refundsNanoEur: nanoEur(),
  });
}

export function ending() {
  return z.strictObject({
    run: z
      .strictObject({
        steps: uint32(),
        blocksMined: uint32(),
        blocksStale: uint32(),
        saving: saving().nullable().describe('null: the run has only the saving on metered flows'),
        worseOff: z
          .array(homeSaving())
          .optional()
          .describe('the homes that are worse off; absent: not recorded'),
        homeSavings: z
          .array(homeSaving())
          .optional()
          .describe('every home, the lowest saving first; absent: not recorded'),
      })
      .nullable()
      .describe('from summary.json; null: there is none, or the testnet went on after it'),
    areReorgsKnown: z.boolean().describe('false: the stored journal has no record of them'),
  });
}

/** The reorganisations are those of the showing node, newest first. */
export const endingFile = () => ending().extend({ reorgs: z.array(reorganisation()) });
export type Ending = z.infer<ReturnType<typeof endingFile>>;
