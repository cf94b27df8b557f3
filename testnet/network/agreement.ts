/** Finds how far the running nodes agree on their chain. */
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { ignoreSilence } from '../checks/patient-call.ts';
import { waitUntil } from '../setup/wait.ts';
import { listLacking } from './conditions.ts';
import { askTips } from './observer.ts';
import { listRunning, type NetworkParts } from './parts.ts';

const TRIES = 3;
const RETRY_MS = 1000;

/** Why there may be no agreed block. */
export const NO_AGREEMENT = 'a running node does not answer or is far behind';

export interface AgreedBlock {
  height: number;
  marketClockMs: number;
}

async function searchAgreedBlock({ testnet }: NetworkParts): Promise<AgreedBlock | null> {
  const running = listRunning(testnet);
  const tips = await askTips(running);
  const leader = tips.find(({ isLight }) => !isLight);
  if (leader === undefined || tips.length < running.length) return null;

  let agreed = Math.min(...tips.map(({ info }) => info.finalHeight));
  let highest = tips.at(-1)!.info.height;

  // A node that has pruned that block, or begun at a checkpoint, cannot be asked about it.
  const firstHeight = Math.max(...tips.map(({ info }) => info.firstHeight));
  if (agreed < firstHeight) return null;

  // The first try is the lowest tip, on which the nodes nearly always agree.
  for (let height = highest; agreed < highest; height = Math.ceil((agreed + highest) / 2)) {
    if ((await listLacking(running, leader, height)).length === 0) agreed = height;
    else highest = height - 1;
  }

  const block = await callOf(leader)('chain_getBlock', { height: agreed }).catch(ignoreSilence);
  return block && { height: agreed, marketClockMs: block.marketClockMs };
}

/** The highest block that every running node has on its main chain; null if one cannot tell. */
export async function findAgreedBlock(parts: NetworkParts): Promise<AgreedBlock | null> {
  let tries = 0;
  const search = async () => {
    const block = await searchAgreedBlock(parts);
    return { awaited: block === null ? NO_AGREEMENT : null, block };
  };

  const wait = { signal: parts.start.signal, pollMs: RETRY_MS, givesUp: () => ++tries === TRIES };
  return (await waitUntil(search, wait)).block;
}
