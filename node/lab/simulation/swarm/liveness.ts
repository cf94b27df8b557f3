/** The liveness phase: a core of nodes is healed, the rest stay down, and the core must converge on one chain. */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { drawLinks } from '../engine/network.ts';
import type { Simulation } from '../engine/simulation.ts';
import type { Checkers } from './checker-types.ts';
import { hashRate } from './faults.ts';
import { listLightNodes, type Plan } from './plan.ts';

/** Blocks that the core mines before it must agree, and also the spacings it then has to do so. */
const HEALING_SPACINGS = 4;
const POLLS_PER_SPACING = 20;
/** Time for lost requests to time out and be retried, independent of the spacing. */
const SETTLE_MS = 40_000;
/** Agreement checks, one block apart, before a failure is reported. */
const TIE_ROUNDS = 3;
/** Maximum wait for a block while the difficulty adjusts to the remaining hash rate. */
const TIMEOUT_SPACINGS = 4000;

/** Returns the spacings from healing until the core shared a new block; null if it never did while mining. */
export async function checkLiveness(
  simulation: Simulation,
  plan: Plan,
  checkers: Checkers,
): Promise<number | null> {
  const { machines } = simulation;
  const survivors = [...plan.core, ...listLightNodes(plan)];
  for (const machine of machines) if (!survivors.includes(machine.index)) simulation.crash(machine.index);
  for (const node of survivors) {
    await simulation.restart(node);
    simulation.setHashRate(node, hashRate(plan, node));
  }
  simulation.network.setLinks(linksAmong(plan, machines.length));

  const heights = () => plan.core.map((node) => machines[node]!.core?.chain.tip().height ?? -1);
  const highest = Math.max(...heights());
  const endMs = simulation.nowMs() + TIMEOUT_SPACINGS * plan.spacingMs;
  const healingSpacings = await joinChains(simulation, plan, { checkers, endMs });

  // Growing past an abandoned branch would hide that its miners withhold their votes.
  const begin = plan.expectsFinality ? Math.min(highest, ...heights()) : highest;
  while (Math.max(...heights()) < begin + HEALING_SPACINGS && simulation.nowMs() < endMs) {
    await simulation.run(plan.spacingMs);
  }
  const goesOn = Math.max(...heights()) >= begin + HEALING_SPACINGS;

  // Simultaneous blocks may tie until the next block, so let a single miner produce it.
  for (let round = 0; round < TIE_ROUNDS; round++) {
    await stopMining(simulation, plan);
    if (isAgreed(simulation, plan)) break;
    if (round === TIE_ROUNDS - 1) break;

    const height = Math.max(...heights());
    const [one] = plan.core;
    simulation.setHashRate(one!, hashRate(plan, one!));
    while (Math.max(...heights()) === height && simulation.nowMs() < endMs) {
      await simulation.run(plan.spacingMs / 4);
    }
  }

  const first = machines[plan.core[0]!]!;
  // The best branch may have fewer blocks than an abandoned one.
  if (!goesOn) {
    checkers.report('liveness', first, `no ${HEALING_SPACINGS} blocks after healing, tip ${begin}`);
  }

  checkAgreement(simulation, plan, checkers);
  return healingSpacings;
}

/**
 * Mines until all tips of the core build on one block mined since healing. Once a branch has four such blocks, the
 * other nodes have four spacings, plus the retry time of lost requests, to adopt it. The deadline starts no earlier
 * because block times are random and the core may have only a small part of the hash rate.
 */
async function joinChains(
  simulation: Simulation,
  plan: Plan,
  { checkers, endMs }: { checkers: Checkers; endMs: number },
): Promise<number | null> {
  const { machines, nowMs } = simulation;
  const healedMs = nowMs();
  const isNew = ({ idHex }: HeaderNode) => (checkers.publishedMs.get(idHex) ?? -1) >= healedMs;
  let lateMs = Number.POSITIVE_INFINITY;

  while (nowMs() < Math.min(lateMs, endMs)) {
    await simulation.run(plan.spacingMs / POLLS_PER_SPACING);
    const branches = plan.core.map((node) => newBlocks(machines[node]!.core?.chain.tip(), isNew));
    const [first, ...others] = branches.map(([oldest]) => oldest?.idHex);
    if (first !== undefined && others.every((other) => other === first)) {
      return (nowMs() - healedMs) / plan.spacingMs;
    }

    const hasGrown = branches.some(({ length }) => length >= HEALING_SPACINGS);
    if (hasGrown) lateMs = Math.min(lateMs, nowMs() + HEALING_SPACINGS * plan.spacingMs + SETTLE_MS);
  }

  if (nowMs() < lateMs) return null;
  const detail = `no common chain ${((nowMs() - healedMs) / 1000).toFixed(1)} s after healing, though blocks are made`;
  checkers.report('liveness', machines[plan.core[0]!]!, detail);
  return null;
}

/** Spacings that a quorum has to finalise a new block, once all its miners may vote. */
const FINALITY_SPACINGS = 300;

/**
 * Mines until every node of the core has finalised a new block. A miner votes only above its highest block on another
 * branch, so the chain may first have to grow that far, unless that branch is dead.
 */
export async function checkFinality(simulation: Simulation, plan: Plan, checkers: Checkers): Promise<void> {
  const { machines } = simulation;
  const chainOf = (node: number) => machines[node]!.core?.chain;
  for (const node of plan.core) simulation.setHashRate(node, hashRate(plan, node));

  const height = chainOf(plan.core[0]!)?.tip().height ?? 0;
  const running = plan.core.map((node) => machines[node]!).filter(({ core }) => core !== null);
  const spacings = 2 * (Math.max(height, ...running.map(checkers.silentHeight)) - height) + FINALITY_SPACINGS;
  const behind = () => plan.core.filter((node) => (chainOf(node)?.final().height ?? 0) <= height);

  for (let i = 0; i < spacings && behind().length > 0; i++) await simulation.run(plan.spacingMs);
  for (const node of behind()) {
    checkers.report(
      'liveness',
      machines[node]!,
      `no block above ${height} is final after ${spacings} spacings`,
    );
  }
}

/** The tip and its ancestors that were mined since healing, oldest first. */
function newBlocks(tip: HeaderNode | undefined, isNew: (node: HeaderNode) => boolean): HeaderNode[] {
  const blocks: HeaderNode[] = [];
  for (let node = tip ?? null; node !== null && isNew(node); node = node.parent) blocks.push(node);
  return blocks.reverse();
}

/** Links the surviving nodes to each other, because their previous peers may be down. */
function linksAmong(plan: Plan, size: number): number[][] {
  const { core, degree } = plan;
  const links = Array.from({ length: size }, (): number[] => []);

  const rng = createRng(deriveSeed(BigInt(plan.seed), 'links of the core'));
  for (const [i, neighbours] of drawLinks(core.length, 'random', degree, rng).entries()) {
    links[core[i]!] = neighbours.map((k) => core[k]!);
  }

  for (const light of listLightNodes(plan)) {
    links[light] = [...core];
    for (const node of core) links[node]!.push(light);
  }

  return links;
}

/** Stops all mining until the last block has reached every node. */
async function stopMining(simulation: Simulation, plan: Plan): Promise<void> {
  for (const node of plan.core) simulation.setHashRate(node, 0);
  await simulation.run(2 * SETTLE_MS);
}

function isAgreed({ machines }: Simulation, plan: Plan): boolean {
  return new Set(plan.core.map((node) => machines[node]!.core?.chain.tip().idHex)).size === 1;
}

function checkAgreement({ machines }: Simulation, plan: Plan, checkers: Checkers): void {
  const tips = plan.core.map((node) => machines[node]!.core?.chain.tip());
  const best = tips.reduce((a, b) => (a !== undefined && (b === undefined || a.work >= b.work) ? a : b));

  for (const [i, tip] of tips.entries()) {
    const machine = machines[plan.core[i]!]!;
    if (tip === undefined) {
      checkers.report('liveness', machine, 'is down after healing');
      continue;
    }

    if (tip.idHex !== best!.idHex) {
      checkers.report(
        'liveness',
        machine,
        `at ${tip.height} ${tip.idHex}, another node at ${best!.height} ${best!.idHex}`,
      );
    }

    const { safeMode } = machine.core!.chain;
    if (safeMode() !== null) checkers.report('liveness', machine, `safe mode: ${safeMode()}`);
  }
}
