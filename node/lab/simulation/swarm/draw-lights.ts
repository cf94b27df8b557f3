/** Adds light nodes to a plan, and exposes them to its faults. */
import { CRASH_MODES, type Fault, type Plan } from './plan.ts';
import { createPlanRng, type PlanRng } from './plan-rng.ts';

/** Mean interval between the faults that hit one light node alone. */
const SPACINGS_PER_FAULT = 30;

/** The light nodes are new members, so the plan keeps its miners and its core. */
export function withLightNodes(plan: Plan, count: number): Plan {
  if (count === 0) return plan;

  const random = createPlanRng(BigInt(plan.seed), 'light nodes');
  const lights = Array.from({ length: count }, (_, i) => plan.nodes + i);
  const shared = plan.faults.map((fault) => extendFault(fault, { random, plan, lights }));
  const own = lights.flatMap((node) => drawOwnFaults(random, plan, node));

  return {
    ...plan,
    nodes: plan.nodes + count,
    lights: count,
    clocks: [...plan.clocks, ...lights.map(() => random.pick(plan.clocks))],
    faults: [...shared, ...own].sort((a, b) => a.atMs - b.atMs),
  };
}

/** A fault of every node also hits the light nodes, and a cut puts each of them on one side. */
function extendFault(
  fault: Fault,
  { random, plan, lights }: { random: PlanRng; plan: Plan; lights: readonly number[] },
): Fault {
  if (fault.kind === 'cut') {
    const near = lights.filter(() => random.chance(0.5));
    const far = lights.filter((node) => !near.includes(node));
    return { ...fault, from: [...fault.from, ...near], to: [...fault.to, ...far] };
  }

  const hitsAll = (fault.kind === 'crash' || fault.kind === 'pause') && fault.nodes.length === plan.nodes;
  return hitsAll ? { ...fault, nodes: [...fault.nodes, ...lights] } : fault;
}

/** Cuts of a home's line, and power cuts. Half of the latter follow a slow sync, so that writes are in flight. */
function drawOwnFaults(random: PlanRng, { nodes, safetyMs, spacingMs }: Plan, node: number): Fault[] {
  const drawMs = (least: number, most: number) => Math.round(random.between(least, most) * spacingMs);
  const fullNodes = Array.from({ length: nodes }, (_, i) => i);
  const faults: Fault[] = [];

  const drawGapMs = () => drawMs(1, 2 * SPACINGS_PER_FAULT);
  for (let atMs = drawGapMs(); atMs + 2 * spacingMs < safetyMs; atMs += drawGapMs()) {
    if (random.chance(0.4)) {
      faults.push({ kind: 'cut', atMs, from: [node], to: fullNodes, bothWays: true, forMs: drawMs(1, 10) });
      continue;
    }

    if (random.chance(0.5)) faults.push({ kind: 'disk', atMs, node, syncMs: 5000, forMs: 2 * spacingMs });
    const outage = { mode: random.pick(CRASH_MODES), downMs: drawMs(0, 10), again: random.rng.below(2) };
    faults.push({ kind: 'crash', atMs: atMs + drawMs(1, 2), nodes: [node], ...outage });
  }
  return faults;
}
