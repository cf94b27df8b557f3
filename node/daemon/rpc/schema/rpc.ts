/** Methods handled by the server itself: interface discovery and subscriptions. */
import * as z from 'zod';
import { accountName, asOf, hash, heightParam, text, uint, uint32 } from './common.ts';
import { memberOrder, stepState } from './market.ts';
import { meterReading } from './meters.ts';
import { type Exposure, method } from './method.ts';
import { blockSummary, reorganisation } from './shared.ts';
import { statement } from './statement.ts';

function memberSteps() {
  const { lines, readings } = statement().shape;
  return z.strictObject({
    member: accountName(),
    snapshot: z
      .boolean()
      .describe('true: it replaces all earlier events, as after a slow reader missed some'),
    fromStep: uint32().describe(
      'earlier steps get no more events; read one that you did not see as final with prosumer_getStatement',
    ),
    steps: z
      .array(z.strictObject({ step: uint32(), orders: z.array(memberOrder()), lines, readings }))
      .describe('oldest first; each replaces the whole step, so a row that was undone is absent'),
    asOf: asOf(),
  });
}

/** Subscription topics and the data of their events. */
export const TOPIC_DATA = {
  newBlock: blockSummary,
  newStep: stepState,
  reorg: reorganisation,
  meter: meterReading,
  member: memberSteps,
};
export const TOPIC_SUMMARIES: Readonly<Record<Topic, string>> = {
  newBlock: 'A block joined the main chain; blocks arrive oldest first',
  newStep: 'A step changed its phase or cleared, or a reorganisation replaced its clearing or settlement',
  reorg: 'The blocks above `forkHeight` left the main chain; their replacements follow as `newBlock`',
  meter: "A reading of one of this node's meters was stored",
  member:
    "Rows of `market_listOrders` or `prosumer_getStatement` changed for this node's member: in the latest 24 steps, and in older ones until they were sent as final, up to 192 in all. The first event is a snapshot",
};
export const TOPIC_EXPOSURE: Readonly<Record<Topic, Exposure>> = {
  newBlock: 'community',
  newStep: 'community',
  reorg: 'community',
  meter: 'readings',
  member: 'community',
};
export const TOPICS = Object.keys(TOPIC_DATA) as readonly Topic[];
export type Topic = keyof typeof TOPIC_DATA;
export type TopicData<T extends Topic> = z.output<ReturnType<(typeof TOPIC_DATA)[T]>>;

function subscriptionId() {
  return z.string().regex(/^[0-9a-f]{16}$/);
}

/** The parameters of the notification `sub_event`. */
export function describeEvent(topic: Topic): z.ZodType<SubscriptionEvent> {
  return z.strictObject({
    subscription: subscriptionId(),
    seq: uint().describe('counts from 0, including dropped events'),
    dropped: uint().describe('events lost so far because the client read too slowly'),
    data: TOPIC_DATA[topic](),
  });
}

export const rpcMethods = {
  'rpc.discover': method({
    summary: 'Get the API description (OpenRPC 1.2.6)',
    access: 'read',
    exposes: 'nothing',
    light: true,
    result: () => z.looseObject({ openrpc: z.literal('1.2.6') }),
    example: () => ({ params: {}, result: { openrpc: '1.2.6' as const } }),
  }),
  rpc_methods: method({
    summary: 'List method names',
    access: 'read',
    exposes: 'nothing',
    light: true,
    result: () => z.strictObject({ version: text(40), methods: z.array(text(60)) }),
    example: () => ({ params: {}, result: { version: '1.0.0', methods: ['rpc_methods'] } }),
  }),
  rpc_proveToken: method({
    summary: 'Prove that the node knows its token, before a client sends it a secret',
    access: 'read',
    exposes: 'nothing',
    light: true,
    params: () => z.strictObject({ nonce: hash().describe('32 random bytes, new for each connection') }),
    result: () =>
      z.strictObject({
        proof: hash().describe(
          "HMAC-SHA256 of the text `wattmesh-token-proof:NONCE`, with the token's text as the key",
        ),
      }),
    example: () => ({ params: { nonce: '5e'.repeat(32) }, result: { proof: 'c3'.repeat(32) } }),
  }),
  sub_subscribe: method({
    summary:
      'Subscribe to a topic; events arrive as notifications `sub_event {subscription, seq, dropped, data}`',
    access: 'read',
    light: true,
    webSocketOnly: true,
    params: () =>
      z
        .strictObject({
          topic: z.enum(TOPICS),
          fromHeight: heightParam()
            .optional()
            .describe('newBlock only: first replay blocks from this height'),
        })
        .refine((given) => given.fromHeight === undefined || given.topic === 'newBlock', {
          message: 'fromHeight applies to newBlock',
          path: ['fromHeight'],
        }),
    result: subscriptionId,
    example: () => ({ params: { topic: 'newBlock' as const, fromHeight: 40 }, result: '9f3c2a7be4d01865' }),
  }),
  sub_unsubscribe: method({
    summary: 'Cancel a subscription; false if it does not exist',
    access: 'read',
    light: true,
    webSocketOnly: true,
    params: () => z.strictObject({ subscription: subscriptionId() }),
    result: () => z.boolean(),
    example: () => ({ params: { subscription: '9f3c2a7be4d01865' }, result: true }),
  }),
};

/** Parameters of the notification `sub_event`; a gap in `seq` equals the increase in `dropped`. */
export interface SubscriptionEvent<T extends Topic = Topic> {
  subscription: string;
  /** From 0 in each subscription; counts dropped events too. */
  seq: number;
  /** Events that this subscription lost because the client read too slowly. */
  dropped: number;
  data: TopicData<T>;
}
