/** `lab_getStatus`: what only a testnet's node keeps about itself, for `lab_getNodes` and `testnet status`. */
import * as z from 'zod';
import { hash, ms, uint } from './common.ts';
import { method } from './method.ts';
import { syncReport } from './node.ts';
import { SAMPLE_HASH, SAMPLE_PARENT } from './samples.ts';

const blockTimes = () => z.array(z.strictObject({ hash: hash(), atMs: ms() }));

export const trafficRates = () => ({
  receivedBytesPerSecond: uint()
    .nullable()
    .describe('over the last 30 to 40 s of real time; null: not known'),
  sentBytesPerSecond: uint().nullable(),
});

function gossipRecord() {
  return z.strictObject({
    mined: blockTimes().describe("its last 100 blocks, oldest first, on the testnet's unskewed clock"),
    received: blockTimes().describe('the last 100 that arrived by gossip; none on a light node'),
    ...trafficRates(),
  });
}
export type GossipRecord = z.infer<ReturnType<typeof gossipRecord>>;

export const labStatusMethods = {
  lab_getStatus: method({
    summary: "Testnet only: get this node's sync status, its traffic, and when it mined and received blocks",
    access: 'read',
    light: true,
    result: () => z.strictObject({ sync: syncReport(), gossip: gossipRecord() }),
    example: () => ({
      params: {},
      result: {
        sync: {
          state: 'in-sync' as const,
          cause: null,
          height: 42,
          headerHeight: 42,
          targetHeight: 42,
          detail: 'in sync at block 42',
          remedy: null,
        },
        gossip: {
          mined: [{ hash: SAMPLE_PARENT, atMs: 1_723_712_482_000 }],
          received: [{ hash: SAMPLE_HASH, atMs: 1_723_712_484_039 }],
          receivedBytesPerSecond: 920,
          sentBytesPerSecond: 1080,
        },
      },
    }),
  }),
};
