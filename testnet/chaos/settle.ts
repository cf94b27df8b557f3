/** After the faults: waits for the network to settle, then checks the invariants. */
import { setTimeout as delay } from 'node:timers/promises';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import type { ManifestNode } from '../../node/inputs/community/manifest.ts';
import type { Accounts, Held, Ledger, TransactionOutside, Violation } from './ledger.ts';
import type { Observer } from './observer.ts';
import { type Outcome, outcomeOf, ownerOf } from './outcomes.ts';
import type { ChaosContext, Scenario } from './scenario.ts';

const ONE_TIP_LIMIT_MS = 60_000;
const FINALITY_LIMIT_MS = 120_000;
const OUTCOME_LIMIT_MS = 120_000;
const POLL_MS = 500;
const ANSWER_LIMIT_MS = 4000;

export interface Settled {
  accounts: Accounts;
  expired: number;
  pending: number;
  silent: number;
}

async function finalHeights(context: ChaosContext): Promise<{ name: string; height: number | null }[]> {
  return Promise.all(
    context.addresses().map(async ({ name, url }) => {
      const info = await callOf({ url, timeoutMs: ANSWER_LIMIT_MS })('chain_getInfo', {}).catch(() => null);
      return { name, height: info?.finalHeight ?? null };
    }),
  );
}

/** Waits until every node finalises a block above the highest final height at the end of the faults. */
async function waitFinality(context: ChaosContext): Promise<void> {
  const before = Math.max(0, ...(await finalHeights(context)).map(({ height }) => height ?? 0));
  const endMs = performance.now() + FINALITY_LIMIT_MS;
  for (;;) {
    context.signal.throwIfAborted();
    const behind = (await finalHeights(context)).filter(({ height }) => height === null || height <= before);
    if (behind.length === 0) return;
    if (performance.now() > endMs) {
      return context.violate({
        invariant: 'finality returns',
        nodes: behind.map(({ name }) => name),
        heights: behind.map(({ height }) => height ?? 0),
        detail: `no block above ${before} became final within ${FINALITY_LIMIT_MS / 1000} s`,
      });
    }
    await delay(POLL_MS);
  }
}

interface Question {
  transaction: TransactionOutside;
  outcome: Outcome;
}

/** Polls the transactions outside the chain until all previously included ones have expired, or the timeout. */
async function askOutcomes(
  context: ChaosContext,
  parts: { scenario: Scenario; ledger: Ledger; observer: Observer; reference: () => string },
): Promise<{ accounts: Accounts; questions: Question[] }> {
  const { scenario, ledger, observer } = parts;
  const { nodes } = context.testnet.manifest;
  const expired = new Set<string>();
  const endMs = performance.now() + OUTCOME_LIMIT_MS;
  for (;;) {
    context.signal.throwIfAborted();
    await observer.look();
    const accounts = ledger.account(parts.reference());
    const questions: Question[] = [];
    for (const transaction of accounts.outside) {
      const outcome = expired.has(transaction.id)
        ? 'expired'
        : await outcomeOf(transaction, {
            addresses: context.addresses(),
            nodes,
            anybody: scenario.asked === 'anybody',
          });
      if (outcome === 'expired') expired.add(transaction.id);
      questions.push({ transaction, outcome });
    }
    const open = questions.filter(
      ({ transaction, outcome }) => transaction.wasIncluded && outcome !== 'expired',
    );
    if (open.length === 0 || performance.now() > endMs) return { accounts, questions };
    await delay(POLL_MS);
  }
}

function whereHeld(held: readonly Held[]): Held {
  return {
    nodes: [...new Set(held.flatMap(({ nodes }) => nodes))],
    heights: [...new Set(held.flatMap(({ heights }) => heights))],
  };
}

/** The invariant violations in the transaction accounts. */
export function accountViolations(
  scenario: Pick<Scenario, 'partitions' | 'asked'>,
  accounts: Accounts,
  questions: readonly { transaction: TransactionOutside; outcome: Outcome }[],
  nodes: readonly ManifestNode[],
): Violation[] {
  const found: Violation[] = [];
  const lost = (invariant: string, transactions: Accounts['finalLost']): void => {
    if (transactions.length === 0) return;
    const ids = transactions.slice(0, 5).map(({ id }) => id);
    found.push({
      invariant,
      ...whereHeld(transactions),
      detail: `${transactions.length} lost: ${ids.join(' ')}`,
    });
  };
  lost('no final transaction is lost', accounts.finalLost);
  if (!scenario.partitions) lost('no confirmed transaction is lost', accounts.confirmedLost);
  const byOwner = scenario.asked === 'owner';
  const silent = questions.filter(({ transaction: { wasIncluded }, outcome }) =>
    // A transaction that was never included may be lost with the only node that had it.
    wasIncluded ? outcome === 'silent' || outcome === 'pending' : byOwner && outcome === 'silent',
  );
  if (silent.length > 0) {
    const owners = silent.flatMap(
      ({ transaction }) => ownerOf(transaction.account, nodes) ?? transaction.nodes,
    );
    const shown = silent
      .slice(0, 5)
      .map(({ transaction: { kind, id }, outcome }) => `${kind} ${id} ${outcome}`);
    found.push({
      invariant: `every transaction is in the chain or ${byOwner ? 'its owner' : 'somebody'} hears that it expired`,
      nodes: [...new Set(owners)],
      heights: whereHeld(silent.map(({ transaction }) => transaction)).heights,
      detail: `${silent.length} unaccounted: ${shown.join(', ')}`,
    });
  }
  return found;
}

/** Waits for a common tip, finality and outcomes; reports violations to the context. */
export async function settle(
  context: ChaosContext,
  parts: { scenario: Scenario; ledger: Ledger; observer: Observer; reference: () => string },
): Promise<Settled> {
  const together = await context.waitOneTip({ limitMs: ONE_TIP_LIMIT_MS });
  // If a node missed the common tip, the run has already failed: skip the wait for finality.
  if (together.size === context.addresses().length) await waitFinality(context);
  const { accounts, questions } = await askOutcomes(context, parts);
  const violations = accountViolations(parts.scenario, accounts, questions, context.testnet.manifest.nodes);
  for (const violation of violations) context.violate(violation);
  const how = (outcome: Outcome) => questions.filter((question) => question.outcome === outcome).length;
  return { accounts, expired: how('expired'), pending: how('pending'), silent: how('silent') };
}
