/** The state of a testnet for the status table and the live view. Nothing waits on it. */

import type { CallOutcome } from '../../node/daemon/rpc/client-errors.ts';
import { callOf, clientOf, type RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { hasCode } from '../../node/platform/util/errors.ts';
import { formatBuild } from '../../node/platform/util/version.ts';

export interface NodeView {
  name: string;
  /** The member as which it may mine; null if it has no seat. */
  seat?: string | null;
  /** The node accepts connections, but did not answer in time. */
  isSlow?: boolean;
  /** What the node reports; null if it does not answer. */
  up: {
    height: number;
    hash: string;
    finalHeight: number;
    peers: number;
    /** Its hash rate; null if it does not mine. */
    hashesPerSecond: number | null;
    /** Since its process started, like `blocksStale`. */
    blocksMined: number;
    blocksStale: number;
    reorgs: number;
    /** Its version and build id, such as `1.2.0+9f8e7d6c`. */
    build: string;
  } | null;
}

export interface CommunityView {
  /** Step that delivers now, -1 before the first. */
  step: number;
  phase: string;
  /** The currency's code; absent means EUR. */
  currency?: string | undefined;
  marketClockMs: number;
  height: number;
  finalHeight: number;
  finality: boolean;
  /** Of all steps so far. */
  trades: number;
  p2pWh: number;
  auctionWh: number;
  gridBuyWh: number;
  gridSellWh: number;
  /** By member: its blocks on the highest chain. It lists every miner, and former ones that have any. */
  blocksPerMiner: Record<string, number>;
  /** Zone prices of the last cleared step. */
  prices: { step: number; microEurPerKwh: number[] } | null;
}

export interface TestnetView {
  nodes: NodeView[];
  /** The state of the chain and its market; null if no full node returned it in time. */
  community: CommunityView | null;
}

const ANSWER_LIMIT_MS = 4000;

export function nodeCall(address: { url: string }): RpcCall {
  return callOf({ url: address.url, timeoutMs: ANSWER_LIMIT_MS });
}

function unwrapOutcome<T>(outcome: CallOutcome<T>): T {
  if (outcome.ok) return outcome.result;
  throw outcome.error;
}

export function summariseNode(
  info: Result<'chain_getInfo'>,
  mining: Result<'mining_getInfo'>,
  { peers, build }: { peers: number; build: string },
): NodeView['up'] {
  return {
    height: info.height,
    hash: info.hash,
    finalHeight: info.finalHeight,
    peers,
    hashesPerSecond: mining.enabled ? mining.hashesPerSecond : null,
    blocksMined: mining.blocksMined,
    blocksStale: mining.blocksStale,
    reorgs: info.reorgs,
    build,
  };
}

async function viewNode(address: NodeAddress): Promise<NodeView & { info: Result<'chain_getInfo'> | null }> {
  try {
    const client = clientOf({ url: address.url, timeoutMs: ANSWER_LIMIT_MS });
    const answers = await client.batch([
      { method: 'chain_getInfo' },
      { method: 'net_peers' },
      { method: 'mining_getInfo' },
      { method: 'node_info' },
    ]);
    const info = unwrapOutcome(answers[0]);
    const peers = unwrapOutcome(answers[1]);
    const mining = unwrapOutcome(answers[2]);

    const build = formatBuild(unwrapOutcome(answers[3]));
    const up = summariseNode(info, mining, { peers: peers.length, build });
    return { name: address.name, seat: mining.member, up, info };
  } catch (error) {
    const isSlow = hasCode(error, 'RPC_TIMEOUT');
    return { name: address.name, up: null, info: null, ...(isSlow && { isSlow }) };
  }
}

/** Asks for the prices of the step in delivery, which was cleared last; null if it has none. */
async function askZonePrices(call: RpcCall, step: number): Promise<CommunityView['prices']> {
  if (step < 0) return null;
  const state = await call('market_getStep', { step });
  if (!state.cleared || state.zonePrices.length === 0) return null;
  return { step, microEurPerKwh: state.zonePrices.map((zone) => zone.priceMicroEurPerKwh) };
}

async function viewCommunity(call: RpcCall, info: Result<'chain_getInfo'>): Promise<CommunityView | null> {
  try {
    const [kpis, prices] = await Promise.all([call('community_getKpis', {}), askZonePrices(call, info.step)]);
    const { p2pWh, auctionWh, gridBuyWh, gridSellWh } = kpis.energy;

    return {
      step: info.step,
      phase: info.phase,
      marketClockMs: info.marketClockMs,
      height: info.height,
      finalHeight: info.finalHeight,
      finality: info.finality.reached,
      trades: kpis.trades,
      p2pWh,
      auctionWh,
      gridBuyWh,
      gridSellWh,
      blocksPerMiner: Object.fromEntries(kpis.blocksPerMiner.map(({ member, blocks }) => [member, blocks])),
      prices,
      currency: (await call('node_info')).currency,
    };
  } catch {
    return null;
  }
}

/** Asks the first of the `full` nodes that is at most `lagBlocks` behind the highest. */
export async function askCommunity(
  full: readonly { address: { url: string }; info: Result<'chain_getInfo'> }[],
  lagBlocks = 0,
): Promise<CommunityView | null> {
  const highest = Math.max(...full.map(({ info }) => info.height));
  const chosen = full.find(({ info }) => info.height >= highest - lagBlocks);
  return chosen === undefined ? null : viewCommunity(nodeCall(chosen.address), chosen.info);
}

/** Queries every node, and one for the market. */
export async function observe(addresses: readonly NodeAddress[], lagBlocks = 0): Promise<TestnetView> {
  const views = await Promise.all(addresses.map(viewNode));
  const full = addresses.flatMap((address, i) => {
    const { info } = views[i]!;
    return info === null || address.isLight === true ? [] : [{ address, info }];
  });

  return { nodes: views.map(({ info, ...view }) => view), community: await askCommunity(full, lagBlocks) };
}
