/** Runs a scenario on a testnet of real processes and evaluates the nodes' reports. */
import { resolve } from 'node:path';
import { presetOf } from '../../node/inputs/community/configured.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readManifest } from '../../node/inputs/community/manifest-file.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { type Check, checkThat, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { createRng, deriveSeed } from '../../node/platform/util/rng.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { raceSignal } from '../checks/patient-call.ts';
import { createHandle } from '../kit/handle.ts';
import type { ScenarioNet } from '../kit/interface.ts';
import { createWorld } from '../kit/world.ts';
import type { StartOptions } from '../launcher/launcher.ts';
import { currentTestnet, requireNode } from '../launcher/locate.ts';
import { runningNodes, type Testnet } from '../launcher/state.ts';
import { openTestnet } from '../launcher/up.ts';
import { findLeader } from '../network/advance.ts';
import { BACKDATE_MS } from '../network/clock.ts';
import type { FaultEvent } from '../network/injector.ts';
import { listViolations } from '../network/invariants.ts';
import { type Network, ownNetwork } from '../network/network.ts';
import { type HeightSample, waitUntil } from '../network/observer.ts';
import { listRunning } from '../network/parts.ts';
import { readLastLines } from '../network/verdict.ts';
import { startCalibration } from './calibrate.ts';
import { type ChaosReport, makeReport } from './report.ts';
import {
  type ChaosContext,
  count,
  type Figures,
  type Scenario,
  type StormOptions,
  type TimingTarget,
} from './scenario.ts';
import { checkNodes } from './storm/plan.ts';

export interface ChaosOptions extends StormOptions {
  /** A running testnet here is reused and left running; otherwise one is created here, or in a new folder. */
  dir: string | undefined;
  seed: bigint;
  minutes: number;
  kills: number;
  quick: boolean;
  /** The size of a new testnet; default: that of the plan, or of the preset. */
  miners?: number | undefined;
  prosumers?: number | undefined;
  start: Omit<StartOptions, 'bound' | 'onProgress'>;
}

/** What happened when, in ms from the scenario's start. */
export interface Timeline {
  samples: HeightSample[];
  events: { atMs: number; text: string }[];
}

export interface ChaosResult {
  report: ChaosReport;
  timeline: Timeline;
}

/** In block spacings, beyond the finality depth. */
const FIRST_FINAL_LIMIT_SPACINGS = 150;
const PREPARED = 'transactions were final before the first fault';
const POLL_MS = 500;
const MAX_QUOTED_LOGS = 4;

/** What a run collects for its report. */
interface Run {
  scenario: Scenario;
  options: ChaosOptions;
  print(text: string): void;
  startMs: number;
  events: Timeline['events'];
  figures: Figures;
  bars: TimingTarget[];
  checks: Check[];
  laterChecks: (() => Promise<Check>)[];
}

function findRunning(dir: string | null | undefined): Testnet | null {
  const manifest = dir ? readManifest(dir) : null;
  if (!dir || manifest === null || runningNodes(resolve(dir), manifest).size === 0) return null;
  return { dir: resolve(dir), manifest };
}

function log({ startMs, events, print }: Run, text: string): void {
  const atMs = performance.now() - startMs;
  events.push({ atMs, text });
  print(`${(atMs / 1000).toFixed(1).padStart(6)} s  ${text}`);
}

function noteFault(run: Run, { fault, text, node }: FaultEvent): void {
  if (fault !== null && fault !== 'exit') count(run.figures, fault);
  if (fault === 'kill') run.figures.notBack.push(node!);
  log(run, text);
}

function createContext(network: Network, net: ScenarioNet, run: Run): ChaosContext {
  const { testnet } = network;
  const { options, figures } = run;
  const watch = network.watch();
  const names = listRunning(testnet).map(({ name }) => name);

  return {
    ...options,
    testnet,
    rng: createRng(deriveSeed(options.seed, run.scenario.name)),
    signal: network.start.signal,
    figures,
    watch,
    names,
    miners: names.filter((name) => requireNode(testnet, name).roles.includes('miner')),
    log: (text) => log(run, text),
    async waitOneTip(wait) {
      const times = await watch.waitOneTip(wait);
      figures.notBack = figures.notBack.filter((name) => !times.has(name));
      return times;
    },
    async waitUntil(condition, limitMs) {
      const endMs = performance.now() + limitMs;
      const wait = {
        signal: network.start.signal,
        pollMs: POLL_MS,
        givesUp: () => performance.now() > endMs,
      };
      return (await waitUntil(condition, wait)).awaited === null;
    },
    restartAfterwards: network.faults.restartOnUndo,
    topHeight: async () => (await findLeader(network)).info.height,
    bar: (bar) => void run.bars.push(bar),
    conclude: (name, findings) => void run.checks.push(concludeCheck(name, findings)),
    concludeLater: (name, find) => void run.laterChecks.push(async () => concludeCheck(name, await find())),
    contract: createWorld(network, net).contract,
  };
}

/** Waits for the first final transaction, so that a fault has something to lose. */
async function awaitFinalTransactions(network: Network, { print }: Run): Promise<Check> {
  const { finalityDepth, spacingMs } = presetOf(network.testnet.manifest).params;
  const limitMs = (finalityDepth + FIRST_FINAL_LIMIT_SPACINGS) * spacingMs;
  const { clock } = network;
  const endMs = clock.nowMs() + limitMs;

  const isAnyFinal = async () => {
    const final = await network.watch().countFinal();
    return { awaited: final === 0 ? 'a final transaction' : null, final };
  };

  if ((await isAnyFinal()).final === 0) print('Waiting for the first final transaction ...');
  const givesUp = (): boolean => clock.nowMs() > endMs;
  clock.run();
  const { final } = await waitUntil(isAnyFinal, { signal: network.start.signal, pollMs: POLL_MS, givesUp });
  await clock.stand();

  const detail = final > 0 ? `final transactions: ${final}` : `none within ${limitMs / 1000} s`;
  return checkThat(PREPARED, final > 0, detail);
}

/** Gives a check the name by which released programs know its violation. */
function restoreReleasedName(check: Check): Check {
  return check.name === PREPARED ? { ...check, name: 'transactions are confirmed' } : check;
}

/** Plays the scenario. The check fails if a user's scenario throws, or the network breaks down. */
async function playScenario(network: Network, run: Run): Promise<Check> {
  const name = 'the scenario ran to its end';
  const { scenario, options } = run;
  const { signal } = network.start;

  try {
    const net = createHandle(network, options.seed);
    await raceSignal(scenario.run(net, createContext(network, net, run)), signal);
    return checkThat(name, true, `${run.events.length} events`);
  } catch (error) {
    signal.throwIfAborted();
    const isOurs = error instanceof WattmeshError;
    const isBreakdown = isOurs && ['NODE_NOT_RUNNING', 'TESTNET_STALLED'].includes(error.code);
    if (scenario.file === undefined && !isBreakdown) throw error;

    const detail = isOurs ? `${error.message}; ${error.remedy}` : String(error);
    log(run, `the scenario failed: ${detail}`);
    return checkThat(name, false, detail);
  }
}

async function observeScenario(network: Network, run: Run): Promise<ChaosResult> {
  const { testnet } = network;
  const { figures, checks } = run;
  const calibrate = startCalibration(testnet.dir);
  run.startMs = performance.now();

  checks.push(await awaitFinalTransactions(network, run));
  checks.push(await playScenario(network, run));

  log(run, 'faults finished; checking convergence, finality and transaction outcomes');
  const verdict = await raceSignal(network.watch().judge(), network.start.signal);
  for (const check of run.laterChecks) checks.push(await raceSignal(check(), network.start.signal));

  const { running, splits } = verdict.observation;
  const isBack = (name: string): boolean =>
    running.includes(name) && !splits.some(({ nodes }) => nodes.includes(name));
  const report = makeReport({
    scenario: run.scenario.name,
    seed: run.options.seed,
    dir: testnet.dir,
    durationMs: performance.now() - run.startMs,
    ...verdict,
    checks: [...checks, ...verdict.checks],
    violations: [...listViolations(checks.map(restoreReleasedName)), ...verdict.violations],
    bars: run.bars,
    figures: { ...figures, notBack: figures.notBack.filter((name) => !isBack(name)) },
    calibration: calibrate(),
  });

  const named = testnet.manifest.nodes.flatMap(({ name }) =>
    report.violations.some(({ nodes }) => nodes.includes(name)) ? name : [],
  );
  const logFiles = named.map((name) => dataFolder(nodeFolder(testnet.dir, name)).log);
  const logLines = named.slice(0, MAX_QUOTED_LOGS).flatMap((name) => readLastLines(testnet, name));

  const samples = network
    .watch()
    .observer.samples.map(({ atMs, heights }) => ({ atMs: atMs - run.startMs, heights }));
  return { report: { ...report, logFiles, logLines }, timeline: { samples, events: [...run.events] } };
}

/** Aborts the run on an uncaught error, which would otherwise end the process with its faults in place. */
function catchStrayErrors({ name }: Scenario): { signal: AbortSignal; release(): void } {
  const controller = new AbortController();
  const abort = (cause: unknown): void =>
    controller.abort(
      new WattmeshError({
        code: 'CHECK_FAILED',
        message: `an uncaught error ended the scenario ${name}: ${cause}`,
        remedy: 'await every call in run(), and assert nothing in a timer',
        cause,
      }),
    );

  process.on('uncaughtException', abort);
  return { signal: controller.signal, release: () => void process.off('uncaughtException', abort) };
}

/** Fills in a new testnet's size and clock from the plan. Throws USAGE if they are given for a running one. */
function completeOptions(given: ChaosOptions, present: Testnet | null): ChaosOptions {
  if (present === null) {
    const {
      plan,
      miners = plan?.miners,
      prosumers = plan?.prosumers,
      clock = plan?.clock,
      writes = true,
    } = given;
    return { ...given, miners, prosumers, clock, writes };
  }

  if ((given.miners ?? given.prosumers ?? given.clock) === undefined) return given;
  throw usageError(
    `the testnet in ${present.dir} is running, so its size and clock are fixed`,
    'omit --miners, --prosumers, --paced and --single-process, or choose a new --dir',
  );
}

/** Runs the scenario. However it ends, a testnet created for it is stopped, and any other is rid of its faults. */
export async function runChaos(
  scenario: Scenario,
  given: ChaosOptions,
  print: Run['print'],
): Promise<ChaosResult> {
  const present = findRunning(given.dir);
  const options = completeOptions(given, present);
  const { dir, seed, miners, prosumers, plan, clock = 'real-time' } = options;

  const pacing =
    clock === 'real-time' ? null : { speed: Infinity, singleProcess: clock === 'single-process' };
  const description = {
    dir,
    seed: String(seed),
    miners,
    prosumers,
    ...pacing,
    backdateMs: BACKDATE_MS,
    fresh: true,
  };
  const opened = present === null ? await openTestnet(description) : null;
  const testnet = present ?? opened!.testnet;

  const figures: Figures = { notBack: [], faults: {}, backAtTipMs: [], oneTipMs: [] };
  const run: Run = {
    scenario,
    options,
    print,
    startMs: 0,
    events: [],
    figures,
    bars: [],
    checks: [],
    laterChecks: [],
  };
  const strays = catchStrayErrors(scenario);
  const start: StartOptions = {
    ...options.start,
    signal: AbortSignal.any([options.start.signal, strays.signal]),
    bound: opened !== null,
    // A testnet that still runs stays the default of the other commands.
    isPrivate: findRunning(currentTestnet()) !== null,
    onProgress: () => {},
    onNote: print,
  };

  const network = ownNetwork(testnet, { start, pacing, onFault: (event) => noteFault(run, event) });

  try {
    if (opened !== null) {
      print(`Testnet of ${testnet.manifest.nodes.length} nodes in ${testnet.dir}`);
      await network.launch(opened);
    }
    if (plan !== undefined)
      checkNodes(
        plan,
        listRunning(testnet).map(({ name }) => name),
      );
    return await observeScenario(network, run);
  } finally {
    const left = (await network.close().finally(strays.release))?.left ?? [];
    if (left.length > 0) print(`still running: pid ${left.map(({ pid }) => pid).join(', ')}`);
  }
}
