/**
 * Finds the observed cause for which a node's transaction of a step may be missing. A cause excuses only within its time,
 * for the nodes that it can reach, and if it is large enough to explain the loss.
 */
import { deliveryStartMs, orderWindow, readingWindow } from '../../node/chain/market/windows.ts';
import { accountName, NETWORK_OPERATOR } from '../../node/chain/protocol/accounts.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import type { Disturbance } from '../../node/daemon/rpc/schema/lab-activity.ts';
import { METERS } from '../../node/inputs/community/folder.ts';
import { listOracles, type ManifestNode } from '../../node/inputs/community/manifest.ts';
import {
  BLOCK_GAP,
  countCauses,
  type Expired,
  isBarred,
  isInBlockGap,
  type Sent,
} from '../../node/outputs/reports/chain/lost.ts';
import { getOrInsert } from '../../node/platform/util/maps.ts';
import type { Evidence } from './evidence.ts';
import { listActivities } from './records.ts';

/** No sound node is refused with these, so they are no excuse. */
export const DEFECTS = ['AGENT_FAILED', 'TX_MALFORMED', 'TX_SIGNATURE', 'TX_UNKNOWN_ACCOUNT', 'TX_VERSION'];

/** From the block that opens its window to the miner, a reading crosses slow links at most this often. */
const CROSSINGS = 8;
/** After a stall, a node needs as long again for the work that has piled up. */
const STALL_FACTOR = 2;
/** Agents and oracles act close to their deadlines, and miners race, so a delay of this size can cost them. */
const LEAST_DELAY_MS = 100;
/** In block spacings: the time that a transaction needs to reach the miners and enter their next templates. */
const LEAST_SPACINGS = 2;
/** In finality depths: the time in which a light node replaces a full peer that has closed its connection. */
const REDIAL_DEPTHS = 2;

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

/** `sender` names the node that sent it, where the parties do not. */
type Loss = Sent & { sender?: string };
type NodeDisturbance = Disturbance & { node: ManifestNode };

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

function findExpired(missing: readonly Expired[], { kind, step, parties = [] }: Sent): Expired | undefined {
  return missing.find(
    (each) =>
      each.kind === kind && each.step === step && parties.every((party) => each.parties?.includes(party)),
  );
}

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

interface Case {
  loss: Loss;
  span: Span;
  owners: ManifestNode[];
  /** Links were cut, so that any full node may have been the only way to the miners. */
  hasDetours: boolean;
  /** The short stalls of its owners and of the full nodes, added up. */
  stalledMs: number;
}

/** Whether a transaction that was sent at `sentMs` could not count on reaching the last block of its window. */
export function isSentTooLate(
  { genesis, data }: MarketEvidence,
  sentMs: number,
  closesAtMs: number,
): boolean {
  const lastChanceMs = data.blocks.findLast(({ marketClockMs }) => marketClockMs < closesAtMs)?.timestampMs;
  return (lastChanceMs ?? 0) - sentMs < LEAST_SPACINGS * genesis.params.spacingMs;
}

function isMeterTooLate(evidence: MarketEvidence, step: number, { fromMs, untilMs }: Disturbance): boolean {
  const arrivedMs = untilMs ?? Infinity;

  // Without any measurement from within the step, the node has nothing to report.
  if (arrivedMs - fromMs >= evidence.genesis.params.stepMs) return true;

  // Otherwise it waits for the measurement of the step's end, for up to half of the window.
  const window = readingWindow(evidence.genesis, step);
  return fromMs < window.fromMs && isSentTooLate(evidence, arrivedMs, window.untilMs);
}

function isLargeEnough(evidence: MarketEvidence, given: Case, disturbance: Disturbance): boolean {
  const { genesis, data } = evidence;
  const { cause, sizeMs } = disturbance;
  const { loss } = given;

  if (cause === 'meter') return loss.kind === 'reading' && isMeterTooLate(evidence, loss.step, disturbance);
  if (sizeMs === undefined) return true;
  if (loss.kind !== 'reading') return sizeMs >= LEAST_DELAY_MS;

  const delayMs = cause === 'stalled' ? STALL_FACTOR * given.stalledMs : CROSSINGS * sizeMs;
  return delayMs > 0 && isInBlockGap(genesis, data.blocks, loss, delayMs);
}

/** Whether the fault of a node that did not send the transaction can have kept it from the chain. */
function reachesOthers(evidence: MarketEvidence, given: Case, disturbance: NodeDisturbance): boolean {
  const { node, cause, fromMs } = disturbance;
  const { loss, span, owners, hasDetours } = given;
  if (isLight(node) || cause === 'meter') return false;

  // A miner's links or clock can fork the chain for everybody.
  const isMiner = node.roles.includes('miner');
  if (isMiner && (cause === 'links' || cause === 'clock')) return true;

  // The full nodes that a stop cuts off record that themselves.
  const isStopped = cause === 'down' && isAbsent(evidence, disturbance);
  if (hasDetours && (!isStopped || owners.some(isLight))) return true;

  // A light node depends on the full node that it follows, until it finds another.
  if (isStopped) {
    const { finalityDepth, spacingMs } = evidence.genesis.params;
    return owners.some(isLight) && span.fromMs <= fromMs + REDIAL_DEPTHS * finalityDepth * spacingMs;
  }
  if (owners.some(isLight)) return true;

  // A miner that is catching up may mine a window without a transaction, but it keeps nobody from sending one.
  const wasSent = loss.sender !== undefined || findExpired(evidence.missing, loss) !== undefined;
  return wasSent && isMiner && !evidence.stopped.includes(node.name);
}

function weigh(evidence: MarketEvidence, given: Case, disturbance: NodeDisturbance): Excuse | null {
  const { node, cause, sizeMs } = disturbance;
  const { stopped, interrupted = [] } = evidence;
  const isOwn = given.owners.some(({ name }) => name === node.name);

  if (!isOwn && !reachesOthers(evidence, given, disturbance)) return null;
  if (!isLargeEnough(evidence, given, disturbance)) return null;

  // A node cannot tell a pause, or meters that were killed, from a machine that lags.
  const process = { stalled: node.name, meter: METERS }[cause as string];
  const isInjected = process === undefined || [...stopped, ...interrupted].includes(process);
  const isOfLine = cause === 'links' || cause === 'clock';
  const cutsOff = isOwn || (isOfLine && (given.hasDetours || node.roles.includes('miner')));

  // A faster clock turns a delay into a new disturbance of another size.
  const isLasting =
    isOfLine &&
    evidence.disturbances.some(
      (each) => each.node.name === node.name && each.cause === cause && each.untilMs === null && each.sizeMs,
    );

  const text = isAbsent(evidence, disturbance)
    ? `${node.name} was stopped`
    : describeDisturbance(node.name, disturbance);
  return { text, isTotal: isInjected && cutsOff && sizeMs === undefined, isLasting };
}

/** The weightiest disturbance that explains the loss; null if none was observed. */
export function findDisturbance(evidence: MarketEvidence, loss: Loss): Excuse | null {
  const { manifest, disturbances } = evidence;
  const { kind, step, parties = [], sender } = loss;

  if (kind === 'reading' && wereMetersStopped(evidence, step))
    return { text: 'the meters were stopped', isTotal: true };
  if (disturbances.length === 0) return null;

  // An oracle's observation carries the oracle's number where others carry a member's.
  const senders =
    kind === 'observation' && sender === undefined
      ? manifest.nodes.filter(({ oracle }) => oracle !== null)
      : parties.flatMap((account) => findOwner(account, manifest.nodes) ?? []);
  const owners = [...senders, ...manifest.nodes.filter(({ name }) => name === sender)];

  const span = findSpan(evidence, loss);
  const during = listDuring(disturbances, span);
  const isOwn = ({ node }: NodeDisturbance): number => Number(owners.some(({ name }) => name === node.name));
  const stalledMs = during
    .filter((each) => each.cause === 'stalled' && (isOwn(each) || !isLight(each.node)))
    .reduce((sum, { sizeMs = 0 }) => sum + sizeMs, 0);
  const given = { loss, span, owners, stalledMs, hasDetours: during.some(({ isBypassed }) => isBypassed) };

  const excuses = during
    .sort((a, b) => isOwn(b) - isOwn(a))
    .flatMap((each) => weigh(evidence, given, each) ?? []);
  return (
    excuses.find(({ isTotal }) => isTotal) ?? excuses.find(({ isLasting }) => isLasting) ?? excuses[0] ?? null
  );
}

/** A sanction, a disturbance or a gap between blocks; null if none of them explains why it is not in the chain. */
export function findExcuse(evidence: MarketEvidence, loss: Loss): Excuse | null {
  const { genesis, data, missing } = evidence;
  if (isBarred(loss, data.sanctions ?? [])) return { text: 'a sanction barred it', isTotal: true };

  const excuse = findDisturbance(evidence, loss);
  const isInGap = isInBlockGap(genesis, data.blocks, findExpired(missing, loss) ?? loss);
  return isInGap && !excuse?.isTotal ? { text: BLOCK_GAP, isTotal: true } : excuse;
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
