/** What disturbed a testnet's nodes, and whether it can have kept one from signing what it owed. */
import { deliveryStartMs, orderWindow, readingWindow } from '../../node/chain/market/windows.ts';
import { accountName, NETWORK_OPERATOR } from '../../node/chain/protocol/accounts.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import type { Disturbance } from '../../node/daemon/rpc/schema/lab-activity.ts';
import { METERS } from '../../node/inputs/community/folder.ts';
import { listOracles, type ManifestNode } from '../../node/inputs/community/manifest.ts';
import { countCauses, type Sent } from '../../node/outputs/reports/chain/lost.ts';
import { getOrInsert } from '../../node/platform/util/maps.ts';
import type { Evidence } from './evidence.ts';
import { listActivities } from './records.ts';

/** Agents and oracles act close to their deadlines, and miners race, so a delay of this size can cost them. */
const LEAST_DELAY_MS = 100;

export interface Span {
  fromMs: number;
  untilMs: number;
}

export interface Excuse {
  text: string;
  /** An injected fault or the chain itself left nothing to observe. Otherwise the transaction was only hindered. */
  isTotal: boolean;
  /** It is a delay that is still in effect, so the sender has had no undisturbed chance since. */
  isLasting?: boolean;
}

/** A transaction that a node should have signed. `sender` names the node, where the parties do not. */
export type Duty = Sent & { sender?: string };
export type NodeDisturbance = Disturbance & { node: ManifestNode };

/** The evidence, with what every check of the market derives from it. */
export interface MarketEvidence extends Evidence {
  genesis: Genesis;
  disturbances: NodeDisturbance[];
}

export function describeDisturbance(name: string, { cause }: Disturbance): string {
  const texts: Record<Disturbance['cause'], string> = {
    down: `${name} was down`,
    stalled: `${name} was paused, or the machine lagged`,
    links: 'links were cut or slowed',
    clock: `the clock of ${name} was skewed`,
    meter: `the meter of ${name} was late`,
  };
  return texts[cause];
}

/** The node that sends the transactions of an account, such as `p-0003` or `oracle-0`. */
export function findOwner(account: string, nodes: readonly ManifestNode[]): ManifestNode | undefined {
  return nodes.find(
    (node) =>
      (node.member !== null && account === accountName(node.member)) ||
      listOracles(node).some((oracle) => account === `oracle-${oracle}`) ||
      (account === accountName(NETWORK_OPERATOR) && node.roles.includes('network-operator')),
  );
}

export const isLight = ({ roles }: ManifestNode): boolean => roles.includes('light');

/** A stopped node whose journal is unknown counts as down since its last block. */
export function listDisturbances(evidence: Evidence): NodeDisturbance[] {
  const { manifest, stopped, absent, data } = evidence;
  const recorded = listActivities(evidence).flatMap(({ node, activity }) =>
    activity.disturbances.map((disturbance) => ({ node, ...disturbance })),
  );

  const unknown = manifest.nodes
    .filter(({ name }) => stopped.includes(name) && !absent.some(({ node }) => node.name === name))
    .map((node) => {
      const last = data.blocks.findLast(({ author }) => findOwner(author, [node]) !== undefined);
      return { node, cause: 'down' as const, fromMs: last?.timestampMs ?? 0, untilMs: null };
    });
  return [...recorded, ...unknown];
}

export function listDuring(disturbances: readonly NodeDisturbance[], span: Span): NodeDisturbance[] {
  return disturbances.filter(
    ({ fromMs, untilMs }) => fromMs < span.untilMs && (untilMs ?? Infinity) >= span.fromMs,
  );
}

/** A command has stopped or paused the node, and it has not returned. */
export function isAbsent({ stopped }: Evidence, { node, cause, untilMs }: NodeDisturbance): boolean {
  return stopped.includes(node.name) && untilMs === null && (cause === 'down' || cause === 'stalled');
}

/** Whether it can part full nodes for long enough to fork the chain. */
export function canFork({ node, cause, sizeMs = Infinity }: NodeDisturbance): boolean {
  return !isLight(node) && cause !== 'meter' && sizeMs >= LEAST_DELAY_MS;
}

/** From the first time at which it could be sent. The market clock lags, so a window is open until a block closes it. */
function findSpan({ genesis, data }: MarketEvidence, { kind, step }: Sent): Span {
  const window = (kind === 'reading' ? readingWindow : orderWindow)(genesis, step);
  const closing = data.blocks.find(({ marketClockMs }) => marketClockMs >= window.untilMs);
  const fromMs = kind === 'reading' ? deliveryStartMs(genesis, step) : window.fromMs;
  return { fromMs, untilMs: closing?.timestampMs ?? Infinity };
}

/** The meters record a step before they publish its last reading. */
function wereMetersStopped({ stopped, lines }: MarketEvidence, step: number): boolean {
  return stopped.includes(METERS) && step >= (lines.at(-1)?.step ?? -1);
}

/** A disturbed node may close a step on an earlier reading, which moves energy into the next step. Links change no reading. */
export function isReadOnTime(evidence: MarketEvidence, member: string, step: number): boolean {
  if (step < 0) return true;
  if (wereMetersStopped(evidence, step)) return false;

  const owner = findOwner(member, evidence.manifest.nodes);
  const own = evidence.disturbances.filter(
    ({ node, cause }) => node.name === owner?.name && cause !== 'links',
  );
  return own.length === 0 || listDuring(own, findSpan(evidence, { kind: 'reading', step })).length === 0;
}

function toExcuse(evidence: MarketEvidence, disturbance: NodeDisturbance): Excuse {
  const { node, cause, sizeMs } = disturbance;
  const { stopped, interrupted = [], disturbances } = evidence;

  // A node cannot tell a pause, or meters that were killed, from a machine that lags.
  const process = { stalled: node.name, meter: METERS }[cause as string];
  const isInjected = process === undefined || [...stopped, ...interrupted].includes(process);

  // A faster clock turns a delay into a new disturbance of another size.
  const isLasting =
    process === undefined &&
    disturbances.some(
      (each) => each.node.name === node.name && each.cause === cause && each.untilMs === null && each.sizeMs,
    );

  const text = isAbsent(evidence, disturbance)
    ? `${node.name} was stopped`
    : describeDisturbance(node.name, disturbance);
  return { text, isTotal: isInjected && sizeMs === undefined, isLasting };
}

/** Of equal ones, the first. */
export function chooseWeightiest(
  evidence: MarketEvidence,
  causes: readonly NodeDisturbance[],
): Excuse | null {
  const all = causes.map((each) => toExcuse(evidence, each));
  return all.find(({ isTotal }) => isTotal) ?? all.find(({ isLasting }) => isLasting) ?? all[0] ?? null;
}

export function listOwners(
  { manifest: { nodes } }: Evidence,
  { parties = [], sender }: Duty,
): ManifestNode[] {
  const owners = parties.flatMap((account) => findOwner(account, nodes) ?? []);
  return [...owners, ...nodes.filter(({ name }) => name === sender)];
}

/** A node acts on its meter, its peers and the blocks that it follows. Null if nothing disturbed these enough. */
export function findDisturbance(evidence: MarketEvidence, duty: Duty): Excuse | null {
  const isReading = duty.kind === 'reading';
  if (isReading && wereMetersStopped(evidence, duty.step))
    return { text: 'the meters were stopped', isTotal: true };
  if (evidence.disturbances.length === 0) return null;

  // A reading is signed in spite of any delay, unless the meter sent nothing during its step.
  const large = listDuring(evidence.disturbances, findSpan(evidence, duty)).filter(
    ({ cause, fromMs, untilMs, sizeMs }) =>
      cause === 'meter'
        ? isReading && (untilMs ?? Infinity) - fromMs >= evidence.genesis.params.stepMs
        : sizeMs === undefined || (!isReading && sizeMs >= LEAST_DELAY_MS),
  );

  const owners = listOwners(evidence, duty);
  const own = large.filter(({ node }) => owners.some(({ name }) => name === node.name));
  const others = large
    .filter(canFork)
    .filter((each) =>
      each.cause === 'links' || each.cause === 'clock'
        ? each.node.roles.includes('miner') || owners.some(isLight)
        : owners.some(isLight) && !isAbsent(evidence, each),
    );
  return chooseWeightiest(evidence, [...own, ...others]);
}

/** Says so if most of the evidence, and more than one loss, is excused. What an injected fault made impossible is no evidence. */
export function describeExcess(observed: number, excuses: readonly Excuse[]): string | false {
  const hindered = excuses.flatMap(({ text, isTotal }) => (isTotal ? [] : text));
  const total = observed + hindered.length;
  return (
    hindered.length > Math.max(1, observed) &&
    `${hindered.length} of ${total} are missing and only excused: ${countCauses(hindered)}`
  );
}

/** A transaction that is in a block, or missing with an excuse. */
export interface Attempt {
  /** Names its sender, as in "the orders of n02". */
  group: string;
  step: number;
  /** Null: it is in a block. */
  excuse: Excuse | null;
}

/**
 * A lasting delay cannot excuse one sender for good. This finds one with most of its attempts excused in that way, and no
 * success since. After a fault that has ended, a broken sender fails without an excuse.
 */
export function findUnprovenSender(attempts: readonly Attempt[]): string | false {
  const groups = new Map<string, Attempt[]>();
  for (const attempt of attempts) getOrInsert(groups, attempt.group, () => []).push(attempt);

  for (const [group, own] of groups) {
    const arrived = own.filter(({ excuse }) => excuse === null);
    const delayed = own.filter(({ excuse }) => excuse?.isLasting && !excuse.isTotal);
    if (arrived.some(({ step }) => delayed.every((lost) => lost.step < step))) continue;

    const excess = describeExcess(
      arrived.length,
      delayed.flatMap(({ excuse }) => excuse ?? []),
    );
    if (excess) return `of ${group}, ${excess}`;
  }

  return false;
}
