/** Injects a plan's faults and counts the occurrences of each class. */
import type { Simulation } from '../engine/simulation.ts';
import type { Machine } from '../engine/world.ts';
import type { Fault, Plan } from './plan.ts';

/** The fault classes that a swarm must cover. */
export const FAULT_CLASSES = [
  'crash-prefix',
  'crash-subset',
  'crash-torn',
  'crash-in-recovery',
  'crash-all',
  'pause',
  'sleep',
  'partition',
  'one-way-partition',
  'loss',
  'duplication',
  'reordering',
  'slow-link',
  'bit-flip',
  'disk-full',
  'slow-disk',
  'clock-offset',
  'clock-drift',
  'clock-step',
  'hash-shock',
  'tiny-limits',
  'adversary-withhold',
  'adversary-selfish',
  'adversary-twin',
  'adversary-time-early',
  'adversary-time-late',
  'adversary-bad-body',
  'adversary-bad-state',
  'adversary-spam',
  'adversary-flood',
  'adversary-stall',
  'real-work',
  'real-keys',
  'eager-templates',
] as const;
export type FaultClass = (typeof FAULT_CLASSES)[number];
export type FaultCounts = Record<FaultClass, number>;

export function noFaults(): FaultCounts {
  return Object.fromEntries(FAULT_CLASSES.map((name) => [name, 0])) as FaultCounts;
}

interface FaultContext {
  readonly simulation: Simulation;
  readonly plan: Plan;
  readonly counts: FaultCounts;
  /** Faults end with the safety phase; endings scheduled for later are skipped. */
  isOver: boolean;
  isPartitioned: boolean;
}

export interface FaultPlayer {
  readonly counts: FaultCounts;
  isPartitioned(): boolean;
  /** Ends every fault: links are good, disks have space, processes run; dead nodes stay dead. */
  end(): void;
}

/** Schedules the plan's faults on a simulation that has not started. */
export function playFaults(simulation: Simulation, plan: Plan): FaultPlayer {
  const context: FaultContext = { simulation, plan, counts: noFaults(), isOver: false, isPartitioned: false };
  for (const name of standingClasses(plan)) context.counts[name]++;

  for (const fault of plan.faults) {
    simulation.at(fault.atMs, () => (context.isOver ? undefined : start(context, fault)));
  }

  return {
    counts: context.counts,
    isPartitioned: () => context.isPartitioned && !context.isOver,
    end() {
      context.isOver = true;

      const { network, machines } = simulation;
      network.heal();
      network.setConditions({ ...plan.links, loss: 0, duplication: 0, reordering: 0 });

      for (const machine of machines) {
        network.setNodeConditions(machine.index, null);
        machine.disk.setFull(false);
        machine.diskMs = plan.diskMs;
        simulation.resume(machine.index);
      }
      countLinks(context);
    },
  };
}

/** Classes that every run of the plan must encounter. */
export function plannedClasses(plan: Plan): Set<FaultClass> {
  const { links, safetyMs } = plan;
  const planned = new Set([
    ...standingClasses(plan),
    ...plan.faults.flatMap((fault) => classesOf(fault, plan)),
  ]);

  if (links.loss > 0) planned.add('loss');
  if (links.duplication > 0) planned.add('duplication');
  if (links.reordering > 0) planned.add('reordering');

  for (const fault of plan.faults) {
    if (fault.kind === 'flip') planned.add('bit-flip');
    if (fault.kind === 'crash' && fault.again > 0 && fault.atMs + fault.downMs < safetyMs)
      planned.add('crash-in-recovery');
  }

  return planned;
}

/** Classes that are active from the start. */
function standingClasses(plan: Plan): FaultClass[] {
  const classes = plan.adversaries.map(({ kind }): FaultClass => `adversary-${kind}`);
  if (plan.clocks.some(({ offsetMs }) => offsetMs !== 0)) classes.push('clock-offset');
  if (plan.clocks.some(({ driftPpm }) => driftPpm !== 0)) classes.push('clock-drift');
  if (plan.tinyLimits) classes.push('tiny-limits');
  if (plan.realWork) classes.push('real-work');
  if (plan.realKeys) classes.push('real-keys');
  if (plan.eager) classes.push('eager-templates');
  return classes;
}

/** Classes counted as soon as a fault starts. */
function classesOf(fault: Fault, { nodes }: Plan): FaultClass[] {
  switch (fault.kind) {
    case 'crash':
      return [`crash-${fault.mode}`, ...(fault.nodes.length === nodes ? (['crash-all'] as const) : [])];
    case 'pause':
      return [fault.nodes.length === nodes ? 'sleep' : 'pause'];
    case 'cut':
      return [fault.bothWays ? 'partition' : 'one-way-partition'];
    case 'slow':
      return ['slow-link'];
    case 'full':
      return ['disk-full'];
    case 'disk':
      return ['slow-disk'];
    case 'clock':
      return ['clock-step'];
    case 'power':
      return ['hash-shock'];
    // The effects of these are counted where they occur.
    case 'links':
    case 'flip':
      return [];
  }
}

function countLinks({ simulation, counts }: FaultContext): void {
  const links = simulation.network.counts();
  counts.loss += links.lost;
  counts.duplication += links.duplicated;
  counts.reordering += links.reordered;
}

function start(context: FaultContext, fault: Fault): void | Promise<void> {
  const { simulation, counts, plan } = context;
  const { network, machines } = simulation;
  for (const name of classesOf(fault, plan)) counts[name]++;

  switch (fault.kind) {
    case 'crash':
      return startCrash(context, fault);
    case 'pause':
      for (const node of fault.nodes) simulation.pause(node);
      return after(context, fault.forMs, () => {
        for (const node of fault.nodes) simulation.resume(node);
      });
    case 'cut':
      return startCut(context, fault);
    case 'links':
      network.setConditions(fault.links);
      return after(context, fault.forMs, () => network.setConditions(plan.links));
    case 'slow':
      network.setNodeConditions(fault.node, fault.links);
      return after(context, fault.forMs, () => network.setNodeConditions(fault.node, null));
    case 'flip':
      return startFlip(context, fault);
    case 'full':
      machines[fault.node]!.disk.setFull(true);
      return after(context, fault.forMs, () => {
        machines[fault.node]!.disk.setFull(false);
        return simulation.restart(fault.node);
      });
    case 'disk': {
      const machine = machines[fault.node]!;
      machine.diskMs = fault.syncMs;
      return after(context, fault.forMs, () => {
        machine.diskMs = plan.diskMs;
      });
    }
    case 'clock':
      return machines[fault.node]!.clock.set(fault.offsetMs);
    case 'power':
      for (const node of fault.nodes) simulation.setHashRate(node, fault.factor * hashRate(plan, node));
      return;
  }
}

function after({ simulation, plan }: FaultContext, forMs: number, action: () => void | Promise<void>): void {
  const endMs = simulation.nowMs() + forMs;
  if (endMs < plan.safetyMs) simulation.at(endMs, action);
}

export function hashRate(plan: Plan, node: number): number {
  return (plan.hashShares[node] ?? 0) * (4096 / (plan.spacingMs / 1000));
}

function startCut(context: FaultContext, fault: Extract<Fault, { kind: 'cut' }>): void {
  const { network } = context.simulation;
  network.cut(fault.from, fault.to);
  if (fault.bothWays) network.cut(fault.to, fault.from);
  context.isPartitioned = true;
  after(context, fault.forMs, () => {
    context.isPartitioned = false;
    network.heal();
  });
}

function startCrash(context: FaultContext, fault: Extract<Fault, { kind: 'crash' }>): void {
  const { simulation, counts } = context;
  for (const node of fault.nodes) simulation.crash(node, fault.mode);

  const restart = async (left: number): Promise<void> => {
    for (const node of fault.nodes) {
      await simulation.restart(node);
      if (left === 0) continue;
      counts['crash-in-recovery']++;
      simulation.crash(node, fault.mode);
    }
    if (left > 0) simulation.at(simulation.nowMs() + 1, () => restart(left - 1));
  };

  simulation.at(simulation.nowMs() + fault.downMs, () => (context.isOver ? undefined : restart(fault.again)));
}

function startFlip(context: FaultContext, { node, downMs }: Extract<Fault, { kind: 'flip' }>): void {
  const { simulation, counts } = context;
  const machine: Machine = simulation.machines[node]!;
  simulation.crash(node);
  if (machine.disk.flipBit(machine.rng) !== null) counts['bit-flip']++;
  simulation.at(simulation.nowMs() + downMs, () => (context.isOver ? undefined : simulation.restart(node)));
}
