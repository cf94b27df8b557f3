/** Judges what the observer saw of a network under faults. Pure. */

import { formatTerm } from '../../node/chain/protocol/display-terms.ts';
import type { ManifestNode } from '../../node/inputs/community/manifest.ts';
import { type Check, concludeCheck, type Findings } from '../../node/outputs/reports/chain/check.ts';
import { findOwner } from '../checks/causes.ts';
import { checkFinality, FINALITY, type FinalityEvidence } from '../checks/finality.ts';
import type { Accounts, Held, TransactionOutside, Violation } from './ledger.ts';
import type { TransactionOutcome } from './outcomes.ts';

export interface Question {
  transaction: TransactionOutside;
  outcome: TransactionOutcome;
}

export interface Observation {
  /** Names of the nodes that ran at the end. */
  running: string[];
  /** Final blocks that were compared, and those that changed or conflicted. */
  finalBlocks: number;
  conflicts: readonly Violation[];
  /** The exits that no test has declared, and words on those that one has. */
  exits: Violation[];
  exitNotes?: readonly string[];
  /** Waits for a common tip that timed out. */
  splits: Violation[];
  /** What the wait for finality found; null if it was skipped because the nodes were on different branches. */
  finality: FinalityEvidence | null;
  /** Final transactions at the first fault; null: there was no fault. */
  finalBeforeFault: number | null;
  /** The accounting of transactions against the chain; null if no node's chain could be read whole. */
  accounts: Accounts | null;
  questions: Question[];
  /** The heights of reverted blocks at whose time a fault could fork the chain to any depth. */
  forkedHeights: number[];
  /** An owner's node may have missed what became of its transaction. */
  hadRestarts: boolean;
  /** The ids that, by the rule of delivery, no block has to hold yet or at all. */
  excused?: readonly string[];
}

const MAX_SHOWN = 5;
const UNREAD = "no node's chain could be read";

function mergePlaces(places: readonly Held[]): Held {
  return {
    nodes: [...new Set(places.flatMap(({ nodes }) => nodes))],
    heights: [...new Set(places.flatMap(({ heights }) => heights))],
  };
}

function listLost(invariant: string, transactions: Accounts['finalLost'] = []): Violation[] {
  if (transactions.length === 0) return [];

  const ids = transactions.slice(0, MAX_SHOWN).map(({ id }) => id);
  return [
    { invariant, ...mergePlaces(transactions), detail: `${transactions.length} lost: ${ids.join(' ')}` },
  ];
}

function listUnaccounted(
  { questions, hadRestarts, excused = [] }: Observation,
  nodes: readonly ManifestNode[],
): Violation[] {
  // A transaction that was never included may be lost with the only node that had it.
  const open = questions.filter(({ transaction: { id, wasIncluded }, outcome }) =>
    outcome === 'silent'
      ? wasIncluded || !hadRestarts
      : outcome === 'pending' && wasIncluded && !excused.includes(id),
  );
  if (open.length === 0) return [];

  const places = open.map(({ transaction }) => {
    const owner = findOwner(transaction.account, nodes);
    return owner === undefined ? transaction : { ...transaction, nodes: [owner.name] };
  });
  const shown = open
    .slice(0, MAX_SHOWN)
    .map(({ transaction: { kind, id }, outcome }) => `${formatTerm(kind)} ${id} ${outcome}`);

  return [
    {
      invariant: `every transaction is in the chain or ${hadRestarts ? 'somebody' : 'its owner'} hears that it expired`,
      ...mergePlaces(places),
      detail: `${open.length} unaccounted: ${shown.join(', ')}`,
    },
  ];
}

/** The failed checks as violations. */
export function listViolations(checks: readonly Check[]): Violation[] {
  return checks.flatMap(({ name, status, detail, nodes = [], heights = [] }) =>
    status === 'failed' ? { invariant: name, nodes: [...nodes], heights: [...heights], detail } : [],
  );
}

type Invariant = [name: string, violations: readonly Violation[], findings: Findings];

function listTransactionInvariants(observation: Observation, nodes: readonly ManifestNode[]): Invariant[] {
  const { accounts, questions, forkedHeights, finalBeforeFault } = observation;
  const { final = 0, confirmed = 0, transactions = 0 } = accounts ?? {};
  const unread = accounts === null && UNREAD;
  const count = (outcome: TransactionOutcome): number =>
    questions.filter((each) => each.outcome === outcome).length;

  const finalName = 'no final transaction is lost';
  const confirmedName = 'no confirmed transaction is lost';
  const reverted = accounts?.confirmedLost.length ?? 0;
  const unexplained = accounts?.confirmedLost.filter(
    ({ heights }) => !heights.some((height) => forkedHeights.includes(height)),
  );
  const before =
    finalBeforeFault === null ? '' : `, ${finalBeforeFault} of them final before the first fault`;

  return [
    [
      finalName,
      listLost(finalName, accounts?.finalLost),
      {
        // A fault cannot lose what was not there.
        observed: finalBeforeFault ?? final,
        evidence: `${final} are in the chain${before}`,
        unread,
        skip: `no transaction was final${finalBeforeFault === 0 ? ' before the first fault; advance further before it' : ''}`,
      },
    ],
    [
      confirmedName,
      listLost(confirmedName, unexplained),
      {
        observed: reverted > 0 ? 0 : confirmed,
        evidence: `${confirmed} are in the chain`,
        unread,
        skip:
          reverted > 0
            ? `the faults forked the chain, which reverted ${reverted} of ${confirmed}`
            : 'no transaction was confirmed',
      },
    ],
    [
      'every transaction is in the chain or known to have expired',
      listUnaccounted(observation, nodes),
      {
        observed: transactions,
        evidence: `${transactions} seen, ${count('expired')} expired, ${count('pending')} pending`,
        unread: unread || (count('unread') > 0 && `no response about ${count('unread')} transactions`),
        skip: 'no transaction was sent',
      },
    ],
  ];
}

export function judgeObservation(
  observation: Observation,
  nodes: readonly ManifestNode[],
): { checks: Check[]; violations: Violation[] } {
  const { running, finalBlocks, finality, exitNotes = [] } = observation;
  const ofNodes = { observed: running.length, evidence: `${running.length} running nodes` };
  const invariants: Invariant[] = [
    [
      'final blocks never conflict or change',
      observation.conflicts,
      { observed: finalBlocks, evidence: `${finalBlocks} final blocks watched` },
    ],
    [
      'no node dies by itself',
      observation.exits,
      { ...ofNodes, evidence: [ofNodes.evidence, ...exitNotes].join('; ') },
    ],
    ['all nodes share one tip', observation.splits, ofNodes],
    ...listTransactionInvariants(observation, nodes),
  ];

  const checks = invariants.map(([name, violations, findings]) => {
    const failure = violations.map(({ detail }) => detail).join('; ');
    return concludeCheck(name, { ...findings, ...mergePlaces(violations), failure });
  });

  const final =
    finality === null ? concludeCheck(FINALITY, { skip: 'the nodes share no tip' }) : checkFinality(finality);

  return {
    checks: [...checks, final],
    violations: [...invariants.flatMap(([, violations]) => violations), ...listViolations([final])],
  };
}
