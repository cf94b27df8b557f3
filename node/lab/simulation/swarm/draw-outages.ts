/** Turns a plan into a founded community's, whose outages outlast the reorganisation depth. */
import { quorumOf } from '../../../chain/consensus/finality.ts';
import { MAX_REORG_DEPTH } from '../../../chain/core/limits.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { CRASH_MODES, type Fault, type Plan } from './plan.ts';
import { createPlanRng, type PlanRng } from './plan-rng.ts';

/** Hash rate of a founder, as a multiple of one block per spacing at the lowest difficulty. */
const FOUNDER_SHARE = 11;
const SHORT_DEPTH = 16;
/** Remainders of the seed by 8: one with the real depth, one with the short one. */
const DEAD_BRANCH_SEEDS = [5n, 7n];

interface Outage {
  readonly atMs: number;
  readonly forMs: number;
  readonly everyone: number[];
}

/**
 * Half of the seeds have the real depth and one outage of 7 hours to 3 weeks, log-uniform. The others shorten the
 * depth, so that three outages cost less and overlap the plan's other faults. A quarter of each end with a dead branch.
 */
export function withOutages(plan: Plan): Plan {
  const random = createPlanRng(BigInt(plan.seed), 'outages');
  const isShort = BigInt(plan.seed) % 4n >= 2n;
  const [leastMs, mostMs] = isShort ? [HOUR_MS / 4, 3 * HOUR_MS] : [7 * HOUR_MS, 21 * DAY_MS];
  const everyone = Array.from({ length: plan.nodes }, (_, node) => node);

  const outages: Fault[] = [];
  let atMs = Math.round(random.between(0.2, 1) * HOUR_MS);

  for (let left = isShort ? 3 : 1; left > 0; left--) {
    const forMs = Math.round(leastMs * (mostMs / leastMs) ** random.rng.next());
    outages.push(...random.pick(OUTAGES)(random, { atMs, forMs, everyone }));
    outages.push(crashWhileHealing(random, { atMs: atMs + forMs, forMs, everyone }));
    atMs += forMs + Math.round(random.between(0.1, 1) * HOUR_MS);
  }

  const honest = everyone.filter((node) => !plan.adversaries.some((adversary) => adversary.node === node));
  const miners = honest.filter((node) => node < plan.miners);
  const quorum = miners.slice(0, quorumOf(plan.miners));
  const endsDead = DEAD_BRANCH_SEEDS.includes(BigInt(plan.seed) % 8n) && miners.length > quorum.length;
  if (endsDead) {
    const forMs = Math.round(random.between(6, 12) * HOUR_MS);
    outages.push(...leaveDeadBranch(quorum, { atMs, forMs, everyone }));
    atMs += forMs + 1;
  }

  // The end of any cut heals all links, and pausing every node would mask an outage.
  const others = plan.faults.filter(
    (fault) => fault.atMs < atMs && fault.kind !== 'cut' && fault.kind !== 'pause',
  );

  return {
    ...plan,
    finalityDepth: 12,
    authorSpacing: true,
    reorgDepth: isShort ? SHORT_DEPTH : MAX_REORG_DEPTH,
    hashShares: plan.hashShares.map(() => FOUNDER_SHARE),
    realWork: false,
    eager: false,
    safetyMs: atMs,
    core: honest.filter((node) => !endsDead || node !== quorum[0]),
    expectsFinality: true,
    faults: [...others, ...outages].sort((a, b) => a.atMs - b.atMs),
  };
}

function cutOff(from: number[], { atMs, forMs, everyone }: Outage): Fault {
  const to = everyone.filter((node) => !from.includes(node));
  return { kind: 'cut', atMs, from, to, bothWays: true, forMs };
}

/**
 * A bare quorum finalises on its own, then loses power until the end of the split. One of it stays down afterwards, so
 * finality needs the votes of miners whose dead branch is far longer than the chain.
 */
function leaveDeadBranch(quorum: number[], outage: Outage): Fault[] {
  const atMs = outage.atMs + HOUR_MS;
  return [
    cutOff(quorum, outage),
    { kind: 'crash', atMs, nodes: quorum, mode: 'torn', downMs: outage.forMs, again: 0 },
  ];
}

const someOf = (random: PlanRng, { everyone }: Outage, least: number, most: number): number[] =>
  random.some(everyone.length, Math.min(everyone.length - 1, least + random.rng.below(most - least + 1)));

const OUTAGES: readonly ((random: PlanRng, outage: Outage) => Fault[])[] = [
  // A few homes are offline, and the others finalise.
  (random, outage) => someOf(random, outage, 1, 3).map((node) => cutOff([node], outage)),
  // The hub is offline.
  (_, outage) => outage.everyone.map((node) => cutOff([node], outage)),
  // Neither side has a quorum.
  (random, outage) => [cutOff(someOf(random, outage, 4, 5), outage)],
  // Up to four partitions, which split off a few blocks apart.
  (random, outage) => {
    const laterMs = Math.round(random.between(0, 300_000));
    const second = { ...outage, atMs: outage.atMs + laterMs, forMs: outage.forMs - laterMs };
    return [cutOff(someOf(random, outage, 3, 5), outage), cutOff(someOf(random, outage, 3, 5), second)];
  },
  // One side loses power for the end of the split, so the better branch may be the shorter.
  (random, outage) => {
    const nodes = someOf(random, outage, 5, 7);
    const downMs = Math.round(random.between(0.1, 0.6) * outage.forMs);
    const atMs = outage.atMs + outage.forMs - downMs;
    return [cutOff(nodes, outage), { kind: 'crash', atMs, nodes, mode: 'torn', downMs, again: 0 }];
  },
];

function crashWhileHealing(random: PlanRng, outage: Outage): Fault {
  const atMs = outage.atMs + Math.round(random.between(0, 3000));
  const nodes = someOf(random, outage, 1, 4);
  return { kind: 'crash', atMs, nodes, mode: random.pick(CRASH_MODES), downMs: 1000, again: 0 };
}
