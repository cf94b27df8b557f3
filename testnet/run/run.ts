/** `testnet run`: a community trades a number of steps, is verified on every node, and leaves its books behind. */

import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { presetOf } from '../../node/community/configured.ts';
import { buildGenesis } from '../../node/community/genesis.ts';
import { writeFileAtomic } from '../../node/files/atomic-write.ts';
import { openSteps } from '../../node/market/windows.ts';
import type { Preset } from '../../node/protocol/presets/interface.ts';
import { type ChainData, collectChain } from '../../node/reports/chain/collect.ts';
import {
  blockchainCsv,
  type FlowsOf,
  type MinerPower,
  prosumerCsv,
  type StepCalendar,
} from '../../node/reports/chain/csv.ts';
import { askCalendar } from '../../node/reports/chain/export.ts';
import { homesCheck, readHomes } from '../../node/reports/chain/homes.ts';
import { kpisCsv, runKpis } from '../../node/reports/chain/kpis.ts';
import { auditProofs, type ProofAudit, proofCheck } from '../../node/reports/chain/kpis-proofs.ts';
import { askReferences } from '../../node/reports/chain/kpis-queries.ts';
import { callOf } from '../../node/rpc/client-pool.ts';
import { mapPool } from '../../node/rpc/concurrency.ts';
import { feederCheck } from '../checks/feeder.ts';
import { readLoggedRun } from '../checks/from-logs.ts';
import { type Expired, lostCheck } from '../checks/lost.ts';
import { staleCheck } from '../checks/stale.ts';
import { meanBlockMsOf, type Summary, summarise, summaryLines } from '../../node/reports/chain/summary.ts';
import { type Check, type Verdict, verifyTestnet } from '../checks/verify.ts';
import { readManifest } from '../setup/folders.ts';
import { type DownResult, stopTestnet } from '../launcher/control.ts';
import { type StartOptions, startNode } from '../launcher/launcher.ts';
import { startMeters } from '../launcher/meters.ts';
import { type NodeAddress, nodeCall, observe, settledHeight, type TestnetView } from '../launcher/observe.ts';
import { METERS, runningNodes, type Testnet, takeStartRequest } from '../launcher/state.ts';
import { bringUp, dashboardLine, type Opened, openTestnet, STOP_GRACE_MS, type UpOptions } from '../launcher/up.ts';
import { type Counters, readCounters, usageLines, usageSince } from '../launcher/usage.ts';
import { durationText, type ViewFrame } from '../launcher/view.ts';

export interface RunOptions extends UpOptions {
  keep: boolean;
  start: Omit<StartOptions, 'bound' | 'onProgress'>;
}

export interface RunOutput {
  line(text: string): void;
  /** How many of the nodes are there yet. */
  progress(done: number, total: number, what: string): void;
  frame(frame: ViewFrame): void;
  /** The live view is over. */
  frameEnd(): void;
}

const POLL_MS = 2000;
/** Looking at many nodes must not cost them more than their work. */
const POLL_MS_PER_NODE = 60;
/** How long nodes behind the others may take to make the last block final. */
const STRAGGLER_MS = 30_000;
const STARTUP_MS = 10_000;
/** A node that replays its chain under another policy executes it twice. */
const REPLAY_LIMIT_MS = 600_000;

/** Wall time from genesis until the last step is settled and that block final, as the preset promises it. */
export function expectedMs({ params }: Preset, steps: number): number {
  const { firstStepDelayMs, stepMs, readingWindowMs, finalityDepth, spacingMs } = params;
  // The market clock runs behind by the median of five blocks.
  return firstStepDelayMs + steps * stepMs + readingWindowMs + (finalityDepth + 3) * spacingMs;
}

function introduction(testnet: Testnet, preset: Preset, steps: number): string[] {
  const { params } = preset;
  const seconds = (ms: number) => `${ms / 1000} s`;
  const minutes = (expectedMs(preset, steps) + STARTUP_MS) / 60_000;
  const { nodes } = testnet.manifest;
  const miners = nodes.filter((node) => node.roles.includes('miner')).length;
  return [
    `Testnet ${preset.name}: ${nodes.length} nodes, ${miners} of them miners, ${steps} steps; seed ${testnet.manifest.seed}`,
    `Expected wall time: about ${minutes.toFixed(1)} min (order window ${seconds(params.firstStepDelayMs)} + ${steps} steps x ${seconds(params.stepMs)} + reading window ${seconds(params.readingWindowMs)} + finality about ${seconds(params.finalityDepth * params.spacingMs)})`,
    `Folder: ${testnet.dir}`,
    'Try in a second terminal: npx wattmesh market trades --limit 5',
  ];
}

interface Watch {
  testnet: Testnet;
  addresses: readonly NodeAddress[];
  preset: Preset;
  steps: number;
  startOptions: StartOptions;
  output: RunOutput;
  /** As all nodes were ready. */
  counters: Counters | null;
}

function present({ dir, manifest }: Testnet): Testnet {
  return { dir, manifest: readManifest(dir) ?? manifest };
}

/** Starts nodes that another terminal asked for: they must hang on this process like the others. */
async function serveRequests({ testnet: begun, startOptions, output }: Watch): Promise<void> {
  // Nodes may have joined since.
  const testnet = present(begun);
  const running = runningNodes(testnet.dir, testnet.manifest);
  if (takeStartRequest(testnet.dir, METERS)) await startMeters(testnet, startOptions);
  for (const node of testnet.manifest.nodes) {
    if (!takeStartRequest(testnet.dir, node.name) || running.has(node.name)) continue;
    try {
      await startNode(testnet, node, startOptions);
    } catch (error) {
      startOptions.signal.throwIfAborted();
      output.line(`node ${node.name} did not start again: ${(error as Error).message}`);
    }
  }
}

function frameOf(watch: Watch, view: TestnetView): ViewFrame {
  const { testnet, preset, steps } = watch;
  const totalMs = expectedMs(preset, steps);
  const clockMs = view.community?.marketClockMs ?? testnet.manifest.timeMs;
  const doneMs = Math.min(totalMs, Math.max(0, clockMs - testnet.manifest.timeMs));
  return {
    title: `wattmesh testnet ${preset.name}  (${testnet.dir})`,
    view,
    steps,
    progress: doneMs / totalMs,
    remainingMs: totalMs - doneMs,
    roles: new Map(testnet.manifest.nodes.map((node) => [node.name, node.roles])),
  };
}

/** Where the step is settled, asked of the nodes in turn. */
async function findSettled(addresses: readonly NodeAddress[], step: number): Promise<number | null> {
  for (const address of addresses) {
    const height = await settledHeight(address, step);
    if (height !== null) return height;
  }
  return null;
}

/** Waits until the last step is settled in a block that is final on every node that answers; says what is missing. */
async function watchUntilFinal(watch: Watch): Promise<Check> {
  const { addresses, steps, preset, startOptions, output } = watch;
  const name = `step ${steps - 1} settled and final`;
  const limitMs = 2 * expectedMs(preset, steps) + 180_000;
  const endMs = performance.now() + limitMs;
  const full = addresses.filter(({ isLight }) => isLight !== true);
  let settled: number | null = null;
  let firstFinalMs: number | null = null;
  while (performance.now() < endMs) {
    startOptions.signal.throwIfAborted();
    await serveRequests(watch);
    const view = await observe(addresses);
    output.frame(frameOf(watch, view));
    if (settled === null) settled = await findSettled(full, steps - 1);
    const finals = view.nodes.flatMap((node) => (node.up === null ? [] : [node.up.finalHeight]));
    const height = settled;
    if (height !== null && finals.length > 0 && Math.max(...finals) >= height) {
      firstFinalMs ??= performance.now();
      const everybody = finals.every((final) => final >= height);
      if (everybody || performance.now() - firstFinalMs > STRAGGLER_MS) {
        return { name, ok: true, detail: `by block ${height}` };
      }
    }
    await delay(Math.max(POLL_MS, POLL_MS_PER_NODE * addresses.length), undefined, {
      signal: startOptions.signal,
    });
  }
  const reached =
    settled === null ? 'it was never settled' : `settled by block ${settled}, which is not final`;
  return { name, ok: false, detail: `${reached} after ${durationText(limitMs)}` };
}

/** The steps of the range that no final block has closed. */
function unsettledSteps(data: ChainData, steps: number): number[] {
  const closed = new Set(data.settlements.map((line) => line.step));
  for (const { firstStep, endStep } of data.emptyRanges) {
    for (let step = firstStep; step < endStep; step++) closed.add(step);
  }
  return Array.from({ length: steps }, (_, step) => step).filter((step) => !closed.has(step));
}

/** Declared hash powers and counters, as the miners state them. */
async function askMiners(watch: Watch): Promise<{ powers: MinerPower[]; mined: number; stale: number }> {
  const { hashUnit } = watch.preset.params;
  const full = watch.addresses.filter(({ isLight }) => isLight !== true);
  const answers = await mapPool(full, availableParallelism(), (address) =>
    nodeCall(address)('mining_getInfo', {}).catch(() => null),
  );
  const miners = answers.flatMap((info) => (info === null || info.member === null ? [] : [info]));
  const powers = miners.flatMap((info) => {
    if (info.member === null || info.declaredHashesPerSecond === null) return [];
    return [
      { member: info.member, hashPower: Math.round((1000 * info.declaredHashesPerSecond) / hashUnit) / 1000 },
    ];
  });
  return {
    powers,
    mined: miners.reduce((sum, info) => sum + info.blocksMined, 0),
    stale: miners.reduce((sum, info) => sum + info.blocksStale, 0),
  };
}

/** Reads the chain from the first node that can show all of it. */
async function collect(watch: Watch, verdict: Verdict): Promise<ChainData | null> {
  const height = verdict.nodes[0]?.height ?? 0;
  for (const node of verdict.nodes.filter((candidate) => candidate.verified && !candidate.isLight)) {
    const address = watch.addresses.find(({ name }) => name === node.name)!;
    const data = await collectChain(address, { height, steps: watch.steps });
    if (data.complete) return data;
  }
  return null;
}

const NO_DATA: ChainData = {
  url: '',
  blocks: [],
  orders: [],
  trades: [],
  clearings: [],
  settlements: [],
  feederChecks: [],
  emptyRanges: [],
  prosumers: [],
  complete: false,
};

/** Those of them that no block holds. */
async function withoutBlock(watch: Watch, expired: readonly Expired[]): Promise<Expired[]> {
  const full = watch.addresses.find(({ isLight }) => isLight !== true)!;
  const held = await mapPool(expired, 4, ({ id }) =>
    nodeCall(full)('tx_get', { id }).then(
      ({ blockHash }) => blockHash !== null,
      () => false,
    ),
  );
  return expired.filter((_, i) => !held[i]);
}

async function judge(watch: Watch, finished: Check): Promise<Summary> {
  const { testnet, preset, steps, output } = watch;
  // Before the verification, which is no part of a node's life.
  const usage = await usageSince(watch.counters, testnet, watch.addresses);
  output.line('Verifying the chain on every node ...');
  const verdict = await verifyTestnet(watch.addresses);
  const data = await collect(watch, verdict);
  const open = unsettledSteps(data ?? NO_DATA, steps);
  const checks: Check[] = [
    finished,
    ...verdict.checks,
    {
      name: 'the final blocks settle every step',
      ok: data !== null && open.length === 0,
      detail:
        data === null
          ? 'no node shows its whole chain'
          : open.length === 0
            ? `${steps} steps`
            : `open: ${open.join(' ')}`,
    },
  ];
  if (testnet.manifest.nodes.some(({ roles }) => roles.includes('network-operator')))
    checks.push(feederCheck(data ?? NO_DATA, testnet.manifest));
  const flowsOf = readHomes(testnet.dir);
  checks.push(homesCheck(data ?? NO_DATA, flowsOf));
  const miners = await askMiners(watch);
  const logged = readLoggedRun(testnet);
  // What light nodes hand to others must arrive; a full node's own word is in the log.
  if (watch.addresses.some(({ isLight }) => isLight)) {
    const expired = await withoutBlock(watch, logged.expired);
    checks.push(lostCheck(buildGenesis(testnet.manifest), (data ?? NO_DATA).blocks, expired));
  }
  const audit = data === null ? null : await auditProofs(nodeCall(data), data, () => performance.now());
  if (data !== null) checks.push(proofCheck(audit));
  if (preset.maxStaleBps !== undefined) {
    const meanBlockMs = meanBlockMsOf((data ?? NO_DATA).blocks);
    const figures = { ...miners, propagationMs: logged.propagationMs, meanBlockMs };
    checks.push(staleCheck(figures, preset.maxStaleBps / 10_000));
  }
  const summary = summarise({
    preset: preset.name,
    seed: testnet.manifest.seed,
    steps,
    verdict: { nodes: verdict.nodes, checks },
    data: data ?? NO_DATA,
    blocksMined: miners.mined,
    blocksStale: miners.stale,
    propagationMs: logged.propagationMs,
    usage,
  });
  await writeBooks(watch, summary, { data: data ?? NO_DATA, flowsOf, powers: miners.powers, audit });
  for (const line of usageLines(usage)) output.line(line);
  return summary;
}

/** The calendar as some node states it; a chain that nobody showed has none. */
async function calendarOf(data: ChainData): Promise<StepCalendar> {
  if (!data.complete) return { startMs: 0, stepMs: 0 };
  return askCalendar(nodeCall({ url: data.url }));
}

async function kpisOf({ testnet, steps }: Watch, { data, flowsOf, audit }: Books): Promise<string> {
  const genesis = buildGenesis(testnet.manifest);
  const call = callOf({ url: data.url, timeoutMs: REPLAY_LIMIT_MS });
  const asked = await askReferences(call, { steps, stepMs: genesis.params.stepNominalMs });
  const references = { ...asked, ...(audit === null ? {} : { audit }) };
  return kpisCsv(runKpis(data, { genesis, flowsOf, references }));
}

/** What the files of a run are made of. */
interface Books {
  data: ChainData;
  flowsOf: FlowsOf;
  powers: readonly MinerPower[];
  audit: ProofAudit | null;
}

async function writeBooks(watch: Watch, summary: Summary, books: Books): Promise<void> {
  const { testnet, preset, output } = watch;
  const { data, flowsOf, powers } = books;
  const calendar = await calendarOf(data);
  const files = {
    'summary.json': `${JSON.stringify(summary, null, 2)}\n`,
    'prosumer_stats.csv': prosumerCsv(data, calendar, preset.community.pool, flowsOf),
    'blockchain_stats.csv': blockchainCsv(data, calendar, powers),
    ...(data.complete ? { 'kpis.csv': await kpisOf(watch, books) } : {}),
  };
  for (const line of summaryLines(summary)) output.line(line);
  output.line('Checks');
  for (const check of summary.checks) {
    output.line(`  ${check.ok ? 'ok    ' : 'FAILED'} ${check.name}: ${check.detail}`);
  }
  for (const [name, content] of Object.entries(files)) {
    const path = join(testnet.dir, name);
    writeFileAtomic(path, content);
    output.line(path);
  }
}

/** What `down` found, for people. */
export function downLine({ stopped, killed, left, busyPorts }: DownResult): string {
  const total = stopped + killed;
  const ended = total === 0 ? 'Nothing was running' : `Stopped ${total} node${total === 1 ? '' : 's'}`;
  const hard = killed > 0 ? `, ${killed} of them only by SIGKILL` : '';
  if (left.length > 0) return `${ended}${hard}; still running: pid ${left.map(({ pid }) => pid).join(', ')}`;
  const ports = busyPorts.length > 0 ? `; ports still in use: ${busyPorts.join(', ')}` : '';
  return `${ended}${hard}; nothing left running${ports}.`;
}

export interface RunResult {
  summary: Summary;
  dir: string;
}

/**
 * How many steps to run so that `steps` of them can be traded in: on a slow machine the gates of the first ones may have
 * closed before all households of a new testnet were there.
 */
function stepsToRun({ testnet, isNew }: Opened, steps: number, output: RunOutput): number {
  const passed = isNew ? openSteps(buildGenesis(testnet.manifest), Date.now()).first : 0;
  if (passed === 0) return steps;
  output.line(`${passed} steps began before all nodes were there: ${passed + steps} are run`);
  return passed + steps;
}

/** Runs a testnet from nothing to its verdict; tears it down whatever happens, unless it is to be kept. */
export async function runTestnet(options: RunOptions, output: RunOutput): Promise<RunResult> {
  const opened = await openTestnet(options);
  const { testnet } = opened;
  const preset = presetOf(testnet.manifest);
  const asked = options.steps ?? preset.steps;
  for (const line of introduction(testnet, preset, asked)) output.line(line);
  const startOptions: StartOptions = {
    ...options.start,
    bound: !options.keep,
    onProgress: (done, total, what) => output.progress(done, total, what),
  };
  let keep = false;
  try {
    const nodes = await bringUp(opened, startOptions);
    output.line(dashboardLine(nodes));
    const addresses = nodes.map(({ name, rpc, roles }) => ({
      name,
      url: rpc,
      isLight: roles.includes('light'),
    }));
    const counters = await readCounters(testnet, addresses);
    const steps = stepsToRun(opened, asked, output);
    const watch: Watch = { testnet, addresses, preset, steps, startOptions, output, counters };
    const finished = await watchUntilFinal(watch);
    output.frameEnd();
    const summary = await judge(watch, finished);
    keep = options.keep;
    return { summary, dir: testnet.dir };
  } finally {
    output.frameEnd();
    if (!keep) output.line(downLine(await stopTestnet(present(testnet), STOP_GRACE_MS)));
    else output.line('The testnet keeps running; end it with: npx wattmesh testnet down');
  }
}
