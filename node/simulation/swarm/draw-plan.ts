/** From a seed to a plan: every feature is on in some seeds and off in others. */
import { createRng, deriveSeed, type Rng } from '../../util/rng.ts';
import { ADVERSARIES, type Fault, type Plan, toleratedMiners } from './plan.ts';

export interface DrawOptions {
  /** Default: drawn from 3 to 40. */
  nodes?: number | undefined;
  /** Default 8. */
  repeatOneIn?: number | undefined;
  /**
   * Spacing 5 s, every class of fault in every plan, and adversaries, whose kinds take turns from seed to seed: what the
   * speed is measured at. How nodes are built stays as usual.
   */
  everything?: boolean | undefined;
  /** Default 'lesson'. */
  pace?: Pace | undefined;
}

/**
 * How fast a community lives. `lesson`: a market step every six blocks, and as many transactions as the blocks can use.
 * `pilot`: blocks every 10 s and steps of a quarter of an hour, as in the preset `pilot-15min`; a seed lasts six hours.
 */
export type Pace = 'lesson' | 'pilot';

interface Tempo {
  readonly spacingMs: number;
  /** Of the safety phase. */
  readonly spacings: number;
  readonly stepSpacings: number;
  /** Between two faults of a plan with everything. */
  readonly spacingsPerFault: number;
  /** Means of others, of which each plan draws one. */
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
  // In long runs a fault every few blocks was nearly nothing but restarts, which short ones have as well.
  drawnPerFault: [10, 30, 100],
} satisfies Tempo;

interface Dice {
  readonly rng: Rng;
  chance(probability: number): boolean;
  between(least: number, most: number): number;
  pick<T>(values: readonly T[]): T;
  /** Some of the numbers below n, in order. */
  some(n: number, count: number): number[];
}

function createDice(seed: bigint): Dice {
  const rng = createRng(deriveSeed(seed, 'plan'));
  const dice: Dice = {
    rng,
    chance: (probability) => rng.next() < probability,
    between: (least, most) => least + rng.next() * (most - least),
    pick: (values) => values[rng.below(values.length)]!,
    some(n, count) {
      const left = Array.from({ length: n }, (_, i) => i);
      const taken: number[] = [];
      while (taken.length < count && left.length > 0) taken.push(...left.splice(rng.below(left.length), 1));
      return taken.sort((a, b) => a - b);
    },
  };
  return dice;
}

export function drawPlan(seed: bigint, options: DrawOptions = {}): Plan {
  const dice = createDice(seed);
  const { rng } = dice;
  const everything = options.everything ?? false;
  const nodes = options.nodes ?? (dice.chance(0.8) ? 3 + rng.below(10) : 3 + rng.below(38));
  const miners =
    everything || dice.chance(0.6) ? nodes : Math.max(3, Math.ceil(nodes * dice.between(0.4, 1)));
  const { spacingMs, spacings, ...tempo } = drawTempo(dice, options);
  const safetyMs = spacings * spacingMs;
  const realKeys = !everything && dice.chance(0.05);
  const adversaries = everything ? nextAdversaries(dice, seed, miners) : drawAdversaries(dice, miners);
  const realWork = !everything && nodes <= 12 && adversaries.length === 0 && dice.chance(0.08);
  const calm = !everything && dice.chance(0.1);
  const plan: Omit<Plan, 'faults' | 'core'> = {
    version: 1,
    seed: String(seed),
    spacingMs,
    stepSpacings: tempo.stepSpacings,
    finalityDepth: dice.pick([1, 6, 12, 12, 36]),
    authorSpacing: !everything && dice.chance(0.15),
    nodes,
    miners,
    hashShares: drawShares(dice, miners),
    ...drawTopology(dice, nodes, options),
    links: {
      delayMs: dice.pick([
        [1, 20],
        [5, 60],
        [20, 300],
        [100, 1000],
      ]),
      loss: everything ? 0.05 : dice.pick([0, 0, 0.02, 0.1, 0.3]),
      duplication: everything ? 0.05 : dice.pick([0, 0, 0.1, 0.5]),
      reordering: everything ? 0.05 : dice.pick([0, 0, 0.05, 0.3]),
      bytesPerMs: null,
    },
    diskMs: dice.pick([1, 5, 5, 40, 200]),
    clocks: drawClocks(dice, nodes, spacingMs, everything || dice.chance(0.5)),
    adversaries,
    tinyLimits: !everything && dice.chance(0.15),
    realWork,
    realKeys,
    eager: !everything && nodes <= 12 && dice.chance(0.15),
    repeatOneIn: options.repeatOneIn ?? 8,
    safetyMs,
  };
  const core = drawCore(dice, plan);
  if (everything) return { ...plan, core, faults: drawEveryFault(dice, plan, tempo.spacingsPerFault) };
  return { ...plan, core, faults: calm ? [] : drawFaults(dice, plan, tempo.drawnPerFault) };
}

/** Links of each node of a large pilot, as a node of gossipsub has: more than there are adversaries. */
const PILOT_DEGREE = 8;

/**
 * Where an adversary that is banned was the only way to others, they stay apart: for longer than a chain may be
 * reorganised, in a run that lasts as long as a pilot's.
 */
function drawTopology(dice: Dice, nodes: number, { pace }: DrawOptions): Pick<Plan, 'topology' | 'degree'> {
  const topology =
    nodes > 20 ? 'random' : dice.pick(['random', 'random', 'ring', 'star', 'full', 'clusters'] as const);
  const degree = 3 + dice.rng.below(4);
  if (pace !== 'pilot') return { topology, degree };
  return nodes > 2 * PILOT_DEGREE
    ? { topology: 'random', degree: PILOT_DEGREE }
    : { topology: 'full', degree };
}

function drawTempo(dice: Dice, { everything, pace }: DrawOptions): Tempo {
  if (pace === 'pilot') return PILOT;
  if (everything) return LESSON;
  const spacingMs = dice.pick([2000, 2000, 5000, 5000, 10_000]);
  return { ...LESSON, spacingMs, spacings: dice.pick([120, 120, 240, 480]) };
}

function drawShares(dice: Dice, miners: number): number[] {
  const shape = dice.pick(['equal', 'equal', 'harmonic', 'one']);
  const raw = Array.from({ length: miners }, (_, i) => {
    if (shape === 'harmonic') return 1 / (i + 1);
    return shape === 'one' && i === 0 ? 0.8 * miners : dice.between(0.6, 1.4);
  });
  const sum = raw.reduce((a, b) => a + b, 0);
  // Some communities hash far more than the floor asks for, so that the target has to find its place.
  const total = dice.pick([1.2, 2, 2, 20]);
  return raw.map((share) => (share / sum) * total);
}

/** Within half of the tolerance for clocks that run ahead: no two of these differ by more than it. */
function drawClocks(dice: Dice, nodes: number, spacingMs: number, isOff: boolean): Plan['clocks'] {
  const tolerance = Math.max(2 * spacingMs, 10_000) / 2 - 1000;
  return Array.from({ length: nodes }, () => ({
    offsetMs: isOff ? 0 + Math.round(dice.between(-tolerance, tolerance) / 2) : 0,
    driftPpm: isOff ? 0 + Math.round(dice.between(-50, 50)) : 0,
  }));
}

const MOST_ADVERSARIES = 3;

function drawAdversaries(dice: Dice, miners: number): Plan['adversaries'] {
  const most = Math.min(MOST_ADVERSARIES, toleratedMiners(miners));
  if (most === 0 || dice.chance(0.5)) return [];
  const nodes = dice.some(miners, 1 + dice.rng.below(most));
  return nodes.map((node) => ({ node, kind: dice.pick(ADVERSARIES) }));
}

/** As many as there may be beside two honest miners. As many seeds in a row as there are kinds have all of them. */
function nextAdversaries(dice: Dice, seed: bigint, miners: number): Plan['adversaries'] {
  const count = Math.min(MOST_ADVERSARIES, toleratedMiners(miners), miners - 2);
  const first = Number((seed * BigInt(MOST_ADVERSARIES)) % BigInt(ADVERSARIES.length));
  return dice
    .some(miners, count)
    .map((node, i) => ({ node, kind: ADVERSARIES[(first + i) % ADVERSARIES.length]! }));
}

function drawCore(dice: Dice, plan: Omit<Plan, 'faults' | 'core'>): number[] {
  const bad = new Set(plan.adversaries.map(({ node }) => node));
  const honest = Array.from({ length: plan.nodes }, (_, i) => i).filter((i) => !bad.has(i));
  const miners = honest.filter((i) => i < plan.miners);
  const least = Math.min(miners.length, Math.floor(plan.miners / 2) + 1);
  const chosen = dice.some(miners.length, least + dice.rng.below(miners.length - least + 1));
  const others = honest.filter((i) => i >= plan.miners && dice.chance(0.5));
  return [...chosen.map((i) => miners[i]!), ...others];
}

function drawFaults(dice: Dice, plan: Omit<Plan, 'faults' | 'core'>, means: readonly number[]): Fault[] {
  const { nodes, safetyMs, spacingMs } = plan;
  const everyone = Array.from({ length: nodes }, (_, i) => i);
  const { rng } = dice;
  const faults: Fault[] = [];
  const meanMs = dice.pick(means) * spacingMs;
  // A single miner that lost its own block may never sign on that parent again, and nobody else would.
  const isAlone = plan.miners - plan.adversaries.length < 2;
  const kinds = (Object.keys(DRAW) as (keyof typeof DRAW)[]).filter((kind) => !isAlone || kind !== 'flip');
  const wanted = kinds.filter(() => dice.chance(0.5));
  for (let atMs = meanMs; atMs < safetyMs; atMs += -Math.log(1 - rng.next()) * meanMs) {
    const kind = dice.pick(wanted.length === 0 ? kinds : wanted);
    faults.push(DRAW[kind](dice, { atMs: Math.round(atMs), everyone, plan }));
  }
  return faults;
}

type DrawFault = (
  dice: Dice,
  given: { atMs: number; everyone: number[]; plan: Omit<Plan, 'faults' | 'core'> },
) => Fault;

const CRASHES = ['prefix', 'subset', 'torn'] as const;

const DRAW = {
  crash: (dice, { atMs, everyone, plan }) => ({
    kind: 'crash',
    atMs,
    nodes: dice.some(everyone.length, 1 + dice.rng.below(Math.ceil(everyone.length / 3))),
    mode: dice.pick(CRASHES),
    downMs: Math.round(dice.between(0, 20 * plan.spacingMs)),
    again: dice.chance(0.3) ? 1 + dice.rng.below(4) : 0,
  }),
  crashAll: (dice, { atMs, everyone, plan }) => ({
    kind: 'crash',
    atMs,
    nodes: everyone,
    mode: dice.pick(CRASHES),
    downMs: Math.round(dice.between(0, 10 * plan.spacingMs)),
    again: dice.chance(0.3) ? 1 : 0,
  }),
  pause: (dice, { atMs, everyone, plan }) => ({
    kind: 'pause',
    atMs,
    nodes: dice.some(everyone.length, 1 + dice.rng.below(2)),
    forMs: Math.round(dice.between(1000, 24 * plan.spacingMs)),
  }),
  sleep: (dice, { atMs, everyone }) => ({
    kind: 'pause',
    atMs,
    nodes: everyone,
    forMs: Math.round(dice.pick([60_000, 600_000, 8 * 3_600_000])),
  }),
  cut: (dice, { atMs, everyone, plan }) => {
    const cut = dice.chance(0.25) ? 1 : 1 + dice.rng.below(everyone.length - 1);
    const from = dice.some(everyone.length, cut);
    return {
      kind: 'cut',
      atMs,
      from,
      to: everyone.filter((i) => !from.includes(i)),
      bothWays: dice.chance(0.7),
      forMs: Math.round(dice.between(2, dice.pick([10, 40, 100])) * plan.spacingMs),
    };
  },
  links: (dice, { atMs, plan }) => ({
    kind: 'links',
    atMs,
    links: {
      delayMs: [10, dice.pick([100, 1000, 3000])],
      loss: dice.between(0, 0.4),
      duplication: dice.between(0, 0.5),
      reordering: dice.between(0, 0.3),
      bytesPerMs: dice.chance(0.3) ? 8 : null,
    },
    forMs: Math.round(dice.between(4, 20) * plan.spacingMs),
  }),
  slow: (dice, { atMs, everyone, plan }) => ({
    kind: 'slow',
    atMs,
    node: dice.pick(everyone),
    links: {
      delayMs: [200, dice.pick([500, 2000])],
      loss: 0,
      duplication: 0,
      reordering: 0,
      bytesPerMs: dice.pick([1, 8]),
    },
    forMs: Math.round(dice.between(4, 40) * plan.spacingMs),
  }),
  flip: (dice, { atMs, everyone }) => ({
    kind: 'flip',
    atMs,
    node: dice.pick(everyone),
    downMs: Math.round(dice.between(0, 5000)),
  }),
  full: (dice, { atMs, everyone, plan }) => ({
    kind: 'full',
    atMs,
    node: dice.pick(everyone),
    forMs: Math.round(dice.between(1, 20) * plan.spacingMs),
  }),
  disk: (dice, { atMs, everyone, plan }) => ({
    kind: 'disk',
    atMs,
    node: dice.pick(everyone),
    syncMs: dice.pick([500, 2000, 5000]),
    forMs: Math.round(dice.between(2, 20) * plan.spacingMs),
  }),
  clock: (dice, { atMs, everyone, plan }) => {
    const most = (Math.max(2 * plan.spacingMs, 10_000) / 2 - 1000) / 2;
    return {
      kind: 'clock',
      atMs,
      node: dice.pick(everyone),
      offsetMs: Math.round(dice.between(-most, most)),
    };
  },
  power: (dice, { atMs, plan }) => ({
    kind: 'power',
    atMs,
    nodes: dice.some(plan.miners, dice.chance(0.5) ? plan.miners : 1 + dice.rng.below(plan.miners)),
    factor: dice.pick([0.1, 0.3, 3, 10]),
  }),
} satisfies Readonly<Record<Fault['kind'] | 'crashAll' | 'sleep', DrawFault>>;

/** What a plan with everything has: each class that is counted. */
const EVERY: readonly DrawFault[] = [
  ...CRASHES.map(
    (mode): DrawFault =>
      (...given) => ({ ...DRAW.crash(...given), mode, again: 1 }),
  ),
  DRAW.crashAll,
  DRAW.pause,
  // Longer, and there would be no time left for the others.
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

/** All of them in a drawn order, again and again, at a fixed rate. */
function drawEveryFault(dice: Dice, plan: Omit<Plan, 'faults' | 'core'>, spacingsPerFault: number): Fault[] {
  const everyone = Array.from({ length: plan.nodes }, (_, i) => i);
  const paceMs = spacingsPerFault * plan.spacingMs;
  const faults: Fault[] = [];
  let left: DrawFault[] = [];
  for (let atMs = paceMs; atMs < plan.safetyMs; atMs += paceMs) {
    if (left.length === 0) left = [...EVERY];
    const [draw] = left.splice(dice.rng.below(left.length), 1);
    faults.push(draw!(dice, { atMs, everyone, plan }));
  }
  return faults;
}
