/** Checks that a block mined after the last fault is final on every running node. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { ignoreSilence, listSome, mapNodes, raceSignal } from './patient-call.ts';

export const FINALITY = 'finality returns';

/** With a bare quorum, finality waits twice for the weakest miner. In block spacings, beyond the finality depth. */
const LIMIT_SPACINGS = 200;
/** The wait ends early once too few miners have been mining, or only silent nodes have been left, for this long. */
const HOPELESS_SPACINGS = 30;
/** Reconnecting takes real time, however fast the chain's clock runs. */
const LEAST_REAL_MS = 30_000;
const POLL_MS = 250;

interface NodeFinality {
  name: string;
  /** Null: it did not answer. */
  state: { height: number; finalHeight: number; quorum: number; isMining: boolean } | null;
}

export interface FinalityEvidence {
  /** The highest tip after the last fault; 0 if no fault is still to be recovered from. */
  afterHeight: number;
  nodes: NodeFinality[];
  waitedMs: number;
  /** The caller's limit ended the wait before the chain had had its time. */
  wasCutShort?: boolean;
}

export interface FinalityWait {
  /** The nodes that should be running; asked again in each round. */
  listRunning(): readonly NodeAddress[];
  params: Genesis['params'];
  /** Chain time. */
  nowMs(): number;
  signal: AbortSignal;
  /** A shorter limit than the chain's own. */
  limitMs?: number;
}

async function askNode({ name, url, isLight }: NodeAddress): Promise<NodeFinality> {
  const call = callOf({ url });
  const asked = Promise.all([call('chain_getInfo', {}), isLight ? null : call('mining_getInfo', {})]);
  const answers = await asked.catch(ignoreSilence);
  if (answers === null) return { name, state: null };

  const [{ height, finalHeight, finality }, mining] = answers;
  return {
    name,
    state: { height, finalHeight, quorum: finality.quorum, isMining: mining?.enabled === true },
  };
}

/** Null unless the answers prove that fewer miners than a quorum are mining. */
function describeShortage(nodes: readonly NodeFinality[]): string | null {
  const mining = nodes.filter(({ state }) => state?.isMining !== false).length;
  const quorum = Math.max(0, ...nodes.map(({ state }) => state?.quorum ?? 0));
  if (mining >= quorum) return null;

  return `${mining === 1 ? '1 miner is' : `${mining} miners are`} mining, and finality needs ${quorum}`;
}

function listBehind({ nodes, afterHeight }: FinalityEvidence): NodeFinality[] {
  return nodes.filter(({ state }) => state !== null && state.finalHeight <= afterHeight);
}

/** After a fault, waits until a block above all present tips is final. A silent node and too few miners are faults too. */
export async function awaitFinality(wait: FinalityWait, hadFault: boolean): Promise<FinalityEvidence> {
  const { params, nowMs, signal, limitMs = Number.POSITIVE_INFINITY } = wait;
  const ask = (): Promise<NodeFinality[]> => raceSignal(mapNodes(wait.listRunning(), askNode), signal);
  const [startMs, realStartMs] = [nowMs(), performance.now()];
  const chainLimitMs = (params.finalityDepth + LIMIT_SPACINGS) * params.spacingMs;

  let nodes = await ask();
  const topHeight = Math.max(0, ...nodes.map(({ state }) => state?.height ?? 0));
  const isAnySilent = nodes.some(({ state }) => state === null);
  const afterHeight = hadFault || isAnySilent || describeShortage(nodes) !== null ? topHeight : 0;

  for (let hopeMs = startMs; ; nodes = await ask()) {
    const evidence = { afterHeight, nodes, waitedMs: nowMs() - startMs };
    const isBehind = listBehind(evidence).length > 0;
    if (!isBehind && nodes.every(({ state }) => state !== null)) return evidence;

    if (isBehind && describeShortage(nodes) === null) hopeMs = nowMs();
    const isHopeless = nowMs() - hopeMs > HOPELESS_SPACINGS * params.spacingMs;
    const isLate = evidence.waitedMs > chainLimitMs && performance.now() - realStartMs > LEAST_REAL_MS;
    if (isHopeless || isLate) return evidence;
    if (evidence.waitedMs > limitMs) return { ...evidence, wasCutShort: true };

    await raceSignal(delay(POLL_MS), signal);
  }
}

export function checkFinality(evidence: FinalityEvidence): Check {
  const { afterHeight, nodes, waitedMs } = evidence;
  const behind = listBehind(evidence);
  const names = behind.map(({ name }) => name);
  const silent = nodes.flatMap(({ name, state }) => (state === null ? name : []));
  const finalHeight = Math.min(...nodes.map(({ state }) => state?.finalHeight ?? 0));

  const shortage = describeShortage(nodes);
  const where = behind.length === nodes.length ? '' : ` on ${listSome(names)}`;
  const failure = `no block above ${afterHeight} became final${where} within ${Math.round(waitedMs / 1000)} s`;

  if (evidence.wasCutShort && behind.length > 0 && shortage === null) {
    return concludeCheck(FINALITY, { unread: `${failure}; wait longer with --wait-seconds` });
  }

  return concludeCheck(FINALITY, {
    observed: nodes.length,
    evidence: `block ${finalHeight} is final on ${nodes.length} nodes, and was mined after any fault`,
    failure: behind.length > 0 && (shortage === null ? failure : `${failure}: ${shortage}`),
    unread: silent.length > 0 && `no response from ${listSome(silent)}`,
    nodes: names,
    heights: behind.map(({ state }) => state!.finalHeight),
  });
}
