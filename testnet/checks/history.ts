/** Checks that the nodes kept what they told their clients: acknowledged transactions, and final heights. */
import type { TransactionKind } from '../../node/chain/protocol/types.ts';
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { countCauses, isReissued } from '../../node/outputs/reports/chain/lost.ts';
import { NO_CHAIN } from '../../node/outputs/reports/chain/verdict.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import {
  type Attempt,
  DEFECTS,
  describeExcess,
  type Excuse,
  findExcuse,
  findUnprovenSender,
  isSentTooLate,
  type MarketEvidence,
} from './causes.ts';
import type { OutboxRow } from './outboxes.ts';
import { listActivities } from './records.ts';

const WRITES = 'every acknowledged transaction is in a block, or has a confirmed reason';
const FINAL_HEIGHTS = 'no node with an intact store takes back a final block';

const NO_HISTORY = 'the nodes run a release that records no answers';
const MAX_SHOWN = 3;

interface Accepted extends Omit<OutboxRow, 'status' | 'settled' | 'code'> {
  node: string;
  /** The method that acknowledged it to a client; none for a transaction of the node's agent or roles. */
  method: string | undefined;
  /** What the outbox says, and at which height; none if it was not read. */
  fate: (Pick<OutboxRow, 'status' | 'settled' | 'code'> & { height: number }) | undefined;
}

interface Broken {
  node: string;
  text: string;
}

/** The outboxes' entries with the clients' writes, and the writes that an outbox should hold and does not. */
function listAccepted(evidence: MarketEvidence): { accepted: Accepted[]; forgotten: Broken[] } {
  const { outboxes, inclusions } = evidence;
  const mined = new Set(inclusions.mined);
  const accepted = new Map<string, Accepted>();
  const forgotten: Broken[] = [];

  for (const { node, height, entries } of outboxes.read) {
    for (const { status, settled, code, ...row } of entries) {
      accepted.set(`${node} ${row.id}`, {
        ...row,
        node,
        method: undefined,
        fate: { status, settled, code, height },
      });
    }
  }

  for (const { node, activity } of listActivities(evidence)) {
    const keptFromMs = outboxes.read.find((outbox) => outbox.node === node.name)?.keptFromMs;

    for (const { held, ...write } of activity.history?.writes ?? []) {
      const key = `${node.name} ${write.id}`;
      const entry = accepted.get(key);
      const isForgotten = held === null || (keptFromMs !== undefined && write.acceptedMs > keptFromMs);

      if (entry !== undefined) entry.method = write.method;
      else if (isForgotten && !mined.has(write.id)) {
        const text = `${node.name} acknowledged ${write.id} (${write.method}, step ${write.step}), and ${held ? 'lost' : 'never stored'} it`;
        forgotten.push({ node: node.name, text });
      } else if (held !== null) accepted.set(key, { ...write, ...held, node: node.name, fate: undefined });
    }
  }

  return { accepted: [...accepted.values()], forgotten };
}

/** The code with which a miner refused it. The sender's own word is not enough, unless it mines. */
function findRefusal(evidence: MarketEvidence, { kind, step, account }: Accepted): string | undefined {
  const miners = listActivities(evidence).filter(({ node }) => node.roles.includes('miner'));
  const isOfMember = account.startsWith('p-');

  return miners
    .flatMap(({ activity }) => activity.refused)
    .find(
      (each) =>
        each.kind === kind &&
        each.step === step &&
        !DEFECTS.includes(each.code) &&
        (!isOfMember || each.parties?.includes(account)),
    )?.code;
}

/** Why a transaction whose window has closed is in no block; null if nothing confirms a reason. */
function findReason(evidence: MarketEvidence, accepted: Accepted): Excuse | null {
  const { manifest, inclusions } = evidence;
  const { id, step, account, node, method, fate, acceptedMs, closesAtMs } = accepted;
  const kind = accepted.kind as TransactionKind;
  const confirm = (text: string): Excuse => ({ text, isTotal: true });

  if (inclusions.displaced.includes(id)) return confirm('another transaction took its slot');

  // No client was promised these. What an agent's refusals mean is the question of the orders' check.
  if (method === undefined && fate?.status === 'invalid' && fate.code !== null) return confirm(fate.code);
  if (method === undefined && isReissued(kind, manifest.policyFile !== undefined))
    return confirm('issued again');

  const refusal = findRefusal(evidence, accepted);
  if (refusal !== undefined) return confirm(refusal);

  if (isSentTooLate(evidence, acceptedMs, closesAtMs))
    return confirm('its window closed right after it was sent');

  return findExcuse(evidence, { kind, step, parties: [account], sender: node, receivedMs: acceptedMs });
}

/** What the outbox says, if the chain contradicts it. */
function findFalseFate(
  { genesis, data }: MarketEvidence,
  accepted: Accepted,
  isMined: boolean,
): string | null {
  const { fate, closesAtMs } = accepted;
  if (isMined)
    return fate?.settled && fate.status === 'expired'
      ? 'reports as expired, although a block holds it'
      : null;
  if (fate?.status === 'final') return 'reports as final, although no block holds it';

  const closing = data.blocks.find(({ marketClockMs }) => marketClockMs >= closesAtMs)!;
  const isOverdue = fate?.status === 'waiting' && fate.height > closing.height + genesis.params.finalityDepth;
  return isOverdue ? 'still reports as waiting, although its window has closed' : null;
}

export function checkWrites(evidence: MarketEvidence): Check {
  const { data, steps, outboxes, inclusions, problems } = evidence;
  const { accepted, forgotten: broken } = listAccepted(evidence);
  if (!data.complete) return concludeCheck(WRITES, { unread: NO_CHAIN });

  const mined = new Set(inclusions.mined);
  const clockMs = data.blocks.at(-1)?.marketClockMs ?? 0;
  const decided = accepted.filter(
    ({ id, step, closesAtMs }) => mined.has(id) || (step < steps && closesAtMs <= clockMs),
  );

  const attempts: Attempt[] = [];
  for (const each of decided) {
    const isMined = mined.has(each.id);
    const reason = isMined ? null : findReason(evidence, each);
    const unexplained =
      isMined || reason !== null ? null : 'accepted in time, but no block holds it and nothing explains that';
    const fault = findFalseFate(evidence, each, isMined) ?? unexplained;

    // Contracts are signed close to their deadline, so a delay may cost all of them while orders arrive.
    const group = `the ${each.kind === 'contract' ? 'order' : each.kind}s of ${each.node}`;
    attempts.push({ group, step: each.step, excuse: reason });
    if (fault !== null)
      broken.push({
        node: each.node,
        text: `${each.kind} ${each.id} of step ${each.step}, which ${each.node} ${fault}`,
      });
  }

  const reasons = attempts.flatMap(({ excuse }) => excuse ?? []);
  const inBlocks = decided.filter(({ id }) => mined.has(id)).length;
  const writes = accepted.filter(({ method }) => method !== undefined).length;
  const summary = [
    `${accepted.length} transactions from ${outboxes.read.length} outboxes, ${writes} of them sent by clients: ${inBlocks} in blocks`,
    ...(decided.length < accepted.length ? [`${accepted.length - decided.length} still open`] : []),
    ...(reasons.length > 0 ? [`the others: ${countCauses(reasons.map(({ text }) => text))}`] : []),
  ].join('; ');

  return concludeCheck(WRITES, {
    observed: decided.length,
    evidence: summary,
    failure: listNames(
      broken.map(({ text }) => text),
      MAX_SHOWN,
    ),
    unread:
      outboxes.problems[0] ??
      problems[0] ??
      (describeExcess(inBlocks, reasons) || findUnprovenSender(attempts)),
    skip:
      accepted.length > 0 ? summary : 'no client sent a transaction, and no outbox with one could be read',
    nodes: broken.map(({ node }) => node),
  });
}

export function checkFinalHeights(evidence: MarketEvidence): Check {
  const { sinceMs = 0, problems } = evidence;
  const histories = listActivities(evidence).flatMap(({ node, activity: { history } }) =>
    history === undefined ? [] : { node: node.name, ...history },
  );

  const falls = histories.flatMap(({ node, rollbacks }) =>
    rollbacks.flatMap((rollback) => (rollback.atMs >= sinceMs ? { node, ...rollback } : [])),
  );
  const intact = falls.filter(({ isCorrupted }) => !isCorrupted);
  const reports = histories.reduce((sum, history) => sum + history.reports, 0);
  const excused =
    falls.length > 0 ? `; lower only after corruption, on ${listNames(falls.map(({ node }) => node))}` : '';

  return concludeCheck(FINAL_HEIGHTS, {
    observed: reports,
    evidence: `${reports} final heights of ${histories.length} nodes${excused}`,
    failure: listNames(
      intact.map(
        ({ node, fromHeight, toHeight }) => `${node} fell from final block ${fromHeight} to ${toHeight}`,
      ),
      MAX_SHOWN,
    ),
    unread: problems[0],
    skip: NO_HISTORY,
    nodes: intact.map(({ node }) => node),
    heights: intact.map(({ fromHeight }) => fromHeight),
  });
}
