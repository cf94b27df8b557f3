import type { HeaderNode } from '../../consensus/header-chain.ts';
import { stepAt } from '../../market/windows.ts';
import { TERMS } from '../../services/chain/index/terms.ts';
import { genesisOf } from '../../services/node-access.ts';
import type { Queries } from '../queries.ts';
import { baseOf, requireStep } from './base.ts';
import { clockOf, lookUp } from './branch.ts';

/** The blocks that cleared and settled a step, oldest first. Throws HISTORY_NOT_KEPT. */
export async function blocksOfStep(
  { access, walk }: Queries,
  step: number,
  tip?: HeaderNode,
): Promise<HeaderNode[]> {
  const base = await baseOf(access);
  const isClearedAtBase = base.state
    ? step < base.state.market().nextToClear
    : step <= stepAt(genesisOf(access), clockOf(base.node));
  if (isClearedAtBase) requireStep(base, step);
  const nodes: HeaderNode[] = [];
  for (const node of await lookUp(access, TERMS.step(step), tip)) {
    if ((await walk.digest(node)).steps.has(step)) nodes.push(node);
  }
  return nodes;
}
