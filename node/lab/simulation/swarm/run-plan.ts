/** Runs a plan: a safety phase in which anything may fail, then a liveness phase in which a core of nodes must agree. */

import { type CoreLimits, MAX_REORG_DEPTH } from '../../../chain/core/limits.ts';
import type { Verifier } from '../../../chain/protocol/signing.ts';
import { loadVerifier, signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { createSimCommunity, type SimCommunity } from '../engine/community.ts';
import { memoisedVerifier, simulatedSigner, simulatedVerifier } from '../engine/keys.ts';
import { drawLinks } from '../engine/network.ts';
import { createSimulation, type Simulation } from '../engine/simulation.ts';
import { claimedWork, realWork } from '../engine/work.ts';
import type { Observer, SimNodeOptions } from '../engine/world.ts';
import { createAdversary } from './adversaries.ts';
import type { Checkers, Violation } from './checker-types.ts';
import { createCheckers } from './checkers.ts';
import { type Coverage, countActivations } from './coverage.ts';
import { type FaultCounts, type FaultPlayer, hashRate, noFaults, playFaults } from './faults.ts';
import { attachLightNodes, checkLightNodes } from './light-nodes.ts';
import { checkFinality, checkLiveness } from './liveness.ts';
import { checkHandover, minerDecrees, withRecovery } from './miner-changes.ts';
import { archivesHeaders, listLightNodes, type Plan, PRUNING_NODE } from './plan.ts';

export interface RunResult {
  seed: string;
  /** Virtual hours summed over the nodes. */
  nodeHours: number;
  faults: FaultCounts;
  coverage: Coverage;
  violations: readonly Violation[];
  /** Distinct blocks that the reference model executed. */
  blocks: number;
  transactions: number;
  deepestReorganisation: number;
  finalHeight: number;
  traceHash: string;
  /** Spacings from healing until the core shared a new block; null if it never did or the run ended earlier. */
  healingSpacings: number | null;
}

const TINY: Partial<CoreLimits> = {
  mempoolCount: 12,
  mempoolBytes: 4000,
  knownTransactions: 20,
  futureBlocks: 2,
  sideHeaders: 200,
  statusMs: 1000,
  bodyRequests: 1,
};

let sodium: Verifier | null = null;

/** Deterministic, trace hash included. An exception counts as a violation and ends the run. Throws the signal's reason. */
export async function runPlan(plan: Plan, signal?: AbortSignal): Promise<RunResult> {
  const run: Run = { simulation: null, counts: noFaults(), transactions: 0, healingSpacings: null };
  const bad = new Set(plan.adversaries.map(({ node }) => node));
  const checkers = createCheckers(
    (node) => node < plan.nodes && !bad.has(node),
    plan.upgrade,
    plan.reorgDepth !== undefined || listLightNodes(plan).length > 0,
  );

  const violations: Violation[] = [];
  try {
    await play(plan, checkers, run, signal);
  } catch (error) {
    signal?.throwIfAborted();
    const atMs = run.simulation?.nowMs() ?? 0;
    violations.push({ checker: 'throws', atMs, node: null, detail: (error as Error).stack ?? String(error) });
  }

  const machines = run.simulation?.machines ?? [];
  return {
    seed: plan.seed,
    nodeHours: ((run.simulation?.nowMs() ?? 0) * machines.length) / 3_600_000,
    faults: run.counts,
    coverage: checkers.coverage,
    violations: [...checkers.violations, ...violations],
    healingSpacings: run.healingSpacings,
    blocks: checkers.blocksChecked(),
    transactions: run.transactions,
    deepestReorganisation: Math.max(
      0,
      ...machines.map(({ core }) => core?.stats().deepestReorganisation ?? 0),
    ),
    finalHeight: Math.max(0, ...machines.map(({ core }) => core?.chain.final().height ?? 0)),
    traceHash: run.simulation?.traceHash() ?? '',
  };
}

/** State of a run in progress. */
interface Run {
  simulation: Simulation | null;
  counts: FaultCounts;
  transactions: number;
  healingSpacings: number | null;
}

async function play(
  plan: Plan,
  checkers: Checkers,
  run: Run,
  signal: AbortSignal | undefined,
): Promise<void> {
  const seed = BigInt(plan.seed);
  const twins = plan.adversaries.filter(({ kind }) => kind === 'twin').map(({ node }) => node);
  const community = createSimCommunity({
    seed,
    members: plan.nodes,
    miners: plan.miners,
    lights: plan.lights ?? 0,
    params: marketParams(plan),
    version: plan.protocol,
    upgrades: plan.upgrade !== null,
    scheduleAtStep: plan.scheduleAtStep,
    largePostings: plan.largePostings ?? false,
    signerFromSeed: plan.realKeys ? signerFromSeed : simulatedSigner,
  });

  if (plan.realKeys) sodium ??= loadVerifier().verifier;
  const cast = { plan, community, checkers };
  const simulation = await createSimulation({
    seed,
    document: community.document,
    verifier: plan.realKeys ? memoisedVerifier(sodium!) : simulatedVerifier,
    nodes: nodesOf(plan, community, twins),
    links: linkNodes(plan, plan.nodes + twins.length),
    conditions: plan.links,
    work: plan.realWork ? realWork : claimedWork,
    repeatOneIn: plan.repeatOneIn,
    eager: plan.eager,
    signal,
    limits: { ...(plan.tinyLimits && TINY), reorgDepth: plan.reorgDepth ?? MAX_REORG_DEPTH },
    traffic: (node, core) => {
      const made = node < plan.nodes ? community.traffic(node, core) : [];
      made.push(...minerDecrees(cast, node, core, run.simulation?.nowMs() ?? 0));
      run.transactions += made.length;
      return made;
    },
    observer: withRecovery(
      observerOf(plan, community, checkers, () => player.isPartitioned()),
      cast,
    ),
  });

  run.simulation = simulation;
  for (const machine of simulation.machines) machine.diskMs = plan.diskMs;
  for (const fault of plan.faults) if (fault.kind === 'flip') checkers.damage(fault.node);

  const player: FaultPlayer = playFaults(simulation, plan);
  run.counts = player.counts;

  await simulation.run(plan.safetyMs);
  player.end();

  run.healingSpacings = await checkLiveness(simulation, plan, checkers);
  if (plan.expectsFinality) await checkFinality(simulation, plan, checkers);
  await checkHandover(simulation, cast);
  await checkLightNodes(simulation, plan, checkers);
}

/** Light nodes relay nothing, so the plan's topology is that of the full nodes. */
function linkNodes(plan: Plan, size: number): number[][] {
  const lights = listLightNodes(plan);
  const links = Array.from({ length: size }, (): number[] => []);
  const fullNodes = [...links.keys()].filter((node) => !lights.includes(node));

  const rng = createRng(deriveSeed(BigInt(plan.seed), 'links'));
  for (const [i, neighbours] of drawLinks(fullNodes.length, plan.topology, plan.degree, rng).entries()) {
    links[fullNodes[i]!] = neighbours.map((k) => fullNodes[k]!);
  }

  attachLightNodes(links, plan, fullNodes);
  return links;
}

/** On an upgrading chain, also gives the holders their file at every start, as the daemon does. */
function observerOf(
  { upgrade, scheduleAtStep }: Plan,
  community: SimCommunity,
  checkers: Checkers,
  isPartitioned: () => boolean,
): Observer {
  if (upgrade === null && scheduleAtStep === null) return checkers.observer;
  const observer = countActivations(checkers.observer, checkers.coverage, isPartitioned);
  if (upgrade === null) return observer;

  const transaction = community.upgradeFile(upgrade.fromStep);
  return {
    ...observer,
    onBoot(machine, loaded) {
      observer.onBoot?.(machine, loaded);
      if (upgrade.holders.includes(machine.index))
        machine.deliver({ type: 'upgradeFile', requestId: 0, transaction });
    },
  };
}

const KEPT_BLOCKS = 1;

/** Steps are short enough that every run completes many of them. */
function marketParams({ spacingMs, stepSpacings, finalityDepth, authorSpacing }: Plan) {
  const stepMs = stepSpacings * spacingMs;
  return {
    spacingMs,
    finalityDepth,
    authorSpacing: authorSpacing ? 1 : 0,
    stepMs,
    orderWindowMs: 2 * stepMs,
    readingWindowMs: stepMs,
    firstStepDelayMs: 2 * stepMs,
  };
}

function nodesOf(plan: Plan, community: SimCommunity, twins: readonly number[]): SimNodeOptions[] {
  const kinds = new Map(plan.adversaries.map(({ node, kind }) => [node, kind]));

  const nodeAt = (member: number, clock: number): SimNodeOptions => {
    const kind = kinds.get(member);
    const isLight = listLightNodes(plan).includes(member);
    const isMiner = !isLight && (member < plan.miners || plan.minerChanges !== null);
    const { account, meter } = community.members[member]!;
    const miner = { member, signer: account, nextSigner: meter };
    return {
      miner: isMiner ? miner : null,
      light: isLight ? { accountKey: account.publicKey } : undefined,
      hashesPerSecond: hashRate(plan, member),
      clock: plan.clocks[clock] ?? { offsetMs: 0, driftPpm: 0 },
      adversary: kind === undefined ? undefined : createAdversary(kind),
      archives: archivesHeaders(plan),
      hasOutbox: plan.hasOutbox ?? false,
      keepBlocks: member === PRUNING_NODE && BigInt(plan.seed) % 2n === 1n ? KEPT_BLOCKS : null,
    };
  };

  return [
    ...Array.from({ length: plan.nodes }, (_, member) => nodeAt(member, member)),
    ...twins.map((member) => nodeAt(member, plan.nodes)),
  ];
}
