/** Run check: the testnet was up in time for its first step. */
import { sendWindow } from '../../node/chain/market/windows.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import type { ChainData } from '../../node/outputs/reports/chain/collect.ts';
import { lostCheck } from '../../node/outputs/reports/chain/lost.ts';
import type { Check } from '../../node/outputs/reports/chain/verdict.ts';
import { listSome } from './patient-call.ts';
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
    settled.has(step) && lostCheck(genesis, blocks, [{ id: '', kind: 'reading', step }]).ok;

  let unread = 0;
  for (let step = 0; step < steps && !read.has(step); step++) if (!isGap(step)) unread = step + 1;
  return unread;
}

/** A node is late if its first start came after the orders of step 0 closed. Nodes that were added later do not count. */
export function startCheck(
  { genesis, steps }: { genesis: Genesis; steps: number },
  nodes: readonly Pick<NodeRecord, 'node' | 'startsMs'>[],
  data: Chain,
): Check {
  const dueMs = Math.max(genesis.timeMs, sendWindow(genesis, 0).untilMs);
  const late = nodes.filter(({ node, startsMs }) => node.member !== null && startsMs[0]! > dueMs);
  if (late.length > 0) {
    const names = late.map(({ node }) => node.name);
    const lateMs = Math.max(...late.map(({ startsMs }) => startsMs[0]! - dueMs));
    const cause = `${listSome(names)} first started up to ${Math.ceil(lateMs / 1000)} s after the orders of step 0 closed`;
    return { name: NAME, ok: false, detail: `${cause}; ${remedyFor(lateMs)}`, nodes: names };
  }

  const canTell = data.complete && listSimulatedHomes(nodes).size > 0;
  const unread = canTell ? countUnreadSteps(genesis, data, steps) : 0;
  if (unread > 0) {
    const which = unread === 1 ? 'step 0 has' : `steps 0 to ${unread - 1} have`;
    const cause = `${which} no exact reading: the meters, their broker or the miners were not connected`;
    return { name: NAME, ok: false, detail: `${cause}; ${remedyFor(unread * genesis.params.stepMs)}` };
  }

  const restarted = nodes.flatMap(({ node, startsMs }) => (startsMs.length > 1 ? node.name : []));
  const restarts = restarted.length > 0 ? `; restarted since: ${listSome(restarted)}` : '';
  return { name: NAME, ok: true, detail: `${nodes.length} nodes${restarts}` };
}
