import * as z from 'zod';
import { VERSION } from '../../../platform/util/version.ts';
import { accountName, hash, ms, text, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_HASH } from './samples.ts';

export const netMethods = {
  net_bans: method({
    summary: 'List temporarily banned peers, with reasons',
    access: 'read',
    light: false,
    params: () => z.strictObject({}),
    result: () => z.array(z.strictObject({ peerId: text(100), reason: text(200), untilMs: ms() })),
    example: () => ({
      params: {},
      result: [{ peerId: '12D3KooWExample', reason: 'headers of another chain', untilMs: 1_723_713_001_000 }],
    }),
  }),
  net_propagation: method({
    summary: 'Get propagation delays of recent blocks from other miners',
    access: 'read',
    light: false,
    params: () => z.strictObject({}),
    result: () =>
      z.strictObject({
        medianMs: ms().nullable().describe('null: none received since startup'),
        slowestMs: ms().nullable(),
        blocks: z
          .array(z.strictObject({ height: uint32(), hash: hash(), author: accountName(), delayMs: ms() }))
          .describe(
            'newest first; from the header timestamp (refreshed every 250 ms) to becoming the local tip',
          ),
      }),
    example: () => ({
      params: {},
      result: {
        medianMs: 140,
        slowestMs: 140,
        blocks: [{ height: 42, hash: SAMPLE_HASH, author: 'p-0003', delayMs: 140 }],
      },
    }),
  }),
  net_traffic: method({
    summary: 'Get peer traffic in bytes since startup, including encryption overhead',
    access: 'read',
    light: true,
    params: () => z.strictObject({}),
    result: () =>
      z.strictObject({
        receivedBytes: uint(),
        sentBytes: uint(),
        connections: uint().describe('dialled or accepted, including those that have closed'),
      }),
    example: () => ({
      params: {},
      result: { receivedBytes: 1_250_000, sentBytes: 980_000, connections: 14 },
    }),
  }),
  net_peers: method({
    summary: 'List connected peers',
    access: 'read',
    light: true,
    params: () => z.strictObject({}),
    result: () =>
      z.array(
        z.strictObject({
          peerId: text(100),
          address: text(200),
          direction: z.enum(['inbound', 'outbound']),
          connectedAtMs: ms(),
          agent: text(200),
          meshTopics: z.array(text(40)),
          score: z.int(),
          rttMs: uint().nullable(),
        }),
      ),
    example: () => ({
      params: {},
      result: [
        {
          peerId: '12D3KooWExample',
          address: '/ip4/127.0.0.1/tcp/40004',
          direction: 'outbound' as const,
          connectedAtMs: 1_723_712_401_000,
          agent: `wattmesh/${VERSION}`,
          meshTopics: ['block', 'tx'],
          score: 0,
          rttMs: 1,
        },
      ],
    }),
  }),
};
