/** Turns a plan into one whose miners change, with faults aimed at the changes. */
import { MIN_MINERS } from '../../../chain/protocol/authorities.ts';
import { CRASH_MODES, type Fault, type MinerChanges, type Plan, withoutNodes } from './plan.ts';
import { createPlanRng } from './plan-rng.ts';

type Random = ReturnType<typeof createPlanRng>;

/** Ten miners and four successors. */
export const CHANGING_NODES = 14;
/** Two quorums of seven, in sets of ten that differ by one miner, have three miners in common. */
const TOLERATED = 2;
const LOST = 4;

const range = (length: number) => Array.from({ length }, (_, node) => node);

function aimedFaults(random: Random, { nodes, spacingMs }: Plan, atMs: number): Fault[] {
  const spacings = (least: number, most: number) => Math.round(random.between(least, most) * spacingMs);
  const from = random.some(nodes, 1 + random.rng.below(Math.floor(nodes / 2)));
  const to = range(nodes).filter((node) => !from.includes(node));
  const faults: Fault[] = [
    { kind: 'cut', atMs: atMs + spacings(0, 40), from, to, bothWays: true, forMs: spacings(5, 40) },
    {
      kind: 'crash',
      atMs: atMs + spacings(0, 40),
      nodes: random.some(nodes, 1 + random.rng.below(4)),
      mode: random.pick(CRASH_MODES),
      downMs: spacings(0, 12),
      again: random.rng.below(2),
    },
  ];
  return faults.filter(() => random.chance(0.7));
}

/** Each node is changed at most once. Changes come in bursts, so that several are pending together. */
function drawChanges(random: Random, plan: Plan, seated: number[], spare: number[]): MinerChanges['changes'] {
  let atMs = 0;
  return range(4).map((i) => {
    if (i === 0 || random.chance(0.5)) atMs += Math.round(random.between(0.02, 0.2) * plan.safetyMs);
    const kind = random.pick(['add', 'add', 'remove', 'replace', 'rekey']);
    const remove = kind === 'add' ? null : seated.pop()!;
    if (kind === 'remove') return { atMs, remove, add: null };
    return { atMs, remove, add: kind === 'rekey' ? remove : spare.pop()! };
  });
}

/** Needs at least `CHANGING_NODES` nodes. One plan in three loses four miners and recovers. */
export function withMinerChanges(plan: Plan): Plan {
  const random = createPlanRng(BigInt(plan.seed), 'miner changes');
  const { nodes, safetyMs } = plan;
  const spare = range(nodes).slice(MIN_MINERS);
  const recovers = random.chance(1 / 3);

  const adversaries = plan.adversaries
    .filter(({ node }) => node < MIN_MINERS)
    .slice(0, recovers ? 0 : TOLERATED);
  const honest = range(nodes).filter((node) => adversaries.every((bad) => bad.node !== node));
  const seated = honest.filter((node) => node < MIN_MINERS);
  const lost = recovers ? seated.slice(-LOST) : [];

  const lostAtMs = Math.round(random.between(0.05, 0.3) * safetyMs);
  const changes = recovers
    ? spare.slice(0, LOST).map((add, i) => ({ atMs: lostAtMs, remove: lost[i]!, add }))
    : drawChanges(random, plan, seated, spare);

  const aimed = changes.flatMap(({ atMs }) => aimedFaults(random, plan, atMs));
  const faults = withoutNodes([...plan.faults, ...aimed], lost).filter(({ atMs }) => atMs < safetyMs);
  if (recovers)
    faults.push({ kind: 'crash', atMs: lostAtMs, nodes: lost, mode: 'prefix', downMs: safetyMs, again: 0 });
  const acceptAfterMs = recovers ? range(nodes).map(() => random.rng.below(40) * plan.spacingMs) : null;

  return {
    ...plan,
    protocol: 6,
    miners: MIN_MINERS,
    minerChanges: { changes, acceptAfterMs },
    // Every miner finds blocks and finality is shallow, so that handovers fit into the run.
    hashShares: range(nodes).map(() => random.between(0.1, 0.3)),
    finalityDepth: Math.min(plan.finalityDepth, 12),
    authorSpacing: random.chance(0.6),
    adversaries,
    core: honest.filter((node) => !lost.includes(node)),
    faults: faults.sort((a, b) => a.atMs - b.atMs),
  };
}
