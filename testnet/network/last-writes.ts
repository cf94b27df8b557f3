/** Lets the last writes of a test come due, so that the verdict can judge them. */
import { orderWindow, readingWindow } from '../../node/chain/market/windows.ts';
import { isDecree } from '../../node/chain/protocol/kinds.ts';
import type { TransactionKind } from '../../node/chain/protocol/types.ts';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { askOutbox } from '../checks/outboxes.ts';
import { ignoreCodes, ignoreSilence, mapNodes, raceSignal } from '../checks/patient-call.ts';
import { type AfterFaults, tryAdvance, type WatchedNetwork } from './after-faults.ts';
import { type AgreedBlock, findAgreedBlock } from './agreement.ts';
import { listRunning, readNodeToken } from './parts.ts';
import { listSides } from './sides.ts';

/** What the nodes had accepted when the test ended. */
export interface LastWrites {
  untilMs: number;
  /** The test's own, which a node with a skewed clock dates wrongly. */
  ids: ReadonlySet<string>;
}

/** Names a remaining fault under which the nodes cannot agree on a further block. */
function findObstacle({ testnet }: WatchedNetwork, { finality }: AfterFaults): string | null {
  if (listSides(testnet).length > 1) return 'a partition or clock skew remains';
  if (finality === null) return 'the nodes share no tip';
  return finality.nodes.some(({ state }) => state?.isMining) ? null : 'no running node is mining';
}

/** When the window closes for the last reading or price that the test has set, which a node may not have signed yet. */
function findStatedDueMs({ testnet, genesis }: WatchedNetwork): number {
  const { meters = [], prices = [] } = testnet.manifest.stated ?? {};

  return Math.max(
    0,
    ...meters.map(({ fromStep }) => readingWindow(genesis, fromStep).untilMs),
    ...prices.map(({ fromStep }) => orderWindow(genesis, fromStep).untilMs),
  );
}

/** Lists the nodes with a last write that the agreed blocks neither hold nor have closed the window of. */
async function listWaiting(
  { testnet, start }: WatchedNetwork,
  nodes: readonly NodeAddress[],
  { untilMs, ids }: LastWrites,
  agreed: AgreedBlock,
): Promise<NodeAddress[]> {
  const asked = mapNodes(nodes, async (node) => {
    const call = callOf({ url: node.url, token: readNodeToken(testnet, node.name) });
    const outbox = await askOutbox(call, 0).catch(ignoreCodes('RPC_METHOD_NOT_FOUND')).catch(ignoreSilence);

    // A decree's window lasts for a day or more. The wait for finality was its fair chance.
    const isWaiting = outbox?.entries.some(
      ({ id, kind, acceptedMs, closesAtMs, blockHeight }) =>
        (acceptedMs <= untilMs || ids.has(id)) &&
        !isDecree(kind as TransactionKind) &&
        closesAtMs > agreed.marketClockMs &&
        (blockHeight ?? Infinity) > agreed.height,
    );
    return isWaiting ? [node] : [];
  });
  return (await raceSignal(asked, start.signal)).flat();
}

async function advanceUntilDue(
  network: WatchedNetwork,
  writes: LastWrites,
  tell: (text: string) => void,
): Promise<string | null> {
  const statedDueMs = findStatedDueMs(network);
  let waiting = listRunning(network.testnet);

  // A node accepts a write at most one order window before its own opens, so this ends within a few steps.
  for (let round = 0; ; round++) {
    const agreed = await findAgreedBlock(network);
    if (agreed === null) return 'a running node is silent or far behind';

    waiting = await listWaiting(network, waiting, writes, agreed);
    if (waiting.length === 0 && agreed.marketClockMs >= statedDueMs) return null;

    if (round === 0) tell('waiting for the last writes to come due');
    if (!(await tryAdvance(network, { blocks: 1 }))) return 'the chain has stalled';
  }
}

/** Advances until the last writes can be judged. Returns the remaining fault that makes this impossible, if any. */
export async function awaitLastWrites(
  network: WatchedNetwork,
  writes: LastWrites,
  after: AfterFaults,
  tell: (text: string) => void,
): Promise<string | null> {
  const obstacle = findObstacle(network, after) ?? (await advanceUntilDue(network, writes, tell));
  if (obstacle !== null) tell(`not waiting for the last writes: ${obstacle}`);
  return obstacle;
}
