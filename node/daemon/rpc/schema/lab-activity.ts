/** `lab_getActivity`: what a testnet's node decided, and what disturbed it. */
import * as z from 'zod';
import { accountName, ms, text, uint32 } from './common.ts';
import { method } from './method.ts';

function disturbance() {
  return z.strictObject({
    cause: z
      .enum(['down', 'stalled', 'links', 'clock', 'meter'])
      .describe('stalled: paused, or the machine lagged; meter: readings were late'),
    fromMs: ms().describe("on the chain's clock"),
    untilMs: ms().nullable().describe('null: the node has not recovered yet'),
  });
}
export type Disturbance = z.infer<ReturnType<typeof disturbance>>;

function decision() {
  return z.strictObject({
    kind: z.enum(['order', 'contract']),
    step: uint32(),
    energyWh: uint32(),
    partner: accountName().optional(),
  });
}
export type DecidedTrade = z.infer<ReturnType<typeof decision>>;

export const labActivityMethods = {
  lab_getActivity: method({
    summary: "Testnet only: get the orders and contracts of this node's agent, and what disturbed the node",
    access: 'read',
    light: true,
    params: () => z.strictObject({ steps: uint32(), fromStep: uint32().default(0) }),
    result: () =>
      z.strictObject({
        decided: z.array(decision()).describe('only of steps that have been delivered'),
        refused: z
          .array(
            z.strictObject({
              kind: text(40),
              step: uint32(),
              code: text(40),
              parties: z.array(accountName()).optional(),
            }),
          )
          .describe('transactions that this node refused or dropped; without parties, its own'),
        disturbances: z.array(disturbance()).describe('of all steps'),
        isFull: z.boolean().describe('the journal has reached 32 MiB, and records nothing more'),
      }),
    example: () => ({
      params: { steps: 1 },
      result: {
        decided: [{ kind: 'order' as const, step: 0, energyWh: 750 }],
        refused: [],
        disturbances: [],
        isFull: false,
      },
    }),
  }),
};
