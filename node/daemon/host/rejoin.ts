/** Brings a node that is behind its peers' pruning back, from its checkpoint (docs/adr/0056-sync-status.md). */

import { setTimeout as sleep } from 'node:timers/promises';
import { isLackOfSpace, NO_SPACE_REMEDY } from '../../platform/files/no-space.ts';
import type { Network } from '../../platform/p2p/interface.ts';
import type { Store } from '../../platform/storage/interface.ts';
import { adviseWait } from '../../platform/time/waiting.ts';
import { markBug } from '../../platform/util/bugs.ts';
import { joinFromCheckpoint } from '../store/chain/checkpoint/join.ts';
import { contradicts, prepareReplacement } from '../store/chain/checkpoint/replace.ts';
import { connectedPeers, type PeerRequest } from '../store/chain/peer-requests.ts';
import { isLight, type LiveNode } from './assembly.ts';

const POLL_MS = 1000;
/** Time for a peer that has the blocks to connect. It doubles after each failed attempt. */
const FIRST_WAIT_MS = 3000;
const MAX_WAIT_MS = 300_000;

const GET_ANOTHER =
  'run wattmesh chain checkpoint on a node that you trust, and restart this one with wattmesh start --from-checkpoint HEIGHT:HASH';

interface Rejoin {
  readonly node: LiveNode;
  readonly network: Network;
  readonly checkpoint: string;
  readonly signal: AbortSignal;
  /** Shown as the remedy of the sync status. */
  note: string;
}

const findGap = ({ node }: Rejoin) => node.chain.core.sync.status().gap;

/** Returns a function that says what becomes of the checkpoint; null if none is set. */
export function startRejoin(node: LiveNode, network: Network): () => string | null {
  const { config, log, teardown } = node.assembly;
  const { checkpoint } = config.chain;
  if (checkpoint === undefined || config.review) return () => null;

  const stopping = new AbortController();
  const note = `${adviseWait()}: it downloads its checkpoint, and then continues from there`;
  const rejoin: Rejoin = { node, network, checkpoint, signal: stopping.signal, note };

  const done = watch(rejoin).catch((err: unknown) => {
    if (stopping.signal.aborted) return;
    log.error(markBug(err), 'the checkpoint cannot be stored');
    rejoin.note = `its checkpoint cannot be stored (${String(err).slice(0, 300)}): correct that, and restart it`;
  });
  teardown.add('rejoin', () => {
    stopping.abort();
    return done;
  });

  return () => explainTooOld(rejoin) ?? rejoin.note;
}

/**
 * Says why the checkpoint is too old to close the node's gap; null if it is not, or there is no gap. A full node goes
 * on to the newest final state, but a light node needs every block after its checkpoint.
 */
function explainTooOld(rejoin: Rejoin): string | null {
  const gap = findGap(rejoin);
  if (gap === null) return null;

  const height = Number.parseInt(rejoin.checkpoint, 10);
  const leastHeight = isLight(rejoin.node.assembly.config) ? gap.offeredHeight - 1 : gap.neededHeight;
  return height < leastHeight ? `its checkpoint, block ${height}, is too old: ${GET_ANOTHER}` : null;
}

/**
 * Restarts the node from its checkpoint once it is stuck behind a gap. A node whose peers can serve it keeps its
 * history instead.
 */
async function watch(rejoin: Rejoin): Promise<void> {
  const { node, signal } = rejoin;
  const { config, folder, log, lifecycle } = node.assembly;
  const isDue = (): boolean => findGap(rejoin) !== null && explainTooOld(rejoin) === null;

  for (let waitMs = FIRST_WAIT_MS; ;) {
    await sleep(POLL_MS, undefined, { signal });
    if (!isDue()) continue;
    await sleep(waitMs, undefined, { signal });
    if (!isDue()) continue;

    const dir = isLight(config) ? folder.headers : folder.chain;
    const fill = async (store: Store) => (await download(rejoin, store)) && isDue();
    try {
      if (await prepareReplacement(dir, log, fill)) return lifecycle.restart('checkpoint');
    } catch (err) {
      if (!isLackOfSpace(err)) throw err;
      log.warn({ err }, 'the checkpoint cannot be stored yet');
      rejoin.note = `its checkpoint does not fit on the disk: ${NO_SPACE_REMEDY}`;
    }
    waitMs = Math.min(2 * waitMs, MAX_WAIT_MS);
  }
}

/** Tries each peer once. */
async function download(rejoin: Rejoin, store: Store): Promise<boolean> {
  const { node, network, checkpoint, signal } = rejoin;
  const { chain } = node.chain.core;
  const joiner = { store, chain, isLight: isLight(node.assembly.config) };
  const reasons = new Set<string>();

  for (const ask of connectedPeers(network, node.assembly.log)) {
    const reason = await joinFromCheckpoint(joiner, checkpoint, untilStopped(ask, signal));
    signal.throwIfAborted();

    // A node never leaves its final block.
    if (reason === null && !(await contradicts(store, chain.final()))) return true;
    reasons.add(reason ?? `it contradicts this node's final block ${chain.final().height}`);
  }

  const why = [...reasons].sort().slice(0, 3).join('; ').slice(0, 600);
  rejoin.note = `its checkpoint cannot be used yet (${why}): check it, or ${GET_ANOTHER}`;
  return false;
}

/** Makes requests resolve to null once the signal aborts, so that a slow answer does not delay the node's stop. */
function untilStopped(ask: PeerRequest, signal: AbortSignal): PeerRequest {
  return (protocol, bytes) =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const onAbort = (): void => resolve(null);
      signal.addEventListener('abort', onAbort);
      ask(protocol, bytes)
        .then(resolve, reject)
        .finally(() => signal.removeEventListener('abort', onAbort));
    });
}
