/** What the simulate verbs do; loaded when one is called. */

import { type Summary, summarise, summaryLines } from '../../../reports/chain/summary.ts';
import type { Check, NodeVerdict } from '../../../../testnet/checks/verify.ts';
import { expectedMs } from '../../../../testnet/run/run.ts';
import { FLOOR_TARGET, workOf } from '../../../consensus/target.ts';
import { installHasher } from '../../../crypto/hasher.ts';
import { accountFromName, accountName } from '../../../protocol/accounts.ts';
import type { Preset } from '../../../protocol/presets/interface.ts';
import { type ChainData, collectFrom } from '../../../reports/chain/collect.ts';
import { blockchainCsv, type FlowsOf, type MinerPower, prosumerCsv } from '../../../reports/chain/csv.ts';
import { askCalendar } from '../../../reports/chain/export.ts';
import { kpisCsv, runKpis } from '../../../reports/chain/kpis.ts';
import { auditProofs } from '../../../reports/chain/kpis-proofs.ts';
import { askReferences } from '../../../reports/chain/kpis-queries.ts';
import { type FileStrategy, loadSimulatedStrategy } from '../../../services/member/strategy-file.ts';
import { createSyntheticObservations } from '../../../services/oracle/oracle.ts';
import {
  createHouseholdRun,
  type HouseholdNode,
  type HouseholdRun,
} from '../../../simulation/engine/household-run.ts';
import { communityOf } from '../../../studies/community/simulated-community.ts';
import { makeOutFolder, writeOutFiles } from '../../../studies/market/files.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { deriveSeed } from '../../../util/rng.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printJson, printLine, printNote } from '../../output.ts';
import { loadSimulateInput, type PriceReplay, type SimulateArguments } from './input.ts';

export interface SimulateRunArguments extends SimulateArguments {
  /** File of an own negotiation strategy, and the one member that uses it (default: all). */
  strategy?: string | undefined;
  strategyMember?: string | undefined;
}

/** The summary of a testnet's run, and what only a simulation can say. */
export interface SimulationSummary extends Summary {
  /** Present with `--prices`. */
  priceSource?: PriceReplay['source'];
  simulation: {
    /** Virtual time that passed. */
    durationMs: number;
    /** Digest over every event on every node, in order. */
    traceHash: string;
    /** Hash rate of all miners together. */
    hashesPerSecond: number;
    /** Hashes performed: those of the search that found a block. */
    hashes: number;
    /** Blocks that a node executed first, took over from another, or executed again and compared. */
    executions: { executed: number; shared: number; repeated: number };
    residualWh: number;
    residualNanoEur: string;
  };
}

/** Several times what a simulated disk takes for a block. */
const DISK_REST_MS = 50;
/** Part of a spacing that passes before a block may follow, and hash rate over what the floor then asks for. */
const SPACING_LEFT = 0.9;
const ABOVE_FLOOR = 2;

interface MemberStrategy {
  readonly use: FileStrategy;
  /** Null: every member. */
  readonly member: number | null;
}

/** The strategy that the command line names; throws STRATEGY_FILE, USAGE. */
function strategyOf({ strategy, strategyMember }: SimulateRunArguments): MemberStrategy | null {
  if (strategy === undefined) return null;
  const member = strategyMember === undefined ? null : accountFromName(strategyMember);
  if (strategyMember !== undefined && member === null) throw noMember(strategyMember);
  const onSwitchedOff = (reason: string) => printNote(`${strategy} is switched off: ${reason}`);
  return { use: loadSimulatedStrategy({ path: strategy, onSwitchedOff }), member };
}

function noMember(name: string | number): WattmeshError {
  return new WattmeshError({
    code: 'USAGE',
    message: `${name} is no member of this community`,
    remedy: 'name one as p-0003; members are counted from p-0000',
  });
}

function withStrategy(nodes: HouseholdNode[], strategy: MemberStrategy | null): HouseholdNode[] {
  if (strategy === null) return nodes;
  const { use, member } = strategy;
  const uses = (node: HouseholdNode) => member === null || node.config.member === member;
  if (!nodes.some(uses)) throw noMember(member!);
  return nodes.map((node) => (uses(node) ? { ...node, strategy: use } : node));
}

/** Oracles report the file's prices and the seeded climate. */
function withPrices(nodes: HouseholdNode[], prices: PriceReplay | null): HouseholdNode[] {
  if (prices === null) return nodes;
  return nodes.map((node) => {
    const synthetic = createSyntheticObservations(BigInt(node.config.feeds.seed));
    return { ...node, observations: { ...synthetic, wholesaleMicroEurPerKwhAt: prices.stepPriceAt } };
  });
}

/** What a member with an own strategy decided, and why. */
async function decisionsOf(run: HouseholdRun, nodes: readonly HouseholdNode[], member: number) {
  const { call } = run.nodes[nodes.findIndex(({ config }) => config.member === member)]!;
  const { steps, negotiations } = await call('prosumer_getDecisions', { limit: 500 });
  return { 'decisions.json': `${JSON.stringify({ steps, negotiations }, null, 2)}\n` };
}

/** Hash rate of all miners at which the target stays close to the floor. */
function floorHashesPerSecond({ params }: Preset): number {
  const atFloor = Number(workOf(FLOOR_TARGET)) / ((SPACING_LEFT * params.spacingMs) / 1000);
  return Math.round(ABOVE_FLOOR * atFloor);
}

async function isFinalOnAll({ nodes }: HouseholdRun, height: number): Promise<boolean> {
  for (const { call } of nodes) {
    if ((await call('chain_getInfo')).finalHeight < height) return false;
  }
  return true;
}

/**
 * Lets time pass until every node has written the block that it stands on: a question about one that is still being
 * written waits for the disk, whose time is virtual and stands still while somebody asks.
 */
async function restDisks({ simulation }: HouseholdRun): Promise<void> {
  const tips = () => simulation.machines.map(({ core }) => core?.chain.tip().idHex).join();
  for (let before = ''; before !== tips(); ) {
    before = tips();
    await simulation.run(DISK_REST_MS);
  }
}

/** Lets time pass until the last step is settled in a block that is final on every node; says what is missing. */
async function runUntilFinal(
  run: HouseholdRun,
  { preset, steps, signal }: { preset: Preset; steps: number; signal: AbortSignal },
): Promise<Check> {
  const name = `step ${steps - 1} settled and final`;
  const limitMs = 2 * expectedMs(preset, steps) + 180_000;
  const [first] = run.nodes;
  const { firstStepDelayMs, stepMs, spacingMs } = preset.params;
  let settledAt: number | null = null;
  while (run.simulation.nowMs() < limitMs) {
    signal.throwIfAborted();
    await run.simulation.run(spacingMs);
    // Before the end of the last delivery there is nothing to ask.
    if (run.simulation.nowMs() < firstStepDelayMs + steps * stepMs) continue;
    await restDisks(run);
    if (settledAt === null) {
      const step = await first!.call('market_getStep', { step: steps - 1 });
      if (!step.settled) continue;
      settledAt = step.asOf.height;
    }
    if (await isFinalOnAll(run, settledAt)) return { name, ok: true, detail: `by block ${settledAt}` };
  }
  const reached =
    settledAt === null ? 'it was never settled' : `settled by block ${settledAt}, which is not final`;
  return { name, ok: false, detail: `${reached} after ${limitMs / 1000} s` };
}

/** Every node at the highest block that is final on all; the first one executes its chain again. */
async function verdictsOf({ nodes }: HouseholdRun): Promise<NodeVerdict[]> {
  const infos = await Promise.all(nodes.map(({ call }) => call('chain_getInfo')));
  const height = Math.min(...infos.map((info) => info.finalHeight));
  return Promise.all(
    nodes.map(async ({ name, call }, i) => {
      const { peerId } = await call('node_info');
      const { hash, stateRoot } = await call('chain_getBlock', { height });
      const verdict = {
        name,
        peerId,
        isLight: false,
        height,
        hash,
        stateRoot,
        verified: false,
        problem: null,
        failedHeight: null,
      };
      if (i > 0) return verdict;
      const { ok, checked, firstFailure } = await call('chain_verify', { to: height });
      const verified = ok && checked === height + 1;
      const problem = verified ? null : `${checked} blocks checked; ${firstFailure?.message ?? 'too few'}`;
      return { ...verdict, verified, problem, failedHeight: firstFailure?.height ?? null };
    }),
  );
}

function isAgreed(verdicts: readonly NodeVerdict[], key: 'hash' | 'stateRoot'): boolean {
  return verdicts.every((verdict) => verdict[key] !== null && verdict[key] === verdicts[0]![key]);
}

function checksOf(run: HouseholdRun, verdicts: readonly NodeVerdict[]): Check[] {
  const [first] = verdicts;
  const { height, hash, stateRoot, verified, problem, name } = first!;
  const bans = run.simulation.machines.flatMap((machine) => machine.bans);
  return [
    { name: 'some block is final', ok: height > 0, detail: `final on every node: block ${height}` },
    {
      name: 'every block executed again on one node',
      ok: verified,
      detail: verified ? `${height + 1} blocks on ${name}` : `${name}: ${problem}`,
    },
    { name: 'same final block', ok: isAgreed(verdicts, 'hash'), detail: `${hash}` },
    { name: 'same state root', ok: isAgreed(verdicts, 'stateRoot'), detail: `${stateRoot}` },
    { name: 'no node bans another', ok: bans.length === 0, detail: `${bans.length} bans` },
  ];
}

/** The steps of the range that no final block has closed. */
function settlementCheck(data: ChainData, steps: number): Check {
  const settled = new Set(data.settlements.map((line) => line.step));
  const isEmpty = (step: number) =>
    data.emptyRanges.some((range) => step >= range.firstStep && step < range.endStep);
  const all = Array.from({ length: steps }, (_, step) => step);
  const open = all.filter((step) => !settled.has(step) && !isEmpty(step));
  const detail = open.length === 0 ? `${steps} steps` : `open: ${open.join(' ')}`;
  return { name: 'the final blocks settle every step', ok: data.complete && open.length === 0, detail };
}

async function minersOf(run: HouseholdRun, { params }: Preset) {
  const infos = await Promise.all(run.nodes.map(({ call }) => call('mining_getInfo')));
  const miners = infos.filter((info) => info.declaredHashesPerSecond !== null);
  const powers = miners.flatMap(({ member, declaredHashesPerSecond }): MinerPower[] => {
    if (member === null || declaredHashesPerSecond === null) return [];
    return [{ member, hashPower: Math.round((1000 * declaredHashesPerSecond) / params.hashUnit) / 1000 }];
  });
  return {
    powers,
    mined: miners.reduce((sum, info) => sum + info.blocksMined, 0),
    stale: miners.reduce((sum, info) => sum + info.blocksStale, 0),
  };
}

/** What lay behind the meters: this run plays the households itself. */
function flowsOf({ deliveries }: HouseholdRun, nodes: readonly HouseholdNode[]): FlowsOf {
  const known = new Map(
    nodes.flatMap(({ config: { member } }, i) =>
      member === null
        ? []
        : deliveries[i]!.map((delivered) => [`${accountName(member)} ${delivered.step}`, delivered] as const),
    ),
  );
  return (member, step) => known.get(`${member} ${step}`) ?? null;
}

export interface SimulatedBooks {
  summary: SimulationSummary;
  /** Contents by file name. */
  files: Record<string, string>;
}

/** Simulates a preset's community until its steps are settled and final; the same arguments give the same books. */
export async function simulateCommunity(
  given: {
    preset: string;
    /** Text of a configuration file. */
    config?: string | null;
    steps: number | undefined;
    seed: string;
    strategy?: MemberStrategy | null;
    prices?: PriceReplay | null;
  },
  signal: AbortSignal,
): Promise<SimulatedBooks> {
  await installHasher();
  const { preset, document, nodes: plain } = communityOf(given.preset, given.seed, given.config ?? null);
  const nodes = withStrategy(withPrices(plain, given.prices ?? null), given.strategy ?? null);
  const steps = given.steps ?? preset.steps;
  const hashesPerSecond = floorHashesPerSecond(preset);
  const seed = deriveSeed(BigInt(given.seed), 'simulation');
  const run = await createHouseholdRun({ seed, document, nodes, hashesPerSecond });
  const finished = await runUntilFinal(run, { preset, steps, signal });
  const verdicts = await verdictsOf(run);
  const { name, call } = run.nodes[0]!;
  const data = await collectFrom({ url: name, call }, { height: verdicts[0]!.height, steps });
  const { residualWh, balances } = await call('community_getKpis', {});
  const { residualNanoEur } = balances;
  const checks: Check[] = [
    finished,
    ...checksOf(run, verdicts),
    {
      name: 'energy and money balance',
      ok: residualWh === 0 && residualNanoEur === '0',
      detail: `residual ${residualWh} Wh, ${residualNanoEur} nanoEUR`,
    },
    settlementCheck(data, steps),
  ];
  const miners = await minersOf(run, preset);
  const summary: SimulationSummary = {
    ...summarise({
      preset: preset.name,
      seed: given.seed,
      steps,
      verdict: { nodes: verdicts, checks },
      data,
      blocksMined: miners.mined,
      blocksStale: miners.stale,
    }),
    ...(given.prices && { priceSource: given.prices.source }),
    simulation: {
      durationMs: run.simulation.nowMs(),
      traceHash: run.simulation.traceHash(),
      hashesPerSecond,
      hashes: run.hashes(),
      executions: run.simulation.counts(),
      residualWh,
      residualNanoEur,
    },
  };
  const calendar = await askCalendar(call);
  const flows = flowsOf(run, nodes);
  const { stepNominalMs: stepMs } = document.genesis.params;
  const audit = await auditProofs(call, data, null);
  const references = {
    ...(await askReferences(call, { steps, stepMs })),
    ...(audit === null ? {} : { audit }),
    negotiation: run.negotiation(),
  };
  return {
    summary,
    files: {
      'summary.json': `${JSON.stringify(summary, null, 2)}\n`,
      'prosumer_stats.csv': prosumerCsv(data, calendar, preset.community.pool, flows),
      'kpis.csv': kpisCsv(runKpis(data, { genesis: document.genesis, flowsOf: flows, references })),
      'blockchain_stats.csv': blockchainCsv(data, calendar, miners.powers),
      ...(given.strategy?.member == null ? {} : await decisionsOf(run, nodes, given.strategy.member)),
    },
  };
}

/** `simulate run`. Throws CHECK_FAILED after the files are written, OUT_FOLDER, PRESET_UNKNOWN, CONFIG_*, PRICE_*, USAGE. */
export async function run(args: SimulateRunArguments): Promise<void> {
  const { preset, config, prices } = await loadSimulateInput(args);
  const folder = makeOutFolder(args.out);
  const startedMs = performance.now();
  const strategy = strategyOf(args);
  const given = { ...args, preset, config, strategy, prices };
  const { summary, files } = await withInterrupt((signal) => simulateCommunity(given, signal)).finally(() =>
    strategy?.use.close(),
  );
  const print = args.json ? printNote : printLine;
  const paths = writeOutFiles(folder, files);
  for (const line of [...simulationLines(summary), ...paths]) print(line);
  const cpu = process.cpuUsage();
  const seconds = (ms: number) => (ms / 1000).toFixed(1);
  printNote(
    `${seconds(summary.simulation.durationMs)} s of the community in ${seconds(performance.now() - startedMs)} s, ${seconds((cpu.user + cpu.system) / 1000)} s of CPU`,
  );
  if (args.json) printJson(summary);
  const failed = summary.checks.filter((check) => !check.ok);
  if (failed.length === 0) return;
  throw new WattmeshError({
    code: 'CHECK_FAILED',
    message: failed.map((check) => `${check.name}: ${check.detail}`).join('; '),
    remedy: `to reproduce the failure, run the same command again (seed ${summary.seed})`,
  });
}

function simulationLines(summary: SimulationSummary): string[] {
  const { traceHash, hashes, hashesPerSecond } = summary.simulation;
  return [
    `Simulation ${summary.preset}: ${summary.nodes.length} nodes, ${summary.steps} steps; seed ${summary.seed}`,
    ...summaryLines(summary),
    `Proof of work: ${hashes} hashes; all miners together ${hashesPerSecond} per second of virtual time`,
    'Checks',
    ...summary.checks.map(({ ok, name, detail }) => `  ${ok ? 'ok    ' : 'FAILED'} ${name}: ${detail}`),
    `Trace ${traceHash}`,
  ];
}
