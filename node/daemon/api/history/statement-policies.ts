/** The chain's policy history, read from block receipts. */

import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { bodyRoot, kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { Policy } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { genesisOf } from '../../access/node-access.ts';
import { readBlock } from '../blocks.ts';
import type { Base } from '../history/base.ts';
import type { Queries } from '../queries.ts';

/** Follows the policies of a chain, block by block. */
export interface PolicyHistory {
  /** Processes the next block of the chain. */
  follow(node: HeaderNode): Promise<void>;
  /** The policy under which a step cleared, as of the last processed block. */
  atClearing(step: number): Policy;
  /** Whether a step's policy is known. It is not from the first missing policy transaction on, as on a light node. */
  isKnown(step: number): boolean;
  /** Every policy in force up to the last processed block, newest first. */
  known(): readonly Policy[];
  /** An independent copy of this history. */
  copy(): PolicyHistory;
}

interface Scheduled {
  fromStep: number;
  policy: Policy;
}

const AT_GENESIS = {
  waiting: [] as Scheduled[],
  enacted: [] as Scheduled[],
  unknownFromStep: Number.POSITIVE_INFINITY,
};

export function createPolicyHistory(queries: Queries, start = AT_GENESIS): PolicyHistory {
  const first = genesisOf(queries.access).policy;
  let waiting = [...start.waiting];
  const enacted = [...start.enacted];
  /** Newest first. */
  const past = [first, ...enacted.map(({ policy }) => policy)].reverse();
  let { unknownFromStep } = start;

  return {
    async follow(node) {
      for (const action of (await queries.walk.receipts(node)).receipts.actions) {
        const kind = ACTION_KINDS[action.kind];
        if (kind === 'policy') {
          const { transactions } = await readBlock(queries.access, node);
          const decree = transactions.find(({ body }) => equalBytes(bodyRoot(body), action.transaction));
          if (decree === undefined || kindOf(decree.body) !== 'policy') continue;
          waiting.push(payloadOf(decree.body, 'policy'));
        } else if (kind === 'policy-in-force') {
          // Of the policies scheduled for one step, the last applies. Before protocol 7 each of them has a receipt, so a
          // further receipt enacts that last policy again, even if one for another step came in between.
          const isDue = ({ fromStep }: Scheduled): boolean => fromStep === action.fromStep;
          const entry = waiting.findLast(isDue) ?? enacted.findLast(isDue);
          if (entry === undefined) {
            unknownFromStep = Math.min(unknownFromStep, action.fromStep);
            continue;
          }

          waiting = waiting.filter((each) => !isDue(each));
          enacted.push(entry);
          past.unshift(entry.policy);
        }
      }
    },
    // A policy scheduled for this step or earlier took effect before the step cleared.
    atClearing: (step) => enacted.findLast(({ fromStep }) => fromStep <= step)?.policy ?? first,
    isKnown: (step) => step < unknownFromStep,
    known: () => past,
    copy: () => createPolicyHistory(queries, { waiting, enacted, unknownFromStep }),
  };
}

/** The history before the first stored block. `isUnchanged`: no earlier block has scheduled a policy. */
export function createHistoryAtBase(
  queries: Queries,
  { node, state }: Base,
  isUnchanged = false,
): PolicyHistory {
  if (node.height === 0 || (state === null && isUnchanged)) return createPolicyHistory(queries);
  if (state === null) return createPolicyHistory(queries, { ...AT_GENESIS, unknownFromStep: 0 });
  const enacted = [{ fromStep: 0, policy: state.policy() }];
  return createPolicyHistory(queries, { ...AT_GENESIS, enacted, waiting: [...state.pendingPolicies()] });
}
