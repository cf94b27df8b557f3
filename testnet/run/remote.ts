/** `testnet report`: finds a running testnet through one of its nodes, and waits until its steps are final. */

import { setTimeout as delay } from 'node:timers/promises';
import { readingWindow } from '../../node/chain/market/windows.ts';
import { callOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { expectedMs, presetOf } from '../../node/inputs/community/configured.ts';
import type { CommunityPlan } from '../../node/inputs/community/file/plan.ts';
import { copyForPublic } from '../../node/inputs/community/file/testnet-copy.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { parseManifest } from '../../node/inputs/community/manifest-file.ts';
import { formatStartDate } from '../../node/inputs/community/run-start.ts';
import { type Check, checkThat } from '../../node/outputs/reports/chain/check.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import type { Summary } from '../../node/outputs/reports/chain/summary.ts';
import type { PolicyEffect } from '../../node/outputs/reports/effect.ts';
import { explainUnknownTariffs } from '../../node/outputs/reports/outcome.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { ignoreSilence, listSome, mapNodes, raceSignal } from '../checks/patient-call.ts';
import { durationText } from '../launcher/view.ts';
import { askPolicyComplete, ranOnly } from './policy.ts';
import { awaitRecovery, type FinishedRun, judge } from './results.ts';

export interface RemoteOptions extends Pick<FinishedRun, 'output'> {
  /** Of any full node. */
  url: string;
  /** Default: those of the testnet's description, or else the preset's. */
  steps: number | undefined;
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

const POLL_MS = 2000;
const ANSWER_LIMIT_MS = 30_000;
const FIRST_NODE_LIMIT_MS = 900_000;
/** Time for a node to return from a restart, or to catch up with the others. */
const RESTART_LIMIT_MS = 180_000;

const callAt = (url: string): RpcCall => callOf({ url, timeoutMs: ANSWER_LIMIT_MS });

/** The result of one poll: a value, or what it is still waiting for. */
type Polled<T> = { value: T } | { awaited: string };

/** Polls until there is a value or the time is up, and prints each change of what it waits for. */
async function waitFor<T>(
  poll: () => Promise<Polled<T>>,
  untilMs: number,
  { output, signal }: RemoteOptions,
): Promise<Polled<T>> {
  let shown = '';
  for (;;) {
    const polled = await raceSignal(poll(), signal);
    if ('value' in polled || Date.now() >= untilMs) return polled;

    if (polled.awaited !== shown) output.line(`Waiting for ${polled.awaited}`);
    shown = polled.awaited;
    await delay(POLL_MS, undefined, { signal });
  }
}

/** Throws USAGE if the copy describes another community. */
function addPrivateTerms(served: Manifest, { community, url }: RemoteOptions): Manifest {
  if (community === undefined) return served;

  const describe = (plan: CommunityPlan): string => JSON.stringify(copyForPublic(plan));
  if (served.community && describe(served.community) === describe(community)) return { ...served, community };

  throw usageError(
    `the testnet at ${url} was not created from this community file`,
    'give --community the file and data that it was created from, or omit the option',
  );
}

/** Throws USAGE, NODE_UNREACHABLE, and LAB_DISABLED for a node outside a testnet. */
async function findTestnet(options: RemoteOptions): Promise<{
  manifest: Manifest;
  addresses: NodeAddress[];
  steps: number | null;
  unknownTariffs: number;
}> {
  const { url, waitMs = FIRST_NODE_LIMIT_MS } = options;
  const poll = async () => {
    const value = await callAt(url)('lab_getTestnet', {}).catch(ignoreSilence);
    return value === null ? { awaited: `the node at ${url}` } : { value };
  };

  const found = await waitFor(poll, Date.now() + waitMs, options);
  if ('awaited' in found) {
    throw new WattmeshError({
      code: 'NODE_UNREACHABLE',
      message: `no node answered at ${url} within ${durationText(waitMs)}`,
      remedy: 'check the address, or wait longer with --wait-seconds',
    });
  }

  const manifest = addPrivateTerms(parseManifest(JSON.stringify(found.value.manifest), url), options);
  const addresses = manifest.nodes.map(({ name, roles }, i) => ({
    name,
    url: found.value.urls[i]!,
    isLight: roles.includes('light'),
  }));

  const unknownTariffs = options.community ? 0 : found.value.withheldTariffs;
  for (const line of explainUnknownTariffs({ unknownTariffs })) options.output.line(`warning: ${line}`);
  return { manifest, addresses, steps: found.value.steps, unknownTariffs };
}

/** Searches back to `closeMs`, the end of the step's readings: a full block leaves the settlement to a later one. */
async function isSettledBy(
  call: RpcCall,
  last: Result<'chain_getBlock'>,
  { step, closeMs }: { step: number; closeMs: number },
): Promise<boolean> {
  let block = last;
  while (block.marketClockMs >= closeMs) {
    const { settlements = [], emptyRanges = [] } = block.receipts ?? {};
    if (settlements.some((line) => line.step >= step) || emptyRanges.some(({ endStep }) => endStep > step))
      return true;

    block = await call('chain_getBlock', { height: block.height - 1 });
  }

  return false;
}

/** Returns a poll for a final height that holds the last step and the policy's decisions. It moves on from a silent node. */
function createFinalityPoll(run: FinishedRun): () => Promise<Polled<number>> {
  const { testnet, steps, addresses } = run;
  const { manifest } = testnet;
  const hasPolicy = manifest.policyFile !== undefined;

  // Only the regulator's node knows when the policy's decisions are final.
  const full = addresses.filter(
    ({ isLight }, i) => !isLight && (!hasPolicy || manifest.nodes[i]!.roles.includes('regulator')),
  );
  const closeMs = readingWindow(buildGenesis(manifest), steps - 1).untilMs;
  let turn = 0;

  const ask = async (call: RpcCall): Promise<Polled<number>> => {
    const isDecided = !hasPolicy || (await askPolicyComplete(run, callAt));
    const { step, height } = await call('chain_getInfo', {});
    if (Date.now() < manifest.timeMs)
      return { awaited: `the genesis time, ${new Date(manifest.timeMs).toISOString()}` };
    if (height === 0) return { awaited: 'the first block' };
    if (step < steps)
      return { awaited: step < 0 ? 'step 0' : `the end of step ${step}; the last is ${steps - 1}` };

    const final = await call('chain_getBlock', { height: 'final' });
    if (!(await isSettledBy(call, final, { step: steps - 1, closeMs })))
      return { awaited: `the settlement of step ${steps - 1} to be final` };
    return isDecided ? { value: final.height } : { awaited: "the policy's last decision to be final" };
  };

  return async () => {
    const { name, url } = full[turn % full.length]!;
    const polled = await ask(callAt(url)).catch(ignoreSilence);
    if (polled === null) turn++;
    return polled ?? { awaited: `a full node: ${name} does not answer at ${url}` };
  };
}

/** Returns a poll for the height to be final on every node. It asks only those that were behind. */
function createCatchUpPoll(addresses: readonly NodeAddress[], height: number): () => Promise<Polled<null>> {
  let behind = addresses;
  return async () => {
    const infos = await mapNodes(behind, ({ url }) => callAt(url)('chain_getInfo', {}).catch(ignoreSilence));
    behind = behind.filter((_, i) => (infos[i]?.finalHeight ?? 0) < height);
    if (behind.length === 0) return { value: null };
    return { awaited: `block ${height} to be final on ${listSome(behind.map(({ name }) => name))}` };
  };
}

/** What a command has stopped, according to the first full node that answers. Those of earlier releases name nothing. */
async function askStopped({ addresses, startOptions: { signal } }: FinishedRun): Promise<string[]> {
  for (const node of addresses.filter(({ isLight }) => !isLight)) {
    const answer = await raceSignal(callOf(node)('lab_getTestnet', {}).catch(ignoreSilence), signal);
    if (answer !== null) return answer.stopped ?? [];
  }
  return [];
}

async function waitUntilFinal(run: FinishedRun, untilMs: number, options: RemoteOptions): Promise<Check> {
  const name = `step ${run.steps - 1} settled and final`;
  const final = await waitFor(createFinalityPoll(run), untilMs, options);
  if ('awaited' in final) return checkThat(name, false, `gave up waiting for ${final.awaited}`);

  // A node that stays behind fails the verification, which names it.
  const stopped = await askStopped(run);
  const catchUp = createCatchUpPoll(
    run.addresses.filter(({ name }) => !stopped.includes(name)),
    final.value,
  );
  await waitFor(catchUp, Math.min(untilMs, Date.now() + RESTART_LIMIT_MS), options);

  return checkThat(name, true, `by block ${final.value}`);
}

/** A study of another file than the one that ran would credit the run with an effect that it never had. */
async function measureOwnEffect(run: FinishedRun, options: RemoteOptions): Promise<PolicyEffect | null> {
  const { manifest } = run.testnet;
  const path = manifest.policyFile && options.policyFile;
  if (path && !(await ranOnly(run, path, callAt))) {
    options.output.line(
      `note: the policy's effect is not estimated; ${path} is not the file that decided all of these steps`,
    );
    return null;
  }

  return options.measureEffect(manifest, run.steps);
}

/** Checks a testnet that keeps running, and writes its result files. Throws NODE_UNREACHABLE, LAB_DISABLED. */
export async function reportTestnet(options: RemoteOptions): Promise<Summary> {
  const { dir, output, signal, waitMs } = options;
  const beganMs = Date.now();
  const { manifest, addresses, steps: described, unknownTariffs } = await findTestnet(options);
  const stopped: string[] = [];
  const preset = presetOf(manifest);
  const steps = options.steps ?? described ?? preset.steps;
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
    localCopies: { prices: options.prices },
    unknownTariffs,
    listStopped: () => stopped,
    startOptions: { signal },
  };

  const untilMs =
    waitMs === undefined
      ? Math.max(Date.now(), manifest.timeMs) + 2 * expectedMs(preset, steps) + RESTART_LIMIT_MS
      : beganMs + waitMs;
  const finished = await waitUntilFinal(run, untilMs, options);
  stopped.push(...(await askStopped(run)));
  const finality = await awaitRecovery(run, { nowMs: Date.now, limitMs: untilMs - Date.now() });

  const restartLimitMs = Math.min(RESTART_LIMIT_MS, Math.max(0, untilMs - Date.now()));
  return judge(run, { finished, finality, usage: null, clockRate: 1, wasLaunched: false, restartLimitMs });
}
