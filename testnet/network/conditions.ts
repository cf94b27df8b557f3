/** The named conditions of a testnet. Commands, scenarios and the test kit all wait for them with `waitUntil`. */
import { readingWindow } from '../../node/chain/market/windows.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { callOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { ignoreSilence, mapNodes } from '../checks/patient-call.ts';
import type { Condition, Finding } from '../setup/wait.ts';
import type { BlockRef } from './ledger.ts';
import { askTips, ignoreMissingTip, type Tip } from './observer.ts';

/** A node this far behind the highest counts as synced, because blocks propagate during polling. */
export const MAX_LAG = 2;
const REFERENCE_BLOCKS = 100;
const TIP_LIMIT_MS = 3000;

/** Whether the node's main chain settles the step. A full block may leave a due settlement to a later one. */
export async function hasSettled(genesis: Genesis, tip: Tip, step: number): Promise<boolean> {
  if (step < 0) return true;
  if (tip.info.marketClockMs < readingWindow(genesis, step).untilMs) return false;

  const state = await callOf(tip)('market_getStep', { step }).catch(ignoreSilence);
  return state?.settled === true;
}

/** The node's final height, if a block up to it settles the step or closes it as empty. */
async function findFinalSettlement(call: RpcCall, genesis: Genesis, step: number): Promise<number | null> {
  const final = await call('chain_getBlock', { height: 'final' });

  for (let block = final; block.marketClockMs >= readingWindow(genesis, step).untilMs;) {
    const { settlements = [], emptyRanges = [] } = block.receipts ?? {};
    if (settlements.some((line) => line.step >= step) || emptyRanges.some(({ endStep }) => endStep > step))
      return final.height;

    block = await call('chain_getBlock', { height: block.height - 1 });
  }

  return null;
}

/** "Settled and final": a final block settles the step, on the one of these full nodes that has finalised most. */
export async function findStepFinal(
  genesis: Genesis,
  full: readonly NodeAddress[],
  step: number,
): Promise<Finding & { height?: number; tip?: Tip }> {
  const [tip] = (await askTips(full)).sort((a, b) => b.info.finalHeight - a.info.finalHeight);
  if (tip === undefined)
    return { awaited: `an answer from ${listNames(full.map(({ name }) => name)) || 'a full node'}` };

  const { info } = tip;
  if (info.height === 0) return { awaited: 'the first block' };
  if (info.step < 0) return { awaited: 'step 0' };
  if (info.step <= step) return { awaited: `the end of step ${info.step}; the last is ${step}` };

  try {
    const height = await findFinalSettlement(callOf(tip), genesis, step);
    return height === null
      ? { awaited: `the settlement of step ${step} to be final`, tip }
      : { awaited: null, height };
  } catch (error) {
    // The node may have stopped, or be repairing its database.
    if (!(error instanceof WattmeshError)) throw error;
    return { awaited: `the final blocks of ${tip.name}: ${error.message}` };
  }
}

/** The height is final on every node. A node is asked until it has reported that; `tips` holds the last answers. */
export function finalEverywhere(
  listNodes: () => readonly NodeAddress[],
  height: number,
): Condition<Finding & { tips: ReadonlyMap<string, Tip> }> {
  const tips = new Map<string, Tip>();
  const isBehind = ({ name }: NodeAddress): boolean => (tips.get(name)?.info.finalHeight ?? -1) < height;

  return async () => {
    const asked = listNodes().filter(isBehind);
    for (const { name } of asked) tips.delete(name);
    for (const tip of await askTips(asked)) tips.set(tip.name, tip);

    const behind = asked.filter(isBehind).map(({ name }) => name);
    return {
      awaited: behind.length === 0 ? null : `block ${height} to be final on ${listNames(behind)}`,
      tips,
    };
  };
}

/** Each of the nodes holds a block at this height. With `allowsSilence`, those that do not answer are left out. */
export function heightEverywhere(
  nodes: readonly NodeAddress[],
  height: number,
  { allowsSilence = false } = {},
): Condition {
  return async () => {
    const tips = await askTips(nodes);
    const holds =
      tips.every(({ info }) => info.height >= height) && (allowsSilence || tips.length === nodes.length);
    return { awaited: holds ? null : `block ${height}` };
  };
}

async function askHash(tip: Tip, height: number): Promise<string | undefined> {
  if (tip.info.height <= height) return tip.info.height === height ? tip.info.hash : undefined;

  const page = await callOf(tip)('chain_getHeaders', { from: height, limit: 1 }).catch(ignoreSilence);
  return page?.items[0]?.hash;
}

/** The nodes that do not hold the leader's block at `height`. */
export async function listLacking(
  nodes: readonly NodeAddress[],
  leader: Tip,
  height: number,
): Promise<string[]> {
  const tips = await askTips(nodes);
  const [hash, ...hashes] = await mapNodes([leader, ...tips], (tip) => askHash(tip, height));
  const holders = tips.filter((_, i) => hash !== undefined && hashes[i] === hash).map(({ name }) => name);
  return nodes.flatMap(({ name }) => (holders.includes(name) ? [] : name));
}

export interface TipView {
  name: string;
  /** The last blocks of its main chain, newest first; empty: no answer. */
  blocks: readonly BlockRef[];
}

/** The nodes on the reference chain, at its tip or just below. */
export function joined(views: readonly TipView[], reference: readonly BlockRef[]): Set<string> {
  const chain = new Map(reference.map(({ height, hash }) => [height, hash]));
  const top = reference[0]?.height ?? 0;

  // The newest block may have a competitor, so its parent decides.
  const follows = ({ blocks }: TipView) =>
    blocks.length > 0 &&
    top - blocks[0]!.height <= MAX_LAG &&
    blocks.some(({ height, hash }) => chain.get(height) === hash);
  return new Set(views.filter(follows).map(({ name }) => name));
}

async function askLastBlocks({ url }: NodeAddress, limit: number): Promise<readonly BlockRef[]> {
  const call = callOf({ url, timeoutMs: TIP_LIMIT_MS });
  const page = await call('chain_getHeaders', { limit, order: 'desc' }).catch(ignoreMissingTip);
  return page?.items ?? [];
}

interface TipFinding extends Finding {
  /** By node: real ms from the start of the wait until it joined the common tip for good. */
  times: Map<string, number>;
  /** The others, with their heights; null: no answer. */
  missing: { name: string; height: number | null }[];
  topHeight: number | null;
}

/** The named nodes, by default all, follow the highest tip of any node. */
export function oneTip(
  listNodes: () => readonly NodeAddress[],
  names: readonly string[] | undefined,
): Condition<TipFinding> {
  const startMs = performance.now();
  const times = new Map<string, number>();

  return async () => {
    const views = await Promise.all(
      listNodes().map(async (address) => ({ ...address, blocks: await askLastBlocks(address, 2) })),
    );
    const [highest] = views
      .filter(({ blocks }) => blocks.length > 0)
      .sort((a, b) => b.blocks[0]!.height - a.blocks[0]!.height);
    const reference = highest === undefined ? [] : await askLastBlocks(highest, REFERENCE_BLOCKS);
    const inside = joined(views, reference);

    // A slow response counts towards a node's time, and one that falls behind again loses it.
    const wanted = views.filter(({ name }) => names?.includes(name) ?? true);
    for (const { name } of wanted) {
      if (!inside.has(name)) times.delete(name);
      else if (!times.has(name)) times.set(name, performance.now() - startMs);
    }

    const missing = wanted.flatMap(({ name, blocks }) =>
      inside.has(name) ? [] : { name, height: blocks[0]?.height ?? null },
    );
    const awaited = missing.length === 0 ? null : 'one tip';
    return { awaited, times, missing, topHeight: reference[0]?.height ?? null };
  };
}
