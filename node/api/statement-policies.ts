/** Acts of the regulator and policies over the chain's past, out of the receipts of its blocks. */
import type { HeaderNode } from '../consensus/header-chain.ts';
import { ACTION_KINDS } from '../market/actions.ts';
import { bodyRoot, kindOf, payloadOf } from '../protocol/codec.ts';
import type { RegulatorAction } from '../protocol/receipts.ts';
import type { Policy } from '../protocol/types.ts';
import { genesisOf } from '../services/node-access.ts';
import { equalBytes } from '../util/bytes.ts';
import { createLru, type Lru } from '../util/lru.ts';
import { readBlock } from './blocks.ts';
import type { Queries } from './queries.ts';

/** Blocks of which is remembered whether they hold actions: few do. */
const MAX_COUNTS = 65_536;

const counts = new WeakMap<Queries, Lru<string, number>>();

/** What the regulator and its policy did in a block; blocks without are read once. */
export async function actionsOf(queries: Queries, node: HeaderNode): Promise<readonly RegulatorAction[]> {
  const known = counts.get(queries) ?? createLru<string, number>(MAX_COUNTS);
  counts.set(queries, known);
  if (known.get(node.idHex) === 0) return [];
  const { actions } = (await queries.walk.receipts(node)).receipts;
  known.set(node.idHex, actions.length);
  return actions;
}

/** Follows the policies of a chain, block by block. */
export interface PolicyHistory {
  /** Takes the next block of the chain. */
  follow(node: HeaderNode): Promise<void>;
  /** The policy under which a step cleared, up to the block taken last. */
  atClearing(step: number): Policy;
  /** False from the first policy whose transaction is missing, as on a light node. */
  isKnown(step: number): boolean;
  /** Every policy that was in force up to the block taken last, newest first. */
  known(): readonly Policy[];
  /** An independent history that has taken the same blocks. */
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
  const waiting = [...start.waiting];
  const enacted = [...start.enacted];
  /** Newest first. */
  const past = [first, ...enacted.map(({ policy }) => policy)].reverse();
  let { unknownFromStep } = start;

  return {
    async follow(node) {
      for (const action of await actionsOf(queries, node)) {
        const kind = ACTION_KINDS[action.kind];
        if (kind === 'policy') {
          const { transactions } = await readBlock(queries.access, node);
          const ordered = transactions.find(({ body }) => equalBytes(bodyRoot(body), action.transaction));
          if (ordered === undefined || kindOf(ordered.body) !== 'policy') continue;
          waiting.push(payloadOf(ordered.body, 'policy'));
        } else if (kind === 'policy-in-force') {
          const at = waiting.findIndex(({ fromStep }) => fromStep === action.fromStep);
          if (at < 0) {
            unknownFromStep = Math.min(unknownFromStep, action.fromStep);
            continue;
          }
          const [entry] = waiting.splice(at, 1);
          enacted.push(entry!);
          past.unshift(entry!.policy);
        }
      }
    },
    // What waited for a step at or below the one that clears was put in force before it cleared.
    atClearing: (step) => enacted.findLast(({ fromStep }) => fromStep <= step)?.policy ?? first,
    isKnown: (step) => step < unknownFromStep,
    known: () => past,
    copy: () => createPolicyHistory(queries, { waiting, enacted, unknownFromStep }),
  };
}

/**
 * Remembers the history at each final block that changed it, so that the chain is searched for policies once per run.
 * The result gives the history up to a final block, or null after reading `maxBlocks` without reaching it.
 */
export function finalPolicyHistory(queries: Queries, maxBlocks: number) {
  const changes = [{ height: 0, history: createPolicyHistory(queries) }];
  let searched = 0;
  return async (height: number): Promise<PolicyHistory | null> => {
    for (let read = 0; searched < height; read++) {
      if (read === maxBlocks) return null;
      const node = queries.access.core.chain.mainChainAt(searched + 1)!;
      const history = changes.at(-1)!.history.copy();
      const actions = await actionsOf(queries, node);
      await history.follow(node);
      // A concurrent call may have taken this block meanwhile.
      if (searched >= node.height) continue;
      searched = node.height;
      if (actions.some(({ kind }) => ACTION_KINDS[kind]!.startsWith('policy')))
        changes.push({ height: searched, history });
    }
    return changes.findLast((change) => change.height <= height)!.history.copy();
  };
}
