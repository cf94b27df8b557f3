/** Turns a plan into one that upgrades, with faults aimed at the activation. */

import { CRASH_MODES, type Fault, type Plan, PRUNING_NODE } from './plan.ts';
import { createPlanRng } from './plan-rng.ts';

export function withUpgrade(plan: Plan): Plan {
  const random = createPlanRng(BigInt(plan.seed), 'upgrade');
  const { spacingMs, safetyMs, miners, nodes } = plan;
  const stepMs = plan.stepSpacings * spacingMs;
  const fromStep = 1 + Math.floor((random.between(0.15, 0.5) * safetyMs) / stepMs);
  // In a swarm, step 0 opens for orders at time 0.
  const activationMs = (fromStep - 1) * stepMs;
  const spacings = (least: number, most: number) => Math.round(random.between(least, most) * spacingMs);

  const holders = random.some(miners, 1 + random.rng.below(Math.ceil(miners / 2)));
  // Isolating all holders leaves a version 5 branch; isolating one lets both sides activate.
  const from = random.chance(0.7) ? holders : holders.slice(0, 1);
  const to = Array.from({ length: nodes }, (_, node) => node).filter((node) => !from.includes(node));
  const cut: Fault = {
    kind: 'cut',
    atMs: activationMs + spacings(-2, 2),
    from,
    to,
    bothWays: true,
    forMs: spacings(10, 30),
  };

  const crashes = [spacings(0, 6), spacings(6, 30)].map(
    (afterMs): Fault => ({
      kind: 'crash',
      atMs: activationMs + afterMs,
      nodes: random.some(nodes, 1 + random.rng.below(Math.ceil(nodes / 2))),
      mode: random.pick(CRASH_MODES),
      downMs: spacings(0, 12),
      again: random.rng.below(2),
    }),
  );
  const aimed = [cut, ...crashes].filter(() => random.chance(0.8));

  const afterPruning: Fault = {
    kind: 'crash',
    atMs: safetyMs - spacingMs,
    nodes: [PRUNING_NODE],
    mode: 'torn',
    downMs: 0,
    again: 0,
  };

  const faults = [...plan.faults, ...aimed, afterPruning].sort((a, b) => a.atMs - b.atMs);
  return { ...plan, upgrade: { fromStep, holders }, faults };
}

/** Steps from the decree to the activation: the time lock, and the decree's own margin. */
const ACTIVATION_STEPS = 5;

/** The regulator schedules version 7 once the chain has version 6. A split and a crash follow around the activation. */
export function withScheduledUpgrade(plan: Plan): Plan {
  const random = createPlanRng(BigInt(plan.seed), 'scheduled upgrade');
  const { spacingMs, safetyMs, nodes } = plan;
  const stepMs = plan.stepSpacings * spacingMs;
  const scheduleAtStep =
    (plan.upgrade?.fromStep ?? 0) + Math.floor((random.between(0, 0.2) * safetyMs) / stepMs);

  const atMs = () =>
    Math.round(
      Math.min(safetyMs - spacingMs, (scheduleAtStep + ACTIVATION_STEPS + random.between(0, 2)) * stepMs),
    );

  const from = random.some(nodes, Math.floor(nodes / 2));
  const to = Array.from({ length: nodes }, (_, node) => node).filter((node) => !from.includes(node));
  const aimed: Fault[] = [
    { kind: 'cut', atMs: atMs(), from, to, bothWays: true, forMs: 2 * stepMs },
    { kind: 'crash', atMs: atMs(), nodes: from, mode: random.pick(CRASH_MODES), downMs: stepMs, again: 0 },
  ];

  return { ...plan, scheduleAtStep, faults: [...plan.faults, ...aimed].sort((a, b) => a.atMs - b.atMs) };
}
