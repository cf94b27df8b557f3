/** `lab_*`: the testnet that a node belongs to, and faults imposed on it. */
import * as z from 'zod';
import { accountName, hash, ms, text, uint, uint32 } from './common.ts';
import { trafficRates } from './lab-status.ts';
import { method } from './method.ts';
import { NODE_ROLES } from './node.ts';
import { SAMPLE_HASH } from './samples.ts';

/** The `wattmesh testnet` subcommands that the lab may use. */
export const LAB_VERBS = [
  'kill',
  'start',
  'pause',
  'resume',
  'partition',
  'heal',
  'slow',
  'skew',
  'corrupt',
] as const;

/** The faults that a command can end: `start` and `resume` the first two, `peers unban` a `ban`, `skew` the last, and `heal` the others. */
const FAULT_KINDS = [
  'down',
  'paused',
  'partition',
  'topology',
  'black-hole',
  'slow',
  'throttle',
  'ban',
  'automatic-ban',
  'skew',
] as const;

/** up: responds; silent: its process runs but does not respond; down: no process. */
const LAB_STATES = ['up', 'silent', 'down'] as const;

/** A request must not hold its connection for longer. */
export const MAX_ADVANCE_SECONDS = 180;

/** Room for one command for each named node. */
const MAX_COMMAND_LENGTH = 128_000;
const MAX_NAMED_NODES = 1000;

const nodeName = () => z.string().regex(/^[a-z][a-z0-9-]{0,31}$/);
const anyName = () => z.string().regex(/^[a-zA-Z0-9][a-zA-Z0-9-]{0,63}$/);

function labNode() {
  return z.strictObject({
    name: nodeName(),
    state: z.enum(LAB_STATES),
    paused: z.boolean().describe('silent because its process is paused; detected on Linux only'),
    pid: uint32().nullable(),
    url: text(200).nullable(),
    member: accountName().nullable(),
    roles: z.array(z.enum(NODE_ROLES)),
    peerId: text(100).nullable(),
    height: uint32().nullable(),
    hash: hash().nullable(),
    finalHeight: uint32().nullable(),
    reorgs: uint32().nullable().describe('also those from before a restart'),
    maxReorgDepth: uint32().nullable(),
    staleBlocks: uint32().nullable(),
    hashesPerSecond: uint().nullable(),
    build: text(110)
      .optional()
      .describe('version and build id, such as 1.2.0+9f8e7d6c; absent unless it is up'),
    peers: z.array(z.strictObject({ peerId: text(100), mesh: z.boolean(), rttMs: uint().nullable() })),
    gossip: z
      .strictObject({
        ownBlocksMs: z
          .int()
          .nullable()
          .describe(
            "median chain time from the discovery of its last 5 blocks to their arrival by gossip; across machines, with their clocks' errors; null: not known",
          ),
        otherBlocksMs: z.int().nullable().describe('the same for the last 21 blocks that it received'),
        ...trafficRates(),
      })
      .optional()
      .describe('absent unless it is up, and has lab_getStatus'),
  });
}

function finding() {
  return z.strictObject({
    kind: z.enum(['refusal', 'stuck', 'slow']),
    nodes: z.array(nodeName()).describe('those that refused a block, are stuck, or are slow'),
    text: text(8000).describe('the line of "testnet status"'),
    outlastsHeal: z.boolean().describe('it keeps nodes apart, and "testnet heal" cannot end it'),
  });
}

function labBranch() {
  return z.strictObject({
    fork: z
      .strictObject({ height: uint32(), hash: hash() })
      .nullable()
      .describe('the block of an earlier branch that it builds on'),
    dropped: z.boolean(),
    race: z
      .boolean()
      .describe('one block that was dropped at once, as when two miners find a block at the same time'),
    nodes: z.array(nodeName()).describe('those that follow it, or that dropped it'),
    depths: z
      .array(z.strictObject({ blocks: uint32(), nodes: z.array(nodeName()) }))
      .optional()
      .describe(
        'of a branch that was dropped from a followed one: how many blocks each node dropped, most first',
      ),
    holders: z.array(nodeName()).optional().describe('of a dropped branch: the nodes that still store it'),
    blocks: z
      .array(z.strictObject({ height: uint32(), hash: hash(), author: accountName().nullable() }))
      .describe('newest first; blocks that are old or no longer stored may be missing'),
  });
}

function finalityStall() {
  return z.strictObject({
    miners: uint32().describe('the most running miners that reach each other'),
    quorum: uint32(),
    isCertain: z.boolean().describe('false: skewed clocks or slow links may stop finality, and need not'),
    message: text(),
    remedy: text(8000),
    outlastsFaults: z
      .literal(true)
      .optional()
      .describe('miners were removed, told to stop mining, or banned by an owner'),
  });
}

function labNetwork() {
  return z.strictObject({
    nodes: z.array(labNode()),
    guests: z
      .array(
        z.strictObject({
          peerId: text(100),
          nodes: z.array(nodeName()).describe('those that it is connected to'),
        }),
      )
      .describe('connected peers that the testnet did not start'),
    groups: z.array(z.array(nodeName())).describe('nodes that reach each other; several during a split'),
    branches: z.array(labBranch()).describe('those that nodes follow, then the dropped ones'),
    finalHeight: uint32().describe('the highest of any node'),
    faults: z.array(z.string()).describe('active faults in words'),
    activeFaults: z
      .array(
        z.strictObject({
          kind: z.enum(FAULT_KINDS),
          nodes: z.array(nodeName()),
          sides: z.array(z.array(nodeName())).optional().describe('of a partition that cuts both directions'),
        }),
      )
      .describe('each kind of fault in force, with all the nodes that have it'),
    findings: z.array(finding()).describe('what the nodes themselves show to be wrong, the gravest first'),
    builds: z.array(z.string()).describe('each build and its nodes in words, if they run more than one'),
    finalityStall: finalityStall().optional().describe('present while faults stop finality, or may stop it'),
  });
}

function position() {
  return z.strictObject({
    height: uint32(),
    settledStep: z.int().min(-1).describe('the last settled step; -1: none'),
    step: z.int().describe('the step in delivery; negative before step 0'),
  });
}

export type FinalityStall = z.infer<ReturnType<typeof finalityStall>>;
export type LabNode = z.infer<ReturnType<typeof labNode>>;
export type Finding = z.infer<ReturnType<typeof finding>>;
export type LabGuest = LabNetwork['guests'][number];
export type ActiveFault = LabNetwork['activeFaults'][number];
export type LabVerb = (typeof LAB_VERBS)[number];
export type LabBranch = z.infer<ReturnType<typeof labBranch>>;
export type LabNetwork = z.infer<ReturnType<typeof labNetwork>>;

export const labMethods = {
  lab_getNodes: method({
    summary: 'Testnet only: get every testnet node, who reaches whom, all branches and the faults',
    access: 'read',
    light: true,
    result: () =>
      z.strictObject({
        self: nodeName(),
        atMs: ms(),
        ...labNetwork().shape,
        verbs: z
          .array(z.enum(LAB_VERBS))
          .describe('those that lab_act can carry out here; none where it is refused'),
        runningCommand: text(MAX_COMMAND_LENGTH)
          .optional()
          .describe('what this node is running for lab_act or lab_advance'),
      }),
    example: () => ({
      params: {},
      result: {
        self: 'n01',
        atMs: 1_723_712_484_000,
        nodes: [
          {
            name: 'n01',
            state: 'up' as const,
            paused: false,
            pid: 4711,
            url: 'http://127.0.0.1:40101',
            member: 'p-0000',
            roles: ['miner' as const, 'prosumer' as const],
            peerId: '12D3KooWExample',
            height: 42,
            hash: SAMPLE_HASH,
            finalHeight: 30,
            reorgs: 1,
            maxReorgDepth: 1,
            staleBlocks: 1,
            hashesPerSecond: 22_480,
            peers: [{ peerId: '12D3KooWOther', mesh: true, rttMs: 1 }],
            gossip: {
              ownBlocksMs: 44,
              otherBlocksMs: 39,
              receivedBytesPerSecond: 920,
              sentBytesPerSecond: 1080,
            },
          },
        ],
        guests: [],
        groups: [['n01']],
        branches: [
          {
            fork: null,
            dropped: false,
            race: false,
            nodes: ['n01'],
            blocks: [{ height: 42, hash: SAMPLE_HASH, author: 'p-0000' }],
          },
        ],
        finalHeight: 30,
        faults: [],
        activeFaults: [],
        findings: [],
        builds: [],
        verbs: [...LAB_VERBS],
      },
    }),
  }),
  lab_advance: method({
    summary: 'Development only: advance the clock of a paced testnet, like "testnet advance"',
    access: 'admin',
    light: true,
    params: () =>
      z
        .strictObject({
          steps: uint32().min(1).optional().describe('until this many more steps are settled; default: 1'),
          toStep: uint32().optional().describe('until this step is settled'),
          blocks: uint32().min(1).optional().describe('by this many blocks'),
          seconds: uint32().min(1).optional().describe('by this much chain time'),
          waitSeconds: uint(MAX_ADVANCE_SECONDS)
            .min(1)
            .default(MAX_ADVANCE_SECONDS)
            .describe(
              'real time after which it stops; the error ADVANCE_TIMEOUT then has the fields of the result',
            ),
          by: z
            .array(nodeName())
            .min(1)
            .max(MAX_NAMED_NODES)
            .optional()
            .describe('with blocks: only these nodes mine, on their own tip'),
        })
        .refine(
          ({ steps, toStep, blocks, seconds }) =>
            [steps, toStep, blocks, seconds].filter((goal) => goal !== undefined).length <= 1,
          { message: 'give only one of steps, toStep, blocks and seconds' },
        )
        .refine(({ by, blocks }) => by === undefined || blocks !== undefined, { message: 'by needs blocks' }),
    result: () =>
      z.strictObject({
        ...position().shape,
        from: position().describe('where the advance began'),
        chainMs: ms().describe('chain time at its end'),
        durationMs: ms(),
        skewedNode: nodeName()
          .optional()
          .describe("no running full node keeps the testnet's time, so the advance followed this one"),
        finalityStall: finalityStall()
          .optional()
          .describe('present while too few miners run to make blocks final'),
      }),
    example: () => ({
      params: { steps: 2 },
      result: {
        height: 54,
        settledStep: 3,
        step: 5,
        from: { height: 42, settledStep: 1, step: 3 },
        chainMs: 1_723_712_508_000,
        durationMs: 4200,
      },
    }),
  }),
  lab_act: method({
    summary: 'Development only: inject a testnet fault and wait for completion',
    access: 'admin',
    light: true,
    params: () =>
      z
        .strictObject({
          verb: z.enum(LAB_VERBS),
          node: anyName()
            .optional()
            .describe('name, member id or peer id; this or nodes is required, except for partition and heal'),
          sets: z
            .array(z.array(anyName()).min(1).max(200))
            .max(MAX_NAMED_NODES)
            .optional()
            .describe('partition: groups to split from the rest; default: two halves'),
          oneWay: z.boolean().default(false),
          delayMs: uint(60_000).optional().describe('slow'),
          jitterMs: uint(60_000).optional().describe('slow'),
          offsetMs: z.int().min(-86_400_000).max(86_400_000).optional().describe('skew'),
          seed: uint32().optional().describe('corrupt: random seed selecting the bits to flip'),
          wait: z.boolean().default(false).describe('heal: wait for one chain, and report the outcome'),
          nodes: z
            .array(anyName())
            .min(1)
            .max(MAX_NAMED_NODES)
            .optional()
            .describe('several nodes, in place of node; partition splits them from the rest'),
        })
        .refine(
          ({ verb, node, nodes }) => verb === 'partition' || verb === 'heal' || (node ?? nodes) !== undefined,
          {
            message: 'a node is required',
            path: ['node'],
          },
        )
        .refine(({ node, nodes, sets }) => nodes === undefined || (node ?? sets) === undefined, {
          message: 'give only one of node, nodes and sets',
          path: ['nodes'],
        })
        .refine(({ verb, nodes }) => verb !== 'heal' || nodes === undefined, {
          message: 'heal acts on the whole network, and takes no nodes',
          path: ['nodes'],
        }),
    result: () =>
      z.strictObject({
        ok: z.boolean(),
        exitCode: uint(255),
        command: text(MAX_COMMAND_LENGTH).describe('equivalent CLI command; several are joined by &&'),
        output: text(8000),
        durationMs: ms(),
      }),
    example: () => ({
      params: { verb: 'kill' as const, node: 'n03' },
      result: {
        ok: true,
        exitCode: 0,
        command: 'wattmesh testnet kill n03',
        output: 'n03 (pid 4711) is dead; start it again: wattmesh testnet start n03',
        durationMs: 640,
      },
    }),
  }),
};
