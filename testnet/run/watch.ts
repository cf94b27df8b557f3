/** Follows a running testnet until its last step is final. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Preset } from '../../node/chain/protocol/presets/interface.ts';
import { expectedMs } from '../../node/inputs/community/configured.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { type Check, checkThat } from '../../node/outputs/reports/chain/check.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { PolicyEffect } from '../../node/outputs/reports/effect.ts';
import type { StartOptions } from '../launcher/launcher.ts';
import { type NodeView, observe, settledHeight, type TestnetView } from '../launcher/observe.ts';
import type { Testnet } from '../launcher/state.ts';
import { durationText, type ViewFrame } from '../launcher/view.ts';
import { askPolicyComplete } from './policy.ts';

export interface RunOutput {
  /** Print every figure, check and file instead of the closing summary. */
  isVerbose?: boolean;
  line(text: string): void;
  /** Reports node startup progress. */
  progress(done: number, total: number, what: string): void;
  frame(frame: ViewFrame): void;
  /** Called when the live view ends. */
  frameEnd(): void;
}

const POLL_MS = 2500;
/** After the last step, the run's end should not wait for a poll. */
const LAST_POLL_MS = 1000;
/** Light nodes are polled in turn, this many at a time, so that the view does not dominate their load. */
const LIGHT_NODES_PER_POLL = 5;
/** How long nodes behind the others may take to make the last block final. */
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
  /** Studies the testnet's homes with and without its policy; gives null if that is not possible. */
  measureEffect?: ((manifest: Manifest) => Promise<PolicyEffect | null>) | undefined;
}

function buildFrame(watch: Watch, view: TestnetView): ViewFrame {
  const { testnet, preset, steps } = watch;
  const totalMs = expectedMs(preset, steps);
  const clockMs = view.community?.marketClockMs ?? testnet.manifest.timeMs;
  const doneMs = Math.min(totalMs, Math.max(0, clockMs - testnet.manifest.timeMs));

  return {
    title: `wattmesh testnet ${preset.name}  (${testnet.dir})`,
    view,
    steps,
    progress: doneMs / totalMs,
    remainingMs: (totalMs - doneMs) / (watch.startOptions.pacer?.meanRate() || 1),
    roles: new Map(testnet.manifest.nodes.map((node) => [node.name, node.roles])),
  };
}

/** Returns a function that refreshes the view of the next few nodes, or of all that may not have `finalHeight` yet. */
function createPoller(
  addresses: readonly NodeAddress[],
): (given: { finalHeight: number | null }) => Promise<TestnetView> {
  const light = addresses.filter(({ isLight }) => isLight === true);
  const views = new Map<string, NodeView>();
  let turn = 0;

  return async ({ finalHeight }) => {
    const turns = Math.ceil(light.length / LIGHT_NODES_PER_POLL);
    const isDue = ({ name }: NodeAddress, index: number): boolean => {
      const up = views.get(name)?.up ?? null;
      return up === null || index % turns === turn % turns || up.finalHeight < (finalHeight ?? 0);
    };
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

/** Queries the nodes in turn for a height at which the step is settled. */
async function findSettled(addresses: readonly NodeAddress[], step: number): Promise<number | null> {
  for (const address of addresses) {
    const height = await settledHeight(address, step);
    if (height !== null) return height;
  }
  return null;
}

/** Waits until the last step is settled in a block that is final on every responsive node; reports what is missing. */
export async function watchUntilFinal(watch: Watch): Promise<Check> {
  const { addresses, steps, preset, startOptions, output } = watch;
  const name = `step ${steps - 1} settled and final`;
  const limitMs = 2 * expectedMs(preset, steps) + 180_000;
  const nowMs = (): number => startOptions.pacer?.nowMs() ?? performance.now();
  const endMs = nowMs() + limitMs;

  const full = addresses.filter(({ isLight }) => isLight !== true);
  const hasPolicy = watch.testnet.manifest.policyFile !== undefined;
  const poll = createPoller(addresses);
  let settled: number | null = null;
  let firstFinalMs: number | null = null;

  while (nowMs() < endMs) {
    startOptions.signal.throwIfAborted();
    // Read before the nodes' heights, so that those cover the policy's last transactions.
    const isDecided = hasPolicy && (await askPolicyComplete(watch));
    const view = await poll({ finalHeight: firstFinalMs === null ? null : settled });
    output.frame(buildFrame(watch, view));

    const finals = view.nodes.flatMap((node) => (node.up === null ? [] : [node.up.finalHeight]));
    const isDelivered = (view.community?.step ?? steps) >= steps;
    if (!hasPolicy && isDelivered) settled ??= await findSettled(full, steps - 1);
    else if (isDecided && finals.length > 0) settled ??= Math.max(...finals);

    const height = settled;
    if (height !== null && finals.length > 0 && Math.max(...finals) >= height) {
      firstFinalMs ??= nowMs();
      const everybody = finals.every((final) => final >= height) && !view.nodes.some(({ isSlow }) => isSlow);
      if (everybody || nowMs() - firstFinalMs > STRAGGLER_MS) {
        return checkThat(name, true, `by block ${height}`);
      }
    }

    await delay(isDelivered ? LAST_POLL_MS : POLL_MS, undefined, { signal: startOptions.signal });
  }

  const missing = hasPolicy ? "no final decision from the regulator's node" : 'never settled';
  const reached = settled === null ? missing : `settled by block ${settled}, which is not final`;
  return checkThat(name, false, `${reached} after ${durationText(limitMs)}`);
}
