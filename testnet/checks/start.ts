/** Run check: the testnet was up in time for its first step. */
import { sendWindow } from '../../node/chain/market/windows.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { isFounder } from '../../node/inputs/community/manifest.ts';
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import type { ChainData } from '../../node/outputs/reports/chain/collect.ts';
import { isInBlockGap } from '../../node/outputs/reports/chain/lost.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { listSimulatedHomes, type NodeRecord } from './records.ts';

const NAME = 'nodes and meters were up for the first step';
const remedyFor = (lateMs: number): string =>
  `create the testnet again with a genesis time at least ${Math.ceil(lateMs / 60_000) + 1} min further ahead`;

type Chain = Pick<ChainData, 'blocks' | 'settlements' | 'complete'>;

/** The number of steps before the first exact reading, except those for whose readings no block was mined in time. */
function countUnreadSteps(genesis: Genesis, { blocks, settlements }: Chain, steps: number): number {
  const settled = new Set(settlements.map(({ step }) => step));
  const read = new Set(settlements.flatMap(({ step, substituted }) => (substituted ? [] : step)));
  const isGap = (step: number) =>
    settled.has(step) && isInBlockGap(genesis, blocks, { kind: 'reading', step });

  let unread = 0;
  for (let step = 0; step < steps && !read.has(step); step++) if (!isGap(step)) unread = step + 1;
  return unread;
}

/**
 * Checks that the testnet started in time. A node is late if its first start came after the orders of step 0 closed.
 * Nodes that were added later do not count. `wasReady`: the launcher saw the meters connect before mining, so missing
 * readings have another cause.
 */
export function startCheck(
  { genesis, steps }: { genesis: Genesis; steps: number },
  nodes: readonly Pick<NodeRecord, 'node' | 'startsMs'>[],
  data: Chain,
  wasReady = false,
): Check {
  const dueMs = Math.max(genesis.timeMs, sendWindow(genesis, 0).untilMs);
  const late = nodes.filter(({ node, startsMs }) => isFounder(node) && startsMs[0]! > dueMs);
  if (late.length > 0) {
    const names = late.map(({ node }) => node.name);
    const lateMs = Math.max(...late.map(({ startsMs }) => startsMs[0]! - dueMs));
    const cause = `${listNames(names)} first started up to ${Math.ceil(lateMs / 1000)} s after the orders of step 0 closed`;
    return concludeCheck(NAME, { failure: `${cause}; ${remedyFor(lateMs)}`, nodes: names });
  }

  const canTell = !wasReady && data.complete && listSimulatedHomes(nodes).size > 0;
  const unread = canTell ? countUnreadSteps(genesis, data, steps) : 0;
  if (unread > 0) {
    const which = unread === 1 ? 'step 0 has' : `steps 0 to ${unread - 1} have`;
    const remedy = `if the meters, their broker or the miners started late, ${remedyFor(unread * genesis.params.stepMs)}`;
    return concludeCheck(NAME, { failure: `${which} no exact reading; ${remedy}` });
  }

  const restarted = nodes.flatMap(({ node, startsMs }) => (startsMs.length > 1 ? node.name : []));
  const restarts = restarted.length > 0 ? `; restarted since: ${listNames(restarted)}` : '';
  return concludeCheck(NAME, { observed: nodes.length, evidence: `${nodes.length} nodes${restarts}` });
}
