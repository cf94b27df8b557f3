/** The rule of delivery: a transaction is in the chain, or was refused or displaced, or its sender had no fair chance. */

import { formatTerm } from '../../node/chain/protocol/display-terms.ts';
import { isDecree } from '../../node/chain/protocol/kinds.ts';
import { isBarred } from '../../node/outputs/reports/chain/lost.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { getOrInsert } from '../../node/platform/util/maps.ts';
import {
  type Duty,
  type Excuse,
  findDisturbance,
  isLight,
  isMiner,
  listOwners,
  type MarketEvidence,
} from './causes.ts';
import { findObstacle, findWindow } from './chance.ts';
import { nameSlot } from './outboxes.ts';
import { listActivities } from './records.ts';
import { listForgotten, listSent, type SentTransaction } from './sent.ts';

/** No sound node's transaction is rightly refused with these. */
export const DEFECTS = ['AGENT_FAILED', 'TX_MALFORMED', 'TX_SIGNATURE', 'TX_UNKNOWN_ACCOUNT', 'TX_VERSION'];
const BARRED: Excuse = { text: 'a sanction barred it', isTotal: true };
const LEFT: Excuse = { text: 'its member had left', isTotal: true };

const LABELS = {
  mined: 'in blocks',
  refused: 'refused',
  displaced: 'displaced',
  noChance: 'without a fair chance',
  open: 'still open',
  lost: 'lost',
};
type Outcome = keyof typeof LABELS;
export type OutcomeCounts = Record<Outcome, number>;

type Ruling = { outcome: Outcome; excuse?: Excuse };
export type Delivery = SentTransaction & Ruling;

/** Whether a party was no longer a member in the transaction's step. */
function hasLeft(
  { data: { memberChanges = [] } }: MarketEvidence,
  { parties = [], step }: Pick<Duty, 'parties' | 'step'>,
): boolean {
  return memberChanges.some(
    (each) => each.kind === 'left' && each.step <= step && parties.includes(each.member),
  );
}

function listRefusals(evidence: MarketEvidence, sent: SentTransaction): { node: string; code: string }[] {
  // A full peer checks an offer for the miners. The sender's own word is not enough, unless it mines.
  const judges = listActivities(evidence).filter(
    ({ node }) => !isLight(node) && (node.name !== sent.sender.name || isMiner(evidence, node)),
  );

  return judges.flatMap(({ node, activity }) =>
    activity.refused.flatMap(({ id, kind, step, parties, code }) => {
      // Miners of earlier releases recorded no ids.
      const isOfSender = parties && (parties.includes(sent.account) || !sent.account.startsWith('p-'));
      const isSame =
        id === undefined ? kind === sent.kind && step === sent.step && isOfSender : id === sent.id;
      return isSame ? { node: node.name, code } : [];
    }),
  );
}

/** The height of what a block must hold before this transaction: 0 if it needs nothing, undefined if no block has it. */
function findPrerequisite(
  { inclusions: { slots } }: MarketEvidence,
  sent: SentTransaction,
): number | undefined {
  const find = (change: Partial<SentTransaction>) => slots[nameSlot({ ...sent, ...change })];

  if (sent.kind === 'cancel') return find({ kind: 'order' }) ?? find({ kind: 'reveal' });
  if (sent.kind === 'reveal') return find({ kind: 'sealedOrder' });
  return isDecree(sent.kind) && sent.sequence !== 0 ? find({ sequence: (sent.sequence ?? 0) - 1 }) : 0;
}

/** Finds when it was sent. An outbox dates by its node's clock, which a skew may have set back. */
function findSentMs({ disturbances }: MarketEvidence, sent: SentTransaction, closedMs: number): number {
  const skews = disturbances.filter(
    ({ node, cause, fromMs, sizeMs = Infinity }) =>
      node.name === sent.sender.name &&
      cause === 'clock' &&
      fromMs < Math.min(closedMs, sent.acceptedMs + sizeMs),
  );
  return Math.max(sent.acceptedMs, ...(sent.method === undefined ? skews.map(({ fromMs }) => fromMs) : []));
}

/** Judges a transaction that is in no block, whatever its kind and author. */
function applyRule(evidence: MarketEvidence, sent: SentTransaction): Ruling {
  const { chain, data, inclusions, verification } = evidence;
  const { kind, sender, method, fate } = sent;
  const explain = (outcome: Outcome, text: string): Ruling => ({ outcome, excuse: { text, isTotal: true } });

  if (nameSlot(sent) in inclusions.slots) return explain('displaced', 'another transaction took its slot');
  if (isBarred({ parties: [sent.account], ...sent }, data.sanctions ?? []))
    return explain('refused', BARRED.text);
  if (hasLeft(evidence, { parties: [sent.account], ...sent })) return explain('refused', LEFT.text);

  // An outbox also keeps what its peers refused at once, and what the node therefore promised to nobody.
  const codes = listRefusals(evidence, sent).map(({ code }) => code);
  if (method === undefined && fate?.status === 'invalid' && fate.code !== null) codes.push(fate.code);

  // A cancel that overtook its order must be offered again.
  const after = findPrerequisite(evidence, sent);
  const refusal = codes.find((code) => !DEFECTS.includes(code) && !(after && code === 'ORDER_NOT_OPEN'));
  if (refusal !== undefined) return explain('refused', refusal);

  const window = findWindow(evidence, sent);
  const closing = chain.find(({ marketClockMs }) => marketClockMs >= window.untilMs);
  const isClosed = closing !== undefined && sent.step < evidence.steps;

  // A payment's window outlasts a test, so the blocks on which all nodes agreed judge one that still waits.
  if (!isClosed && !(kind === 'post' && fate?.status === 'waiting')) return { outcome: 'open' };
  if (after === undefined) return explain('noChance', 'the transaction that it follows is in no block');

  const agreedHeight = Math.max(evidence.height ?? 0, verification.height);
  const blocks = chain.filter(({ height }) => height >= after && (isClosed || height <= agreedHeight));
  const sentMs = findSentMs(evidence, sent, closing?.minedMs ?? Infinity);
  const excuse = findObstacle(evidence, blocks, { sender, sentMs, window });

  if (excuse === null) return { outcome: 'lost' };
  return isClosed ? { outcome: 'noChance', excuse } : { outcome: 'open' };
}

const judged = new WeakMap<MarketEvidence, Delivery[]>();

/** Applies the rule to every transaction, once for all checks. */
export function judgeDeliveries(evidence: MarketEvidence): Delivery[] {
  return getOrInsert(judged, evidence, () => {
    const mined = new Set(evidence.inclusions.mined);
    const rule = (sent: SentTransaction): Ruling =>
      mined.has(sent.id) ? { outcome: 'mined' } : applyRule(evidence, sent);
    return listSent(evidence).map((sent) => ({ ...sent, ...rule(sent) }));
  });
}

/** Counts each id once. It is lost if any of its senders lost it. */
export function countOutcomes(evidence: MarketEvidence): OutcomeCounts {
  const byId = new Map<string, Outcome>(listForgotten(evidence).map(({ id }) => [id, 'lost']));
  for (const { id, outcome } of judgeDeliveries(evidence)) if (byId.get(id) !== 'lost') byId.set(id, outcome);

  const counts = { mined: 0, refused: 0, displaced: 0, noChance: 0, open: 0, lost: 0 };
  for (const outcome of byId.values()) counts[outcome]++;
  return counts;
}

/** Such as "31 sent: 28 in blocks, 3 refused, 0 lost". */
export function describeOutcomes(counts: OutcomeCounts): string {
  const shown = (Object.keys(LABELS) as Outcome[]).filter((each) => counts[each] > 0 || each === 'lost');
  const total = shown.reduce((sum, each) => sum + counts[each], 0);
  return `${total} sent: ${shown.map((each) => `${counts[each]} ${LABELS[each]}`).join(', ')}`;
}

export function describeLoss(evidence: MarketEvidence, sent: SentTransaction): string {
  const { id, kind, step, account, sender } = sent;
  const { fromMs, untilMs } = findWindow(evidence, sent);
  const open = evidence.data.blocks.filter(
    ({ marketClockMs }) => fromMs <= marketClockMs && marketClockMs < untilMs,
  );

  const records = listRefusals(evidence, sent).map(({ node, code }) => `${code} on ${node}`);
  for (const { node, expired } of evidence.nodes)
    if (isMiner(evidence, node) && expired.some((each) => each.id === id))
      records.push(`its expiry on ${node.name}`);

  const window = `step ${step}, window from block ${open[0]!.height} to ${open.at(-1)!.height}`;
  return `${sender.name} had a fair chance to deliver ${account}'s ${formatTerm(kind)} ${id} (${window}), and the miners recorded ${listNames([...new Set(records)]) || 'nothing'}`;
}

export const fulfils = (kind: string, due: Duty['kind']): boolean =>
  kind === due || (due === 'order' && ['sealedOrder', 'reveal'].includes(kind));

/** What an agent or a role signed for a duty, and no block holds. */
export function listUndelivered(evidence: MarketEvidence, { kind, step, parties = [] }: Duty): Delivery[] {
  return judgeDeliveries(evidence)
    .filter((each) => each.step === step && each.outcome !== 'mined' && each.method === undefined)
    .filter((each) => fulfils(each.kind, kind) && parties.includes(each.account));
}

/** Why a duty's transaction may be in no block, other than by a refusal: the rule decides once it is known to be signed. */
export function findExcuse(evidence: MarketEvidence, duty: Duty): Excuse | null {
  if (isBarred(duty, evidence.data.sanctions ?? [])) return BARRED;
  if (hasLeft(evidence, duty)) return LEFT;

  const signed = listUndelivered(evidence, duty);
  if (signed.some(({ outcome }) => outcome === 'lost')) return null;

  const excuse =
    signed.find(({ outcome }) => outcome === 'noChance')?.excuse ?? findDisturbance(evidence, duty);
  if (excuse !== null) return excuse;

  const window = findWindow(evidence, duty);
  const obstacles = listOwners(evidence, duty).map((sender) => {
    // A reading waits for the measurement of its step's end.
    const waits = evidence.disturbances.flatMap(({ node, cause, fromMs, untilMs }) =>
      duty.kind === 'reading' && node.name === sender.name && cause === 'meter' && fromMs < window.fromMs
        ? (untilMs ?? Infinity)
        : [],
    );
    const sentMs = Math.max(window.fromMs, ...waits);
    return findObstacle(evidence, evidence.chain, { sender, window, sentMs });
  });
  return obstacles.find((each) => each !== null) ?? null;
}
