import * as z from 'zod';
import { DAY_MS } from '../../../platform/util/time.ts';
import { VERSION } from '../../../platform/util/version.ts';
import { accountName, hash, ms, text, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { SAMPLE_HASH } from './samples.ts';

const PEER_ID = '12D3KooWExample';
const ADDRESS = '/dns4/hub.example.org/tcp/4001';
const MAX_BAN_MS = 3650 * DAY_MS;

const peerParam = () => z.strictObject({ peerId: text(100) });
const banEnd = () => ms().nullable().describe('real time; null: until it is lifted');

export const netMethods = {
  net_addPeer: method({
    summary: 'Connect to a peer, and remember its address if that succeeds within 20 s',
    access: 'admin',
    light: true,
    params: () => z.strictObject({ address: text(256) }),
    result: () => z.strictObject({ peerId: text(100), address: text(400).describe('as it is remembered') }),
    example: () => ({
      params: { address: ADDRESS },
      result: { peerId: PEER_ID, address: `${ADDRESS}/p2p/${PEER_ID}` },
    }),
  }),
  net_dropPeer: method({
    summary: 'Disconnect a peer and forget its added address; it may connect again',
    access: 'admin',
    light: true,
    params: peerParam,
    result: () => z.strictObject({ peerId: text(100), wasConnected: z.boolean(), wasAdded: z.boolean() }),
    example: () => ({
      params: { peerId: PEER_ID },
      result: { peerId: PEER_ID, wasConnected: true, wasAdded: false },
    }),
  }),
  net_banPeer: method({
    summary: 'Disconnect a peer and refuse it in both directions, also after a restart',
    access: 'admin',
    light: true,
    params: () =>
      peerParam().extend({
        durationMs: z.int().min(1).max(MAX_BAN_MS).optional().describe('default: until it is lifted'),
      }),
    result: () => z.strictObject({ peerId: text(100), untilMs: banEnd(), wasConnected: z.boolean() }),
    example: () => ({
      params: { peerId: PEER_ID },
      result: { peerId: PEER_ID, untilMs: null, wasConnected: true },
    }),
  }),
  net_unbanPeer: method({
    summary: "Lift the owner's ban of a peer, or an automatic one",
    access: 'admin',
    light: true,
    params: peerParam,
    result: () => z.strictObject({ peerId: text(100), wasBanned: z.boolean() }),
    example: () => ({ params: { peerId: PEER_ID }, result: { peerId: PEER_ID, wasBanned: true } }),
  }),
  net_bans: method({
    summary: 'List banned peers, with reasons',
    access: 'read',
    light: true,
    result: () =>
      z.array(
        z.strictObject({
          peerId: text(100),
          by: z.enum(['owner', 'node']).describe('node: automatically, for bad data'),
          reason: text(200),
          untilMs: banEnd(),
        }),
      ),
    example: () => ({
      params: {},
      result: [
        {
          peerId: PEER_ID,
          by: 'node' as const,
          reason: 'headers of another chain',
          untilMs: 1_723_713_001_000,
        },
      ],
    }),
  }),
  net_propagation: method({
    summary: "Get the age of other miners' recent blocks when they became this node's tip",
    access: 'read',
    light: false,
    result: () =>
      z.strictObject({
        medianMs: ms().nullable().describe('null: none received since startup'),
        slowestMs: ms().nullable(),
        blocks: z
          .array(z.strictObject({ height: uint32(), hash: hash(), author: accountName(), delayMs: ms() }))
          .describe(
            "newest first; from the header timestamp (refreshed every 250 ms) to becoming the local tip, and at least 0; it includes the error of the miner's clock",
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
          rttAgeMs: uint().nullable().describe('time since rttMs was measured; up to 5 min on a busy link'),
          isSilent: z.boolean().describe('a ping is overdue, and nothing has arrived since'),
        }),
      ),
    example: () => ({
      params: {},
      result: [
        {
          peerId: PEER_ID,
          address: '/ip4/127.0.0.1/tcp/40004',
          direction: 'outbound' as const,
          connectedAtMs: 1_723_712_401_000,
          agent: `wattmesh/${VERSION}`,
          meshTopics: ['block', 'tx'],
          score: 0,
          rttMs: 1,
          rttAgeMs: 12_000,
          isSilent: false,
        },
      ],
    }),
  }),
};
