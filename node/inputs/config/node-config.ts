/** Configuration of one node: the file `node.json` in its data folder. One schema gives validation, types and docs. */

import * as z from 'zod';
import { HEATING_TYPES } from '../../chain/protocol/households.ts';
import { MAX_ZONES } from '../../chain/protocol/types.ts';
import { LOG_THRESHOLDS } from '../../platform/util/log-thresholds.ts';
import { FeedsConfig } from './feeds-config.ts';
import { listenHost, port, uint32, withoutUser } from './fields.ts';
import { MeteringConfig } from './metering-config.ts';
import { NODE_POLICIES } from './node-policy.ts';

export const ROLES = ['miner', 'prosumer', 'regulator', 'oracle', 'network-operator', 'light'] as const;

const seed = z.string().regex(/^\d+$/);

/** Locations are rounded to 0.01 degrees, about a kilometre, because they are public on the chain. */
export const LOCATION_GRID_MICRO_DEG = 10_000;

const uint16 = z.int().min(0).max(0xffff);
const location = (degrees: number) =>
  z
    .int()
    .min(-degrees * 1_000_000)
    .max(degrees * 1_000_000)
    .multipleOf(LOCATION_GRID_MICRO_DEG);

/** The specific remedy that a setting's schema attaches to a validation issue, if any. */
export function remedyOf(issue: z.core.$ZodIssue): string | null {
  return issue.code === 'custom' ? ((issue.params?.remedy as string | undefined) ?? null) : null;
}

/** Household attributes submitted at registration. */
export const HomeConfig = z.strictObject({
  neighbourhood: z
    .int()
    .min(0)
    .max(MAX_ZONES - 1)
    .meta({ description: 'Neighbourhood number.' }),
  latitudeMicroDeg: location(90).meta({ description: 'Microdegrees, rounded to hundredths of a degree.' }),
  longitudeMicroDeg: location(180).meta({ description: 'Microdegrees, rounded to hundredths of a degree.' }),
  connectionW: uint32.meta({ description: 'Grid connection capacity, W.' }),
  pvWp: uint32.meta({ description: 'PV peak power, W; 0: none.' }),
  batteryWh: uint32.meta({ description: 'Battery capacity, Wh; 0: none.' }),
  heating: z.enum(HEATING_TYPES).meta({ description: 'Heating type.' }),
  residents: z.int().min(1).max(255).meta({ description: 'Number of occupants.' }),
  areaM2: uint16.meta({ description: 'Living area, square metres.' }),
  yearBuilt: uint16.meta({ description: 'Year of construction.' }),
  creditLimitNanoEur: z
    .string()
    .regex(/^(?:0|[1-9]\d{0,18})$/)
    .meta({ description: 'Credit limit, nanoEUR, as a decimal string.' }),
});
export type HomeConfig = z.infer<typeof HomeConfig>;

/** Exactly as a browser sends it. */
const webOrigin = z
  .string()
  .refine(
    (text) => /^https?:[^*]+$/.test(text) && URL.canParse(text) && new URL(text).origin === text,
    'expected an origin such as "http://localhost:5173": lower case, without wildcard, default port, path or final slash',
  );
const hostNames = z.array(z.string().regex(/^[a-z0-9][a-z0-9.-]{0,252}$/));

export const HomePageConfig = z.strictObject({
  host: listenHost.default('0.0.0.0').meta({
    description:
      'Address to listen on; 0.0.0.0: all IPv4 addresses. Only clients with a private address are served.',
  }),
  port: port.default(8646).meta({ description: 'TCP port; 0: chosen at the first start, and kept.' }),
  allowedHosts: hostNames.default([]).meta({
    description: "Accepted Host header names besides IP addresses and the computer's own name, lower case.",
  }),
});
export type HomePageConfig = z.infer<typeof HomePageConfig>;

export const NodeConfig = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9][a-z0-9-]{0,31}$/)
    .meta({ description: 'Name of the node: lower-case letters, digits, dashes.' }),
  roles: z
    .array(z.enum(ROLES))
    .refine((roles) => !(roles.includes('light') && roles.includes('miner')), {
      message: 'a light node cannot mine',
    })
    .meta({
      description: 'Node roles; a light node stores only headers and verifies proofs.',
    }),
  member: z.int().min(0).nullable().meta({
    description: 'Member number of the account key; null: looked up on the chain after admission.',
  }),
  oracle: z
    .int()
    .min(0)
    .nullable()
    .default(null)
    .meta({ description: 'Oracle number, from "regulator authorities"; null: no oracle.' }),
  keysPasswordFile: z.string().min(1).optional().meta({
    description:
      'Password file for an encrypted keys.json, relative to the data folder; /dev/fd/3: an open descriptor; absent: prompt.',
  }),
  p2p: z
    .strictObject({
      host: listenHost.default('127.0.0.1').meta({
        description:
          'Address or name to listen on for peers; "*": all IPv4 and IPv6 addresses, the default if `announce` is set; 0.0.0.0: all IPv4 ones; "::": all IPv6 ones.',
      }),
      port: port.meta({ description: 'TCP port for peers; 0: chosen at the first start, and kept.' }),
      seeds: z
        .array(z.string().check(withoutUser('use /dns4/HOST/tcp/PORT: peers need no password')))
        .default([])
        .meta({ description: 'Multiaddresses of bootstrap peers.' }),
      announce: z
        .array(z.string().regex(/^\/(?:ip4|ip6|dns|dns4|dns6)\/[^/\s]+\/tcp\/\d{1,5}$/))
        .default([])
        .meta({
          description:
            'Addresses advertised instead of the listen addresses, such as /dns4/HOST/tcp/PORT with port forwarding. Names are shared only on a members-only chain.',
        }),
      upnp: z.boolean().optional().meta({
        description:
          'true: ask the router, by UPnP, to forward the announced ports to this node; absent: false.',
      }),
      gateways: z
        .array(z.url({ protocol: /^http$/ }))
        .optional()
        .meta({
          description:
            "URLs of routers' UPnP descriptions, with an IPv4 address, for `upnp`; absent: search the local network.",
        }),
      listen: z.boolean().optional().meta({
        description: 'false: open no port, only dial out, and stay reachable through relays; absent: true.',
      }),
      relay: z.boolean().optional().meta({
        description:
          'Relay connections between peers that only dial out; absent: on for full nodes of a members-only chain.',
      }),
      membersOnly: z.boolean().optional().meta({
        description:
          'true: admit only members although the genesis is open; set it on every node. It cannot open a members-only genesis.',
      }),
      targetPeers: z
        .int()
        .min(1)
        .max(64)
        .default(8)
        .meta({ description: 'Target number of peer connections.' }),
      maxConnections: z.int().min(1).max(10_000).optional().meta({
        description:
          'Most peer connections; absent: 64 on a light node, and on a full node 64 plus six times the members per miner at its start, at least 512 on a relay.',
      }),
      allowedPeers: z
        .array(z.string().regex(/^[1-9A-HJ-NP-Za-km-z]{40,64}$/))
        .optional()
        .meta({ description: 'Allowlist of peer ids; absent: all peers are allowed.' }),
      banMinutes: z
        .int()
        .min(1)
        .max(100_000)
        .optional()
        .meta({ description: 'Ban duration for misbehaving peers, minutes; absent: 10.' }),
    })
    .meta({ description: 'Peer-to-peer networking.' }),
  rpc: z
    .strictObject({
      host: listenHost.default('127.0.0.1').meta({ description: 'Address of the JSON-RPC server.' }),
      port: port.meta({
        description:
          'TCP port for JSON-RPC, metrics and health checks; 0: chosen at the first start, and kept.',
      }),
      insecureNonLoopback: z.boolean().default(false).meta({
        description:
          'Allow a non-loopback host. There is no TLS, so the token and the read key cross the network unencrypted.',
      }),
      allowedHosts: hostNames
        .default([])
        .meta({ description: 'Additional accepted Host header names, lower case.' }),
      corsOrigins: z.array(webOrigin).optional().meta({
        description:
          'Origins whose web pages may call the node, such as ["http://localhost:5173"]; they still need the token or the read key. Absent: none.',
      }),
      callsPerMinute: z
        .record(z.string().regex(/^[a-z]+_[A-Za-z]+$/), z.int().min(0).max(1_000_000))
        .optional()
        .meta({
          description:
            'Calls per minute per method, shared by all clients without the token, such as {"chain_verify": 6}; 0: blocked. Absent: the defaults in docs/reference/rpc.md.',
        }),
    })
    .meta({ description: 'JSON-RPC and dashboard server.' }),
  homePage: HomePageConfig.optional().meta({
    description:
      'Serves "My home" to the home network, with a password and without encryption; set by `member phone`. Absent: off.',
  }),
  mining: z
    .strictObject({
      enabled: z
        .boolean()
        .default(true)
        .meta({ description: 'Mine on startup. A genesis miner also needs the miner role.' }),
      hashPower: z
        .number()
        .min(0.1)
        .max(1)
        .default(1)
        .meta({ description: 'Hash rate as a fraction of the hash unit, 0.1 to 1.0.' }),
      minHashZeros: z.int().min(3).max(5).optional().meta({
        description: 'Keep only block hashes with this many leading hex zeros, even if the target is easier.',
      }),
    })
    .meta({ description: 'Mining settings.' }),
  chain: z
    .strictObject({
      start: z.enum(['genesis', 'snapshot']).default('genesis').meta({
        description:
          'Initial sync mode: execute every block, or download a finalised state snapshot without older blocks.',
      }),
      checkpoint: z
        .string()
        .trim()
        .regex(
          /^[1-9]\d{1,8}:[0-9a-fA-F]{64}$/,
          'expected HEIGHT:HASH, as printed by "wattmesh chain checkpoint"',
        )
        .optional()
        .meta({
          description:
            'HEIGHT:HASH from `wattmesh chain checkpoint` on a node that you trust. A node without blocks starts there, whatever `start` says. Any other continues from there only if its peers have pruned the blocks that it needs.',
        }),
      keepBlocks: z.int().min(64).nullable().default(null).meta({
        description:
          'Minimum number of recent blocks and receipts to keep; older ones are pruned in batches. null: keep all.',
      }),
      billing: z.boolean().optional().meta({
        description:
          'Whether this node closes or co-signs months, so that pruning must keep them. Default: if it has a regulator key or a `billing` folder.',
      }),
      keepClosedMonths: z.int().min(0).max(1200).optional().meta({
        description: 'Closed months whose blocks a pruning billing node keeps for corrections. Default: 24.',
      }),
      reorgDepth: z.int().min(8).max(720).default(720).meta({
        description:
          'Deepest reorganisation done in memory. A deeper fork is downloaded to disk, and the node restarts itself on it. Lower it only for tests.',
      }),
    })
    .default({ start: 'genesis', keepBlocks: null, reorgDepth: 720 })
    .meta({ description: 'Chain sync and pruning.' }),
  feeds: FeedsConfig,
  household: z
    .strictObject({
      seed: seed.meta({ description: 'Seed of the simulated household.' }),
      trading: z.boolean().optional().meta({
        description: 'false: report readings, but leave all orders to the user; absent: true.',
      }),
      tradeWithoutReadings: z.boolean().optional().meta({
        description:
          'true: the agent trades on while the meter gives no exact readings or its register misses energy, which loses money unless the member is settled on official readings; absent: it pauses.',
      }),
      pricing: z.enum(['zero-intelligence', 'truthful', 'seed']).default('zero-intelligence').meta({
        description: 'Pricing strategy: between the tariffs, at true value, or as in the Prosumers project.',
      }),
      battery: z.enum(['look-ahead', 'greedy']).default('look-ahead').meta({
        description:
          'Battery strategy: day-ahead planning, or covering the current deficit or surplus first.',
      }),
      batteryTrading: z.boolean().default(true).meta({
        description:
          'Whether a look-ahead battery sells to neighbours and charges from their surplus when that pays its owner.',
      }),
      batteryReserveWh: z.int().min(0).default(0).meta({
        description: 'Stored energy that is never sold; the home itself may use it.',
      }),
      batteryPowerW: uint32.min(1).optional().meta({
        description:
          "Power of the battery's inverter, W; limits plans and set-points. Absent: half the capacity per hour.",
      }),
      setPointIntervalSeconds: z.int().min(1).max(300).optional().meta({
        description: "Least time between two changes of the battery's set-point or bounds; absent: 60.",
      }),
      tariffFile: z.string().min(1).optional().meta({
        description:
          "The tariff of the home's own supplier, relative to the data folder; used for plans and published prices, never for bills. Absent: the community's.",
      }),
      exportLimitW: uint32.optional().meta({
        description: 'Largest export that the inverter allows, W; limits plans. Absent: the connection.',
      }),
      highImportCostMicroEurPerKwh: uint32.optional().meta({
        description:
          'The largest gain that cars and water heaters give up to avoid a high import; 0: none. Absent: about 0.05 EUR per kWh.',
      }),
      priceWeights: z.enum(['shipped', 'daily']).default('shipped').meta({
        description:
          'Wholesale forecast weights: built in, or refitted daily to the history in `feeds.prices` and later on-chain prices.',
      }),
      sizing: z.enum(['hedged', 'point']).default('hedged').meta({
        description:
          'Share of the expected imbalance to trade: hedged against forecast errors, or all of it.',
      }),
      negotiation: z
        .enum(['concession', 'best-response', 'zero-intelligence', 'off'])
        .default('concession')
        .meta({ description: 'Negotiation strategy; off: trade only in the auction.' }),
      knowsPast: z.boolean().default(false).meta({
        description:
          'Warm up the agent on one week of simulated history; false, for a real home: learn from the first step.',
      }),
      strategyFile: z.string().min(1).nullable().default(null).meta({
        description:
          'Custom negotiation strategy file, relative to the data folder; household.negotiation is the fallback if it fails.',
      }),
      controllerFile: z.string().min(1).optional().meta({
        description:
          "Custom controller of the home's orders and battery, relative to the data folder; absent: the planner alone.",
      }),
      home: HomeConfig.nullable()
        .default(null)
        .meta({ description: 'Household attributes submitted at registration; null: none.' }),
    })
    .nullable()
    .default(null)
    .meta({ description: 'Household and trading agent; null: none.' }),
  metering: MeteringConfig.nullable()
    .default(null)
    .meta({ description: 'MQTT metering; null: the simulated household is read directly.' }),
  log: z
    .strictObject({
      level: z
        .enum(LOG_THRESHOLDS)
        .default('info')
        .meta({ description: 'Minimum log level; silent: no logging.' }),
      stderr: z.boolean().optional().meta({ description: 'Also write warnings and errors to stderr.' }),
    })
    .meta({ description: 'Logging, as JSON lines.' }),
  nodePolicy: z.enum(NODE_POLICIES).optional().meta({
    description:
      "Regulator: built-in policy to announce while the chain's objective is none; policyFile replaces it.",
  }),
  policyFile: z.string().min(1).optional().meta({
    description: 'Custom regulator policy file, relative to the data folder; needs the regulator key.',
  }),
  protectMembers: z.boolean().optional().meta({
    description: "Regulator: limit the levy of maximise-p2p to each member's gain from sharing; absent: on.",
  }),
  dev: z.boolean().default(false).meta({
    description:
      'Development mode: allows fewer than ten miners, and link and clock fault injection over RPC.',
  }),
  review: z.boolean().optional().meta({
    description:
      'Set by `testnet open` on its copy of a node: refuses transactions, and expects no peers or meters.',
  }),
  lab: z.string().min(1).nullable().default(null).meta({
    description:
      'Development: testnet folder, relative to the data folder; lets the dashboard show its nodes and inject faults.',
  }),
});
export type NodeConfig = z.infer<typeof NodeConfig>;

const keySeed = z.string().regex(/^[0-9a-f]{64}$/);

/** Secrets of a node: the file `keys.json` (mode 0600) in its data folder, 32-byte ed25519 seeds in hex. */
export const NodeKeys = z.strictObject({
  /** Key of the libp2p identity. */
  peer: keySeed,
  account: keySeed.nullable(),
  meter: keySeed.nullable(),
  oracle: keySeed.nullable(),
  regulator: keySeed.nullable(),
  /** The network operator's key, which signs the feeder meter's readings. */
  feeder: keySeed.optional(),
  /** Replaces `account` once the regulator has activated it. */
  nextAccount: keySeed.optional(),
  /** On a testnet with too few full nodes: the keys of the oracles whose numbers follow the node's own. */
  extraOracles: z.array(keySeed).optional(),
});
export type NodeKeys = z.infer<typeof NodeKeys>;
