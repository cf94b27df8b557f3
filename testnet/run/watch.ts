/** Follows a running testnet until its last step is final. */

import { setTimeout as delay } from 'node:timers/promises';
import { readingWindow } from '../../node/chain/market/windows.ts';
import type { Preset } from '../../node/chain/protocol/presets/interface.ts';
import { expectedMs } from '../../node/inputs/community/configured.ts';
import type { LoadedCommunity } from '../../node/inputs/community/file/plan.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { type Check, checkThat } from '../../node/outputs/reports/chain/check.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { ControllerEffect } from '../../node/outputs/reports/controller.ts';
import type { PolicyEffect } from '../../node/outputs/reports/effect.ts';
import type { TipGoal } from '../../node/platform/time/launcher-link.ts';
import type { StartOptions } from '../launcher/launcher.ts';
import { type NodeView, observe, type TestnetView } from '../launcher/observe.ts';
import type { Testnet } from '../launcher/state.ts';
import type { ViewFrame } from '../launcher/view.ts';
import type { TestnetClock } from '../network/clock/clock.ts';
import { finalEverywhere, findStepFinal } from '../network/conditions.ts';
import { listCrashed } from '../network/failures.ts';
import { listRunning } from '../network/parts.ts';
import { type Condition, type Finding, raceSignal, waitUntil } from '../setup/wait.ts';
import { askPolicyComplete } from './policy.ts';

export interface RunOutput {
  /** Print every figure, check and file. */
  isVerbose?: boolean;
  line(text: string): void;
  /** Reports node startup progress. */
  progress(done: number, total: number, what: string): void;
  frame(frame: ViewFrame): void;
  /** Called when the live view ends. */
  frameEnd(): void;
}

/** Real ms between two looks at the nodes. Paced nodes announce the run's end, which cuts the pause short. */
const POLL_MS = 1000;
const FRAME_MS = 2500;
/** Light nodes are polled in turn, this many at a time, so that the view does not dominate their load. */
const LIGHT_NODES_PER_POLL = 5;
const STRAGGLER_MS = 30_000;
/** Blocks that a node may lag and still summarise the market. Each node that is asked has to compute the summary. */
const SUMMARY_LAG_BLOCKS = 2;

export interface Watch {
  testnet: Testnet;
  addresses: readonly NodeAddress[];
  preset: Preset;
  steps: number;
  startOptions: StartOptions;
  output: RunOutput;
  /** Studies the testnet's homes with and without its controller. */
  measureController?: ((manifest: Manifest) => Promise<ControllerEffect | null>) | undefined;
  /** From the community file; the manifest has none. */
  feeder?: LoadedCommunity['feeder'];
  /** Studies the testnet's homes with and without its policy; gives null if that is not possible. */
  measureEffect?: ((manifest: Manifest) => Promise<PolicyEffect | null>) | undefined;
}

/** A paced clock starts at real speed, so its rate in this first chain time says nothing of the run. */
const RATE_UNKNOWN_MS = 10_000;

function buildFrame(watch: Watch, view: TestnetView): ViewFrame {
  const { testnet, preset, steps } = watch;
  const totalMs = expectedMs(preset, steps);
  const clockMs = view.community?.marketClockMs ?? testnet.manifest.timeMs;
  const doneMs = Math.min(totalMs, Math.max(0, clockMs - testnet.manifest.timeMs));
  const { pacer } = watch.startOptions;

  return {
    title: `Testnet ${preset.name}`,
    view,
    steps,
    progress: doneMs / totalMs,
    remainingMs: pacer && doneMs < RATE_UNKNOWN_MS ? null : (totalMs - doneMs) / (pacer?.meanRate() || 1),
    roles: new Map(testnet.manifest.nodes.map((node) => [node.name, node.roles])),
  };
}

/** Returns a function that refreshes the view of the next few nodes. */
function createPoller(addresses: readonly NodeAddress[]): () => Promise<TestnetView> {
  const light = addresses.filter(({ isLight }) => isLight === true);
  const views = new Map<string, NodeView>();
  let turn = 0;

  return async () => {
    const turns = Math.ceil(light.length / LIGHT_NODES_PER_POLL);
    const isDue = ({ name }: NodeAddress, index: number): boolean =>
      !views.get(name)?.up || index % turns === turn % turns;
    const skipped = new Set(light.filter((address, index) => !isDue(address, index)));
    turn++;

    const view = await observe(
      addresses.filter((address) => !skipped.has(address)),
      SUMMARY_LAG_BLOCKS,
    );
    for (const node of view.nodes) views.set(node.name, node);
    return { ...view, nodes: [...views.values()] };
  };
}

interface RunFinding extends Finding {
  /** The wait cannot end before a tip has these marks. */
  goal: TipGoal;
}

/** How a command waits for the end of its run. */
interface RunWait {
  /** Returns the last finding, at the latest when the time for the run is up or `limitMs` have passed. */
  until<F extends RunFinding>(condition: Condition<F>, limitMs?: number): Promise<F>;
  listRunning(): Promise<readonly NodeAddress[]>;
  /** How long nodes behind the others may take to make the last block final. */
  stragglerMs: number;
  /** The time of a paced clock. The nodes are not asked for the last step before it can be settled. */
  chainMs?: (() => number) | undefined;
}

/** Waits until the last step is settled in a final block, as are the decisions of a policy file, and the nodes hold it. */
export async function awaitLastStep(
  run: Pick<Watch, 'testnet' | 'addresses' | 'steps'>,
  wait: RunWait,
): Promise<Check> {
  const { manifest } = run.testnet;
  const name = `step ${run.steps - 1} settled and final`;
  const genesis = buildGenesis(manifest);
  const hasPolicy = manifest.policyFile !== undefined;

  // Only the regulator's node knows when the policy's decisions are final.
  const isWitness = ({ name: node, isLight }: NodeAddress): boolean =>
    hasPolicy
      ? manifest.nodes.some((each) => each.name === node && each.roles.includes('regulator'))
      : !isLight;

  const { untilMs: dueMs } = readingWindow(genesis, run.steps - 1);

  let goal: TipGoal = { marketClockMs: dueMs };

  const { awaited, height = 0 } = await wait.until(async (): Promise<RunFinding & { height?: number }> => {
    if (wait.chainMs && wait.chainMs() < dueMs) return { awaited: `the end of step ${run.steps - 1}`, goal };

    // Read before the final height, so that it covers the policy's last transactions.
    const isDecided = !hasPolicy || (await askPolicyComplete(run));
    const finding = await findStepFinal(genesis, (await wait.listRunning()).filter(isWitness), run.steps - 1);

    // The block after the first tip whose market clock is due settles the step.
    const info = finding.tip?.info;
    if (info && info.marketClockMs >= dueMs) goal = { finalHeight: goal.finalHeight ?? info.height + 1 };

    if (isDecided || finding.awaited !== null) return { ...finding, goal };
    return { ...finding, awaited: "the policy's last decision to be final", goal };
  });
  if (awaited !== null) return checkThat(name, false, `gave up waiting for ${awaited}`);

  // A node that stays behind fails the verification, which names it.
  const running = await wait.listRunning();
  const isFinal = finalEverywhere(() => running, height);
  await wait.until(async () => ({ ...(await isFinal()), goal: { finalHeight: height } }), wait.stragglerMs);
  return checkThat(name, true, `by block ${height}`);
}

/** Draws the live view, and rejects when the signal aborts. */
async function keepDrawing(
  watch: Watch,
  poll: () => Promise<TestnetView>,
  signal: AbortSignal,
): Promise<never> {
  for (;;) {
    watch.output.frame(buildFrame(watch, await raceSignal(poll(), signal)));
    await delay(FRAME_MS, undefined, { signal });
  }
}

/**
 * Waits for the last step of a run that this process launched, and draws the live view. A crashed node ends the wait.
 * Leaves a paced clock standing.
 */
export async function watchUntilFinal(watch: Watch, clock: TestnetClock): Promise<Check> {
  const { testnet, addresses, steps, preset, startOptions, output } = watch;
  const nowMs = (): number => startOptions.pacer?.nowMs() ?? performance.now();
  const endMs = nowMs() + 2 * expectedMs(preset, steps) + 180_000;

  const checking = awaitLastStep(watch, {
    until(condition, limitMs) {
      const untilMs = limitMs === undefined ? endMs : nowMs() + limitMs;
      return waitUntil(condition, {
        signal: startOptions.signal,
        pause: ({ goal }) => clock.runTo(goal, POLL_MS),
        givesUp: () => nowMs() > untilMs || listCrashed(testnet).length > 0,
      });
    },
    listRunning: async () => listRunning(testnet),
    stragglerMs: STRAGGLER_MS,
    chainMs: startOptions.pacer?.nowMs,
  });

  // The view waits seconds for a paused node. The wait must not: after a goal, the clock runs on without blocks.
  const poll = createPoller(addresses);
  const ending = new AbortController();
  const check = await Promise.race([checking, keepDrawing(watch, poll, ending.signal)]).finally(() =>
    ending.abort(),
  );

  await clock.stand();
  output.frame(buildFrame(watch, await poll()));
  return check;
}
