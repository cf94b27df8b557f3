/** `testnet report`: finds a running testnet through one of its nodes, and waits until its steps are final. */

import { callOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import type { FinalityStall } from '../../node/daemon/rpc/schema/lab.ts';
import { describeStall } from '../../node/daemon/testnet-support/quorum.ts';
import { expectedMs, presetOf } from '../../node/inputs/community/configured.ts';
import type { CommunityPlan } from '../../node/inputs/community/file/plan.ts';
import { copyForPublic } from '../../node/inputs/community/file/testnet-copy.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { parseManifest } from '../../node/inputs/community/manifest-file.ts';
import { formatStartDate } from '../../node/inputs/community/run-start.ts';
import { type Check, checkThat } from '../../node/outputs/reports/chain/check.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { Summary } from '../../node/outputs/reports/chain/summary.ts';
import type { PolicyEffect } from '../../node/outputs/reports/effect.ts';
import { smallAmountText } from '../../node/outputs/reports/format.ts';
import { explainUnknownTariffs } from '../../node/outputs/reports/outcome.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { ignoreSilence } from '../checks/patient-call.ts';
import { durationText } from '../launcher/view.ts';
import { listDeadNodes, readFailures } from '../network/failures.ts';
import { type Condition, type Finding, raceSignal, waitUntil } from '../setup/wait.ts';
import { findFinalSteps } from './final-steps.ts';
import { wasDecidedByFile } from './policy.ts';
import { followRemoteClock } from './remote-clock.ts';
import { awaitRecovery, concludeRun, type FinishedRun } from './results.ts';
import { awaitLastStep } from './watch.ts';

export interface RemoteOptions extends Pick<FinishedRun, 'output' | 'feeder' | 'localDir'> {
  /** Of any full node. */
  url: string;
  /** Default: those of the testnet's description, or else the preset's. */
  steps: number | undefined;
  /** Covers every step that is final, and waits for nothing. */
  all?: boolean | undefined;
  /** The local copy of the testnet's policy file, which `measureEffect` studies. */
  policyFile: string | undefined;
  /** The local copy of the testnet's price file, for the stand-alone baseline. */
  prices?: string | undefined;
  /** The local copy of the testnet's community file, for the names and own tariffs that the nodes withhold. */
  community: CommunityPlan | undefined;
  measureEffect(manifest: Manifest, steps: number): Promise<PolicyEffect | null>;
  /** Receives the result files. */
  dir: string;
  /** The limit of all waiting; default: from the length of the run. */
  waitMs: number | undefined;
  signal: AbortSignal;
}

const CENT_NANO_EUR = 10_000_000n;
const POLL_MS = 2000;
const ANSWER_LIMIT_MS = 30_000;
const FIRST_NODE_LIMIT_MS = 900_000;
/** Time for a node to return from a restart, or to catch up with the others. */
const RESTART_LIMIT_MS = 180_000;

const callAt = (url: string): RpcCall => callOf({ url, timeoutMs: ANSWER_LIMIT_MS });

interface Deadline {
  nowMs(): number;
  untilMs: number;
}

/** Waits for the condition, at most until the deadline, and prints each change of what it waits for. */
function waitAloud<F extends Finding>(
  condition: Condition<F>,
  { nowMs, untilMs }: Deadline,
  { output, signal }: RemoteOptions,
): Promise<F> {
  let shown: string | null = null;
  const givesUp = ({ awaited }: Finding): boolean => {
    if (nowMs() >= untilMs) return true;

    if (awaited !== shown) output.line(`Waiting for ${awaited}`);
    shown = awaited;
    return false;
  };
  return waitUntil(condition, { signal, pollMs: POLL_MS, givesUp });
}

/** Restores the names and tariffs that nodes withhold, from the local community file. Throws USAGE if it differs. */
function addPrivateTerms(served: Manifest, { community, url }: RemoteOptions): Manifest {
  if (community === undefined) return served;

  const describe = (plan: CommunityPlan): string => JSON.stringify(copyForPublic(plan));
  if (served.community && describe(served.community) === describe(community)) return { ...served, community };

  throw usageError(
    `the testnet at ${url} was not created from this community file`,
    'give --community the file and data that it was created from, or omit the option',
  );
}

/**
 * Waits for the given node, and asks it for the testnet's manifest and addresses. Throws USAGE, NODE_UNREACHABLE, and
 * LAB_DISABLED for a node outside a testnet.
 */
async function discoverTestnet(options: RemoteOptions): Promise<{
  manifest: Manifest;
  addresses: NodeAddress[];
  steps: number | null;
  stopped: string[];
  unknownTariffs: number;
}> {
  const { url, all, waitMs = all ? 0 : FIRST_NODE_LIMIT_MS } = options;
  const poll = async () => {
    const found = await callAt(url)('lab_getTestnet', {}).catch(ignoreSilence);
    return { awaited: found === null ? `the node at ${url}` : null, found };
  };

  const { found } = await waitAloud(poll, { nowMs: Date.now, untilMs: Date.now() + waitMs }, options);
  if (found === null) {
    throw new WattmeshError({
      code: 'NODE_UNREACHABLE',
      message: `no node answered at ${url} within ${durationText(waitMs)}`,
      remedy: 'check the address, or wait longer with --wait-seconds',
    });
  }

  const manifest = addPrivateTerms(parseManifest(JSON.stringify(found.manifest), url), options);
  const addresses = manifest.nodes.map(({ name, roles }, i) => ({
    name,
    url: found.urls[i]!,
    isLight: roles.includes('light'),
  }));

  const unknownTariffs = options.community ? 0 : found.withheldTariffs;
  for (const line of explainUnknownTariffs({ unknownTariffs })) options.output.line(`warning: ${line}`);
  return {
    manifest,
    addresses,
    steps: found.steps,
    stopped: [...found.stopped, ...listDead(options.localDir, manifest)],
    unknownTariffs,
  };
}

/** Only a testnet on this machine shows its dead nodes. Elsewhere they are silent, and may be restarting. */
function listDead(localDir: string | undefined, manifest: Manifest): string[] {
  return localDir === undefined ? [] : listDeadNodes({ dir: localDir, manifest });
}

/** Asks the first full node that answers which processes were stopped on purpose, and adds the dead nodes. */
async function askStopped({
  addresses,
  localDir,
  testnet,
  startOptions: { signal },
}: FinishedRun): Promise<string[]> {
  for (const node of addresses.filter(({ isLight }) => !isLight)) {
    const answer = await raceSignal(callOf(node)('lab_getTestnet', {}).catch(ignoreSilence), signal);
    if (answer !== null) return [...answer.stopped, ...listDead(localDir, testnet.manifest)];
  }
  return [];
}

/** Asks the given node what keeps blocks from becoming final on every node. */
async function askObstacle({
  url,
  signal,
}: RemoteOptions): Promise<{ stall?: FinalityStall; text: string } | null> {
  const network = await raceSignal(callAt(url)('lab_getNodes', {}).catch(ignoreSilence), signal);
  const { finalityStall: stall, groups = [], activeFaults = [] } = network ?? {};
  if (stall !== undefined) return { stall, text: describeStall(stall) };
  if (groups.length < 2) return null;

  const sides = groups.map((names) => listNames(names)).join(' | ');
  const hasBan = activeFaults.some(({ kind }) => kind === 'ban');
  const remedy = hasBan
    ? "to see the owner's bans: wattmesh testnet status"
    : 'to end a partition: wattmesh testnet heal';
  return {
    text: `the network is split (${sides}), so new blocks cannot become final on every node; ${remedy}`,
  };
}

function waitUntilFinal(
  run: FinishedRun,
  { nowMs, untilMs }: Deadline,
  options: RemoteOptions,
): Promise<Check> {
  const { timeMs } = run.testnet.manifest;
  if (Date.now() < timeMs) run.output.line(`Waiting for the genesis time, ${new Date(timeMs).toISOString()}`);

  return awaitLastStep(run, {
    until: (condition, limitMs = Number.POSITIVE_INFINITY) =>
      waitAloud(condition, { nowMs, untilMs: Math.min(untilMs, nowMs() + limitMs) }, options),
    async listRunning() {
      const stopped = await askStopped(run);
      return run.addresses.filter(({ name }) => !stopped.includes(name));
    },
    stragglerMs: RESTART_LIMIT_MS,
  });
}

/** Estimates the policy's effect; null if the local policy file is not the one that ran. */
async function measureOwnEffect(run: FinishedRun, options: RemoteOptions): Promise<PolicyEffect | null> {
  const { manifest } = run.testnet;
  const path = manifest.policyFile && options.policyFile;
  if (path && !(await wasDecidedByFile(run, path, callAt))) {
    options.output.line(
      `note: the policy's effect is not estimated; ${path} is not the file that decided all of these steps`,
    );
    return null;
  }

  return options.measureEffect(manifest, run.steps);
}

/**
 * Gives a note on money that the fund still holds. The final steps may end at any hour, and levies that the fund has
 * not yet returned then look like losses.
 */
function explainFund({ outcome }: Summary): string[] {
  if (!outcome || BigInt(outcome.fundChangeNanoEur) < CENT_NANO_EUR) return [];

  const amount = `${smallAmountText(outcome.fundChangeNanoEur)} ${outcome.locale.currency}`;
  return [`note: the saving does not count ${amount} that the fund has not paid out yet`];
}

/**
 * Checks a testnet that keeps running, and writes its result files. Also returns a stall that lasted until the checks.
 * Throws NODE_UNREACHABLE, LAB_DISABLED.
 */
export async function reportTestnet(
  options: RemoteOptions,
): Promise<{ summary: Summary; stall: FinalityStall | undefined }> {
  const { dir, output, signal, waitMs } = options;
  const beganMs = Date.now();
  const { manifest, addresses, unknownTariffs, ...served } = await discoverTestnet(options);
  const obstacle = await askObstacle(options);
  if (obstacle !== null) output.line(`warning: ${obstacle.text}`);

  const stopped: string[] = [];
  const preset = presetOf(manifest);
  const clock = await followRemoteClock([options, ...addresses]);
  const asked = options.steps ?? served.steps ?? preset.steps;

  // A report never moves time, so on a manual clock there is nothing to wait for.
  const wanted = {
    steps: options.all ? undefined : asked,
    pacedDir: clock.testnet?.dir,
    obstacle: obstacle?.text,
  };
  const final =
    options.all || clock.testnet?.manualClock
      ? await raceSignal(findFinalSteps(manifest, addresses, served.stopped, wanted), signal)
      : null;
  const steps = final?.steps ?? asked;
  output.line(
    `Testnet ${preset.name}: ${addresses.length} nodes, ${steps} steps from ${formatStartDate(preset)}; seed ${manifest.seed}`,
  );

  const run: FinishedRun = {
    testnet: { dir, manifest },
    addresses,
    preset,
    steps,
    output,
    measureEffect: () => measureOwnEffect(run, options),
    feeder: options.feeder,
    localDir: options.localDir,
    localCopies: { prices: options.prices },
    unknownTariffs,
    isPartial: !options.all,
    listStopped: () => stopped,
    readFailures: () =>
      options.localDir === undefined ? [] : readFailures({ dir: options.localDir, manifest }),
    startOptions: { signal },
  };

  // The user's limit is in real time, and the run's own length in chain time.
  const nowMs = waitMs === undefined ? clock.nowMs : Date.now;
  const untilMs =
    waitMs === undefined
      ? Math.max(nowMs(), manifest.timeMs) + 2 * expectedMs(preset, steps) + RESTART_LIMIT_MS
      : beganMs + waitMs;

  const finished = final
    ? checkThat(`step ${steps - 1} settled and final`, true, `by block ${final.height}`)
    : await waitUntilFinal(run, { nowMs, untilMs }, options);
  stopped.push(...(await askStopped(run)));
  const finality = await awaitRecovery(run, {
    nowMs,
    limitMs: untilMs - nowMs(),
    isUnawaited: final !== null,
  });

  const { stall } = (final ? obstacle : await askObstacle(options)) ?? {};

  const restartLimitMs = final ? 0 : Math.min(RESTART_LIMIT_MS, Math.max(0, untilMs - nowMs()));
  const summary = await concludeRun(run, {
    finished,
    finality: { ...finality, stall: stall?.message },
    usage: null,
    clockRate: clock.meanRate(),
    singleProcess: clock.singleProcess,
    wasLaunched: false,
    restartLimitMs,
  });

  if (options.all) for (const line of explainFund(summary)) output.line(line);
  return { summary, stall };
}
