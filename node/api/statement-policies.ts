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
}

export function createPolicyHistory(queries: Queries): PolicyHistory {
  const first = genesisOf(queries.access).policy;
  const waiting: { fromStep: number; policy: Policy }[] = [];
  /** Newest first. */
  const past: Policy[] = [first];
  const enacted: typeof waiting = [];
  let unknownFromStep = Number.POSITIVE_INFINITY;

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
  };
}
