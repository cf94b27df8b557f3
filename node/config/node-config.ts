/** Configuration of one node: the file `node.json` in its data folder. One schema gives validation, types and docs. */
import * as z from 'zod';
import { HEATING_TYPES } from '../protocol/households.ts';
import { MAX_ZONES } from '../protocol/types.ts';
import { FeedsConfig } from './feeds-config.ts';
import { listenHost, port, uint32, withoutUser } from './fields.ts';
import { MeteringConfig } from './metering-config.ts';

export const ROLES = ['miner', 'prosumer', 'regulator', 'oracle', 'network-operator', 'light'] as const;

const seed = z.string().regex(/^\d+$/);

/** Locations are kept to a hundredth of a degree, about a kilometre: the chain shows them to everybody. */
export const LOCATION_GRID_MICRO_DEG = 10_000;

const uint16 = z.int().min(0).max(0xffff);
const location = (degrees: number) =>
  z
    .int()
    .min(-degrees * 1_000_000)
    .max(degrees * 1_000_000)
    .multipleOf(LOCATION_GRID_MICRO_DEG);

/** What to do about a mistake, where its setting knows more than that it has to be mended. */
export function remedyOf(issue: z.core.$ZodIssue): string | null {
  return issue.code === 'custom' ? ((issue.params?.remedy as string | undefined) ?? null) : null;
}

/** What a household says of itself when it asks to join. */
export const HomeConfig = z.strictObject({
  neighbourhood: z
    .int()
    .min(0)
    .max(MAX_ZONES - 1)
    .meta({ description: 'Number of the neighbourhood.' }),
  latitudeMicroDeg: location(90).meta({ description: 'Micro-degrees, in hundredths of a degree.' }),
  longitudeMicroDeg: location(180).meta({ description: 'Micro-degrees, in hundredths of a degree.' }),
  connectionW: uint32.meta({ description: 'Power of the grid connection, W.' }),
  pvWp: uint32.meta({ description: 'Peak power of the roof, W; 0: none.' }),
  batteryWh: uint32.meta({ description: 'Capacity of the battery, Wh; 0: none.' }),
  heating: z.enum(HEATING_TYPES).meta({ description: 'What the home is heated with.' }),
  residents: z.int().min(1).max(255).meta({ description: 'People who live there.' }),
  areaM2: uint16.meta({ description: 'Living area, square metres.' }),
  yearBuilt: uint16.meta({ description: 'Year of construction.' }),
  creditLimitNanoEur: z
    .string()
    .regex(/^(?:0|[1-9]\d{0,18})$/)
    .meta({ description: 'What the household may owe at most, nanoEUR, as a decimal string.' }),
});
export type HomeConfig = z.infer<typeof HomeConfig>;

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
      description:
        'What this node does besides holding the chain; with light it holds headers alone and checks proofs.',
    }),
  member: z.int().min(0).nullable().meta({
    description:
      'Member number of the account key; null: none yet, and the node finds it in the chain once it is admitted.',
  }),
  oracle: z
    .int()
    .min(0)
    .nullable()
    .default(null)
    .meta({ description: 'Oracle number in genesis; null: no oracle.' }),
  keysPasswordFile: z.string().min(1).optional().meta({
    description:
      'File of the password that opens an encrypted keys.json, from the data folder; /dev/fd/3: an open descriptor; left out: it is asked for.',
  }),
  p2p: z
    .strictObject({
      host: listenHost.default('127.0.0.1').meta({
        description:
          'Address or name to listen on for peers; 0.0.0.0: all IPv4 addresses; "::": all IPv6 ones.',
      }),
      port: port.meta({ description: 'TCP port for peers; 0: any free one.' }),
      seeds: z
        .array(z.string().check(withoutUser('give it as /dns4/HOST/tcp/PORT: peers know no passwords')))
        .default([])
        .meta({ description: 'Multiaddresses of peers to find the others by.' }),
      announce: z
        .array(z.string().regex(/^\/(?:ip4|ip6|dns|dns4|dns6)\/[^/\s]+\/tcp\/\d{1,5}$/))
        .default([])
        .meta({
          description:
            'Addresses told to others instead of the own ones, /ip4/ADDRESS/tcp/PORT, as behind a port that a router passes on. Peers learn numeric ones only.',
        }),
      targetPeers: z
        .int()
        .min(1)
        .max(64)
        .default(8)
        .meta({ description: 'Connections that the node keeps up.' }),
      allowedPeers: z
        .array(z.string().regex(/^[1-9A-HJ-NP-Za-km-z]{40,64}$/))
        .optional()
        .meta({ description: 'Peer ids that the node connects to, and nobody else; left out: everybody.' }),
      banMinutes: z
        .int()
        .min(1)
        .max(100_000)
        .optional()
        .meta({ description: 'How long a peer that broke the rules stays out; left out: 10.' }),
    })
    .meta({ description: 'How the node meets its peers.' }),
  rpc: z
    .strictObject({
      host: listenHost.default('127.0.0.1').meta({ description: 'Address of the JSON-RPC server.' }),
      port: port.meta({ description: 'TCP port of JSON-RPC, metrics and health; 0: any free one.' }),
      insecureNonLoopback: z.boolean().default(false).meta({
        description:
          'Allow a host that other machines reach: no TLS, everybody there reads; writes still need the token.',
      }),
      allowedHosts: z
        .array(z.string().regex(/^[a-z0-9][a-z0-9.-]{0,252}$/))
        .default([])
        .meta({ description: 'Further names, lower case, that clients may call this node by.' }),
      callsPerMinute: z
        .record(z.string().regex(/^[a-z]+_[A-Za-z]+$/), z.int().min(0).max(1_000_000))
        .optional()
        .meta({
          description:
            'How often a method may be called in a minute by all clients without the token together, such as {"chain_verify": 6}; 0: never. Left out: the defaults of docs/SECURITY.md.',
        }),
    })
    .meta({ description: 'How programs and browsers reach the node.' }),
  mining: z
    .strictObject({
      enabled: z.boolean().default(true).meta({ description: 'Mine from the start (needs the role miner).' }),
      hashPower: z
        .number()
        .min(0.1)
        .max(1)
        .default(1)
        .meta({ description: 'Share of the hash unit that this miner performs, 0.1 to 1.0.' }),
    })
    .meta({ description: 'Whether this node mines, and how hard.' }),
  chain: z
    .strictObject({
      start: z.enum(['genesis', 'snapshot']).default('genesis').meta({
        description:
          'How a new node catches up: it executes every block, or takes the state after a final block from peers and has no older blocks.',
      }),
      keepBlocks: z.int().min(64).nullable().default(null).meta({
        description:
          'Blocks and receipts kept below the tip, at least; up to about twice as many are. null: all.',
      }),
    })
    .default({ start: 'genesis', keepBlocks: null })
    .meta({ description: 'How much of the chain the node fetches and keeps.' }),
  feeds: FeedsConfig,
  household: z
    .strictObject({
      seed: seed.meta({ description: 'Seed of the simulated household.' }),
      pricing: z.enum(['zero-intelligence', 'truthful', 'seed']).default('zero-intelligence').meta({
        description:
          'How the agent prices: within the tariffs, at its true value, or as the Prosumers project did.',
      }),
      battery: z
        .enum(['look-ahead', 'greedy'])
        .default('look-ahead')
        .meta({ description: 'How the battery is planned: a day ahead, or deficit and surplus first.' }),
      batteryTrading: z.boolean().default(true).meta({
        description:
          'Whether a look-ahead battery sells to neighbours and charges from their surplus when that pays its owner.',
      }),
      batteryReserveWh: z.int().min(0).default(0).meta({
        description: 'Stored energy that is never sold; the home itself may use it.',
      }),
      priceWeights: z.enum(['shipped', 'daily']).default('shipped').meta({
        description:
          'How the agent forecasts wholesale prices: with the weights that come with the program, or with weights fitted anew every day to the past of `feeds.prices` and to what the chain has reported since.',
      }),
      sizing: z.enum(['hedged', 'point']).default('hedged').meta({
        description:
          'How much of an expected imbalance is traded: what forecast errors let seem worth it, or all of it.',
      }),
      negotiation: z
        .enum(['concession', 'best-response', 'zero-intelligence', 'off'])
        .default('concession')
        .meta({ description: 'How contracts are negotiated; off: everything goes to the auction.' }),
      knowsPast: z.boolean().default(false).meta({
        description:
          'The agent begins with a week of the simulated household that lies behind it; false, for a real home: it learns from the first step on.',
      }),
      strategyFile: z.string().min(1).nullable().default(null).meta({
        description:
          'File of an own negotiation strategy, from the data folder; it decides instead of the one above, which steps in where it fails.',
      }),
      home: HomeConfig.nullable()
        .default(null)
        .meta({ description: 'What the node registers of a household that joins; null: nothing.' }),
    })
    .nullable()
    .default(null)
    .meta({ description: 'The household of the member, and how the agent trades for it; null: none.' }),
  metering: MeteringConfig.nullable()
    .default(null)
    .meta({ description: 'Readings by MQTT; null: the simulated household is read directly.' }),
  log: z
    .strictObject({
      level: z
        .enum(['trace', 'debug', 'info', 'warn', 'error', 'silent'])
        .default('info')
        .meta({ description: 'The least serious lines that are written; silent: none.' }),
    })
    .meta({ description: 'The log of the node: JSON lines.' }),
  dev: z.boolean().default(false).meta({
    description:
      'Development: fewer than ten miners allowed; faults of links and clock may be imposed by RPC.',
  }),
  lab: z.string().min(1).nullable().default(null).meta({
    description:
      'Development: folder of the testnet that this node belongs to, from the data folder; the dashboard shows its nodes and steers faults.',
  }),
});
export type NodeConfig = z.infer<typeof NodeConfig>;

const keySeed = z.string().regex(/^[0-9a-f]{64}$/);

/** Secrets of a node: the file `keys.json` (mode 0600) in its data folder, 32-byte ed25519 seeds in hex. */
export const NodeKeys = z.strictObject({
  /** Of the libp2p identity. */
  peer: keySeed,
  account: keySeed.nullable(),
  meter: keySeed.nullable(),
  oracle: keySeed.nullable(),
  regulator: keySeed.nullable(),
  /** Of the network operator: signs the readings of the feeder's meter. */
  feeder: keySeed.optional(),
  /** Takes the place of `account` once the regulator has put it in force. */
  nextAccount: keySeed.optional(),
});
export type NodeKeys = z.infer<typeof NodeKeys>;
