/** Decides whether a node had a fair chance to bring a transaction into the winning branch. */
import { commitWindow, orderWindow, readingWindow, revealWindow } from '../../node/chain/market/windows.ts';
import { KINDS } from '../../node/chain/protocol/kinds.ts';
import { PROTOCOL_VERSION } from '../../node/chain/protocol/types.ts';
import { rulesOfVersion } from '../../node/chain/protocol/versions.ts';
import type { ManifestNode } from '../../node/inputs/community/manifest.ts';
import type { Sent } from '../../node/outputs/reports/chain/lost.ts';
import {
  canFork,
  chooseWeightiest,
  type Excuse,
  findOwner,
  isAbsent,
  isLight,
  isVisible,
  listDuring,
  type MarketEvidence,
  type NodeDisturbance,
  type Span,
  TIMEOUT_MS,
  type TimedBlock,
} from './causes.ts';
import type { Evidence } from './evidence.ts';
import { listActivities } from './records.ts';

const FAIR_BLOCKS = 3;
/** A node that gets a block later than this has no working path to its miner. */
const ARRIVAL_MS = 2000;
/** The time to reach the miners and enter their next templates. */
const TRAVEL_MS = 3000;
/** In block spacings: an outbox repeats a lost offer at the first block after this time. */
const REPEAT_SPACINGS = 3;
/** The time within which a transaction leaves its node if there is no fault. */
const DEPARTURE_MS = 1000;
/** In finality depths: the time in which the others replace a peer that was stopped for good. */
const REDIAL_DEPTHS = 2;
/** A transaction and its answers cross slow links at most this often. Any other delay costs twice its size. */
const CROSSINGS = 8;

const WINDOWS = { order: orderWindow, commit: commitWindow, reveal: revealWindow, reading: readingWindow };

/** A transaction's window on the market clock. */
export function findWindow({ genesis }: MarketEvidence, { kind, step }: Sent): Span {
  const { window } = KINDS[kind];
  if (window !== 'decree') return WINDOWS[window](genesis, step);

  const { fromMs } = orderWindow(genesis, step - rulesOfVersion(PROTOCOL_VERSION).decreeLeadSteps);
  return { ...orderWindow(genesis, step), fromMs };
}

export function timeBlocks(evidence: Evidence): TimedBlock[] {
  const { data, manifest, inclusions } = evidence;
  const held = data.blocks.map((): TimedBlock['heldMs'] => new Map());
  const attacks: (Span & { name: string })[] = [];

  for (const { node, activity } of listActivities(evidence)) {
    for (const { fromMs, untilMs } of activity.history?.attacks ?? [])
      attacks.push({ name: node.name, fromMs, untilMs: untilMs ?? Infinity });

    const tips = new Map(activity.history?.tips?.toReversed().map(({ hash, atMs }) => [hash, atMs]));
    for (let i = held.length - 1, atMs = Infinity; i >= 0 && tips.size > 0; i--) {
      atMs = Math.min(atMs, tips.get(data.blocks[i]!.hash) ?? Infinity);
      held[i]!.set(node.name, atMs);
    }
  }

  return data.blocks.map((block, i) => {
    const heldMs = held[i]!;
    const miner = findOwner(block.author, manifest.nodes)?.name;
    const minedMs = heldMs.has(miner) ? Math.min(...heldMs.values()) : block.timestampMs;

    // A block that is signed with a stolen key reaches the attacker's target before the key's owner.
    const isForged = attacks.some(
      ({ name, fromMs, untilMs }) =>
        fromMs <= minedMs && minedMs <= untilMs && (heldMs.get(name) ?? 0) < (heldMs.get(miner) ?? 0),
    );
    const isUsable = !isForged && !inclusions.full.includes(block.height);
    return { ...block, miner, minedMs, heldMs, isUsable };
  });
}

/** Ends a fault when it stops hindering the sender. Its record lasts until finality, which dense faults keep putting off. */
function limitFault(evidence: MarketEvidence, sender: ManifestNode, fault: NodeDisturbance): NodeDisturbance {
  const { node, cause, fromMs, untilMs, endedMs = Infinity } = fault;
  const { finalityDepth, spacingMs } = evidence.genesis.params;
  if (cause === 'down' && node.name !== sender.name && isAbsent(evidence, fault))
    return { ...fault, untilMs: fromMs + REDIAL_DEPTHS * finalityDepth * spacingMs };

  // Only the sender's tips would show a longer recovery.
  if (!evidence.chain[0]!.heldMs.has(sender.name)) return fault;
  return { ...fault, untilMs: Math.min(untilMs ?? Infinity, endedMs + TIMEOUT_MS) };
}

function hasPath(sender: ManifestNode, block: TimedBlock, faults: readonly NodeDisturbance[]): boolean {
  const { miner, minedMs, heldMs } = block;
  if ((heldMs.get(sender.name) ?? minedMs) - minedMs > ARRIVAL_MS) return false;

  // A light node may have handed its transaction to any full node.
  return !listDuring(faults, { fromMs: minedMs, untilMs: minedMs + ARRIVAL_MS }).some(
    (fault) =>
      fault.sizeMs === undefined &&
      (isLight(sender) || [sender.name, miner].includes(fault.node.name)) &&
      (!heldMs.has(sender.name) || !isVisible(fault)),
  );
}

interface Sending {
  sender: ManifestNode;
  sentMs: number;
  window: Span;
  /** The tip when it was sent, if the window was open then. */
  tip?: TimedBlock | undefined;
}

/** Whether these consecutive blocks, all with a working path, left enough time. */
function isLongEnough(
  { genesis }: MarketEvidence,
  { sender, sentMs, window, tip }: Sending,
  row: readonly TimedBlock[],
  faults: readonly NodeDisturbance[],
): boolean {
  const usable = row.filter(({ marketClockMs, isUsable }) => isUsable && marketClockMs >= window.fromMs);
  if (usable.length < FAIR_BLOCKS) return false;

  const untilMs = usable.at(-1)!.minedMs;
  const during = listDuring(faults, { fromMs: sentMs, untilMs });

  // An undisturbed sender waits for no block, so the gap before the first one counts too.
  if (during.length === 0 && tip?.height === row[0]!.height - 1) {
    const leftMs = Math.max(sentMs, tip.heldMs.get(sender.name) ?? 0) + DEPARTURE_MS;
    if (untilMs - leftMs >= TRAVEL_MS) return true;
  }

  // A light node that reconnects offers everything at once. Any other fault may have taken the first offer with it.
  const mustRepeat = during.some(
    (each) => each.sizeMs === undefined && !(isLight(each.node) && isVisible(each)),
  );
  const readyMs = row[0]!.minedMs + (mustRepeat ? REPEAT_SPACINGS * genesis.params.spacingMs : 0);
  const first = usable.find(({ minedMs }) => minedMs >= readyMs);
  const offeredMs = first?.heldMs.get(sender.name) ?? first?.minedMs ?? Infinity;

  const delays = during.map(({ cause, sizeMs = 0 }) => sizeMs * (cause === 'links' ? CROSSINGS : 2));
  return untilMs - offeredMs >= TRAVEL_MS + Math.max(0, ...delays);
}

/** What denied the sender a fair chance; null if it had one. */
export function findObstacle(
  evidence: MarketEvidence,
  chain: readonly TimedBlock[],
  { sender, sentMs, window }: Sending,
): Excuse | null {
  const open = chain.filter(({ marketClockMs }) => marketClockMs < window.untilMs);
  const blocks = open.filter(({ minedMs }) => minedMs >= sentMs);
  const tip = open.findLast((block) => block.minedMs < sentMs && block.marketClockMs >= window.fromMs);
  const sending = { sender, sentMs, window, tip };

  const undelayed = blocks.map((block) => ({ ...block, heldMs: new Map() }));
  if (!isLongEnough(evidence, sending, undelayed, []))
    return { text: 'too few blocks with room followed in its window', isTotal: true };

  const untilMs = blocks.at(-1)!.minedMs + ARRIVAL_MS;
  const during = listDuring(evidence.disturbances, { fromMs: sentMs, untilMs });
  const own = during.filter(
    ({ node, cause, isBypassed }) => node.name === sender.name && cause !== 'meter' && !isBypassed,
  );
  const causes = [...own, ...during.filter(canFork)];
  const faults = causes.map((cause) => limitFault(evidence, sender, cause));

  let row: TimedBlock[] = [];
  for (const block of blocks) {
    row = hasPath(sender, block, faults) ? [...row, block] : [];
    if (isLongEnough(evidence, sending, row, faults)) return null;
  }

  // Late blocks without a fault are put down to a busy machine, unless an automatic ban may have held them up.
  const hadBan = listDuring(evidence.automaticBans, { fromMs: sentMs, untilMs }).length > 0;
  const lag = hadBan ? null : { text: `blocks reached ${sender.name} late`, isTotal: false };
  return chooseWeightiest(evidence, causes) ?? lag;
}
