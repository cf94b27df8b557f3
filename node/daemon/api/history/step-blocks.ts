import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { stepAt } from '../../../chain/market/windows.ts';
import { genesisOf, type NodeAccess } from '../../access/node-access.ts';
import { TERMS } from '../../store/chain/index/terms.ts';
import type { Queries } from '../queries.ts';
import { loadBase, requireStep } from './base.ts';
import { clockOf, lookUpBlocks } from './branch.ts';

/** The first step that `findStepBlocks` supports. With sealed orders it can precede the base's first step. */
export async function findFirstListedStep(access: NodeAccess): Promise<number> {
  const { state, node, firstStep } = await loadBase(access);
  const uncleared = state?.market().nextToClear ?? stepAt(genesisOf(access), clockOf(node)) + 1;
  return Math.min(firstStep, uncleared);
}

/** The blocks that cleared and settled a step, oldest first and at most `limit`. Throws HISTORY_NOT_KEPT. */
export async function findStepBlocks(
  { access, walk }: Queries,
  step: number,
  tip?: HeaderNode,
  limit = Number.POSITIVE_INFINITY,
): Promise<HeaderNode[]> {
  if (step < (await findFirstListedStep(access))) requireStep(await loadBase(access), step);

  const nodes: HeaderNode[] = [];
  for (const node of await lookUpBlocks(access, TERMS.step(step), tip)) {
    if ((await walk.digest(node)).steps.has(step)) nodes.push(node);
    if (nodes.length === limit) break;
  }

  return nodes;
}
