/** A simulation run as data: everything that a seed decides in advance, so that a failure can be minimised. */
import * as z from 'zod';
import { quorumOf } from '../../../chain/consensus/finality.ts';
import { HEADER_WINDOW } from '../../../daemon/store/chain/archive/window.ts';

const node = z.int().min(0).max(255);
const ms = z.number().min(0);
const probability = z.number().min(0).max(1);

const Links = z.strictObject({
  delayMs: z.tuple([ms, ms]),
  loss: probability,
  duplication: probability,
  reordering: probability,
  bytesPerMs: z.number().positive().nullable(),
});

const at = { atMs: ms };
export const CRASH_MODES = ['prefix', 'subset', 'torn'] as const;

export const Fault = z.discriminatedUnion('kind', [
  /** Power loss; the node starts again after a while, and may crash again while it does. */
  z.strictObject({
    kind: z.literal('crash'),
    ...at,
    nodes: z.array(node),
    mode: z.enum(CRASH_MODES),
    downMs: ms,
    again: z.int().min(0).max(5),
  }),
  z.strictObject({ kind: z.literal('pause'), ...at, nodes: z.array(node), forMs: ms }),
  /** Messages from `from` to `to` are lost; two opposite cuts make a partition. */
  z.strictObject({
    kind: z.literal('cut'),
    ...at,
    from: z.array(node),
    to: z.array(node),
    bothWays: z.boolean(),
    forMs: ms,
  }),
  z.strictObject({ kind: z.literal('links'), ...at, links: Links, forMs: ms }),
  z.strictObject({ kind: z.literal('slow'), ...at, node, links: Links, forMs: ms }),
  /** A bit of the disk flips while the node is down. */
  z.strictObject({ kind: z.literal('flip'), ...at, node, downMs: ms }),
  z.strictObject({ kind: z.literal('full'), ...at, node, forMs: ms }),
  z.strictObject({ kind: z.literal('disk'), ...at, node, syncMs: ms, forMs: ms }),
  /** Sets the clock ahead or behind by this offset. */
  z.strictObject({ kind: z.literal('clock'), ...at, node, offsetMs: z.number() }),
  z.strictObject({ kind: z.literal('power'), ...at, nodes: z.array(node), factor: z.number().positive() }),
]);
export type Fault = z.infer<typeof Fault>;

export function withoutNodes(faults: readonly Fault[], gone: readonly number[]): Fault[] {
  const stays = (index: number) => !gone.includes(index);
  return faults.flatMap((fault): Fault[] => {
    if ('node' in fault) return stays(fault.node) ? [fault] : [];
    if ('nodes' in fault) return [{ ...fault, nodes: fault.nodes.filter(stays) }];
    if (fault.kind !== 'cut') return [fault];
    return [{ ...fault, from: fault.from.filter(stays), to: fault.to.filter(stays) }];
  });
}

const MinerChanges = z.strictObject({
  /** Removing and adding the same node re-keys it. */
  changes: z.array(z.strictObject({ ...at, remove: node.nullable(), add: node.nullable() })),
  /** By node, the delay in accepting the recovery checkpoint; null: there is none. */
  acceptAfterMs: z.array(ms).nullable(),
});
export type MinerChanges = z.infer<typeof MinerChanges>;

/** With odd seeds this node prunes blocks as early as it may. */
export const PRUNING_NODE = 1;

export const ADVERSARIES = [
  'withhold',
  'selfish',
  'twin',
  'time-early',
  'time-late',
  'bad-body',
  'bad-state',
  'spam',
  'flood',
  'stall',
] as const;
export type AdversaryKind = (typeof ADVERSARIES)[number];

export const Plan = z.strictObject({
  version: z.literal(1),
  /** Protocol version of the genesis. */
  protocol: z.literal([5, 6, 7]).default(5),
  /** An upgrade to version 6, and the miners that hold its file. */
  upgrade: z
    .strictObject({ fromStep: z.int().min(0).max(0xffff_ffff), holders: z.array(node) })
    .nullable()
    .default(null),
  /** From this step on, the regulator schedules version 7. */
  scheduleAtStep: z.int().min(0).nullable().default(null),
  minerChanges: MinerChanges.nullable().default(null),
  /** On a version 7 genesis: a small currency, and postings so large that the system accounts' totals are offset. */
  largePostings: z.boolean().optional(),
  /** Seeds the draws made during the run: delays, block times and members' demand. */
  seed: z.string().regex(/^\d{1,20}$/),
  spacingMs: z.int().min(1000).max(30_000),
  /** Length of a market step, in spacings. */
  stepSpacings: z.int().min(6).max(360).default(6),
  finalityDepth: z.int().min(1).max(720),
  authorSpacing: z.boolean().default(false),
  /** Nodes that are members; the first `miners` of them mine. */
  nodes: z.int().min(1).max(200),
  miners: z.int().min(1).max(200),
  /** The last of `nodes` are light nodes. They are outside the core, but must follow it in the end. Default: none. */
  lights: z.int().min(0).max(200).optional(),
  /** Each miner's hash rate, relative to the rate that finds one block per spacing at the floor. */
  hashShares: z.array(z.number().min(0)),
  topology: z.enum(['random', 'ring', 'star', 'full', 'clusters']),
  degree: z.int().min(1),
  links: Links,
  diskMs: ms,
  clocks: z.array(z.strictObject({ offsetMs: z.number(), driftPpm: z.number() })),
  adversaries: z.array(z.strictObject({ node, kind: z.enum(ADVERSARIES) })),
  /** Node limits far below the defaults. */
  tinyLimits: z.boolean(),
  /** Default: the normal depth. */
  reorgDepth: z.int().min(1).max(720).optional(),
  /** The core is a quorum, and must finalise again. */
  expectsFinality: z.boolean().optional(),
  /** Full nodes have the daemon's outbox. Default: only light nodes do. */
  hasOutbox: z.boolean().optional(),
  realWork: z.boolean(),
  realKeys: z.boolean(),
  eager: z.boolean(),
  /** 1: every node executes every block. */
  repeatOneIn: z.int().min(1),
  safetyMs: ms,
  /** Nodes that must agree in the end; all others stay dead. */
  core: z.array(node),
  faults: z.array(Fault),
});
export type Plan = z.infer<typeof Plan>;

export function listLightNodes({ nodes, lights = 0 }: Plan): number[] {
  return Array.from({ length: lights }, (_, i) => nodes - lights + i);
}

const MAX_ARCHIVING_NODES = 16;

/** Only where the chain outgrows the header window. Version 5 plans keep their released traces. */
export function archivesHeaders({ protocol, upgrade, nodes, safetyMs, spacingMs }: Plan): boolean {
  const isLong = safetyMs / spacingMs > HEADER_WINDOW;
  return isLong && nodes <= MAX_ARCHIVING_NODES && (protocol > 5 || upgrade !== null);
}

/** Number of Byzantine miners tolerated without conflicting final blocks: any two quorums share more than this. */
export function toleratedMiners(miners: number): number {
  return Math.max(0, 2 * quorumOf(miners) - miners - 1);
}

/** Whether correct nodes can pass the plan: finality tolerates its adversaries, and its core can make progress. */
export function isFair(plan: Plan): boolean {
  const { miners, adversaries, core, faults, nodes, minerChanges } = plan;
  if (minerChanges?.changes.some(({ add, remove }) => Math.max(add ?? 0, remove ?? 0) >= nodes)) return false;

  // A recovery assumes that the lost miners, which are outside the core, stay down.
  const losesMiners = faults.some(
    (fault) => fault.kind === 'crash' && fault.nodes.some((lost) => !core.includes(lost)),
  );
  if (minerChanges?.acceptAfterMs && !losesMiners) return false;

  if (adversaries.length > toleratedMiners(miners)) return false;
  const left = core.filter((node) => node < miners).length;
  if (plan.expectsFinality && left < quorumOf(miners)) return false;
  // A single miner that lost its own block may never sign on that parent again.
  return left > 1 || (left === 1 && faults.every(({ kind }) => kind !== 'flip'));
}
