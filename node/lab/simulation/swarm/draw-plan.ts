/** Draws a plan from a seed: every feature is on in some seeds and off in others. */

import { usageError } from '../../../platform/util/usage-error.ts';
import { withLightNodes } from './draw-lights.ts';
import { CHANGING_NODES, withMinerChanges } from './draw-miner-changes.ts';
import { withOutages } from './draw-outages.ts';
import { withScheduledUpgrade, withUpgrade } from './draw-upgrade.ts';
import { ADVERSARIES, CRASH_MODES, type Fault, type Plan, toleratedMiners } from './plan.ts';
import { createPlanRng, type PlanRng } from './plan-rng.ts';

export interface DrawOptions {
  /** Default: drawn from 3 to 40. */
  nodes?: number | undefined;
  /** Light nodes besides those. Default: two in every fourth seed, unless `nodes`, `everything` or `pace` is given. */
  lights?: number | undefined;
  /** Default 8. */
  repeatOneIn?: number | undefined;
  /**
   * Spacing 5 s, every fault class in every plan, and adversaries whose kinds rotate by seed: the configuration for
   * speed measurements. Node configuration is drawn as usual.
   */
  everything?: boolean | undefined;
  /** Default 'lesson'. */
  pace?: Pace | undefined;
  /** Default: consecutive seeds take turns. */
  protocol?: Protocol | undefined;
}

/**
 * The pace of a community. `lesson`: a market step every six blocks, and as many transactions as the blocks can use.
 * `pilot`: blocks every 10 s and steps of a quarter of an hour, as in the preset `pilot-15min`; a seed lasts six hours.
 * `founded`: a founded community's 30 s blocks and ten miners, with outages of hours to weeks.
 */
export type Pace = 'lesson' | 'pilot' | 'founded';

interface Tempo {
  readonly spacingMs: number;
  /** Length of the safety phase. */
  readonly spacings: number;
  readonly stepSpacings: number;
  /** Interval between faults in a plan with `everything`. */
  readonly spacingsPerFault: number;
  /** Mean intervals for other plans; each plan draws one. */
  readonly drawnPerFault: readonly number[];
}

const LESSON = {
  spacingMs: 5000,
  spacings: 360,
  stepSpacings: 6,
  spacingsPerFault: 6,
  drawnPerFault: [2, 6, 20, 60],
} satisfies Tempo;
const PILOT = {
  spacingMs: 10_000,
  spacings: 2160,
  stepSpacings: 90,
  spacingsPerFault: 30,
  // In long runs, a fault every few blocks tests little but restarts, which short runs already cover.
  drawnPerFault: [10, 30, 100],
} satisfies Tempo;

const FOUNDED = { ...PILOT, spacingMs: 30_000, spacings: 1200, stepSpacings: 30 } satisfies Tempo;
const FOUNDERS = 10;

const VARIANTS = {
  '5': (plan) => plan,
  '6': (plan) => ({ ...plan, protocol: 6 }),
  '7': (plan) => ({ ...plan, protocol: 7 }),
  upgrade: withUpgrade,
  '6-to-7': (plan) => withScheduledUpgrade({ ...plan, protocol: 6 }),
  '5-to-7': (plan) => withScheduledUpgrade(withUpgrade(plan)),
  'large-postings': (plan) => ({ ...plan, protocol: 7, largePostings: true }),
} satisfies Record<string, (plan: Plan) => Plan>;
export type Protocol = keyof typeof VARIANTS | 'miner-changes';

const LATER_TURNS = ['upgrade', '5', '7', 'upgrade', '5', '6-to-7', '5-to-7', '7'] as const;

/** By seed, in turn. */
const PROTOCOLS = ['miner-changes', ...LATER_TURNS, '6', ...LATER_TURNS] as const;

export function drawPlan(seed: bigint, options: DrawOptions = {}): Plan {
  const { nodes, everything, pace = 'lesson' } = options;
  const isTurn = seed % 4n === 1n && nodes === undefined && !everything && pace === 'lesson';
  return withLightNodes(drawFullNodes(seed, options), options.lights ?? (isTurn ? 2 : 0));
}

/** Miner changes need enough nodes, and choose their own faults. */
function chooseProtocol(seed: bigint, { everything, nodes = CHANGING_NODES }: DrawOptions): Protocol {
  const turn = PROTOCOLS[Number(seed % BigInt(PROTOCOLS.length))]!;
  return turn === 'miner-changes' && (everything || nodes < CHANGING_NODES) ? '6' : turn;
}

function drawFullNodes(seed: bigint, options: DrawOptions): Plan {
  if (options.pace === 'founded') return drawFounded(seed, options);

  const { protocol = chooseProtocol(seed, options), nodes = CHANGING_NODES } = options;
  if (protocol === 'miner-changes') {
    return withMinerChanges(drawVersion5(seed, { ...options, nodes: Math.max(nodes, CHANGING_NODES) }));
  }
  return VARIANTS[protocol](drawVersion5(seed, options));
}

/** Protocol 7 unless another is asked for. Throws USAGE for miner changes, whose plans choose their own faults. */
function drawFounded(seed: bigint, { protocol = '7', nodes = FOUNDERS, ...options }: DrawOptions): Plan {
  if (protocol === 'miner-changes') {
    throw usageError('--pace founded has no miner changes', 'use another --protocol or another pace');
  }
  const outages = withOutages(drawVersion5(seed, { ...options, nodes }));
  const plan = VARIANTS[protocol](outages);
  // The end of any cut heals all links, so the cuts around an upgrade would end an outage early.
  const isKept = (fault: Fault) => fault.kind !== 'cut' || outages.faults.includes(fault);
  return { ...plan, faults: plan.faults.filter(isKept) };
}

function drawVersion5(seed: bigint, options: DrawOptions): Plan {
  const random = createPlanRng(seed, 'plan');
  const { rng } = random;
  const everything = options.everything ?? false;

  const nodes = options.nodes ?? (random.chance(0.8) ? 3 + rng.below(10) : 3 + rng.below(38));
  const miners =
    everything || options.pace === 'founded' || random.chance(0.6)
      ? nodes
      : Math.max(3, Math.ceil(nodes * random.between(0.4, 1)));

  const { spacingMs, spacings, ...tempo } = drawTempo(random, options);
  const safetyMs = spacings * spacingMs;

  const realKeys = !everything && random.chance(0.05);
  const adversaries = everything ? nextAdversaries(random, seed, miners) : drawAdversaries(random, miners);
  const realWork = !everything && nodes <= 12 && adversaries.length === 0 && random.chance(0.08);
  const calm = !everything && random.chance(0.1);

  const plan: Omit<Plan, 'faults' | 'core'> = {
    version: 1,
    protocol: 5,
    upgrade: null,
    scheduleAtStep: null,
    minerChanges: null,
    seed: String(seed),
    spacingMs,
    stepSpacings: tempo.stepSpacings,
    finalityDepth: random.pick([1, 6, 12, 12, 36]),
    authorSpacing: !everything && random.chance(0.15),
    nodes,
    miners,
    hashShares: drawShares(random, miners),
    ...drawTopology(random, nodes, options),
    links: {
      delayMs: random.pick([
        [1, 20],
        [5, 60],
        [20, 300],
        [100, 1000],
      ]),
      loss: everything ? 0.05 : random.pick([0, 0, 0.02, 0.1, 0.3]),
      duplication: everything ? 0.05 : random.pick([0, 0, 0.1, 0.5]),
      reordering: everything ? 0.05 : random.pick([0, 0, 0.05, 0.3]),
      bytesPerMs: null,
    },
    diskMs: random.pick([1, 5, 5, 40, 200]),
    clocks: drawClocks(random, nodes, spacingMs, everything || random.chance(0.5)),
    adversaries,
    tinyLimits: !everything && random.chance(0.15),
    hasOutbox: true,
    realWork,
    realKeys,
    eager: !everything && nodes <= 12 && random.chance(0.15),
    repeatOneIn: options.repeatOneIn ?? 8,
    safetyMs,
  };

  const core = drawCore(random, plan);
  if (everything) return { ...plan, core, faults: drawEveryFault(random, plan, tempo.spacingsPerFault) };
  return { ...plan, core, faults: calm ? [] : drawFaults(random, plan, tempo.drawnPerFault) };
}

/** Links per node in a large pilot, as in gossipsub: more than the number of adversaries. */
const PILOT_DEGREE = 8;

/** Long runs are well connected, because nodes that are linked only through a banned adversary stay apart. */
function drawTopology(
  random: PlanRng,
  nodes: number,
  { pace }: DrawOptions,
): Pick<Plan, 'topology' | 'degree'> {
  const topology =
    nodes > 20 ? 'random' : random.pick(['random', 'random', 'ring', 'star', 'full', 'clusters'] as const);
  const degree = 3 + random.rng.below(4);
  if (pace !== 'pilot' && pace !== 'founded') return { topology, degree };
  return nodes > 2 * PILOT_DEGREE
    ? { topology: 'random', degree: PILOT_DEGREE }
    : { topology: 'full', degree };
}

function drawTempo(random: PlanRng, { everything, pace }: DrawOptions): Tempo {
  if (pace === 'pilot') return PILOT;
  if (pace === 'founded') return FOUNDED;
  if (everything) return LESSON;
  const spacingMs = random.pick([2000, 2000, 5000, 5000, 10_000]);
  return { ...LESSON, spacingMs, spacings: random.pick([120, 120, 240, 480]) };
}

function drawShares(random: PlanRng, miners: number): number[] {
  const shape = random.pick(['equal', 'equal', 'harmonic', 'one']);
  const raw = Array.from({ length: miners }, (_, i) => {
    if (shape === 'harmonic') return 1 / (i + 1);
    return shape === 'one' && i === 0 ? 0.8 * miners : random.between(0.6, 1.4);
  });
  const sum = raw.reduce((a, b) => a + b, 0);
  // Some communities hash far faster than the floor requires, so that the target has to adjust.
  const total = random.pick([1.2, 2, 2, 20]);
  return raw.map((share) => (share / sum) * total);
}

/** Offsets stay within half the tolerance for fast clocks, so no two clocks differ by more than the tolerance. */
function drawClocks(random: PlanRng, nodes: number, spacingMs: number, isOff: boolean): Plan['clocks'] {
  const tolerance = Math.max(2 * spacingMs, 10_000) / 2 - 1000;
  return Array.from({ length: nodes }, () => ({
    offsetMs: isOff ? 0 + Math.round(random.between(-tolerance, tolerance) / 2) : 0,
    driftPpm: isOff ? 0 + Math.round(random.between(-50, 50)) : 0,
  }));
}

const MOST_ADVERSARIES = 3;

function drawAdversaries(random: PlanRng, miners: number): Plan['adversaries'] {
  const most = Math.min(MOST_ADVERSARIES, toleratedMiners(miners));
  if (most === 0 || random.chance(0.5)) return [];
  const nodes = random.some(miners, 1 + random.rng.below(most));
  return nodes.map((node) => ({ node, kind: random.pick(ADVERSARIES) }));
}

/** The maximum number of adversaries, leaving two honest miners. Any N consecutive seeds cover all N kinds. */
function nextAdversaries(random: PlanRng, seed: bigint, miners: number): Plan['adversaries'] {
  const count = Math.min(MOST_ADVERSARIES, toleratedMiners(miners), miners - 2);
  const first = Number((seed * BigInt(MOST_ADVERSARIES)) % BigInt(ADVERSARIES.length));
  return random
    .some(miners, count)
    .map((node, i) => ({ node, kind: ADVERSARIES[(first + i) % ADVERSARIES.length]! }));
}

function drawCore(random: PlanRng, plan: Omit<Plan, 'faults' | 'core'>): number[] {
  const bad = new Set(plan.adversaries.map(({ node }) => node));
  const honest = Array.from({ length: plan.nodes }, (_, i) => i).filter((i) => !bad.has(i));
  const miners = honest.filter((i) => i < plan.miners);
  const least = Math.min(miners.length, Math.floor(plan.miners / 2) + 1);
  const chosen = random.some(miners.length, least + random.rng.below(miners.length - least + 1));
  const others = honest.filter((i) => i >= plan.miners && random.chance(0.5));
  return [...chosen.map((i) => miners[i]!), ...others];
}

function drawFaults(random: PlanRng, plan: Omit<Plan, 'faults' | 'core'>, means: readonly number[]): Fault[] {
  const { nodes, safetyMs, spacingMs } = plan;
  const everyone = Array.from({ length: nodes }, (_, i) => i);
  const { rng } = random;
  const faults: Fault[] = [];
  const meanMs = random.pick(means) * spacingMs;

  // A sole miner that lost its own block may never sign on that parent again, and no other miner would.
  const isAlone = plan.miners - plan.adversaries.length < 2;
  const kinds = (Object.keys(DRAW) as (keyof typeof DRAW)[]).filter((kind) => !isAlone || kind !== 'flip');
  const wanted = kinds.filter(() => random.chance(0.5));

  for (let atMs = meanMs; atMs < safetyMs; atMs += -Math.log(1 - rng.next()) * meanMs) {
    const kind = random.pick(wanted.length === 0 ? kinds : wanted);
    faults.push(DRAW[kind](random, { atMs: Math.round(atMs), everyone, plan }));
  }

  return faults;
}

type DrawFault = (
  random: PlanRng,
  given: { atMs: number; everyone: number[]; plan: Omit<Plan, 'faults' | 'core'> },
) => Fault;

const DRAW = {
  crash: (random, { atMs, everyone, plan }) => ({
    kind: 'crash',
    atMs,
    nodes: random.some(everyone.length, 1 + random.rng.below(Math.ceil(everyone.length / 3))),
    mode: random.pick(CRASH_MODES),
    downMs: Math.round(random.between(0, 20 * plan.spacingMs)),
    again: random.chance(0.3) ? 1 + random.rng.below(4) : 0,
  }),
  crashAll: (random, { atMs, everyone, plan }) => ({
    kind: 'crash',
    atMs,
    nodes: everyone,
    mode: random.pick(CRASH_MODES),
    downMs: Math.round(random.between(0, 10 * plan.spacingMs)),
    again: random.chance(0.3) ? 1 : 0,
  }),
  pause: (random, { atMs, everyone, plan }) => ({
    kind: 'pause',
    atMs,
    nodes: random.some(everyone.length, 1 + random.rng.below(2)),
    forMs: Math.round(random.between(1000, 24 * plan.spacingMs)),
  }),
  sleep: (random, { atMs, everyone }) => ({
    kind: 'pause',
    atMs,
    nodes: everyone,
    forMs: Math.round(random.pick([60_000, 600_000, 8 * 3_600_000])),
  }),
  cut: (random, { atMs, everyone, plan }) => {
    const cut = random.chance(0.25) ? 1 : 1 + random.rng.below(everyone.length - 1);
    const from = random.some(everyone.length, cut);
    return {
      kind: 'cut',
      atMs,
      from,
      to: everyone.filter((i) => !from.includes(i)),
      bothWays: random.chance(0.7),
      forMs: Math.round(random.between(2, random.pick([10, 40, 100])) * plan.spacingMs),
    };
  },
  links: (random, { atMs, plan }) => ({
    kind: 'links',
    atMs,
    links: {
      delayMs: [10, random.pick([100, 1000, 3000])],
      loss: random.between(0, 0.4),
      duplication: random.between(0, 0.5),
      reordering: random.between(0, 0.3),
      bytesPerMs: random.chance(0.3) ? 8 : null,
    },
    forMs: Math.round(random.between(4, 20) * plan.spacingMs),
  }),
  slow: (random, { atMs, everyone, plan }) => ({
    kind: 'slow',
    atMs,
    node: random.pick(everyone),
    links: {
      delayMs: [200, random.pick([500, 2000])],
      loss: 0,
      duplication: 0,
      reordering: 0,
      bytesPerMs: random.pick([1, 8]),
    },
    forMs: Math.round(random.between(4, 40) * plan.spacingMs),
  }),
  flip: (random, { atMs, everyone }) => ({
    kind: 'flip',
    atMs,
    node: random.pick(everyone),
    downMs: Math.round(random.between(0, 5000)),
  }),
  full: (random, { atMs, everyone, plan }) => ({
    kind: 'full',
    atMs,
    node: random.pick(everyone),
    forMs: Math.round(random.between(1, 20) * plan.spacingMs),
  }),
  disk: (random, { atMs, everyone, plan }) => ({
    kind: 'disk',
    atMs,
    node: random.pick(everyone),
    syncMs: random.pick([500, 2000, 5000]),
    forMs: Math.round(random.between(2, 20) * plan.spacingMs),
  }),
  clock: (random, { atMs, everyone, plan }) => {
    const most = (Math.max(2 * plan.spacingMs, 10_000) / 2 - 1000) / 2;
    return {
      kind: 'clock',
      atMs,
      node: random.pick(everyone),
      offsetMs: Math.round(random.between(-most, most)),
    };
  },
  power: (random, { atMs, plan }) => ({
    kind: 'power',
    atMs,
    nodes: random.some(plan.miners, random.chance(0.5) ? plan.miners : 1 + random.rng.below(plan.miners)),
    factor: random.pick([0.1, 0.3, 3, 10]),
  }),
} satisfies Readonly<Record<Fault['kind'] | 'crashAll' | 'sleep', DrawFault>>;

/** Faults of a plan with `everything`: one for each counted class. */
const EVERY: readonly DrawFault[] = [
  ...CRASH_MODES.map(
    (mode): DrawFault =>
      (...given) => ({ ...DRAW.crash(...given), mode, again: 1 }),
  ),
  DRAW.crashAll,
  DRAW.pause,
  // A longer pause would leave no time for the other faults.
  (...given) => ({ ...DRAW.sleep(...given), forMs: 60_000 }),
  (...given) => ({ ...DRAW.cut(...given), bothWays: true }),
  (...given) => ({ ...DRAW.cut(...given), bothWays: false }),
  DRAW.links,
  DRAW.slow,
  DRAW.flip,
  DRAW.full,
  DRAW.disk,
  DRAW.clock,
  DRAW.power,
];

/** Repeats all faults in random order at a fixed rate. */
function drawEveryFault(
  random: PlanRng,
  plan: Omit<Plan, 'faults' | 'core'>,
  spacingsPerFault: number,
): Fault[] {
  const everyone = Array.from({ length: plan.nodes }, (_, i) => i);
  const paceMs = spacingsPerFault * plan.spacingMs;
  const faults: Fault[] = [];
  let left: DrawFault[] = [];
  for (let atMs = paceMs; atMs < plan.safetyMs; atMs += paceMs) {
    if (left.length === 0) left = [...EVERY];
    const [draw] = left.splice(random.rng.below(left.length), 1);
    faults.push(draw!(random, { atMs, everyone, plan }));
  }
  return faults;
}
