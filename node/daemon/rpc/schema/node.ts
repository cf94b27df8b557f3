import * as z from 'zod';
import { LOG_THRESHOLDS } from '../../../platform/util/log-thresholds.ts';
import { VERSION } from '../../../platform/util/version.ts';
import { accountName, hash, ms, text, uint32 } from './common.ts';
import { localeFields } from './locale.ts';
import { method } from './method.ts';
import { protocolStatus } from './upgrade.ts';
import { warningFields } from './warnings.ts';

export const NODE_ROLES = ['miner', 'prosumer', 'regulator', 'oracle', 'network-operator', 'light'] as const;

function networkHealth() {
  return z.strictObject({
    peers: uint32(),
    needsPeers: z.boolean().describe('the node has seeds or fellow miners'),
    refusedHeight: uint32()
      .optional()
      .describe('of a refused block, over which peers may have banned each other'),
    bans: z
      .strictObject({ detail: text(), remedy: text() })
      .optional()
      .describe('only if the node has no peers because it has banned them'),
    seeds: z.array(
      z.strictObject({
        address: text(256),
        result: text(40).describe(
          'of the last dial: connected, untried, name-unknown, refused, timed-out, ...',
        ),
        detail: text(),
        remedy: text().nullable().describe('null: nothing is wrong'),
      }),
    ),
  });
}
export type NetworkHealth = z.infer<ReturnType<typeof networkHealth>>;

export const SYNC_STATES = ['in-sync', 'catching-up', 'stuck'] as const;

export function syncReport() {
  return z.strictObject({
    state: z.enum(SYNC_STATES),
    cause: z
      .enum([
        'pruned',
        'no-progress',
        'no-peers',
        'safe-mode',
        'disk-full',
        'silent-peers',
        'clock',
        'stranded',
      ])
      .nullable()
      .describe('null unless stuck'),
    height: uint32(),
    headerHeight: uint32().describe("the best verified header; a light node's progress"),
    targetHeight: uint32().describe('the height of the best chain that the node knows of'),
    progress: z
      .strictObject({
        doneBps: uint32().describe('the share fetched of the blocks that were missing; 10000 is all'),
        remainingMs: ms().nullable().describe("at the last minute's speed; null: not known"),
      })
      .optional()
      .describe('only while catching up'),
    detail: text(),
    remedy: text().nullable(),
  });
}
export type SyncReport = z.infer<ReturnType<typeof syncReport>>;
export type SyncProgress = NonNullable<SyncReport['progress']>;

/** Readiness of each part, as also used by `/readyz`. */
export function health() {
  return z.strictObject({
    live: z.boolean(),
    ready: z.boolean(),
    checks: z.array(z.strictObject({ name: text(40), ok: z.boolean(), detail: text() })),
    clock: z
      .strictObject({
        state: z.enum(['ok', 'wrong', 'disputed']).describe('disputed: no majority of clocks agrees'),
        offsetMs: z.int().describe("the system clock minus the peers'"),
        peers: uint32().describe('peers measured'),
        agreeing: uint32().describe('peers that support the offset'),
      })
      .nullable()
      .optional()
      .describe('null: not measured'),
    network: networkHealth().optional(),
    sync: syncReport(),
    ...warningFields(),
  });
}

export const nodeMethods = {
  node_info: method({
    summary: "Get the node's identity and data folder",
    access: 'read',
    light: true,
    result: () =>
      z.strictObject({
        name: text(64),
        version: text(40),
        build: text(64)
          .optional()
          .describe('tells two builds of one version apart; absent: the node runs from source'),
        protocolVersion: uint32(),
        protocol: protocolStatus(),
        chainName: text(64),
        genesisHash: hash(),
        genesisRoot: hash().describe('part of every signed message; see docs/protocol.md'),
        ...localeFields(),
        peerId: text(100),
        member: accountName().nullable(),
        roles: z.array(z.enum(NODE_ROLES)),
        listen: z.array(text(200)),
        dataDir: text(4096),
        pid: uint32(),
        startedMs: ms().describe('on the system clock'),
        pacedClock: z
          .strictObject({
            nowMs: ms().describe('chain time'),
            elapsedMs: ms().describe('chain time since the node started'),
            realElapsedMs: ms().describe('real time since the node started'),
            singleProcess: z.boolean().describe('all nodes share one process'),
            testnet: z
              .strictObject({
                dir: text(4096),
                manualClock: z.boolean().describe('chain time stands between advances'),
              })
              .optional()
              .describe('present where lab_advance and "testnet advance" work'),
          })
          .optional()
          .describe("a testnet paces this node's clock; absent: chain time is the system's"),
        pricesPublishedUntilMs: ms()
          .nullable()
          .optional()
          .describe(
            'end of the published wholesale prices that the home plans on; null: it uses a forecast; absent: it needs none',
          ),
        outbox: z
          .strictObject({ waiting: uint32(), kinds: z.array(text(40)), oldestMs: ms().nullable() })
          .optional()
          .describe("this node's own transactions that wait for a block"),
      }),
    example: () => ({
      params: {},
      result: {
        name: 'node-03',
        version: VERSION,
        build: '9f8e7d6c',
        protocolVersion: 1,
        protocol: { supportedVersion: 7, activated: [], pending: null },
        chainName: 'demo',
        genesisHash: `000${'0'.repeat(61)}`,
        genesisRoot: '5e'.repeat(32),
        peerId: '12D3KooWExample',
        member: 'p-0003',
        roles: ['miner' as const, 'prosumer' as const],
        listen: ['/ip4/127.0.0.1/tcp/40003'],
        dataDir: '/data/node-03',
        pid: 4711,
        startedMs: 1_723_712_400_000,
      },
    }),
  }),
  node_health: method({
    summary: 'Get the health of each component',
    access: 'read',
    light: true,
    result: health,
    example: () => ({
      params: {},
      result: {
        live: true,
        ready: true,
        checks: [{ name: 'peers', ok: true, detail: '4 peers' }],
        sync: {
          state: 'in-sync' as const,
          cause: null,
          height: 42,
          headerHeight: 42,
          targetHeight: 42,
          detail: 'in sync',
          remedy: null,
        },
      },
    }),
  }),
  node_shutdown: method({
    summary: 'Shut down gracefully; responds before exiting',
    access: 'admin',
    light: true,
    result: () => z.strictObject({ accepted: z.boolean() }),
    example: () => ({ params: {}, result: { accepted: true } }),
  }),
  node_logLevel: method({
    summary: 'Get the log level, or set it until the next start',
    access: 'admin',
    light: true,
    params: () => z.strictObject({ level: z.enum(LOG_THRESHOLDS).optional().describe('absent: no change') }),
    result: () =>
      z.strictObject({
        level: z.enum(LOG_THRESHOLDS),
        configured: z.enum(LOG_THRESHOLDS).describe('the setting log.level'),
      }),
    example: () => ({
      params: { level: 'debug' as const },
      result: { level: 'debug' as const, configured: 'info' as const },
    }),
  }),
  web3_clientVersion: method({
    summary: 'Get the client name and version, for generic Ethereum clients',
    access: 'read',
    exposes: 'nothing',
    light: true,
    result: () => text(80),
    example: () => ({ params: {}, result: `wattmesh/${VERSION}` }),
  }),
  eth_chainId: method({
    summary: 'Get the chain id (last 48 bits of the genesis hash), for generic Ethereum clients',
    access: 'read',
    light: false,
    result: () => z.string().regex(/^0x(?:0|[1-9a-f][0-9a-f]{0,11})$/),
    example: () => ({ params: {}, result: '0x5f1a77c0d2e4' }),
  }),
};
